#include "sim/cluster/server_host.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/api/agent_process.h"
#include "sim/cluster/rebuild.h"
#include "sim/mutants/environment.h"
#include "sim/programs.h"
#include "storage/crypt/key.h"

namespace konsul::cluster {
namespace {

constexpr uint16_t kHttpPort = 8500;
constexpr uint16_t kRpcPort = 8300;
constexpr absl::string_view kIdentityFile = "node";
// The batch that was misdirected, and enough behind it to prove that it was durable.
constexpr uint64_t kBatchesThatProve = 3;

// What every simulated server runs on. Nothing of it follows the faults.
class Machine final : public api::AgentProcess {
 public:
  api::HostInfo Host() override {
    api::HostInfo info;
    info.memory = {.total = 8ULL << 30, .used = 1ULL << 30, .fields = {{"total", 8ULL << 30}}};
    info.cpus = {{.cpu = 0, .cores = 1, .model_name = "simulated"}};
    info.system = {.hostname = "simulated", .os = "none", .platform = "konsul-sim"};
    info.disk = {.path = "/", .fstype = "simulated", .total = 64ULL << 30, .free = 64ULL << 30};
    return info;
  }
  absl::Status Reload() override { return absl::OkStatus(); }
};

}  // namespace

api::AgentProcess& TheMachine() {
  static Machine machine;
  return machine;
}

ServerHost::ServerHost(sim::World& world, std::string name, std::string ip,
                       const Tunables& tunables, size_t number, std::string tables_path,
                       Oracles& oracles)
    : name_(std::move(name)),
      host_(world.AddHost(ip, {.name = name_, .disk = tunables.disk})),
      observer_(oracles, number, ip),
      meter_(name_, options_, oracles.servers.costs),
      tables_path_(std::move(tables_path)) {
  options_.name = name_;
  options_.server_address = {ip, kRpcPort};
  options_.http = {{ip, kHttpPort}};
  options_.gossip_port = 0;
  options_.raft = tunables.raft[number];
  options_.snapshots = tunables.snapshots;
  options_.wal_segment_bytes = tunables.wal_segment_bytes;
  options_.tables_in_memory = true;
  options_.observer = &observer_;
  options_.meter = &meter_;
  options_.mesh.pki = &pki_;
  options_.process = &TheMachine();
  options_.on_serving = [this] { Serving(); };
}

void ServerHost::Deploy(const std::vector<env::Endpoint>& peers, uint32_t expect) {
  options_.retry_join = peers;
  options_.bootstrap_expect = expect;
  options_.tables_path = absl::StrCat(tables_path_, ".", ++lives_);
  deployed_ = true;
  first_start_ = host_.starts() + 1;
  Start();
}

void ServerHost::Empty() {
  Stop(false);
  host_.disk().Wipe();
  observer_.Forget();
  broken_ = damaged_ = false;
  // These faults were armed for the disk that is gone.
  for (const uint64_t fault : misdirects_) host_.disk().Disarm(fault);
  misdirects_.clear();
  rejoins_at_.reset();
  exit_.reset();
}

void ServerHost::Retire() {
  Empty();
  backup_.clear();
  deployed_ = false;
}

void ServerHost::Start() {
  if (host_.running() || !deployed_ || broken_) return;
  options_.boot_id = ToHex(host_.boot_id());
  observer_.Mute(false);
  serving_ = asked_to_stop_ = false;
  excused_ = disk_faults_ > 0;
  exit_.reset();
  options_.level_max = std::clamp<uint64_t>(version_, options_.level_max, state::kLevelMax);
  host_.Start([this](env::Env env) {
    const mutants::Environment environment(env);
    sim::Programs programs(env.clock, env.scheduler);
    options_.programs = &programs;
    options_.programs_of_clients = true;
    node::Stop stop(env.scheduler);
    options_.stop = &stop;
    const absl::Status status = node::Run(environment.env(), options_);
    options_.stop = nullptr;
    asked_to_stop_ = stop.pauses();
    // Without room for a log a server cannot begin, and says so.
    if (!serving_ && absl::IsResourceExhausted(status)) excused_ = true;
    serving_ = false;
    if (env.scheduler.cancelled()) return;
    observer_.Mute(true);
    exit_ = status;
  });
}

void ServerHost::Stop(bool power_loss) {
  observer_.Mute(true);
  meter_.Forget();
  if (power_loss) {
    host_.PowerLoss();
  } else {
    host_.Kill();
  }
  serving_ = false;
}

bool ServerHost::Terminate() {
  if (!serving() || options_.stop == nullptr) return false;
  serving_ = false;
  options_.stop->RequestPause();
  return true;
}

void ServerHost::DiskFaults(int change) {
  disk_faults_ += change;
  if (disk_faults_ > 0) excused_ = true;
}

void ServerHost::Misdirect(uint64_t fault) {
  damaged_ = true;
  misdirects_.push_back(fault);
  persisted_then_.reset();
}

bool ServerHost::fragile() {
  if (misdirects_.empty()) return false;
  for (const uint64_t fault : misdirects_) {
    if (!host_.disk().Spent(fault)) return true;
  }
  if (!persisted_then_.has_value()) persisted_then_ = observer_.persisted();
  if (observer_.persisted() < *persisted_then_ + kBatchesThatProve) return true;
  misdirects_.clear();
  return false;
}

std::optional<absl::Status> ServerHost::TakeExit() {
  if (host_.running()) return std::nullopt;
  return std::exchange(exit_, std::nullopt);
}

void ServerHost::Serving() {
  serving_ = true;
  if (host_.starts() == first_start_) backup_ = host_.disk().Content(kIdentityFile);
}

void ServerHost::Rebuild(checkers::StateDigest& oracle) {
  Stop(true);
  host_.Start([this, &oracle](env::Env env) {
    const absl::StatusOr<Rebuilt> rebuilt =
        RebuildState(env,
                     {.name = options_.name,
                      .wal_segment_bytes = options_.wal_segment_bytes,
                      .tables_path = options_.tables_path,
                      .tables_in_memory = options_.tables_in_memory,
                      .boot_id = options_.boot_id,
                      .max_tombstones = options_.max_tombstones,
                      .keys = options_.settings.Get<crypt::Keys>()},
                     absl::StrCat(options_.tables_path, ".anew"));
    rebuild_failure_ = rebuilt.status();
    if (rebuilt.ok()) oracle.OnRebuilt(observer_.id(), rebuilt->kept, rebuilt->anew);
  });
}

void ServerHost::RollBack(const sim::DiskImage& image) {
  host_.disk().Restore(image);
  observer_.RolledBack();
  ++rollbacks_;
}

bool ServerHost::rejoining() {
  const raft::Raft* raft = observer_.raft();
  if (!rejoins_at_.has_value()) return false;
  if (raft == nullptr || raft->status().leader == NodeId(0) || observer_.applied() < *rejoins_at_) {
    return true;
  }
  rejoins_at_.reset();
  return false;
}

bool ServerHost::RestoreBackup() {
  if (backup_.empty()) return false;
  Empty();
  host_.disk().Restore(kIdentityFile, backup_);
  options_.tables_path = absl::StrCat(tables_path_, ".", ++lives_);
  Start();
  return true;
}

}  // namespace konsul::cluster
