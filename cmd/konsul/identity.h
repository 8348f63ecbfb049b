// Runs konsul-identity, which is installed beside this program, once for each request.
#ifndef KONSUL_CMD_KONSUL_IDENTITY_H_
#define KONSUL_CMD_KONSUL_IDENTITY_H_

#include <cstddef>
#include <set>
#include <string>

#include "core/env/env.h"
#include "core/env/identity_helper.h"
#include "core/env/programs.h"
#include "core/fiber/mutex.h"

namespace konsul::agent {

// Outlives the node; `programs` outlives it. Fibers of the node's scheduler only.
class IdentityProgram final : public env::IdentityHelper {
 public:
  IdentityProgram(const env::Env& env, env::Programs& programs);

  absl::StatusOr<std::string> Run(Purpose purpose, const std::string& method, std::string request,
                                  Duration timeout) override;

 private:
  struct Lane {
    // Beyond the limit lies a reserve of the same size, with one slot for each other method.
    bool HasRoomFor(const std::string& method) const {
      return running.size() < (running.contains(method) ? running_max : 2 * running_max);
    }

    size_t running_max = 0, waiting = 0;
    std::multiset<std::string> running = {};  // the method of each process
  };

  const env::Clock& clock_;
  env::Programs& programs_;
  const std::string path_;
  Lane logins_{8}, syncs_{4};
  fiber::Condition finished_;
};

}  // namespace konsul::agent

#endif  // KONSUL_CMD_KONSUL_IDENTITY_H_
