#include "cmd/konsulctl/template_query.h"

#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

// NAME[?ns=NAMESPACE][@DC][~NEAR].
struct Parts {
  absl::string_view name;
  std::vector<http::QueryParameter> parameters = {};
};

// What stands behind the `sign` in `text`, which loses both.
absl::string_view TakeBehind(char sign, absl::string_view& text) {
  const size_t at = text.find(sign);
  if (at == absl::string_view::npos) return "";
  const absl::string_view behind = text.substr(at + 1);
  text = text.substr(0, at);
  return behind;
}

absl::StatusOr<Parts> PartsOf(absl::string_view text, bool can_be_near = false) {
  Parts parts{text};
  const absl::string_view near = can_be_near ? TakeBehind('~', parts.name) : "";
  const absl::string_view datacenter = TakeBehind('@', parts.name);
  for (const absl::string_view option :
       absl::StrSplit(TakeBehind('?', parts.name), '&', absl::SkipEmpty())) {
    if (absl::StartsWith(option, "ns=")) {
      parts.parameters.push_back({"ns", std::string(option.substr(3))});
    } else if (absl::StartsWith(option, "peer=")) {
      parts.parameters.push_back({"peer", std::string(option.substr(5))});
    } else if (option != "partition=default") {
      return absl::InvalidArgumentError(
          absl::StrCat("\"?", option,
                       "\": only ?ns=NAME and ?peer=NAME are supported; there are no partitions"));
    }
  }
  if (!datacenter.empty()) parts.parameters.push_back({"dc", std::string(datacenter)});
  if (!near.empty()) parts.parameters.push_back({"near", std::string(near)});
  return parts;
}

bool IsNear(const Parts& parts) {
  return !parts.parameters.empty() && parts.parameters.back().key == "near";
}

}  // namespace

absl::StatusOr<TemplateQuery> TemplateQuery::Key(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(Parts parts, PartsOf(absl::StripPrefix(text, "/")));
  return TemplateQuery{absl::StrCat("key \"", text, "\""), absl::StrCat("/v1/kv/", parts.name),
                       std::move(parts.parameters), ReadKeyValue};
}

absl::StatusOr<TemplateQuery> TemplateQuery::Prefix(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(Parts parts, PartsOf(absl::StripPrefix(text, "/")));
  parts.parameters.push_back({"recurse", ""});
  return TemplateQuery{absl::StrCat("keys below \"", text, "\""),
                       absl::StrCat("/v1/kv/", parts.name), std::move(parts.parameters),
                       ReadKeyPairs};
}

absl::StatusOr<TemplateQuery> TemplateQuery::Service(absl::string_view text, bool passing,
                                                     bool connected) {
  KONSUL_ASSIGN_OR_RETURN(Parts parts, PartsOf(text, true));
  const bool near = IsNear(parts);
  // A tag may have dots, a name has none.
  const size_t dot = parts.name.rfind('.');
  if (dot != absl::string_view::npos) {
    parts.parameters.push_back({"tag", std::string(parts.name.substr(0, dot))});
    parts.name = parts.name.substr(dot + 1);
  }
  if (parts.name.empty()) return absl::InvalidArgumentError("the name of the service is missing");
  if (passing) parts.parameters.push_back({"passing", ""});
  const absl::string_view kind = connected ? "connect" : "service";
  return TemplateQuery{absl::StrCat(kind, " \"", text, passing ? "\"" : "\" in any state"),
                       absl::StrCat("/v1/health/", kind, "/", parts.name),
                       std::move(parts.parameters), near ? ReadNearInstances : ReadInstances};
}

absl::StatusOr<TemplateQuery> TemplateQuery::Nodes(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(Parts parts, PartsOf(text, true));
  const bool near = IsNear(parts);
  return TemplateQuery{absl::StrCat("nodes", text), "/v1/catalog/nodes",
                       std::move(parts.parameters), near ? ReadNearNodes : ReadNodes};
}

absl::StatusOr<TemplateQuery> TemplateQuery::Services(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(Parts parts, PartsOf(text));
  return TemplateQuery{absl::StrCat("services", text), "/v1/catalog/services",
                       std::move(parts.parameters), ReadServiceNames};
}

absl::StatusOr<TemplateQuery> TemplateQuery::Node(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(Parts parts, PartsOf(text));
  return TemplateQuery{absl::StrCat("node \"", text, "\""),
                       absl::StrCat("/v1/catalog/node/", parts.name), std::move(parts.parameters),
                       ReadNodeServices};
}

TemplateQuery TemplateQuery::Datacenters() {
  return {"datacenters", "/v1/catalog/datacenters", {}, ReadDatacenters};
}

TemplateQuery TemplateQuery::CaRoots() {
  return {"caRoots", "/v1/agent/connect/ca/roots", {}, ReadCaRoots};
}

absl::StatusOr<TemplateQuery> TemplateQuery::CaLeaf(absl::string_view service) {
  if (service.empty()) return absl::InvalidArgumentError("the name of the service is missing");
  return TemplateQuery{absl::StrCat("caLeaf \"", service, "\""),
                       absl::StrCat("/v1/agent/connect/ca/leaf/", service),
                       {},
                       ReadCaLeaf};
}

TemplateQuery TemplateQuery::OwnName() {
  return {"the own node", "/v1/agent/self", {}, ReadOwnName};
}

}  // namespace konsul::ctl
