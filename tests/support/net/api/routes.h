// The whole API on a fake cluster, asked request by request.
#ifndef KONSUL_TESTS_SUPPORT_NET_API_ROUTES_H_
#define KONSUL_TESTS_SUPPORT_NET_API_ROUTES_H_

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/agent/agent.h"
#include "core/agent/server_catalog.h"
#include "core/api/node.h"
#include "core/features/endpoints.h"
#include "core/http/uri.h"
#include "core/state/change_log.h"
#include "gtest/gtest.h"
#include "net/api/routes.h"
#include "sim/rig/rig.h"
#include "tests/support/net/api/fake_consensus.h"
#include "tests/support/net/api/fake_operator.h"
#include "tests/support/net/api/fake_process.h"
#include "tests/support/net/http/memory_stream.h"
#include "tests/support/storage/wal/memory_disk.h"

namespace konsul::net_api {

class StandingClock : public env::Clock {
 public:
  Instant Now() const override { return now; }
  WallTime WallNow() const override { return wall; }
  Instant now{1'000'000'000};
  WallTime wall{1'502'160'910'000'000'000};
};

// Every path with its methods, by RouteOf.
inline std::map<std::string, std::vector<std::string>> PathsOf(const Router& router) {
  std::map<std::string, std::vector<std::string>> paths;
  for (const api::Endpoint& endpoint : router.endpoints()) {
    paths[RouteOf(endpoint.path)].emplace_back(endpoint.method);
  }
  return paths;
}

class RoutesTest : public ::testing::Test {
 protected:
  RoutesTest() {
    node_.http_load = [] {
      return api::HttpLoad{
          .connections = 3, .parked = 2, .agents = 4, .accepted = 5, .requests = 7};
    };
  }

  // `ask` is "METHOD target".
  http::Response Ask(absl::string_view ask, std::string body = {}) {
    return AskOf(routes_, ask, std::move(body));
  }
  http::Response AskOf(const Routes& routes, absl::string_view ask, std::string body = {}) {
    const std::vector<std::string> parts = absl::StrSplit(ask, absl::MaxSplits(' ', 1));
    http::Request request;
    request.method = parts[0];
    request.target = parts[1];
    request.body = std::move(body);
    request.headers = request_headers_;
    request.agent = request_agent_;
    const absl::Status parsed =
        http::ParseTarget(request.method, request.target, request.path, request.query);
    EXPECT_TRUE(parsed.ok()) << parsed;
    http::Response response;
    bool answered = false;
    // What is asked in a test does not show in its metrics.
    node_.answers = {
        {"kvGet",
         {.method = "GET", .path = "/v1/kv/{key}", .times = {.count = 2, .sum = 3ms, .max = 2ms}}}};
    group_.Spawn("request", [&] {
      response = routes.Handle(request);
      answered = true;
    });
    scheduler_.Run(clock_.Now());
    EXPECT_TRUE(answered);
    EXPECT_EQ(store_.unfrozen_transactions(), 0);
    return response;
  }
  // The rest of it, if it is made while it is sent.
  std::string BodyOf(const http::Response& response,
                     std::function<void(const std::string&)> each_piece = nullptr) {
    std::string body = response.body;
    if (response.stream == nullptr) return body;
    group_.Spawn("body", [&] {
      auto step = http::BodyStream::Step::kMore;
      while (step == http::BodyStream::Step::kMore) {
        std::string piece;
        step = response.stream->Next(piece).value();
        if (each_piece) each_piece(piece);
        body += piece;
      }
    });
    scheduler_.Run(clock_.Now());
    return body;
  }

  // "200 true", "404": status and body.
  std::string Brief(absl::string_view ask, std::string body = {}) {
    const http::Response response = Ask(ask, std::move(body));
    return absl::StrCat(response.status, response.body.empty() ? "" : " ", response.body);
  }
  // Status, each header on a line, an empty line, body.
  std::string Full(absl::string_view ask, std::string body = {}) {
    const http::Response response = Ask(ask, std::move(body));
    std::string text = absl::StrCat(response.status, "\n");
    for (size_t i = 0; i < response.headers.size(); ++i) {
      absl::StrAppend(&text, response.headers[i].name, ": ", response.headers[i].value, "\n");
    }
    return absl::StrCat(text, "\n", response.body);
  }
  // X-Consul-Index alone.
  std::string IndexOf(absl::string_view ask) {
    return std::string(Ask(ask).headers.Get("X-Consul-Index").value_or("none"));
  }

  http::Headers request_headers_;  // of all that is asked
  std::string request_agent_;      // likewise
  fiber::StackPool pool_;
  fiber::Scheduler scheduler_{pool_};
  fiber::Group group_{scheduler_};
  StandingClock clock_;
  state::MemoryStore store_;
  FakeConsensus consensus_{scheduler_, store_};
  FakeOperator cluster_{scheduler_, store_};
  FakeProcess process_;
  http::MemoryNetwork network_{scheduler_};
  http::NoDisk disk_;
  env::SeededSecrets secrets_{env::Random(1)};
  state::WatchIndex& watches_ = consensus_.watches;
  state::ChangeLog& changes_ = consensus_.changes;
  sim::rig::Rig rig_{
      env::Env{clock_, network_, disk_, env::Random(1), secrets_, scheduler_, NullLogger()},
      {consensus_, cluster_, store_, watches_, changes_, process_},
      {.node = {.long_reads = {.most = 2, .piece_bytes = 64}},
       .catalog_index = true,
       .agent = &agent_}};
  api::Node& node_ = rig_.node;
  api::Runtimes& runtimes_ = rig_.runtimes;
  // Nobody runs it: it has what is registered, and tells nobody.
  wal::MemoryDisk agent_disk_;
  agent::ServerCatalog catalog_{node_};
  agent::Agent agent_{
      env::Env{clock_, network_, agent_disk_, env::Random(1), secrets_, scheduler_, NullLogger()},
      agent::Self{.node = "n1", .id = "", .meta = {}},
      catalog_,
      {}};
  Routes routes_{node_, features::AllEndpoints()};
};

}  // namespace konsul::net_api

#endif  // KONSUL_TESTS_SUPPORT_NET_API_ROUTES_H_
