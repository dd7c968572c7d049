# SPDX-License-Identifier: BSD-3-Clause
#
# Converts the results of rounds ("NAME|GOOD|ACKNOWLEDGED|LOST|CLASHES|SILENT MS|MS", from any number of clusters, in
# any order) to a Markdown table, with one row per name in order of first appearance.

BEGIN { FS = "|" }

{
	if (!($1 in count))
		names[++rows] = $1
	count[$1]++
	good[$1] += $2
	acked[$1] += $3
	lost[$1] += $4
	two[$1] += $5 > 0
	took[$1] += $7
	# Insertion sort.
	for (i = count[$1]; i > 1 && silent[$1, i - 1] > $6; i--)
		silent[$1, i] = silent[$1, i - 1]
	silent[$1, i] = $6 + 0
}

END {
	print "| event | good rounds | commits acknowledged | commits lost | rounds with two primaries | write pause, ms: median (maximum) | s per round |"
	print "|---|---|---|---|---|---|---|"
	for (row = 1; row <= rows; row++) {
		name = names[row]
		n = count[name]
		printf "| %s | %d of %d | %d | %d | %d | %d (%d) | %.1f |\n", name, good[name], n, acked[name], \
			lost[name], two[name], silent[name, int((n + 1) / 2)], silent[name, n], took[name] / n / 1000
	}
}
