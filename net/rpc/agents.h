// How many agents a server is connected to, apart from the places of servers (places.h): agents
// have a number of their own, and however many come, no server loses a connection for them.
#ifndef KONSUL_NET_RPC_AGENTS_H_
#define KONSUL_NET_RPC_AGENTS_H_

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "net/rpc/connection.h"

namespace konsul::rpc {

// When all places are taken, the host that has the most of them gives one to a host that has fewer;
// whoever finds nobody like that has to try another server. Fibers of the server's scheduler only;
// never suspends.
class Agents {
 public:
  void SetMost(size_t most) { most_ = most; }
  // ResourceExhausted when there is no place for one more of this host.
  absl::Status Check(const std::string& host) const;
  // Closes the oldest of another host when there is no place left.
  void Add(Connection& connection);
  void Remove(const Connection& connection);

 private:
  size_t most_ = 0;
  size_t held_ = 0;
  std::map<std::string, std::vector<Connection*>> by_host_;  // the oldest first
  std::set<std::pair<ptrdiff_t, std::string>> ranking_;      // negative count and host
};

}  // namespace konsul::rpc

#endif  // KONSUL_NET_RPC_AGENTS_H_
