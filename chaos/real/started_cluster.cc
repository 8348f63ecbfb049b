#include "chaos/real/started_cluster.h"

#include <sys/mount.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "chaos/real/fabric.h"
#include "chaos/real/launch.h"
#include "chaos/real/links.h"
#include "core/base/status.h"
#include "sim/workloads/context.h"

namespace konsul::chaos::real {
namespace {

using Kind = Injection::Kind;
using Role = Member::Role;

// As in the simulator.
constexpr Duration kSupervisorDelay = 500ms;
// A server may still be stopping this long after the disk fault that it met.
constexpr Duration kExcuseAfterFault = 5s;
// A log is truncated when it grows beyond this.
constexpr uintmax_t kLogBytesMax = 256 << 20;

// For SIGSTOP to reach all threads of a process.
constexpr useconds_t kStopMicros = 10'000;

bool RollsBack(const Fault& fault) {
  const auto* pod = std::get_if<PodChaos>(&fault.body);
  return pod != nullptr && pod->rollback > 0s;
}

// Opens sockets in a machine's namespace. RealNetwork creates them before it suspends.
class MachineNetwork final : public env::Network {
 public:
  MachineNetwork(env::Network& network, const NetworkNamespace& machine)
      : network_(network), machine_(machine) {}

  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                    Instant deadline) override {
    KONSUL_RETURN_IF_ERROR(machine_.Enter());
    return network_.Dial(to, deadline);
  }
  absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint& at) override {
    KONSUL_RETURN_IF_ERROR(machine_.Enter());
    return network_.Listen(at);
  }
  absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override {
    KONSUL_RETURN_IF_ERROR(machine_.Enter());
    return network_.Bind(at);
  }

 private:
  env::Network& network_;
  const NetworkNamespace& machine_;
};

class StartedCluster final : public Target {
 public:
  StartedCluster(const env::Env& env, const Experiment& experiment, const Options& options,
                 std::unique_ptr<Fabric> fabric)
      : Target(experiment),
        env_(env),
        options_(options),
        fabric_(std::move(fabric)),
        links_(experiment_, *fabric_, env::Random(options.seed).Fork("wan")) {
    members_ = MembersOf(experiment_);
    token_ = TokenOf(experiment_);
  }

  ~StartedCluster() override {
    copies_.clear();
    hosts_.clear();
    umount2(root().c_str(), MNT_DETACH);
    rmdir(root().c_str());
  }

  absl::Status Prepare() {
    KONSUL_RETURN_IF_ERROR(MountMemoryDisk(root(), 1 << 20));
    for (const Member& member : members_) {
      if (member.role == Role::kClient) continue;
      KONSUL_RETURN_IF_ERROR(AddMachine(member.http.host).status());
      const Host& host = hosts_[member.name] = {.member = &member,
                                                .data = absl::StrCat(root(), "/", member.name),
                                                .log = LogOf(member.name)};
      KONSUL_RETURN_IF_ERROR(MountMemoryDisk(host.data, experiment_.defaults.disk_size));
      std::ofstream(host.log).close();
    }
    return absl::OkStatus();
  }

  absl::StatusOr<std::shared_ptr<env::Network>> AddMachine(const std::string& ip) override {
    KONSUL_ASSIGN_OR_RETURN(const NetworkNamespace* machine, fabric_->Attach(ip));
    machines_[ip] = machine;
    return std::make_shared<MachineNetwork>(env_.network, *machine);
  }

  absl::Status Start() override {
    std::vector<std::string> addresses;
    for (const auto& [ip, machine] : machines_) {
      if (ip != kControlAddress) addresses.push_back(ip);
    }
    KONSUL_RETURN_IF_ERROR(links_.Connect(addresses));
    for (auto& [name, host] : hosts_) {
      if (host.member->runs_konsul()) KONSUL_RETURN_IF_ERROR(Launch(host));
    }
    return absl::OkStatus();
  }

  absl::Status StartPrograms() override {
    for (auto& [name, host] : hosts_) {
      if (!host.member->runs_konsul()) {
        KONSUL_RETURN_IF_ERROR(Launch(host));
      } else if (std::ranges::any_of(experiment_.faults, RollsBack)) {
        KONSUL_RETURN_IF_ERROR(TakeImage(host, host.image()));
      }
    }
    return absl::OkStatus();
  }

  absl::Status CleanUp() override { return absl::OkStatus(); }
  std::string backend() const override { return fabric_->name(); }

  absl::Status Apply(const Injection& injection, Effect& effect) override {
    const bool ends = injection.kind == Kind::kEnd || injection.kind == Kind::kRestart;
    if (!ends) kinds_[injection.id] = injection.kind;
    const Kind kind = kinds_[injection.id];
    if (kind == Kind::kCut || kind == Kind::kNetem || kind == Kind::kBlackHole) {
      if (ends) return links_.End(injection.id, effect);
      std::vector<Fabric::Link> links;
      for (const Link& link : injection.links) {
        links.emplace_back(member(link.from).http.host, member(link.to).http.host);
      }
      return links_.Begin(injection, std::move(links));
    }
    for (const std::string& name : injection.targets) {
      const auto host = hosts_.find(name);
      if (host == hosts_.end()) continue;
      // Only agents have the disk interface.
      if (kind == Kind::kIoFault && !host->second.member->runs_konsul()) continue;
      KONSUL_RETURN_IF_ERROR(ends ? End(kind, host->second, effect)
                                  : Begin(injection, host->second, effect));
    }
    return absl::OkStatus();
  }

