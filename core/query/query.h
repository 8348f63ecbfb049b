// Prepared queries (https://developer.hashicorp.com/consul/api-docs/query): questions for a service
// that are kept under a name, and the commands that keep and remove them.
#ifndef KONSUL_CORE_QUERY_QUERY_H_
#define KONSUL_CORE_QUERY_QUERY_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"
#include "core/state/table.h"

namespace konsul::query {

// Where else to look, when no instance is well here.
struct Failover {
  struct Target {
    std::string peer;
    std::string datacenter;
    std::string service = {};  // empty: that of the query
    static constexpr bool kReadInLists = true;
    static constexpr auto Fields() {
      return record::List(
          record::Field("Peer", &Target::peer, 0),
          record::Field("Datacenter", &Target::datacenter, 1),
          record::Field("Service", &Target::service, 2).WhenEmpty(record::Empty::kLeftOut));
    }
    friend bool operator==(const Target&, const Target&) = default;
  };
  uint64_t nearest = 0;  // so many datacenters, the nearest first
  std::vector<std::string> datacenters;
  std::vector<Target> targets;
  bool critical_as_last_resort = false;

  bool NeedsLevel() const;  // kLevelFailover

  static constexpr auto Fields() {
    using record::Empty;
    using record::Field;
    return record::List(Field("NearestN", &Failover::nearest, 0),
                        Field("Datacenters", &Failover::datacenters, 1).WhenEmpty(Empty::kNull),
                        Field("Targets", &Failover::targets, 2).WhenEmpty(Empty::kNull),
                        Field("CriticalAsLastResort", &Failover::critical_as_last_resort, 3)
                            .WhenEmpty(Empty::kZeroLeftOut));
  }
  friend bool operator==(const Failover&, const Failover&) = default;
};
inline constexpr uint64_t kLevelFailover = 9;

// Which instances are wanted.
struct ServiceQuery {
  std::string service;
  std::string sameness_group, peer;  // of other clusters
  Failover failover;
  bool only_passing = false;
  std::vector<std::string> ignored_checks;  // ids
  std::string near;                         // a node: those nearest to it come first
  std::vector<std::string> tags;            // all of them; of "!beta" none may have it
  record::Texts node_meta, service_meta;
  bool connect = false;     // by which it can be reached in a service mesh
  bool any_health = false;  // set while the last resort runs

  static constexpr auto Fields() {
    using record::Empty;
    using record::Field;
    return record::List(
        Field("Service", &ServiceQuery::service, 0),
        Field("SamenessGroup", &ServiceQuery::sameness_group, 1),
        Field("Failover", &ServiceQuery::failover, 2),
        Field("OnlyPassing", &ServiceQuery::only_passing, 3),
        Field("IgnoreCheckIDs", &ServiceQuery::ignored_checks, 4).WhenEmpty(Empty::kNull),
        Field("Near", &ServiceQuery::near, 5),
        Field("Tags", &ServiceQuery::tags, 6).WhenEmpty(Empty::kNull),
        Field("NodeMeta", &ServiceQuery::node_meta, 7),
        Field("ServiceMeta", &ServiceQuery::service_meta, 8),
        Field("Connect", &ServiceQuery::connect, 9), Field("Peer", &ServiceQuery::peer, 10),
        record::Hidden(&ServiceQuery::any_health, 11), record::Unused{"Namespace", false});
  }
  friend bool operator==(const ServiceQuery&, const ServiceQuery&) = default;
};

// Makes one definition answer for all names that begin with its own (template.h).
struct TemplateOptions {
  std::string type;  // empty: it is no template
  std::string regexp;
  bool remove_empty_tags = false;

  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Type", &TemplateOptions::type, 0),
                        Field("Regexp", &TemplateOptions::regexp, 1),
                        Field("RemoveEmptyTags", &TemplateOptions::remove_empty_tags, 2));
  }
  friend bool operator==(const TemplateOptions&, const TemplateOptions&) = default;
};
inline constexpr absl::string_view kNamePrefixMatch = "name_prefix_match";  // a type

struct DnsOptions {
  std::string ttl;  // of answers to DNS questions: "10s"

  static constexpr auto Fields() { return record::List(record::Field("TTL", &DnsOptions::ttl, 0)); }
  friend bool operator==(const DnsOptions&, const DnsOptions&) = default;
};

struct PreparedQuery {
  std::string id;       // a UUID
  std::string name;     // none other has it, in whatever case; may be empty
  std::string session;  // goes with it; may be empty
  std::string token;
  TemplateOptions options;
  ServiceQuery service;
  DnsOptions dns;
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kQueries;
  static constexpr absl::string_view kNoun = "prepared query";
  static constexpr size_t kNameMax = 255;             // of one that is asked for, too, as in DNS
  static constexpr size_t kDefinitionMax = 64 << 10;  // bytes of JSON
  std::string Key() const { return id; }
  bool is_template() const { return !options.type.empty(); }
  // FailedPrecondition when it makes no sense; says why, as Consul does.
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("ID", &PreparedQuery::id, 0).Label("id"),
        Field("Name", &PreparedQuery::name, 1).Label("name"),
        Field("Session", &PreparedQuery::session, 2), Field("Token", &PreparedQuery::token, 3),
        Field("Template", &PreparedQuery::options, 4), Field("Service", &PreparedQuery::service, 5),
        Field("DNS", &PreparedQuery::dns, 6),
        Field("CreateIndex", &PreparedQuery::create_index, 7).Label("indexes"),
        Field("ModifyIndex", &PreparedQuery::modify_index, 8).Label("indexes"));
  }
  friend bool operator==(const PreparedQuery&, const PreparedQuery&) = default;
};

// Its indexes are those of the command.
struct Store {
  PreparedQuery query;
  bool is_new = false;  // otherwise it takes the place of the one with its id

  static constexpr uint8_t kCommand = 13;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(record::Embedded("", &Store::query, 0),
                        record::Field("", &Store::is_new, 1));
  }
  friend bool operator==(const Store&, const Store&) = default;
};
struct Remove {
  std::string id;

  static constexpr uint8_t kCommand = 14;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() { return record::List(record::Field("", &Remove::id, 0)); }
  friend bool operator==(const Remove&, const Remove&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const Store& store);
state::OutcomeOr Apply(state::Effects& effects, const Remove& remove);

// Stores a query of the DR primary, which takes its name from a replica whose own change is yet to
// arrive. Returns why it cannot be stored, or nothing.
absl::StatusOr<std::string> StoreReplica(state::Effects& effects, const PreparedQuery& query);

// Queries end with their session.
extern const state::Trigger kEndsWithSession;

// Rows of other tables that follow from one of kQueries.
struct DerivedRow {
  state::Table table;
  std::string key, value;
};
std::vector<DerivedRow> RowsOf(const PreparedQuery& query);

}  // namespace konsul::query

#endif  // KONSUL_CORE_QUERY_QUERY_H_
