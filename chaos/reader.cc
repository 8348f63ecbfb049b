#include "chaos/reader.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/values.h"
#include "core/yaml/load.h"

namespace konsul::chaos {
namespace {

const YamlNode& EmptyMap() {
  static const auto* const empty = [] {
    auto* node = new YamlNode;
    node->kind = YamlNode::Kind::kMap;
    return node;
  }();
  return *empty;
}

}  // namespace

void Problems::Add(int line, int column, absl::string_view text) {
  list_.emplace_back(std::make_pair(line, column),
                     absl::StrCat(file_, ":", line, ":", column, ": ", text));
}

absl::Status Problems::ToStatus() const {
  if (list_.empty()) return absl::OkStatus();
  auto sorted = list_;
  std::sort(sorted.begin(), sorted.end());
  sorted.erase(std::unique(sorted.begin(), sorted.end()), sorted.end());
  std::vector<std::string> lines;
  for (auto& [place, text] : sorted) lines.push_back(text);
  return absl::InvalidArgumentError(absl::StrJoin(lines, "\n"));
}

MapReader::MapReader(const YamlNode* node, std::string path, Problems& problems)
    : node_(node), path_(std::move(path)), problems_(problems) {
  if (node_ != nullptr && node_->kind != YamlNode::Kind::kMap) {
    problems_.Add(*node_, absl::StrCat(path_, " must be a map"));
    node_ = nullptr;
  }
  if (node_ == nullptr) node_ = &EmptyMap();
  place_ = node == nullptr ? node_ : node;
}

MapReader::~MapReader() {
  for (const YamlEntry& entry : node_->entries) {
    if (std::find(known_.begin(), known_.end(), entry.key) != known_.end()) continue;
    const std::string nearest = Nearest(entry.key, known_);
    problems_.Add(
        entry.line, entry.column,
        absl::StrCat("unknown key \"", entry.key, "\" in ",
                     path_.empty() ? "the experiment" : path_,
                     nearest.empty() ? "" : absl::StrCat("; did you mean \"", nearest, "\"?")));
  }
}

std::string MapReader::PathOf(absl::string_view key) const {
  return path_.empty() ? std::string(key) : absl::StrCat(path_, ".", key);
}

const YamlNode* MapReader::Get(absl::string_view key) {
  known_.emplace_back(key);
  for (const YamlEntry& entry : node_->entries) {
    if (entry.key == key && entry.value.kind != YamlNode::Kind::kNull) return &entry.value;
  }
  return nullptr;
}

bool MapReader::Says(absl::string_view key, absl::string_view text) {
  const YamlNode* node = Get(key);
  return node != nullptr && (node->text == text || yaml::CoreScalar(node->text) == text);
}

void MapReader::Require(absl::string_view key) {
  if (!Has(key)) Problem("", absl::StrCat(PathOf(key), " is missing"));
}

void MapReader::Refuse(absl::string_view key, absl::string_view why) {
  if (Has(key)) return Problem(key, absl::StrCat(PathOf(key), " ", why));
  // Not a name to suggest.
  known_.pop_back();
}

void MapReader::Problem(absl::string_view key, absl::string_view text) {
  const YamlNode* node = key.empty() ? nullptr : Get(key);
  if (node != nullptr) return problems_.Add(*node, text);
  problems_.Add(*place_, text);
}

bool MapReader::IsScalar(const YamlNode& node, absl::string_view path) {
  if (node.kind == YamlNode::Kind::kScalar) return true;
  problems_.Add(node, absl::StrCat(path, " must be a single value"));
  return false;
}

bool MapReader::Exchange(absl::string_view key, Scalar& scalar) {
  const YamlNode* node = Get(key);
  if (node == nullptr || !IsScalar(*node, PathOf(key))) return false;
  if (scalar.form == Form::kString && !node->quoted) {
    Problem(key, absl::StrCat(PathOf(key), " must be a string: \"", node->text, "\""));
    return false;
  }
  if (scalar.form == Form::kNumber && node->quoted) {
    Problem(key, absl::StrCat(PathOf(key), " must not be a string: ", node->text));
    return false;
  }
  scalar.text = node->text;
  return true;
}

const std::vector<YamlNode>& MapReader::List(absl::string_view key) {
  static const auto* const none = new std::vector<YamlNode>();
  const YamlNode* node = Get(key);
  if (node == nullptr) return *none;
  if (node->kind != YamlNode::Kind::kList) {
    Problem(key, absl::StrCat(PathOf(key), " must be a list"));
    return *none;
  }
  return node->items;
}

void MapReader::Texts(absl::string_view key, std::vector<std::string>& value, Form) {
  if (!Has(key)) return;
  value.clear();
  for (const YamlNode& item : List(key)) {
    if (IsScalar(item, PathOf(key))) value.push_back(item.text);
  }
}

void MapReader::Labels(absl::string_view key, std::map<std::string, std::string>& value) {
  const YamlNode* node = Get(key);
  if (node == nullptr) return;
  MapReader labels(node, PathOf(key), problems_);
  for (const YamlEntry& entry : labels.node_->entries) labels.Word(entry.key, value[entry.key]);
}

void MapReader::Inner(absl::string_view key, Inside describe) {
  const YamlNode* node = Get(key);
  if (node == nullptr) return;
  MapReader inner(node, PathOf(key), problems_);
  describe(inner);
}

void MapReader::InnerStructs(absl::string_view key, size_t, Item describe, Item) {
  size_t i = 0;
  for (const YamlNode& node : List(key)) {
    MapReader inner(&node, absl::StrCat(PathOf(key), "[", i, "]"), problems_);
    describe(inner, i++);
  }
}

}  // namespace konsul::chaos
