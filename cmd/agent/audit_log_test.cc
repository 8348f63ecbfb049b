#include "cmd/agent/audit_log.h"

#include <unistd.h>

#include <boost/json.hpp>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/acl/records.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::agent {
namespace {

class AuditLogTest : public ::testing::Test, public env::Clock {
 protected:
  ~AuditLogTest() override { std::filesystem::remove_all(directory_); }

  Instant Now() const override { return {}; }
  WallTime WallNow() const override { return {1'700'000'000'000'000'000}; }

  auto Open() { return AuditLog::Open(*this, {.file = {.path = path_}, .hash_chain = true}); }

  const std::filesystem::path directory_ =
      std::filesystem::temp_directory_path() / absl::StrCat("konsul-audit-test-", getpid());
  const std::filesystem::path path_ = directory_ / "audit.json";
};

TEST_F(AuditLogTest, TheChainSurvivesRestartsAndATornEntry) {
  Open().value()->Write(R"({"path":"/one"})");
  std::ofstream(path_, std::ios::app) << R"({"path":"/to)";
  Open().value()->Write(R"({"path":"/two"})");

  std::vector<std::string> seen;
  std::string previous(64, '0');
  std::ifstream file(path_);
  for (std::string line; std::getline(file, line);) {
    boost::json::object entry = boost::json::parse(line).as_object();
    EXPECT_EQ(entry["prev"], previous.c_str());
    previous = acl::Sha256Of(line.substr(0, line.rfind(",\"hash\":")));
    EXPECT_EQ(entry["hash"], previous.c_str());
    seen.emplace_back(entry[entry.contains("path") ? "path" : "event"].as_string());
  }
  EXPECT_THAT(seen, testing::ElementsAre("/one", "dropped", "/two"));
}

TEST_F(AuditLogTest, AnotherKindOfFileIsLeftAlone) {
  std::filesystem::create_directories(directory_);
  std::ofstream(path_) << "notes";
  EXPECT_THAT(Open().status().message(), testing::HasSubstr("is not an audit log"));
  EXPECT_EQ(std::filesystem::file_size(path_), 5u);
}

}  // namespace
}  // namespace konsul::agent
