# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Pebble, an ACME server for tests, on the client of a cluster of systemd nodes. Source it after systemd-cluster.sh:
#
#	acme_up PORT SECONDS         starts a CA that issues certificates with that lifetime
#	acme_url PORT                prints the URL of its directory
#	resolve ADDRESS NAME...      the CAs find these names, and no others, at that address
#	own_certificate NAME FILE    creates FILE.crt and FILE.key, signed by a CA that is not Pebble
#	https NAME ADDRESS PATH ...  runs curl on the client, which trusts only these CAs
#	served_serial ADDRESS        prints the serial number of the certificate that is served there
#	installed_serials            prints the distinct serial numbers of the nodes' certificates
#	certificate_source           prints the node that renews
#	validations PORT             prints how many validations that CA has started
#	on_client CMD...             runs a server there until the test ends

readonly acme_address=192.0.2.100

acme_url()
{
	echo "https://$acme_address:$1/dir"
}

# Pebble reads a changed file within five seconds.
resolve()
{
	echo "$@" >"$work/hosts"
	sleep 6
}

# sign FILE EXTENSION
sign()
{
	[[ -e $work/own-ca.crt ]] || {
		openssl req -x509 -newkey rsa:2048 -nodes -subj '/CN=Test CA' -addext keyUsage=keyCertSign -keyout "$work/own-ca.key" \
			-out "$work/own-ca.crt" && cat "$work/own-ca.crt" >>"$work/trusted.pem"
	} || return
	openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=site -CA "$work/own-ca.crt" -CAkey "$work/own-ca.key" \
		-addext basicConstraints=CA:false -addext "$2" -keyout "$1.key" -out "$1.crt"
}

own_certificate()
{
	sign "$2" "subjectAltName=DNS:$1"
}

trust_acme_server()
{
	local node

	sign "$work/pebble" "subjectAltName=IP:$acme_address" && touch "$work/hosts" || return
	for node in "${nodes[@]}"; do
		on "$node" sh -ec 'cat >/usr/local/share/ca-certificates/test.crt; update-ca-certificates' <"$work/own-ca.crt" || return
	done
}

trust_issuer()
{
	lab client -- curl -fsS --noproxy '*' --cacert "$work/own-ca.crt" "https://$acme_address:$1/roots/0" >>"$work/trusted.pem"
}

# The server validates every order again, and ends with the test.
acme_up()
{
	need "setup: pebble is installed" command -v pebble
	[[ -e $work/pebble.crt ]] || need "setup: the nodes trust the ACME server" trust_acme_server
	jq -n --arg address "$acme_address" --arg files "$work/pebble" --argjson port "$1" --argjson seconds "$2" '{pebble: {
		listenAddress: "\($address):\($port)", managementListenAddress: "\($address):\($port + 1000)", httpPort: 80, tlsPort: 443,
		certificate: "\($files).crt", privateKey: "\($files).key", certificateValidityPeriod: $seconds,
		ocspResponderURL: "http://\($address):\($port + 2000)"}}' >"$work/pebble-$1.json"
	# shellcheck disable=SC2016 # expanded on the client
	lab client -- env PEBBLE_VA_NOSLEEP=1 PEBBLE_AUTHZREUSE=0 PEBBLE_WFE_NONCEREJECT=0 unshare --mount sh -ec \
		'mount --bind "$0" /etc/hosts; pebble -config "$1" & tail --pid="$2" -f /dev/null; kill "$!"' \
		"$work/hosts" "$work/pebble-$1.json" "$$" &>"$work/pebble-$1.log" &
	need "setup: the ACME server starts" eventually 60 trust_issuer "$(($1 + 1000))"
}

validations()
{
	grep -c 'Pulled a task from the Tasks queue' "$work/pebble-$1.log"
}

on_client()
{
	# shellcheck disable=SC2016 # expanded on the client
	lab client -- sh -c '"$@" & tail --pid="$0" -f /dev/null; kill "$!"' "$$" "$@" &>>"$work/client.log" &
}

https()
{
	lab client -- curl -fsS --noproxy '*' --max-time 40 --cacert "$work/trusted.pem" --resolve "$1:443:$2" "${@:4}" "https://$1$3"
}

served_serial()
{
	lab client -- timeout 10 openssl s_client -connect "$1:443" </dev/null 2>/dev/null | openssl x509 -noout -serial
}

installed_serials()
{
	on_every_node openssl x509 -in /etc/quorate/site.pem -noout -serial | sort -u | xargs
}

certificate_source()
{
	on "${nodes[0]}" crm_resource --resource certificates --locate | awk '/Promoted$/ { print $(NF - 1) }'
}

# is_renewed OLD_SERIAL ADDRESS...: every node has the same new certificate, and it is served at these addresses.
is_renewed()
{
	local serial address

	serial=$(installed_serials)
	[[ $serial == serial=* && $serial != *' '* && $serial != "$1" ]] || return
	for address in "${@:2}"; do
		[[ $(served_serial "$address") == "$serial" ]] || return
	done
}

check_key_is_private()
{
	# shellcheck disable=SC2016 # expanded on the nodes
	check_is "on every node, the site's key is only in /etc/quorate, and only root can read it" "$(on_every_node sh -c '
		grep -rlsF -- "$(sed -n 3p /etc/quorate/site.pem)" /etc /srv/site /var/lib/quorate* /var/lib/pacemaker /var/log /run /tmp \
			/root/.ansible | xargs stat -c "%a %U %n" | sed "s/site.pem.*/site.pem/"' | sort -u)" "600 root /etc/quorate/site.pem"
}
