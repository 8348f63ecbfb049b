// Programs that others depend on, each on a machine of its own and looked after by an agent: they
// die, fall ill, stand still, say good-bye and come back. When all else is well again, everybody
// who asks any server or agent has to be told how they are: who is there, who is not, who is ill,
// and none of it later than a bound after it happened.
#include <boost/json.hpp>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "net/http/server.h"
#include "sim/checkers/service_truth.h"
#include "sim/workloads/name_clients.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr uint16_t kPort = 80;
constexpr char kRegistration[] = R"({"ID":"$0","Name":"program","Address":"$1","Port":$2,
  "Weights":{"Passing":$3,"Warning":1},
  "Check":{"HTTP":"http://$1:80/","Interval":"1s","Timeout":"1s"}})";
// What a program does on its own initiative: it registers again when its agent forgot it, as after
// the loss of a disk.
constexpr Duration kBetweenLooks = 5s;
constexpr Duration kBetweenTries = 200ms;
constexpr Duration kTimeout = 5s;

constexpr uint64_t kStateMinMs = 3'000, kStateMaxMs = 12'000;
// After faults: agents that were gone are trusted again, and the catalog hears of all that it
// missed.
constexpr Duration kAgreement = 60s;
// After a change, when nothing is broken: an interval, a time-out, and what telling it takes.
constexpr Duration kBound = 3s;
constexpr Duration kJudged = 30s;
constexpr Duration kBetweenQuestions = 100ms;

struct Program {
  enum class Mood { kWell, kIll, kLeaves };
  sim::Host* host = nullptr;
  std::string id;
  NameClients::Registered as;
  Mood mood = Mood::kWell;
};

// The worst of an instance's checks, those of its node among them.
std::string Worst(const boost::json::value& checks) {
  std::string worst = "passing";
  for (const boost::json::value& check : checks.as_array()) {
    const std::string status = check.at("Status").as_string().c_str();
    if (status == "critical" || (status == "warning" && worst == "passing")) worst = status;
  }
  return worst;
}

class ProgramWorkload final : public Workload {
 public:
  ProgramWorkload(Context& context, uint64_t programs, bool names)
      : context_(context), random_(context.stage.Fork("programs")) {
    for (uint16_t i = 1; i <= programs; ++i) {
      const std::string id = absl::StrCat("p", i);
      sim::Host& host = context.AddHost(id);
      // Each is known by its port and its weight.
      programs_.push_back({&host, id, {uint16_t(8000 + i), uint16_t(10 + i), host.ip()}});
    }
    if (!names) return;
    names_ = std::make_unique<NameClients>(context, [this] { return Machines(); });
    for (const Program& program : programs_) names_->OnRegistered(program.id, program.as);
  }

  void Configure(node::Options& options) override {
    if (names_ != nullptr) names_->Configure(options);
  }
  void ConfigureAgent(node::Options& options) override { Configure(options); }
  void Begin() override {
    if (names_ != nullptr) names_->Begin();
    for (Program& program : programs_) Start(program);
    for (Program& program : programs_) ChangeLater(program);
  }
  // Whatever was known of them may have been lost with the agents.
  void Healed(bool /*all*/) override {
    ++epoch_;
    for (Program& program : programs_) Start(program);
  }

  void Settle() override {
    if (context_.may_be_ruined()) return;
    context_.Phase("answers are held against the programs");
    context_.Checks("true-health");
    ++epoch_;
    for (Program& program : programs_) ChangeLater(program, kAgreement);
    context_.WhenAllIsWell("the programs' health", kAgreement + kJudged + kTimeout,
                           [this](const env::Env& env) { return AskAll(env); });
    ++epoch_;
    for (Program& program : programs_) program.host->Kill();
  }
  void Summarize(Summary& out) const override {
    out.probes["program-changes"] = changed_;
    out.probes["program-answers"] = answers_;
    if (names_ == nullptr) return;
    out.probes["dns-answers"] = names_->answers();
    out.probes["dns-answers-cut"] = names_->cut();
    out.probes["dns-answers-of-others"] = names_->from_others();
  }

 private:
  // From here to OnAnswer: not on fibers.
  void Start(Program& program) {
    program.host->Resume();
    if (program.mood == Program::Mood::kLeaves) program.host->Kill();
    program.mood = Program::Mood::kWell;
    if (!program.host->running()) {
      Is(program, "critical");
      program.host->Start([this, &program](const env::Env& env) { Run(env, program); });
    }
    Is(program, "passing");
  }

  void ChangeLater(Program& program, Duration not_before = 0ms) {
    const Duration after = std::chrono::milliseconds(random_.Between(kStateMinMs, kStateMaxMs));
    context_.world().After(not_before + after, [this, &program, epoch = epoch_] {
      if (epoch == epoch_) Change(program);
    });
  }

  void Change(Program& program) {
    ++changed_;
    const uint64_t what = random_.Below(4);
    if (program.mood != Program::Mood::kWell || !program.host->running() ||
        program.host->paused()) {
      Start(program);
    } else if (what == 0) {
      program.mood = Program::Mood::kLeaves;
      Is(program, "");
    } else {
      if (what == 1) program.host->Kill();
      if (what == 2) program.mood = Program::Mood::kIll;
      if (what == 3) program.host->Pause(1h);
      Is(program, "critical");
    }
    ChangeLater(program);
  }

