#include "core/catalog/kept.h"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "core/record/json_impl.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::catalog {
namespace {

using boost::json::object;
using boost::json::value;

object Parse(absl::string_view text) {
  boost::system::error_code error;
  value parsed = boost::json::parse({text.data(), text.size()}, error);
  return error || !parsed.is_object() ? object() : std::move(parsed.get_object());
}

bool IsEmpty(const value& item) { return record::JsonView(item).IsEmpty(); }

bool IsFinite(const value& item) {
  if (item.is_array()) return absl::c_all_of(item.get_array(), IsFinite);
  if (!item.is_object()) return !item.is_double() || std::isfinite(item.get_double());
  return absl::c_all_of(item.get_object(), [](const auto& each) { return IsFinite(each.value()); });
}

}  // namespace

void CopyJson(const value& item, record::JsonWriter& json) {
  if (const auto* text = item.if_string()) {
    json.String({text->data(), text->size()});
  } else if (const auto* yes = item.if_bool()) {
    json.Bool(*yes);
  } else if (const auto* list = item.if_array()) {
    json.BeginArray();
    for (const value& each : *list) CopyJson(each, json);
    json.EndArray();
  } else if (const auto* members = item.if_object()) {
    json.BeginObject();
    for (const auto& [name, member] : *members) {
      json.Key({name.data(), name.size()});
      CopyJson(member, json);
    }
    json.EndObject();
  } else if (item.is_null()) {
    json.Null();
  } else {
    boost::system::error_code error;
    const auto whole = item.to_number<uint64_t>(error);
    error ? json.Decimal(item.to_number<double>()) : json.Number(whole);
  }
}

void Kept::WriteTo(record::JsonWriter& json) const { CopyJson(Parse(*this), json); }

absl::Status Kept::ReadFrom(const value& written) {
  object members;
  for (const auto& [name, member] : written.as_object()) {
    if (IsEmpty(member)) continue;
    members[name] = member;
    if (!IsFinite(member) || Parse(boost::json::serialize(object{{name, member}})).empty()) {
      return absl::InvalidArgumentError(absl::StrCat(record::kDecodeFailed, "\"", std::string(name),
                                                     "\" has a number that is too large"));
    }
  }
  clear();
  if (!members.empty()) append(boost::json::serialize(members));
  return absl::OkStatus();
}

void Kept::SpellDurations() {
  if (empty()) return;
  object members = Parse(*this);
  for (const char* name : {"Interval", "Timeout", "DeregisterCriticalServiceAfter", "TTL"}) {
    value* time = members.if_contains(name);
    if (time != nullptr && time->is_int64())
      *time = record::FormatDuration(Duration(time->get_int64()));
  }
  assign(boost::json::serialize(members));
}

bool Kept::Has(absl::string_view name) const {
  return Parse(*this).contains({name.data(), name.size()});
}

std::string Kept::TextOf(absl::string_view name) const {
  const object members = Parse(*this);
  const value* member = members.if_contains({name.data(), name.size()});
  return member == nullptr || !member->is_string() ? "" : std::string(member->get_string());
}

void Proxy::WriteTo(record::JsonWriter& json) const {
  object members = Parse(*this);
  members.emplace("Mode", "");
  members.emplace("MeshGateway", object());
  members.emplace("Expose", object());
  CopyJson(members, json);
}

}  // namespace konsul::catalog

namespace konsul::record {

template std::vector<Member> Describe<catalog::Proxy::Members>();
template std::vector<Member> Describe<catalog::Connect::Members>();

}  // namespace konsul::record
