// A server's API with everything that subscribes to it: DNS on the server, and a client agent's
// cache and DNS. The link between them is counted and can fail. All in memory, on one scheduler.
#ifndef KONSUL_TESTS_SUPPORT_NET_DNS_SUBSCRIBERS_H_
#define KONSUL_TESTS_SUPPORT_NET_DNS_SUBSCRIBERS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/acl/feature.h"
#include "core/acl/resolver.h"
#include "core/acl/runtime.h"
#include "core/api/runtimes.h"
#include "core/base/status.h"
#include "core/catalog/node.h"
#include "core/catalog/views.h"
#include "core/client/protocol.h"
#include "core/dns/zone.h"
#include "core/http/await.h"
#include "core/http/uri.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "gtest/gtest.h"
#include "net/forward/cache.h"
#include "tests/support/core/dns/show.h"
#include "tests/support/net/api/routes.h"

namespace konsul::dns {

class SubscribersTest : public net_api::RoutesTest {
 protected:
  struct Cost {
    uint64_t rows = 0, bytes = 0, instances = 0;
  };

  SubscribersTest() {
    node_.options.acl = {.enabled = true, .default_deny = true, .initial_management = "root"};
    acl_runtimes_.Create(acl::Feature::kRuntime);
    Apply({state::EncodeCommand(state::RaiseLevel{state::kLevelMax})});
    consensus_.machine().RecordIn(changes_);
    request_headers_.Set("X-Consul-Token", "root");
    RestartViews();
    StartAgent({}, {});
  }
  ~SubscribersTest() override {
    OnFiber([&] {
      on_server_.reset();
      on_agent_.reset();
      cache_.reset();
      view_runtimes_.reset();
    });
  }

  void OnFiber(const std::function<void()>& body) {
    bool ended = false;
    group_.Spawn("test", [&] {
      body();
      ended = true;
    });
    scheduler_.Run(clock_.Now());
    for (int i = 0; i < 20 && !ended; ++i) Pass(1s);
    ASSERT_TRUE(ended);
  }
  void Pass(Duration time) { scheduler_.Run(clock_.now = clock_.now + time); }

  // As after a change of servers.
  void RestartViews(const catalog::Views::Options& options = {}) {
    OnFiber([&] { views_ = &view_runtimes_.emplace(node_).Add<catalog::Views>(options); });
  }
  void StartAgent(const Options& dns, const forward::Cache::Options& cache) {
    const http::Handler server = [this](const http::Request& each) { return Serve(each); };
    OnFiber([&] {
      on_agent_.reset();
      cache_.emplace(node_.env, std::bind_front(&SubscribersTest::OverLink, this), server, cache);
      on_server_.emplace(node_.env, dns, [this](const auto& each) { return Serve(Signed(each)); });
      on_agent_.emplace(node_.env, dns, [this](const http::Request& each) {
        return each.HasQuery("cached") ? cache_->Handle(Signed(each)) : Serve(Signed(each));
      });
    });
  }

  // In one transaction of the tables.
  void Apply(const std::vector<std::string>& commands) {
    std::vector<state::Committed> entries;
    for (const std::string& each : commands) {
      entries.push_back({consensus_.applied() + entries.size() + 1, each});
    }
    ASSERT_TRUE(consensus_.machine().Apply(entries).ok());
    scheduler_.Run(clock_.Now());
  }
  // The instance of "web" on node `number`, with one check.
  static std::string Instance(size_t number, const std::string& status = "passing") {
    const std::string node = absl::StrCat("n", 1000 + number);
    return state::EncodeCommand(catalog::Register{
        .node = {.name = node, .address = absl::StrCat("10.0.", number / 250, ".", number % 250)},
        .checks = {{.node = node, .id = "c", .status = status, .service_id = "web"}},
        .services = {{.node = node, .id = "web", .name = "web", .tags = {"v1"}, .port = 80}}});
  }
  void Fill(size_t instances) {
    std::vector<std::string> commands;
    for (size_t i = 0; i < instances; ++i) commands.push_back(Instance(i));
    Apply(commands);
  }

