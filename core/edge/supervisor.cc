// The leader's tasks for edge nodes.
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "core/api/execute.h"
#include "core/api/optional.h"
#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/edge/feature.h"
#include "core/env/backoff.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::edge {
namespace {

constexpr char kCatalogSuffix[] = ".edge", kUplinkCheck[] = "edge-uplink";
constexpr int kMissedHeartbeats = 3;
constexpr Duration kFullPassInterval = 5min;
constexpr size_t kInstancesPerCommand = 128;

catalog::Check MakeCheck(const std::string& node, std::string id, const char* name,
                         bool connected) {
  return {.node = node,
          .id = std::move(id),
          .name = name,
          .status = std::string(connected ? catalog::kPassing : catalog::kCritical),
          .output = connected ? "Connected" : "Not connected",
          .type = "edge"};
}

bool IsMirror(const state::ReadTxn& tables, absl::string_view node) {
  return tables.Get(state::Table::kChecks, state::CheckKey(node, kUplinkCheck)).has_value();
}

// Of one namespace.
class Mirror final : public api::Job {
 public:
  // `disabled`: no node can report, so all are offline, and rollouts stay as they are.
  Mirror(api::Node& node, bool disabled) : node_(node), disabled_(disabled) {
    Follow(Site::kTable, [this](const std::string& key) { sites_.insert(key); });
    Follow(Device::kTable, [this](const std::string& key) { devices_.insert(key); });
    Follow(kStateTable, [this](const std::string& key) {
      if (key.starts_with(kSiteRow)) sites_.insert(key.substr(1));
      if (key.starts_with(kDeviceRow)) devices_.insert(key.substr(1));
    });
    Follow(Rollout::kTable, [this](const auto&) { rollouts_changed_ = true; });
  }

  absl::Status Round() override {
    const Instant begin = node_.env.clock.Now();
    absl::Status status = Step();
    if (!status.ok()) full_pass_at_ = Instant::Past();
    took_ = node_.env.clock.Now() - begin;
    return status;
  }
  std::optional<Duration> pause() const override {
    return std::clamp<Duration>(2 * took_, 250ms, 5s);
  }

 private:
  struct Heard {
    uint64_t serial = 0;
    Instant until;
  };

  void Follow(state::Table table, const std::function<void(const std::string&)>& note) {
    following_.push_back(node_.blocking.watches().Follow(
        table, [note](const std::vector<std::string>& keys) { std::ranges::for_each(keys, note); },
        [this] { full_pass_at_ = Instant::Past(); }));
  }

  // A refusal, as by a quota, must not hold up the other nodes. The next full pass tries again.
  absl::Status Execute(api::Node& node, auto command) {
    if constexpr (requires { command.asked; })
      command.asked = Duration(node.env.clock.WallNow().ns);
    absl::Status status = api::ExecuteAsServer(node, command).status();
    if (!absl::IsFailedPrecondition(status) && !absl::IsResourceExhausted(status) &&
        !absl::IsPermissionDenied(status))
      return status;
    if (!std::exchange(refused_, true))
      full_pass_at_ = std::min(full_pass_at_, node.env.After(retries_.Next()));
    if (std::exchange(refusal_, status) != status)
      node.env.logger.Warn("edge", "cannot update the catalog or a rollout",
                           {{"namespace", node_.name_space}, {"error", status.message()}});
    return absl::OkStatus();
  }

  absl::Status Step() {
    const Instant now = node_.env.clock.Now();
    // After an error or a restore, reports may have been missed.
    if (full_pass_at_ == Instant::Past()) heard_.clear();
    if (now >= full_pass_at_) KONSUL_RETURN_IF_ERROR(NoteAll());
    for (const auto& [name, heard] : heard_) {
      if (heard.until <= now) sites_.insert(name);
    }
    for (const std::string& name : std::exchange(sites_, {}))
      KONSUL_RETURN_IF_ERROR(UpdateSite(name));
    if (!std::exchange(rollouts_changed_, false) && devices_.empty()) return absl::OkStatus();
    catalog::Register batch;
    for (const std::string& name : std::exchange(devices_, {}))
      KONSUL_RETURN_IF_ERROR(UpdateDevice(name, batch));
    KONSUL_RETURN_IF_ERROR(Flush(batch));
    return disabled_ ? absl::OkStatus() : UpdateRollouts();
  }

