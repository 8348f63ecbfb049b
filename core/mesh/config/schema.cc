#include "core/mesh/config/schema.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "absl/types/span.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/base/utf8.h"
#include "core/catalog/kept.h"
#include "core/filter/regex.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/fields.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/rules.h"
#include "core/mesh/config/tenancy.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_writer.h"
#include "core/record/text.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using Result = absl::StatusOr<json::value>;
using enum Field::Type;
using enum Field::Flag;

constexpr size_t kItemsMax = 10'000;       // of all lists and maps of an entry
constexpr size_t kRegexStepsMax = 50'000;  // of all regular expressions of an entry
constexpr int kOpaqueDepthMax = 20;        // responses wrap it, and parsers take 32 levels

absl::string_view View(json::string_view text) { return {text.data(), text.size()}; }
json::string_view Key(absl::string_view text) { return {text.data(), text.size()}; }

std::string Folded(absl::string_view key) {
  return absl::AsciiStrToLower(absl::StrReplaceAll(key, {{"_", ""}}));
}

absl::Status Undecodable(absl::string_view path, absl::string_view problem) {
  return absl::InvalidArgumentError(absl::StrCat(kDecodingFailed, path, problem));
}

absl::Status Invalid(absl::string_view path, absl::string_view problem) {
  return absl::InvalidArgumentError(absl::StrCat(path, problem));
}

bool IsZero(const json::value& value) {
  if (const json::object* object = value.if_object()) {
    return absl::c_all_of(*object, [](const auto& member) { return IsZero(member.value()); });
  }
  if (const json::array* list = value.if_array()) return list->empty();
  if (const json::string* text = value.if_string()) return text->empty();
  if (const bool* flag = value.if_bool()) return !*flag;
  return value.is_null() || value.to_number<double>() == 0;
}

// As in Consul, numbers and booleans may stand for text, and text for them.
std::optional<std::string> AsText(const json::value& value) {
  if (value.is_null()) return "";
  if (const json::string* text = value.if_string()) return std::string(View(*text));
  if (const bool* flag = value.if_bool()) return *flag ? "true" : "false";
  if (const int64_t* number = value.if_int64()) return absl::StrCat(*number);
  if (const uint64_t* number = value.if_uint64()) return absl::StrCat(*number);
  if (!value.is_double() || !std::isfinite(value.get_double())) return std::nullopt;
  return record::FormatDecimal(value.get_double());
}

// The members of an object, or of the repeated blocks that HCL has for one.
using Members = std::vector<std::pair<absl::string_view, const json::value*>>;
absl::StatusOr<Members> MembersOf(const json::value& value, absl::string_view path) {
  Members members;
  const json::array* list = value.if_array();
  for (const json::value& block : list != nullptr ? absl::MakeConstSpan(list->data(), list->size())
                                                  : absl::MakeConstSpan(&value, 1)) {
    if (block.is_null()) continue;
    if (!block.is_object()) return Undecodable(path, " must be an object");
    for (const auto& each : block.get_object())
      members.emplace_back(View(each.key()), &each.value());
  }
  return members;
}

// Sorted, so that the order of keys changes no entry.
absl::StatusOr<Members> MapOf(const json::value& value, absl::string_view path) {
  KONSUL_ASSIGN_OR_RETURN(Members members, MembersOf(value, path));
  std::map<absl::string_view, const json::value*> sorted;
  for (const auto& [key, member] : members) {
    if (sorted.emplace(key, member).second) continue;
    return Undecodable(path, absl::StrCat(" has the key ", InQuotes(key), " twice"));
  }
  return Members(sorted.begin(), sorted.end());
}

Result Opaque(const json::value& value, const std::string& path, int depth) {
  if (depth > kOpaqueDepthMax) {
    return Undecodable(path, absl::StrCat(" has more than ", kOpaqueDepthMax, " levels"));
  }
  const json::array* list = value.if_array();
  // Consul takes a list of one object for an HCL block.
  if (depth == 0 || value.is_object() ||
      (list != nullptr && list->size() == 1 && list->front().is_object())) {
    KONSUL_ASSIGN_OR_RETURN(const Members members, MapOf(value, path));
    json::object out;
    for (const auto& [key, member] : members) {
      KONSUL_ASSIGN_OR_RETURN(out[Key(key)], Opaque(*member, path, depth + 1));
    }
    return json::value(std::move(out));
  }
  if (list == nullptr) {
    if (!AsText(value)) return Undecodable(path, " has a number that is too large");
    return value;
  }
  json::array out;
  for (const json::value& each : *list) {
    KONSUL_ASSIGN_OR_RETURN(out.emplace_back(nullptr), Opaque(each, path, depth + 1));
  }
  return json::value(std::move(out));
}

