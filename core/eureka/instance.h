// Instances of services as Eureka's clients know them
// (https://github.com/Netflix/eureka/wiki/Eureka-REST-operations), made of the catalog's and back.
#ifndef KONSUL_CORE_EUREKA_INSTANCE_H_
#define KONSUL_CORE_EUREKA_INSTANCE_H_

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/agent/definition.h"
#include "core/catalog/answers.h"

namespace konsul::eureka {

// The service's ID. That of an instance is often the name of its host, which other applications on
// it have, too.
std::string ServiceIdOf(absl::string_view app, absl::string_view id);
// A lease is a check with a TTL, of which the client's heartbeats tell. Its notes keep what the
// client has said of the instance and the catalog has no place for.
std::string LeaseOf(absl::string_view service_id);
bool IsLeased(const catalog::Instance& instance);
// How the instance says that it is is another check, which stays until it says otherwise.
std::string StatusCheckOf(absl::string_view service_id);
agent::CheckDefinition StatusCheck(absl::string_view service_id, absl::string_view status);
// A status that an operator has set is a third one, which outlasts the client's registrations.
std::string OverrideOf(absl::string_view service_id);

// "lastDirtyTimestamp" of the registration with this lease; nothing when it had none.
std::optional<int64_t> DirtyTimeOf(const agent::CheckDefinition& lease);
// The body that registers the instance again with more metadata.
boost::json::object WithMetadata(const catalog::Instance& instance, const record::Texts& more);

// A body of POST /eureka/apps/APP: {"instance": {...}}. InvalidArgument says what is wrong.
absl::StatusOr<agent::Registration> ReadInstance(const boost::json::object& body,
                                                 absl::string_view app);

// "UP", "DOWN", "OUT_OF_SERVICE" while somebody works on it, or what it says of itself.
std::string StatusOf(const catalog::Instance& instance);
// Also of one that was registered in another way.
boost::json::object Show(const catalog::Instance& instance);

}  // namespace konsul::eureka

#endif  // KONSUL_CORE_EUREKA_INSTANCE_H_
