// Ranks commands for a question by the words that they share with it, without a model. Plain
// values.
#ifndef KONSUL_CMD_KONSULCTL_ASSIST_SUGGEST_H_
#define KONSUL_CMD_KONSULCTL_ASSIST_SUGGEST_H_

#include <boost/json.hpp>
#include <string>
#include <vector>

#include "cmd/konsulctl/usage.h"

namespace konsul::ctl {

inline constexpr size_t kQuestionBytesMax = 4096;

// InvalidArgument if it is empty, too long or not UTF-8.
absl::Status CheckQuestion(absl::string_view text);

struct Question {
  struct Token {
    std::string text;
    // The placeholder that it can fill, such as SERVICE, NODE, KEY or DURATION; empty for a word.
    std::string slot = {};
  };
  std::vector<Token> tokens;
};

// Finds names by their shape, and in the cluster unless `api` is null. Suspends for half a second
// at most; names that cannot be looked up stay words.
Question ReadQuestion(Api* api, absl::string_view text);

struct Suggestion {
  Words words;
  size_t command_words = 0;  // before its flags and arguments
  std::string help, page;
  bool writes = true;    // or may: it is not known to only read
  bool complete = true;  // no placeholder is left
};

// Up to five, best first; none if nothing matches well. Never suspends.
std::vector<Suggestion> Suggest(const Question& question);
boost::json::array SuggestionsJson(const std::vector<Suggestion>& suggestions);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_ASSIST_SUGGEST_H_