Result Number(const Field& field, const std::string& text, const std::string& path) {
  if (field.type == kDuration || field.type == kTimeout || field.type == kNanoseconds) {
    int64_t count = 0;
    const std::optional<Duration> duration = text.empty() || absl::SimpleAtoi(text, &count)
                                                 ? Duration(count)
                                                 : record::ParseDuration(text);
    if (!duration) return Undecodable(path, " must be a duration such as \"5s\"");
    if (duration->count() < 0 && field.type != kTimeout) return Invalid(path, " must be >= 0");
    if (field.type == kNanoseconds) return json::value(int64_t{duration->count()});
    return json::value(duration->count() == 0 ? "" : record::FormatDuration(*duration));
  }
  double number = 0;
  if ((!text.empty() && !absl::SimpleAtod(text, &number)) || !std::isfinite(number)) {
    return Undecodable(path, " must be a number");
  }
  const uint32_t most = field.type == kWeight ? 100 : field.type == kPort ? UINT16_MAX : UINT32_MAX;
  if (number < 0 || number > most) return Invalid(path, absl::StrCat(" must be from 0 to ", most));
  if (field.type == kWeight) number = std::round(number * 100) / 100;
  if (number == std::floor(number)) return json::value(static_cast<int64_t>(number));
  if (field.type == kWeight) return json::value(number);
  return Undecodable(path, " must be a whole number");
}

class Decoder {
 public:
  Decoder(Origin origin, state::Pace& pace) : imports_(origin == Origin::kImport), pace_(pace) {}

  Result Object(absl::Span<const Field> fields, const json::value& value, const std::string& path) {
    const std::string prefix = path.empty() ? "" : path + ".";
    KONSUL_ASSIGN_OR_RETURN(const Members members, MembersOf(value, path));
    std::vector<const json::value*> given(fields.size());
    for (const auto& [key, member] : members) {
      const std::string folded = Folded(key);
      size_t i = 0;
      while (i < fields.size() && !absl::EqualsIgnoreCase(fields[i].name, folded)) ++i;
      if (i == fields.size()) {
        if (imports_) continue;
        return Undecodable("invalid config key ", InQuotes(absl::StrCat(prefix, key)));
      }
      if (given[i] != nullptr) return Undecodable(prefix, absl::StrCat(key, " is given twice"));
      if (!member->is_null()) given[i] = member;
    }
    json::object out;
    const json::value null;
    for (size_t i = 0; i < fields.size(); ++i) {
      const Field& field = fields[i];
      const bool always = (field.flags & kAlways) != 0;
      if (given[i] == nullptr && !always) continue;
      KONSUL_ASSIGN_OR_RETURN(
          json::value member,
          Member(field, given[i] != nullptr ? *given[i] : null, absl::StrCat(prefix, field.name)));
      const bool empty = member.is_object() ? member.get_object().empty() : IsZero(member);
      // An empty object can mean something, such as a match of every request.
      const bool kept = (field.type == kObject && field.flags == 0) || field.flags == kKeepZero;
      if (always || kept || !empty) out[Key(field.name)] = std::move(member);
    }
    return json::value(std::move(out));
  }

 private:
  Result Member(const Field& field, const json::value& value, const std::string& path) {
    if ((field.flags & kMap) != 0) {
      KONSUL_ASSIGN_OR_RETURN(const Members members, MapOf(value, path));
      json::object out;
      for (const auto& [key, member] : members) {
        KONSUL_ASSIGN_OR_RETURN(out[Key(key)],
                                One(field, *member, absl::StrCat(path, "[", InQuotes(key), "]")));
      }
      return json::value(std::move(out));
    }
    if ((field.flags & kList) == 0) return One(field, value, path);
    json::array out;
    const json::array* list = value.if_array();
    for (size_t i = 0; i < (list != nullptr ? list->size() : 1); ++i) {
      KONSUL_ASSIGN_OR_RETURN(
          out.emplace_back(nullptr),
          One(field, list != nullptr ? (*list)[i] : value, absl::StrCat(path, "[", i, "]")));
    }
    return json::value(std::move(out));
  }

