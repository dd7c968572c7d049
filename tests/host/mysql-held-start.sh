# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Delays the start of a former primary's server until the test removes $WORK/hold. Requires mysql-scene.sh.

# Creates $WORK/server, for the parameter `binary`.
hold_server_start() {
	cat >"$WORK/server" <<-END
		#!/bin/bash
		[[ \$* != *--init-rpl-role* ]] || while [[ -e $WORK/hold ]]; do touch $WORK/tmp/held; sleep 0.1; done
		exec "$(command -v mariadbd)" "\$@"
	END
	chmod 755 "$WORK/server"
	touch "$WORK/hold"
}

server_start_is_held() {
	[[ -e $WORK/tmp/held ]]
}
