// Repeats the rounds of a sync under a lock, with a log and metrics.
#ifndef KONSUL_CMD_KONSULCTL_SYNC_LOOP_H_
#define KONSUL_CMD_KONSULCTL_SYNC_LOOP_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "cmd/konsulctl/command.h"

namespace konsul::ctl::sync {

// Of a sync's nodes, instances and Cloud Map instances; its value names the sync.
inline constexpr char kOwnerMeta[] = "konsul-sync-owner";

// One comparison and its writes. The references outlive it.
struct Round {
  // Prints and counts a change: "create", "update" or "delete".
  void Note(absl::string_view action, absl::string_view service, absl::string_view instance);
  void Warn(absl::string_view text) const;

  Api& api;
  client::Host& host;
  const flags::Parsed& parsed;
  const std::string owner, name_space;
  const bool dry_run;
  std::string lock_key = {}, session = {};  // empty without a lock
  Instant deadline = Instant::Past();
  uint64_t instances = 0;  // in the source
  uint64_t changes = 0;    // in all rounds
  bool is_listed = false;  // the source has responded in this round
  // Set by a source that lists only a part: the round writes that part, and then fails.
  absl::Status incomplete = {};
};

// `own`, and the flags of RunRounds.
std::vector<flags::Flag> WithLoopFlags(std::vector<flags::Flag> own);

// Runs `run` once, or with -follow until a signal. `source` identifies what is synced, and so the
// default owner. Suspends. InvalidArgument for wrong flags.
absl::StatusOr<Outcome> RunRounds(Api& api, client::Host& host, const flags::Parsed& parsed,
                                  absl::string_view kind, absl::string_view source,
                                  absl::FunctionRef<absl::Status(Round&)> run);

struct Schedule {
  bool follows = false;
  Duration after_success = {}, after_failure = {};  // the pauses between rounds
  // If it is set, the lock is sought only while this succeeds, and given up when rounds keep
  // failing, so that an instance with another route to the source can take over.
  std::function<absl::Status()> is_ready = nullptr;
};

// RunRounds for a command with other flags. It reads only -metrics-addr.
absl::StatusOr<Outcome> RunLoop(Round& round, const Schedule& schedule,
                                absl::FunctionRef<absl::Status(Round&)> run);

// The namespace of the requests: that of -namespace, or else of the token. Suspends.
absl::StatusOr<std::string> EffectiveNamespace(Api& api);

// Lower-case letters, digits and inner hyphens, for DNS labels.
std::string LabelOf(absl::string_view text);
// On standard error, with the time.
void Log(const env::Env& env, client::Host& host, absl::string_view level, absl::string_view text);

}  // namespace konsul::ctl::sync

#endif  // KONSUL_CMD_KONSULCTL_SYNC_LOOP_H_
