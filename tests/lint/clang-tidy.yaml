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
#   multi-level-implicit-pointer-...   reports every array of pointers that is passed to free() or qsort()
#   casting-through-void               reports the usual cast of a buffer to a kernel's message
#   inc-dec-in-conditions              reports operands that && and || have put in order
#   unchecked-string-to-number-...     reports every sscanf() of a number
#   invalid-enum-default-..., EnumCast...  reports 0 as "not set" in an enum that starts at 1
#   switch-missing-default-case        a protocol's other message types are ignored on purpose
#   random-generator-seed              tests use fixed seeds
#   security.ArrayBound                cannot relate an allocation to the count of a later loop. The sanitizers check bounds.
#   unix.StdCLibraryFunctions          reports a descriptor of -1, for which the call fails with EBADF
#   unix.Stream, cert.env.InvalidPtr   report only tests: a failed assertion seems to return, and setenv() to free other variables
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
  -clang-analyzer-optin.core.EnumCastOutOfRange,
  -clang-analyzer-security.ArrayBound,
  -clang-analyzer-security.cert.env.InvalidPtr,
  -clang-analyzer-unix.StdCLibraryFunctions,
  -clang-analyzer-unix.Stream,
  -bugprone-multi-level-implicit-pointer-conversion,
  -bugprone-casting-through-void,
  -bugprone-inc-dec-in-conditions,
  -bugprone-unchecked-string-to-number-conversion,
  -bugprone-invalid-enum-default-initialization,
  -bugprone-switch-missing-default-case,
  -bugprone-random-generator-seed,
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
