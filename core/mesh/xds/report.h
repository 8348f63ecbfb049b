// The running proxies and what they reject: the record, and the command that stores it
// (docs/reference/xds.md). A report is removed with its service or node, and by a restore; agents
// then write it again.
#ifndef KONSUL_CORE_MESH_XDS_REPORT_H_
#define KONSUL_CORE_MESH_XDS_REPORT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"
#include "core/state/table.h"

namespace konsul::xds {

inline constexpr absl::string_view kReportPath = "/v1/internal/connect/rejections";

// The type of the rejection that says which traffic is denied because of the others.
inline constexpr char kDenied[] = "denied";

struct Rejection {
  std::string type;
  std::string message;

  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Type", &Rejection::type, 0)
            .About("CDS, EDS, LDS, RDS or SDS; config if Konsul could not generate a resource; "
                   "unsupported if the built-in proxy lacks a feature; denied for the traffic that "
                   "is denied because a rejected update restricts access."),
        Field("Message", &Rejection::message, 1));
  }
  friend bool operator==(const Rejection&, const Rejection&) = default;
};

// Also the command that stores it, or removes it if it is empty.
struct Report {
  static constexpr size_t kRejectionsMax = 8;
  static constexpr size_t kTextMax = 4096;

  std::string node;
  std::string proxy_id;
  std::string service;
  std::vector<Rejection> rejections;
  uint64_t create_index = 0;
  uint64_t modify_index = 0;
  std::string program = {};  // from kLevelZones

  static constexpr state::Table kTable = state::Table::kProxyReports;
  static constexpr absl::string_view kNoun = "proxy report";
  static constexpr uint8_t kCommand = 38;
  static constexpr uint64_t kLevel = state::kLevelMesh;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;  // from kLevelZones
  std::string Key() const;
  bool empty() const { return rejections.empty() && program.empty(); }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Node", &Report::node, 0), Field("ProxyID", &Report::proxy_id, 1),
        Field("Service", &Report::service, 2).About("The proxy's destination, or the gateway."),
        Field("Rejections", &Report::rejections, 3),
        Field("Program", &Report::program, 6)
            .WhenEmpty(record::Empty::kLeftOut)
            .About("envoy or built-in, once the proxy has responded to its configuration."),
        Field("CreateIndex", &Report::create_index, 4).Label("indexes"),
        Field("ModifyIndex", &Report::modify_index, 5).Label("indexes"));
  }
  friend bool operator==(const Report&, const Report&) = default;
};

// Both suspend as state::Effects does. The report of a proxy that is not in the catalog is dropped.
state::OutcomeOr Apply(state::Effects& effects, const Report& report);
absl::Status RemoveWithService(state::Effects& effects, absl::string_view key,
                               std::optional<absl::string_view> value);
inline constexpr state::Trigger kReportRemoval = {
    .table = state::Table::kServices, .run = &RemoveWithService, .scoped = true};

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_REPORT_H_
