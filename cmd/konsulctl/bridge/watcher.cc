#include "cmd/konsulctl/bridge/watcher.h"

#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <memory>
#include <utility>

#include "absl/strings/ascii.h"
#include "cmd/konsulctl/json.h"
#include "core/base/hash.h"
#include "core/base/status.h"

namespace konsul::ctl::bridge {
namespace {

namespace json = boost::json;
using record::JsonView;

// A hash of each node's rows in a list, whatever their order.
using Digests = std::map<std::string, uint64_t>;

absl::Status AddRows(const Side& side, const json::value& rows, Digests& digests) {
  if (!rows.is_array()) return side.Named(NotUnderstood());
  for (const json::value& row : rows.get_array())
    digests[absl::AsciiStrToLower(JsonView(row)["Node"].TextView())] += HashContent(serialize(row));
  return absl::OkStatus();
}

absl::StatusOr<Digests> AwaitRows(Side& side, client::Follower& follower, const char* path) {
  KONSUL_ASSIGN_OR_RETURN(const json::value rows, side.Await(follower, path));
  Digests digests;
  KONSUL_RETURN_IF_ERROR(AddRows(side, rows, digests));
  return digests;
}

// The last time that all instances were listed.
struct Listing {
  uint64_t index = 0;
  Instant expires = Instant::Past();
  Duration effort{};
};

// No list has the instances of all services, and that of their names does not say which changed.
absl::StatusOr<Digests> AwaitInstances(Side& side, client::Follower& follower, Listing& last) {
  constexpr int kRestPerEffort = 3;
  const env::Env& env = side.api().env();
  KONSUL_RETURN_IF_ERROR(env.Sleep(kRestPerEffort * std::exchange(last.effort, {})));
  json::value names;
  do {
    KONSUL_ASSIGN_OR_RETURN(names, side.Await(follower, "/v1/catalog/services"));
  } while (follower.index() == last.index && env.clock.Now() < last.expires);
  const Instant began = env.clock.Now();
  Digests digests;
  for (const auto& [name, tags] : JsonView(names).Members()) {
    const absl::StatusOr<json::value> rows = side.Get("/v1/catalog/service/" + name);
    if (absl::IsFailedPrecondition(rows.status())) continue;  // its name is not a valid path
    KONSUL_RETURN_IF_ERROR(rows.status());
    KONSUL_RETURN_IF_ERROR(AddRows(side, *rows, digests));
  }
  last = {follower.index(), env.After(1min), env.clock.Now() - began};
  return digests;
}

}  // namespace

Watcher::Watcher(const std::vector<Side*>& sides)
    : clock_(sides.front()->api().env().clock),
      began_(clock_.Now()),
      changed_(sides.front()->api().env().scheduler),
      fibers_(sides.front()->api().env().scheduler) {
  for (const Side* original : sides) {
    for (const List list : {List::kNodes, List::kChecks, List::kServices}) {
      ++lists_missing_;
      fibers_.Spawn("watch", [this, list, origin = original->origin(),
                              api = original->api().Clone(), &latest = results_.emplace_back()] {
        Side side(origin, *api);
        Watch(side, list, latest);
      });
    }
  }
}

void Watcher::Watch(Side& side, List list, absl::Status& latest) {
  // A connection that has gone silent is noticed only after the wait.
  client::Follower follower(side.api().env(), {.wait = 10s, .interval = 50ms});
  const char* const path = list == List::kNodes ? "/v1/catalog/nodes" : "/v1/health/state/any";
  Digests known;
  Listing last;
  bool is_first = true;
  while (!side.api().env().scheduler.cancelled()) {
    absl::StatusOr<Digests> now = list == List::kServices ? AwaitInstances(side, follower, last)
                                                          : AwaitRows(side, follower, path);
    latest = now.status();
    if (!now.ok()) {
      follower.Fail();
      last = {};
      changed_.WakeAll();
      continue;
    }
    for (const auto& [name, digest] : *now) {
      const auto before = known.extract(name);
      if (before.empty() || before.mapped() != digest) Note(name);
    }
    for (const auto& [removed, digest] : known) Note(removed);
    known = *std::move(now);
    if (std::exchange(is_first, false)) --lists_missing_;
  }
}

absl::Status Watcher::Await(Instant deadline) {
  absl::Status status = queue_.empty() ? changed_.Wait(deadline) : absl::OkStatus();
  if (absl::IsDeadlineExceeded(status)) status = absl::OkStatus();
  for (const absl::Status& result : results_) status.Update(result);
  return status;
}

std::optional<std::string> Watcher::Take() {
  if (queue_.empty()) return std::nullopt;
  std::string name = std::move(queue_.front().first);
  queue_.pop_front();
  queued_.erase(name);
  return name;
}

Duration Watcher::Lag() const {
  if (lists_missing_ > 0) return std::max<Duration>(clock_.Now() - began_, 1s);
  return queue_.empty() ? Duration::zero() : clock_.Now() - queue_.front().second;
}

void Watcher::Note(const std::string& name) {
  if (queued_.insert(name).second) queue_.emplace_back(name, clock_.Now());
  changed_.WakeAll();
}

}  // namespace konsul::ctl::bridge
