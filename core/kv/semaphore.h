// Gives a semaphore's former holder time to stop before its slot is taken.
//
// Clients implement Consul's semaphore with a list of holders in one key, which no lock delay
// protects. A holder that is cut off can notice that only after its session has ended.
#ifndef KONSUL_CORE_KV_SEMAPHORE_H_
#define KONSUL_CORE_KV_SEMAPHORE_H_

#include <cstdint>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/api/node.h"

namespace konsul::kv {

// Consul's clients mark the keys of a semaphore with these flags.
inline constexpr uint64_t kSemaphoreFlags = 0xe0f69a2baa414de0;

// Call before writing `value` with kSemaphoreFlags. If the value drops a holder whose session has
// just ended, it suspends until that session's lock delay is over. Fails as a read does.
absl::Status AwaitFormerHolders(api::Node& node, absl::string_view key, absl::string_view value);

}  // namespace konsul::kv

#endif  // KONSUL_CORE_KV_SEMAPHORE_H_
