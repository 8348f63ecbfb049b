// Who makes a request and what it may do. core/acl resolves tokens behind AccessControl; handlers
// see only a Caller. Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_API_CALLER_H_
#define KONSUL_CORE_API_CALLER_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/acl/policy/authorizer.h"
#include "core/api/permission.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/fiber/continuation.h"
#include "core/http/message.h"

namespace konsul::api {

inline constexpr absl::string_view kAnonymousAccessor = "00000000-0000-0000-0000-000000000002";
inline constexpr absl::string_view kAclNotFound = "ACL not found";
inline constexpr absl::string_view kDefaultNamespace = "default";

class SegmentView;

// Whether access control refused, as opposed to the operating system or another server.
bool IsDenial(const absl::Status& status);

// The token in a request's query or headers; empty without one.
std::string TokenOf(const http::Request& request);

// The rights of one token in one namespace at one moment. Must not outlive the AccessControl that
// made it.
class Identity {
 public:
  virtual ~Identity() = default;

  // False once the token has to be resolved again. Never suspends.
  virtual bool IsCurrent() const = 0;
  // Wakes `continuation` when that happens, unless time alone causes it: returns that instant.
  virtual Instant Watch(fiber::Continuation& continuation) const = 0;

  std::string accessor;
  std::string home = std::string(kDefaultNamespace);  // the namespace of the token
  std::string user;                                   // who logged in; empty for other tokens
  policy::Authorizer authorizer;
  std::string fingerprint;  // equal for equal rights
  Index changed;            // the last change of the rights since the token was created; or 0
};

// Owned by the composition root; outlives every request.
class AccessControl {
 public:
  enum class Freshness {
    kCached,     // as old as the token TTL and the down policy permit
    kRefreshed,  // the latest, if the leader can be reached soon
    kLatest,     // with every acknowledged change, or an error
  };
  struct Stats {
    uint64_t hits = 0, misses = 0, denied = 0;
  };

  virtual ~AccessControl() = default;

  // An empty secret is the anonymous token. May suspend. A denial (IsDenial) for a token that is
  // unknown, expired or cannot be verified; otherwise the errors of server::Consensus.
  virtual absl::StatusOr<std::shared_ptr<const Identity>> Resolve(absl::string_view secret,
                                                                  Freshness freshness) = 0;
  // Resolve gives the rights in the default namespace, and this those in any one, existing or not.
  // A denial if the token has none there.
  virtual absl::StatusOr<std::shared_ptr<const Identity>> ResolveIn(absl::string_view name_space,
                                                                    absl::string_view secret,
                                                                    Freshness freshness);
  // The token's namespace as far as this node knows it now, or else the default one. It verifies
  // nothing and never suspends.
  virtual std::string HomeOf(absl::string_view /*secret*/) {
    return std::string(kDefaultNamespace);
  }

  Stats stats;
};

// The tokens that a node uses on its own behalf (`acl.tokens`).
struct AgentTokens {
  // `token`, or the default token if it is empty.
  const std::string& Or(const std::string& token) const { return token.empty() ? fallback : token; }

  std::string fallback;  // Consul's "default"
  std::string agent, recovery, replication, registration, dns;

  friend bool operator==(const AgentTokens&, const AgentTokens&) = default;
};

// Lives as long as its request. Never suspends.
struct Caller {
  // A permission that the request needed, for the audit log.
  struct Use {
    Resource resource;
    std::string name;
    Access access;
    bool prefix, allowed;
    friend bool operator==(const Use&, const Use&) = default;
  };
  static constexpr size_t kUsesMax = 256;

  // False: checks would neither refuse nor record anything.
  bool is_checked() const { return identity != nullptr || audited; }
  // Null when every row is visible.
  const policy::Authorizer* filter() const {
    return identity == nullptr || identity->authorizer.reads_all() ? nullptr
                                                                   : &identity->authorizer;
  }
  bool Allows(Resource resource, absl::string_view name, Access access) const {
    return identity == nullptr || identity->authorizer.Decide(resource, name, access).allowed;
  }
  // As Allows for reading a row of a list; a hidden row marks the response as filtered.
  bool Sees(Resource resource, absl::string_view name) const;
  // A denial in Consul's words.
  absl::Status Require(Resource resource, absl::string_view name, Access access) const;
  absl::Status RequirePrefix(Resource resource, absl::string_view prefix, Access access) const;
  // Records a use without checking it.
  void Note(Use use) const;

  std::string secret;
  std::shared_ptr<const Identity> identity = nullptr;  // null: ACLs are disabled
  bool confirmed = false;                              // `identity` was resolved with kLatest
  absl::string_view name_space = kDefaultNamespace;
  std::shared_ptr<const SegmentView> segment = nullptr;  // null: it may discover all segments
  absl::string_view datacenter = {};
  bool audited = false;
  mutable bool filtered = false;
  mutable std::vector<Use> uses = {};  // one more than kUsesMax: some are missing
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_CALLER_H_
