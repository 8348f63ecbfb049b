// What needs a quorum has one, on disks (paper 5.2 and 5.3, thesis 4.3):
//   election   when a server begins to lead a term, a quorum of the configuration in its log has
//              durably voted for it in that term
//   commit     when a leader commits an entry of its term, a quorum has it durably
// A joint configuration needs a majority of its old voters and one of its new ones. A voter and
// its copies count once together.
//
// Looks at the same disks as durability.h and trusts the same reports. Does not check who may vote
// for whom (log_safety.h sees the consequences), nor followers that commit what a leader tells
// them.
#ifndef KONSUL_SIM_CHECKERS_QUORUMS_H_
#define KONSUL_SIM_CHECKERS_QUORUMS_H_

#include <map>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/types/span.h"
#include "core/raft/configuration.h"
#include "core/raft/ready.h"
#include "core/raft/types.h"
#include "sim/checkers/configuration_safety.h"
#include "sim/checkers/durability.h"
#include "sim/checkers/election_safety.h"
#include "sim/checkers/findings.h"
#include "sim/checkers/server_oracle.h"

namespace konsul::checkers {

class Quorums final : public ServerOracle {
 public:
  // Told behind those that it asks. Without `configurations` only by the calls below.
  Quorums(const ElectionSafety& elections, const Durability& durability, Findings& findings,
          const ConfigurationSafety* configurations = nullptr)
      : elections_(elections),
        durability_(durability),
        configurations_(configurations),
        findings_(findings) {}

  std::vector<Invariant> invariants() const override { return {{"quorums"}}; }
  void Decided(const Output& output) override {
    OnStatus(output.status, output.raft.configuration());
    OnCommit(output.status, output.ready.committed,
             [this](NodeId node, Index from) { return configurations_->InForce(node, from); });
  }
  void Copied(NodeId original, NodeId copy) override { originals_[copy] = original; }

  // After every input; `configuration` is the one in force there.
  void OnStatus(const raft::Status& status, const raft::Configuration& configuration);
  // Entries handed out to be applied. `in_force` tells which configurations have been in force in
  // the log of a server from an index on: under one of them the entry was committed.
  using InForce =
      absl::FunctionRef<std::vector<const raft::Configuration*>(NodeId node, Index from)>;
  void OnCommit(const raft::Status& status, absl::Span<const raft::Entry> entries,
                InForce in_force);

 private:
  using Agrees = absl::FunctionRef<bool(NodeId)>;
  static bool Quorum(const raft::Configuration& configuration, Agrees agrees);
  // Whether the member or one of its copies does.
  bool AnyAgrees(NodeId member, Agrees agrees) const;

  const ElectionSafety& elections_;
  const Durability& durability_;
  const ConfigurationSafety* const configurations_;
  Findings& findings_;
  std::map<NodeId, Term> led_;          // the last term that a server was seen to lead
  std::map<NodeId, NodeId> originals_;  // by copy
};

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_QUORUMS_H_
