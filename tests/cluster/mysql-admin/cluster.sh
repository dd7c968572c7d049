# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The cluster of the administration tests, and the operations that the actions share. It always has three fenced
# nodes. `nodes` lists the two or three that run a server; with two, n3 only provides quorum.

readonly ack_timeout=4 # seconds
readonly socket=/run/mysqld/mysqld.sock
readonly hog_limit=40 # max_connections
readonly primaries=${PRIMARIES:-1}
clients='1 50'
updating= # PID of the client that updates a row
update_addresses=(192.0.2.{1,2,3})
password=
replicas=()
sessions=() # process IDs of background clients

# on NODE [NAME=VALUE...] COMMAND...: like `lab exec`, whose startup would cost more than most of the polled commands.
on()
{
	local REPLY

	recorded_process "/run/quorate-lab/$LAB/$1/init.pid" || return 125
	nsenter -t "$REPLY" -m -u -i -n -p -- env -u TMPDIR HOME=/run/home "${@:2}"
}

at()
{
	on "$seat" "$@"
}

sql()
{
	on "$1" timeout 20 mariadb --no-defaults --socket="$socket" -BN -e "$2"
}

# tool NODE COMMAND...: runs a Quorate command of the build that is installed on NODE.
tool()
{
	local installed=$AGENTS

	disk "$1"
	[[ ! -e $REPLY/upgraded ]] || installed=$BUILD
	on "$1" PATH="$installed/libexec:$BUILD/libexec:$PATH" QUORATE_LIBEXECDIR="$installed/libexec" timeout 120 "${@:2}"
}

# dialect MARIADB MYSQL: prints the argument for the server under test.
dialect()
{
	if [[ ${REAL_MYSQL:-} ]]; then echo "$2"; else echo "$1"; fi
}

# each FUNCTION NODE...: stops at the first failure.
each()
{
	local node

	for node in "${@:2}"; do
		"$1" "$node" || return
	done
}

node_list()
{
	local node list=()

	for node in "${nodes[@]}"; do
		list+=("$node=192.0.2.${node#n}")
	done
	echo "${list[*]}"
}

set_db_parameter()
{
	at crm_resource --quiet --resource db --set-parameter "$1" --parameter-value "$2"
}

exclude_n3()
{
	at cibadmin --create --scope constraints --xml-text \
		'<rsc_location id="not-n3" rsc="db-clone" node="n3" score="-INFINITY"/>'
}

# attributes_xml instance|meta ID NAME=VALUE...: the setup writes XML, because each pcs command costs a second of CPU.
attributes_xml()
{
	local pair

	echo "<$1_attributes id='$2-$1'>"
	for pair in "${@:3}"; do
		echo "<nvpair id='$2-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
	done
	echo "</$1_attributes>"
}

