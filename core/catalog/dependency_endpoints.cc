// /v1/catalog/dependencies: what services need of each other.
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/catalog/dependencies.h"

namespace konsul::catalog {
namespace {

api::Answer ListDependencies(api::Call& call) {
  const http::Request& request = call.request;
  const auto of = request.Query("of"), on = request.Query("on");
  if (of && on) return absl::InvalidArgumentError("Cannot specify ?of with ?on");
  const absl::string_view format = request.Query("format").value_or("json");
  if (format != "json" && format != "dot" && format != "mermaid") {
    return absl::InvalidArgumentError("Invalid ?format: json, dot and mermaid are known");
  }
  KONSUL_ASSIGN_OR_RETURN(const Dependencies all, Dependencies::Read(call));
  const std::vector<Dependent> services = of ? all.Of(*of) : on ? all.On(*on) : all.All();
  KONSUL_RETURN_IF_ERROR(call.node.long_reads.Work(services.size() * api::LongReads::kRowBytes));
  if (format == "dot") return http::Response::Text(200, DrawDot(services));
  if (format == "mermaid") return http::Response::Text(200, DrawMermaid(services));
  return api::RecordReply(request, services);
}

}  // namespace

api::Endpoints DependencyEndpoints() {
  return {{.method = "GET",
           .path = "/v1/catalog/dependencies",
           .name = "catalogDependencies",
           .about = "List service dependencies and mark cycles.",
           .needs = api::kServiceRead.Rows(api::Resource::kNode),
           .handler = &ListDependencies,
           .reads = api::Reads::kBlocking,
           .parameters = {"of", "on", "format"},
           .records = {{"Dependent", &record::Describe<Dependent>}}}};
}

}  // namespace konsul::catalog
