// The backup commands, and restoring a prefix. S3 is covered by tests/cluster/test_backup.py.
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/backup/store.h"
#include "core/record/codec.h"
#include "core/session/session.h"
#include "gmock/gmock.h"
#include "tests/support/cmd/konsulctl/ctl.h"
#include "tests/support/cmd/konsulctl/snapshot.h"

namespace konsul::ctl {
namespace {

using state::Table;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::IsSupersetOf;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::UnorderedElementsAre;

std::string Archive(const TableContents& contents) {
  return ArchiveBytes(SnapshotBytes(contents, 42), 42);
}

class BackupTest : public CtlTest {
 protected:
  BackupTest() {
    std::filesystem::create_directory(dir);
    Serve([this](const http::Request& request) {
      if (request.path == "/v1/catalog/datacenters") return Json(R"(["dc1","dc2"])");
      if (request.path == "/v1/snapshot") return Json(archive);
      if (request.path == "/v1/session/create") return Json(R"({"ID":"s"})");
      if (request.path.ends_with("/.lock")) return lock;
      if (request.path.starts_with("/v1/agent/check/update/")) check = request.body;
      if (request.path == "/v1/txn" && transactions-- == 0) return http::Response::Json(500, "no");
      return Json(request.method == "GET" ? keys : "true");
    });
  }
  ~BackupTest() override { std::filesystem::remove_all(dir); }

  void TearDown() override {
    host.signals.TryPush(SIGTERM);
    world.RunFor(1s);
    CtlTest::TearDown();
  }

  std::string Put(const std::string& name, const std::string& bytes) {
    std::ofstream(dir + "/" + name, std::ios::binary) << bytes;
    return name;
  }
  std::string PutBackup(Duration age, uint64_t index = 1, const std::string& datacenter = "dc1") {
    const WallTime time{world.env.clock.WallNow().ns - age.count()};
    return Put(Backup{datacenter, time, index}.Name(), archive);
  }
  std::vector<std::string> Files() const {
    std::vector<std::string> names;
    for (const auto& each : std::filesystem::directory_iterator(dir)) {
      names.push_back(each.path().filename());
    }
    return names;
  }
  void StartHourly() { Start({"backup", "run", "-retain=2", dir}, ended); }
  int64_t Saves() const { return std::count(requests.begin(), requests.end(), "GET /v1/snapshot"); }

