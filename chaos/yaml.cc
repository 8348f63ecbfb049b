#include "chaos/yaml.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "core/yaml/load.h"
#include "yaml-cpp/yaml.h"

namespace konsul::chaos {
namespace {

absl::Status Error(absl::string_view file, const YAML::Mark& mark, absl::string_view text) {
  return absl::InvalidArgumentError(
      absl::StrCat(file, ":", mark.line + 1, ":", mark.column + 1, ": ", text));
}

YamlNode Convert(const YAML::Node& from) {
  YamlNode node;
  node.line = from.Mark().line + 1;
  node.column = from.Mark().column + 1;
  switch (from.Type()) {
    case YAML::NodeType::Undefined:
    case YAML::NodeType::Null:
      return node;
    case YAML::NodeType::Scalar:
      node.kind = YamlNode::Kind::kScalar;
      node.text = from.Scalar();
      node.quoted = from.Tag() == "!";
      return node;
    case YAML::NodeType::Sequence:
      node.kind = YamlNode::Kind::kList;
      for (const YAML::Node& item : from) node.items.push_back(Convert(item));
      return node;
    case YAML::NodeType::Map:
      break;
  }
  node.kind = YamlNode::Kind::kMap;
  for (const auto& pair : from) {
    const YAML::Mark mark = pair.first.Mark();
    node.entries.push_back(
        {pair.first.Scalar(), mark.line + 1, mark.column + 1, Convert(pair.second)});
  }
  return node;
}

// The last key that begins on or before the line of `mark`; empty if there is none.
absl::string_view KeyNear(absl::string_view text, const YAML::Mark& mark) {
  const auto in_key = [](char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)); };
  absl::string_view key;
  int number = 0;
  for (absl::string_view line : absl::StrSplit(text, '\n')) {
    if (number++ > mark.line) break;
    line = line.substr(0, line.find('#'));
    const bool last = number > mark.line;
    bool found = false;
    for (size_t end = line.find(':'); end != line.npos; end = line.find(':', end + 1)) {
      size_t begin = end;
      while (begin > 0 && in_key(line[begin - 1])) --begin;
      if (last && found && begin > static_cast<size_t>(mark.column)) break;
      if (begin == end || absl::StartsWith(line.substr(end), "://")) continue;
      key = line.substr(begin, end - begin);
      found = true;
    }
  }
  return key;
}

}  // namespace

const YamlNode* YamlNode::Find(absl::string_view key) const {
  const auto it = std::ranges::find(entries, key, &YamlEntry::key);
  return it == entries.end() || it->value.kind == Kind::kNull ? nullptr : &it->value;
}

YamlNode* YamlNode::Find(absl::string_view key) {
  return const_cast<YamlNode*>(std::as_const(*this).Find(key));
}

std::string YamlNode::TextOf(absl::string_view key) const {
  const YamlNode* value = Find(key);
  return value == nullptr ? "" : value->text;
}

std::optional<YamlNode> YamlNode::Take(absl::string_view key) {
  std::optional<YamlNode> out;
  if (YamlNode* value = Find(key)) out = std::move(*value);
  std::erase_if(entries, [&](const YamlEntry& entry) { return entry.key == key; });
  return out;
}

absl::StatusOr<std::vector<YamlNode>> ParseYamlDocuments(absl::string_view text,
                                                         absl::string_view file) {
  YAML::Mark where;
  const auto documents = yaml::Load(text, where);
  if (!documents.ok()) {
    const absl::string_view message = documents.status().message();
    if (absl::StartsWith(absl::StripLeadingAsciiWhitespace(text), "```")) {
      return Error(file, where, "the file begins with a Markdown fence (```); remove it");
    }
    // Messages about a key quote it.
    const absl::string_view key = absl::StartsWith(message, "\"") ? "" : KeyNear(text, where);
    if (key.empty()) return Error(file, where, message);
    return Error(file, where, absl::StrCat(message, " (near the key \"", key, "\")"));
  }
  if (documents->empty()) return Error(file, where, "the file is empty");
  std::vector<YamlNode> out;
  for (const YAML::Node& document : *documents) out.push_back(Convert(document));
  return out;
}

absl::StatusOr<YamlNode> ParseYaml(absl::string_view text, absl::string_view file) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<YamlNode> documents, ParseYamlDocuments(text, file));
  if (documents.size() == 1) return std::move(documents[0]);
  return absl::InvalidArgumentError(
      absl::StrCat(file, ":", documents[1].line, ":", documents[1].column,
                   ": a second document; a file holds one experiment"));
}

}  // namespace konsul::chaos
