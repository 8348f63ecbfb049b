#include "core/dns/directory.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::dns {
namespace {

// As a server tells of a service: piece by piece.
struct Instances : http::BodyStream {
  Instances(size_t count_in, size_t more_in) : count(count_in), more(more_in) {}
  absl::StatusOr<Step> Next(std::string& out) override {
    if (!answer_now) return Step::kWaits;
    if (told == count) {
      out += "]";
      return Step::kEnd;
    }
    absl::StrAppend(&out, told == 0 ? "[" : ",", R"({"Node":{"Node":"n","Address":"10.0.0.)",
                    told % 250, R"("},"Service":{"Service":"web","Port":)", told,
                    R"(,"Meta":{"x":")", std::string(more, 'x'), R"("}},"Checks":[]})");
    ++told;
    return Step::kMore;
  }
  const size_t count, more;
  size_t told = 0;
};

// An API whose every service is at one address, and has one index.
class DirectoryTest : public ::testing::Test, protected http::MemoryWorld {
 protected:
  using http::MemoryWorld::Run;

  struct Service {
    std::string address;
    uint64_t index = 1;
  };

  ~DirectoryTest() override { Stop(); }

  void Start(Directory::Options options) {
    Stop();
    group.Spawn("start", [&] {
      directory_.emplace(
          env, [this](const http::Request& request) { return Answer(request); }, options);
    });
    Run();
  }
  void Stop() {
    group.Spawn("stop", [&] { directory_.reset(); });
    Run();
  }

  http::Response Answer(const http::Request& request) {
    asked_.push_back(request.target);
    if (silent_) {
      http::Response waits;
      waits.parked = std::make_shared<http::Parked>();
      waits.parked->wakes = std::make_unique<fiber::Continuation>(scheduler);
      waits.parked->wakes->WaitIn(changed_);
      return waits;
    }
    if (down_) return http::Response::Text(500, "No cluster leader");
    if (request.path.ends_with("/execute")) {
      return http::Response::Json(
          200, absl::StrCat(R"({"Nodes":[{"Node":{"Node":"n","Address":")", query_address_,
                            R"("},"Service":{"Service":"db"}}],"DNS":{}})"));
    }
    const std::string name = request.path.substr(request.path.rfind('/') + 1);
    clock.now = clock.now + takes_;
    if (takes_ > 0s) ++services_[name].index;
    const auto found = services_.find(name);
    const Service service = found == services_.end() ? Service() : found->second;
    if (const auto index = request.Query("index"); index == absl::StrCat(service.index)) {
      http::Response waits;
      waits.parked = std::make_shared<http::Parked>();
      waits.parked->wakes = std::make_unique<fiber::Continuation>(scheduler);
      waits.parked->wakes->WaitIn(changed_);
      return waits;
    }
    if (large_.first > 0) {
      http::Response answer;
      answer.stream = std::make_shared<Instances>(large_.first, large_.second);
      answer.headers.Set("X-Consul-Index", "1");
      return answer;
    }
    http::Response answer = http::Response::Json(
        200, found == services_.end()
                 ? "[]"
                 : absl::StrCat(R"([{"Node":{"Node":"n","Address":")", service.address,
                                R"("},"Service":{"Service":")", name, R"("},"Checks":[]}])"));
    answer.headers.Set("X-Consul-Index", absl::StrCat(service.index));
    answer.headers.Set("Age", absl::StrCat(age_));
    return answer;
  }

  void Change(const std::string& name, const std::string& address) {
    services_[name] = {address, ++index_};
    changed_.WakeAll();
  }

  // The address, "none", or what went wrong.
  std::string Find(absl::string_view name, Duration wait = 1s) {
    std::string found = "still waits";
    group.Spawn("find", [&, name = std::string(name)] {
      const auto places = directory_->Find(Kind::kService, name, env.After(wait));
      found = !places.ok()         ? std::string(places.status().message())
              : *places == nullptr ? "none"
                                   : (*places)->all.front().node_address;
    });
    Run();
    if (found == "still waits") {
      clock.now = clock.now + wait;
      Run();
    }
    return found;
  }
  bool IsKnown(absl::string_view name) {
    return !absl::IsAborted(directory_->Find(Kind::kService, name, Instant::Past()).status());
  }

  fiber::WaitList changed_{scheduler};
  std::map<std::string, Service> services_;
  std::vector<std::string> asked_;
  std::string query_address_;  // of what every prepared query finds
  uint64_t index_ = 1;
  uint64_t age_ = 0;
  std::pair<size_t, size_t> large_;  // of the Instances that every service has then
  Duration takes_{};                 // for each answer; a service has changed by then
  bool down_ = false;
  bool silent_ = false;
  std::optional<Directory> directory_;
};

