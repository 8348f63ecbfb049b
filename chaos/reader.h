// Reads maps of a YAML tree strictly: what is asked for is known, everything else is an error with
// its place and the nearest known name. Problems are collected, so that one run shows them all.
#ifndef KONSUL_CHAOS_READER_H_
#define KONSUL_CHAOS_READER_H_

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "chaos/map_io.h"
#include "chaos/yaml.h"

namespace konsul::chaos {

class Problems {
 public:
  explicit Problems(absl::string_view file) : file_(file) {}

  void Add(int line, int column, absl::string_view text);
  void Add(const YamlNode& at, absl::string_view text) { Add(at.line, at.column, text); }
  bool empty() const { return list_.empty(); }
  // InvalidArgument with one line per problem, in the order of the file; OK when there is none.
  absl::Status ToStatus() const;

 private:
  std::string file_;
  std::vector<std::pair<std::pair<int, int>, std::string>> list_;
};

class MapReader final : public MapIo {
 public:
  // A missing (null) or wrong node reads as an empty map; wrong ones are a problem. `path` names
  // the map in messages: "spec.topology".
  MapReader(const YamlNode* node, std::string path, Problems& problems);
  // Reports the keys that nobody asked for.
  ~MapReader() override;
  MapReader(const MapReader&) = delete;
  MapReader& operator=(const MapReader&) = delete;

  bool reads() const override { return true; }
  bool Has(absl::string_view key) override { return Get(key) != nullptr; }
  bool Says(absl::string_view key, absl::string_view text) override;
  void Require(absl::string_view key) override;
  void Refuse(absl::string_view key, absl::string_view why) override;
  void Problem(absl::string_view key, absl::string_view text) override;
  bool sound() const override { return problems_.empty(); }
  std::string PathOf(absl::string_view key) const override;
  void Labels(absl::string_view key, std::map<std::string, std::string>& value) override;
  void Inner(absl::string_view key, Inside describe) override;

 private:
  bool Exchange(absl::string_view key, Scalar& scalar) override;
  void Texts(absl::string_view key, std::vector<std::string>& value, Form form) override;
  void InnerStruct(absl::string_view key, Inside describe, Inside) override {
    Inner(key, describe);
  }
  void InnerStructs(absl::string_view key, size_t count, Item describe, Item usual) override;
  // Null when absent. The key is known from now on.
  const YamlNode* Get(absl::string_view key);
  const std::vector<YamlNode>& List(absl::string_view key);
  bool IsScalar(const YamlNode& node, absl::string_view path);

  const YamlNode* node_;
  const YamlNode* place_;  // for problems of the whole map
  std::string path_;
  Problems& problems_;
  std::vector<std::string> known_;
};

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_READER_H_
