// Request bodies, leases, and disk faults.
#include "net/faults/faulty_env.h"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "tests/support/net/faults/fixture.h"

namespace konsul::faults {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST(SpecTest, ErrorsNameTheFieldAndItsValidValues) {
  const auto peers = [](size_t count) {
    return absl::StrCat(R"("Send":true,"Peers":[)",
                        absl::StrJoin(std::vector<std::string>(count, R"("10.0.0.1:1")"), ","),
                        "]");
  };
  const auto path = [](size_t size) { return R"("Path":")" + std::string(size, 'a') + "\""; };
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"", "no JSON"},
      {"[]", "not a JSON object"},
      {"{}", R"("Kind" is ""; use one of disk-error,)"},
      {R"({"Kind":5})", R"("Kind" is not a string)"},
      {R"({"Kind":"clock"})", R"("Lease" must be a duration from 100ms to 10m0s)"},
      {Body("clock", "", "99ms"), R"("Lease" must be)"},
      {Body("clock", "", "10m1ns"), R"("Lease" must be)"},
      {Body("clock", "", "soon"), "invalid duration"},
      {Body("clock", R"("Offset":"-87601h")"), R"("Offset" must be)"},
      {Body("clock", R"("DriftPPM":-500001)"), "from -500000 to 500000"},
      {Body("clock", R"("DriftPPM":"5")"), "whole number"},
      {Body("clock", R"("DriftPPM":0.5)"), "whole number"},
      {Body("slow", R"("Dealy":"1s")"), R"("Dealy"; a slow fault has Kind, Lease, Delay)"},
      {Body("slow"), R"("Delay" must be)"},
      {Body("pause", R"("Duration":"11m")"), R"("Duration" must be)"},
      {Body("kill", R"("Duration":"-1s")"), R"("Duration" must be)"},
      {Body("disk-error", R"("Errno":6)"), "5 (EIO) or 28 (ENOSPC)"},
      {Body("disk-error", R"("PPM":1000001)"), R"("PPM" must be)"},
      {Body("disk-error", R"("Methods":["sync"])"), R"(has "sync"; use fsync,)"},
      {Body("disk-error", R"("Path":"/var/lib/*")"), "relative to the data directory"},
      {Body("disk-error", path(kPathBytesMax + 1)), "at most 256 bytes"},
      {Body("stress"), R"("Workers" or "MemoryBytes")"},
      {Body("stress", R"("Workers":257)"), "from 0 to 256"},
      {Body("network", peers(0)), "1 to 1024 addresses"},
      {Body("network", peers(kPeersMax + 1)), "1 to 1024 addresses"},
      {Body("network", R"("Send":true,"Peers":["n1:8300"])"), "use IP:PORT"},
      {Body("network", R"("Send":true,"Peers":["10.0.0.1"])"), "use IP:PORT"},
      {Body("network", R"("Cut":true,"Peers":["10.0.0.1:1"])"), R"("Send" or "Receive")"}};
  for (const auto& [body, error] : cases) {
    const absl::Status status = ParseSpec(body).status();
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << body;
    EXPECT_THAT(status.message(), HasSubstr(error)) << body;
  }
  EXPECT_TRUE(ParseSpec(Body("network", peers(kPeersMax))).ok());
  EXPECT_TRUE(ParseSpec(Body("disk-error", path(kPathBytesMax), "100ms")).ok());
  std::string largest = Body("clock");
  largest.resize(kBodyBytesMax, ' ');
  EXPECT_TRUE(ParseSpec(largest).ok());
  EXPECT_TRUE(absl::IsOutOfRange(ParseSpec(largest + " ").status()));
}

TEST(SpecTest, SpellingsOfAnAddressAreEqual) {
  const auto parse = [](absl::string_view peers) {
    return ParseSpec(Body("network", absl::StrCat(R"("Reset":true,"Peers":)", peers))).value();
  };
  EXPECT_EQ(parse(R"(["[fd00::A]:1","10.0.0.1:1"])"), parse(R"(["10.0.0.1:1","[fd00:0::a]:1"])"));
}

using LeaseTest = FaultTest;

TEST_F(LeaseTest, RenewalExtendsTheLeaseAndKeepsTheCount) {
  Run([&](const env::Env& env) {
    const std::string body = Body("disk-error", "", "1s");
    EXPECT_EQ(Put("a", body).expires_in, 1s);
    for (uint64_t count = 1; count <= 3; ++count) {
      ASSERT_TRUE(env.Sleep(900ms).ok());
      EXPECT_FALSE(env.disk.Exists("f").ok());
      EXPECT_EQ(Put("a", body).count, count);
    }
    ASSERT_TRUE(env.Sleep(1s).ok());
    EXPECT_TRUE(env.disk.Exists("f").ok());
    EXPECT_THAT(faulty_->List(), ElementsAre(testing::FieldsAre("a", "disk-error", 3, false, 0s)));

    EXPECT_TRUE(Put("a", Body("disk-error", "", "2s")).active);
    EXPECT_FALSE(env.disk.Exists("f").ok());
    EXPECT_EQ(faulty_->List().size(), 1);
    EXPECT_EQ(Remove("a"), 4);
    EXPECT_TRUE(absl::IsNotFound(faulty_->Remove("a").status()));
    EXPECT_TRUE(faulty_->List().empty());
  });
}

TEST_F(LeaseTest, ARefusedRequestChangesNothing) {
  Run([&](const env::Env&) {
    Put("a", Body("clock", "", "1s"));
    for (const auto& [id, body] :
         std::vector<std::pair<std::string, std::string>>{{"a", Body("disk-stall")},
                                                          {"a", Body("clock", R"("Offset":"1s")")},
                                                          {"b", Body("clock", R"("Freeze":true)")},
                                                          {"b", Body("kill")}}) {
      EXPECT_TRUE(absl::IsFailedPrecondition(faulty_->Put(id, body).status())) << body;
    }
    for (const std::string& id : {std::string(), std::string("a\nb"), std::string(129, 'a')}) {
      EXPECT_TRUE(absl::IsInvalidArgument(faulty_->Put(id, Body("clock")).status()));
    }
    EXPECT_THAT(faulty_->List(), ElementsAre(testing::FieldsAre("a", "clock", 0, true, 1s)));
    Put(std::string(kIdBytesMax, 'a'), Body("clock"));
  });
}

TEST_F(LeaseTest, ActiveAndExpiredEntriesAreBounded) {
  Run([&](const env::Env& env) {
    for (const std::string round : {"old", "new"}) {
      for (size_t i = 0; i < kActiveMax; ++i) Put(absl::StrCat(round, i), Body("clock", "", "1s"));
      EXPECT_TRUE(absl::IsResourceExhausted(faulty_->Put("more", Body("clock")).status()));
      Put(round + "0", Body("clock", "", "1s"));
      ASSERT_TRUE(env.Sleep(1s).ok());
    }
    EXPECT_THAT(faulty_->List(),
                testing::AllOf(testing::SizeIs(kExpiredMax),
                               testing::Each(testing::Field(&Entry::id, HasSubstr("new")))));
  });
}

class DiskTest : public FaultTest {
 protected:
  // The calls that fail, on a file that was opened before the fault.
  std::string Failing(const env::Env& env, absl::string_view fields) {
    EXPECT_TRUE(env.disk.CreateDir("wal").ok());
    const auto file = env.disk.Open("wal/1.seg", env::OpenMode::kCreate).value();
    for (const char* path : {"wal/2.tmp", "wal/3.seg"}) {
      EXPECT_TRUE(env.disk.Open(path, env::OpenMode::kCreate).ok());
    }
    Put("f", Body("disk-error", fields));
    char byte = 0;
    const std::map<std::string, absl::Status> results = {
        {"allocate", file->Allocate(8)},
        {"write", file->WriteAt(0, "x")},
        {"read", file->ReadAt(0, {&byte, 1}).status()},
        {"size", file->Size().status()},
        {"sync", file->Sync()},
        {"truncate", file->Truncate(0)},
        {"open", env.disk.Open("wal/1.seg", env::OpenMode::kRead).status()},
        {"rename", env.disk.Rename("wal/2.tmp", "wal/2.seg")},
        {"remove", env.disk.Remove("wal/3.seg")},
        {"list", env.disk.List("wal").status()},
        {"exists", env.disk.Exists("wal/1.seg").status()},
        {"mkdir", env.disk.CreateDir("wal")},
        {"syncdir", env.disk.SyncDir("wal")}};
    std::vector<std::string> failed;
    for (const auto& [call, status] : results) {
      if (!status.ok()) failed.push_back(call);
    }
    EXPECT_EQ(Remove("f"), failed.size());
    return absl::StrJoin(failed, " ");
  }
};

TEST_F(DiskTest, MethodsAndPathSelectTheCalls) {
  Run([&](const env::Env& env) {
    EXPECT_EQ(Failing(env, R"("Methods":["fsync"])"), "allocate sync syncdir");
    EXPECT_EQ(Failing(env, R"("Methods":["write"])"), "allocate truncate write");
    EXPECT_EQ(Failing(env, R"("Methods":["read"])"), "exists list read size");
    EXPECT_EQ(Failing(env, R"("Methods":["open","unlink"])"), "mkdir open remove");
    EXPECT_EQ(Failing(env, R"("Methods":["rename"])"), "rename");
    EXPECT_EQ(Failing(env, R"("Path":"*.tmp")"), "rename");
    EXPECT_EQ(Failing(env, R"("Path":"w*l/3.?eg*")"), "remove");
    EXPECT_EQ(Failing(env, R"("Path":"wal")"), "list mkdir syncdir");
    EXPECT_EQ(Failing(env, R"("Path":"al*")"), "");
    EXPECT_EQ(Failing(env, R"("PPM":0)"), "");
  });
}

TEST_F(DiskTest, AFailedWriteHasItsErrnoAndLeavesTheFileAlone) {
  Run([&](const env::Env& env) {
    const auto file = env.disk.Open("f", env::OpenMode::kCreate).value();
    Put("full", Body("disk-error", R"("Errno":28)"));
    EXPECT_EQ(file->WriteAt(0, "x"),
              absl::ResourceExhaustedError("f: No space left on device (chaos fault full)"));
    Remove("full");
    Put("eio", Body("disk-error", R"("PPM":250000)"));
    uint64_t written = 0;
    for (int i = 0; i < 1000; ++i) {
      const absl::Status status = file->WriteAt(written, "x");
      EXPECT_TRUE(status.ok() || absl::IsUnavailable(status));
      if (status.ok()) ++written;
    }
    EXPECT_NEAR(written, 750, 50);
    EXPECT_EQ(Remove("eio"), 1000 - written);
    EXPECT_EQ(file->Size().value(), written);
  });
}

TEST_F(DiskTest, DelaysAddUpAndEndWithTheirLease) {
  Run([&](const env::Env& env) {
    const auto call = [&] { EXPECT_TRUE(env.disk.Exists("f").ok()); };
    Put("a", Body("disk-latency", R"("Delay":"1s")"));
    Put("b", Body("disk-latency", R"("Delay":"2s")"));
    EXPECT_THAT(Time(call), About(3s));
    EXPECT_EQ(Remove("a"), 1);
    EXPECT_THAT(Time(call), About(2s));
    Put("b", Body("disk-latency", R"("Delay":"2s")", "500ms"));
    EXPECT_THAT(Time(call), About(500ms));
    EXPECT_THAT(Time(call), About(0s));
  });
}

TEST_F(DiskTest, AStalledCallWaitsForTheLastStall) {
  Run([&](const env::Env& env) {
    Put("first", Body("disk-stall"));
    fiber::Group group(env.scheduler);
    group.Spawn("operator", [&] {
      ASSERT_TRUE(env.Sleep(1s).ok());
      Put("second", Body("disk-stall", "", "2s"));
      EXPECT_EQ(Remove("first"), 1);
    });
    EXPECT_THAT(Time([&] { EXPECT_TRUE(env.disk.CreateDir("d").ok()); }), About(3s));
    EXPECT_EQ(Remove("second"), 1);
  });
}

TEST_F(DiskTest, OffloadedWorkIsStalledAsATableWriteButNeverFailed) {
  Run([&](const env::Env& env) {
    int runs = 0;
    const auto call = [&] { env.disk.Offload([&] { ++runs; }); };
    Put("error", Body("disk-error"));
    Put("log", Body("disk-stall", R"("Path":"wal/*")"));
    EXPECT_THAT(Time(call), About(0s));
    Put("tables", Body("disk-stall", R"("Path":"tables/*")", "2s"));
    EXPECT_THAT(Time(call), About(2s));
    EXPECT_EQ(runs, 2);
    EXPECT_EQ(Remove("error"), 0);
  });
}

TEST_F(DiskTest, AStalledCallCanBeCancelled) {
  Run([&](const env::Env& env) {
    Put("stall", Body("disk-stall"));
    absl::Status status;
    fiber::Group group(env.scheduler);
    group.Spawn("caller", [&] { status = env.disk.CreateDir("d"); });
    ASSERT_TRUE(env.Sleep(1s).ok());
    group.Cancel();
    EXPECT_THAT(Time([&] { group.Join(); }), About(0s));
    EXPECT_TRUE(absl::IsCancelled(status));
  });
}

}  // namespace
}  // namespace konsul::faults
