// The timeline of a service: the histories of the catalog, KV, events and revisions.h, merged in
// log order, with the likely causes of its last failure (docs/reference/api/timeline.md). Plain
// values.
#ifndef KONSUL_CORE_TIMELINE_TIMELINE_H_
#define KONSUL_CORE_TIMELINE_TIMELINE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/api/node.h"
#include "core/record/field.h"

namespace konsul::timeline {

inline constexpr char kPrefixesMeta[] = "kv-prefixes";
inline constexpr size_t kServicesMax = 64, kPrefixesMax = 256, kShownMax = 1000;
inline constexpr size_t kPerSourceMax = 4096;  // of revisions, events and key changes

// Those of a service without kPrefixesMeta, for its name as registered and in lower case.
std::vector<std::string> DefaultPrefixes(const std::string& service);
inline constexpr size_t kKeysScannedMax = 200'000;
inline constexpr Duration kCauseAgeMax = 1h;

struct Change {
  uint64_t index = 0;
  Duration time = {};  // 0: unknown
  std::string kind = {}, service = {}, summary = {}, detail = {}, undo = {}, hint = {};
  std::string why = {}, shown_time = {};

  // For ranking.
  std::string object = {};    // equal for changes of the same key, entry or check
  std::string instance = {};  // state::ServiceKey, without an ID for a node; empty: of all
  double weight = 0;          // how likely such a change breaks a service, up to 1
  bool affects_callers = false;
  bool only_tags = false;   // an update of nothing else
  bool of_primary = false;  // a database has gained or lost its primary
  bool is_foreign = false;  // it is in another namespace
  uint64_t run = 0;         // the remediation run that has written it
  enum class Effect : uint8_t {
    kNone,
    kArrives,
    kFails,
    kRecovers,
    kLeaves
  } effect = Effect::kNone;

  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Index", &Change::index, 0),
        Field("Time", &Change::shown_time, 1).About("Empty if it was not recorded."),
        Field("Kind", &Change::kind, 2), Field("Service", &Change::service, 3),
        Field("Summary", &Change::summary, 4), Field("Detail", &Change::detail, 5),
        Field("Undo", &Change::undo, 6).About("A shell command, if there is one."),
        Field("Hint", &Change::hint, 7),
        Field("Why", &Change::why, 8).WhenEmpty(record::Empty::kLeftOut));
  }
};

struct Failure {
  uint64_t index = 0;
  std::string time = {}, summary = {}, detail = {};
  bool ongoing = false;
  Duration began = {};

  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Index", &Failure::index, 0).About("0 without a failure."),
                        Field("Time", &Failure::time, 1), Field("Summary", &Failure::summary, 2),
                        Field("Detail", &Failure::detail, 3),
                        Field("Ongoing", &Failure::ongoing, 4));
  }
};

struct Timeline {
  std::string service;
  uint64_t instances = 0, healthy = 0;
  std::vector<std::string> dependencies = {}, prefixes = {};
  Failure failure = {};
  std::vector<Change> causes = {}, changes = {};
  bool truncated = false;
  // The dependencies that are down now, in name order. Not part of the response.
  std::vector<std::string> failing = {};
  bool has_stale_dependency = false;  // likewise

  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Service", &Timeline::service, 0), Field("Instances", &Timeline::instances, 1),
        Field("Healthy", &Timeline::healthy, 2), Field("Dependencies", &Timeline::dependencies, 3),
        Field("Prefixes", &Timeline::prefixes, 4), Field("Failure", &Timeline::failure, 5),
        Field("Causes", &Timeline::causes, 6).About("Most likely first."),
        Field("Changes", &Timeline::changes, 7).About("In log order."),
        Field("Truncated", &Timeline::truncated, 8));
  }
};

struct Question {
  static constexpr uint64_t kNow = UINT64_MAX;

  std::string service;  // empty: all changes of the namespace, without causes
  Duration since = 24h;
  size_t limit = 100;
  uint64_t at = 0;        // the index whose causes are ranked; 0: that of the last failure
  std::string kind = {};  // of the changes to show; empty: all
};

// What `caller` may read of it. `tables` are those of `node`. Suspends as they do, and returns
// their errors.
absl::StatusOr<Timeline> Read(const api::Node& node, const api::FrozenTables& tables,
                              const api::Caller& caller, const Question& question);

}  // namespace konsul::timeline

#endif  // KONSUL_CORE_TIMELINE_TIMELINE_H_
