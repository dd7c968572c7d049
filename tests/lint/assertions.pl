# SPDX-License-Identifier: BSD-3-Clause
# Prints the places in the given shell scripts that compare a command's output with the empty string, or the number of its
# lines with 0. `grep -c PATTERN FILE` is accepted, because it prints no number if it cannot read the file.
use strict;
use warnings;
use feature 'state';
use File::Basename;

my $grammar = qr/(?(DEFINE)
	(?<gap> (?: [ \t] | \\\n )++ )
	(?<word> (?: \\. | '[^']*+' | (?&quoted) | (?&list) | [^\s\\'"();&|] )++ )
	(?<quoted> " (?: \\. | \$(?&list) | [^"\\] )*+ " )
	(?<list> \( (?: (?&word) | [\s;&|] )*+ \) ))/xs;
my $counter = qr/\b(?: grep \s (?: [^|]*? \s )? (?:-[a-zA-Z]*c|--count) | wc\b | awk \s .* \bEND \s* \{ \s* print \s [^}]* \+ \s* 0 )/xs;
my $counts_output = qr/(?<!\|) \|&? [\s\\]* $counter | $counter .* (?: <<< \s* "?\$\( | <\( )/x;

# Splits a shell word at the spaces outside command substitutions.
sub fields {
	my ($word) = @_;
	my @fields;
	$word =~ s/^(["'])(.*)\1$/$2/s;
	push @fields, $1 while $word =~ /((?: \$(?&list) | \S )+) $grammar/gx;
	return @fields;
}

sub read_file {
	my ($path) = @_;
	open my $file, '<', $path or die "$path: $!";
	local $/;
	return <$file>;
}

# Returns the last command of a function that the script defines, or else a library in its directory.
sub last_command {
	my ($name, $script) = @_;
	state %libraries;
	my $directory = dirname($ARGV);
	$libraries{$directory} //= join "\n", map { read_file($_) } glob "$directory/*.sh";
	my ($body) = "$script\n$libraries{$directory}" =~ /^$name\(\)\s\{(?| ([^\n]*?);\ \}$ | \n (.*?) \n\}$ )/msx or return '';
	my @commands = $body =~ /((?: (?&word) | \|\s*\n | \\\n | [^\n] )+) $grammar/gx;
	return (grep { defined } @commands)[-1];
}

# Returns whether the text counts a command's output, itself or through a function that does not report a failure.
sub is_count {
	my ($text, $script) = @_;
	return 1 if $text =~ $counts_output;
	my ($name) = $text =~ /^\$\((\w+)[ )]/ or return 0;
	my $command = last_command($name, $script);
	return $command =~ $counts_output && $command !~ /\|\|\s+echo\s/;
}

# Returns the assertion to use instead, if comparing the two words hides a failure.
sub replacement {
	my ($got, $want, $script) = @_;
	return 'check_empty' if $want =~ /^(""|'')$/ && $got =~ /\$\((?!\()/;
	my @wanted = fields($want);
	for my $field (fields($got)) {
		return 'check_no_line or count_lines' if (shift(@wanted) // '') =~ /^0+$/ && is_count($field, $script);
	}
	return;
}

sub report {
	my ($script, $offset, $instead) = @_;
	printf "%s:%d: this assertion passes if the command fails; use %s (see tests/README.md)\n",
		$ARGV, 1 + substr($script, 0, $offset) =~ tr/\n//, $instead;
}

local $/;
while (my $script = <<>>) {
	while ($script =~ /\bcheck_is (?&gap) (?&word) (?&gap) ((?&word)) (?&gap) ((?&word)) $grammar/gx) {
		my ($offset, $left, $right) = ($-[0], $1, $2);
		my $instead = replacement($left, $right, $script) // replacement($right, $left, $script);
		report($script, $offset, $instead) if $instead;
	}
	while ($script =~ /(\$(?&list)) "? (?&gap) (?: (?:==?|-eq|-le) (?&gap) "?0 | -lt (?&gap) "?1 )\b $grammar/gx) {
		my ($offset, $value) = ($-[0], $1);
		report($script, $offset, 'count_lines') if is_count($value, $script);
	}
	report($script, $-[0], 'check_empty') while $script =~ /\bcheck (?&gap) (?&word) (?&gap) test\ -z\ "\$\( $grammar/gx;
}
