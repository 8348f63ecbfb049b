#include "core/catalog/node.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/catalog/check_definition.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/keys.h"

namespace konsul::catalog {
namespace {

// What a check is that somebody else runs, by the member of its definition that says so.
constexpr std::pair<absl::string_view, absl::string_view> kTypes[] = {
    {"HTTP", "http"},           {"TCP", "tcp"},       {"UDP", "udp"},
    {"GRPC", "grpc"},           {"TTL", "ttl"},       {"ScriptArgs", "script"},
    {"AliasNode", "alias"},     {"H2PING", "h2ping"}, {"AliasService", "alias"},
    {"OSService", "os_service"}};

std::string TypeOf(const Kept& definition) {
  for (const auto& [member, type] : kTypes) {
    if (definition.Has(member)) return std::string(type);
  }
  return "";
}

}  // namespace

std::string Node::Key() const { return state::NodeKey(name); }
absl::Status Node::Validate() const { return state::ValidateNodeName(name); }

std::string Check::Key() const { return state::CheckKey(node, id); }
absl::Status Check::Validate() const { return state::ValidateServiceCheck(node, service_id, id); }

absl::Status Complete(Check& check) {
  if (check.id.empty()) check.id = check.name;
  if (check.status.empty()) check.status = std::string(kCritical);
  KONSUL_RETURN_IF_ERROR(NormalizeDefinition(check.definition));
  if (check.type.empty() && !check.definition.empty()) check.type = TypeOf(check.definition);
  check.create_index = check.modify_index = 0;
  if (check.output.size() > kOutputMax) check.output.resize(kOutputMax);
  const size_t bytes = record::Encode(check).size();
  if (bytes <= kCheckBytesMax) return absl::OkStatus();
  return absl::OutOfRangeError(absl::StrCat("check \"", check.id.substr(0, state::kCheckIdMax),
                                            "\" is too large (", bytes, " > ", kCheckBytesMax,
                                            " bytes)"));
}

}  // namespace konsul::catalog

namespace konsul::record {

template struct Codec<catalog::Node>;
template struct Codec<catalog::Check>;
template struct UnionCodec<catalog::Register>;
template struct UnionCodec<catalog::Deregister>;
template void WriteJson(const catalog::Node&, JsonWriter&);
template void WriteJson(const catalog::Check&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, catalog::Node&);
template absl::Status ReadJson(const boost::json::value&, Others, catalog::Check&);
template std::vector<Member> Describe<catalog::Node>();
template std::vector<Member> Describe<catalog::Check>();

}  // namespace konsul::record
