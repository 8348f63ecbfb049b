#include "cmd/konsulctl/apply/source.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "cmd/flags/nearest.h"
#include "cmd/flags/read_file.h"
#include "cmd/konsulctl/json.h"
#include "core/base/utf8.h"
#include "core/jsonschema/schema.h"
#include "core/yaml/load.h"

namespace konsul::ctl::apply {
namespace {

namespace fs = std::filesystem;

constexpr size_t kFileBytesMax = 64 << 20, kSourceBytesMax = 256 << 20;
constexpr char kSchemaText[] =
#include <resources_schema.inc>

    ;

// Null for a string.
json::value TypedScalar(const std::string& text) {
  const std::optional<std::string> canonical = yaml::CoreScalar(text);
  if (!canonical) return nullptr;
  json::value value = json::parse(*canonical);
  if (double* decimal = value.if_double()) (void)absl::SimpleAtod(*canonical, decimal);  // exactly
  return value;
}

bool IsNotFinite(absl::string_view text) {
  if (!absl::ConsumePrefix(&text, "-")) absl::ConsumePrefix(&text, "+");
  return absl::EqualsIgnoreCase(text, ".inf") || absl::EqualsIgnoreCase(text, ".nan");
}

class Converter {
 public:
  Converter(const std::string& file, Document& document, Lines& problems)
      : file_(file), document_(document), problems_(problems) {}

  // `at` is the key of a member: an empty value has the position of what follows it.
  json::value Convert(const YAML::Node& node, const YAML::Node& at, const std::string& pointer,
                      const std::string& field) {
    document_.places[pointer] = {absl::StrCat(file_, ":", at.Mark().line + 1), field};
    const auto refuse = [&](absl::string_view why) {
      problems_.push_back(absl::StrCat(document_.Where(pointer), ": ", why));
    };
    const std::string& tag = node.Tag();
    if (tag.size() > 1 && tag != "tag:yaml.org,2002:str") {
      refuse(absl::StrCat("the tag ", tag, " is not supported; quote text that starts with !"));
    }
    if (!IsUtf8(node.Scalar()) || !IsUtf8(at.Scalar())) {
      refuse("is not UTF-8; save the file as UTF-8, or use binaryData");
    }
    if (node.IsScalar()) {
      if (tag != "?") return json::string(node.Scalar());
      if (pointer.starts_with("/spec/schema/") && IsNotFinite(node.Scalar())) {
        refuse("JSON has no such number; quote it if it is a string");
      }
      json::value typed = TypedScalar(node.Scalar());
      if (!typed.is_null() &&
          (pointer.starts_with("/spec/schema/") || TextOf(typed) == node.Scalar())) {
        return typed;
      }
      document_.places[pointer].typed = std::move(typed);
      return json::string(node.Scalar());
    }
    if (node.IsSequence()) {
      json::array list;
      for (const YAML::Node& item : node) {
        list.push_back(Convert(item, item, absl::StrCat(pointer, "/", list.size()),
                               absl::StrCat(field, "[", list.size(), "]")));
      }
      return list;
    }
    if (!node.IsMap()) return nullptr;
    json::object object;
    for (const auto& item : node) {
      const std::string& key = item.first.Scalar();
      object[key] = Convert(item.second, item.first, Pointer(pointer, key),
                            field.empty() ? key : absl::StrCat(field, ".", key));
    }
    return object;
  }

 private:
  const std::string& file_;
  Document& document_;
  Lines& problems_;
};

// A mistake in either apiVersion or kind must not make a resource pass for another tool's, because
// its objects would then be pruned.
bool IsForeign(const json::object& root, Lines kinds) {
  if (IsConsulResource(root)) return false;
  std::erase(kinds, "Device");  // other tools have one too, and Service resembles it
  const std::string version = Text(root, "apiVersion"), kind = Text(root, "kind");
  if (version == kApiVersion) return kind == "KonsulCluster";
  if (version == "v1" && kind == "Namespace") return !root.contains("spec");
  return !version.empty() && !kind.empty() && !absl::StrContains(version, "konsul") &&
         flags::Nearest(version, {kApiVersion}, 3).empty() &&
         flags::Nearest(kind, kinds, 2).empty();
}

// Whether a resource of ours is somewhere inside it, as in a template of another tool.
bool HoldsResource(const json::value& value) {
  if (value.is_array()) return absl::c_any_of(value.get_array(), HoldsResource);
  if (!value.is_object()) return false;
  const json::object& object = value.get_object();
  if ((Text(object, "apiVersion") == kApiVersion || IsConsulResource(object)) &&
      object.contains("spec") && object.contains("metadata")) {
    return Text(object, "kind") != "KonsulCluster";
  }
  return absl::c_any_of(object, [](const auto& member) { return HoldsResource(member.value()); });
}

// Collects the documents of directory trees, in the order of their names.
class Reader {
 public:
  Reader(const Source& source, Lines kinds, Lines& problems, Skipped& skipped)
      : checkout_(source.checkout),
        overlays_(fs::path(source.path) / "overlays"),
        kinds_(std::move(kinds)),
        problems_(problems),
        skipped_(skipped) {}

