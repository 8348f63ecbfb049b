// The stored records of alerting (docs/reference/api/alerts.md). Plain values; nothing suspends.
// Errors are InvalidArgument, and begin with the name of the field.
#ifndef KONSUL_CORE_ALERT_STORE_RECORDS_H_
#define KONSUL_CORE_ALERT_STORE_RECORDS_H_

#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/state/level.h"
#include "core/state/table.h"

namespace konsul::alert {

inline constexpr char kFeatureName[] = "alerts";  // in disable_features
inline constexpr uint64_t kCertificateDaysMax = 90;
inline constexpr Duration kLifetimeMax = std::chrono::minutes(10);  // of the type `vanished`

// Whether a name matches a pattern: empty for all, a name, or a prefix with "*". Ignores case.
bool Matches(absl::string_view pattern, absl::string_view name);

// Those before kStale are about services, and those after kQuota about the whole cluster.
enum class Type : uint8_t {
  kHealthyInstances,
  kHealthyPercent,
  kFlapping,
  kPrimaries,
  kNoPrimary,
  kVanished,
  kReplicaLag,
  kAnomaly,
  kRemediation,
  kProxyRejection,
  kStale,
  kQuota,
  kReplicationLag,
  kCertificate,
  kDestination,
  kUnknown
};
Type TypeNamed(absl::string_view name);

struct Rule {
  std::string name, type = {}, service = {};
  uint64_t threshold = 0;
  std::string hold = "30s", severity = "critical", description = {};
  bool disabled = false;
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable{58};
  static constexpr uint8_t kWriteCommand = 47;
  static constexpr absl::string_view kNoun = "alert rule";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = 256;  // in each namespace
  // Missing fields are those of the built-in rule with this name, or the defaults of the type.
  static absl::StatusOr<Rule> Parse(absl::string_view name, const boost::json::value& json,
                                    bool in_default);
  // A stored rule with the same name replaces one of these.
  static std::vector<Rule> BuiltIn(bool in_default);
  // Servers below this feature level do not know the rule's type.
  uint64_t LevelOfType() const;
  std::string Key() const { return name; }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Name", &Rule::name, 2), Field("Type", &Rule::type, 3),
        Field("Service", &Rule::service, 4), Field("Threshold", &Rule::threshold, 5),
        Field("For", &Rule::hold, 6), Field("Severity", &Rule::severity, 7),
        Field("Description", &Rule::description, 8), Field("Disabled", &Rule::disabled, 9),
        Field("CreateIndex", &Rule::create_index, 0).Label("indexes"),
        Field("ModifyIndex", &Rule::modify_index, 1).Label("indexes"), record::Unused{"Namespace"});
  }
  friend bool operator==(const Rule&, const Rule&) = default;
};

struct Silence {
  std::string name, rule = {}, service = {}, comment = {};
  std::string ends = {};  // record::FormatRfc3339, which sorts by time
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable{59};
  static constexpr uint8_t kWriteCommand = 48;
  static constexpr absl::string_view kNoun = "silence";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = 256;  // in each namespace
  std::string Key() const { return name; }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Name", &Silence::name, 2), Field("Rule", &Silence::rule, 3),
                        Field("Service", &Silence::service, 4),
                        Field("Comment", &Silence::comment, 5), Field("EndsAt", &Silence::ends, 6),
                        Field("CreateIndex", &Silence::create_index, 0).Label("indexes"),
                        Field("ModifyIndex", &Silence::modify_index, 1).Label("indexes"),
                        record::Unused{"Namespace"});
  }
  friend bool operator==(const Silence&, const Silence&) = default;
};

inline constexpr char kAlertmanager[] = "alertmanager", kSlack[] = "slack", kWebhook[] = "webhook";
// These get no alerts: remediation calls the first two, and anomaly watches query the third.
inline constexpr char kAction[] = "action", kGrpc[] = "grpc", kPrometheus[] = "prometheus";

