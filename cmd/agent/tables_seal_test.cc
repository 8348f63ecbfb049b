#include "cmd/agent/tables_seal.h"

#include <filesystem>
#include <fstream>

#include "gtest/gtest.h"

namespace konsul::agent {
namespace {

TEST(TablesSeal, OnlyAnUnchangedSealedFileIsTrustedAndOnlyOnce) {
  std::string directory = testing::TempDir() + "seal-XXXXXX";
  ASSERT_NE(mkdtemp(directory.data()), nullptr);
  const std::string data = directory + "/data.mdb";
  const auto unseal = [&] { return UnsealTables(directory, env::Random(1)); };
  EXPECT_FALSE(SealTables(directory, "id"));
  std::ofstream(data) << "pages";
  ASSERT_TRUE(SealTables(directory, "id"));
  EXPECT_EQ(unseal(), "id");
  EXPECT_NE(unseal(), "id") << "after a crash";

  ASSERT_TRUE(SealTables(directory, "id"));
  std::filesystem::copy_file(data, data + ".copy");
  std::filesystem::rename(data + ".copy", data);
  EXPECT_NE(unseal(), "id") << "a copy";
  std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace konsul::agent
