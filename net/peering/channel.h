// The connection between two peered clusters, on the server port. It is keyed by the peering's
// secret, so it depends on neither cluster's certificates (docs/internals/peering.md#channel).
// Both functions suspend, and fail as env::Stream does.
#ifndef KONSUL_NET_PEERING_CHANNEL_H_
#define KONSUL_NET_PEERING_CHANNEL_H_

#include <memory>
#include <string>

#include "core/env/env.h"
#include "core/peering/links.h"

namespace konsul::peering {

// For Links::dial. PermissionDenied if the server lacks the secret.
absl::StatusOr<std::unique_ptr<Channel>> Dial(const env::Env& env, const env::Endpoint& server,
                                              const Claim& claim, const std::string& secret);

// Serves a dialer until its connection ends. Calls `admitted` once it has proved its claim.
absl::Status Accept(const env::Env& env, Links& links, env::Stream& stream,
                    absl::FunctionRef<void()> admitted);

}  // namespace konsul::peering

#endif  // KONSUL_NET_PEERING_CHANNEL_H_
