// The stored records of remediation (docs/reference/api/remediation.md). Plain values; nothing
// suspends. Errors are InvalidArgument, and begin with the name of the field.
#ifndef KONSUL_CORE_ANOMALY_STORE_POLICY_H_
#define KONSUL_CORE_ANOMALY_STORE_POLICY_H_

#include <string>
#include <vector>

#include "core/anomaly/store/series.h"

namespace konsul::remedy {

using record::Field;
using record::Hidden;

inline constexpr char kMaintenance[] = "maintenance", kWeight[] = "weight",
                      kRollback[] = "rollback", kRestart[] = "restart", kCall[] = "call",
                      kApproval[] = "approval", kVerify[] = "verify";
struct Action {
  absl::string_view name, time, about;  // `time`: the default of For; empty: it has none
};
inline constexpr Action kActions[] = {
    {kMaintenance, "10s", "Put the instances into maintenance until the run ends, and wait For"},
    {kWeight, "10s", "Lower the instances' weight to Weight until the run ends, and wait For"},
    {kRollback, "", "Roll back the keys or the config entry that most likely caused the failure"},
    {kRestart, "1m", "Run the agent's restart command for each instance, within For"},
    {kCall, "", "Call the webhook or gRPC method of Destination"},
    {kApproval, "1h", "Wait at most For for approval"},
    {kVerify, "1m", "Wait at most For until the service is healthy; otherwise undo the steps"}};

inline constexpr size_t kStepsMax = 16, kInstancesMax = 32, kKeysMax = 64, kMessageMax = 512;

struct Step {
  std::string action, time = {}, destination = {};
  uint64_t weight = 0;
  uint64_t target = 0;  // a run has one restart for each of its instances

  static constexpr bool kReadInLists = true;
  bool Holds() const { return action == kMaintenance || action == kWeight; }
  bool NeedsInstances() const { return Holds() || action == kRestart; }
  bool Repairs() const { return action == kRollback || action == kRestart; }
  bool Acts() const { return action != kApproval && action != kVerify; }
  bool Changes() const { return Acts() && action != kCall; }
  Duration Time() const;
  static constexpr auto Fields() {
    return record::List(
        Field("Action", &Step::action, 0),
        Field("For", &Step::time, 1).WhenEmpty(record::Empty::kLeftOut),
        Field("Destination", &Step::destination, 2).WhenEmpty(record::Empty::kLeftOut),
        Field("Weight", &Step::weight, 3).WhenEmpty(record::Empty::kZeroLeftOut),
        Hidden(&Step::target, 4));
  }
  friend bool operator==(const Step&, const Step&) = default;
};
absl::Status ValidateSteps(const std::vector<Step>& steps);

struct Policy {
  std::string name, service = {}, rule = "service-down", metric = {};
  std::vector<Step> steps = {};
  bool dry_run = true;
  std::string token = {};  // an accessor ID
  std::string within = "5m", cooldown = "10m";
  uint64_t max_instances = 1, max_failures = 3;
  uint64_t create_index = 0, modify_index = 0;
  std::string blocked = {};  // only in lists

  static constexpr state::Table kTable{64};
  static constexpr uint8_t kWriteCommand = 54;
  static constexpr absl::string_view kNoun = "remediation policy";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = 256;  // in each namespace
  std::string Key() const { return name; }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    return record::List(
        Field("Name", &Policy::name, 0), Field("Service", &Policy::service, 1),
        Field("Rule", &Policy::rule, 2), Field("Metric", &Policy::metric, 3),
        Field("Steps", &Policy::steps, 4), Field("DryRun", &Policy::dry_run, 5),
        Field("Token", &Policy::token, 6), Field("Within", &Policy::within, 7),
        Field("Cooldown", &Policy::cooldown, 8), Field("MaxInstances", &Policy::max_instances, 9),
        Field("MaxFailures", &Policy::max_failures, 10),
        Field("Blocked", &Policy::blocked, record::kNotStored).WhenEmpty(record::Empty::kLeftOut),
        Field("CreateIndex", &Policy::create_index, 11).Label("indexes"),
        Field("ModifyIndex", &Policy::modify_index, 12).Label("indexes"),
        record::Unused{"Namespace"});
  }
  friend bool operator==(const Policy&, const Policy&) = default;
};

