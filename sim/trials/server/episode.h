// The frame of the server trials. An episode is one fiber that draws operations, applies them to a
// component and checks the results. Runnable fibers are picked by seed. Time is virtual and, unlike
// that of a sim::Host, exact to the nanosecond, so oracles can check limits at their boundaries.
#ifndef KONSUL_SIM_TRIALS_SERVER_EPISODE_H_
#define KONSUL_SIM_TRIALS_SERVER_EPISODE_H_

#include <functional>
#include <initializer_list>
#include <string>
#include <type_traits>
#include <vector>

#include "core/base/ids.h"
#include "core/env/env.h"
#include "core/raft/configuration.h"
#include "sim/buggify.h"
#include "sim/trials/trial.h"

namespace konsul::sim::server_trials {

using Code = absl::StatusCode;

// A value as a finding prints it. Only the code of a status counts.
struct Shown {
  // NOLINTBEGIN: the conversions are implicit on purpose
  Shown(std::string value);
  Shown(const char* value);
  Shown(Code code);
  Shown(const absl::Status& status);
  Shown(Duration duration);
  Shown(const std::vector<raft::Member>& members);
  template <typename Integer, typename = std::enable_if_t<std::is_integral_v<Integer>>>
  Shown(Integer value) : number(static_cast<uint64_t>(value)) {}
  template <typename Tag>
  Shown(StrongId<Tag> id) : number(id.value) {}
  // NOLINTEND
  ~Shown();

  std::string text;
  uint64_t number = 0;
};

// Lives while its fiber runs. Only the methods that say so suspend.
struct Episode {
  uint64_t Draw(uint64_t low, uint64_t high) { return run.random().Between(low, high); }
  bool OneIn(uint64_t n) { return Draw(1, n) == 1; }
  Duration Millis(uint64_t low, uint64_t high) { return 1ms * static_cast<int>(Draw(low, high)); }
  template <typename T>
  T Pick(std::initializer_list<T> choices) {
    return choices.begin()[Draw(0, choices.size() - 1)];
  }

  Instant now() const { return env.clock.Now(); }
  // Suspends for `duration`, and then until no other fiber is runnable.
  void Wait(Duration duration = {}) const;
  void WaitUntil(Instant at) const { Wait(at - now()); }
  // Suspends, in steps of 1 ms, until `holds`. Fails after `limit`.
  void Await(const std::function<bool()>& holds, Duration limit, const char* what) {
    Wait();
    for (; !holds() && limit > 0ms; limit -= 1ms) Wait(1ms);
    Expect(holds(), what);
  }
  // Changes whenever the running fiber suspends.
  uint64_t slice() const { return env.scheduler.switches(); }

  bool Expect(bool holds, const char* what) { return run.Expect(holds, name, what); }
  void Equal(const Shown& got, const Shown& expected, const char* what);
  void Within(Duration got, Duration low, Duration high, const char* what);
  // Names the step for the report, and returns `choice`.
  uint64_t Note(const char* step, uint64_t choice) {
    run.Note(step, " ", choice);
    return choice;
  }
  // The number of log lines, "level: message", that contain `text`.
  size_t Logged(absl::string_view text) const;

  TrialRun& run;
  const char* name;
  env::Env env;
  SimBuggify& buggify;
  std::vector<std::string> log;
  // What env.disk reports, and how often it was queried.
  absl::StatusOr<uint64_t> free_bytes = UINT64_MAX;
  uint64_t disk_queries = 0;
};

// Runs `count` episodes, or up to the first finding. An episode that does not end is a finding.
void RunEpisodes(TrialRun& run, const char* name, int count, void (*body)(Episode&));

// An operation on its own fiber, which starts when the caller suspends. The destructor cancels it.
class Call {
 public:
  Call(Episode& e, std::function<absl::Status()> operation);

  void Cancel() { fiber_.Cancel(); }
  // Suspends until it ends, and checks its result and duration.
  void Expect(Code code, Duration low, Duration high, const char* what);
  void Expect(Code code, Duration duration, const char* what) {
    Expect(code, duration, duration, what);
  }

  const Instant begin;
  Instant end = Instant::Never();
  bool done = false;
  absl::Status status = absl::UnknownError("still running");

 private:
  Episode& e_;
  fiber::Group fiber_;
};

// Server n is named "s<n>" and listens at 10.0.0.<n>:8300.
inline env::Endpoint EndpointOf(uint64_t n) { return {absl::StrCat("10.0.0.", n), 8300}; }
inline raft::Member MemberOf(uint64_t n) {
  return {NodeId(n), absl::StrCat("s", n), EndpointOf(n).ToString()};
}
inline std::vector<raft::Member> MembersOf(uint64_t first, uint64_t last) {
  std::vector<raft::Member> members;
  for (uint64_t n = first; n <= last; ++n) members.push_back(MemberOf(n));
  return members;
}

// The trials, by source file.
void RunPeers(TrialRun& run);
void RunRequests(TrialRun& run);
void RunMembership(TrialRun& run);
void RunJoining(TrialRun& run);
void RunSnapshots(TrialRun& run);

}  // namespace konsul::sim::server_trials

#endif  // KONSUL_SIM_TRIALS_SERVER_EPISODE_H_
