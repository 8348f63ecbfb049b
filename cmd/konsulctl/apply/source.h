// From YAML files to the objects that they describe. Calls block on the disk and use no network.
// Problems are collected, each as "FILE:LINE: FIELD: reason", so that all are reported at once.
#ifndef KONSUL_CMD_KONSULCTL_APPLY_SOURCE_H_
#define KONSUL_CMD_KONSULCTL_APPLY_SOURCE_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/konsulctl/apply/model.h"

namespace konsul::ctl::apply {

struct Document {
  struct Place {
    std::string line;        // "FILE:LINE"
    std::string field;       // "spec.endpoints[0].port"
    json::value typed = {};  // of a plain scalar that was kept as text, such as 0x50; else null
  };
  json::object root;
  std::map<std::string, Place> places;  // by JSON pointer
  bool converted = false;               // from a resource of consul-k8s

  // "FILE:LINE: FIELD" of the value, or of its nearest ancestor that exists.
  std::string Where(std::string pointer) const;
  std::string Name() const;  // "KIND/NAME"
};

// The JSON pointer of a member.
std::string Pointer(const std::string& parent, absl::string_view key);

// The documents of one file. A plain scalar becomes a number or boolean only if that preserves its
// spelling, so a field that takes text can have the text back.
std::vector<Document> ParseDocuments(const std::string& file, absl::string_view text,
                                     Lines& problems);

// One YAML document, which begins with "---".
std::string Yaml(const json::object& document);

// Whether it is a custom resource of consul-k8s, even with a typing mistake in its apiVersion.
bool IsConsulResource(const json::object& root);
// Rewrites such a resource as a ConfigEntry. False if it adds a problem.
bool ConvertConsulResource(Document& document, bool mirror_namespaces, Lines& problems);

struct Source {
  std::string path;  // a file or directory
  std::string environment;
  // If set, `path` and the names in messages are relative to it, and no link may lead out of it.
  std::string checkout;
  bool mirror_namespaces = false;  // metadata.namespace places the resources of consul-k8s
};

struct Skipped {
  Lines notes;    // one for each document of another tool, and for each suspect file
  Lines suspect;  // JSON files that may be damaged resources, whose objects must not be pruned
};

// The resources of `source` with its overlay merged, if they satisfy the published schema.
std::vector<Document> LoadDocuments(const Source& source, Lines& problems, Skipped& skipped);

// Those of the documents that satisfy the published schema.
std::vector<Document> ValidDocuments(std::vector<Document> documents, bool mirror_namespaces,
                                     Lines& problems);

// Puts valid documents that name no namespace into this one, config entries included.
void PlaceInNamespace(std::vector<Document>& documents, const std::string& name_space);

// The objects of valid documents, checked by the rules that a server applies to each. They are in
// `home` unless their resource says otherwise.
Desired ObjectsOf(const std::vector<Document>& documents, const Scope& home, Lines& problems);

// A config entry as a server shows it, without indexes and status. InvalidArgument if refused.
absl::StatusOr<json::object> NormalizeEntry(const json::object& entry,
                                            const std::string& name_space = "");

}  // namespace konsul::ctl::apply

#endif  // KONSUL_CMD_KONSULCTL_APPLY_SOURCE_H_
