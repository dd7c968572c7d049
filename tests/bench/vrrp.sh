# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Runs keepalived on the three nodes of lab/session.sh. It holds the address `vrrp`, while the cluster
# holds `v4`.

# vrrp_conf NIC ADDRESS PRIORITY: prints an instance with keepalived's default timing.
vrrp_conf()
{
	cat <<-END
		vrrp_instance one {
			state BACKUP
			interface $1
			virtual_router_id 51
			priority $3
			advert_int 1
			virtual_ipaddress {
				$2/24
			}
		}
	END
}

# vrrp_start MASTER NIC
vrrp_start()
{
	local node priority

	for node in n1 n2 n3; do
		priority=100
		[[ $node != "$1" ]] || priority=200
		vrrp_conf "$2" "$vrrp" "$priority" | lab exec "$node" -- sh -c 'cat >/run/keepalived.conf &&
			exec keepalived -P -f /run/keepalived.conf -p /run/keepalived.pid -r /run/vrrp.pid'
	done
}

vrrp_stop()
{
	local node

	for node in n1 n2 n3; do
		# shellcheck disable=SC2016
		lab exec "$node" -- sh -c 'read -r pid </run/keepalived.pid && kill "$pid" &&
			while kill -0 "$pid"; do sleep 0.1; done' 2>/dev/null || true
	done
}

answers()
{
	[[ ${holder[$v4]:-} == n* ]]
}

both_on()
{
	[[ ${holder[$v4]} == "$1" && ${holder[$vrrp]:-} == "$1" ]]
}
