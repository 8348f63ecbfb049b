// Columns for people.
#ifndef KONSUL_CMD_KONSULCTL_TABLE_H_
#define KONSUL_CMD_KONSULCTL_TABLE_H_

#include <string>
#include <vector>

#include "absl/strings/string_view.h"

namespace konsul::ctl {

// Rows of the same length, each column as wide as its widest cell, two blanks between; no blanks at
// the ends of lines. Cells are plain text without line breaks.
std::string Table(const std::vector<std::vector<std::string>>& rows);
// The Table of a header and its rows. Without rows, a person gets the line "No PLURAL." instead. A
// pipe or file gets the header, as scripts expect, and this prints that line on standard error.
// Without a header, both get the line.
std::string ListTable(const std::vector<std::vector<std::string>>& rows, absl::string_view plural);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_TABLE_H_