  absl::Status Supervise(std::vector<Effect>& effects, checkers::Findings& findings) override {
    for (auto& [name, host] : hosts_) {
      std::error_code error;
      if (std::filesystem::file_size(host.log, error) > kLogBytesMax)
        std::ofstream(host.log).close();
      if (host.restart_at <= env_.clock.Now()) KONSUL_RETURN_IF_ERROR(Launch(host));
      const std::optional<int> code = host.process ? host.process->ExitCode() : std::nullopt;
      if (!code.has_value()) continue;
      host.process.reset();
      // Stopping after a disk error is correct; being killed by a signal is not.
      const bool excused = host.disk_faults > 0 || env_.clock.Now() < host.excused_until;
      if (excused && *code > 0 && *code < 128) {
        host.restart_at = env_.After(kSupervisorDelay);
        ++effects[host.disk_fault].count;
        continue;
      }
      findings.Report(host.member->runs_konsul() ? "server-exit" : "program-exit",
                      absl::StrCat(name, " exited unexpectedly with code ", *code, ": ",
                                   LastLine(host.log), " (see ", host.log, ")"));
    }
    return absl::OkStatus();
  }

  std::optional<bool> Running(const Member& member) const override {
    return hosts_.at(member.name).process != nullptr;
  }

  absl::Status Execute(const Probe& probe) override {
    const auto number = 1 + (&probe - experiment_.execution.probes.data());
    return RunProbe(env_, probe,
                    {.environment = ClientEnvironment(*this, 0, 1),
                     .log = LogOf(absl::StrCat("probe.", number)),
                     .network = machines_.at(kControlAddress)});
  }

 private:
  struct Host {
    const Member* member = nullptr;
    std::string data;
    std::string log;
    std::unique_ptr<Process> process;
    bool wiped = false;
    Instant restart_at = Instant::Never();
    // Active injections.
    int kills = 0;
    int pauses = 0;
    int fills = 0;
    int disk_faults = 0;    // those that may end the process
    size_t disk_fault = 0;  // the latest one's position in the experiment
    Instant excused_until{};
    uintmax_t log_before_fill = 0;
    uintmax_t log_before_copy = 0;

    // The directory that a rollback restores.
    std::string image() const { return data + ".image"; }
  };

  std::string root() const { return options_.directory + kDataDirectory; }
  std::string LogOf(const std::string& name) const {
    return absl::StrCat(options_.directory, "/logs/", name, ".log");
  }

  absl::Status Launch(Host& host) {
    host.restart_at = Instant::Never();
    if (host.process != nullptr || host.kills > 0) return absl::OkStatus();
    const Member& member = *host.member;
    Process::Spec spec{.log = host.log, .network = machines_.at(member.http.host)};
    if (member.program == nullptr) {
      spec.command = AgentCommand(options_.konsul, *this, member, host.data, !host.wiped);
    } else {
      spec.command = member.program->command;
      spec.environment = ClientEnvironment(*this, member.datacenter, member.number);
      spec.environment.insert({{"KONSUL_CHAOS_NODE", member.name},
                               {"KONSUL_CHAOS_IP", member.http.host},
                               {"KONSUL_CHAOS_DATA", host.data}});
      for (const auto& [name, value] : member.program->env) spec.environment[name] = value;
    }
    KONSUL_ASSIGN_OR_RETURN(host.process, Process::Start(spec));
    if (host.pauses > 0) host.process->Signal(SIGSTOP);
    return absl::OkStatus();
  }

  // `to` becomes a new disk with the files of `from`.
  absl::Status CopyDisk(const std::string& from, const std::string& to) const {
    umount2(to.c_str(), MNT_DETACH);
    KONSUL_RETURN_IF_ERROR(MountMemoryDisk(to, experiment_.defaults.disk_size));
    std::error_code error;
    std::filesystem::copy(from, to, std::filesystem::copy_options::recursive, error);
    if (!error) return absl::OkStatus();
    return absl::FailedPreconditionError(absl::StrCat("cannot copy ", from, ": ", error.message()));
  }

  // The process stands still meanwhile, so that all files are of one instant.
  absl::Status TakeImage(const Host& host, const std::string& to) const {
    const bool runs = host.process != nullptr && host.pauses == 0;
    if (runs) {
      host.process->Signal(SIGSTOP);
      usleep(kStopMicros);
    }
    const absl::Status copied = CopyDisk(host.data, to);
    if (runs) host.process->Signal(SIGCONT);
    return copied;
  }

  uintmax_t CopyLogSize(const Host& host) const {
    std::error_code error;
    const uintmax_t size = std::filesystem::file_size(LogOf(host.member->name + "-copy"), error);
    return error ? 0 : size;
  }