  absl::Status NoteAll() {
    full_pass_at_ = node_.env.After(kFullPassInterval);
    if (!std::exchange(refused_, false)) retries_.Reset();
    const api::FrozenTables tables(node_.long_reads, node_.store);
    tables.Scan(Site::kTable, "", [&](absl::string_view key, auto) {
      const std::string site(key);
      sites_.insert(site);
      return state::ScanRows<catalog::Service>(
                 tables, state::NodePrefix(CatalogNameOf(node_.name_space, site)),
                 [&](const auto& each) {
                   if (each.name.starts_with(ServiceOf(""))) devices_.insert(site + "." + each.id);
                   return true;
                 })
          .ok();
    });
    tables.Scan(Device::kTable, "",
                [&](absl::string_view key, auto) { return devices_.emplace(key), true; });
    return tables.status();
  }

  // Whether an agent or a client has registered a node with this name. One without an address is
  // ours: Flush creates it if a restore has just removed the node.
  bool IsForeign(const std::string& name) const {
    const auto tables = node_.root.store.Read();
    const auto node = catalog::FindNode(*tables, name).value_or(std::nullopt);
    return node && !node->address.empty() && !IsMirror(*tables, name);
  }

  absl::Status UpdateSite(const std::string& name) {
    KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(4096));
    const std::string mirror = CatalogNameOf(node_.name_space, name);
    KONSUL_ASSIGN_OR_RETURN(const auto site, state::FindRow<Site>(*node_.store.Read(), name));
    KONSUL_ASSIGN_OR_RETURN(SiteStatus status,
                            StatusOf(*node_.store.Read(), site.value_or(Site())));
    if (!status.online) {
      heard_.erase(name);
    } else if (!disabled_ && (!heard_.contains(name) || heard_[name].serial != status.serial)) {
      heard_[name] = {status.serial, node_.env.After(kMissedHeartbeats * site->Heartbeat())};
    } else if (disabled_ || heard_[name].until <= node_.env.clock.Now()) {
      status.online = false;
      return Execute(node_, Contact{name, status});
    }
    if (IsForeign(mirror)) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const auto node, catalog::FindNode(*node_.root.store.Read(), mirror));
    if (!site) return node ? Execute(node_.root, catalog::Deregister{mirror}) : absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const auto check,
                            catalog::FindCheck(*node_.root.store.Read(), mirror, kUplinkCheck));
    const catalog::Register wanted{
        .node = {.name = mirror,
                 .address = status.address.empty() ? "0.0.0.0" : status.address,
                 .datacenter = node_.options.datacenter},
        .checks = {MakeCheck(mirror, kUplinkCheck, "Edge uplink", status.online)}};
    if (node && check && node->address == wanted.node.address &&
        check->status == wanted.checks[0].status)
      return absl::OkStatus();
    return Execute(node_.root, wanted);
  }

  absl::Status UpdateDevice(const std::string& name, catalog::Register& batch) {
    KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(4096));
    const Device named{name};
    const std::string mirror = CatalogNameOf(node_.name_space, named.site()), id = named.id();
    if (batch.node.name != mirror || batch.services.size() == kInstancesPerCommand)
      KONSUL_RETURN_IF_ERROR(Flush(batch));
    if (!IsMirror(*node_.root.store.Read(), mirror)) {
      if (sites_.contains(named.site())) devices_.insert(name);
      return absl::OkStatus();
    }
    KONSUL_ASSIGN_OR_RETURN(const auto device, state::FindRow<Device>(*node_.store.Read(), name));
    KONSUL_ASSIGN_OR_RETURN(const auto service,
                            catalog::FindService(*node_.store.Read(), mirror, id));
    if (!device)
      return service && service->id == id
                 ? Execute(node_, catalog::Deregister{.node = mirror, .service = id})
                 : absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const auto status,
                            ReadState<DeviceStatus>(*node_.store.Read(), kDeviceRow + name));
    catalog::Check wanted = MakeCheck(mirror, "device:" + absl::AsciiStrToLower(id),
                                      "MQTT connection", status.connected);
    wanted.service_id = id;
    KONSUL_ASSIGN_OR_RETURN(const auto check,
                            catalog::FindCheck(*node_.store.Read(), mirror, wanted.id));
    if (service && check && service->name == ServiceOf(device->type) &&
        service->meta == device->meta && check->status == wanted.status)
      return absl::OkStatus();
    batch.node.name = mirror;
    batch.services.push_back({.node = mirror,
                              .id = id,
                              .name = ServiceOf(device->type),
                              .meta = device->meta,
                              .weights = {1, 1}});
    batch.checks.push_back(std::move(wanted));
    return absl::OkStatus();
  }

  absl::Status Flush(catalog::Register& batch) {
    batch.skip_node = true;
    if (batch.services.empty()) return absl::OkStatus();
    sites_.insert(Device{batch.node.name}.site());  // to repair its node
    return Execute(node_, std::exchange(batch, {}));
  }

  absl::Status UpdateRollouts() {
    const api::FrozenTables tables(node_.long_reads, node_.store);
    KONSUL_ASSIGN_OR_RETURN(const auto stored, state::ListRows<Rollout>(tables));
    std::vector<Rollout> next = stored.rows;
    KONSUL_RETURN_IF_ERROR(Evaluate(tables, absl::MakeSpan(next)));
    KONSUL_RETURN_IF_ERROR(tables.status());
    for (size_t i = 0; i < next.size(); ++i) {
      if (next[i].progress != stored.rows[i].progress)
        KONSUL_RETURN_IF_ERROR(Execute(node_, Change::To(next[i])));
    }
    return absl::OkStatus();
  }

  api::Node& node_;
  const bool disabled_;
  std::set<std::string> sites_, devices_;  // that have changed
  std::map<std::string, Heard> heard_;     // of the nodes that are online
  Instant full_pass_at_ = Instant::Past();
  Duration took_{};  // the last round
  bool rollouts_changed_ = false;
  bool refused_ = false;  // a command, since the last full pass
  env::Backoff retries_{1s, kFullPassInterval};
  absl::Status refusal_;  // logged last
  std::vector<state::WatchIndex::Following> following_;
};

