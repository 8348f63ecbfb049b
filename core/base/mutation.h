// Bugs that are planted in the code, to prove that the oracles of the simulator find them. Here are
// only those that nothing around a server can commit; the others, and the list of all, are in
// sim/mutants/mutants.h. Those of what is not simulated are found by unit tests (tests/planted.sh).
//
// The code asks for one in a single expression: `mutation::On(Mutation::kForgetVote)`. In a
// release build this is the constant false and the compiler removes it. With KONSUL_MUTANTS (the
// preset "dev"), `konsul-sim --mutant NAME` switches one on, and KONSUL_MUTANT=NAME does so in a
// test. No other program can.
#ifndef KONSUL_CORE_BASE_MUTATION_H_
#define KONSUL_CORE_BASE_MUTATION_H_

#include <optional>
#include <vector>

#include "absl/strings/string_view.h"

namespace konsul {

enum class Mutation {
  kNone,
  kForgetVote,       // the vote does not survive a restart
  kCommitOlderTerm,  // an entry of an older term is committed by counting replicas (section 5.4.2)
  kReadWithoutQuorum,  // a leader answers reads without confirming that it still leads
  kCountRepeatedVotes,
  kClearVoteOnStepDown,
  kVoteBeforeSync,
  kLeaderGrantsVote,
  kIgnoreOldPreVote,
  kPreVoteTeachesNoTerm,
  kNoPreVote,
  kHeartbeatOnStalledDisk,
  kPromotedLearnerIsMute,
  kMostFrequentMatch,
  kShortAppendTruncates,
  kRollBackToCommit,
  kNextBehindMatch,
  kHeartbeatCommitsAll,
  kCompareLengthOnly,
  kFollowersNeverApply,
  kReadBeforeOwnCommit,
  kBatchSharesFirstIndex,
  kLeaseAfterTransfer,
  kLeaseWithoutMargin,
  kCampaignUnapplied,
  kOneVoteCounter,
  kLeaveJointEarly,
  kReuseRemovedId,
  kKeepConflictingEntry,
  kPrevZeroReappends,
  kExpireIgnoresRenewal,
  kTtlBeginsAtElection,
  kStaleBeforeReady,
  kContactIsFreshness,
  kRestoreKeepsIndexes,
  kRestoreUntold,
  kRestoreWakesNobody,
  kListInOneTurn,
  kCheckMovesNoIndex,
  kLeavingMovesNoIndex,
  kGoneServiceForgotten,
  kWarningsPass,
  kOldRefutation,
  kLeaveIsFailure,
  kRefutationUnheard,
  kNameForBoth,
  kReapAtOnce,
  kAbsenceIsRemoval,
  kFailedVotersKept,
  kStandbyNotPromoted,
  kNodeChecksUntold,
  kNewcomerForgotten,
  kResultOfReplaced,
  kTtlByCalendar,
  kTellsNodeBefore,
  kForwardsWriteAgain,
  kCacheServesTheDead,
  kAgentStaysAlone,
  kLevelUnchecked,
  kCoordinateKept,
  kStreamOutlivesToken,
  kDenialNotRechecked,
  kTokenCachedForever,
  kCutOffServerTrusts,
  kCertificateNotRenewed,
  kRetiredCaTrusted,
  kRotationSkipsServers,
  kInvitationReused,
  kSecretMarksNested,
  kIntroClaimsIgnored,
  kGossipKeysNotSaved,
  kReplicatorNotRestarted,
  kTokenBlocksReplication,
  kEmptyListWipesReplica,
  kPageSkipsChange,
  kSharedDeleteForgotten,
  kLastArrivalWins,
  kSourceRestoreUnnoticed,
  kLeaseIgnored,
  kHandoverUndrained,
  kLostWritesUnlisted,
  kWriteWaitsForPeers,
  kDnsCutUntold,
  kDnsAbsenceLasts,
  kDnsOrderKept,
  kDnsAddressOfAnother,
  kDnsWeightLost,
  kDnsOtherAnswer,
  kDnsPointerLoops,

  kReadOutlivesNamespace,
  kQuotaUnchecked,
  kAssignmentNeverExpires,
  kLeafNotRenewed,
  kIntermediateNotRenewed,
  kLeafBeforeRoot,
  kDenyNotPushed,
  kEndpointUpdateLost,
  kSchemaCheckedStale,
  kTemplateBeforeAnswers,
  kRulesAreFree,
  kHashOrder,
  kCutOverKeepsIndexes,
  kCutOverIgnoresLateWrite,
  kCutOverDropsLocks,
  kHoldNeverEnds,
  kBridgeMissesHealth,
};

namespace mutation {

#ifdef KONSUL_MUTANTS
inline constexpr bool kCompiledIn = true;
inline Mutation active = Mutation::kNone;
inline bool On(Mutation m) { return active == m; }
// Process-wide; set once before a run starts.
void Activate(Mutation m);
#else
inline constexpr bool kCompiledIn = false;
constexpr bool On(Mutation) { return false; }
#endif

struct Named {
  Mutation mutation;
  absl::string_view name;  // e.g. "forget-vote"
  absl::string_view what;  // one line for people
};
// All of them, in the order of the enum.
const std::vector<Named>& All();
std::optional<Mutation> ByName(absl::string_view name);

}  // namespace mutation
}  // namespace konsul

#endif  // KONSUL_CORE_BASE_MUTATION_H_
