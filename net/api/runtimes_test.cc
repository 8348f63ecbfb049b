// The lifecycle of feature runtimes (core/api/runtimes.h).
#include "core/features/runtimes.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/acl/runtime.h"
#include "core/browse/summaries.h"
#include "core/catalog/secondary_index.h"
#include "core/cluster/collector.h"
#include "core/server/no_server.h"
#include "core/state/no_tables.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::runtimes_test {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

struct ProbeSettings {
  std::vector<std::string>* log = nullptr;
  std::string failing;  // the names of the probes whose Reload fails
};

template <char kName>
class Probe final : public api::Runtime {
 public:
  static constexpr bool kServesFilteredReads = kName == 'a';

  Probe(api::Node& node, const ProbeSettings& settings) : node_(node), log_(*settings.log) {
    Log("new");
  }
  ~Probe() override {
    EXPECT_EQ(node_.Find<Probe>(), nullptr);
    Log("delete");
  }
  absl::Status Reload(const api::RuntimeSettings& settings) override {
    Log("reload");
    const bool fails = settings.Get<ProbeSettings>().failing.find(kName) != std::string::npos;
    return fails ? absl::InvalidArgumentError(name_) : absl::OkStatus();
  }
  void Start(fiber::Group&) override { Log("start"); }
  void Drain(Instant) override { Log("drain"); }
  void Stop() override { Log("stop"); }
  void AppendMetrics(std::vector<api::Reading>& readings) override {
    readings.push_back({kName == 'c' ? "probes" : "probes_total", "", {{"name", name_}}, 1});
  }

 private:
  void Log(const std::string& event) { log_.push_back(event + " " + name_); }

  api::Node& node_;
  std::vector<std::string>& log_;
  const std::string name_{kName};
};

template <char kName>
void AddProbe(api::Runtimes& runtimes) {
  runtimes.Add<Probe<kName>>(runtimes.settings().Get<ProbeSettings>());
}

class RuntimesTest : public ::testing::Test, env::Clock {
 protected:
  Instant Now() const override { return {}; }
  WallTime WallNow() const override { return {}; }

  void Create(api::Node& node) {
    api::RuntimeSettings settings;
    settings.Set(ProbeSettings{.log = &log_});
    runtimes_.emplace(node, settings);
    runtimes_->Create({api::kOnServers | api::kInNamespaces, &AddProbe<'b'>});
    runtimes_->Create(api::Feature::kRuntime);
    runtimes_->Create({api::kOnServers | api::kOnClientAgents, &AddProbe<'a'>});
    runtimes_->Create({api::kOnServers, &AddProbe<'c'>});
  }
  std::vector<std::string> TakeLog() { return std::exchange(log_, {}); }

  fiber::StackPool stacks_;
  fiber::Scheduler scheduler_{stacks_};
  fiber::Group fibers_{scheduler_};
  http::MemoryNetwork network_{scheduler_};
  http::NoDisk disk_;
  env::SeededSecrets secrets_{env::Random(1)};
  const env::Env env_{*this, network_, disk_, env::Random(1), secrets_, scheduler_, NullLogger()};
  server::NoServer no_server_{raft::Member{}};
  state::NoTables tables_;
  state::WatchIndex watches_{scheduler_};
  state::ChangeLog changes_{scheduler_, {}};
  api::NoProcess process_;
  const api::Node::Parts parts_{no_server_, no_server_, tables_, watches_, changes_, process_};
  api::Node server_{env_, parts_, {}};
  api::Node agent_{env_, parts_, {.server = false}};
  api::Node space_{server_, parts_, "team", 7};
  std::vector<std::string> log_;
  std::optional<api::Runtimes> runtimes_;
};

TEST_F(RuntimesTest, StartInOrderAndStopInReverse) {
  Create(server_);
  EXPECT_THAT(TakeLog(), ElementsAre("new b", "new a", "new c"));
  runtimes_->Start(fibers_);
  EXPECT_THAT(TakeLog(), ElementsAre("start b", "start a", "start c"));
  runtimes_->Drain(Instant::Never());
  EXPECT_THAT(TakeLog(), ElementsAre("drain c", "drain a", "drain b"));
  runtimes_->Stop();
  EXPECT_THAT(TakeLog(), ElementsAre("stop c", "stop a", "stop b"));
  EXPECT_NE(server_.Find<Probe<'a'>>(), nullptr);
  runtimes_.reset();
  EXPECT_THAT(TakeLog(), ElementsAre("delete c", "delete a", "delete b"));
  EXPECT_THAT(server_.metrics, IsEmpty());
}

