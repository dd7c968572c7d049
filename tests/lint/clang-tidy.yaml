# SPDX-License-Identifier: BSD-3-Clause
#
# Disabled checks, and the reasons:
#   unix.Malloc, deadcode.DeadStores   do not understand the cleanup attribute, so they report owners as
#                                      leaks and TAKE as a dead store. The sanitizers find leaks.
#   insecureAPI.DeprecatedOr...        requires memcpy_s, which the supported C libraries lack
#   easily-swappable-parameters        reports any two adjacent integer parameters
#   assignment-in-if-condition         `while ((n = read(...)) > 0)` is the project's style
#   suspicious-string-compare          so is `if (strcmp(a, b))`
#   narrowing-conversions              the kernel's interfaces mix int, size_t and u16 for lengths
#   performance.Padding                struct fields are ordered by meaning
#   not-null-terminated-result         reports memcpy() of text whose length is stored separately
#   branch-clone                       reports an if-else chain in which two conditions have the same body
#   sizeof-expression                  reports sizeof(table[0]) for an array of pointers
#   implicit-widening-of-...           reports constants that cannot overflow, such as 64 * 1024
Checks: >
  -*,
  bugprone-*,
  clang-analyzer-*,
  misc-redundant-expression,
  misc-misplaced-const,
  readability-duplicate-include,
  readability-misleading-indentation,
  readability-redundant-declaration,
  -clang-analyzer-unix.Malloc,
  -clang-analyzer-optin.performance.Padding,
  -clang-analyzer-deadcode.DeadStores,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,
  -bugprone-easily-swappable-parameters,
  -bugprone-assignment-in-if-condition,
  -bugprone-suspicious-string-compare,
  -bugprone-not-null-terminated-result,
  -bugprone-branch-clone,
  -bugprone-sizeof-expression,
  -bugprone-narrowing-conversions,
  -bugprone-implicit-widening-of-multiplication-result
WarningsAsErrors: '*'
HeaderFilterRegex: '(common|agents|cli|readyd|fence|ocf-metadata|tests)/'
