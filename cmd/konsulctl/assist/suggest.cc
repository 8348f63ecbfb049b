#include "cmd/konsulctl/assist/suggest.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/assist/phrasebook.h"
#include "re2/re2.h"

namespace konsul::ctl {
namespace {

constexpr size_t kSuggestionsMax = 5;
// Weights, fitted to tests/bench/questions/tuning.tsv.
constexpr double kSynonym = 0.8;

constexpr double kMention = 0.25;   // a word in the longer help or the manual
constexpr double kLoneWord = 0.33;  // without the rest of its phrase
constexpr double kBestPhrase = 0.85;
constexpr double kUnwantedWrite = 0.55;  // when the question asks for information
constexpr double kOffTopic = 0.85;       // a command without the question's topics
constexpr double kTakesName = 1.4;       // one with a place for a name in the question

// Without a topic, the best command needs this score, and more for each unknown word per known one.
constexpr double kScoreMin = 3;
constexpr double kIfUnknown = 6;

// The words that a name counts as.
constexpr std::pair<absl::string_view, const char*> kSlotWords[] = {
    {"SERVICE", "service"},   {"NODE", "node"},        {"KEY", "key"},
    {"PREFIX", "prefix key"}, {"FILE", "file"},        {"NAMESPACE", "namespace"},
    {"DC", "datacenter"},     {"DURATION", "duration"}};

class Ranker {
 public:
  explicit Ranker(Question question)
      : tokens_(std::move(question.tokens)), hits_(book_.words.size()) {
    for (Question::Token& token : tokens_) {
      const bool wordy = token.slot.empty() || token.slot == "TEXT" || token.slot == "SERVICE" ||
                         token.slot == "NUMBER";
      if (wordy && !AddWords(token.text, token.slot == "SERVICE" ? 0.5 : 1) && token.slot.empty())
        token.slot = "NAME";
      if (token.slot == "KEY") AddWords("value", 0.5);
      if (token.slot == "FILE") AddWords(token.text, 0.7);
      for (const auto& [slot, words] : kSlotWords) {
        if (slot == token.slot) AddWords(words, 1);
      }
    }
    // "roll back" is also "rollback".
    for (size_t i = 1; i < tokens_.size(); ++i) {
      const std::string joined = tokens_[i - 1].text + tokens_[i].text;
      if (joined.size() > 4 && book_.terms.contains(joined)) AddWords(joined, 1);
    }
    for (size_t term = 0; term < hits_.size(); ++term) {
      if (book_.words[term].topic && hits_[term].strength >= kSynonym / 2) topics_.push_back(term);
    }
    // Without a cluster, an unknown word is most often a service.
    const bool guesses = Count("SERVICE") + Count("NODE") + Count("KEY") + Count("PREFIX") == 0;
    if (guesses && Count("NAME") > 0) AddWords("service", 0.5);
    if (Count(guesses ? "NAME" : "SERVICE") == 2) AddWords("twoservices", guesses ? 0.4 : 1);
    static const RE2 kInquiry(
        "(?i)(whats?|which|whos?|is|are|was|did|does|why|show|list|has|when|where|any(thing)?|do|"
        "how (many|much|far|long)) ");
    std::string start;
    for (const auto& token : absl::MakeSpan(tokens_).subspan(0, 2)) start += token.text + " ";
    re2::StringPiece rest(start);
    inquires_ = RE2::Consume(&rest, kInquiry);
  }

  std::vector<Suggestion> Run() const {
    std::vector<std::pair<double, const Phrasebook::Entry*>> ranked;
    for (const Phrasebook::Entry& entry : book_.entries) ranked.emplace_back(Score(entry), &entry);
    std::ranges::stable_sort(ranked, std::greater(), [](const auto& each) { return each.first; });
    std::vector<Suggestion> best;
    const double unknown =
        static_cast<double>(Count("NAME")) / static_cast<double>(std::max<size_t>(sources_, 1));
    if (topics_.empty() && ranked[0].first < kScoreMin + kIfUnknown * unknown) return best;
    for (const auto& [score, entry] : ranked) {
      if (best.size() == kSuggestionsMax || score < ranked[0].first / 4) break;
      if (std::ranges::count(best, entry->help, &Suggestion::help) == 0)
        best.push_back(Fill(*entry));
    }
    return best;
  }

 private:
  // How well a term of the book matches, and which word of the question it stands for.
  struct Hit {
    double strength = 0;
    size_t source = 0;
  };

  ptrdiff_t Count(const char* slot) const {
    return std::ranges::count(tokens_, slot, &Question::Token::slot);
  }

  double Rarity(size_t term) const {
    return std::log(static_cast<double>(book_.entries.size()) /
                    static_cast<double>(book_.words[term].entries + 2));
  }

