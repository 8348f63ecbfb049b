// What templates ask a server for, in the words of consul-template: `service "v1.web@dc2~_agent"`.
#ifndef KONSUL_CMD_KONSULCTL_TEMPLATE_QUERY_H_
#define KONSUL_CMD_KONSULCTL_TEMPLATE_QUERY_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "cmd/konsulctl/template_records.h"
#include "core/http/message.h"

namespace konsul::ctl {

struct TemplateQuery {
  std::string name;  // for people, and different for what is different
  std::string path;
  std::vector<http::QueryParameter> parameters;
  TemplateReader* read;

  // KEY[@DC] and PREFIX[@DC].
  static absl::StatusOr<TemplateQuery> Key(absl::string_view text);
  static absl::StatusOr<TemplateQuery> Prefix(absl::string_view text);
  // [TAG.]NAME[@DC][~NEAR]: all its instances, or only those whose checks pass; `connected`: those
  // by which it can be reached in a service mesh.
  static absl::StatusOr<TemplateQuery> Service(absl::string_view text, bool passing,
                                               bool connected);
  // [@DC][~NEAR] and [@DC].
  static absl::StatusOr<TemplateQuery> Nodes(absl::string_view text);
  static absl::StatusOr<TemplateQuery> Services(absl::string_view text);
  // NAME[@DC].
  static absl::StatusOr<TemplateQuery> Node(absl::string_view text);
  static TemplateQuery Datacenters();
  static TemplateQuery CaRoots();
  static absl::StatusOr<TemplateQuery> CaLeaf(absl::string_view service);
  // The name of the node that is asked.
  static TemplateQuery OwnName();
};

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_TEMPLATE_QUERY_H_
