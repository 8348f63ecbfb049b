# awk -v lines=N -f batches.awk FILE...: groups source files that can be compiled as one translation
# unit, and prints a line for each group. A group has about N lines at most.
#
# A file may follow another if it mentions none of the other's file-local names. This rules out both
# redefinitions and calls that would silently pick another overload. The scan relies on clang-format:
# declarations at namespace scope, and only those, start in the first column.

function declare(name, text) {
  names[n] = names[n] " " name
  # An alias or using-declaration may be repeated, word for word.
  if (text != "") aliases[n, name] = text
}

function scan_declaration(line,    rest) {
  if (line ~ /^using (namespace|enum) /) {
    gsub(/ /, "_", line)
    declare(line, line)
    uses[n, line]
    directives[line]
  } else if (line ~ /^(using|namespace) [A-Za-z0-9_]+ =/) {
    split(line, words, " ")
    declare(words[2], line ~ /;/ ? line : "")
  } else if (line ~ /^using /) {
    for (rest = line; match(rest, /[A-Za-z0-9_]+[,;]/); rest = substr(rest, RSTART + RLENGTH)) {
      uses[n, substr(rest, RSTART, RLENGTH - 1)]
      declare(substr(rest, RSTART, RLENGTH - 1), line)
    }
  } else if (line ~ /^(struct|class|enum|union|concept) /) {
    sub(/^(enum class|[a-z]+) (\[\[[a-z_]+\]\] )?/, "", line)
    if (match(line, /^[A-Za-z0-9_]+[ ;]/)) declare(substr(line, 1, RLENGTH - 1))
  } else if (line !~ /^([A-Z_]+|static_assert)\(/) {
    while (gsub(/<[^<>]*>/, " ", line)) {}
    if (match(line, /(::)?[A-Za-z0-9_]+ *[[({=;]/) && substr(line, RSTART, 1) != ":") {
      rest = substr(line, RSTART, RLENGTH - 1)
      sub(/ +$/, "", rest)
      declare(rest)
    }
    for (rest = line; match(rest, /, k[A-Za-z0-9]+ =/); rest = substr(rest, RSTART + RLENGTH))
      declare(substr(rest, RSTART + 2, RLENGTH - 4))
  }
}

function may_follow(first, second,    count, list, i, name) {
  count = split(names[first], list, " ")
  for (i = 1; i <= count; i++) {
    name = list[i]
    if ((first, name) in aliases && (second, name) in aliases &&
        aliases[first, name] == aliases[second, name]) continue
    if (name in directives || (second, name) in uses) return 0
  }
  return 1
}

# Puts the file into group g, before the first member that it may not follow.
function join(g, f,    count, list, at, i) {
  if (f in alone || g in closed || (size[g] > 0 && size[g] + length_of[f] > lines)) return 0
  count = split(members[g], list, " ")
  for (at = 1; at <= count && may_follow(list[at], f); at++) {}
  for (i = at; i <= count; i++) if (!may_follow(f, list[i])) return 0
  list[at] = f " " list[at]
  members[g] = ""
  for (i = 1; i <= count + 1; i++) members[g] = members[g] " " list[i]
  size[g] += length_of[f]
  return 1
}

FNR == 1 { paths[++n] = FILENAME; unnamed = 0 }
{ length_of[n]++ }
/^# *(define|pragma)/ { alone[n] }
/^#/ { next }
/^namespace \{/ { unnamed = 1; next }
/^}  \/\/ namespace$/ { unnamed = 0 }
{
  line = $0
  gsub(/"([^"\\]|\\.)*"/, "", line)
  sub(/ *\/\/.*/, "", line)
  if (line ~ /^(static|const|constexpr|inline|struct|class|enum|using) |^namespace .* =/ ||
      (unnamed && line ~ /^[A-Za-z]/ && line !~ /^namespace /)) scan_declaration(line)
  gsub(/(\.|->|::)[A-Za-z0-9_]+/, " ", line)
  for (i = split(line, words, /[^A-Za-z0-9_]+/); i > 0; i--) uses[n, words[i]]
}

END {
  for (f = 1; f <= n; f++) {
    for (g = 1; g <= groups && !join(g, f); g++) {}
    if (g <= groups) continue
    members[++groups] = f
    size[groups] = length_of[f]
    if (f in alone) closed[groups]
  }
  for (g = 1; g <= groups; g++) {
    count = split(members[g], list, " ")
    for (i = 1; i <= count; i++) printf "%s%s", paths[list[i]], (i < count ? " " : "\n")
  }
}
