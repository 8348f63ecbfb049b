// The administrator of the token workload: creates tokens, grants and revokes their rights, and
// saves and restores snapshots, one request at a time. It keeps what the oracles may assume.
#ifndef KONSUL_SIM_WORKLOADS_TOKEN_ADMIN_H_
#define KONSUL_SIM_WORKLOADS_TOKEN_ADMIN_H_

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/env/env.h"
#include "core/http/message.h"
#include "sim/workloads/context.h"

namespace konsul::workloads {

inline constexpr char kManagementSecret[] = "management";
// Written to a subject's key only while its token has lost access to it.
inline constexpr char kForbiddenValue[] = "forbidden";

// A token, which may be allowed to use the key "guarded/NAME" and the local service NAME.
struct Subject {
  enum class Stage { kMissing, kCreated, kGranted, kRevoked };

  std::string name, accessor, secret, policy, role;
  Stage stage = Stage::kMissing;
  Duration created{};               // when the first request for it was sent
  Duration since{};                 // when the stage was acknowledged
  std::optional<Duration> expired;  // by a true clock, from then on
  uint64_t changes = 0;             // odd while one is under way
  bool unknown = false;             // a request of unknown outcome may change it at any time
};

struct TokenState {
  std::deque<Subject> subjects;
  bool may_vanish = false;  // a restore of unknown outcome may remove any subject
  uint64_t revoked = 0, restored = 0;
};

// One request on a connection of its own. Suspends. Nothing without a response.
std::optional<http::Response> AskWithToken(const env::Env& env, const env::Endpoint& node,
                                           const std::string& secret, http::Request request);

// The same as a client that may use keys and read the catalog in every namespace, and is no
// operator. Creates its token if that is missing.
std::optional<http::Response> AskAsUser(const env::Env& env, const Context& context,
                                        const env::Endpoint& node, http::Request request);

// Until the clients stop.
void Administer(const env::Env& env, Context& context, TokenState& state);

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_TOKEN_ADMIN_H_
