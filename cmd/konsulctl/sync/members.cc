#include "cmd/konsulctl/sync/members.h"

#include <algorithm>
#include <deque>
#include <map>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"

namespace konsul::ctl::sync {
namespace {

constexpr size_t kAddressesMax = 1024;

bool IsDown(const absl::Status& status) {
  return absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status) ||
         absl::IsNotFound(status);
}

bool IsHostName(const std::string& host) {
  return host.find(':') == std::string::npos &&
         host.find_first_not_of("0123456789.") != std::string::npos;
}

class Survey {
 public:
  Survey(const env::Endpoint& seed, const std::set<env::Endpoint>& known)
      : seed_(seed), known_(known) {}

  absl::Status Crawl(DescribeAt describe) {
    std::set<env::Endpoint> seen = known_;
    seen.erase(seed_);
    std::deque<env::Endpoint> queue(seen.begin(), seen.end());
    seen.insert(seed_);
    for (queue.push_front(seed_); !queue.empty(); queue.pop_front()) {
      const absl::StatusOr<protocols::Description> server = Visit(queue.front(), describe);
      if (absl::IsCancelled(server.status())) return server.status();
      if (!server.ok()) {
        failures_[queue.front()] = Annotate(server.status(), queue.front().ToString());
        continue;
      }
      Record(queue.front(), *server);
      for (const env::Endpoint& peer : server->peers) {
        if (seen.insert(peer).second) queue.push_back(peer);
      }
      if (seen.size() > kAddressesMax) return absl::OutOfRangeError("more than 1,024 members");
    }
    return absl::OkStatus();
  }

  absl::StatusOr<Members> Conclude(bool prune) const {
    Members members = {.addresses = advertised_};
    for (const auto& [id, addresses] : servers_) {
      members.addresses.insert(std::ranges::max(
          addresses, {}, [this](const env::Endpoint& each) { return Preference(each); }));
    }
    if (members.addresses.empty()) return Failure();
    size_t found = members.addresses.size();
    std::vector<absl::string_view> guesses;
    for (const auto& [address, status] : failures_) {
      const bool is_member = known_.contains(address) || advertised_.contains(address);
      if (!is_member && address != seed_) {
        guesses.push_back(status.message());
      } else if (IsDown(status)) {
        members.warnings.emplace_back(status.message());
      } else {
        members.incomplete.Update(status);
      }
      const bool stays = !prune || !IsDown(status) || listed_.contains(address);
      if (!known_.contains(address) || !stays) continue;
      members.addresses.insert(address);
      // The others may not have noticed its failure yet.
      if (listed_.contains(address)) ++found;
    }
    if (found < running_) members.incomplete.Update(Missing(found, guesses));
    return members;
  }

 private:
  // The address from which a replica connects may be that of another database.
  absl::StatusOr<protocols::Description> Visit(const env::Endpoint& address, DescribeAt describe) {
    KONSUL_ASSIGN_OR_RETURN(protocols::Description server, describe(address));
    if (cluster_.empty()) cluster_ = server.cluster;
    if (server.cluster == cluster_ || known_.contains(address)) return server;
    return absl::FailedPreconditionError("this server belongs to another cluster");
  }

  void Record(const env::Endpoint& address, const protocols::Description& server) {
    listed_.insert(server.peers.begin(), server.peers.end());
    if (!server.is_member) return;
    running_ = std::max(running_, server.running);
    if (!server.id.empty()) {
      servers_[server.id].push_back(address);
    } else if (server.peers.empty()) {
      servers_[""].push_back(address);  // a server outside any cluster
    } else {
      advertised_.insert(server.peers.begin(), server.peers.end());
    }
  }

  // Among the addresses of one server. A seed that nobody lists may be a pooler, or an alias that
  // moves at a failover. A registered address stays, and a name is what certificates contain.
  std::tuple<bool, bool, bool> Preference(const env::Endpoint& address) const {
    return {address != seed_ || listed_.contains(address), known_.contains(address),
            IsHostName(address.host)};
  }

  absl::Status Failure() const {
    if (failures_.contains(seed_)) return failures_.at(seed_);
    return failures_.empty() ? absl::UnavailableError("no members") : failures_.begin()->second;
  }

  absl::Status Missing(size_t found, const std::vector<absl::string_view>& guesses) const {
    return absl::UnavailableError(
        absl::StrCat("only ", found, " of at least ", running_, " running members were found",
                     guesses.empty() ? "" : absl::StrCat(" (", absl::StrJoin(guesses, "; "), ")"),
                     ". Run this command once with the address of each missing member"));
  }

  const env::Endpoint& seed_;
  const std::set<env::Endpoint>& known_;
  std::string cluster_;
  std::map<std::string, std::vector<env::Endpoint>> servers_;  // by ID
  std::set<env::Endpoint> listed_;
  std::set<env::Endpoint> advertised_;  // by servers that list all members
  std::map<env::Endpoint, absl::Status> failures_;
  size_t running_ = 0;  // Description::running
};

}  // namespace

absl::StatusOr<Members> FindMembers(const env::Endpoint& seed, const std::set<env::Endpoint>& known,
                                    bool prune, DescribeAt describe) {
  Survey survey(seed, known);
  KONSUL_RETURN_IF_ERROR(survey.Crawl(describe));
  return survey.Conclude(prune);
}

}  // namespace konsul::ctl::sync
