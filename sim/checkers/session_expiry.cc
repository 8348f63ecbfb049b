#include "sim/checkers/session_expiry.h"

#include "absl/strings/str_cat.h"

namespace konsul::checkers {

void SessionExpiry::OnGone(const std::string& id, Duration told) {
  const Lease& lease = leases_.at(id);
  if (!lease.LivesAt(told)) return;
  findings_.Report(
      "session-expiry",
      absl::StrCat(lease.client, " was told at ", ToSeconds(told), " s that session ", id,
                   " is gone, but a renewal that was sent at ", ToSeconds(lease.renewed),
                   " s was acknowledged, and its TTL is ", ToSeconds(lease.ttl), " s"));
}

void SessionExpiry::OnLeader(Duration now, Duration doubt) {
  leaderless_ += std::max(now - led_ - doubt, Duration::zero());
  led_ = now;
}

void SessionExpiry::OnAppend(Duration now, absl::Span<const raft::Entry> entries) {
  for (const raft::Entry& entry : entries) {
    if (entry.kind != raft::EntryKind::kCommand) continue;
    session::Expire expire;
    if (state::DecodeCommand(*entry.payload, expire)) OnProposal(now, entry.index.value, expire);
  }
}

void SessionExpiry::OnProposal(Duration now, uint64_t index, const session::Expire& expire) {
  for (const session::Expire::ExpiredSession& each : expire.sessions) {
    ++expiries_;
    const auto session = sessions_.find(each.id);
    if (session == sessions_.end()) continue;
    const auto renewed = session->second.renewed.find(each.renewed);
    if (renewed == session->second.renewed.end()) {
      findings_.Report("session-expiry",
                       absl::StrCat("entry ", index, " is to end session ", each.id,
                                    " for its renewal ", each.renewed, ", which never was"));
      continue;
    }
    const Duration leaderless = leaderless_ - renewed->second.leaderless;
    if (now - renewed->second.at - leaderless >= session->second.ttl) continue;
    findings_.Report("session-expiry",
                     absl::StrCat("entry ", index, " of ", ToSeconds(now), " s is to end session ",
                                  each.id, ", which was renewed by entry ", each.renewed, " at ",
                                  ToSeconds(renewed->second.at), " s and has a TTL of ",
                                  ToSeconds(session->second.ttl), " s; for ", ToSeconds(leaderless),
                                  " s there was no leader"));
  }
}

void SessionExpiry::OnCommit(Duration now, absl::Span<const raft::Entry> entries) {
  for (const raft::Entry& entry : entries) {
    if (entry.index <= committed_) continue;
    committed_ = entry.index;
    if (entry.kind != raft::EntryKind::kCommand) continue;
    session::Create create;
    session::Renew renew;
    if (state::IsLongCommand(*entry.payload)) {  // a restore, which renews all
      for (auto& [id, session] : sessions_) session.renewed[entry.index.value] = {now, leaderless_};
    } else if (state::DecodeCommand(*entry.payload, create)) {
      Session& session = sessions_[create.session.id];
      session.ttl = create.session.ttl;
      session.renewed[entry.index.value] = {now, leaderless_};
    } else if (state::DecodeCommand(*entry.payload, renew)) {
      const auto session = sessions_.find(renew.id);
      if (session != sessions_.end())
        session->second.renewed[entry.index.value] = {now, leaderless_};
    }
  }
}

}  // namespace konsul::checkers