  Result One(const Field& field, const json::value& value, const std::string& path) {
    if ((field.flags & (kList | kMap)) != 0 && ++items_ > kItemsMax) {
      return Invalid(path, absl::StrCat(" exceeds the limit of ", kItemsMax, " items in an entry"));
    }
    pace_.Touch(0);
    if (field.type == kObject) return Object(field.members, value, path);
    if (field.type == kOpaque) return Opaque(value, path, 0);
    if (field.type == kIgnored || (field.type == kRefused && IsZero(value))) return json::value();
    if (field.type == kRefused) return Undecodable(path + " is not supported: ", field.note);
    const std::optional<std::string> text = AsText(value);
    if (!text) return Undecodable(path, " must be a single value, not a list or an object");
    if (field.type == kTenant || field.type == kForeign) {
      if (text->empty() || (field.type == kTenant && *text == "default")) return json::value();
      if (imports_) return absl::UnimplementedError("it names a sameness group or partition");
      return Undecodable(
          path, absl::StrCat(
                    " ", InQuotes(*text), " is not supported: the mesh has ",
                    field.type == kTenant ? "only the default partition" : "no sameness groups"));
    }
    if (field.type == kBool) {
      bool flag = false;
      if (text->empty() || absl::SimpleAtob(*text, &flag)) return json::value(flag);
      return Undecodable(path, " must be true or false");
    }
    return field.type > kBool ? Number(field, *text, path) : Text(field, *text, path);
  }

  Result Text(const Field& field, std::string text, const std::string& path) {
    if ((field.flags & kLower) != 0) absl::AsciiStrToLower(&text);
    if ((field.flags & kUpper) != 0) absl::AsciiStrToUpper(&text);
    if (text.empty() && (field.flags & kList) != 0) return Invalid(path, " is empty");
    if (text.empty() || field.type == kProse) return json::value(text);
    const auto invalid = [&](absl::string_view problem) {
      return Invalid(path, absl::StrCat(problem, ": ", InQuotes(text)));
    };
    if (absl::c_any_of(text, [](unsigned char c) { return absl::ascii_iscntrl(c); })) {
      return invalid(" contains a control character");
    }
    // The stored JSON would have U+FFFD instead, which is another name.
    for (absl::string_view rest = text; !imports_ && !rest.empty();) {
      const Rune rune = FirstRune(rest);
      if (!rune.valid) return Invalid(path, " is not valid UTF-8");
      rest.remove_prefix(rune.size);
    }
    if (field.type == kService && text.size() > kServiceNameMax) {
      return invalid(absl::StrCat(" is longer than ", kServiceNameMax, " bytes"));
    }
    if (field.type == kPath && text[0] != '/') return invalid(" doesn't start with '/'");
    if (field.type == kHeaderName && !IsChangeableHeader(text)) {
      return invalid(" is not a header that a proxy can change");
    }
    // Consul stores any protocol, and later versions may know more words.
    if (field.type == kChoice && !imports_ &&
        !absl::c_linear_search(std::vector<absl::string_view>(absl::StrSplit(field.note, ' ')),
                               text)) {
      return Invalid(
          path, absl::StrCat(" must be one of ", absl::StrReplaceAll(field.note, {{" ", ", "}}),
                             ", not ", InQuotes(text)));
    }
    if (field.type == kRegex) {
      const absl::StatusOr<filter::Regex> regex = filter::Regex::Compile(text);
      if (!regex.ok()) return Invalid(path + " is invalid: ", regex.status().message());
      regex_steps_ += regex->size();
      if (regex_steps_ > kRegexStepsMax) {
        return Invalid(path, absl::StrCat(" exceeds the limit of ", kRegexStepsMax,
                                          " steps for all regular expressions of an entry"));
      }
    }
    return json::value(text);
  }

  const bool imports_;
  state::Pace& pace_;
  size_t items_ = 0, regex_steps_ = 0;
};

void NormalizeSources(json::array& sources, const std::string& destination, Origin origin,
                      state::Pace& pace) {
  for (json::value& each : sources) {
    pace.Touch(0);
    const int precedence = PrecedenceOf(Place(&each)["Name"].text(), destination);
    json::object& source = each.get_object();
    source["Precedence"] = precedence;
    source["Type"] = "consul";
    if (origin == Origin::kConfig) {
      for (const char* key : {"LegacyID", "LegacyCreateTime", "LegacyUpdateTime"}) {
        source.stable_erase(key);
      }
    }
  }
  constexpr size_t kComparisonsPerRow = 16;
  size_t comparisons = 0;
  std::stable_sort(sources.begin(), sources.end(), [&](const json::value& a, const json::value& b) {
    if (++comparisons % kComparisonsPerRow == 0) pace.Touch(0);
    return a.at("Precedence").get_int64() > b.at("Precedence").get_int64();
  });
}

