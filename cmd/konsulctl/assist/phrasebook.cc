#include "cmd/konsulctl/assist/phrasebook.h"

#include <cstring>
#include <map>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/examples.h"
#include "core/base/check.h"

namespace konsul::ctl {
namespace {

constexpr char kPhrasesText[] =
#include "phrases.inc"
    ;
constexpr char kManualText[] =
#include "manual.inc"
    ;

constexpr double kEveryday = 1.15, kUnlisted = 0.8;

std::string StemOf(std::string word) {
  const auto cut = [&](const char* end, size_t kept) {
    const size_t size = std::strlen(end);
    const bool found =
        word.size() >= size + kept && word.back() == end[size - 1] && word.ends_with(end);
    if (found) word.resize(word.size() - size);
    return found;
  };
  if (cut("ies", 3) || cut("ied", 3)) return word + "y";
  if (!word.ends_with("ss") && !word.ends_with("us")) cut("s", 3);
  if (word == "setting") return word;
  if (!cut("ing", 3) && !cut("ed", 3) && !cut("ly", 5)) cut("e", 3);
  if (word.size() > 3 && word.back() == word[word.size() - 2] && absl::ascii_isalpha(word.back()))
    word.pop_back();
  return word;
}

// The command with what it cannot do without. Its example would name objects that nobody asked for.
Words PatternOf(const Command& command) {
  static constexpr absl::string_view kSelectors[] = {"name", "id",     "accessor-id", "kind",
                                                     "from", "method", "region"};
  Words words = WordsOf(command);
  for (const flags::Flag& flag : command.flags) {
    if (absl::c_linear_search(kSelectors, flag.name) &&
        absl::StrContains(ExampleOf(command.words), " -" + flag.name + "="))
      words.push_back(absl::StrCat("-", flag.name, "=", flag.placeholder));
  }
  const Words arguments = absl::StrSplit(command.arguments, ' ', absl::SkipEmpty());
  for (const std::string& each : absl::MakeSpan(arguments).subspan(0, command.arguments_min))
    words.push_back(absl::AsciiStrToUpper(each.substr(0, each.find_first_of("|.["))));
  return words;
}

class BookBuilder {
 public:
  Phrasebook Run() {
    const std::vector<Command> commands = Commands();
    for (const Command& each : commands) commands_[each.words].first = &each;
    for (const absl::string_view line : absl::StrSplit(kPhrasesText, '\n', absl::SkipEmpty()))
      AddLine(line);
    for (const Command& each : commands) {
      if (!commands_[each.words].second.empty() || each.words == "ask") continue;
      const std::string verb = WordsOf(each).back();
      AddEntry(PatternOf(each), kUnlisted, verb == "list" || verb == "read" || verb == "status");
    }
    AddManual();
    std::vector<const Phrasebook::Entry*> counted(book_.words.size());
    for (const Phrasebook::Entry& entry : book_.entries) {
      for (const Phrasebook::Phrase& phrase : entry.phrases) {
        for (const size_t term : phrase)
          book_.words[term].entries += std::exchange(counted[term], &entry) != &entry;
      }
    }
    return std::move(book_);
  }

 private:
  using Known = std::pair<const Command*, std::vector<size_t>>;  // with its entries

  Phrasebook::Phrase Intern(absl::string_view text) {
    Phrasebook::Phrase phrase;
    for (std::string& stem : Phrasebook::Stems(text)) {
      const auto [term, is_new] = book_.terms.try_emplace(std::move(stem), book_.words.size());
      if (is_new) book_.words.emplace_back();
      if (!book_.words[term->second].ignored) phrase.push_back(term->second);
    }
    return phrase;
  }

  Known* CommandOf(const Words& words) {
    std::string start;
    for (const std::string& word : words) {
      absl::StrAppend(&start, start.empty() ? "" : " ", word);
      if (const auto found = commands_.find(start); found != commands_.end()) return &found->second;
    }
    return nullptr;
  }

  void AddEntry(const Words& pattern, double prior, bool reads) {
    Known* known = CommandOf(pattern);
    KONSUL_CHECK(known != nullptr, "phrases.txt: ", CommandLine(pattern));
    const Command& command = *known->first;
    const std::string help(FirstLine(command.help));
    known->second.push_back(book_.entries.size());
    book_.entries.push_back({pattern,
                             WordsOf(command).size(),
                             help,
                             "",
                             reads,
                             prior,
                             {Intern(command.words), Intern(help)},
                             Intern(command.help.substr(help.size()))});
  }

  void AddLine(absl::string_view line) {
    const char mark = line[0];
    line.remove_prefix(1);
    if (mark == '-' || mark == '=' || mark == '+') {
      const Phrasebook::Phrase group = Intern(line);
      for (const size_t term : group) {
        Phrasebook::Word& word = book_.words[term];
        word.ignored = mark == '-';
        word.topic |= mark == '+';
        if (mark == '=') word.synonyms.insert(word.synonyms.end(), group.begin(), group.end());
      }
    } else if (mark == ' ') {
      for (const absl::string_view each : absl::StrSplit(line, ';'))
        book_.entries.back().phrases.push_back(Intern(each));
    } else if (mark != '#') {
      AddEntry(absl::StrSplit(line, ' ', absl::SkipEmpty()),
               absl::ascii_isupper(mark) ? kEveryday : 1, mark == 'r' || mark == 'R');
    }
  }

  void AddManual() {
    absl::string_view heading;
    std::map<std::pair<size_t, absl::string_view>, size_t> uses;  // by entry and page
    for (const absl::string_view line : absl::StrSplit(kManualText, '\n', absl::SkipEmpty())) {
      const absl::string_view page = line.substr(0, line.find(':'));
      absl::string_view text = line.substr(page.size() + 1);
      if (!absl::ConsumePrefix(&text, "konsulctl ")) {
        heading = text;
      } else if (const Known* known = CommandOf(absl::StrSplit(text, ' '))) {
        for (const size_t number : known->second) {
          absl::c_copy(Intern(heading), std::back_inserter(book_.entries[number].mentions));
          ++uses[{number, page}];
        }
      }
    }
    std::vector<size_t> most(book_.entries.size());
    for (const auto& [key, count] : uses) {
      if (count <= most[key.first]) continue;
      most[key.first] = count;
      book_.entries[key.first].page = std::string(key.second);
    }
  }

  Phrasebook book_;
  std::map<std::string, Known> commands_;
};

}  // namespace

const Phrasebook& Phrasebook::Get() {
  static const auto* const kBook = new Phrasebook(BookBuilder().Run());
  return *kBook;
}

Words Phrasebook::Stems(absl::string_view text) {
  Words stems;
  std::string word;
  for (const char c : text) {
    if (absl::ascii_isalnum(c)) {
      word += absl::ascii_tolower(c);
    } else if (c != '\'' && !word.empty()) {
      stems.push_back(StemOf(std::exchange(word, "")));
    }
  }
  if (!word.empty()) stems.push_back(StemOf(std::move(word)));
  return stems;
}

}  // namespace konsul::ctl