// Of a policy. A restore does not reset it.
struct Breaker {
  uint64_t failures = 0;  // in a row
  Duration last = {};     // when its last run ended

  static constexpr state::Table kTable = anomaly::kStateTable;
  static constexpr auto Fields() {
    return record::List(Hidden(&Breaker::failures, 0), Hidden(&Breaker::last, 1));
  }
  friend bool operator==(const Breaker&, const Breaker&) = default;
};

struct Target {
  std::string node, id;

  static constexpr bool kReadInLists = true;
  static constexpr auto Fields() {
    return record::List(Field("Node", &Target::node, 0), Field("ID", &Target::id, 1));
  }
  friend bool operator==(const Target&, const Target&) = default;
};

// The statuses of a run, and those of its steps besides kFailed.
inline constexpr char kRunning[] = "running", kWaiting[] = "waiting", kSucceeded[] = "succeeded",
                      kFailed[] = "failed", kStopped[] = "stopped", kSkipped[] = "skipped",
                      kDryRun[] = "dry-run";
inline constexpr char kStarted[] = "started", kClaimed[] = "claimed", kDone[] = "done",
                      kUndoing[] = "undoing";

struct Event {
  uint64_t step = 0;  // from 1; 0: of the whole run
  std::string status = {}, message = {}, shown_time = {};
  uint64_t index = 0;
  Duration time = {};

  static constexpr auto Fields() {
    return record::List(Field("Step", &Event::step, 0), Field("Status", &Event::status, 1),
                        Field("Message", &Event::message, 2), Field("Time", &Event::shown_time, 3),
                        Field("Index", &Event::index, 4), Hidden(&Event::time, 5));
  }
  friend bool operator==(const Event&, const Event&) = default;
};

struct Run {
  uint64_t id = 0;          // the index of its start
  std::string policy = {};  // empty: it was started by hand
  std::string service = {}, status = kRunning, reason = {};
  std::string trigger = {};  // the ID of an alert, or the token of a preview
  std::string token = {};
  std::vector<Step> steps = {};
  std::vector<Target> instances = {};
  // What a rollback undoes: `keys`, or the service's config entry of the kind `entry`.
  std::string cause = {};
  uint64_t change = 0, base = 0;  // its index, and the one to return to
  std::vector<std::string> keys = {};
  std::string entry = {};
  std::vector<Event> events = {};  // never empty once it is stored
  uint64_t healthy = 0;            // instances, at its start
  uint64_t policy_index = 0;
  std::string restored = {};  // state::kMetaRestored at its start
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable{65};
  static constexpr absl::string_view kNoun = "remediation run";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = 256;  // in each namespace
  absl::Status Validate() const;
  std::string Key() const;
  bool active() const { return status == kRunning || status == kWaiting; }
  bool is_real() const { return status != kSkipped && status != kDryRun; }
  // The step of the last event, or null.
  const Step* current() const;
  // Such as "run 7 of policy p: step 1 (rollback) started". Names no key or node.
  std::string Describe(const Event& event) const;
  static constexpr auto Fields() {
    return record::List(
        Field("ID", &Run::id, 0), Field("Policy", &Run::policy, 1),
        Field("Service", &Run::service, 2), Field("Status", &Run::status, 3),
        Field("Reason", &Run::reason, 4), Field("Trigger", &Run::trigger, 5),
        Field("Token", &Run::token, 6), Field("Steps", &Run::steps, 7),
        Field("Instances", &Run::instances, 8), Field("Cause", &Run::cause, 9),
        Field("Change", &Run::change, 10), Field("Keys", &Run::keys, 11),
        Field("Entry", &Run::entry, 12), Field("Events", &Run::events, 13),
        Hidden(&Run::healthy, 14), Hidden(&Run::policy_index, 15), Hidden(&Run::restored, 16),
        Hidden(&Run::base, 19), Field("CreateIndex", &Run::create_index, 17).Label("indexes"),
        Field("ModifyIndex", &Run::modify_index, 18).Label("indexes"), record::Unused{"Namespace"});
  }
  friend bool operator==(const Run&, const Run&) = default;
};

}  // namespace konsul::remedy

#endif  // KONSUL_CORE_ANOMALY_STORE_POLICY_H_