# The operation timeouts exceed the write pause limit, so an agent that waits for a timeout fails the test.
create_resource()
{
	local parameters=("datadir=$datadir" config=/var/log/db.cnf log=/var/log/db.log ${binary:+"binary=$binary"}
		"node_list=$(node_list)" replication_user=repl replication_passwd_file=/var/log/repl.secret
		rejoin=auto "resync=$(dialect backup clone)" retire_timeout=4s max_slave_lag=5)

	[[ $("$AGENTS/agents/mysql" meta-data) != *'name="ack_timeout"'* ]] || parameters+=("ack_timeout=${ack_timeout}s")
	at crm_attribute --type op_defaults --name timeout --update 90s || return
	add_resource "<clone id='db-clone'>$(attributes_xml meta db-clone promotable=true "promoted-max=$primaries" notify=true target-role=Stopped)
		<primitive id='db' class='ocf' provider='quorate' type='mysql'>$(attributes_xml instance db "${parameters[@]}")
		<operations><op id='db-replica' name='monitor' interval='1s' timeout='30s'/>
		<op id='db-primary' name='monitor' interval='1100ms' timeout='30s' role='Promoted'/></operations>
		</primitive></clone>" || return
	((${#nodes[@]} == 3)) || exclude_n3 || return
	at crm_resource --resource db-clone --meta --delete-parameter target-role
}

# A fenced node stays off, so that the action decides when it returns. No device runs on the node that it fences.
enable_fencing()
{
	local node

	lab cloud serve digitalocean || return
	for node in n1 n2 n3; do
		at cibadmin --modify --scope configuration --xml-text "<configuration><resources>
			<primitive id='power-$node' class='stonith' type='fence_digitalocean'>
			$(attributes_xml instance "power-$node" "${login[@]}" "pcmk_host_list=$node")</primitive></resources>
			<constraints><rsc_location id='avoid-$node' rsc='power-$node' node='$node' score='-INFINITY'/>
			</constraints></configuration>" || return
	done
	at crm_attribute --name stonith-action --update off && at crm_attribute --name stonith-enabled --update true
}

install_servers()
{
	local nodes=(n1 n2 n3) node

	databases || return
	for node in "${nodes[@]}"; do
		disk "$node"
		printf '%s\n' event-scheduler=ON "max-connections=$hog_limit" >>"$REPLY/db.cnf"
	done
	data_of n1
	rm -rf "$work/installed" && cp -a "$REPLY" "$work/installed"
}

# deploy COUNT: sets up COUNT servers and the client in a new test cluster.
deploy()
{
	labs_made=$((labs_made + 1)) seat=n1 password=secret-of-replication
	nodes=(n1 n2 n3)
	nodes=("${nodes[@]:0:$1}")
	install_servers && enable_fencing && create_resource && until_true 120 reported_healthy || return
	sql "$writer" "CREATE TABLE app.orders (id INT AUTO_INCREMENT PRIMARY KEY, amount INT, note TEXT);
		INSERT INTO app.orders (amount) VALUES (1), (2), (3);
		CREATE TABLE app.counter (id INT PRIMARY KEY, n INT); INSERT INTO app.counter VALUES (1, 0)" || return
	start_writing
	: >"$work/increments"
	update_counter >>"$work/increments" 2>/dev/null &
	updating=$!
	until_true 30 acked_more 20
}

increments()
{
	while [[ ! -e $work/pause-updates ]]; do
		echo 'UPDATE app.counter SET n = LAST_INSERT_ID(n + 1); SELECT LAST_INSERT_ID();' && sleep 0.2 || return
	done
}

# Increments one row at whichever address accepts that, and prints the result of each acknowledged increment. The
# timeout ends a connection to a node that has lost power.
update_counter()
{
	local address

	while sleep 0.2; do
		for address in "${update_addresses[@]}"; do
			[[ -e $work/pause-updates ]] || increments | lab client -- timeout 10 mariadb --no-defaults \
				--connect-timeout=1 --skip-reconnect --unbuffered -h "$address" -uapp -papp -BN
		done
	done
}

stop_updating()
{
	[[ -z $updating ]] || { kill -KILL "$updating" && wait "$updating"; } 2>/dev/null
	updating=
}

# find_roles INDEX: sets `primary`, `replicas`, and `replica`, which INDEX (1 or 2) selects.
find_roles()
{
	local node

	until_true 60 writer_is || return
	primary=$writer replicas=()
	for node in "${nodes[@]}"; do
		[[ $node == "$primary" ]] || replicas+=("$node")
	done
	replica=${replicas[($1 - 1) % ${#replicas[@]}]}
	other_than "$primary" "$replica"
	seat=$REPLY
}

writable()
{
	[[ $(sql "$1" 'SELECT @@read_only' 2>/dev/null) == 0 ]]
}

answers()
{
	sql "$1" 'DO 0' 2>/dev/null
}

server_pid()
{
	on "$1" cat /run/mysqld/mysqld.pid 2>/dev/null
}

server_stopped()
{
	! on "$1" pgrep -x "$server" >/dev/null
}

# signal_server SIGNAL NODE
signal_server()
{
	on "$2" kill "-$1" "$(server_pid "$2")"
}

kill_server()
{
	allow_failure "$1"
	signal_server KILL "$1"
}

# start_manually NODE OPTION...: starts a server without the agent, as systemd does.
start_manually()
{
	on "$1" setsid -f "${binary:-mariadbd}" --defaults-file=/var/log/db.cnf --user=mysql --datadir="$datadir" \
		--socket="$socket" --pid-file=/run/mysqld/mysqld.pid --log-error=/var/log/db.log "${@:2}" \
		</dev/null &>/dev/null
	await 60 answers "$1"
}

stop_manually()
{
	sql "$1" SHUTDOWN && await 60 server_stopped "$1"
}

standby()
{
	at crm_attribute --type nodes --node "$1" --name standby --update on
}

unstandby()
{
	at crm_attribute --type nodes --node "$1" --name standby --update off
}

# evacuate NODE...: puts the nodes in standby and waits until their servers have stopped.
evacuate()
{
	each standby "$@" && await 90 each server_stopped "$@" && rest
}

maintenance()
{
	at crm_attribute --name maintenance-mode --update "$1" && rest
}

move_primary()
{
	at crm_resource --quiet --resource db-clone --move --promoted --node "$1" &&
		await 90 writable "$1" && await_commits && rest && at crm_resource --quiet --resource db-clone --clear
}

fenced_off()
{
	[[ $(lab cloud power "$1") == off ]]
}

await_fencing()
{
	await 60 fenced_off "$1" && lab wait offline "$1" 60
}

power_on()
{
	lab cloud power "$1" on && lab boot "$1"
}

# block_port PORT NODE...: drops the nodes' outgoing traffic to that port.
block_port()
{
	local node

	for node in "${@:2}"; do
		on "$node" nft "add table inet admin; add chain inet admin out { type filter hook output priority 0; };
			add rule inet admin out tcp dport $1 drop;
			add chain inet admin in { type filter hook input priority 0; };
			add rule inet admin in tcp sport $1 drop" || return
	done
}

unblock()
{
	on "$1" nft delete table inet admin
}

# kill_connections NODE CONDITION: on the columns of the process list. A connection may end before it is killed.
kill_connections()
{
	local ids id

	ids=$(sql "$1" "SELECT id FROM information_schema.processlist WHERE $2") || return
	for id in $ids; do
		sql "$1" "KILL $id" || :
	done
}

disconnect_replicas()
{
	kill_connections "$primary" "command LIKE 'Binlog Dump%'"
}

# open_session NODE SQL: runs SQL and keeps the session, with its locks, until close_sessions.
open_session()
{
	: >"$work/session"
	{
		echo "$2; SELECT 'ready';"
		while [[ -e $work/session ]]; do sleep 0.3; done
	} | on "$1" timeout 200 mariadb --no-defaults --socket="$socket" --unbuffered -BN >>"$work/session" &
	sessions+=($!)
	await 30 grep -q ready "$work/session"
}

close_sessions()
{
	rm -f "$work/session"
	((${#sessions[@]} == 0)) || wait "${sessions[@]}"
	sessions=()
}
