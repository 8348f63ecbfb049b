#include "cmd/konsulctl/table.h"

#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <iostream>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/escape.h"

namespace konsul::ctl {

std::string Table(const std::vector<std::vector<std::string>>& cells) {
  std::vector<std::vector<std::string>> rows = cells;
  for (auto& row : rows) {
    for (std::string& cell : row) cell = EscapeControls(cell);
  }
  std::vector<size_t> widths;
  for (const auto& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string out;
  for (const auto& row : rows) {
    std::string line;
    for (size_t i = 0; i < row.size(); ++i) {
      absl::StrAppend(&line, row[i], std::string(widths[i] - row[i].size() + 2, ' '));
    }
    absl::StrAppend(&out, absl::StripTrailingAsciiWhitespace(line), "\n");
  }
  return out;
}

std::string ListTable(const std::vector<std::vector<std::string>>& rows, absl::string_view plural) {
  if (rows.size() > 1) return Table(rows);
  std::string nothing = absl::StrCat("No ", plural, ".\n");
  if (rows.empty() || isatty(STDOUT_FILENO) == 1) return nothing;
  std::cerr << nothing;
  return Table(rows);
}

}  // namespace konsul::ctl
