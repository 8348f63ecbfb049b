#include <fstream>
#include <set>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

// What workloads add to experiment files is in the description of the format, once each.
TEST(Registry, EveryWordIsDocumentedAndBelongsToOneWorkload) {
  std::stringstream page;
  page << std::ifstream(KONSUL_SOURCE_DIR "/docs/reference/experiment.md").rdbuf();
  std::set<std::string> words;
  for (const chaos::Setting& setting : Vocabulary().settings) {
    EXPECT_TRUE(words.insert(setting.name).second) << setting.name;
    EXPECT_NE(page.str().find(absl::StrCat("`", setting.name, ": ")), std::string::npos)
        << setting.name;
  }
  for (const std::string& invariant : Vocabulary().invariants) {
    EXPECT_TRUE(words.insert(invariant).second) << invariant;
    EXPECT_NE(page.str().find(absl::StrCat("`", invariant, "`")), std::string::npos) << invariant;
  }
  EXPECT_GT(words.size(), 15u);
}

}  // namespace
}  // namespace konsul::workloads