TEST_F(DirectoryTest, AsksAgainOnlyAfterAChange) {
  Start({});
  Change("web", "10.0.0.1");
  EXPECT_EQ(Find("web"), "10.0.0.1");
  const size_t asked = asked_.size();
  EXPECT_EQ(Find("WEB"), "10.0.0.1");
  EXPECT_TRUE(IsKnown("web"));
  EXPECT_EQ(asked_.size(), asked);
  Change("web", "10.0.0.2");
  EXPECT_FALSE(IsKnown("web"));
  EXPECT_EQ(Find("web"), "10.0.0.2");
  EXPECT_GT(asked_.size(), asked);
}

TEST_F(DirectoryTest, DoesNotKeepWhatIsNotThere) {
  Start({});
  EXPECT_EQ(Find("web"), "none");
  EXPECT_EQ(directory_->names(), 0U);
  Change("web", "10.0.0.1");
  EXPECT_EQ(Find("web"), "10.0.0.1");
  services_.erase("web");
  changed_.WakeAll();
  EXPECT_EQ(Find("web"), "none");
  EXPECT_EQ(directory_->names(), 0U);
}

TEST_F(DirectoryTest, FallsBackOnWhatWasTrue) {
  Start({.stale_max = 10s});
  Change("web", "10.0.0.1");
  EXPECT_EQ(Find("web"), "10.0.0.1");
  down_ = true;
  changed_.WakeAll();
  EXPECT_EQ(Find("web"), "10.0.0.1");
  EXPECT_EQ(Find("db"), "No cluster leader");
  down_ = false;
  silent_ = true;
  EXPECT_EQ(Find("web"), "10.0.0.1");
  clock.now = clock.now + 10s;
  EXPECT_NE(Find("web"), "10.0.0.1");
}

TEST_F(DirectoryTest, AsksForQueriesEachTimeAndFallsBackOnWhatWasTrue) {
  Start({});
  const auto find = [&](const char* name) {
    std::string found;
    group.Spawn("find", [&] {
      const auto places = directory_->Find(Kind::kQuery, name, env.After(1min));
      found = places.ok() ? (*places)->all.front().node_address : places.status().ToString();
    });
    Run();
    clock.now = clock.now + 1s;
    Run();
    return found;
  };
  query_address_ = "10.0.0.1";
  EXPECT_EQ(find("db"), "10.0.0.1");
  query_address_ = "10.0.0.2";
  EXPECT_EQ(find("db"), "10.0.0.2");
  EXPECT_EQ(asked_.size(), 2);
  EXPECT_EQ(asked_[0], asked_[1]) << "an agent's memory is not asked";
  down_ = true;
  EXPECT_EQ(find("db"), "10.0.0.2");
  EXPECT_EQ(find("other"), "UNAVAILABLE: No cluster leader");
  down_ = false;
  silent_ = true;
  EXPECT_EQ(find("db"), "10.0.0.2") << "soon";
}

TEST_F(DirectoryTest, RefusesWhatTheAgentRemembersForTooLong) {
  Start({.stale_max = 10s});
  Change("web", "10.0.0.1");
  age_ = 11;
  EXPECT_EQ(Find("web"), "what is known is too old, and no server answers");
}

TEST_F(DirectoryTest, AsksEachTimeWhereNothingMayBeStale) {
  Start({.allow_stale = false});
  Change("web", "10.0.0.1");
  EXPECT_EQ(Find("web"), "10.0.0.1");
  EXPECT_EQ(Find("web"), "10.0.0.1");
  EXPECT_EQ(asked_, std::vector<std::string>(2, "/v1/health/service/web?delta"));
  down_ = true;
  EXPECT_EQ(Find("web"), "No cluster leader");
}