  const std::string dir = absl::StrCat(::testing::TempDir(), "/backups-", getpid());
  std::string archive = Archive({{{Table::kKv, "app/a"}, KvValue("1")},
                                 {{Table::kKv, "app/b"}, KvValue("2")},
                                 {{Table::kKv, "other"}, KvValue("3")}});
  http::Response lock = Json("true");
  std::string check;
  std::string keys = "[]";
  int transactions = 100;  // until one fails
  std::optional<Outcome> ended;
};

TEST(BackupName, ParsesOnlyWhatItPrints) {
  const std::string name = "konsul-eu-west-1-20260102T030405.678Z-42.snap";
  EXPECT_EQ(Backup::Parse(name)->datacenter, "eu-west-1");
  EXPECT_EQ(Backup::Parse(name)->time.ns, 1'767'323'045'678'000'000);
  EXPECT_FALSE(Backup::Parse(name + ".keep"));
  EXPECT_FALSE(Backup::Parse("konsul-dc1-20261302T030405.678Z-42.snap"));
}

TEST_F(BackupTest, RetentionDeletesOnlyOlderBackupsOfTheSameCluster) {
  const std::string oldest = PutBackup(4h);
  const std::vector<std::string> kept = {PutBackup(3h), PutBackup(5h, 1, "dc2"), PutBackup(-9h),
                                         PutBackup(6h, 9000), Put("konsul-dc1-mine.snap", "")};
  EXPECT_EQ(Run({"backup", "run", "-interval=0", "-retain=2", dir}).error, "");
  EXPECT_THAT(Files(), IsSupersetOf(kept));
  EXPECT_THAT(Files(), Not(Contains(oldest)));
  EXPECT_THAT(Files(), SizeIs(kept.size() + 1));
  EXPECT_THAT(host.complaints, ElementsAre(HasSubstr("higher index")));
}

TEST_F(BackupTest, RestartKeepsTheScheduleAndFutureDatesDoNotSuspendIt) {
  PutBackup(50min);
  PutBackup(-1000h);
  StartHourly();
  world.RunFor(9min);
  EXPECT_EQ(Saves(), 0);
  EXPECT_THAT(check, HasSubstr("passing"));
  world.RunFor(2min);
  EXPECT_EQ(Saves(), 1);
  world.RunFor(2h);
  EXPECT_EQ(Saves(), 3);
}

TEST_F(BackupTest, DamagedDownloadLeavesNothingDeletesNothingAndIsRetried) {
  const std::string a = PutBackup(4h), b = PutBackup(3h), c = PutBackup(2h), whole = archive;
  const std::string leftover = dir + "/" + Put(".konsul-backup-1.tmp", "");
  std::filesystem::last_write_time(leftover, std::filesystem::last_write_time(leftover) - 2h);
  archive.resize(archive.size() - 20);
  StartHourly();
  world.RunFor(90s);
  EXPECT_THAT(Files(), UnorderedElementsAre(a, b, c));
  EXPECT_THAT(check, HasSubstr("critical"));
  EXPECT_EQ(requests.end()[-2], "PUT /v1/session/destroy/s");
  archive = whole;
  world.RunFor(60s);
  EXPECT_THAT(Files(), UnorderedElementsAre(c, HasSubstr("-42.snap")));
  EXPECT_THAT(check, HasSubstr("passing"));
}

TEST_F(BackupTest, LeavesTheBackupToTheLockHolderButDoesNotNeedLocks) {
  lock = Json("false");
  StartHourly();
  world.RunFor(20s);
  PutBackup(10s);
  lock = Json("true");
  world.RunFor(50min);
  EXPECT_EQ(Saves(), 0);
  lock = http::Response::Json(500, "this datacenter is a standby");
  world.RunFor(11min);
  EXPECT_EQ(Saves(), 1);
  EXPECT_THAT(host.complaints, ElementsAre(HasSubstr("without the lock")));
}

TEST_F(BackupTest, BadInputIsRefusedBeforeAnyRequest) {
  EXPECT_THAT(Run({"backup", "run", dir + "/typo"}).error, HasSubstr("is not a directory"));
  for (const char* flag : {"-interval=5", "-interval=1ms", "-retain=-1", "-s3-region=x"}) {
    EXPECT_EQ(Run({"backup", "run", flag, dir}).code, kExitUsage) << flag;
  }
  for (const char* destination : {"gs://bucket", "s3://", "s3://key:secret@bucket"}) {
    EXPECT_EQ(Run({"backup", "run", destination}).code, kExitUsage) << destination;
  }
  EXPECT_THAT(requests, IsEmpty());
}

TEST_F(BackupTest, DrillTakesTheNewestAndFindsWhatChecksumsCannot) {
  EXPECT_THAT(Run({"backup", "drill", dir}).error, HasSubstr("found no backup"));
  const std::string good = PutBackup(2h);
  archive = Archive({{{Table::kSessions, std::string(36, 'a')},
                      record::Encode(session::Session{.id = std::string(36, 'a'), .node = "n1"})}});
  const std::string orphan = PutBackup(1h);
  EXPECT_EQ(Run({"snapshot", "inspect", dir + "/" + orphan}).error, "");
  EXPECT_THAT(Run({"backup", "drill", dir}).error, HasSubstr("a session depends on it"));
  const Outcome drilled = Run({"backup", "drill", "-name=" + good, dir});
  EXPECT_EQ(drilled.error, "");
  EXPECT_THAT(drilled.out, HasSubstr("KVS    3"));
  PutBackup(0h, 1, "dc2");
  EXPECT_THAT(Run({"backup", "drill", dir}).error, HasSubstr("select one with -datacenter"));
  EXPECT_THAT(requests, IsEmpty());
}

TEST_F(BackupTest, PrefixRestoreWritesOnlyDifferencesAndDeletesOnlyWithPrune) {
  const std::string file = dir + "/" + Put("a.snap", archive);
  keys = R"([{"Key":"app/a","Value":"MQ=="},{"Key":"app/new"}])";
  EXPECT_EQ(Run({"snapshot", "restore", "-prefix=app/", "-prune", "-dry-run", file}).out,
            "+ key app/b\n- key app/new\n"
            "Would restore app/: 1 added, 0 changed, 1 removed, 1 unchanged\n");
  EXPECT_THAT(Run({"snapshot", "restore", "-prefix=typo", "-prune", file}).error,
              HasSubstr("no keys under \"typo\""));
  EXPECT_EQ(Run({"snapshot", "restore", "-prefix=", file}).code, kExitUsage);
  EXPECT_EQ(Run({"snapshot", "restore", "-prune", file}).code, kExitUsage);
  EXPECT_THAT(requests, ElementsAre("GET /v1/kv/app/?recurse", "GET /v1/kv/typo?recurse"));
  EXPECT_THAT(Run({"snapshot", "restore", "-prefix=app/", file}).out, HasSubstr("snapshot: 1"));
  EXPECT_EQ(requests.back(),
            R"(PUT /v1/txn [{"KV":{"Verb":"set","Key":"app/b","Value":"Mg==","Flags":0}}])");
}

TEST_F(BackupTest, InterruptedPrefixRestoreReportsItsProgress) {
  TableContents many;
  for (int i = 0; i < 200; ++i) many[{Table::kKv, absl::StrCat("k", i)}] = KvValue("v");
  transactions = 1;
  EXPECT_THAT(Run({"snapshot", "restore", "-prefix=k", dir + "/" + Put("a", Archive(many))}).error,
              HasSubstr("128 of 200 changes"));
}

}  // namespace
}  // namespace konsul::ctl
