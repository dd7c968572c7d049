# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The module `web`: the events of a recipe that runs nginx, and a client for web servers.

web_choose()
{
	events+=(loses_its_web_server)
	outside_companions+=(loses_its_web_server)
}

# visitor NAME ARGUMENT...: starts a client; see visitor.py.
visitor()
{
	client_start "$1" lab client -- python3 "$site_lib/visitor.py" "${@:2}"
}

# A standby runs no server. Pacemaker restarts a killed one, or moves it after three failures.
loses_its_web_server()
{
	signal KILL '^nginx: ' || echo "$node runs no web server"
}
