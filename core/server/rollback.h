// Recognises that this server's disk has gone back in time, and keeps it out of elections until
// that is harmless (docs/internals/raft.md#disk-rollback).
//
// Such a server may have forgotten a vote, or entries that were committed because it had them. It
// cannot know that itself. So every server remembers how far the others have come, and says so in
// each handshake. No I/O; owned by the server.
#ifndef KONSUL_CORE_SERVER_ROLLBACK_H_
#define KONSUL_CORE_SERVER_ROLLBACK_H_

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/raft/raft.h"
#include "core/server/transport.h"

namespace konsul::server {

class Rollback {
 public:
  // `raft` outlives it.
  explicit Rollback(const raft::Raft& raft) : raft_(raft) {}

  // ---- As a witness. Only members are remembered.
  void Note(const Reached& peer);
  void NoteMessage(const raft::Message& message);
  std::vector<Reached> Witnessed() const;
  // The new configuration may be a forced one, which drops committed entries. Pings soon renew what
  // is still true.
  void OnConfigurationChanged();

  // ---- As the server that may have gone back. `peer` is of the same cluster, or of none yet.
  // Returns the later state that it knew this server in, if there is one.
  std::optional<Reached> OnIntroduction(const Introduction& peer);
  bool active() const { return needed_.has_value(); }
  // Whether Raft may see the message.
  bool Admits(const raft::Message& message) const;
  // Ends the rollback if this server has caught up with a leader, or with all other voters.
  bool TryRejoin(bool has_leader);

 private:
  static constexpr size_t kHeardMax = 1024;  // then those that no log lists are forgotten

  using Position = std::pair<Term, Index>;
  struct Heard {
    Term first_term;
    Position log;
    std::vector<NodeId> removed = {};  // our voters that its more recent log no longer lists
    std::vector<NodeId> added = {};    // its members that our log does not list
  };
  // A vote is safe in a later term, for a log that is at least as recent: it has every surviving
  // entry that this server may have lost. Nothing until all other voters have been heard, except
  // those in `removed`, and also the members that they have added: those may be voters too.
  std::optional<Heard> OfPossibleVoters(const std::vector<NodeId>& removed = {}) const;
  void Hear(const Introduction& peer);
  void ForgetStrangers();
  std::vector<NodeId> RemovedBy(const Introduction& peer) const;

  const raft::Raft& raft_;
  std::map<NodeId, Reached> witnessed_;
  std::map<NodeId, Heard> heard_;
  std::optional<Index> needed_;  // set while this server has gone back
  bool knows_commit_ = false;    // needed_ includes a leader's commit index
  Term spent_;                   // it may have voted in the terms up to this one
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_ROLLBACK_H_
