#include "core/catalog/check_definition.h"

#include <boost/json/serialize.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::catalog {
namespace {

template <typename Type>
absl::Status HasType(const boost::json::value& object, absl::string_view name) {
  record::JsonReader reader(object);
  Type ignored{};
  reader.Read(name, ignored);
  return reader.status();
}

absl::Status HasHeaders(const boost::json::value& object, absl::string_view name) {
  record::JsonReader reader(object);
  const boost::json::value* headers = reader.Object(name);
  for (const auto& [header, values] : record::JsonView(headers).Members()) {
    KONSUL_RETURN_IF_ERROR(
        record::Within(name, HasType<std::vector<std::string>>(*headers, header)));
  }
  return reader.status();
}

constexpr std::pair<absl::string_view, decltype(&HasHeaders)> kDefinitionMembers[] = {
    {"HTTP Method Body TLSServerName TCP UDP GRPC H2PING OSService Shell DockerContainerID "
     "AliasNode AliasService",
     &HasType<std::string>},
    {"TLSSkipVerify TCPUseTLS GRPCUseTLS H2PingUseTLS DisableRedirects", &HasType<bool>},
    {"Interval Timeout DeregisterCriticalServiceAfter TTL", &HasType<Duration>},
    {"OutputMaxSize", &HasType<uint64_t>},
    {"ScriptArgs", &HasType<std::vector<std::string>>},
    {"Header", &HasHeaders}};

}  // namespace

absl::Status NormalizeDefinition(Kept& definition) {
  if (definition.empty()) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value given, record::ParseJson(definition));
  boost::json::value normal = boost::json::object();
  for (auto& [name, member] : record::JsonView(given).Members()) {
    const std::string folded = absl::StrReplaceAll(name, {{"_", ""}});
    decltype(&HasHeaders) check = nullptr;
    for (const auto& [names, has_type] : kDefinitionMembers) {
      for (const absl::string_view known : absl::StrSplit(names, ' ')) {
        if (!absl::EqualsIgnoreCase(known, folded)) continue;
        name = std::string(known);
        check = has_type;
      }
    }
    normal.get_object()[name] = member.Value();
    if (check != nullptr) KONSUL_RETURN_IF_ERROR(record::Within("Definition", check(normal, name)));
  }
  definition.assign(boost::json::serialize(normal));
  definition.SpellDurations();
  return absl::OkStatus();
}

}  // namespace konsul::catalog
