#include "core/portal/model/profile.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"
#include "core/api/filtering.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/record/json_impl.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::portal {
namespace {

using record::JsonView;

constexpr size_t kLabelBytesMax = 512, kMarkdownBytesMax = 64 << 10;
constexpr size_t kRulesMax = 32, kRuleTextMax = 1024;

constexpr char kProduction[] = R"json({"Rules": [
{"Name": "owner", "Expression": "Owner != ``",
 "Fix": "Set the meta key owner, or run `konsulctl catalog profile write -owner=TEAM SERVICE`."},
{"Name": "health-check", "When": "Instances != 0", "Expression": "Unchecked == 0",
 "Fix": "Register every instance with an HTTP, TCP, gRPC, database or TTL check of its own."},
{"Name": "two-nodes", "Expression": "Nodes != 0 and Nodes != 1",
 "Fix": "Run instances on at least two nodes."},
{"Name": "intentions", "When": "InMesh == true", "Expression": "HasIntentions == true",
 "Fix": "State who may call it: `konsulctl intention create -allow CALLER SERVICE`."},
{"Name": "kv-schema", "When": "HasKeys == true", "Expression": "HasSchema == true",
 "Fix": "Validate its keys: `konsulctl kv schema write PREFIX @schema.json`."},
{"Name": "recent-use", "When": "Instances != 0 and Type != worker", "Expression": "Idle == false",
 "Fix": "Nothing has looked it up for 30 days. Deregister it, or set its type to worker."}]})json";

absl::Status AtMost(absl::string_view field, JsonView text, size_t bytes) {
  if (text.TextView().size() <= bytes) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(field, " has more than ", bytes, " bytes"));
}

}  // namespace

const filter::Type& Profile::FilterType() {
  static const auto* const kType = new filter::Type(api::TypeOf(record::Describe<Profile>()));
  return *kType;
}

boost::json::value Profile::Json() const {
  record::JsonWriter json(false);
  record::WriteJson(*this, json);
  return record::ParseJson(json.Take()).value_or(nullptr);
}

bool IsLink(absl::string_view text) {
  return (absl::ConsumePrefix(&text, "https://") || absl::ConsumePrefix(&text, "http://")) &&
         !text.empty() && std::ranges::none_of(text, [](unsigned char c) { return c <= ' '; });
}

absl::Status CheckCatalogEntry(JsonView entry) {
  for (const Label& label : kLabels) {
    const JsonView text = entry[label.field];
    KONSUL_RETURN_IF_ERROR(AtMost(label.field, text, kLabelBytesMax));
    if (label.is_link && !text.IsEmpty() && !IsLink(text.TextView()))
      return absl::InvalidArgumentError(absl::StrCat(label.field, " must be an http or https URL"));
  }
  return AtMost("Page", entry["Page"], kMarkdownBytesMax);
}

absl::StatusOr<Scorecard> Scorecard::Compile(JsonView entry) {
  const std::vector<JsonView> rules = entry["Rules"].List();
  if (rules.empty() || rules.size() > kRulesMax)
    return absl::InvalidArgumentError(absl::StrCat("Rules must have 1 to ", kRulesMax, " items"));
  Scorecard card;
  std::set<std::string> names;
  size_t steps = 0;
  for (const JsonView rule : rules) {
    const std::string path = absl::StrCat("Rules[", card.rules_.size(), "].");
    for (const std::string field : {"Name", "When", "Expression", "Fix"}) {
      KONSUL_RETURN_IF_ERROR(AtMost(path + field, rule[field], kRuleTextMax));
      if (field != "When" && rule[field].IsEmpty())
        return absl::InvalidArgumentError(path + field + " is required");
    }
    if (!names.insert(rule["Name"].Text()).second)
      return absl::InvalidArgumentError(path + "Name is that of an earlier rule");
    std::vector<filter::Filter> filters;
    for (const char* field : {"When", "Expression"}) {
      auto made = filter::Filter::Make(rule[field].Text("Name != ``"), Profile::FilterType());
      KONSUL_RETURN_IF_ERROR(Annotate(made.status(), path + field));
      if ((steps += made->steps()) > filter::kMaxRegexSteps)
        return absl::InvalidArgumentError(path + field + ": use fewer regular expressions");
      filters.push_back(*std::move(made));
    }
    card.rules_.push_back({{rule["Name"].Text(), rule["Fix"].Text()}, filters[0], filters[1]});
  }
  return card;
}

Scorecard Scorecard::BuiltIn() {
  const boost::json::value entry = record::ParseJson(kProduction).value();
  return Compile(JsonView(entry)).value();
}

absl::Status Scorecard::Judge(Profile& profile,
                              absl::FunctionRef<absl::Status(size_t)> pace) const {
  KONSUL_CHECK(profile.rules == 0 && profile.failed.empty(), "judged twice");
  const boost::json::value facts = profile.Json();
  for (const Rule& rule : rules_) {
    KONSUL_RETURN_IF_ERROR(pace(kLabelBytesMax * (rule.when.steps() + rule.expression.steps())));
    if (!rule.when.Keeps(facts)) continue;
    ++profile.rules;
    if (!rule.expression.Keeps(facts)) profile.failed.push_back(rule.failure);
  }
  return absl::OkStatus();
}

}  // namespace konsul::portal

namespace konsul::record {
template void WriteJson(const portal::Profile&, JsonWriter&);
template std::vector<Member> Describe<portal::Profile>();
}  // namespace konsul::record
