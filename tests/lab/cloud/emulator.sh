# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Starts cloud emulators for a test script and queries them with curl. Source it after
# tests/check.sh and set
#
#	state=DIR            the state of the emulator that fault, owner and power refer to
#	scratch=DIR          an empty directory for curl's output
#
# Call emulators_end from the script's EXIT trap to stop them all.

cloud=$TOP/tests/lab/cloud/cloud
ca=$state/tls/ca.pem
json='Content-Type: application/json'
ip=203.0.113.7
emulators=()
keystone= # the OpenStack token, after a login
declare -A base=() meta=()
mkfifo "$scratch/never"

emulators_end() {
	local pid
	for pid in "${emulators[@]}"; do
		kill "$pid" 2>/dev/null
		wait "$pid" 2>/dev/null
	done
}

# start STATE ARGUMENTS...: starts an emulator and waits until it is ready.
start() {
	local directory=$1 said
	shift
	mkdir -p "$directory"
	mkfifo "$directory/said"
	"$cloud" serve --state "$directory" "$@" >"$directory/said" 2>"$directory/errors" &
	emulators+=($!)
	if ! read -r -t 600 said <"$directory/said" || [[ $said != READY ]]; then
		cat "$directory/errors"
		return 1
	fi
	emulator_learn "$directory"
}

# Sets the locations of the APIs (base), the metadata services (meta) and the last BMC (bmc).
emulator_learn() {
	local kind name where last
	while read -r kind name where last; do
		case $kind in
		api) base[$name]=$where ;;
		metadata) meta[$name]=http://$last ;;
		bmc) bmc=https://$where/redfish ;;
		esac
	done <"$1/ports"
}

# affected_by FAULT NAME...: prints the providers on which to test the fault. All of them use the same HTTP client, so
# three, chosen by SEED, stand for the others if the fault prevents a complete HTTP response.
affected_by() {
	local fault=$1 names=("${@:2}") i
	if [[ $fault != @(hang|hang-tls|drop-tls|bad-name|close|cut|drip|huge) ]] || ((${#names[@]} <= 3)); then
		printf '%s\n' "${names[@]}"
		return
	fi
	for i in 0 1 2; do
		echo "${names[(${SEED:-0} + i * ${#names[@]} / 3) % ${#names[@]}]}"
	done
}

# Pauses briefly without starting a process.
moment() {
	read -r -t "$1" <>"$scratch/never" || :
}

# Sends one request. Sets http (000 for no response), body and code (curl's exit status), and saves
# the headers in a file.
call() {
	local method=$1 url=$2
	shift 2
	[[ $method != P* || " $* " == *' -d '* ]] || set -- "$@" -H "$json" -d ''
	http=$(curl -sS --cacert "$ca" -m "${most:-30}" -X "$method" -o "$scratch/body" -D "$scratch/headers" \
		-w '%{http_code}' "$@" "$url" 2>"$scratch/said")
	code=$?
	{ body=$(<"$scratch/body"); } 2>/dev/null || body=
	: >"$scratch/body"
}

# api PROVIDER METHOD PATH [BODY]: sends a request with valid credentials.
api() {
	local name=$1 method=$2 path=$3 more=()
	[[ $# -lt 4 ]] || more=(-H "$json" -d "$4")
	case $name in
	scaleway) more+=(-H "X-Auth-Token: lab-token-scaleway") ;;
	openstack) more+=(-H "X-Auth-Token: $keystone") ;;
	redfish) more+=(-u lab-user:lab-password) ;;
	aws) more=(-u "${keys:-AKIALABLABLABLABLAB0:lab/secret+key}" --aws-sigv4 aws:amz:eu-central-1:ec2
		-d "Version=2016-11-15&${4:-}") ;;
	*) more+=(-H "Authorization: Bearer lab-token-$name") ;;
	esac
	call "$method" "${base[$name]}$path" "${more[@]}"
}

# expect NAME STATUS [TEXT...]: checks the response to the last call.
expect() {
	local name=$1 wanted=$2 text
	shift 2
	for text in "$@"; do
		[[ $body == *"$text"* ]] && continue
		check_is "$name" "$http $body" "$wanted ... $text"
		return
	done
	check_is "$name" "$http" "$wanted"
}

fault() {
	"$cloud" fault --state "$state" "$@"
}

owner() {
	"$cloud" owner --state "$state" --provider "$1" "$ip" "${@:2}"
}

give() {
	owner "$@" >/dev/null
}

power() {
	"$cloud" power --state "$state" --provider "$1" "${2:-n1}" "${@:3}"
}

# until_has PROVIDER METHOD PATH TEXT [BODY]: polls until the response contains TEXT. Include the
# surrounding characters in TEXT: completed also occurs in "completed_at", and "On" in the list of
# allowed values.
until_has() {
	eventually 60 answer_has "$@"
}

answer_has() {
	api "${@:1:3}" "${@:5}"
	[[ $body == *"$4"* ]]
}

# login_openstack: logs in with an application credential, as real clients do, and points base at
# that cloud.
login_openstack() {
	call POST "${base[openstack]}/auth/tokens" -H "$json" -d '{"auth":{"identity":{"methods":
		["application_credential"],"application_credential":{"id":"lab-application",
		"secret":"lab-application-secret"}}}}'
	keystone=$(sed -n 's/^X-Subject-Token: \(.*\)\r$/\1/p' "$scratch/headers")
	base[openstack]=${base[openstack]%/identity/v3}
}

# value NAME: prints the first string or number with that key in the response body.
value() {
	grep -oE "\"$1\": *\"?[^\",}]*" <<<"$body" | head -n 1 | sed 's/^[^:]*: *"\?//'
}

# fact FIELD PROVIDER: reads a value for n1 or the address from state.json: id_of, nic_of or
# address_id_of.
fact() {
	awk -v field="\"$1\":" -v provider="^ \"$2\":" -v thing="\"$3\":" '
		$0 ~ provider { on = 1 }
		on && $1 == thing { here = 1 }
		here && $1 == field { gsub(/[",]/, "", $2); print $2; exit }' "$state/state.json"
}

id_of() {
	fact id "$1" n1
}

nic_of() {
	fact nic "$1" n1
}

address_id_of() {
	fact id "$1" "$ip"
}
