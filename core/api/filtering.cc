#include "core/api/filtering.h"

#include <boost/json/parse.hpp>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"

namespace konsul::api {

namespace {

std::optional<filter::Type> TypeOf(const record::Member& member) {
  using filter::Type;
  using Kind = record::Member::Kind;
  switch (member.kind) {
    case Kind::kText:
      return Type::Text();
    case Kind::kBool:
      return Type::Bool();
    case Kind::kNumber:
      return member.is_signed ? Type::Signed(member.bits) : Type::Unsigned(member.bits);
    case Kind::kTexts:
      return Type::List(Type::Text());
    case Kind::kTextMap:
      return Type::Map(Type::Text());
    case Kind::kObject:
      if (member.members.empty()) return std::nullopt;
      return api::TypeOf(member.members);
    case Kind::kRecords:
      return Type::List(api::TypeOf(member.members));
    case Kind::kRecordMap:
      return Type::Map(api::TypeOf(member.members));
    default:
      return std::nullopt;
  }
}

// To each record within `item`. Maps of the user's own keys, such as Meta, get none.
void AddPeerName(const std::string& peer, boost::json::value& item) {
  if (boost::json::array* list = item.if_array()) {
    for (boost::json::value& each : *list) AddPeerName(peer, each);
  } else if (boost::json::object* object = item.if_object()) {
    for (const char* part : {"Node", "Service", "Checks"}) {
      if (boost::json::value* inner = object->if_contains(part)) AddPeerName(peer, *inner);
    }
    (*object)["PeerName"] = peer;
  }
}

}  // namespace

filter::Type TypeOf(const std::vector<record::Member>& members) {
  std::vector<filter::Type::Member> types;
  for (const record::Member& member : members) {
    const bool index = member.name == "CreateIndex" || member.name == "ModifyIndex";
    if (index || !member.filtered) continue;
    if (auto type = TypeOf(member)) types.emplace_back(member.name, *std::move(type));
  }
  return filter::Type::Object(std::move(types));
}

absl::StatusOr<RecordFilter> RecordFilter::Make(const http::Request& request,
                                                const filter::Type& type) {
  RecordFilter out;
  const absl::string_view expression = request.Query("filter").value_or("");
  if (expression.empty()) return out;
  absl::StatusOr<filter::Filter> filter = filter::Filter::Make(expression, type);
  if (!filter.ok()) {
    // The client's fault, and yet 500: what Consul answers.
    return absl::InternalError(
        absl::StrCat("Failed to create boolean expression evaluator: ", filter.status().message()));
  }
  out.filter_ = *std::move(filter);
  out.name_space_ = request.name_space;
  out.peer_ = absl::AsciiStrToLower(request.Query("peer").value_or(""));
  return out;
}

bool RecordFilter::KeepsJson(absl::string_view json) const {
  boost::system::error_code error;
  boost::json::value item = boost::json::parse({json.data(), json.size()}, error);
  KONSUL_CHECK(!error, "what the writer writes is JSON");
  if (!peer_.empty()) AddPeerName(peer_, item);
  return filter_->Keeps(item);
}

record::Texts ParseNodeMeta(const http::Request& request) {
  record::Texts out;
  for (const absl::string_view text : request.QueryAll("node-meta")) {
    const std::pair<absl::string_view, absl::string_view> pair =
        absl::StrSplit(text, absl::MaxSplits(':', 1));
    out[std::string(pair.first)] = std::string(pair.second);
  }
  return out;
}

}  // namespace konsul::api
