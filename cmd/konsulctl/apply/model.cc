#include "cmd/konsulctl/apply/model.h"

#include <algorithm>
#include <cmath>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/types/span.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/json.h"
#include "core/base/escape.h"
#include "core/base/utf8.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::ctl::apply {
namespace {

constexpr size_t kProblemsMax = 1000;
constexpr size_t kLinesMax = 20, kLineBytesMax = 200;  // of one value in a plan

bool SameJson(const json::value& a, const json::value& b) {
  if (a.is_number() && b.is_number() && (a.is_double() || b.is_double())) {
    const double x = a.to_number<double>(), y = b.to_number<double>();
    return std::abs(x - y) <= 1e-15 * std::abs(x);
  }
  if (a.is_array() && b.is_array()) return absl::c_equal(a.get_array(), b.get_array(), &SameJson);
  if (!a.is_object() || !b.is_object()) return a == b;
  return a.get_object().size() == b.get_object().size() &&
         absl::c_all_of(a.get_object(), [&](const json::key_value_pair& member) {
           const json::value* other = b.get_object().if_contains(member.key());
           return other != nullptr && SameJson(member.value(), *other);
         });
}

// One line for each scalar, or line of text, that is set.
void Flatten(const json::value& value, const std::string& path, Lines& lines) {
  if (const json::object* object = value.if_object()) {
    std::map<std::string, const json::value*> sorted;
    for (const auto& member : *object) sorted[std::string(member.key())] = &member.value();
    for (const auto& [key, member] : sorted) {
      Flatten(*member, path.empty() ? key : absl::StrCat(path, ".", key), lines);
    }
  } else if (const json::array* list = value.if_array()) {
    for (size_t i = 0; i < list->size(); ++i) {
      Flatten((*list)[i], absl::StrCat(path, "[", i, "]"), lines);
    }
  } else if (const std::string text = TextOf(value); !IsUtf8(text)) {
    lines.push_back(absl::StrCat(path, " (base64): ", absl::Base64Escape(text)));
  } else if (!text.empty() && !(value.is_number() && text == "0")) {
    for (const absl::string_view line : absl::StrSplit(text, '\n')) {
      lines.push_back(absl::StrCat(path, ": ", line));
    }
  }
}

void AppendLines(absl::Span<const std::string> lines, char sign, std::string& out) {
  for (const std::string& line : lines.subspan(0, kLinesMax)) {
    size_t size = std::min(line.size(), kLineBytesMax);
    while (size < line.size() && (line[size] & 0xC0) == 0x80) ++size;
    absl::StrAppend(&out, "    ", std::string(1, sign), " ", EscapeControls(line.substr(0, size)),
                    size < line.size() ? "...\n" : "\n");
  }
  if (lines.size() <= kLinesMax) return;
  absl::StrAppend(&out, "      (", lines.size() - kLinesMax, " more lines)\n");
}

void AppendDifference(const Change& change, std::string& out) {
  Lines before, after;
  if (change.live.value) Flatten(*change.live.value, "", before);
  if (change.value) Flatten(*change.value, "", after);
  const auto [old_start, new_start] = absl::c_mismatch(before, after);
  before.erase(before.begin(), old_start);
  after.erase(after.begin(), new_start);
  while (!before.empty() && !after.empty() && before.back() == after.back()) {
    before.pop_back();
    after.pop_back();
  }
  AppendLines(before, '-', out);
  AppendLines(after, '+', out);
}

json::value ValueJson(Type type, Value value) {
  if (!value) return nullptr;
  if (type == Type::kKey) (*value)["Value"] = absl::Base64Escape(Text(*value, "Value"));
  return *std::move(value);
}

}  // namespace

Id EntryId(const std::string& datacenter, const json::object& entry) {
  const std::string space = Text(entry, "Namespace");
  if (space == "*") return {{datacenter, kDefault}, Type::kConfig, kAllNamespacesEntry};
  return {{datacenter, space.empty() ? kDefault : space},
          Type::kConfig,
          absl::AsciiStrToLower(Text(entry, "Kind") + "/" + Text(entry, "Name"))};
}

Id InApi(Id id) {
  if (id.type != Type::kConfig || id.name != kAllNamespacesEntry) return id;
  return {{id.scope.datacenter, "*"}, id.type, "service-intentions/*"};
}

bool Change::Writes() const { return !Same(live.value, value); }

absl::string_view Change::Action() const {
  if (Writes()) return !value ? "delete" : live.value ? "update" : "create";
  return record.empty() ? "release" : live.record.empty() ? "adopt" : "update";
}