// Deregisters the catalog nodes of deleted namespaces, and of deletions that an earlier leader did
// not finish.
class Sweeper final : public api::Job {
 public:
  explicit Sweeper(api::Node& root)
      : root_(root),
        following_(root.blocking.watches().Follow(
            state::Table::kNodes,
            [this](const std::vector<std::string>& names) {
              for (const std::string& name : names) mirrored_ |= name.ends_with(kCatalogSuffix);
            },
            [this] {
              mirrored_ = true;
              sweep_at_ = Instant::Past();
            })) {}

  absl::Status Round() override {
    if (!mirrored_ || root_.env.clock.Now() < sweep_at_) return absl::OkStatus();
    mirrored_ = false;
    absl::Status status = Sweep();
    mirrored_ |= !status.ok();
    sweep_at_ = root_.env.After(status.ok() ? 30s : 5s);
    return status;
  }

 private:
  // The catalog nodes that stand for edge nodes of any namespace.
  absl::StatusOr<std::vector<std::string>> ListMirrors() const {
    std::vector<std::string> names;
    const api::FrozenTables tables(root_.long_reads, root_.store);
    tables.Scan(state::Table::kNodes, "", [&](absl::string_view key, auto) {
      if (absl::EndsWith(key, kCatalogSuffix) && IsMirror(tables, key)) names.emplace_back(key);
      return true;
    });
    KONSUL_RETURN_IF_ERROR(tables.status());
    return names;
  }

  absl::Status Sweep() {
    KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> names, ListMirrors());
    mirrored_ |= !names.empty();
    for (const std::string& name : names) {
      KONSUL_RETURN_IF_ERROR(root_.long_reads.Work(4096));
      const std::vector<std::string> parts = absl::StrSplit(name, '.');
      auto tables = root_.store.Read();
      KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(*tables, parts[1]));
      if (parts[0].empty() ||
          (parts.size() == 2
               ? tables->Get(Site::kTable, parts[0]).has_value()
               : space && state::ScopedTables(*tables, space->id).Get(Site::kTable, parts[0])))
        continue;
      tables.reset();
      catalog::Deregister orphan{name};
      orphan.asked = Duration(root_.env.clock.WallNow().ns);
      KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(root_, orphan).status());
    }
    return absl::OkStatus();
  }

  api::Node& root_;
  bool mirrored_ = true;  // the catalog may have edge nodes
  Instant sweep_at_ = Instant::Past();
  state::WatchIndex::Following following_;
};

}  // namespace

absl::StatusOr<SiteStatus> StatusOf(const state::ReadTxn& tables, const Site& site) {
  KONSUL_ASSIGN_OR_RETURN(auto status, ReadState<SiteStatus>(tables, kSiteRow + site.name));
  status.online &= status.key == site.key;
  return status;
}

std::unique_ptr<api::Job> MakeMirror(api::Node& node) {
  return std::make_unique<Mirror>(node, api::IsDisabled(node, Feature::kOptional));
}

std::unique_ptr<api::Job> MakeSweeper(api::Node& root) { return std::make_unique<Sweeper>(root); }

}  // namespace konsul::edge