  std::vector<Document> Read(const fs::path& path) {
    seen_.clear();
    Visit(path, true);
    return std::exchange(documents_, {});
  }

  // The names in a directory that are not hidden.
  Lines List(const fs::path& path, std::error_code& error) const {
    Lines names;
    for (fs::directory_iterator it(checkout_ / path, error), end; !error && it != end;
         it.increment(error)) {
      const std::string name = it->path().filename();
      if (!name.starts_with('.')) names.push_back(name);
    }
    absl::c_sort(names);
    return names;
  }

  const fs::path& overlays() const { return overlays_; }

 private:
  void Refuse(const fs::path& path, absl::string_view why) {
    problems_.push_back(absl::StrCat(path.lexically_normal().string(), ": ", why));
  }

  // Other JSON files, such as values and schemas, may lie beside the resources.
  bool IsJsonResource(const fs::path& path, const fs::path& real) {
    const std::string file = flags::ReadFile(real, kFileBytesMax).value_or("");
    const absl::string_view text = absl::StripPrefix(file, "\xEF\xBB\xBF");
    boost::system::error_code error;
    const json::value value = json::parse(
        {text.data(), text.size()}, error, {},
        {.max_depth = 2 * yaml::kDepthMax, .allow_comments = true, .allow_trailing_commas = true});
    if (value.is_object() && value.get_object().contains("apiVersion") && HoldsResource(value)) {
      return true;
    }
    if (error || ResemblesResource(value)) {
      skipped_.suspect.push_back(absl::StrCat(
          path.lexically_normal().string(), ": skipped, because it ",
          error ? "cannot be read as JSON in UTF-8" : "only resembles a resource or a List",
          "; nothing can be pruned until it is corrected or removed"));
      skipped_.notes.push_back(skipped_.suspect.back());
    }
    return false;
  }

  // Whether a resource with a typing mistake may be somewhere inside it.
  bool ResemblesResource(const json::value& value) const {
    const auto resembles = [this](const json::value& each) { return ResemblesResource(each); };
    if (value.is_array()) return absl::c_any_of(value.get_array(), resembles);
    if (!value.is_object()) return false;
    const json::object& object = value.get_object();
    if (Text(object, "apiVersion") == kApiVersion || IsConsulResource(object) ||
        (object.contains("spec") && absl::c_linear_search(kinds_, Text(object, "kind")))) {
      return !IsForeign(object, kinds_);
    }
    return absl::c_any_of(object, [&](const auto& member) { return resembles(member.value()); });
  }

  void Visit(const fs::path& path, bool named) {
    std::error_code error;
    const fs::path real = fs::canonical(checkout_ / path, error);
    const fs::file_status status = error ? fs::file_status() : fs::status(real, error);
    if (error) return Refuse(path, error.message());
    const std::string name = absl::AsciiStrToLower(path.filename().string());
    const bool is_yaml = name.ends_with(".yaml") || name.ends_with(".yml");
    const bool is_json = name.ends_with(".json") && fs::is_regular_file(status);
    if (!fs::is_directory(status) && !named && !is_yaml &&
        !(is_json && IsJsonResource(path, real))) {
      return;
    }
    if (!checkout_.empty() && !(real.string() + "/").starts_with(checkout_.string() + "/")) {
      return Refuse(path, "leads outside the repository");
    }
    if (!seen_.insert(real).second) return;
    if (fs::is_regular_file(status)) {
      if (!name.starts_with("kustomization.y")) ReadFile(path, real);
      return;
    }
    if (!fs::is_directory(status)) return Refuse(path, "is not a regular file or a directory");
    const Lines names = List(path, error);
    if (error) return Refuse(path, error.message());
    // Git stores no empty directory, but leaves one in place of a submodule that is not fetched.
    if (fs::is_empty(real, error)) {
      return Refuse(path,
                    "is an empty directory or an unfetched Git submodule, and has no resources; "
                    "if it is meant to be empty, add a file .gitkeep");
    }
    for (const std::string& each : names) {
      if (path / each != overlays_) Visit(path / each, false);
    }
  }

