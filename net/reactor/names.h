// Names of hosts, as the machine's own resolver knows them: /etc/hosts, DNS, whatever it is told to
// ask.
#ifndef KONSUL_NET_REACTOR_NAMES_H_
#define KONSUL_NET_REACTOR_NAMES_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/env/names.h"
#include "net/reactor/reactor.h"

namespace konsul::reactor {

// Blocks for as long as the resolver does, which may be half a minute. At least one address, IPv4
// first: servers listen there unless told otherwise. NotFound with the resolver's reason.
absl::StatusOr<std::vector<std::string>> FindAddresses(const std::string& host);
// The first of them.
absl::StatusOr<std::string> FindName(const std::string& host);

// Resolves with c-ares on the event loop, from /etc/hosts and /etc/resolv.conf as they are at that
// moment. Lookups are independent, so a silent name server delays only the names that need it.
// Fibers of the reactor's scheduler only.
class RealNames final : public env::Names {
 public:
  static constexpr size_t kOpenMax = 2048;  // pending lookups

  // `servers`, as "10.0.0.1:53,10.0.0.2:53", replace those of resolv.conf.
  explicit RealNames(Reactor& reactor, std::string servers = "")
      : reactor_(reactor), servers_(std::move(servers)) {}

  absl::StatusOr<std::vector<std::string>> Find(const std::string& host, Instant deadline) override;

 private:
  Reactor& reactor_;
  const std::string servers_;
  size_t open_ = 0;
};

}  // namespace konsul::reactor

#endif  // KONSUL_NET_REACTOR_NAMES_H_
