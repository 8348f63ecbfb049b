#include "core/mesh/config/bootstrap.h"

#include <algorithm>
#include <boost/json/value.hpp>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "core/api/federation.h"
#include "core/api/mesh.h"
#include "core/api/node.h"
#include "core/api/runtimes.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/exported_routing.h"
#include "core/mesh/config/feature.h"
#include "core/mesh/config/fields.h"
#include "core/mesh/config/schema.h"
#include "core/mesh/config/store.h"
#include "core/raft/types.h"
#include "core/record/json_reader.h"
#include "core/server/consensus.h"
#include "core/state/level.h"

namespace konsul::mesh {
namespace {

constexpr Duration kPollMin = 20ms, kPollMax = 1s;

void Log(api::Node& node, const absl::Status& error) {
  node.env.logger.Error("mesh", absl::StrCat("config_entries.bootstrap: ", error.message()));
}

std::vector<Entry> Parse(api::Node& node, const std::vector<std::string>& texts) {
  std::vector<Entry> parsed, by_kind;
  for (const std::string& text : texts) {
    const absl::StatusOr<boost::json::value> json = record::ParseJson(text);
    absl::StatusOr<Entry> entry = json.ok() ? ParseEntry(*json) : json.status();
    entry.ok() ? parsed.push_back(*std::move(entry)) : Log(node, entry.status());
  }
  for (const KindFields& kind : Kinds()) {
    for (const Entry& entry : parsed) {
      if (entry.kind == kind.kind) by_kind.push_back(entry);
    }
  }
  return by_kind;
}

// Tries those that were refused again for as long as others succeed, since they may depend on them.
// An error means that the cluster is unavailable; `entries` are then those that remain.
absl::Status Create(api::Node& node, std::vector<Entry>& entries) {
  KONSUL_RETURN_IF_ERROR(
      node.consensus.ReadBarrier(server::Consistency::kConsistent, node.ReadDeadline()).status());
  // A secondary datacenter gets its entries from the primary.
  if (node.replication != nullptr && !node.replication->OwnsAcls()) return absl::OkStatus();
  if (state::LevelOf(*node.store.Read()) < state::kLevelMesh) {
    return absl::UnavailableError(absl::StrCat("waiting for feature level ", state::kLevelMesh));
  }
  std::vector<absl::Status> refusals;
  for (size_t before = 0; before != entries.size();) {
    before = entries.size();
    refusals.clear();
    for (auto each = entries.begin(); each != entries.end();) {
      const absl::Status status = WriteEntry(node, {.entry = *each, .cas = 0}).status();
      if (!status.ok() && !absl::IsFailedPrecondition(status)) return status;
      if (!status.ok()) refusals.push_back(status);
      each = status.ok() ? entries.erase(each) : each + 1;
    }
  }
  for (const absl::Status& refusal : refusals) Log(node, refusal);
  return absl::OkStatus();
}

}  // namespace

void BootstrapEntries(api::Node& node, const std::vector<std::string>& entries) {
  std::vector<Entry> missing = Parse(node, entries);
  absl::Status logged;
  for (Duration poll = kPollMin; !missing.empty() && node.env.Sleep(poll).ok();
       poll = std::min(poll + kPollMin, kPollMax)) {
    if (node.cluster.Stats().role != raft::Role::kLeader) continue;
    const absl::Status status = Create(node, missing);
    if (status.ok() || absl::IsCancelled(status)) return;
    if (poll == kPollMax && std::exchange(logged, status) != status) Log(node, status);
  }
}

namespace {

class EntryRuntime final : public api::Runtime {
 public:
  EntryRuntime(api::Node& node, std::vector<std::string> entries)
      : node_(node), entries_(std::move(entries)) {}

  void Start(fiber::Group& fibers) override {
    if (entries_.empty()) return;
    fibers.Spawn("config-bootstrap", [this] { BootstrapEntries(node_, entries_); });
  }
  void AppendMetrics(std::vector<api::Reading>& readings) override {
    const auto count = static_cast<double>(node_.store.CountRows(Entry::kTable));
    readings.push_back({"konsul_config_entries", "Config entries that are stored.", {}, count});
  }

 private:
  api::Node& node_;
  const std::vector<std::string> entries_;
};

}  // namespace

void AddRuntimes(api::Runtimes& runtimes) {
  runtimes.Add<ExportedRouting>();
  runtimes.Add<EntryRuntime>(runtimes.settings().Get<api::MeshOptions>().entries);
}

}  // namespace konsul::mesh