  absl::Status StartCopy(Host& host) {
    host.log_before_copy = CopyLogSize(host);
    const Member& original = *host.member;
    Member copy = original;
    copy.http.host = workloads::AddressOfCopy(original.http.host);
    if (!machines_.contains(copy.http.host)) {
      KONSUL_RETURN_IF_ERROR(AddMachine(copy.http.host).status());
      KONSUL_RETURN_IF_ERROR(links_.Share(copy.http.host, original.http.host));
    }
    const std::string data = host.data + "-copy";
    KONSUL_RETURN_IF_ERROR(TakeImage(host, data));
    KONSUL_ASSIGN_OR_RETURN(
        copies_[original.name],
        Process::Start({.command = AgentCommand(options_.konsul, *this, copy, data, !host.wiped),
                        .log = LogOf(original.name + "-copy"),
                        .network = machines_.at(copy.http.host)}));
    return absl::OkStatus();
  }

  absl::Status Begin(const Injection& injection, Host& host, Effect& effect) {
    const Kind kind = injection.kind;
    if (kind == Kind::kIoFault || kind == Kind::kIoFill) {
      ++host.disk_faults;
      host.disk_fault = injection.fault_number;
    }
    if (kind == Kind::kIoFill) {
      effect.unit = "errors for lack of space";
      return host.fills++ == 0 ? Fill(host) : absl::OkStatus();
    }
    if (kind == Kind::kClone) return StartCopy(host);
    if (!InjectedFromOutside(kind)) return absl::OkStatus();
    effect.unit = "running nodes hit";
    effect.count += host.process != nullptr ? 1 : 0;
    if (kind == Kind::kPause) {
      ++host.pauses;
      if (host.process != nullptr) host.process->Signal(SIGSTOP);
      return absl::OkStatus();
    }
    ++host.kills;
    host.process.reset();
    if (kind == Kind::kRollback) return CopyDisk(host.image(), host.data);
    if (kind != Kind::kWipe) return absl::OkStatus();
    host.wiped = true;
    umount2(host.data.c_str(), MNT_DETACH);
    return MountMemoryDisk(host.data, experiment_.defaults.disk_size);
  }

  absl::Status End(Kind kind, Host& host, Effect& effect) {
    if (kind == Kind::kIoFault || kind == Kind::kIoFill) {
      --host.disk_faults;
      host.excused_until = env_.After(kExcuseAfterFault);
    }
    if (kind == Kind::kIoFill) return --host.fills == 0 ? MakeRoom(host, effect) : absl::OkStatus();
    if (!InjectedFromOutside(kind)) return absl::OkStatus();
    if (kind == Kind::kClone) {
      copies_.erase(host.member->name);
      // On a busy machine, a short fault can end before the process has done anything.
      effect.unit = "copies started";
      effect.count += CopyLogSize(host) > host.log_before_copy ? 1 : 0;
      return absl::OkStatus();
    }
    if (kind != Kind::kPause) {
      --host.kills;
      return Launch(host);
    }
    if (--host.pauses == 0 && host.process != nullptr) host.process->Signal(SIGCONT);
    return absl::OkStatus();
  }

  // Shrinks the file system to what is in use, which may grow meanwhile.
  static absl::Status Fill(Host& host) {
    std::error_code error;
    host.log_before_fill = std::filesystem::file_size(host.log, error);
    absl::Status status;
    for (int tries = 0; tries < 100; ++tries) {
      const std::filesystem::space_info space = std::filesystem::space(host.data, error);
      // A size of 0 would mean no limit.
      status = ResizeMemoryDisk(host.data, std::max<uint64_t>(1, space.capacity - space.free));
      if (status.ok()) break;
    }
    return status;
  }

  absl::Status MakeRoom(const Host& host, Effect& effect) const {
    std::ifstream log(host.log);
    log.seekg(static_cast<std::streamoff>(host.log_before_fill));
    for (std::string line; std::getline(log, line);) {
      effect.count +=
          absl::StrContains(line, "No space left") || absl::StrContains(line, "disk is nearly full")
              ? 1
              : 0;
    }
    return ResizeMemoryDisk(host.data, experiment_.defaults.disk_size);
  }

  const env::Env env_;
  const Options& options_;
  const std::unique_ptr<Fabric> fabric_;
  Links links_;
  std::map<std::string, const NetworkNamespace*> machines_;  // by address
  std::map<std::string, Host> hosts_;                        // by name
  std::map<std::string, std::unique_ptr<Process>> copies_;   // by the original's name
  std::map<uint64_t, Kind> kinds_;                           // by injection ID
};

}  // namespace

absl::StatusOr<std::unique_ptr<Target>> MakeStartedCluster(const env::Env& env,
                                                           const Experiment& experiment,
                                                           const Options& options) {
  KONSUL_ASSIGN_OR_RETURN(
      std::unique_ptr<Fabric> fabric,
      MakeFabric(BackendOf(experiment), env::Random(options.seed).Fork("packets")));
  auto cluster = std::make_unique<StartedCluster>(env, experiment, options, std::move(fabric));
  KONSUL_RETURN_IF_ERROR(cluster->Prepare());
  return cluster;
}

}  // namespace konsul::chaos::real
