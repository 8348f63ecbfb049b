// Compares this server's state digest with those of the voters, at equal indexes.
#include "core/base/status.h"
#include "core/server/server_impl.h"

namespace konsul::server {

void ServerImpl::CompareDigest(const raft::Member& voter, DigestCheck::Round& round) {
  const Instant deadline = env_.After(DigestCheck::kInterval / 2);
  const auto address = env::Endpoint::Parse(voter.address);
  if (!address.ok() || !transport_->IsConnected(voter.id)) return;
  const auto peer = transport_->Introduce(*address, deadline);
  // Servers without feature levels send no digest.
  if (!peer.ok() || peer->id != voter.id || peer->applied == Index()) return;
  while (storage_.state.applied() < peer->applied) {
    if (env_.clock.Now() >= deadline || !env_.Sleep(50ms).ok()) return;
  }
  const std::optional<Hash128> digest = storage_.state.DigestAt(peer->applied);
  if (digest == peer->digest) ++round.equal;
  if (!digest || digest == peer->digest) return;
  ++round.different;
  if (peer->verified) ++round.different_and_verified;
  if (digests_.mismatches() >= round.different) return;
  env_.logger.Error("server", "state digests differ; the server in the minority will be rebuilt",
                    {{"server", voter.name},
                     {"index", peer->applied.value},
                     {"local", digest->ToHex()},
                     {"remote", peer->digest.ToHex()}});
}

absl::Status ServerImpl::RunDigestCheck() {
  while (true) {
    KONSUL_RETURN_IF_ERROR(env_.Sleep(DigestCheck::kInterval));
    if (WasRemoved()) continue;
    const std::vector<raft::Member> voters = driver_.raft().configuration().voters;
    DigestCheck::Round round{.voters = voters.size()};
    for (const raft::Member& voter : voters) {
      if (voter.id == options_.id) {
        ++round.equal;
      } else {
        CompareDigest(voter, round);
      }
    }
    digests_.Add(round, env_.clock.Now());
    compared_.NotifyAll();
  }
}

absl::Status ServerImpl::WaitForDivergence() {
  return compared_.Await([this] { return digests_.diverged(); });
}

}  // namespace konsul::server