TEST_F(DirectoryTest, OneNamespaceCannotFlushTheOthers) {
  Start({.names_max = 8});
  services_["web"] = {"10.0.0.1", 2};
  EXPECT_EQ(Find("web"), "10.0.0.1");
  group.Spawn("flood", [&] {
    for (int n = 0; n < 30; ++n) {
      services_[absl::StrCat(n)] = {"10.0.0.2", 2};
      EXPECT_TRUE(
          directory_->Find(Kind::kService, absl::StrCat(n), env.After(1s), "", "greedy").ok());
    }
  });
  Run();
  EXPECT_EQ(directory_->names(), 8U);
  EXPECT_TRUE(IsKnown("web"));
}

TEST_F(DirectoryTest, OneNamespaceLeavesLookupsToTheOthers) {
  Start({.lookups_max = 32});
  silent_ = true;
  for (const char* name_space : {"greedy", "team"}) {
    for (int n = 0; n < 40; ++n) {
      group.Spawn("find", [=, this] {
        EXPECT_FALSE(
            directory_->Find(Kind::kService, absl::StrCat(n), env.After(1s), "", name_space).ok());
      });
    }
    Run();
  }
  EXPECT_EQ(asked_.size(), 34U);
  clock.now = clock.now + 1s;
  Run();
}

TEST_F(DirectoryTest, ForgetsWhatNobodyAsksForFirst) {
  Start({.names_max = 2});
  for (const char* name : {"a", "b", "c"}) services_[name] = {"10.0.0.1", 2};
  EXPECT_EQ(Find("a"), "10.0.0.1");
  EXPECT_EQ(Find("b"), "10.0.0.1");
  EXPECT_EQ(Find("a"), "10.0.0.1");
  EXPECT_EQ(Find("c"), "10.0.0.1");
  EXPECT_TRUE(IsKnown("a"));
  EXPECT_FALSE(IsKnown("b"));
  EXPECT_EQ(directory_->names(), 2U);
}

// 64 MiB of JSON.
TEST_F(DirectoryTest, KeepsOfALargeServiceWhatDnsNeeds) {
  large_ = {4096, 16 << 10};
  Start({});
  EXPECT_EQ(Find("web"), "10.0.0.0");
  EXPECT_LT(directory_->bytes(), 8U << 20);
}

TEST_F(DirectoryTest, TellsInTimeWhatChangesFasterThanItIsRead) {
  Start({});
  Change("web", "10.0.0.1");
  takes_ = 600ms;
  EXPECT_EQ(Find("web", 2s), "10.0.0.1");
  EXPECT_EQ(asked_.size(), 2);
}

TEST_F(DirectoryTest, TakesSomeWhereThereIsNoRoomForAll) {
  large_ = {4096, 0};
  Start({.name_bytes_max = 256 << 10});
  EXPECT_NE(Find("web"), "none");
  std::vector<Place> all;
  group.Spawn("find",
              [&] { all = (*directory_->Find(Kind::kService, "web", env.After(1s)))->all; });
  Run();
  EXPECT_GT(all.size(), 200U);
  EXPECT_LT(all.size(), 2000U);
  const auto late =
      std::count_if(all.begin(), all.end(), [](const Place& place) { return place.port >= 2048; });
  EXPECT_NEAR(static_cast<double>(late) / static_cast<double>(all.size()), 0.5, 0.2);
}

TEST_F(DirectoryTest, LooksUpSoManyAtOnce) {
  Start({.lookups_max = 2});
  silent_ = true;
  std::deque<absl::Status> all;
  const auto find = [&](Kind kind, const char* name) {
    absl::Status& status = all.emplace_back();
    group.Spawn("find", [this, kind, name, &status] {
      status = directory_->Find(kind, name, env.After(1s)).status();
    });
    Run();
    return std::string(status.message());
  };
  const char* const kTooMany = "too many names are being looked up";
  EXPECT_EQ(find(Kind::kNodesAt, "10.0.0.1"), "");
  EXPECT_EQ(find(Kind::kServicesAt, "10.0.0.1"), "");
  EXPECT_EQ(find(Kind::kService, "c"), kTooMany);
  clock.now = clock.now + 1s;
  Run();
}

}  // namespace
}  // namespace konsul::dns
