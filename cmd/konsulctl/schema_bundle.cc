#include "cmd/konsulctl/schema_bundle.h"

#include <boost/json/serialize.hpp>
#include <filesystem>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/input.h"
#include "core/base/status.h"
#include "core/jsonschema/schema.h"
#include "core/jsonschema/uri.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

constexpr size_t kBundledFilesMax = 256;

// Adds the relative paths in the references below `value`, which is in the file `base`.
void CollectFiles(record::JsonView value, const std::string& base,
                  std::vector<std::string>& files) {
  for (const record::JsonView item : value.List()) CollectFiles(item, base, files);
  for (const auto& [key, member] : value.Members()) {
    const std::string reference = key == "$ref" ? member.Text() : "";
    if (!reference.empty() && reference[0] != '#' && reference[0] != '/' &&
        !jsonschema::HasScheme(reference)) {
      files.push_back(jsonschema::ResolveUri(base, reference));
    }
    if (key != "examples" || !member.Value().is_array()) CollectFiles(member, base, files);
  }
}

}  // namespace

absl::StatusOr<std::string> BundleSchema(const std::string& path, const std::string& text) {
  absl::StatusOr<boost::json::value> root = jsonschema::Parse(text);
  if (!root.ok() || !root->is_object() || jsonschema::Schema::Compile(*root).ok()) return text;
  const std::filesystem::path folder = std::filesystem::path(path).parent_path();
  const std::string own = std::filesystem::path(path).filename();
  std::vector<std::string> files;
  CollectFiles(record::JsonView(*root), own, files);
  std::map<std::string, boost::json::value> bundled;
  for (size_t i = 0; i < files.size(); ++i) {
    const std::string file = files[i];
    if (file == own || bundled.contains(file)) continue;
    if (bundled.size() == kBundledFilesMax) {
      return absl::OutOfRangeError(
          absl::StrCat(path, " refers to more than ", kBundledFilesMax, " files"));
    }
    KONSUL_ASSIGN_OR_RETURN(const std::string content, ReadFile(folder / file));
    auto schema = jsonschema::Parse(content);
    if (!schema.ok())
      return absl::FailedPreconditionError(absl::StrCat(file, ": ", schema.status().message()));
    CollectFiles(record::JsonView(*schema), file, files);
    bundled[file] = *std::move(schema);
  }
  if (bundled.empty()) return text;
  boost::json::object& object = root->get_object();
  if (!object.contains("$id") && !object.contains("id")) object["$id"] = own;
  boost::json::value& definitions = object["$defs"];
  if (!definitions.is_object()) definitions.emplace_object();
  for (auto& [file, schema] : bundled) {
    if (!schema.is_object()) schema = boost::json::object{{"allOf", boost::json::array(1, schema)}};
    boost::json::object& members = schema.get_object();
    // Older drafts ignore an ID beside a reference.
    if (members.contains("$ref") && !members.contains("allOf")) {
      const boost::json::value reference = boost::json::object{{"$ref", members["$ref"]}};
      members["allOf"] = boost::json::array(1, reference);
      members.erase("$ref");
    }
    members["$id"] = file;
    definitions.get_object()[file] = std::move(schema);
  }
  return boost::json::serialize(*root);
}

}  // namespace konsul::ctl