  // Also with two letters swapped, or one too many or too few.
  std::optional<size_t> TermOf(const std::string& stem) const {
    Words spellings = {stem};
    for (size_t at = 1;
         stem.size() >= 4 && stem.size() <= 20 && at < stem.size() && !book_.terms.contains(stem);
         ++at) {
      std::string swapped = stem;
      std::swap(swapped[at - 1], swapped[at]);
      spellings.push_back(swapped);

      spellings.push_back(std::string(stem).erase(at, 1));
      for (char c = 'a'; c <= 'z'; ++c) spellings.push_back(std::string(stem).insert(at, 1, c));
      for (const char vowel : {'a', 'e', 'i'})
        spellings.push_back(std::string(stem).replace(at, 1, 1, vowel));
    }
    for (const std::string& each : spellings) {
      const auto found = book_.terms.find(each);
      // A short word resembles many rare ones.
      if (found != book_.terms.end() &&
          (each == stem || stem.size() > 5 || book_.words[found->second].entries > 8))
        return found->second;
    }
    return std::nullopt;
  }

  // False if one of them is no part of any command's vocabulary.
  bool AddWords(absl::string_view text, double strength) {
    bool known = true;
    for (const std::string& stem : Phrasebook::Stems(text)) {
      const std::optional<size_t> term = TermOf(stem);
      const Phrasebook::Word* word = term ? &book_.words[*term] : nullptr;
      known &= word != nullptr && (word->ignored || word->entries > 0 || !word->synonyms.empty());
      if (word == nullptr || word->ignored || hits_[*term].strength >= strength) continue;
      hits_[*term] = {strength, sources_};
      for (const size_t other : word->synonyms) {
        // A rare synonym must not outweigh the word itself.
        const double weaker = strength * kSynonym * std::min(1.0, Rarity(*term) / Rarity(other));
        if (hits_[other].strength < weaker) hits_[other] = {weaker, sources_};
      }
      ++sources_;
    }
    return known;
  }

  double Score(const Phrasebook::Entry& entry) const {
    std::vector<double> explained(sources_);
    const auto count = [&](size_t term, double weight) {
      const Hit& hit = hits_[term];
      if (hit.strength > 0)
        explained[hit.source] =
            std::max(explained[hit.source], weight * hit.strength * Rarity(term));
    };
    for (const size_t term : entry.mentions) count(term, kMention);
    double best = 0;
    std::set<size_t> shared;
    for (const Phrasebook::Phrase& phrase : entry.phrases) {
      double matched = 0, all = 0;
      for (const size_t term : phrase) {
        all += Rarity(term);
        matched += hits_[term].strength * Rarity(term);
      }
      if (matched == 0) continue;
      const double share = matched / all;
      for (const size_t term : phrase) {
        count(term, kLoneWord + (1 - kLoneWord) * share);
        if (absl::c_linear_search(topics_, term)) shared.insert(term);
      }
      best = std::max(best, matched * share * share);
    }
    const bool takes_name = absl::c_any_of(tokens_, [&](const Question::Token& token) {
      return !token.slot.empty() && token.slot != "NAME" &&
             absl::c_any_of(entry.pattern, [&](const std::string& word) {
               return absl::StrContains(word, token.slot);
             });
    });
    const double on_topic =
        topics_.empty() ? 1
                        : static_cast<double>(shared.size()) / static_cast<double>(topics_.size());
    return (absl::c_accumulate(explained, 0.0) + kBestPhrase * best) *
           (kOffTopic + (1 - kOffTopic) * on_topic) * entry.prior * (takes_name ? kTakesName : 1) *
           (inquires_ && !entry.reads ? kUnwantedWrite : 1);
  }

  // Removes the token that fits best from `unused`, and returns its text.
  static std::string Take(std::vector<Question::Token>& unused, const std::string& slot,
                          bool guesses) {
    Words kinds = {slot};
    if (slot == "PREFIX") kinds = {"PREFIX", "FOLDER", "KEY"};
    if (slot == "KEY") kinds = {"KEY", "PREFIX"};
    if (slot == "TEXT" || slot == "VALUE")
      kinds = {"TEXT", "ADDR", "URL", "NUMBER", "DURATION", "NAME"};
    if (slot == "TEXT" || slot == "NAME")
      kinds.insert(kinds.end(), {"TEXT", "SERVICE", "NAMESPACE"});
    const bool is_name = slot == "SERVICE" || slot == "NODE" || slot == "NAMESPACE" ||
                         slot == "KEY" || slot == "PREFIX";
    if (is_name && guesses) kinds.insert(kinds.end(), {"TEXT", "NAME"});
    auto found = unused.end();
    if (slot == "VALUE") {
      found = absl::c_find_if(
          unused, [](const auto& each) { return each.text == "to" || each.text == "="; });
      found = unused.end() - found == 2 ? found + 1 : unused.end();
    }
    for (size_t i = 0; i < kinds.size() && found == unused.end(); ++i)
      found = std::ranges::find(unused, kinds[i], &Question::Token::slot);
    // These would be read as a flag, a file or standard input.
    if (found == unused.end() || found->text.starts_with('-') || found->text.starts_with('@'))
      return "";
    std::string text = std::move(found->text);
    unused.erase(found);
    return text;
  }

