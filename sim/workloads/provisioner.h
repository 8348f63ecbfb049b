// The machines that servers run on, as people handle them who change a cluster: with their hands or
// with a cloud's API.
#ifndef KONSUL_SIM_WORKLOADS_PROVISIONER_H_
#define KONSUL_SIM_WORKLOADS_PROVISIONER_H_

#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/env/env.h"

namespace konsul::workloads {

struct Machine {
  enum class State {
    kSpare,     // empty, off
    kDeployed,  // has a server, running or not
    kBroken,    // has a server that refuses to start, since its disk is damaged
  };
  std::string name;
  env::Endpoint http;
  env::Endpoint rpc;
  State state = State::kSpare;
  NodeId id;               // of the server on it, as far as it has shown itself; else 0
  uint64_t rollbacks = 0;  // how often its disk was replaced with an earlier image
};

// Callable from fibers: what was asked for happens right afterwards.
class Provisioner {
 public:
  virtual ~Provisioner() = default;
  virtual std::vector<Machine> Machines() const = 0;
  // Starts a server that asks the others for membership, on an empty disk.
  virtual void Deploy(const std::string& machine) = 0;
  // Stops the server, wipes the disk: a spare from now on.
  virtual void Retire(const std::string& machine) = 0;
  // Ends the server, and starts it again on the disk that it has.
  virtual void Restart(const std::string& machine) = 0;
  // Starts the server on a disk that holds nothing but its identity, as a backup from its first day
  // has it. Only for machines whose server was removed: it has forgotten all that it promised.
  virtual void RestoreBackup(const std::string& machine) = 0;
  // For the record of the run.
  virtual void Note(const std::string& machine, const std::string& text) = 0;
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_PROVISIONER_H_