// Also replaces the name of `entry` by its key.
absl::StatusOr<std::string> BodyOf(Entry& entry, const json::value& value, Origin origin,
                                   absl::string_view space, state::Pace& pace) {
  std::vector<Field> fields(CommonFields().begin(), CommonFields().end());
  const absl::Span<const Field> own = FindKind(entry.kind)->fields;
  // Meta follows the fields of the kind.
  fields.insert(fields.begin() + 2, own.begin(), own.end());
  KONSUL_ASSIGN_OR_RETURN(json::value decoded, Decoder(origin, pace).Object(fields, value, ""));
  json::object& object = decoded.get_object();
  object["Name"] = entry.name;
  if (FindKind(entry.kind)->cluster_wide) space = "";
  KONSUL_RETURN_IF_ERROR(FoldNames(object, record::JsonView(object, "Namespace").Text(space)));
  entry.name = record::JsonView(object, "Name").Text();
  if (json::value* listeners = object.if_contains("Listeners");
      listeners != nullptr && entry.kind == kIngressGateway) {
    for (json::value& each : listeners->get_array()) {
      if (json::value& protocol = each.get_object()["Protocol"]; IsZero(protocol)) protocol = "tcp";
    }
  }
  KONSUL_RETURN_IF_ERROR(CheckRules(decoded, origin, pace));
  if (json::value* sources = object.if_contains("Sources")) {
    NormalizeSources(sources->get_array(), entry.name, origin, pace);
  }
  object.stable_erase("Kind");
  object.stable_erase("Name");
  record::JsonWriter writer(false);
  writer.SetPace([&] { pace.GiveWay().IgnoreError(); });
  catalog::CopyJson(decoded, writer);
  return writer.Take();
}

}  // namespace

int PrecedenceOf(absl::string_view source, absl::string_view destination) {
  const auto wildcards = [](const Name& name) { return (name.name == "*") + (name.space == "*"); };
  return 9 - 3 * wildcards(Name::FromKey(destination)) - wildcards(Name::FromKey(source));
}

absl::Status CheckKind(absl::string_view kind) {
  if (FindKind(kind) != nullptr) return absl::OkStatus();
  std::string message = absl::StrCat(
      "invalid config entry kind: ", absl::Utf8SafeCEscape(kind.substr(0, kServiceNameMax)),
      ". Konsul supports only ");
  for (const KindFields& each : Kinds()) {
    absl::StrAppend(&message, &each == Kinds().begin() ? "" : ", ", each.kind);
  }
  return absl::InvalidArgumentError(message);
}

Result DecodeFields(absl::Span<const Field> fields, const json::value& value,
                    const std::string& path) {
  state::Pace unpaced;
  return Decoder(Origin::kConfig, unpaced).Object(fields, value, path);
}

absl::StatusOr<Entry> ParseEntry(const json::value& value, Origin origin, absl::string_view space,
                                 state::Pace pace) {
  if (!value.is_object()) return Undecodable("a config entry", " must be a JSON object");
  Entry entry;
  for (const auto& member : value.get_object()) {
    const std::string key = Folded(View(member.key()));
    if ((key != "kind" && key != "name") || member.value().is_null()) continue;
    (key == "kind" ? entry.kind : entry.name) = AsText(member.value()).value_or("");
  }
  if (entry.kind.empty()) {
    return Undecodable("Payload", " does not contain a kind/Kind key at the top level");
  }
  if (const absl::Status known = CheckKind(entry.kind); !known.ok()) {
    return Undecodable("", known.message());
  }
  if (entry.name.empty() && entry.kind == kProxyDefaults) entry.name = "global";
  if (entry.name.empty() && entry.kind == kMeshKind) entry.name = "mesh";
  if (entry.name.empty() && entry.kind == kExportedServices) entry.name = "default";
  absl::StatusOr<std::string> body = BodyOf(entry, value, origin, space, pace);
  // Freeing a large entry and validating its text each take milliseconds.
  KONSUL_RETURN_IF_ERROR(pace.gave_way() ? pace.GiveWay() : pace.status());
  absl::Status status = body.status();
  if (body.ok()) {
    entry.body = *std::move(body);
    status = entry.Validate();
  }
  if (status.ok()) return entry;
  absl::string_view problem = status.message();
  const bool undecodable = absl::ConsumePrefix(&problem, kDecodingFailed);
  return absl::Status(status.code(),
                      absl::StrCat(undecodable ? kDecodingFailed : "", "config entry ", entry.kind,
                                   " ", InQuotes(entry.name), ": ", problem));
}

}  // namespace konsul::mesh
