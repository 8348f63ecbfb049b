// A machine on which a workload runs its clients: a simulated host, or fibers of a real runner.
// Owned by its world. Called by the runner, never by the clients.
#ifndef KONSUL_SIM_CLIENT_HOST_H_
#define KONSUL_SIM_CLIENT_HOST_H_

#include <functional>
#include <string>

#include "core/env/env.h"

namespace konsul::sim {

class ClientHost {
 public:
  virtual ~ClientHost() = default;

  // Starts a process whose root fiber runs `main`. None may be running.
  virtual void Start(std::function<void(env::Env)> main) = 0;
  // Cancels the process's fibers; they have ended when this returns.
  virtual void Kill() = 0;
  virtual bool running() const = 0;
  virtual const std::string& ip() const = 0;
};

}  // namespace konsul::sim

#endif  // KONSUL_SIM_CLIENT_HOST_H_
