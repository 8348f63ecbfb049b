// Looks up the host names and cloud queries of retry_join or retry_join_wan, each in its own fiber,
// so that one that fails or hangs does not hold up the others.
#ifndef KONSUL_CMD_KONSUL_SERVER_SEARCH_H_
#define KONSUL_CMD_KONSUL_SERVER_SEARCH_H_

#include <functional>
#include <string>
#include <vector>

#include "cmd/cloud/query.h"
#include "cmd/cloud/web.h"
#include "cmd/node/node.h"
#include "core/env/names.h"
#include "core/fiber/scheduler.h"

namespace konsul::agent {

// Must be destroyed on a fiber, after the callers of Finder's function have ended.
class ServerSearch {
 public:
  struct Entries {
    std::vector<env::Endpoint> hosts;  // by address or name
    std::vector<cloud::Query> clouds;
    uint16_t cloud_port = 0;
    std::vector<env::Endpoint> own = {};  // this node's addresses, which are left out
  };

  // `web` and `names` outlive it.
  ServerSearch(const cloud::Web& web, env::Names& names, const Entries& entries);

  // Null if there is nothing to look up. The function suspends, and returns the latest addresses of
  // every entry. It fails if there are none and an entry has failed; other failures are logged.
  node::FindServers Finder();

 private:
  struct Source {
    std::string name;
    uint16_t port;
    std::function<absl::StatusOr<std::vector<std::string>>(Instant deadline)> find;
    std::vector<env::Endpoint> found = {};  // by the last successful lookup
    absl::Status status = {};
    bool pending = false;
  };

  absl::StatusOr<std::vector<env::Endpoint>> Find(Instant deadline);
  void LookUp(Source& source, Instant deadline);
  std::vector<env::Endpoint> Found() const;

  const env::Env env_;
  const std::vector<env::Endpoint> own_;
  bool has_numeric_ = false;  // whether the caller has addresses that need no lookup
  std::vector<Source> sources_;
  std::string logged_;
  fiber::WaitList finished_;
  fiber::Group lookups_;
};

}  // namespace konsul::agent

#endif  // KONSUL_CMD_KONSUL_SERVER_SEARCH_H_
