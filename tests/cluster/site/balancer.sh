# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The module `balancer`, for the recipes with ocf:quorate:ipvs. The stand-in of ipvs-agent.sh replaces that agent, so
# the site test covers the recipe's addresses, constraints and timeouts, but neither forwarding nor health checks.
# kernel/test-network-faults-balancer tests those with the real agent.

balancer_choose()
{
	site_choices+=(ipvs=stand-in)
}

# `quorate status` queries the director. The stand-in's reports no services, and therefore no problem.
balancer_prepare()
{
	cat >"$work/director" <<-'END' || return
		#!/bin/sh
		read -r request && printf '0 2\n{}'
	END
	chmod 755 "$work/director"
	sed -i "\$i [[ \$1 != start || -S /run/quorate/ipvs-balancer.sock ]] || \
setsid -f socat UNIX-LISTEN:/run/quorate/ipvs-balancer.sock,fork EXEC:$work/director &>/dev/null </dev/null" "$LAB_AGENTS/ipvs"
}
