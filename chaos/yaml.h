// A YAML document as a plain tree, with positions when it was read. yaml-cpp stays inside yaml.cc.
#ifndef KONSUL_CHAOS_YAML_H_
#define KONSUL_CHAOS_YAML_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::chaos {

struct YamlEntry;

struct YamlNode {
  enum class Kind { kNull, kScalar, kList, kMap };
  Kind kind = Kind::kNull;
  std::string text;     // of a scalar
  bool quoted = false;  // "5" rather than 5: a string, whatever it looks like
  int line = 0;         // from 1
  int column = 0;
  std::vector<YamlNode> items;     // of a list
  std::vector<YamlEntry> entries;  // of a map, in the file's order, without duplicates

  // The value of a key of a map; null if the key is absent or has no value.
  const YamlNode* Find(absl::string_view key) const;
  YamlNode* Find(absl::string_view key);
  // The text of that value; empty if there is none.
  std::string TextOf(absl::string_view key) const;
  // Removes the key and returns its value, if it has one.
  std::optional<YamlNode> Take(absl::string_view key);

  // To write one.
  static YamlNode Of(std::string text, bool quoted = false);
  // Quoted where YAML would read something else than a text.
  static YamlNode Word(const std::string& text);
  static YamlNode Map();
  static YamlNode List();
  YamlNode& Add(std::string key, YamlNode value);
};

struct YamlEntry {
  std::string key;
  int line = 0;
  int column = 0;
  YamlNode value;
};

// InvalidArgument "FILE:LINE:COLUMN: ..." when it is no YAML, has several documents, aliases of
// itself, a key twice, or a key that is no scalar. `file` is for messages.
absl::StatusOr<YamlNode> ParseYaml(absl::string_view text, absl::string_view file);
// The same for one or more documents.
absl::StatusOr<std::vector<YamlNode>> ParseYamlDocuments(absl::string_view text,
                                                         absl::string_view file);

// What ParseYaml reads back as the same map: on one line whatever fits there.
std::string FormatYaml(const YamlNode& map);
// "{a: 1, b: [x, y]}"
std::string OnOneLine(const YamlNode& node);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_YAML_H_
