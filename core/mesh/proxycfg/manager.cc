// The life cycle of subscriptions. What goes into a snapshot is in proxy.cc.
#include "core/mesh/proxycfg/manager.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/http/uri.h"
#include "core/mesh/proxycfg/proxy.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/mesh/proxycfg/watch.h"

namespace konsul::proxycfg {
namespace {

constexpr size_t kUpstreamsMax = 1024;  // of a proxyless client
constexpr size_t kNameBytesMax = 512;
constexpr size_t kProblemsShown = 3;
constexpr size_t kPublishBatch = 32;  // per time slice

void PublishOutdated(Registry& registry) {
  for (size_t done = 1; !registry.outdated.empty(); ++done) {
    const auto found = registry.proxies.find(registry.outdated.front());
    registry.outdated.pop_front();
    if (found != registry.proxies.end()) found->second->Publish();
    if (done % kPublishBatch == 0 && !registry.fibers.scheduler().Yield().ok()) break;
  }
  KONSUL_CHECK(registry.publishing);
  registry.publishing = false;
}

void KeepIfEqual(const Json& previous, Json& now) {
  if (previous != now && previous != nullptr && now != nullptr && *previous == *now) now = previous;
}

bool SameUpstream(const Upstream& a, const Upstream& b) {
  return a.id == b.id && a.definition == b.definition && a.chain == b.chain;
}

}  // namespace

Proxy::Proxy(Registry& registry, Identity identity)
    : registry_(registry),
      identity_(std::move(identity)),
      number_(++registry.last_number),
      changed_(registry.fibers.scheduler()) {
  registry.proxies.emplace(number_, this);
}

void Proxy::OnChange(bool endpoints) {
  rebuild_ = rebuild_ || !endpoints;
  if (std::exchange(queued_, true)) return;
  registry_.outdated.push_back(number_);
  if (std::exchange(registry_.publishing, true)) return;
  registry_.fibers.Spawn("proxy-publish", [&registry = registry_] { PublishOutdated(registry); });
}

void Proxy::Publish() {
  KONSUL_CHECK(status_.ok(), "a proxy is configured after its end");
  queued_ = false;
  const bool rebuilds = std::exchange(rebuild_, false) || snapshot_ == nullptr;
  const absl::Status status = Contain(registry_.watches.logger(), "proxy configuration",
                                      [&] { rebuilds ? Rebuild() : ReplaceEndpoints(); });
  if (status.ok()) return;
  ReleaseUnused();  // so that End also leaves the watches that the failed attempt has joined
  End(status);
}

void Proxy::SetSnapshot(Snapshot snapshot) {
  if (snapshot_ != nullptr) {
    const Snapshot& old = *snapshot_;
    KeepIfEqual(old.service, snapshot.service);
    for (auto& [key, entry] : snapshot.entries) {
      if (const auto found = old.entries.find(key); found != old.entries.end()) {
        KeepIfEqual(found->second, entry);
      }
    }
    if (old.service == snapshot.service && old.roots == snapshot.roots &&
        old.default_allow == snapshot.default_allow && old.leaves == snapshot.leaves &&
        old.intentions == snapshot.intentions && old.instances == snapshot.instances &&
        old.gateways == snapshot.gateways && old.entries == snapshot.entries &&
        std::equal(old.upstreams.begin(), old.upstreams.end(), snapshot.upstreams.begin(),
                   snapshot.upstreams.end(), SameUpstream)) {
      return;
    }
  }
  snapshot_ = std::make_shared<const Snapshot>(std::move(snapshot));
  changed_.WakeAll();
}

Proxy::WatchPtr Proxy::Use(const Source& source) {
  WatchPtr watch = registry_.watches.Find(source, identity_.token);
  Keep(watch);
  return watch;
}

void Proxy::Keep(const WatchPtr& watch) {
  watch->Join(number_, *this);
  next_watches_.push_back(watch);
}

void Proxy::ReleaseUnused() {
  const auto by_id = [](const WatchPtr& a, const WatchPtr& b) { return a->id() < b->id(); };
  std::vector<WatchPtr> used = std::exchange(next_watches_, {});
  std::sort(used.begin(), used.end(), by_id);
  used.erase(std::unique(used.begin(), used.end()), used.end());
  for (const WatchPtr& watch : watches_) {
    if (!std::binary_search(used.begin(), used.end(), watch, by_id)) watch->Leave(number_, false);
  }
  watches_ = std::move(used);
}

void Proxy::End(absl::Status why) {
  if (!status_.ok()) return;
  status_ = std::move(why);
  // A subscriber that left by itself may be back soon.
  for (const WatchPtr& watch : watches_) watch->Leave(number_, absl::IsCancelled(status_));
  watches_.clear();
  feeds_.clear();
  routes_.clear();
  snapshot_.reset();
  registry_.proxies.erase(number_);
  changed_.WakeAll();
}

Subscription::Subscription(std::shared_ptr<Proxy> proxy) : proxy_(std::move(proxy)) {}
Subscription::~Subscription() { proxy_->End(absl::CancelledError("unsubscribed")); }

std::shared_ptr<const Snapshot> Subscription::snapshot() const { return proxy_->snapshot_; }
absl::Status Subscription::status() const { return proxy_->status_; }
fiber::WaitList& Subscription::changed() const { return proxy_->changed_; }

std::string Subscription::problem() const {
  std::string text;
  size_t count = 0;
  for (const std::shared_ptr<Watch>& watch : proxy_->watches_) {
    const std::string problem = watch->Problem();
    // A proxyless client need not be registered.
    if (problem.empty() ||
        (absl::StartsWith(problem, "GET /v1/agent/service/") && absl::IsNotFound(watch->error()))) {
      continue;
    }
    if (++count <= kProblemsShown) absl::StrAppend(&text, count > 1 ? "; " : "", problem);
  }
  if (count > kProblemsShown) absl::StrAppend(&text, "; and ", count - kProblemsShown, " more");
  return text;
}

absl::Status Subscription::AddUpstream(absl::string_view name) {
  auto& wanted = proxy_->wanted_;
  if (!proxy_->status_.ok() || wanted.contains(std::string(name))) return absl::OkStatus();
  const std::pair<std::string, std::string> parts =
      absl::StrSplit(name, absl::MaxSplits("?dc=", 1));
  if (!proxy_->identity_.proxyless || parts.first.empty() || name.size() > kNameBytesMax ||
      !http::IsPrintable(name) || absl::StrContains(parts.first, '?')) {
    return absl::InvalidArgumentError("an upstream is named SERVICE or SERVICE?dc=DATACENTER");
  }
  if (wanted.size() >= kUpstreamsMax) {
    return absl::ResourceExhaustedError(
        absl::StrCat("a client may have at most ", kUpstreamsMax, " upstreams"));
  }
  boost::json::object& definition = wanted[std::string(name)];
  definition["DestinationName"] = parts.first;
  if (!parts.second.empty()) definition["Datacenter"] = parts.second;
  proxy_->OnChange(false);
  return absl::OkStatus();
}

struct Manager::State {
  Registry registry;
  const size_t proxies_max;
  bool closed = false;
};

Manager::Manager(const env::Env& env, http::Handler ask, Options options)
    : state_(new State{{std::move(options.datacenter), std::move(options.domain),
                        Watches(env, std::move(ask), options.in_process),
                        fiber::Group(env.scheduler), options.ipv6},
                       options.proxies_max}) {}

Manager::~Manager() { Close(); }

absl::StatusOr<std::unique_ptr<Subscription>> Manager::Subscribe(const Identity& identity) {
  if (state_->closed) return absl::UnavailableError("the agent is shutting down");
  if (state_->registry.proxies.size() >= state_->proxies_max) {
    return absl::ResourceExhaustedError(
        absl::StrCat("this agent already serves ", state_->proxies_max, " proxies"));
  }
  if (identity.id.empty() && identity.service == nullptr && !identity.proxyless) {
    return absl::InvalidArgumentError("the proxy ID is empty");
  }
  if (!http::IsPrintable(identity.id) || !http::IsPrintable(identity.token)) {
    return absl::InvalidArgumentError("the proxy ID or token has a control character");
  }
  auto proxy = std::make_shared<Proxy>(state_->registry, identity);
  proxy->Publish();
  return std::make_unique<Subscription>(std::move(proxy));
}

void Manager::Close() {
  state_->closed = true;
  Registry& registry = state_->registry;
  while (!registry.proxies.empty()) {
    registry.proxies.begin()->second->End(absl::UnavailableError("the agent is shutting down"));
  }
  registry.fibers.Cancel();
  registry.fibers.Join();
  registry.watches.Close();
}

Manager::Stats Manager::stats() const {
  const Registry& registry = state_->registry;
  return {registry.proxies.size(), registry.watches.size(), registry.watches.failing()};
}

}  // namespace konsul::proxycfg
