// The server's side of a subscription to a service's instances (core/client/protocol.h). The
// endpoint keeps its own authorization, consistency modes, blocking and filters.
#ifndef KONSUL_CORE_CATALOG_SUBSCRIPTION_H_
#define KONSUL_CORE_CATALOG_SUBSCRIPTION_H_

#include <memory>

#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/list.h"
#include "core/api/long_reads.h"
#include "core/catalog/views.h"

namespace konsul::catalog {

// Whether the request subscribes to `service`, which is then followed. A blocking query calls this
// before it waits, so that the change that wakes it is recorded. Never suspends.
bool Subscribes(const api::Call& call, absl::string_view service);

// As api::ListReply for `rows` of InstancesOf, which write at most one record each and have no
// rank: the instances that changed since `cursor`, or all if that is not possible. With a
// `selection`, which is at `version`, no other instance is read or named, and
// `call.caller.filtered` is up to the caller. Needs the Views runtime. Suspends.
api::Answer SubscriptionReply(const api::Call& call, std::unique_ptr<api::FrozenTables> tables,
                              absl::string_view service, const Version& version,
                              absl::string_view cursor, api::Rows rows, const Selection* selection);
// The same for /v1/health/service, with the request's cursor and filters.
api::Answer HealthSubscriptionReply(const api::Call& call,
                                    std::unique_ptr<api::FrozenTables> tables, api::Rows rows);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_SUBSCRIPTION_H_
