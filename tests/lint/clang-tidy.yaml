# The checks that find defects in this code base. Each needs a violation in planted.txt.
Checks: >
  -*,
  bugprone-dangling-handle, bugprone-fold-init-type, bugprone-inaccurate-erase,
  bugprone-incorrect-roundings, bugprone-integer-division, bugprone-misplaced-widening-cast,
  bugprone-move-forwarding-reference, bugprone-signed-char-misuse, bugprone-string-constructor,
  bugprone-string-literal-with-embedded-nul, bugprone-suspicious-missing-comma,
  bugprone-too-small-loop-variable, bugprone-undefined-memory-manipulation, bugprone-unused-raii,
  bugprone-use-after-move, misc-definitions-in-headers, misc-redundant-expression,
  misc-unused-alias-decls, modernize-use-override, performance-for-range-copy,
  performance-inefficient-algorithm, performance-move-const-arg,
  performance-unnecessary-copy-initialization, readability-duplicate-include,
  readability-misleading-indentation
WarningsAsErrors: '*'
CheckOptions:
  bugprone-dangling-handle.HandleClasses: absl::string_view;std::basic_string_view
