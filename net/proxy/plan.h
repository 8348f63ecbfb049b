// What the built-in proxy does, derived from a sidecar's snapshot (docs/reference/proxy.md). Pure
// functions; nothing suspends.
#ifndef KONSUL_NET_PROXY_PLAN_H_
#define KONSUL_NET_PROXY_PLAN_H_

#include <cstddef>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/network.h"
#include "core/env/random.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/proxycfg/snapshot.h"

namespace konsul::proxy {

// Of the public listener, and of all upstream listeners together.
inline constexpr size_t kConnectionsMax = 4096;

// One place to which an upstream's connections may go.
struct Target {
  std::string service, datacenter;  // that the server must prove: a key of mesh::Name; empty is any
  std::string sni;
  Duration connect_timeout{};
  proxycfg::Instances instances;  // the service's or those of a mesh gateway; may be null
  bool wan = false;               // which of their addresses to use
};

struct Split {
  double weight = 0;
  std::vector<Target> targets;  // the preferred one, then those for failover
};

struct Listener {
  env::Endpoint address;  // may have a host name or a socket's path
  size_t connections_max = kConnectionsMax;
  std::string upstream;  // its ID; empty for the public listener
  std::vector<Split> splits;
  bool transparent = false;  // the original destination selects the upstream
};

// The clusters whose identities a proxy can verify.
struct Trust {
  struct Peer {
    std::string name, domain, datacenter, roots;
    friend bool operator==(const Peer&, const Peer&) = default;
  };
  // The peer that vouches for a SPIFFE ID. Null for a local or unknown one.
  const Peer* PeerOf(absl::string_view uri) const;
  // PermissionDenied unless it is the ID of a local or a peer's service.
  absl::StatusOr<mesh::Name> NameOf(absl::string_view uri) const;

  std::string domain;
  std::vector<Peer> peers;
  friend bool operator==(const Trust&, const Trust&) = default;
};

struct Plan {
  std::string service;  // a key of mesh::Name
  Trust trust;
  std::map<env::Endpoint, Listener> listeners;  // by address
  env::Endpoint application;
  Duration application_timeout{}, handshake_timeout{};
  // What Authorize depends on, besides `trust`.
  struct Rules {
    proxycfg::Json intentions;
    std::set<std::string> exported_to;
    bool default_allow = false, permissive = false;
    std::string needs_envoy;  // the rules that this proxy cannot enforce, and so it denies all
    friend bool operator==(const Rules&, const Rules&) = default;
  } rules;
  // Of a transparent proxy, by the bytes of an IP address and a port, or 0 for any.
  std::map<std::pair<std::string, uint16_t>, Listener> routes;
  bool mesh_only = false;
  std::vector<std::string> warnings;  // configuration that this proxy cannot follow

  // The service that a client's SPIFFE ID names. PermissionDenied says why it may not connect.
  // A plaintext client has an empty ID.
  absl::StatusOr<std::string> Authorize(absl::string_view client) const;
  // PermissionDenied unless the SPIFFE ID is that of the target.
  absl::Status Verify(absl::string_view server, const Target& target) const;
  // The upstream at an original destination; null to pass the connection through. PermissionDenied
  // says why neither is possible.
  absl::StatusOr<const Listener*> Route(const env::Endpoint& original) const;
};

// FailedPrecondition unless the snapshot is that of a sidecar proxy.
absl::StatusOr<Plan> MakePlan(const proxycfg::Snapshot& snapshot);

// By weight; null if there is none.
const Split* ChooseSplit(const std::vector<Split>& splits, env::Random& random);
// Up to `count` addresses of healthy instances, drawn by weight; those in `avoid` come last.
std::vector<env::Endpoint> ChooseInstances(const Target& target, size_t count,
                                           const std::map<env::Endpoint, Instant>& avoid,
                                           env::Random& random);

}  // namespace konsul::proxy

#endif  // KONSUL_NET_PROXY_PLAN_H_
