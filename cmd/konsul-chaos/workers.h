// Child processes and a scratch directory that do not outlive this process, even after SIGKILL.
// Forks, so the process must have one thread. All functions block.
#ifndef KONSUL_CMD_KONSUL_CHAOS_WORKERS_H_
#define KONSUL_CMD_KONSUL_CHAOS_WORKERS_H_

#include <sys/types.h>

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

namespace konsul::chaos::cli {

// From then on, SIGINT and SIGTERM only make Interrupted() true.
void CatchInterrupts();
bool Interrupted();

// A janitor process leads the workers' process group. When this object or process is gone, the
// janitor terminates the group, waits until it is empty and removes the scratch directory.
class Workers {
 public:
  struct Exit {
    pid_t pid = 0;
    int status = 0;  // of waitpid
  };

  static absl::StatusOr<std::unique_ptr<Workers>> Create();
  // Waits for the janitor.
  ~Workers();
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;

  // Below $TMPDIR, or else /dev/shm or /tmp.
  const std::string& scratch() const { return scratch_; }
  size_t running() const { return running_.size(); }

  // The child exits with the code that `work` returns.
  absl::StatusOr<pid_t> Start(absl::FunctionRef<int()> work);
  // The next worker that ends; nothing once Interrupted(). At least one must be running.
  std::optional<Exit> Wait();
  // Kills all workers and waits for them.
  void KillAll();

 private:
  Workers() = default;

  std::string scratch_;
  pid_t janitor_ = -1;
  int owner_pipe_ = -1;  // only this process holds it
  int group_pipe_ = -1;  // workers and their children hold it too
  std::set<pid_t> running_;
};

}  // namespace konsul::chaos::cli

#endif  // KONSUL_CMD_KONSUL_CHAOS_WORKERS_H_
