#include "core/session/session.h"

#include <string_view>
#include <unordered_set>

#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"

namespace konsul::session {

absl::string_view NameOf(Behavior behavior) {
  return behavior == Behavior::kDelete ? "delete" : "release";
}

void ServiceCheck::WriteTo(record::JsonWriter& json) const {
  json.BeginObject();
  json.Add("ID", id);
  json.Add("Namespace", json.name_space());
  json.EndObject();
}

std::vector<ServiceCheck> ServiceChecks::Shown() const {
  std::vector<ServiceCheck> shown;
  for (const std::string& id : *this) shown.push_back({id});
  return shown;
}

std::vector<std::string> ChecksOf(const Session& session) {
  std::vector<std::string> all;
  std::unordered_set<std::string_view> seen;  // they may be many
  for (const std::vector<std::string>* list :
       {&session.old_checks, &session.checks,
        static_cast<const std::vector<std::string>*>(&session.service_checks)}) {
    for (const std::string& id : *list) {
      if (seen.insert(id).second) all.push_back(id);
    }
  }
  return all;
}

}  // namespace konsul::session

namespace konsul::record {

template void WriteJson(const session::ServiceCheck&, JsonWriter&);
template std::vector<Member> Describe<session::ServiceCheck>();
template struct Codec<session::Session>;
template struct UnionCodec<session::Create>;
template struct UnionCodec<session::Destroy>;
template struct UnionCodec<session::Renew>;
template struct UnionCodec<session::Expire>;
template void WriteJson(const session::Session&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, session::Destroy&);
template std::vector<Member> Describe<session::Session>();

}  // namespace konsul::record
