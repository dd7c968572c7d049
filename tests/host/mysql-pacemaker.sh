# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Pacemaker's reactions to the results of actions, for the pair of mysql-operations.sh. The array role holds what the
# cluster believes of each node: promoted, unpromoted, stopped, failed, failed-promoted or lost.
#
#	cluster_react        one round of monitors, recovery and promotion; fails if an administrator is needed
#	cluster_VERB N       start, stop, promote or demote, with the notifications
#	cluster_fence N      the node has lost power; it stays away for one round
#	primary              prints the promoted node, if any
#	score N              prints its promotion score
#
# Every action runs through the function in cluster_agent, which takes the arguments of `agent`.

role=([1]=stopped [2]=stopped)
cluster_agent=agent

primary() {
	local n
	for n in 1 2; do
		[[ ${role[n]} != promoted ]] || echo "$n"
	done
}

score() {
	{ attribute "$1" master-db 2>/dev/null | grep . || echo -1; }
}

# cluster_notify TYPE OPERATION N: tells the active instances about the operation on node N.
cluster_notify() {
	local n
	for n in $((3 - $3)) "$3"; do
		[[ ${role[n]} != @(promoted|unpromoted) ]] || "$cluster_agent" "$n" notify CRM_meta_notify_type="$1" \
			CRM_meta_notify_operation="$2" "CRM_meta_notify_$2_uname=db$3"
	done
	return 0
}

# cluster_action N ACTION ROLE FAILED_ROLE: sets the node's role according to the result.
cluster_action() {
	local n=$1 action=$2
	cluster_notify pre "$action" "$n"
	[[ ${role[n]} != lost ]] || return 0
	if "$cluster_agent" "$n" "$action"; then
		[[ ${role[n]} == lost ]] || role[n]=$3
		cluster_notify post "$action" "$n"
	elif [[ ${role[n]} != lost ]]; then
		role[n]=$4
		return 1
	fi
}

cluster_start() { cluster_action "$1" start unpromoted failed; }
cluster_stop() { cluster_action "$1" stop stopped failed; }
cluster_promote() { cluster_action "$1" promote promoted failed-promoted; }
cluster_demote() { cluster_action "$1" demote unpromoted failed; }

cluster_fence() {
	local was=${role[$1]}
	role[$1]=lost
	echo "db$((3 - $1))" >"$WORK/members"
	[[ $was != ?(failed-)promoted ]] || cluster_notify pre demote "$1"
	cluster_notify post stop "$1"
}

cluster_monitor() {
	local n=$1 status=0
	[[ ${role[n]} == @(promoted|unpromoted) ]] || return 0
	"$cluster_agent" "$n" monitor CRM_meta_interval=10000 || status=$?
	case ${role[n]}:$status in
	promoted:8 | promoted:191 | unpromoted:0 | lost:*) ;;
	promoted:* | *:8 | *:9) role[n]=failed-promoted ;;
	*) role[n]=failed ;;
	esac
}

# A failed start bans the node, and a failed stop gets it fenced.
cluster_recover() {
	local n=$1
	if [[ ${role[n]} == failed-promoted ]]; then
		cluster_demote "$n"
		[[ ${role[n]} == lost ]] || role[n]=failed
	fi
	[[ ${role[n]} != promoted ]] || (($(score "$n") >= 0)) || cluster_demote "$n"
	[[ ${role[n]} != failed ]] || cluster_stop "$n" || return
	[[ ${role[n]} != stopped ]] || cluster_start "$n"
}

cluster_promote_best() {
	local n best='' highest=0
	[[ ${role[*]} != *@(failed|\ promoted)* && ${role[1]} != promoted ]] || return 0
	for n in 1 2; do
		[[ ${role[n]} == unpromoted ]] && (($(score "$n") > highest)) && best=$n highest=$(score "$n")
	done
	[[ -z $best ]] || cluster_promote "$best" || true
}

cluster_react() {
	local n away=()
	for n in 1 2; do
		[[ ${role[n]} != lost ]] || away+=("$n")
		cluster_monitor "$n"
	done
	cluster_recover 1 && cluster_recover 2 || return
	cluster_promote_best
	for n in "${away[@]}"; do
		role[n]=stopped
		echo db1 db2 >"$WORK/members"
	done
}