  void ReadFile(const fs::path& path, const fs::path& real) {
    if (bytes_ > kSourceBytesMax) return;
    const absl::StatusOr<std::string> text = flags::ReadFile(real, kFileBytesMax);
    if (!text.ok()) {
      return Refuse(path, absl::StripLeadingAsciiWhitespace(
                              absl::StripPrefix(text.status().message(), real.string())));
    }
    if ((bytes_ += text->size()) > kSourceBytesMax) {
      return Refuse(path, "the files have more than 256 MiB in total");
    }
    const size_t known = problems_.size();
    std::vector<Document> documents = ParseDocuments(path.lexically_normal(), *text, problems_);
    // A failed generator or copy leaves such a file.
    if (documents.empty() && problems_.size() == known) {
      return Refuse(
          path, "is empty or only comments, and has no resources; delete the file to remove them");
    }
    for (Document& document : documents) {
      if (IsForeign(document.root, kinds_) && HoldsResource(document.root)) {
        problems_.push_back(
            absl::StrCat(document.Where(""), ": ", document.Name(),
                         " is for another tool, but contains a Konsul resource; move "
                         "that to a document of its own, or into a List"));
      } else if (IsForeign(document.root, kinds_)) {
        skipped_.notes.push_back(
            absl::StrCat(document.Where(""), ": skipped ", document.Name(), ", of another tool"));
      } else {
        documents_.push_back(std::move(document));
      }
    }
  }