absl::Status Refusal(const Lines& problems) {
  if (problems.empty()) return absl::OkStatus();
  std::string text = absl::StrCat("Nothing was changed, because of ", problems.size(),
                                  problems.size() == 1 ? " problem:" : " problems:");
  for (const std::string& line : absl::MakeConstSpan(problems).subspan(0, kProblemsMax)) {
    absl::StrAppend(&text, "\n", line);
  }
  return absl::FailedPreconditionError(text);
}

const json::value& At(const json::object& object, absl::string_view key) {
  return record::JsonView(object, key).Value();
}

const json::object& ObjectAt(const json::object& object, absl::string_view key) {
  return record::JsonView(object, key).Object();
}

const json::array& ArrayAt(const json::object& object, absl::string_view key) {
  return record::JsonView(object, key).Array();
}

std::string TextOf(const json::value& value) {
  if (const json::string* text = value.if_string()) return {text->data(), text->size()};
  return value.is_double() ? record::FormatDecimal(value.get_double()) : json::serialize(value);
}

bool Same(const Value& a, const Value& b) {
  return a == b || (a.has_value() && b.has_value() && SameJson(*a, *b));
}

bool IsPrintable(absl::string_view text) {
  return IsUtf8(text) && !absl::StrContains(text, '\x7f') && EscapeControls(text, "\n\t") == text;
}

std::string Describe(const Scope& scope) {
  return absl::StrCat(scope.datacenter, "/", scope.name_space);
}

std::string Describe(const Id& id) {
  return absl::StrCat(NameOf(id.type), " ", JsonString(id.name), " in ", Describe(id.scope));
}

std::string Describe(const Change& change) {
  return absl::StrCat(change.Action(), " ", Describe(change.id));
}

std::string PlanText(const std::vector<Change>& changes, bool values) {
  std::string out;
  for (const Change& change : changes) {
    const bool writes = change.Writes();
    const char* note = "";
    if (writes && change.live.value && change.live.record.empty()) note = " (adopted)";
    if (writes && !change.value && change.id.type == Type::kNamespace) note = " (if it is empty)";
    if (!writes && change.Action() == "update") note = " (deletionPolicy)";
    absl::StrAppend(&out, Describe(change), note, "\n");
    if (values && writes) AppendDifference(change, out);
  }
  return out;
}

std::string Summary(const std::vector<Change>& changes) {
  Lines parts;
  for (const char* action : {"create", "update", "delete", "adopt", "release"}) {
    const auto count =
        absl::c_count_if(changes, [&](const Change& each) { return each.Action() == action; });
    if (count > 0) parts.push_back(absl::StrCat(count, " to ", action));
  }
  return absl::StrJoin(parts, ", ");
}

json::array PlanJson(const std::vector<Change>& changes) {
  json::array list;
  for (const Change& change : changes) {
    json::object& out = list.emplace_back(json::object()).get_object();
    out["Action"] = std::string(change.Action());
    out["Type"] = NameOf(change.id.type);
    out["Name"] = change.id.name;
    out["Datacenter"] = change.id.scope.datacenter;
    out["Namespace"] = change.id.scope.name_space;
    out["Before"] = ValueJson(change.id.type, change.live.value);
    out["After"] = ValueJson(change.id.type, change.value);
  }
  return list;
}

const PlainKind* PlainKindOf(Type type) {
  const PlainKind* found = std::ranges::find(kPlainKinds, type, &PlainKind::type);
  return found == std::end(kPlainKinds) ? nullptr : found;
}

json::object PlainFields(const json::object& object, bool for_file) {
  constexpr absl::string_view kUnmanaged[] = {
      "name",        "namespace",   "cluster", "datacenter", "deletionpolicy",
      "createindex", "modifyindex", "error",   "blocked",    "status"};
  json::object fields;
  for (const auto& member : object) {
    std::string name(member.key());
    if (absl::c_linear_search(kUnmanaged, absl::AsciiStrToLower(name))) continue;
    const auto initial = static_cast<unsigned char>(name[0]);
    name[0] = for_file ? absl::ascii_tolower(initial) : absl::ascii_toupper(initial);
    for (const char* acronym : {"URL", "SHA256"}) {
      if (absl::EqualsIgnoreCase(name, acronym))
        name = for_file ? absl::AsciiStrToLower(acronym) : acronym;
    }
    json::value& value = fields[name] = member.value();
    if (!value.is_array()) continue;
    for (json::value& step : value.get_array()) {
      if (step.is_object()) step = PlainFields(step.get_object(), for_file);
    }
  }
  return fields;
}

}  // namespace konsul::ctl::apply