  void Is(const Program& program, const char* state) {
    context_.world().Note(program.host->id(), 0, absl::StrCat(program.id, " is ", state));
    truth_.OnState(program.id, state, context_.Now());
    if (names_ != nullptr) names_->OnState(program.id, state);
  }

  // What a program's process is.
  void Run(const env::Env& env, Program& program) {
    auto listener = env.network.Listen({program.host->ip(), kPort});
    if (!listener.ok()) return;
    http::Server server(env, {}, [&program](const http::Request&) {
      http::Response reply;
      reply.status = program.mood == Program::Mood::kIll ? 503 : 200;
      return reply;
    });
    fiber::Group serving(env.scheduler);
    serving.Spawn("program", [&] { (void)server.Serve(std::move(*listener)); });
    http::Client agent(env, AgentOf(program));
    const std::string own = absl::StrCat("/v1/agent/service/", program.id);
    const auto ask = [&](const char* method, const std::string& target, std::string body) {
      const auto reply =
          agent.Do(http::Request::Make(method, target, std::move(body)), env.After(kTimeout));
      return reply.ok() ? reply->status : 0;
    };
    Instant look = Instant::Past();
    while (program.mood != Program::Mood::kLeaves) {
      if (env.clock.Now() >= look && ask("GET", own, "") != 0) {
        const std::string body = absl::Substitute(kRegistration, program.id, program.as.address,
                                                  program.as.port, program.as.weight);
        if (ask("PUT", "/v1/agent/service/register", body) == 200) look = env.After(kBetweenLooks);
      }
      if (!env.Sleep(kBetweenTries).ok()) return;
    }
    const std::string leave = absl::StrCat("/v1/agent/service/deregister/", program.id);
    for (int status = 0; status != 200 && status != 404;) {
      status = ask("PUT", leave, "");
      if (!env.Sleep(kBetweenTries).ok()) return;
    }
    serving.Cancel();
  }

  // The same one all the time.
  env::Endpoint AgentOf(const Program& program) const {
    const size_t place = static_cast<size_t>(&program - programs_.data());
    return context_.agents[place % context_.agents.size()].http;
  }

  // Everybody who can be asked.
  std::vector<Machine> Machines() const {
    std::vector<Machine> machines = context_.provisioner->Machines();
    std::erase_if(machines, [](const Machine& machine) {
      return machine.state != Machine::State::kDeployed;
    });
    machines.insert(machines.end(), context_.agents.begin(), context_.agents.end());
    return machines;
  }

  absl::StatusOr<checkers::ServiceTruth::States> Ask(const env::Env& env, const Machine& machine,
                                                     const char* how) {
    http::Client client(env, machine.http);
    const std::string target = absl::StrCat("/v1/health/service/program", how);
    const auto reply = client.Do(http::Request::Make("GET", target), env.After(kTimeout));
    KONSUL_RETURN_IF_ERROR(Answered(target, client, reply));
    ++answers_;
    boost::system::error_code error;
    const boost::json::value value = boost::json::parse(reply->body, error);
    if (error || !value.is_array()) return absl::InternalError("no list of instances");
    checkers::ServiceTruth::States seen;
    for (const boost::json::value& row : value.as_array()) {
      seen[row.at("Service").at("ID").as_string().c_str()] = Worst(row.at("Checks"));
    }
    return seen;
  }

  absl::Status AskAll(const env::Env& env) {
    KONSUL_RETURN_IF_ERROR(env.Sleep(kAgreement));
    const std::vector<Machine> machines = Machines();
    const Instant end = env.After(kJudged);
    std::set<std::string> silent;  // whose DNS has not answered yet
    for (const Machine& machine : machines) {
      if (names_ != nullptr) silent.insert(machine.name);
    }
    for (size_t i = 0; env.clock.Now() < end && !context_.failed(); ++i) {
      const Machine& machine = machines[i % machines.size()];
      const Duration asked = context_.Now();
      const auto seen = Ask(env, machine, i / machines.size() % 2 == 0 ? "" : "?cached");
      // Leaders may change without any fault (watcher.h); the next answer counts.
      if (seen.ok()) truth_.OnAnswer(machine.name, *seen, asked, context_.Now(), kBound);
      if (names_ != nullptr && names_->Judge(env, machine, kBound).ok()) silent.erase(machine.name);
      KONSUL_RETURN_IF_ERROR(env.Sleep(kBetweenQuestions));
    }
    if (context_.failed() || silent.empty()) return absl::OkStatus();
    return absl::UnavailableError(absl::StrCat("DNS does not answer on ", *silent.begin()));
  }

  Context& context_;
  env::Random random_;
  std::vector<Program> programs_;
  checkers::ServiceTruth truth_{context_.findings};
  std::unique_ptr<NameClients> names_;  // null when nobody uses DNS
  uint64_t epoch_ = 0;                  // changes that an earlier one has planned do not happen
  uint64_t changed_ = 0, answers_ = 0;
};

}  // namespace

WorkloadType Programs() {
  return {.name = "program",
          .usual = 3,
          .needs = kAgents,
          .settings = {{"programs"}, {"dns", chaos::Setting::Kind::kFlag}},
          .invariants = {{"no-ghost", true},
                         {"no-orphan", true},
                         {"true-health", true},
                         {"dns-answers", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t programs = context.experiment.Get("programs");
            if (programs == 0 || context.agents.empty()) return nullptr;
            return std::make_unique<ProgramWorkload>(context, programs,
                                                     context.experiment.Get("dns") > 0);
          }};
}

}  // namespace konsul::workloads
