#include "cmd/konsulctl/assist/suggest.h"

#include <gtest/gtest.h>

#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/assist/phrasebook.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/confirm.h"

namespace konsul::ctl {
namespace {

TEST(SuggestTest, EveryPatternIsACommandLine) {
  for (const Command& command : Commands()) {
    const Words words = WordsOf(command);
    size_t patterns = 0;
    for (const Phrasebook::Entry& entry : Phrasebook::Get().entries) {
      if (!BeginsWith(entry.pattern, words)) continue;
      ++patterns;
      EXPECT_FALSE(entry.reads && MayConfirm(command.words)) << command.words;
      EXPECT_FALSE(entry.reads && command.help.find("repair") != std::string::npos)
          << command.words;
      for (const bool optional : {false, true}) {
        Words rest;
        for (absl::string_view word : absl::MakeSpan(entry.pattern).subspan(words.size())) {
          if (!absl::ConsumeSuffix(&word, "?") || optional)
            rest.push_back(absl::StrReplaceAll(word, {{"DURATION", "1h"}}));
        }
        EXPECT_EQ(ParseFor(command, rest).status(), absl::OkStatus()) << CommandLine(entry.pattern);
      }
    }
    EXPECT_EQ(patterns == 0, command.words == "ask") << command.words;
  }
}

TEST(SuggestTest, FillsInNamesAsValues) {
  const auto first = [](const char* text) {
    return CommandLine(Suggest(ReadQuestion(nullptr, text)).at(0).words);
  };
  EXPECT_EQ(first("Who owns checkout?"), "konsulctl catalog profile read checkout");
  EXPECT_EQ(first("value of a/b in dc2"), "konsulctl kv get -datacenter=dc2 a/b");
  EXPECT_EQ(first("set a/b to \"$(x); y\""), "konsulctl kv put a/b '$(x); y'");
  EXPECT_EQ(first("set a/b to @passwords"), "konsulctl kv put a/b VALUE");
  EXPECT_EQ(first("delete -recurse=/x"), "konsulctl kv delete KEY");
  EXPECT_EQ(first("what happened to cart in the last 2 hours"),
            "konsulctl timeline -since=2h cart");
  EXPECT_EQ(first("what happened in the last hour"), "konsulctl timeline -since=1h");
  EXPECT_EQ(first("wait until cart is healthy"), "konsulctl wait service cart");
  for (const char* text : {"", "?", "bake sourdough bread", "the of and"})
    EXPECT_TRUE(Suggest(ReadQuestion(nullptr, text)).empty()) << text;
}

}  // namespace
}  // namespace konsul::ctl
