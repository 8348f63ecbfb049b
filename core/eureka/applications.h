// The catalog as Eureka's clients read it: applications with their instances.
//
// They ask for all of it once, and from then on for the delta: what has changed in the last
// minutes. A hash tells them how many instances of each status there are; who counts others asks
// for all again. So the delta has every instance of a service of which anything has changed.
// Whoever has asked within those minutes then knows all that there are, and if he knows more,
// because nobody told him that one has gone, he counts too many.
#ifndef KONSUL_CORE_EUREKA_APPLICATIONS_H_
#define KONSUL_CORE_EUREKA_APPLICATIONS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/caller.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/catalog/answers.h"
#include "core/catalog/history.h"
#include "core/record/json_writer.h"
#include "core/state/table_store.h"

namespace konsul::eureka {

// As long as Eureka's servers remember changes; clients ask every 30 s.
inline constexpr Duration kRecent = 3min;
// Instances that have gone, of which a delta tells. They are written in one turn.
inline constexpr size_t kGoneMax = 128;

// What is new.
struct Recent {
  static absl::StatusOr<Recent> Read(const state::ReadTxn& txn, WallTime now,
                                     const api::Caller& caller = {});

  Index since;  // what has not changed after it is old
  // By application, the ids of instances that it had.
  std::map<std::string, std::map<std::string, catalog::HealthChange>> gone;
};

// Writes them. Instances come one after the other, by service.
class Applications {
 public:
  // `version` is the index of the last change. With `recent`, old ones only count.
  explicit Applications(Index version, std::optional<Recent> recent = std::nullopt)
      : version_(version), recent_(std::move(recent)) {}

  void Begin(record::JsonWriter& json) const;
  absl::Status Add(const state::ReadTxn& txn, const catalog::Instance& instance,
                   record::JsonWriter& json);
  void End(record::JsonWriter& json);

 private:
  // False: it is known already.
  bool Count(const catalog::Instance& instance);
  // Some clients keep only one application of a name, so each is written once.
  void Open(const std::string& name, record::JsonWriter& json);
  void Close(record::JsonWriter& json);

  const Index version_;
  std::optional<Recent> recent_;
  std::string open_;  // the application that is being written; empty: none
  std::string read_;  // that of the last instance
  bool new_ = true;   // something of it is
  // Its instances that clients of Eureka have registered, with their status.
  std::map<std::string, std::string> leased_;
  std::map<std::string, uint64_t> counts_;  // by status
};

}  // namespace konsul::eureka

#endif  // KONSUL_CORE_EUREKA_APPLICATIONS_H_
