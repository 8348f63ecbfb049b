#include "sim/mutants/mutants.h"

#include <algorithm>
#include <chrono>

#include "core/base/check.h"
#include "sim/mutants/decorators.h"

namespace konsul::mutants {
namespace {

using M = Mutation;
using state::Table;

Decorate active = nullptr;

// One in the servers' code, which has its name and description there.
Mutant InCode(M mutation, const char* seen_in, std::vector<std::string> scenarios,
              bool nondeterminism = false) {
  for (const mutation::Named& named : mutation::All()) {
    if (named.mutation != mutation) continue;
    return {
        std::string(named.name), std::string(named.what), seen_in, std::move(scenarios), mutation,
        nondeterminism};
  }
  KONSUL_CHECK(false, "a planted bug without a name");
}

// One around the servers.
Mutant Around(const char* name, const char* what, const char* seen_in,
              std::vector<std::string> scenarios, Decorate decorate, bool nondeterminism = false) {
  return {name, what, seen_in, std::move(scenarios), decorate, nondeterminism};
}

void SeedFromMachineClock(Environment& world) {
  const auto now = std::chrono::steady_clock::now().time_since_epoch().count();
  world.Replace(env::Random(static_cast<uint64_t>(now)));
}

std::vector<Mutant> MakeAll() {
  return {
      Around("ack-before-sync", "a server acknowledges log entries before they are durable",
             "etcd #14370, NATS 2.12.1", {"lite", "default"},
             [](Environment& world) { world.Replace(WithoutSync(world.env().disk, kLog)); }),
      InCode(M::kForgetVote, "Ongaro's thesis, 3.8", {"lite", "default"}),
      InCode(M::kCommitOlderTerm, "PySyncObj #169", {"figure8", "five"}),
      InCode(M::kReadWithoutQuorum, "Jepsen, etcd 2014", {"default", "leases"}),
      InCode(M::kCountRepeatedVotes, "akka-raft #45", {"five", "elections"}),
      InCode(M::kClearVoteOnStepDown, "akka-raft #56, CCF #8094", {"default", "five"}),
      InCode(M::kVoteBeforeSync, "PySyncObj #201", {"lite", "default", "five"}),
      InCode(M::kLeaderGrantsVote, "daos-stack/raft #70", {"duel"}),
      InCode(M::kIgnoreOldPreVote, "etcd #8243", {"default", "five"}),
      InCode(M::kPreVoteTeachesNoTerm, "etcd #8501", {"default", "five"}),
      InCode(M::kNoPreVote, "Cloudflare 2020", {"partial"}),
      InCode(M::kHeartbeatOnStalledDisk, "hashicorp/raft #503", {"partial"}),
      InCode(M::kPromotedLearnerIsMute, "etcd #10998", {"membership"}),
      InCode(M::kMostFrequentMatch, "akka-raft #42", {"default", "five"}),
      InCode(M::kShortAppendTruncates, "akka-raft #66", {"resends", "reorder"}),
      InCode(M::kRollBackToCommit, "nebula #2483", {"default", "five"}),
      InCode(M::kNextBehindMatch, "PySyncObj #167", {"reorder"}),
      InCode(M::kHeartbeatCommitsAll, "etcd #16220", {"default", "five"}),
      InCode(M::kCompareLengthOnly, "MongoDB SERVER-27403", {"figure8", "five"}),
      InCode(M::kFollowersNeverApply, "redisraft #14", {"default"}),
      InCode(M::kReadBeforeOwnCommit, "etcd #7331", {"default", "five"}),
      InCode(M::kBatchSharesFirstIndex, "tikv #7971", {"readers"}),
      InCode(M::kLeaseAfterTransfer, "tikv #1593", {"handover", "leases"}),
      InCode(M::kLeaseWithoutMargin, "redisraft #19", {"drift"}),
      InCode(M::kCampaignUnapplied, "etcd #7280", {"membership"}),
      InCode(M::kOneVoteCounter, "async-raft #62", {"membership"}),
      InCode(M::kLeaveJointEarly, "camunda #60086", {"membership"}),
      InCode(M::kReuseRemovedId, "openraft #2002", {"membership"}),
      InCode(M::kKeepConflictingEntry, "hashicorp/raft #704", {"conflict", "snapshots"}),
      InCode(M::kPrevZeroReappends, "willemt/raft #118", {"joining"}),
      Around("snapshot-deletes-open-one", "a newer snapshot deletes the one being applied",
             "etcd #18055", {"behind", "snapshots"},
             [](Environment& world) { world.Replace(WithLatestSnapshotOnly(world.env().disk)); }),
      Around("compact-before-snapshot", "the log is compacted before its snapshot is durable",
             "etcd #17780", {"turning", "snapshots"},
             [](Environment& world) { world.Replace(WithoutSync(world.env().disk, kSnapshots)); }),
      Around("bad-checksum-truncates",
             "a record with a bad checksum ends the log, whatever follows",
             "Protocol-Aware Recovery, FAST'18", {"disk"},
             [](Environment& world) { world.Replace(WithLogCutAtDamage(world.env().disk)); }),
      Around("segment-without-syncdir",
             "a segment of the log takes entries before its name is durable", "Pillai, OSDI'14",
             {"disk", "lite"},
             [](Environment& world) { world.Replace(WithoutSyncDir(world.env().disk, kLog)); }),
      Around("grow-without-sync", "a log file that grows is synced without its new size",
             "Zheng, OSDI'14", {"disk", "lite"},
             [](Environment& world) { world.Replace(WithoutSyncOfGrowth(world.env().disk)); }),
      Around(
          "rename-without-syncdir",
          "a finished snapshot gets its name, and nothing makes the name durable",
          "Pillai, OSDI'14", {"snapshots", "disk"},
          [](Environment& world) { world.Replace(WithoutSyncDir(world.env().disk, kSnapshots)); }),
      Around(
          "watch-after-read",
          "a blocking query reads, gives way, and only then takes the index that it answers with",
          "Consul #1626", {"watchers"},
          [](Environment& world) { world.Replace(WithIndexAhead(world.env().network)); }),
      InCode(M::kExpireIgnoresRenewal, "etcd #12528", {"locks"}),
      InCode(M::kTtlBeginsAtElection, "etcd #9888", {"locks"}),
      Around("restore-drops-rows",
             "a follower restores a snapshot without the rows that say which keys a session holds",
             "Consul #9784", {"locks"},
             [](Environment& world) {
               const env::Env env = world.env();
               world.Replace(WithoutReceivedRows(env.disk, env.scheduler, Table::kSessionKeys));
             }),
      Around("lock-granted-twice",
             "whoever is refused a lock, because somebody else has it, is told that it is his",
             "Jepsen, etcd 3.4.3", {"locks"},
             [](Environment& world) { world.Replace(WithRefusalsGranted(world.env().network)); }),
      Around("progress-overtakes-changes",
             "a change stream tells how far the server is, before the changes up to there",
             "etcd #15220", {"streams"},
             [](Environment& world) { world.Replace(WithEarlyProgress(world.env().network)); }),
      Around("stream-repeats-changes", "a change stream goes back and tells changes again",
             "etcd #15271", {"streams"},
             [](Environment& world) { world.Replace(WithRepeatedChanges(world.env().network)); }),
      InCode(M::kStaleBeforeReady, "Konsul", {"stale"}),
      InCode(M::kContactIsFreshness, "Konsul", {"stale"}),
      InCode(M::kRestoreKeepsIndexes, "Consul's own way", {"restores"}),
      Around("snapshot-drops-staged",
             "a follower that gets a snapshot forgets what a restore has brought so far",
             "Consul #9784, in a restore", {"restores"},
             [](Environment& world) {
               const env::Env env = world.env();
               world.Replace(WithoutReceivedRows(env.disk, env.scheduler, Table::kStaged));
             }),
      InCode(M::kRestoreUntold, "etcd #15271, in a restore", {"restores"}),
      InCode(M::kRestoreWakesNobody, "Consul #1626, in a restore", {"restores"}),
      InCode(M::kListInOneTurn, "Konsul", {"greedy"}),
      InCode(M::kCheckMovesNoIndex, "Consul #1961", {"services"}),
      InCode(M::kLeavingMovesNoIndex, "Consul #2814", {"services"}),
      InCode(M::kGoneServiceForgotten, "Consul #4810", {"services"}),
      InCode(M::kWarningsPass, "Consul's own way in DNS", {"services"}),
      InCode(M::kOldRefutation, "memberlist #358", {"gossip-lossy"}),
      InCode(M::kLeaveIsFailure, "Consul #3706", {"gossip-lossy"}),
      InCode(M::kRefutationUnheard, "Consul #1212", {"gossip-lossy"}),
      InCode(M::kNameForBoth, "Konsul", {"gossip-twins"}),
      InCode(M::kReapAtOnce, "Consul #924", {"members"}),
      InCode(M::kAbsenceIsRemoval, "Consul #8118", {"absent"}),
      InCode(M::kFailedVotersKept, "Konsul", {"replacing"}),
      InCode(M::kStandbyNotPromoted, "Konsul", {"zones"}),
      InCode(M::kNodeChecksUntold, "Consul #1961, in a stream", {"streams"}),
      InCode(M::kNewcomerForgotten, "Konsul", {"agents"}),
      InCode(M::kResultOfReplaced, "Konsul", {"agents"}),
      InCode(M::kTellsNodeBefore, "Konsul", {"discovery"}),
      InCode(M::kTtlByCalendar, "Konsul", {"agents"}),
      InCode(M::kForwardsWriteAgain, "nginx before 1.9.13", {"forwarding"}),
      InCode(M::kCacheServesTheDead, "Consul #8980", {"forwarding"}),
      InCode(M::kAgentStaysAlone, "Konsul", {"forwarding"}),
      InCode(M::kLevelUnchecked, "Konsul", {"levels"}),
      InCode(M::kCoordinateKept, "Konsul", {"levels"}),
      InCode(M::kReadOutlivesNamespace, "Konsul", {"namespaces"}),
      InCode(M::kQuotaUnchecked, "Konsul", {"namespaces"}),
      InCode(M::kStreamOutlivesToken, "Konsul", {"secure"}),
      InCode(M::kDenialNotRechecked, "Konsul", {"secure"}),
      InCode(M::kTokenCachedForever, "Konsul", {"secure"}),
      InCode(M::kCutOffServerTrusts, "Konsul", {"secure"}),
      InCode(M::kCertificateNotRenewed, "Konsul", {"secure"}),
      InCode(M::kRetiredCaTrusted, "Konsul", {"rotation"}),
      InCode(M::kRotationSkipsServers, "Konsul", {"rotation"}),
      InCode(M::kInvitationReused, "Konsul", {"rotation"}),
      InCode(M::kSecretMarksNested, "Konsul", {"catalog"}),
      InCode(M::kIntroClaimsIgnored, "Konsul", {"enrollment"}),
      InCode(M::kGossipKeysNotSaved, "Konsul", {"enrollment"}),
      InCode(M::kAssignmentNeverExpires, "Konsul", {"roles"}),
      InCode(M::kLeafNotRenewed, "Konsul", {"weeks"}),
      InCode(M::kIntermediateNotRenewed, "Konsul", {"weeks"}),
      InCode(M::kLeafBeforeRoot, "Konsul", {"mesh"}),
      InCode(M::kDenyNotPushed, "Konsul", {"mesh"}),
      InCode(M::kEndpointUpdateLost, "Konsul", {"mesh"}),
      InCode(M::kSchemaCheckedStale, "Konsul", {"schemas"}),

      InCode(M::kReplicatorNotRestarted, "Consul #12295", {"federation"}),
      InCode(M::kTokenBlocksReplication, "Consul #9351", {"continents"}),
      InCode(M::kEmptyListWipesReplica, "consul-replicate #82", {"federation"}),
      InCode(M::kPageSkipsChange, "Konsul", {"federation"}),
      InCode(M::kSharedDeleteForgotten, "Konsul", {"federation"}),
      InCode(M::kLastArrivalWins, "Konsul", {"federation"}),
      InCode(M::kSourceRestoreUnnoticed, "Konsul", {"federation"}),
      InCode(M::kLeaseIgnored, "Konsul", {"witness"}),
      InCode(M::kHandoverUndrained, "Konsul", {"standby"}),
      InCode(M::kLostWritesUnlisted, "Konsul", {"standby"}),
      InCode(M::kWriteWaitsForPeers, "Konsul", {"continents"}),

      InCode(M::kCutOverKeepsIndexes, "Konsul", {"migration"}),
      InCode(M::kCutOverIgnoresLateWrite, "Konsul", {"migration"}),
      InCode(M::kCutOverDropsLocks, "Konsul", {"migration"}),
      InCode(M::kHoldNeverEnds, "Konsul", {"migration"}),
      InCode(M::kBridgeMissesHealth, "Konsul", {"migration"}),

      InCode(M::kDnsCutUntold, "Konsul", {"dns"}),
      InCode(M::kDnsAbsenceLasts, "Konsul", {"dns"}),
      InCode(M::kDnsOrderKept, "Konsul", {"dns"}),
      InCode(M::kDnsAddressOfAnother, "Konsul", {"dns"}),
      InCode(M::kDnsWeightLost, "Konsul", {"dns"}),
      InCode(M::kDnsOtherAnswer, "Konsul", {"dns"}),
      Around("stray-clock",
             "random numbers, and so election time-outs, depend on the machine's own clock",
             "FoundationDB's first rule", {"default"}, &SeedFromMachineClock,
             /*nondeterminism=*/true),
      InCode(M::kRulesAreFree, "Konsul", {"rule-limits"}),
      InCode(M::kHashOrder, "FoundationDB's first rule", {"five"}, /*nondeterminism=*/true),
  };
}

}  // namespace

const std::vector<Mutant>& All() {
  static const auto* const all = new std::vector<Mutant>(MakeAll());
  return *all;
}

const Mutant* Find(absl::string_view name) {
  const auto it = std::find_if(All().begin(), All().end(),
                               [&](const Mutant& mutant) { return mutant.name == name; });
  return it == All().end() ? nullptr : &*it;
}

void Activate(const Mutant& mutant) {
  KONSUL_CHECK(mutant.available(), mutant.name, " is not compiled in");
  if (const Decorate* decorate = std::get_if<Decorate>(&mutant.kind)) active = *decorate;
#ifdef KONSUL_MUTANTS
  if (const M* mutation = std::get_if<M>(&mutant.kind)) mutation::Activate(*mutation);
#endif
}

Environment::Environment(const env::Env& env) : env_(env) {
  if (active != nullptr) active(*this);
}

}  // namespace konsul::mutants
