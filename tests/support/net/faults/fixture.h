// A FaultyEnv on a simulated host, with an echo server on two other hosts.
#ifndef KONSUL_TESTS_SUPPORT_NET_FAULTS_FIXTURE_H_
#define KONSUL_TESTS_SUPPORT_NET_FAULTS_FIXTURE_H_

#include <functional>
#include <string>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/faults/faulty_env.h"
#include "sim/world.h"
#include "tests/support/sim/sim.h"

namespace konsul::faults {

// A request body. `fields` are JSON members, without braces.
inline std::string Body(absl::string_view kind, absl::string_view fields = "",
                        absl::string_view lease = "10m") {
  return absl::StrCat(R"({"Kind":")", kind, R"(","Lease":")", lease, "\"",
                      fields.empty() ? "" : ",", fields, "}");
}

// Matches a duration from `least` to a little more, for the simulator's own latencies.
inline auto About(Duration least, Duration slack = 20ms) {
  return testing::AllOf(testing::Ge(least), testing::Le(least + slack));
}

class FaultTest : public testing::Test {
 protected:
  const env::Endpoint kPeer{"10.0.0.2", 8300};
  const env::Endpoint kOtherPeer{"10.0.0.3", 8300};

  FaultTest() {
    for (const env::Endpoint& at : {kPeer, kOtherPeer}) {
      world_.AddHost(at.host).Start([at](env::Env env) { sim::Echo(env, at); });
    }
    world_.RunFor(1s);
  }

  // Runs `body` on a fiber with the faulty environment.
  void Run(const std::function<void(const env::Env&)>& body) {
    host_.Start([&](env::Env plain) {
      FaultyEnv faulty(plain);
      faulty_ = &faulty;
      body(faulty.env());
    });
    ASSERT_TRUE(world_.RunUntilTrue([&] { return !host_.running(); }, 24h));
  }

  Entry Put(absl::string_view id, absl::string_view body) {
    const absl::StatusOr<Entry> entry = faulty_->Put(id, body);
    EXPECT_TRUE(entry.ok()) << entry.status();
    return entry.value_or(Entry());
  }
  // Returns the final count.
  uint64_t Remove(absl::string_view id) { return faulty_->Remove(id).value().count; }

  // How much true time `action` takes.
  Duration Time(const std::function<void()>& action) {
    const sim::Time begin = world_.now();
    action();
    return Duration(world_.now().ns - begin.ns);
  }

  sim::World world_{1};
  sim::Host& host_ = world_.AddHost("10.0.0.1");
  FaultyEnv* faulty_ = nullptr;
};

}  // namespace konsul::faults

#endif  // KONSUL_TESTS_SUPPORT_NET_FAULTS_FIXTURE_H_
