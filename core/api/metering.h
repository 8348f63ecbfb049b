// Counts requests, and notes which keys, services and tokens are in use
// (docs/reference/api/metering.md). A runtime of core/tenancy/quota implements it, and outlives
// every request. Fibers of the node's scheduler only; nothing suspends.
#ifndef KONSUL_CORE_API_METERING_H_
#define KONSUL_CORE_API_METERING_H_

#include <cstdint>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/node.h"

namespace konsul::api {

struct Limiter;

// On a forwarded read that another server may have billed already.
inline constexpr absl::string_view kRepeatedHeader = "Konsul-Repeated";

class Metering {
 public:
  // The hash of a key, folder, service or token.
  using Item = uint64_t;

  virtual ~Metering() = default;

  // An admitted request. `status` is 0 after an error. `payer` may be null. Appends what the
  // request uses to `items`, if given, so that a stream can call Use for as long as it is open.
  virtual void Count(const Endpoint& endpoint, const Call& call, int status, const Limiter* payer,
                     std::vector<Item>* items) = 0;
  virtual void Use(Item item) = 0;
  // For handlers whose path does not name what they read. `node` is that of the namespace.
  virtual void UseKey(const Node& node, absl::string_view key, bool prefix) = 0;
  virtual void UseService(const Node& node, absl::string_view name) = 0;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_METERING_H_
