// What there is: every feature's commands and endpoints, each in one list.
#ifndef KONSUL_CORE_FEATURES_FEATURES_H_
#define KONSUL_CORE_FEATURES_FEATURES_H_

#include <cstddef>
#include <tuple>
#include <utility>

#include "core/api/endpoint.h"
#include "core/catalog/coordinates.h"
#include "core/catalog/node.h"
#include "core/event/event.h"
#include "core/kv/entry.h"
#include "core/query/query.h"
#include "core/server/autopilot.h"
#include "core/session/session.h"
#include "core/snapshot/staging.h"
#include "core/state/level.h"
#include "core/txn/txn.h"

// From the folder of each.
namespace konsul::agent {
api::Endpoints CheckEndpoints();    // /v1/agent/check
api::Endpoints ServiceEndpoints();  // /v1/agent/service, /v1/agent/health
}  // namespace konsul::agent
namespace konsul::catalog {
api::Endpoints MakeEndpoints();
api::Endpoints ServiceEndpoints();     // services under /v1/catalog
api::Endpoints DependencyEndpoints();  // what services need of each other
api::Endpoints HealthEndpoints();      // /v1/health
api::Endpoints ExplainEndpoints();     // ... and why
api::Endpoints StreamEndpoints();      // /v1/stream/services
api::Endpoints DiscoveryEndpoints();   // /v1/discovery, for programs of others
api::Endpoints UsageEndpoints();       // /v1/operator/usage
}  // namespace konsul::catalog
namespace konsul::cluster {
api::Endpoints AgentEndpoints();       // /v1/agent
api::Endpoints AutopilotEndpoints();   // /v1/operator/autopilot
api::Endpoints ClusterEndpoints();     // /v1/cluster, Konsul's own
api::Endpoints CoordinateEndpoints();  // /v1/coordinate
api::Endpoints OperatorEndpoints();    // /v1/operator/raft, /v1/status
api::Endpoints PoolEndpoints();        // /v1/agent/join, /v1/agent/leave, /v1/operator/keyring
}  // namespace konsul::cluster
namespace konsul::eureka {
api::Endpoints LeaseEndpoints();  // /eureka/apps, of the agent that is asked
api::Endpoints MakeEndpoints();   // what it tells of the catalog
}  // namespace konsul::eureka
namespace konsul::event {
api::Endpoints MakeEndpoints();
}
namespace konsul::kv {
api::Endpoints MakeEndpoints();
api::Endpoints StreamEndpoints();
}  // namespace konsul::kv
namespace konsul::query {
api::Endpoints MakeEndpoints();
}
namespace konsul::session {
api::Endpoints MakeEndpoints();
}
namespace konsul::snapshot {
api::Endpoints MakeEndpoints();
}
namespace konsul::txn {
api::Endpoints MakeEndpoints();
}

namespace konsul::features {

// A new command takes the next number (core/state/command.h).
using Commands =
    std::tuple<kv::Put, kv::Delete, kv::Op, txn::Txn, session::Create, session::Destroy,
               session::Renew, session::Expire, catalog::Register, catalog::Deregister,
               event::Event, snapshot::Restore, query::Store, query::Remove,
               server::ConfigureAutopilot, state::RaiseLevel, catalog::StoredCoordinate>;
inline constexpr size_t kCommandCount = std::tuple_size_v<Commands>;

// Each stands where its number says.
static_assert([]<size_t... I>(std::index_sequence<I...>) {
  return ((std::tuple_element_t<I, Commands>::kCommand == I + 1) && ...);
}(std::make_index_sequence<kCommandCount>()));

inline constexpr api::Endpoints (*kEndpoints[])() = {&kv::MakeEndpoints,
                                                     &kv::StreamEndpoints,
                                                     &txn::MakeEndpoints,
                                                     &session::MakeEndpoints,
                                                     &event::MakeEndpoints,
                                                     &catalog::MakeEndpoints,
                                                     &catalog::ServiceEndpoints,
                                                     &catalog::HealthEndpoints,
                                                     &catalog::ExplainEndpoints,
                                                     &catalog::DependencyEndpoints,
                                                     &snapshot::MakeEndpoints,
                                                     &cluster::AgentEndpoints,
                                                     &cluster::AutopilotEndpoints,
                                                     &cluster::ClusterEndpoints,
                                                     &cluster::OperatorEndpoints,
                                                     &agent::ServiceEndpoints,
                                                     &agent::CheckEndpoints,
                                                     &cluster::PoolEndpoints,
                                                     &cluster::CoordinateEndpoints,
                                                     &catalog::StreamEndpoints,
                                                     &query::MakeEndpoints,
                                                     &catalog::DiscoveryEndpoints,
                                                     &catalog::UsageEndpoints,
                                                     &eureka::LeaseEndpoints,
                                                     &eureka::MakeEndpoints};

}  // namespace konsul::features

#endif  // KONSUL_CORE_FEATURES_FEATURES_H_
