#include "core/mesh/config/exported_routing.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "core/api/long_reads.h"
#include "core/base/status.h"
#include "core/mesh/config/store.h"
#include "core/state/meta.h"

namespace konsul::mesh {
namespace {

using boost::json::object;
using record::JsonView;

constexpr size_t kBytesPerName = 32;  // the work of comparing or copying one, for Entries::Work

Reach::Service& ServiceIn(Reach::Services& services, absl::string_view key) {
  return services.try_emplace(absl::AsciiStrToLower(key), Reach::Service{std::string(key), {}})
      .first->second;
}

// Passes on all but Find.
class Wrapper : public Entries {
 public:
  explicit Wrapper(Entries& inner) : inner_(inner) {}

  absl::Status ForEach(absl::string_view kind,
                       absl::FunctionRef<absl::Status(const object&)> visit) override {
    return inner_.ForEach(kind, visit);
  }
  absl::Status Work(size_t bytes) override { return inner_.Work(bytes); }

 protected:
  Entries& inner() const { return inner_; }

 private:
  Entries& inner_;
};

// Notes the routing entries that a chain is compiled from.
class Recorder final : public Wrapper {
 public:
  Recorder(Entries& entries, Reach::Services& used) : Wrapper(entries), used_(used) {}

  absl::StatusOr<const object*> Find(absl::string_view kind, absl::string_view name) override {
    KONSUL_ASSIGN_OR_RETURN(const object* found, inner().Find(kind, name));
    if (found != nullptr && absl::c_linear_search(kRoutingKinds, kind))
      ServiceIn(used_, name).kinds.emplace(kind);
    return found;
  }

 private:
  Reach::Services& used_;
};

class WithPeers final : public Wrapper {
 public:
  WithPeers(Entries& local, const ImportedRouting& imports, const state::ReadTxn& txn, Index& index)
      : Wrapper(local), imports_(imports), txn_(txn), index_(index) {}

  absl::StatusOr<const object*> Find(absl::string_view kind, absl::string_view key) override {
    const Name name = Name::FromKey(key);
    if (name.peer.empty()) return inner().Find(kind, key);
    const auto [found, is_new] = found_.try_emplace(EntryKey(kind, key));
    if (is_new && absl::c_linear_search(kRoutingKinds, kind)) {
      KONSUL_ASSIGN_OR_RETURN(const auto entry, imports_.find(txn_, kind, name, index_));
      KONSUL_RETURN_IF_ERROR(Work(entry ? entry->body.size() : 0));
      if (entry) found->second = entry->Json();
    }
    return found->second ? &*found->second : nullptr;
  }

 private:
  const ImportedRouting& imports_;
  const state::ReadTxn& txn_;
  Index& index_;
  std::map<std::string, std::optional<object>> found_;
};

// Empty if the service's entries contradict each other. Peers reach only this datacenter.
absl::StatusOr<Reach::Services> ReachOf(Entries& entries, const std::string& service) {
  Reach::Services used;
  Recorder recorder(entries, used);
  const ChainRequest request = {.service = service, .datacenter = "?", .trust_domain = "?"};
  const absl::StatusOr<object> chain = CompileChain(recorder, request);
  if (absl::IsFailedPrecondition(chain.status())) return Reach::Services();
  KONSUL_RETURN_IF_ERROR(chain.status());
  for (const auto& [id, target] : JsonView(*chain, "Targets").Members()) {
    const Name name = Name::Of(target, "Service");
    if (name.peer.empty()) ServiceIn(used, name.Key()).is_target = true;
  }
  return used;
}

absl::StatusOr<Reach> Compute(const state::ReadTxn& txn) {
  StoredEntries entries(txn);
  Reach reach;
  KONSUL_ASSIGN_OR_RETURN(const object* found, entries.Find(kExportedServices, "default"));
  const object exports = found == nullptr ? object() : *found;
  std::set<std::string> routed;
  for (const absl::string_view kind : kRoutingKinds) {
    if (exports.empty()) break;
    KONSUL_RETURN_IF_ERROR(entries.ForEach(kind, [&](const object& entry) {
      routed.insert(JsonView(entry, "Name").Text());
      return absl::OkStatus();
    }));
  }
  for (const std::string& service : routed) {
    KONSUL_RETURN_IF_ERROR(
        entries.Work(kBytesPerName * JsonView(exports, "Services").Array().size()));
    const std::set<std::string> peers = ConsumersOf(exports, service);
    if (peers.empty()) continue;
    KONSUL_ASSIGN_OR_RETURN(const Reach::Services used, ReachOf(entries, service));
    entries.Trim();
    for (const std::string& peer : peers) {
      KONSUL_RETURN_IF_ERROR(entries.Work(kBytesPerName * used.size()));
      for (const auto& [key, each] : used) {
        Reach::Service& known = ServiceIn(reach.peers[peer], each.key);
        known.kinds.insert(each.kinds.begin(), each.kinds.end());
        known.is_target |= each.is_target;
      }
    }
  }
  reach.index = entries.index();
  return reach;
}

}  // namespace

std::set<std::string> ConsumersOf(const object& exports, const std::string& service) {
  std::set<std::string> peers;
  const Name name = Name::FromKey(service);
  for (const JsonView each : JsonView(exports, "Services").List()) {
    if (!Name::Of(each).Covers(name)) continue;
    for (const JsonView consumer : each["Consumers"].List()) peers.insert(consumer["Peer"].Text());
  }
  return peers;
}

absl::StatusOr<std::shared_ptr<const Reach>> ExportedRouting::Current() {
  KONSUL_RETURN_IF_ERROR(computing_.Lock());
  const fiber::MutexLock lock(computing_);
  const api::FrozenTables tables(node_.long_reads, node_.store);
  KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(tables, Entry::kTable));
  if (reach_ != nullptr && changed == changed_) return reach_;
  KONSUL_ASSIGN_OR_RETURN(Reach computed, Compute(tables));
  KONSUL_RETURN_IF_ERROR(tables.status());
  changed_ = changed;
  reach_ = std::make_shared<const Reach>(std::move(computed));
  return reach_;
}

absl::StatusOr<object> CompileWithPeers(const ImportedRouting& imports, const state::ReadTxn& txn,
                                        Entries& local, const ChainRequest& request, Index& index) {
  WithPeers entries(local, imports, txn, index);
  absl::StatusOr<object> chain = CompileChain(entries, request);
  // A peer must not be able to break a chain that also has local targets.
  return absl::IsFailedPrecondition(chain.status()) ? CompileChain(local, request) : chain;
}

}  // namespace konsul::mesh
