// Observes and fails the calls that storage/lmdb makes to LMDB and the kernel. The linker redirects
// them (CMakeLists.txt); without a spy they pass unchanged.
#ifndef KONSUL_SIM_TRIALS_STORAGE_LMDB_SPY_H_
#define KONSUL_SIM_TRIALS_STORAGE_LMDB_SPY_H_

#include <lmdb.h>

#include <functional>

#include "absl/strings/string_view.h"

namespace konsul::sim::storage {

// Active on its thread while it lives. One at a time.
struct Spy {
  Spy();
  ~Spy();
  Spy(const Spy&) = delete;
  Spy& operator=(const Spy&) = delete;

  // Returns the error with which the call fails, or 0 to make it.
  std::function<int(absl::string_view function)> on_call;
  // The latest arguments.
  MDB_env* env = nullptr;
  const char* path = nullptr;  // valid during mdb_env_open
  size_t map_bytes = 0;
  MDB_assert_func* on_assert = nullptr;
};

}  // namespace konsul::sim::storage

#endif  // KONSUL_SIM_TRIALS_STORAGE_LMDB_SPY_H_
