// The commands as sets of words: from phrases.txt, their help, and the headings under which the
// manual uses them. Built once; nothing suspends or fails.
#ifndef KONSUL_CMD_KONSULCTL_ASSIST_PHRASEBOOK_H_
#define KONSUL_CMD_KONSULCTL_ASSIST_PHRASEBOOK_H_

#include <string>
#include <unordered_map>
#include <vector>

#include "cmd/konsulctl/usage.h"

namespace konsul::ctl {

struct Phrasebook {
  using Term = size_t;  // the number of a word's stem
  using Phrase = std::vector<Term>;
  struct Entry {
    Words pattern;  // a command line with placeholders in capitals
    size_t command_words = 0;
    std::string help, page = {};
    bool reads = false;
    double prior = 1;
    std::vector<Phrase> phrases = {};
    Phrase mentions = {};  // weaker evidence
  };
  struct Word {
    size_t entries = 0;  // whose phrases have it
    bool ignored = false, topic = false;
    Phrase synonyms = {};
  };

  static const Phrasebook& Get();
  // The runs of letters and digits, in lower case and without common English endings.
  static Words Stems(absl::string_view text);

  std::vector<Entry> entries;
  std::unordered_map<std::string, Term> terms;
  std::vector<Word> words;  // by Term
};

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_ASSIST_PHRASEBOOK_H_