  http::Request Signed(http::Request request) const {
    request.headers.Set("X-Consul-Token", token_);
    return request;
  }
  // With the whole body.
  http::Response Serve(http::Request request) {
    if (old_server_) {
      std::erase_if(request.query,
                    [](const auto& each) { return each.key == subscription::kParameter; });
    }
    http::Response response = routes_.Handle(request);
    EXPECT_TRUE(http::GatherBody(node_.env, response, SIZE_MAX).ok() || scheduler_.cancelled());
    cost_.bytes += response.body.size();
    for (size_t at = 0; (at = response.body.find("\"Checks\":", at + 1)) != std::string::npos;) {
      ++cost_.instances;
    }
    deltas_ += subscription::IsDelta(response) ? 1 : 0;
    return response;
  }
  // As forward::ServerLink::Ask.
  absl::StatusOr<http::Response> OverLink(http::Request request, size_t body_max, Instant) {
    while (linked_) {
      http::Response response = Serve(request);
      if (response.body.size() > body_max) return absl::OutOfRangeError("too large");
      if (response.parked == nullptr) return response;
      request.parked = std::move(response.parked);
      request.parked->wakes->WaitIn(link_changed_);
      KONSUL_RETURN_IF_ERROR(http::AwaitWake(node_.env, *request.parked));
    }
    return absl::AbortedError("the connection ended");
  }
  void SetLinked(bool linked) {
    linked_ = linked;
    link_changed_.WakeAll();
    Pass(0s);
    Pass(1s);
  }

  http::Response Get(const http::Handler& handler, const std::string& target, bool gzip = false) {
    http::Request request = Signed({.target = target});
    if (gzip) request.headers.Set("Accept-Encoding", "gzip");
    EXPECT_TRUE(http::ParseTarget("GET", target, request.path, request.query).ok());
    http::Response response;
    OnFiber([&] { response = http::Await(node_.env, handler, request).value(); });
    return response;
  }
  http::Response FromServer(const std::string& target, bool gzip = false) {
    return Get([this](const auto& each) { return Serve(each); }, target, gzip);
  }
  http::Response FromCache(const std::string& target, bool gzip = false) {
    return Get([this](const auto& each) { return cache_->Handle(each); }, target, gzip);
  }
  std::string Resolve(Zone& zone, const std::string& question,
                      Transport transport = Transport::kTcp) {
    std::string answer;
    OnFiber([&] {
      answer = zone.Answer(*ReadQuery(dns::Ask(question)), transport, node_.env.After(2s)).value();
    });
    return Show(answer);
  }
  // Runs `body` against a server that has neither views nor subscriptions.
  void WithFullReads(const std::function<void()>& body) {
    node_.runtimes.At<catalog::Views>() = nullptr;
    const bool old = std::exchange(old_server_, true);
    body();
    old_server_ = old;
    node_.runtimes.At<catalog::Views>() = views_;
  }
  Cost CostOf(const std::function<void()>& body) {
    cost_ = {};
    const uint64_t rows = store_.rows_read();
    body();
    return {store_.rows_read() - rows, cost_.bytes, cost_.instances};
  }

  api::Runtimes acl_runtimes_{node_};
  std::string token_ = "root";  // of the subscribers
  bool old_server_ = false;
  size_t deltas_ = 0;
  std::optional<api::Runtimes> view_runtimes_;
  catalog::Views* views_ = nullptr;
  std::optional<forward::Cache> cache_;
  std::optional<Zone> on_server_, on_agent_;

 private:
  Cost cost_;
  bool linked_ = true;
  fiber::WaitList link_changed_{scheduler_};
};

}  // namespace konsul::dns

#endif  // KONSUL_TESTS_SUPPORT_NET_DNS_SUBSCRIBERS_H_