struct Destination {
  std::string name, type = {};
  std::string url = {}, secret = {}, ca_pem = {};                        // never shown
  std::vector<std::string> namespaces = {}, services = {}, owners = {};  // patterns; empty: all
  std::string min_severity = "warning", group_wait = "5s", heartbeat = "0s";
  uint64_t create_index = 0, modify_index = 0;
  // Only in responses.
  std::string host = {}, error = {};
  uint64_t pending = 0;

  static constexpr state::Table kTable{60};
  static constexpr uint8_t kWriteCommand = 49;
  static constexpr absl::string_view kNoun = "alert destination";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = 64;
  std::string Key() const { return name; }
  bool GetsAlerts() const { return type == kAlertmanager || type == kSlack || type == kWebhook; }
  bool IsSigned() const { return type == kWebhook || type == kAction; }
  bool Covers(const std::string& name_space, const std::string& service,
              const std::string& owner = "") const;
  // Of a webhook; empty unless the secret is base64.
  std::string SigningKey() const;
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    using record::Hidden;
    using record::kNotStored;
    return record::List(
        Field("Name", &Destination::name, 2), Field("Type", &Destination::type, 3),
        Hidden(&Destination::url, 4).Label("url"), Hidden(&Destination::secret, 5).Label("secret"),
        Hidden(&Destination::ca_pem, 6).Label("ca"), Field("Host", &Destination::host, kNotStored),
        Field("Namespaces", &Destination::namespaces, 7),
        Field("Services", &Destination::services, 8),
        Field("Owners", &Destination::owners, 12).WhenEmpty(record::Empty::kLeftOut),
        Field("MinSeverity", &Destination::min_severity, 9),
        Field("GroupWait", &Destination::group_wait, 10),
        Field("Heartbeat", &Destination::heartbeat, 11),
        Field("Pending", &Destination::pending, kNotStored).About("Alerts that await delivery."),
        Field("Error", &Destination::error, kNotStored),
        Field("CreateIndex", &Destination::create_index, 0).Label("indexes"),
        Field("ModifyIndex", &Destination::modify_index, 1).Label("indexes"));
  }
  friend bool operator==(const Destination&, const Destination&) = default;
};

inline constexpr char kFiring[] = "firing", kResolved[] = "resolved";

// One period in which a rule's condition held for one subject. All namespaces share the table, so
// that the alerts of a deleted one are resolved.
struct Alert {
  std::string id = {};  // sorts by age
  std::string rule = {}, type = {}, name_space = {}, service = {}, subject = {}, severity = {};
  std::string status = kFiring, summary = {}, starts = {}, ends = {};
  bool silenced = false;
  // Only for notifications: the last two are not filtered by ACLs.
  std::string description = {}, output = {};
  std::vector<std::string> causes = {};
  // The destinations that it was routed to, and those of them that lack its present status.
  std::vector<std::string> routed = {}, pending = {};
  std::string owner = {};  // of the service, when it fired; Alertmanager needs constant labels

  static constexpr state::Table kTable{61};
  static constexpr absl::string_view kNoun = "alert";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = 10'000;
  bool fires() const { return status == kFiring; }
  static constexpr auto Fields() {
    using record::Field;
    using record::Hidden;
    return record::List(
        Field("ID", &Alert::id, 0), Field("Rule", &Alert::rule, 1), Field("Type", &Alert::type, 2),
        Field("Namespace", &Alert::name_space, 3), Field("Service", &Alert::service, 4),
        Field("Subject", &Alert::subject, 5), Field("Severity", &Alert::severity, 6),
        Field("Status", &Alert::status, 7).About("`firing` or `resolved`."),
        Field("Summary", &Alert::summary, 8), Field("StartsAt", &Alert::starts, 9),
        Field("EndsAt", &Alert::ends, 10), Field("Silenced", &Alert::silenced, 11),
        Hidden(&Alert::description, 12), Hidden(&Alert::output, 13), Hidden(&Alert::causes, 14),
        Hidden(&Alert::routed, 15), Hidden(&Alert::pending, 16),
        Field("Owner", &Alert::owner, 17).WhenEmpty(record::Empty::kLeftOut));
  }
  friend bool operator==(const Alert&, const Alert&) = default;
};

}  // namespace konsul::alert

#endif  // KONSUL_CORE_ALERT_STORE_RECORDS_H_
