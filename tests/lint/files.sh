# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Lists the files to check. Each check is a separate script, `check-NAME TREE`, that prints one line
# per finding, `file:line: what`, and exits 0 if there are none. Sourcing this file changes to TREE,
# and file names are relative to it.

cd "${1:?usage: check-NAME TREE}" || exit 2
jobs=$(nproc)
export jobs
findings=0

# The build flags that affect the meaning of the code. The packages come from the manifests.
c_flags() {
	local manifests=(agents/*/*.mk cli/*.mk readyd/*.mk fence/*/*.mk) packages
	packages=$(sed -n 's/^[^ ]*_PKGS := *//p' "${manifests[@]}" 2>/dev/null | tr ' ' '\n' | sort -u)
	echo -std=gnu23 -D_GNU_SOURCE '-DLIBEXECDIR=""' -I. -Icommon -Iagents -Ifence
	# shellcheck disable=SC2086
	pkg-config --cflags libxml-2.0 $packages 2>/dev/null || :
}

# Lists the C files under the given directories (by default, all source directories) that match
# PATTERN.
c_files() {
	local pattern=$1 folders=(common agents cli readyd fence ocf-metadata tests) folder
	shift
	[[ $# == 0 ]] || folders=("$@")
	for folder in "${folders[@]}"; do
		[[ ! -d $folder ]] || find "$folder" -type f -name "$pattern" -not -path '*/corpus/*'
	done | sort
}

# The executables with a shell's shebang and the files that those source.
scripts() {
	find . \( -path ./.git -o -path './build*' -o -name corpus \) -prune -o \
		-type f \( -name '*.sh' -o -perm -u+x \) -print | sort | while read -r file; do
		case $file in
		*.sh) echo "$file" ;;
		*) head -c 64 "$file" | tr -d '\0' | head -n 1 |
			grep -qE '^#!.*\b(ba|da)?sh$' && echo "$file" ;;
		esac
	done | sed 's,^\./,,'
}

found() {
	findings=$((findings + 1))
	printf '%s\n' "$*"
}

# Ends a check. Standard input contains its findings.
no_findings() {
	local line
	while IFS= read -r line; do
		found "$line"
	done
	[[ $findings == 0 ]]
}