  const fs::path checkout_, overlays_;
  const Lines kinds_;
  Lines& problems_;
  Skipped& skipped_;
  std::set<fs::path> seen_;
  size_t bytes_ = 0;
  std::vector<Document> documents_;
};

// Replaces a Kubernetes List, as `kubectl get -o yaml` prints it, by its items.
void Unlist(const YAML::Node& node, std::vector<YAML::Node>& resources) {
  const bool is_list = node.IsMap() && node["kind"] && node["kind"].Scalar().ends_with("List") &&
                       node["items"] && node["items"].IsSequence();
  if (!is_list) return resources.push_back(node);
  for (const YAML::Node& item : node["items"]) Unlist(item, resources);
}

// RFC 7386.
void MergePatch(json::object& target, const json::object& patch) {
  for (const auto& member : patch) {
    if (member.value().is_null()) {
      target.erase(member.key());
    } else if (const json::object* inner = member.value().if_object()) {
      json::value& value = target[member.key()];
      MergePatch(value.is_object() ? value.get_object() : value.emplace_object(), *inner);
    } else {
      target[member.key()] = member.value();
    }
  }
}

void Overlay(std::vector<Document>& documents, Document patch, Lines& problems) {
  const auto matches = [name = patch.Name()](const Document& each) { return each.Name() == name; };
  const auto count = absl::c_count_if(documents, matches);
  const bool deletes = Text(patch.root, "$patch") == "delete";
  if (count > 1 || (count == 0 && deletes)) {
    problems.push_back(absl::StrCat(patch.Where("/metadata/name"), ": matches ", count,
                                    " resources named ", patch.Name(), ", but must match one"));
  } else if (count == 0) {
    documents.push_back(std::move(patch));
  } else if (deletes) {
    std::erase_if(documents, matches);
  } else {
    Document& base = *absl::c_find_if(documents, matches);
    MergePatch(base.root, patch.root);
    patch.places.merge(base.places);
    base.places = std::move(patch.places);
  }
}

// Turns numbers and booleans back into text where the schema has no use for them, and the reverse.
bool Validate(const jsonschema::Schema& schema, Document& document, Lines& problems) {
  const jsonschema::Limits limits = {.violations = SIZE_MAX, .work = 2'000'000'000};
  json::value root = std::move(document.root);
  auto violations = schema.Validate(root, limits);
  if (violations.ok() && !violations->empty()) {
    for (const jsonschema::Violation& each : *violations) {
      boost::system::error_code error;
      json::value* value = root.find_pointer(each.pointer, error);
      if (value != nullptr && (value->is_number() || value->is_bool()) && each.keyword == "type" &&
          absl::StrContains(each.message, "a string")) {
        *value = TextOf(*value);
      } else if (const auto place = document.places.find(each.pointer);
                 value != nullptr && each.keyword == "type" && place != document.places.end() &&
                 !place->second.typed.is_null()) {
        *value = place->second.typed;
      }
    }
    violations = schema.Validate(root, limits);
  }
  document.root = std::move(root.get_object());
  if (!violations.ok()) {
    problems.push_back(absl::StrCat(document.Where(""), ": ", violations.status().message()));
    return false;
  }
  for (const jsonschema::Violation& each : *violations) {
    std::string line = absl::StrCat(document.Where(each.pointer), ": ", each.message);
    if (problems.empty() || problems.back() != line) problems.push_back(std::move(line));
  }
  return violations->empty();
}

}  // namespace

std::string Document::Where(std::string pointer) const {
  while (!places.contains(pointer)) pointer.resize(pointer.rfind('/'));
  const Place& place = places.at(pointer);
  return place.field.empty() ? place.line : absl::StrCat(place.line, ": ", place.field);
}

std::string Document::Name() const {
  return absl::StrCat(Text(root, "kind"), "/", TextOf(At(ObjectAt(root, "metadata"), "name")));
}

std::string Pointer(const std::string& parent, absl::string_view key) {
  return absl::StrCat(parent, "/", absl::StrReplaceAll(key, {{"~", "~0"}, {"/", "~1"}}));
}

std::vector<Document> ParseDocuments(const std::string& file, absl::string_view text,
                                     Lines& problems) {
  YAML::Mark mark;
  const absl::StatusOr<std::vector<YAML::Node>> nodes = yaml::Load(text, mark);
  if (!nodes.ok()) {
    problems.push_back(
        absl::StrCat(file, ":", std::max(mark.line, 0) + 1, ": ", nodes.status().message()));
    return {};
  }
  std::vector<Document> documents;
  std::vector<YAML::Node> resources;
  for (const YAML::Node& node : *nodes) Unlist(node, resources);
  for (const YAML::Node& node : resources) {
    Document document;
    json::value root = Converter(file, document, problems).Convert(node, node, "", "");
    if (root.is_object()) {
      document.root = std::move(root.get_object());
      documents.push_back(std::move(document));
    } else {
      problems.push_back(document.Where("") +
                         ": a resource must be a map with apiVersion, kind, metadata and spec");
    }
  }
  return documents;
}

std::vector<Document> LoadDocuments(const Source& source, Lines& problems, Skipped& skipped) {
  const json::value published = json::parse(kSchemaText);

  Lines kinds;
  for (const json::value& kind : published.at_pointer("/properties/kind/enum").get_array()) {
    kinds.push_back(TextOf(kind));
  }
  Reader reader(source, std::move(kinds), problems, skipped);
  std::vector<Document> documents = reader.Read(source.path);
  if (!source.environment.empty()) {
    std::error_code error;
    const Lines known = reader.List(reader.overlays(), error);
    const fs::path overlay = reader.overlays() / source.environment;
    if (absl::c_linear_search(known, source.environment)) {
      std::vector<Document> patches = reader.Read(overlay);
      // A base file that could not be read would make its patches look incomplete.
      if (!problems.empty()) patches.clear();
      for (Document& patch : patches) Overlay(documents, std::move(patch), problems);
    } else {
      problems.push_back(absl::StrCat(overlay.lexically_normal().string(),
                                      ": unknown environment; the known ones are: ",
                                      known.empty() ? "none" : absl::StrJoin(known, ", ")));
    }
  }
  if (documents.empty() && problems.empty()) {
    problems.push_back(source.path + ": has no resources in *.yaml or *.yml files");
  }
  return ValidDocuments(std::move(documents), source.mirror_namespaces, problems);
}

std::vector<Document> ValidDocuments(std::vector<Document> documents, bool mirror_namespaces,
                                     Lines& problems) {
  const json::value published = json::parse(kSchemaText);
  const absl::StatusOr<jsonschema::Schema> schema = jsonschema::Schema::Compile(published);
  if (!schema.ok()) {
    problems.emplace_back(schema.status().message());
    return {};
  }
  std::vector<Document> valid;
  for (Document& document : documents) {
    if (IsConsulResource(document.root) &&
        !ConvertConsulResource(document, mirror_namespaces, problems)) {
      continue;
    }
    if (Validate(*schema, document, problems)) valid.push_back(std::move(document));
  }
  return valid;
}

}  // namespace konsul::ctl::apply
