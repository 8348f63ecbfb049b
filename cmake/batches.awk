# awk -v lines=N -f batches.awk FILE...: groups source files that can be compiled as one translation
# unit, and prints a line for each group. A group has about N lines at most.
#
# A file may follow another if it mentions none of the other's file-local names, and if neither
# brings in a header of their folder that declares a local name of the other. This rules out both
# redefinitions and calls that would silently pick another overload. The scan relies on clang-format:
# declarations at namespace scope, and only those, start in the first column.

# An alias or using-declaration has a `text`: it may be repeated, word for word.
function declare(file, name, text) {
  names[file] = names[file] " " name
  if (text != "") aliases[file, name] = text
}

function scan_declaration(file, line,    rest, words) {
  if (line ~ /^using (namespace|enum) /) {
    gsub(/ /, "_", line)
    declare(file, line, line)
    directives[line]
  } else if (line ~ /^(using|namespace) [A-Za-z0-9_]+ =/) {
    split(line, words, " ")
    declare(file, words[2], line ~ /;/ ? line : "")
  } else if (line ~ /^using /) {
    for (rest = line; match(rest, /[A-Za-z0-9_]+[,;]/); rest = substr(rest, RSTART + RLENGTH)) {
      uses[file, substr(rest, RSTART, RLENGTH - 1)]
      declare(file, substr(rest, RSTART, RLENGTH - 1), line)
    }
  } else if (line ~ /^(struct|class|enum|union|concept) /) {
    sub(/^(enum class|[a-z]+) (\[\[[a-z_]+\]\] )?/, "", line)
    if (match(line, /^[A-Za-z0-9_]+[ ;]/)) declare(file, substr(line, 1, RLENGTH - 1))
  } else if (line !~ /^([A-Z_]+|static_assert)\(|^namespace /) {
    while (gsub(/<[^<>]*>/, " ", line)) {}
    if (match(line, /(::)?[A-Za-z0-9_]+ *[[({=;]/) && substr(line, RSTART, 1) != ":") {
      rest = substr(line, RSTART, RLENGTH - 1)
      sub(/ +$/, "", rest)
      declare(file, rest)
    }
  }
}

# Records the names that a source file declares locally and uses, or that a header declares.
function scan(file,    line, local, constants, rest, words, i) {
  scanned[file]
  while ((getline line <file) > 0) {
    size[file]++
    if (line ~ /^# *(define|pragma)/) alone[file]
    if (split(line, words, "\"") == 3 && words[1] == "#include ") includes[file] = includes[file] " " words[2]
    if (line == "namespace {" || line == "}  // namespace") local = line == "namespace {"
    if (line ~ /^#/) continue
    gsub(/"([^"\\]|\\.)*"/, "", line)
    gsub(/^__extension__ | *\/\/.*/, "", line)
    if (line ~ /^(static|const|constexpr|inline|struct|class|enum|using) |^namespace .* =/ ||
        ((local || file ~ /\.h$/) && line ~ /^[A-Za-z]/)) scan_declaration(file, line)
    # A list of constants may continue on indented lines.
    if (line ~ /^(static |inline )?constexpr [^(]*=/) constants = 1
    for (rest = line; constants && match(rest, / k[A-Za-z0-9]+ =/); rest = substr(rest, RSTART + RLENGTH))
      declare(file, substr(rest, RSTART + 1, RLENGTH - 3))
    if (line ~ /;$/) constants = 0
    if (file ~ /\.h$/) continue
    gsub(/(\.|->|::)[A-Za-z0-9_]+/, " ", line)
    for (i = split(line, words, /[^A-Za-z0-9_]+/); i > 0; i--) uses[file, words[i]]
  }
  close(file)
}

# Records the headers below `folder` that `file` includes through `from`, and the names in them.
function reach(file, from, folder,    count, list, words, i, j) {
  count = split(includes[from], list, " ")
  for (i = 1; i <= count; i++) {
    if (index(list[i], folder) != 1 || (file, list[i]) in reaches) continue
    reaches[file, list[i]]
    if (!(list[i] in scanned)) scan(list[i])
    for (j = split(names[list[i]], words, " "); j > 0; j--) sees[file, words[j]] = sees[file, words[j]] " " list[i]
    reach(file, list[i], folder)
  }
}

# Whether `other` brings in a header that declares `name`, and that `file` does not include itself.
function brings(other, name, file,    list, i) {
  if (!((other, name) in sees)) return 0
  for (i = split(sees[other, name], list, " "); i > 0; i--) if (!((file, list[i]) in reaches)) return 1
  return 0
}

function may_follow(first, second,    list, i, name) {
  for (i = split(names[first], list, " "); i > 0; i--) {
    name = list[i]
    if (brings(second, name, first)) return 0
    if ((first, name) in aliases && (second, name) in aliases &&
        aliases[first, name] == aliases[second, name]) continue
    if (name in directives || (second, name) in uses) return 0
  }
  for (i = split(names[second], list, " "); i > 0; i--) if (brings(first, list[i], second)) return 0
  return 1
}

# Puts the file into group g, before the first member that it may not follow.
function join(g, file,    count, list, at, i) {
  count = split(members[g], list, " ")
  if (file in alone || list[1] in alone || size[g] + size[file] > lines) return 0
  for (at = 1; at <= count && may_follow(list[at], file); at++) {}
  for (i = at; i <= count; i++) if (!may_follow(file, list[i])) return 0
  list[at] = at > count ? file : file " " list[at]
  members[g] = list[1]
  for (i = 2; i <= count || i == at; i++) members[g] = members[g] " " list[i]
  size[g] += size[file]
  return 1
}

BEGIN {
  for (f = 1; f < ARGC; f++) {
    file = ARGV[f]
    scan(file)
    # The first two folders: cmd/konsulctl/acl shares a C++ namespace with cmd/konsulctl.
    # mawk and gawk disagree on the length of a match with optional groups, so none is used.
    depth = split(file, parts, "/")
    reach(file, file, (depth > 1 ? parts[1] "/" : "") (depth > 2 ? parts[2] "/" : ""))
    for (g = 1; g <= groups && !join(g, file); g++) {}
    if (g <= groups) continue
    members[++groups] = file
    size[groups] = size[file]
  }
  for (g = 1; g <= groups; g++) print members[g]
}
