#include "core/record/list_reader.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_cat.h"

namespace konsul::record {
namespace {

// The elements, one behind the other, and the rest; the text comes in pieces of this size.
std::string Read(absl::string_view text, size_t size) {
  ListReader reader;
  std::string out;
  for (size_t at = 0; at < text.size(); at += size) {
    const absl::Status status = reader.Read(text.substr(at, size), [&](absl::string_view element) {
      absl::StrAppend(&out, element, ";");
      return absl::OkStatus();
    });
    EXPECT_TRUE(status.ok());
  }
  return absl::StrCat(out, " ", reader.rest());
}

TEST(ListReaderTest, TakesElementsOutOfLists) {
  const struct {
    const char* text;
    const char* read;
  } kCases[] = {{"[]", " []"},
                {"[ ]", " []"},
                {"", " "},
                {"no list", " no list"},
                {R"([{"a":[1,2]},{"b":"],\"}\\"},3])", R"({"a":[1,2]};{"b":"],\"}\\"};3; [])"},
                {R"({"a":{"b":[1]},"Nodes":[{"c":1},{}],"d":["x,y"]})",
                 R"({"c":1};{};"x,y"; {"a":{"b":[1]},"Nodes":[],"d":[]})"},
                {R"(["a)", " ["},
                {"]]}[1]", "1; ]]}[]"}};
  for (const auto& each : kCases) {
    for (size_t size = 1; size <= 64; size *= 2) {
      EXPECT_EQ(Read(each.text, size), each.read) << "in pieces of " << size;
    }
  }
}

}  // namespace
}  // namespace konsul::record
