# SPDX-License-Identifier: BSD-3-Clause
#
# The rule of check-setups. Reads file names. server_options lists MariaDB's options, with underscores.

BEGIN {
	split(server_options, words, " ")
	for (i in words)
		is_option[words[i]] = 1
	# These identify a server or are its state, and clients have a connect_timeout too.
	split("pid_file log_error server_id read_only connect_timeout", words, " ")
	for (i in words)
		delete is_option[words[i]]
	# MySQL's and the plugins' options, and the agent's own timeouts.
	other_options = "^((innodb|replica|rpl|replicate|binlog)_[a-z_]+|plugin_load(_add)?|mysqlx|gtid_mode|tmpdir|(retire|ack)_timeout)$"
	corosync = "(token[a-z_]*|consensus|seqno_unchanged_const|knet_[a-z_]+|crypto_cipher|crypto_hash): *([0-9@$]|none)"
	pacemaker = "dc_deadtime|load_threshold|cluster_recheck_interval|transition_delay|batch_limit"
	nginx = "((proxy|fastcgi)_[a-z_]*timeout|keepalive_timeout|worker_[a-z]+) +[0-9]|(max_fails|fail_timeout)="
	read_deviations()
}

function glob_to_regex(globs) {
	gsub(/\./, "[.]", globs)
	gsub(/\*/, ".*", globs)
	gsub(/ +/, "|", globs)
	return "^(" globs ")$"
}

function read_deviations(    line, number, field) {
	while ((getline line <"tests/deviations") > 0) {
		number++
		if (line ~ /^(#|$)/)
			continue
		if (split(line, field, / *[|] */) != 3 || field[3] == "") {
			print "tests/deviations:" number ": expected SETTINGS | FILES | REASON"
			continue
		}
		row_settings[number] = glob_to_regex(field[1])
		row_files[number] = glob_to_regex(field[2])
	}
}

function judge(name,    row, listed) {
	for (row in row_settings)
		if (name ~ row_settings[row] && substr(file, length("tests/") + 1) ~ row_files[row])
			listed = used[row] = 1
	if (listed || name ~ subjects || (file, name) in reported)
		return
	reported[file, name] = 1
	print file ":" number ": " name " differs from the manual's setup: remove it, list it in tests/deviations, " \
		"or declare it as the subject of a test with \"# settings: " name "\""
}

# Finds NAME=VALUE and skip-NAME, in option files, command lines and SET statements.
function find_server_options(text,    word, name) {
	while (match(text, /[@$.a-zA-Z0-9_]+=?/)) {
		word = substr(text, RSTART, RLENGTH)
		text = substr(text, RSTART + RLENGTH)
		sub(/^_*(loose_)?/, "", word)
		sub(/^@@(global|GLOBAL|persist|PERSIST)\./, "", word)
		name = word
		if (sub(/=$/, "", name) && (name in is_option || name ~ other_options))
			judge(name)
		else if (name ~ /^(skip|disable)_/ && (name in is_option || substr(name, index(name, "_") + 1) in is_option))
			judge(name)
	}
}

function find_named(text, pattern,    name) {
	while (match(text, pattern)) {
		name = substr(text, RSTART, RLENGTH)
		text = substr(text, RSTART + RLENGTH)
		sub(/[: =].*/, "", name)
		judge(name)
	}
}

function find_cluster_settings(text) {
	find_named(text, corosync "|" pacemaker "|" nginx)
	if (text ~ /(^|[^_A-Z])TOKEN=[^ ]*[0-9]/)
		judge("token")
	if (text ~ /stonith_enabled[^a-z]+(value=.)?false/)
		judge("stonith_enabled")
	if (text ~ /(monitor[^a-z]+interval|(start|stop|promote|demote|notify) timeout)=|<op .*(interval|timeout)=/)
		judge("operations")
}

{
	file = $0
	number = 0
	subjects = "^$"
	while ((getline line <file) > 0) {
		number++
		if (line ~ /^# settings: [a-z]/ && line !~ / \*/ && file ~ /\/test-[^\/]*$/)
			subjects = subjects "|" glob_to_regex(substr(line, length("# settings: ") + 1))
		if (line ~ /^[ \t]*#/)
			continue
		gsub(/\\[nt]/, " ", line)
		gsub(/-/, "_", line)
		find_server_options(line)
		# The other suites start no cluster, and their CIBs are only input.
		if (file !~ /^tests\/(host|conformance)\//)
			find_cluster_settings(line)
	}
	close(file)
}

END {
	for (row in row_settings)
		if (!(row in used))
			print "tests/deviations:" row ": no file uses this deviation"
}