  // Intentions name the source first, but "to billing" is the destination wherever it stands.
  // Returns false if the question names no source.
  static bool PutSourceFirst(std::vector<Question::Token>& tokens) {
    const auto is_name = [](const Question::Token& each) {
      return each.slot == "SERVICE" || each.slot == "NAME" || each.slot == "TEXT";
    };
    const auto to = std::ranges::adjacent_find(tokens, [&](const auto& word, const auto& next) {
      return (word.text == "to" || word.text == "into") && is_name(next);
    });
    if (to == tokens.end()) return true;
    const std::string slot = to[1].slot;
    std::rotate(to + 1, to + 2, tokens.end());
    if (std::ranges::count(tokens, slot, &Question::Token::slot) > 1) return true;
    const bool from_all = absl::c_any_of(tokens, [](const Question::Token& each) {
      return each.text == "all" || each.text.starts_with("every") || each.text.starts_with("any");
    });
    tokens.insert(tokens.begin(), {from_all ? "*" : "SOURCE", "SERVICE"});
    return from_all;
  }

  Suggestion Fill(const Phrasebook::Entry& entry) const {
    Suggestion out = {{}, entry.command_words, entry.help, entry.page, !entry.reads};
    std::vector<Question::Token> unused = tokens_;
    Words scope;
    // "in dc2" and "in the payments namespace" select where the command runs.
    for (size_t i = 1;
         i < unused.size() && entry.pattern[0] != "namespace" && entry.pattern[0] != "chaos"; ++i) {
      const bool after_in = absl::c_any_of(
          absl::MakeSpan(unused).subspan(i - std::min<size_t>(i, 2), std::min<size_t>(i, 2)),
          [](const auto& each) { return each.text == "in"; });
      if (!after_in || (unused[i].slot != "DC" && unused[i].slot != "NAMESPACE")) continue;
      scope.push_back((std::exchange(unused[i].slot, "") == "DC" ? "-datacenter=" : "-namespace=") +
                      unused[i].text);
    }
    // These act on the agent that they are sent to, which need not be the node in the question.
    const Words local = {"maint", "leave", "reload", "monitor", "debug", "info", "services"};
    if (Count("NODE") > 0 && absl::c_linear_search(local, entry.pattern[0])) {
      scope.emplace_back("-http-addr=ADDR_OF_NODE");
      out.complete = false;
    }
    if (entry.pattern[0] == "intention" && absl::c_count(entry.pattern, "SERVICE") == 2)
      out.complete &= PutSourceFirst(unused);
    for (absl::string_view word : entry.pattern) {
      const bool optional = absl::ConsumeSuffix(&word, "?");
      const bool guesses = absl::ConsumeSuffix(&word, "?") || !optional;
      const auto at =
          static_cast<size_t>(absl::c_find_if(word, absl::ascii_isupper) - word.begin());
      const std::string value =
          at == word.size() ? "" : Take(unused, std::string(word.substr(at)), guesses);
      if (optional && value.empty()) continue;
      out.complete &= at == word.size() || !value.empty();
      out.words.push_back(value.empty() ? std::string(word)
                                        : absl::StrCat(word.substr(0, at), value));
    }
    out.words.insert(out.words.begin() + static_cast<ptrdiff_t>(out.command_words), scope.begin(),
                     scope.end());
    return out;
  }

  const Phrasebook& book_ = Phrasebook::Get();
  std::vector<Question::Token> tokens_;
  std::vector<Hit> hits_;  // by term
  Phrasebook::Phrase topics_;
  size_t sources_ = 0;
  bool inquires_ = false;
};

}  // namespace

std::vector<Suggestion> Suggest(const Question& question) { return Ranker(question).Run(); }

boost::json::array SuggestionsJson(const std::vector<Suggestion>& suggestions) {
  boost::json::array list;
  for (const Suggestion& each : suggestions) {
    list.push_back({{"Command", CommandLine(each.words)},
                    {"Description", each.help},
                    {"Manual", each.page},
                    {"Writes", each.writes},
                    {"Complete", each.complete}});
  }
  return list;
}

}  // namespace konsul::ctl
