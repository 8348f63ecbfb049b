#include "cmd/flags/read_file.h"

#include "gtest/gtest.h"

namespace konsul::flags {
namespace {

TEST(ReadFile, NamesPathAndCause) {
  EXPECT_EQ(ReadFile("/dev/null").value(), "");
  EXPECT_EQ(ReadFile("/").status().message(), "/ cannot be read: Is a directory");
  EXPECT_EQ(ReadFile("/no/file").status().message(),
            "/no/file cannot be read: No such file or directory");
  EXPECT_EQ(ReadFile("/dev/zero", 10).status().message(), "/dev/zero has more than 10 bytes");
}

}  // namespace
}  // namespace konsul::flags
