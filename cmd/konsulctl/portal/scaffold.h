// A service template: resources of `apply` with typed parameters
// (docs/reference/service-templates.md). Values are put into the parsed documents, so they cannot
// change their structure. The UI has the same rules. Plain values; nothing suspends. Problems are
// collected as in apply/source.h.
#ifndef KONSUL_CMD_KONSULCTL_PORTAL_SCAFFOLD_H_
#define KONSUL_CMD_KONSULCTL_PORTAL_SCAFFOLD_H_

#include <map>
#include <string>
#include <vector>

#include "cmd/konsulctl/apply/source.h"
#include "core/record/json_view.h"

namespace konsul::ctl::apply {

struct Scaffold {
  // One of the documents has the kind Template. After a problem, the result is not to be used.
  static Scaffold Of(std::vector<Document> documents, Lines& problems);
  static std::vector<Scaffold> BuiltIn();

  std::string name() const;
  record::JsonView spec() const { return {header.root, "spec"}; }
  // The resources, which are not validated yet.
  std::vector<Document> Render(const std::map<std::string, std::string>& given,
                               Lines& problems) const;

  Document header;
  std::vector<Document> resources;
};

}  // namespace konsul::ctl::apply

#endif  // KONSUL_CMD_KONSULCTL_PORTAL_SCAFFOLD_H_
