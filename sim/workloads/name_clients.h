// Clients that look for the programs of program_workload.cc by DNS, and for names of another
// domain, which the cluster's nodes have to ask a further DNS server for.
//
// They ask by UDP, again when nothing comes, and by TCP when there is more to say. As resolvers do,
// they believe for as long as they are told to that there is nothing.
#ifndef KONSUL_SIM_WORKLOADS_NAME_CLIENTS_H_
#define KONSUL_SIM_WORKLOADS_NAME_CLIENTS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/dns/message.h"
#include "core/env/env.h"
#include "sim/checkers/dns_answers.h"
#include "sim/checkers/service_truth.h"
#include "sim/workloads/context.h"

namespace konsul::node {
struct Options;
}

namespace konsul::workloads {

inline constexpr uint16_t kDnsPort = 8600;
// Suspends. The response of a node to this message.
absl::StatusOr<std::string> AskDns(const env::Env& env, const std::string& host,
                                   const std::string& question, bool tcp);

// The A record of a name, or its absence, and for how long that may be cached.
struct Resolved {
  uint32_t address = 0;  // 0: there is none
  Duration ttl{};
};
// Suspends. Queries a node by UDP; fails if it does not respond or reports a failure.
absl::StatusOr<Resolved> Resolve(const env::Env& env, const std::string& host,
                                 absl::string_view name);

// Owned by the workload that runs the programs, and made in its constructor. Not from fibers, where
// nothing else is said.
class NameClients {
 public:
  using Registered = checkers::DnsAnswers::Instance;

  // `machines` tells whom there is to ask; also from fibers.
  NameClients(Context& context, std::function<std::vector<Machine>()> machines);

  // Of a server or an agent.
  void Configure(node::Options& options) const;
  void Begin();

  void OnRegistered(const std::string& id, const Registered& as) { answers_.OnRegistered(id, as); }
  // As ServiceTruth has it.
  void OnState(const std::string& id, const std::string& state);

  // On a fiber, when nothing is broken: holds what a machine says against the programs as they were
  // `bound` ago. Unavailable when it does not answer.
  absl::Status Judge(const env::Env& env, const Machine& machine, Duration bound);

  uint64_t answers() const { return answered_; }
  uint64_t cut() const { return cut_; }
  uint64_t from_others() const { return from_others_; }

 private:
  using Answer = checkers::DnsAnswers::Answer;

  // All on fibers. Whatever a client does on its machine, which faults hit, too.
  void Run(const env::Env& env);
  // Stands for all of the other domain.
  void ServeOthers(const env::Env& env) const;
  absl::StatusOr<Answer> AskForPrograms(const env::Env& env, const Machine& machine,
                                        dns::Transport transport);
  absl::Status AskForOther(const env::Env& env, const Machine& machine, env::Random& random);

  Context& context_;
  const std::function<std::vector<Machine>()> machines_;
  sim::Host& others_;
  checkers::DnsAnswers answers_;
  checkers::ServiceTruth truth_;
  std::map<std::string, Duration> absent_until_;  // by the machine that said so
  uint64_t answered_ = 0, cut_ = 0, from_others_ = 0;
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_NAME_CLIENTS_H_
