// The two changes of the keys' owner: to Consul at the start of a migration, and to Konsul at the
// cut-over (docs/internals/migration.md#the-cut-over).
//
// All calls suspend, on one fiber. Konsul's Api is an OwnCopy. Errors are ready to print.
#ifndef KONSUL_CMD_KONSULCTL_BRIDGE_CUTOVER_H_
#define KONSUL_CMD_KONSULCTL_BRIDGE_CUTOVER_H_

#include <boost/json/object.hpp>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "cmd/konsulctl/bridge/key_copy.h"
#include "cmd/konsulctl/bridge/side.h"

namespace konsul::ctl::bridge {

// Changes nothing if that would hide data in Konsul or weaken its ACLs. `upstream` is the member
// Consul of the API. During a migration, it only replaces that.
absl::Status StartMigration(Side& consul, Side& konsul, const boost::json::object& upstream);

class CutOver {
 public:
  struct Options {
    Duration observe = 1min;  // for other writers; Consul's longest lock delay passes meanwhile
    Duration hold_max = 5s;
    std::function<void(const std::string& line)> say = [](const std::string&) {};
  };

  // The sides outlive it.
  CutOver(Side& consul, Side& konsul, Options options)
      : consul_(consul), konsul_(konsul), options_(std::move(options)) {}

  // Call Conclude afterwards, also if the fiber was cancelled.
  absl::Status Run();
  // Ends a cut-over that has failed, without waiting for the leader to do so. Returns whether
  // Konsul owns the keys, which it may although Run has not seen that.
  absl::StatusOr<bool> Conclude();

  Duration held() const { return held_; }  // in the last hold

 private:
  absl::StatusOr<uint64_t> Step(const char* step, boost::json::object body = {});
  absl::Status CheckReadiness();
  absl::Status CheckSessions();
  absl::Status CheckWriters(std::vector<std::string> changed);
  absl::Status Observe();
  absl::Status CatchUp();
  absl::Status Hold(Duration grace);
  absl::Status AwaitMirror(Instant deadline);

  Side &consul_, &konsul_;
  const Options options_;
  uint64_t attempt_ = 0;
  std::optional<KeyCopy> copy_;
  Duration held_{};
};

}  // namespace konsul::ctl::bridge

#endif  // KONSUL_CMD_KONSULCTL_BRIDGE_CUTOVER_H_
