#include "net/rpc/agents.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"

namespace konsul::rpc {

absl::Status Agents::Check(const std::string& host) const {
  if (held_ < most_) return absl::OkStatus();
  const auto own = by_host_.find(host);
  const ptrdiff_t with_this = (own == by_host_.end() ? 0 : std::ssize(own->second)) + 1;
  if (held_ > 0 && -ranking_.begin()->first > with_this) return absl::OkStatus();
  return absl::ResourceExhaustedError(
      absl::StrCat("too many agents (", most_, ") on this server; try another one"));
}

void Agents::Add(Connection& connection) {
  KONSUL_CHECK(Check(connection.peer().host).ok());
  if (held_ >= most_) {
    Connection& gone = *by_host_.at(ranking_.begin()->second).front();
    Remove(gone);
    gone.Close();
  }
  const std::string& host = connection.peer().host;
  std::vector<Connection*>& all = by_host_[host];
  ranking_.erase({-std::ssize(all), host});
  all.push_back(&connection);
  ranking_.emplace(-std::ssize(all), host);
  ++held_;
  KONSUL_CHECK(ranking_.size() == by_host_.size() && by_host_.size() <= held_);
}

void Agents::Remove(const Connection& connection) {
  const auto found = by_host_.find(connection.peer().host);
  if (found == by_host_.end()) return;
  auto& [host, all] = *found;
  ranking_.erase({-std::ssize(all), host});
  held_ -= std::erase(all, &connection);
  if (all.empty()) {
    by_host_.erase(found);
  } else {
    ranking_.emplace(-std::ssize(all), host);
  }
}

}  // namespace konsul::rpc
