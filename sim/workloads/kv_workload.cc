// Clients that read and write keys, on every client machine one for each item of the experiment's
// `workload`. What they were told is judged with all other histories (history_workload.cc).
#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/workloads/kv_client.h"
#include "sim/workloads/runners.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

class KeyValueWorkload final : public Workload {
 public:
  explicit KeyValueWorkload(Context& context) : shared_{context} {
    const std::vector<chaos::Workload>& items = context.experiment.workloads;
    for (uint32_t machine = 1; machine <= context.experiment.datacenters[0].clients; ++machine) {
      for (const chaos::Workload& item : items) {
        const std::string name = absl::StrCat("c", machine, " ", item.name);
        clients_.push_back({.workload = &item, .number = context.AddClient(name)});
      }
    }
    for (size_t i = 0; i < items.size(); ++i) {
      if (!items[i].has_kv_clients()) continue;
      context.client_programs.emplace_back([this, i](const env::Env& env, size_t machine) {
        RunKvClient(env, Client(machine, i), shared_);
      });
      if (!items[i].steps.has_value()) continue;
      for (chaos::Step step : *items[i].steps) {
        for (const Machine& server : Entrances()) {
          if (server.name == step.server) step.server = server.http.host;
        }
        Client(step.client - 1, i).script.push_back(std::move(step));
      }
    }
  }

  void Healed(bool /*all*/) override { shared_.healed_at = shared_.context.Now(); }

  void AddTo(checkers::LivenessView& view) const override {
    for (const KvClient& client : clients_) {
      if (!client.workload->has_kv_clients()) continue;
      const std::string machine = absl::StrCat("c", 1 + client.number / Items());
      view.clients.push_back({absl::StrCat(machine, "/", client.number),
                              client.last_acked_write > shared_.healed_at.value_or(0s)});
    }
  }

  void Summarize(Summary& out) const override {
    out.operations = shared_.counts;
    out.steps.resize(Items());
    for (const KvClient& client : clients_) {
      std::vector<chaos::Step>& steps = out.steps[client.number % Items()];
      for (chaos::Step step : client.done) {
        step.client = static_cast<uint32_t>(1 + client.number / Items());
        // A step cannot name a server of a migration's other cluster.
        const std::vector<Machine> entrances = Entrances();
        std::string name = entrances.empty() ? step.server : entrances.front().name;
        for (const Machine& server : entrances) {
          if (server.http.host == step.server) name = server.name;
        }
        step.server = std::move(name);
        steps.push_back(std::move(step));
      }
    }
    for (auto& steps : out.steps) {
      std::stable_sort(steps.begin(), steps.end(),
                       [](const chaos::Step& a, const chaos::Step& b) { return a.at < b.at; });
    }
  }

 private:
  // Whom clients may ask.
  std::vector<Machine> Entrances() const {
    const Context& context = shared_.context;
    return context.agents.empty() ? ServerMachines(context) : context.agents;
  }
  size_t Items() const { return shared_.context.experiment.workloads.size(); }
  KvClient& Client(size_t machine, size_t item) { return clients_[machine * Items() + item]; }

  KvClients shared_;
  std::vector<KvClient> clients_;  // by number in the history
};

}  // namespace

WorkloadType KeyValue() {
  return {.make = [](Context& context) -> std::unique_ptr<Workload> {
    return std::make_unique<KeyValueWorkload>(context);
  }};
}

}  // namespace konsul::workloads
