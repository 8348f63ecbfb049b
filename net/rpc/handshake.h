// What both sides of a new connection do before either believes anything else:
//
//     who dialled                        who listens
//         Challenge{nonce}       ---->
//                                <----   Challenge{nonce}
//         Hello{who, to, proof}  ---->
//                                <----   Hello{who, proof}, or the reason for a refusal
//
// Addresses change hands, so the dialling side says whom it means, and nobody else answers.
//
// The proof is an HMAC-SHA-256 with the join secret over both nonces, who speaks to whom, what the
// connection is for, and all that the speaker says of itself. So the secret never travels, what was
// overheard proves nothing later, and whoever passes on the messages of two others gets no
// connection to a third one out of it. Against somebody who sits on the way between the two it does
// not help: that takes TLS (security.h).
#ifndef KONSUL_NET_RPC_HANDSHAKE_H_
#define KONSUL_NET_RPC_HANDSHAKE_H_

#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "core/base/ids.h"
#include "core/env/secrets.h"
#include "core/server/transport.h"
#include "net/rpc/codec.h"
#include "net/rpc/connection.h"

namespace konsul::rpc {

// Both suspend, and return who is at the other end. The peer may then send messages of any size.
// PermissionDenied when the two do not have the same secret ("" for none), FailedPrecondition when
// another server than the one that was meant is there; Unavailable, DeadlineExceeded and
// InvalidArgument as of Connection::Receive.

// `random` gives the nonces.

// What this side says of itself, asked for when it is about to be said.
using Self = absl::FunctionRef<server::Introduction()>;

// On the side that dialled. `to`: who is meant; 0 for whoever is there. An error with which the
// peer refused comes with its address.
absl::StatusOr<server::Introduction> IntroduceTo(Connection& connection, Self self, Purpose purpose,
                                                 NodeId to, const std::string& secret,
                                                 env::Secrets& random, Instant deadline);

// On the side that listens. `welcome` decides who may stay; a peer that is refused is told why.
absl::StatusOr<Hello> AwaitIntroduction(Connection& connection, Self self,
                                        absl::FunctionRef<absl::Status(const Hello&)> welcome,
                                        const std::string& secret, env::Secrets& random,
                                        Instant deadline);

}  // namespace konsul::rpc

#endif  // KONSUL_NET_RPC_HANDSHAKE_H_
