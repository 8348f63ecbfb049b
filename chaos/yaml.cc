#include "chaos/yaml.h"

#include <exception>
#include <utility>

#include "absl/strings/str_cat.h"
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

}  // namespace

absl::StatusOr<YamlNode> ParseYaml(absl::string_view text, absl::string_view file) {
  YAML::Mark where;
  const auto documents = yaml::Load(text, where);
  if (!documents.ok()) return Error(file, where, documents.status().message());
  if (documents->empty()) return Error(file, where, "the file is empty");
  if (documents->size() > 1) {
    return Error(file, (*documents)[1].Mark(), "a second document; a file holds one experiment");
  }
  return Convert(documents->front());
}

}  // namespace konsul::chaos
