# SPDX-License-Identifier: BSD-3-Clause
# Prints the places in the given shell scripts that compare a command's output with the empty string, or the number of its
# lines with 0. `grep -c PATTERN FILE` is accepted, because it prints no number if it cannot read the file.
use strict;
use warnings;

my $grammar = qr/(?(DEFINE)
	(?<gap> (?: [ \t] | \\\n )++ )
	(?<word> (?: \\. | '[^']*+' | (?&quoted) | (?&list) | [^\s\\'"();&|] )++ )
	(?<quoted> " (?: \\. | \$(?&list) | [^"\\] )*+ " )
	(?<list> \( (?: (?&word) | [\s;&|] )*+ \) ))/xs;
my $counter = qr/\b(?: grep \s+ (?:-\w+\s+)* (?:-\w*c|--count) | wc\b )/x;
my $counts_output = qr/(?<!\|) \|&? [\s\\]* $counter | $counter .* (?: <<< \s* "?\$\( | <\( )/x;

# Splits a shell word at the spaces outside command substitutions.
sub fields {
	my ($word) = @_;
	my @fields;
	$word =~ s/^(["'])(.*)\1$/$2/s;
	push @fields, $1 while $word =~ /((?: \$(?&list) | \S )+) $grammar/gx;
	return @fields;
}

# Returns whether the text counts a command's output, itself or in the last command of one of the script's functions.
sub is_count {
	my ($text, $script) = @_;
	return 1 if $text =~ $counts_output;
	my ($name) = $text =~ /^\$\((\w+)[ )]/ or return 0;
	my ($body) = $script =~ /^$name\(\)\s\{\n(.*?)\n\}$/ms or return 0;
	$body =~ s/(?<=[|\\])\n//g;
	return (split /\n/, $body)[-1] =~ $counts_output;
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
}
