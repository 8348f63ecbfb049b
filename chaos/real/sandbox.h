// Linux namespaces that confine a run, so that the kernel removes all of it when the run ends.
//
// All functions block. Without root they use a user namespace. Errors name the missing feature.
#ifndef KONSUL_CHAOS_REAL_SANDBOX_H_
#define KONSUL_CHAOS_REAL_SANDBOX_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace konsul::chaos::real {

// Runs `body` in a child process and returns its status. The caller must have one thread. SIGINT,
// SIGTERM and SIGHUP are passed on to the child, in which they are blocked, and are delivered to
// the caller afterwards.
//
// With `isolate`, the child is the first process of new PID, network and mount namespaces, and is
// killed with everything in them when the caller dies. Otherwise it then receives SIGTERM.
absl::Status InChild(bool isolate, const std::function<absl::Status()>& body);

// Exists as long as this object, a process in it or one of its sockets.
class NetworkNamespace {
 public:
  // The calling thread enters the new namespace.
  static absl::StatusOr<std::unique_ptr<NetworkNamespace>> Create();
  static absl::StatusOr<std::unique_ptr<NetworkNamespace>> Current();
  ~NetworkNamespace();
  NetworkNamespace(const NetworkNamespace&) = delete;
  NetworkNamespace& operator=(const NetworkNamespace&) = delete;

  // The sockets and processes that the calling thread creates from now on belong to it.
  absl::Status Enter() const;
  int descriptor() const { return descriptor_; }

 private:
  explicit NetworkNamespace(int descriptor) : descriptor_(descriptor) {}

  const int descriptor_;
};

// Creates the directory and mounts a tmpfs of this size on it. Only in an isolated child.
absl::Status MountMemoryDisk(const std::string& path, uint64_t bytes);
absl::Status ResizeMemoryDisk(const std::string& path, uint64_t bytes);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_SANDBOX_H_