TEST_F(RuntimesTest, AllStopBeforeAnyIsDestroyedEvenWithoutAStart) {
  Create(server_);
  TakeLog();
  runtimes_.reset();
  EXPECT_THAT(TakeLog(),
              ElementsAre("stop c", "stop a", "stop b", "delete c", "delete a", "delete b"));
}

TEST_F(RuntimesTest, EachRoleGetsItsOwn) {
  Create(agent_);
  EXPECT_THAT(TakeLog(), ElementsAre("new a"));
  Create(space_);
  EXPECT_THAT(TakeLog(), ElementsAre("stop a", "delete a", "new b"));
  EXPECT_EQ(&space_.Get<Probe<'b'>>(), space_.Find<Probe<'b'>>());
  EXPECT_EQ(server_.Find<Probe<'b'>>(), nullptr);
}

TEST_F(RuntimesTest, OtherNodesInheritNoneUnlessItServesFilteredReads) {
  Create(server_);
  EXPECT_EQ(space_.Find<Probe<'a'>>(), nullptr);
  api::Node filtered(server_, parts_, server_.name_space, server_.scope);
  filtered.unfiltered = &server_;
  EXPECT_EQ(filtered.Find<Probe<'a'>>(), &server_.Get<Probe<'a'>>());
  EXPECT_EQ(filtered.Find<Probe<'b'>>(), nullptr);
}

TEST_F(RuntimesTest, ReloadReachesAllAndReturnsTheFirstError) {
  Create(server_);
  TakeLog();
  api::RuntimeSettings settings;
  settings.Set(ProbeSettings{.failing = "ac"});
  EXPECT_EQ(runtimes_->Reload(settings), absl::InvalidArgumentError("a"));
  EXPECT_THAT(TakeLog(), ElementsAre("reload b", "reload a", "reload c"));
  EXPECT_EQ(runtimes_->Reload({}), absl::OkStatus());
}

TEST_F(RuntimesTest, MetricsAreCollectedInOrder) {
  Create(server_);
  cluster::Collector collector(Now());
  ASSERT_TRUE(collector.AppendReadings(server_).ok());
  const std::vector<cluster::Metric> metrics = collector.Take();
  ASSERT_EQ(metrics.size(), 2u);
  EXPECT_EQ(metrics[0].type, cluster::MetricType::kCounter);
  ASSERT_EQ(metrics[0].samples.size(), 2u);
  EXPECT_EQ(metrics[0].samples[0].labels[0].second, "b");
  EXPECT_EQ(metrics[0].samples[1].labels[0].second, "a");
  EXPECT_EQ(metrics[1].type, cluster::MetricType::kGauge);
}

TEST_F(RuntimesTest, FeaturesSetAndClearThePointersOfThePipeline) {
  server_.options.acl.enabled = true;
  const auto pointers = [&] {
    return std::vector<bool>{server_.access != nullptr, server_.replication != nullptr,
                             server_.admission != nullptr, server_.metering != nullptr,
                             server_.segments != nullptr};
  };
  features::CreateRuntimes(runtimes_.emplace(server_));
  EXPECT_EQ(pointers(), std::vector<bool>(5, true));
  features::CreateRuntimes(runtimes_.emplace(space_));
  EXPECT_EQ(pointers(), std::vector<bool>(5, false));
  EXPECT_NE(space_.Find<catalog::SecondaryIndex>(), nullptr);
  EXPECT_EQ(space_.Find<acl::Runtime>(), nullptr);
  features::CreateRuntimes(runtimes_.emplace(agent_));
  EXPECT_NE(agent_.Find<acl::Runtime>(), nullptr);
  EXPECT_EQ(agent_.Find<browse::Summaries>(), nullptr);
}

}  // namespace
}  // namespace konsul::runtimes_test
