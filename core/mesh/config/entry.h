// Config entries: all kinds share one table (docs/reference/config-entries.md). The functions that
// read tables may suspend, as any read of a transaction; a damaged row is DataLoss.
#ifndef KONSUL_CORE_MESH_CONFIG_ENTRY_H_
#define KONSUL_CORE_MESH_CONFIG_ENTRY_H_

#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/level.h"
#include "core/state/table.h"

namespace konsul::mesh {

inline constexpr absl::string_view kProxyDefaults = "proxy-defaults";  // named "global"
inline constexpr absl::string_view kServiceDefaults = "service-defaults";
inline constexpr absl::string_view kServiceResolver = "service-resolver";
inline constexpr absl::string_view kServiceSplitter = "service-splitter";
inline constexpr absl::string_view kServiceRouter = "service-router";
inline constexpr absl::string_view kServiceIntentions = "service-intentions";
inline constexpr absl::string_view kMeshKind = "mesh";  // named "mesh"
inline constexpr absl::string_view kIngressGateway = "ingress-gateway";
inline constexpr absl::string_view kTerminatingGateway = "terminating-gateway";
inline constexpr absl::string_view kExportedServices = "exported-services";  // named "default"
inline constexpr absl::string_view kJwtProvider = "jwt-provider";
inline constexpr absl::string_view kApiGateway = "api-gateway";
inline constexpr absl::string_view kHttpRoute = "http-route";
inline constexpr absl::string_view kTcpRoute = "tcp-route";
inline constexpr absl::string_view kInlineCertificate = "inline-certificate";
inline constexpr absl::string_view kFileCertificate = "file-system-certificate";

// The kind, a zero byte and the name in lower case.
std::string EntryKey(absl::string_view kind, absl::string_view name);

// The same for a name in a namespace.
std::string EntryKey(absl::string_view kind, absl::string_view name, absl::string_view space);

struct Entry {
  std::string kind;
  std::string name;  // a key of mesh::Name, as are the names that `body` refers to (tenancy.h)
  // The other members, normalized, as the text of a JSON object: Consul's CamelCase names, right
  // types, durations as text such as "5s", and usually no empty members.
  std::string body;
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kConfigEntries;
  static constexpr absl::string_view kNoun = "config entry";
  static constexpr uint64_t kLevel = state::kLevelMesh;
  std::string Key() const { return EntryKey(kind, name); }
  absl::Status Validate() const;
  // With keys for names. Shown is as GET /v1/config/KIND/NAME has it. Not for caches: a large
  // entry and all copies of its parts share an arena, which grows until the last one is destroyed.
  boost::json::object Json() const;
  boost::json::object Shown() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Kind", &Entry::kind, 0), Field("Name", &Entry::name, 1),
                        Field("Body", &Entry::body, 2),
                        Field("CreateIndex", &Entry::create_index, 3).Label("indexes"),
                        Field("ModifyIndex", &Entry::modify_index, 4).Label("indexes"));
  }
  friend bool operator==(const Entry&, const Entry&) = default;
};

// The entries of one moment: those of the tables, or those that a write would leave.
class Entries {
 public:
  virtual ~Entries() = default;

  // Entry::Json of an entry, or null. It is valid for as long as this is, or until Trim.
  virtual absl::StatusOr<const boost::json::object*> Find(absl::string_view kind,
                                                          absl::string_view name) = 0;
  // Visits the entries of a kind by name, until the first error.
  virtual absl::Status ForEach(
      absl::string_view kind,
      absl::FunctionRef<absl::Status(const boost::json::object&)> visit) = 0;
  // Counts a computation that takes as long as reading so many bytes; may suspend like a read.
  virtual absl::Status Work(size_t /*bytes*/) { return absl::OkStatus(); }
  // May free what Find has returned. Freeing thousands of entries at once would stall the node.
  virtual void Trim() {}
};

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_ENTRY_H_
