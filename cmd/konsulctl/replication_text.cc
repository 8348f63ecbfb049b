#include "cmd/konsulctl/replication_text.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/record/json_view.h"

namespace konsul::ctl {

using boost::json::object;
using Rows = std::vector<std::vector<std::string>>;

std::vector<std::string> Texts(const object& parent, const char* key) {
  std::vector<std::string> texts;
  for (const boost::json::value& each : record::JsonView(parent, key).Array()) {
    texts.push_back(each.is_string() ? std::string(each.get_string()) : serialize(each));
  }
  return texts;
}

std::string StreamsText(const std::vector<object>& streams) {
  if (streams.empty()) return "";
  Rows rows = {{"Stream", "Source", "State", "Index", "Lag", "Verified", "Repairs"}};
  std::string notes;
  for (const object& stream : streams) {
    const std::string name = Text(stream, "Stream"), verified = Text(stream, "Verified");
    const auto* lag = stream.if_contains("LagMillis");
    const bool known = lag != nullptr && lag->is_int64() && lag->get_int64() >= 0;
    rows.push_back({name, Text(stream, "Source"), Text(stream, "State"),
                    absl::StrCat(Number(stream, "ReplicatedIndex")),
                    known ? absl::StrCat(lag->get_int64(), "ms") : "unknown",
                    verified.empty() ? "never" : verified,
                    absl::StrCat(Number(stream, "Repairs"))});
    const std::string label = absl::StrCat(name, " from ", Text(stream, "Source"), ": ");
    if (const std::string error = Text(stream, "LastError"); !error.empty()) {
      absl::StrAppend(&notes, label, error, "\n");
    }
    for (const std::string& row : Texts(stream, "Skipped")) {
      absl::StrAppend(&notes, label, "skipped ", row, "\n");
    }
  }
  return absl::StrCat("\n", Table(rows), notes.empty() ? "" : "\n", notes);
}

std::string SplitBrainText(const object& status) {
  std::string out;
  for (const std::string& text : Texts(status, "SplitBrain")) {
    absl::StrAppend(&out, "\nSPLIT BRAIN: ", text, "\n");
  }
  return out;
}

std::string RoleText(const object& role) {
  if (role.empty()) return "none";
  return absl::StrCat(Text(role, "Primary"), " (epoch ", Number(role, "Epoch"), ")");
}

std::string ForcedText(const object& role) {
  if (!Bool(role, "Forced") || Text(role, "Previous").empty()) return "";
  return absl::StrCat("\nThe promotion was forced. Last replicated index of ",
                      Text(role, "Previous"), ": ", Number(role, "ReplicatedIndex"),
                      "\n`konsulctl dr lost -datacenter=", Text(role, "Previous"),
                      "` lists its later writes when it is running.\n");
}

}  // namespace konsul::ctl
