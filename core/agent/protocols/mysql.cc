// The replication state of MySQL and MariaDB: replicas, Group Replication and Galera.
#include <algorithm>
#include <array>
#include <chrono>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/agent/protocols/mysql_client.h"
#include "core/base/status.h"

namespace konsul::protocols {
namespace {

class Mysql final : public MysqlClient {
 public:
  using MysqlClient::MysqlClient;

  absl::StatusOr<Standing> QueryRole() override {
    KONSUL_RETURN_IF_ERROR(ReadVariables());
    if (IsGalera()) KONSUL_RETURN_IF_ERROR(RequireSyncedWithGalera());
    if (IsInGroup()) return RoleInGroup();
    // Aurora's readers share the writer's storage, and have no source.
    if (IsOn("innodb_read_only")) return Standing{Role::kReplica};
    KONSUL_ASSIGN_OR_RETURN(const std::optional<Rows> sources, ListSources());
    if (!sources) return RoleWithoutPrivilege();
    sources_ = *sources;
    if (IsOn("read_only")) {
      if (!sources_.empty() || IsGalera()) return Standing{Role::kReplica};
      KONSUL_ASSIGN_OR_RETURN(const std::optional<Rows> replicas, ListReplicas());
      return Standing{.role = Role::kFailedPrimary,
                      .warning = "it is read_only, and has no replication source",
                      .is_detached = !replicas || replicas->empty()};
    }
    if (sources_.empty()) return Standing{IsGalera() ? Role::kMultiPrimary : Role::kPrimary};
    return RoleOfWritableReplica();
  }

  absl::StatusOr<std::optional<Duration>> QueryLag() override {
    if (IsInGroup()) return LagInGroup();
    if (IsOn("innodb_read_only")) return Refused("the server has no replication source");
    if (denied_.contains(SourcesStatement())) return Refused(SourcesAdvice());
    Duration worst{};
    for (Row& source : sources_) {
      const std::optional<Duration> lag = ParseSeconds(source["Seconds_Behind_Source"]);
      if (!lag) return std::nullopt;
      worst = std::max(worst, *lag);
    }
    KONSUL_ASSIGN_OR_RETURN(const Duration silence, LongestSilence());
    return std::max(worst, silence);
  }

  absl::StatusOr<Description> Describe(const Scope&) override {
    KONSUL_RETURN_IF_ERROR(ReadVariables());
    Description server;
    // MariaDB has no UUID, and the nodes of a Galera cluster may share their server_id.
    for (const char* name : {"server_uuid", "server_id", "hostname", "port", "datadir"})
      absl::StrAppend(&server.id, variables_[name], " ");
    KONSUL_ASSIGN_OR_RETURN(std::optional<Rows> sources, ListSources());
    if (!sources) return Refused(SourcesAdvice());
    for (Row& row : *sources) AddPeer(row["Source_Host"], row["Source_Port"], server.peers);
    KONSUL_ASSIGN_OR_RETURN(std::optional<Rows> replicas, ListReplicas());
    if (!replicas) return Refused(ReplicasAdvice());
    for (Row& row : *replicas) AddPeer(row["Host"], row["Port"], server.peers);
    server.running += replicas->size();
    if (IsInGroup()) KONSUL_RETURN_IF_ERROR(AddGroup(server));
    if (IsGalera()) KONSUL_RETURN_IF_ERROR(AddGaleraNodes(server));
    return server;
  }

 private:
  static constexpr char kGroupAdvice[] =
      "to read the state of its group, the user needs SELECT on performance_schema";

  absl::Status ReadVariables() {
    KONSUL_ASSIGN_OR_RETURN(
        Rows rows,
        Query("SHOW GLOBAL VARIABLES WHERE Variable_name IN ('read_only', 'innodb_read_only', "
              "'server_id', 'server_uuid', 'hostname', 'port', 'datadir', 'wsrep_provider', "
              "'auto_increment_increment', 'group_replication_group_name', 'wsrep_on', "
              "'group_replication_single_primary_mode')"));
    variables_.clear();
    for (Row& row : rows) variables_[row["Variable_name"]] = row["Value"];
    return variables_.contains("read_only") ? absl::OkStatus() : Foreign("no read_only");
  }

  // MariaDB's read_only has several values that mean ON.
  bool IsOn(const char* name) {
    const std::string& value = variables_[name];
    return !value.empty() && value != "OFF" && value != "0" && value != "none";
  }
  bool IsInGroup() { return IsOn("group_replication_group_name"); }
  // Percona's wsrep_on is a session variable.
  bool IsGalera() { return IsOn("wsrep_provider") && variables_["wsrep_on"] != "OFF"; }

  // Nothing if the user may not run it. That is not tried again, since each refusal is logged. A
  // server that lacks the statement or the table has no rows.
  absl::StatusOr<std::optional<Rows>> QueryIfAllowed(const std::string& text) {
    constexpr uint64_t kTableDenied = 1142, kPrivilegeDenied = 1227;
    constexpr uint64_t kNoColumn = 1054, kNoTable = 1146, kUnsupported = 1235;
    if (denied_.contains(text)) return std::nullopt;
    absl::StatusOr<Rows> rows = Query(text);
    if (rows.ok()) return *std::move(rows);
    constexpr std::array kLacking = {kNoColumn, kNoTable, kSyntaxError, kUnsupported};
    if (std::ranges::count(kLacking, error_code_) > 0) return Rows();
    if (error_code_ != kTableDenied && error_code_ != kPrivilegeDenied) return rows.status();
    denied_.insert(text);
    return std::nullopt;
  }

  // MySQL 8.0.22 renamed the statements, and 8.4 removed the old names.
  std::string SourcesStatement() const {
    if (is_mariadb_) return "SHOW ALL SLAVES STATUS";
    return is_legacy_ ? "SHOW SLAVE STATUS" : "SHOW REPLICA STATUS";
  }
  std::string SourcesAdvice() const {
    return absl::StrCat("to read the replication state, the user needs the privilege ",
                        is_mariadb_ ? "SLAVE MONITOR" : "REPLICATION CLIENT");
  }

  std::string ReplicasAdvice() const {
    return absl::StrCat("to list replicas, the user needs the privilege REPLICATION ",
                        is_mariadb_ ? "MASTER ADMIN" : "SLAVE");
  }

  absl::StatusOr<std::optional<Rows>> ListSources() {
    absl::StatusOr<std::optional<Rows>> rows = QueryIfAllowed(SourcesStatement());
    if (is_mariadb_ || is_legacy_ || error_code_ != kSyntaxError) return rows;
    is_legacy_ = true;
    return QueryIfAllowed(SourcesStatement());
  }

  // After ListSources.
  absl::StatusOr<std::optional<Rows>> ListReplicas() {
    return QueryIfAllowed(is_mariadb_ || is_legacy_ ? "SHOW SLAVE HOSTS" : "SHOW REPLICAS");
  }

  // Empty if the server has no such status variable.
  absl::StatusOr<std::string> StatusNamed(absl::string_view name) {
    KONSUL_ASSIGN_OR_RETURN(Rows rows, Query(absl::StrCat("SHOW GLOBAL STATUS LIKE '", name, "'")));
    return rows.empty() ? "" : rows[0]["Value"];
  }

  absl::StatusOr<Standing> RoleWithoutPrivilege() {
    if (IsOn("read_only")) return Standing{Role::kReplica};
    const Role writable = IsGalera() ? Role::kMultiPrimary : Role::kPrimary;
    if (!is_mariadb_) return Standing{writable, SourcesAdvice()};
    KONSUL_ASSIGN_OR_RETURN(const std::string running, StatusNamed("Slaves_running"));
    return running == "0" ? Standing{writable} : RoleByPreparation(SourcesAdvice());
  }

  // A replica is writable by default, also while it is stopped for a backup. So a writable server
  // with sources is a primary only if each connected source is also its replica, or if none is
  // connected and somebody has prepared it for writes.
  absl::StatusOr<Standing> RoleOfWritableReplica() {
    Rows connected = sources_;
    std::erase_if(connected, [](Row& source) {
      return source["Replica_IO_Running"] != "Yes" && source["Slave_IO_Running"] != "Yes";
    });
    if (connected.empty()) return RoleByPreparation("");
    KONSUL_ASSIGN_OR_RETURN(std::optional<Rows> replicas, ListReplicas());
    if (!replicas) return RoleByPreparation(ReplicasAdvice());
    for (Row& replica : *replicas) {
      const std::string& id = replica[replica.contains("Server_id") ? "Server_id" : "Server_Id"];
      std::erase_if(connected, [&](Row& source) { return source["Source_Server_Id"] == id; });
    }
    return Standing{connected.empty() ? Role::kPrimary : Role::kReplica};
  }

  // A promotion turns read_only off at run time. Servers that replicate from each other interleave
  // their auto-increment values.
  absl::StatusOr<Standing> RoleByPreparation(const std::string& warning) {
    const Standing primary = {Role::kPrimary, warning};
    if (variables_["auto_increment_increment"] != "1" && !IsGalera()) return primary;
    KONSUL_ASSIGN_OR_RETURN(
        const std::optional<Rows> rows,
        QueryIfAllowed(is_mariadb_
                           ? "SELECT 1 FROM information_schema.SYSTEM_VARIABLES WHERE "
                             "VARIABLE_NAME = 'READ_ONLY' AND GLOBAL_VALUE_ORIGIN = 'SQL'"
                           : "SELECT 1 FROM performance_schema.variables_info WHERE "
                             "VARIABLE_NAME = 'read_only' AND VARIABLE_SOURCE = 'DYNAMIC'"));
    return rows && !rows->empty() ? primary : Standing{Role::kReplica};
  }

  // Seconds_Behind_Source is zero while nothing arrives. A link that has missed a heartbeat lags by
  // its silence.
  absl::StatusOr<Duration> LongestSilence() {
    std::optional<Rows> links = sources_;
    if (!is_mariadb_ && !sources_.empty()) {
      KONSUL_ASSIGN_OR_RETURN(
          links,
          QueryIfAllowed("SELECT CHANNEL_NAME AS Connection_name, COUNT_RECEIVED_HEARTBEATS "
                         "AS Slave_received_heartbeats, HEARTBEAT_INTERVAL AS "
                         "Slave_heartbeat_period, LAST_QUEUED_TRANSACTION_END_QUEUE_TIMESTAMP "
                         "AS Read_Source_Log_Pos FROM "
                         "performance_schema.replication_connection_status JOIN "
                         "performance_schema.replication_connection_configuration USING "
                         "(CHANNEL_NAME) WHERE CHANNEL_NAME NOT LIKE 'group_replication%'"));
    }
    const Instant now = env_.clock.Now();
    Duration longest{};
    Progress next;
    for (Row& link : links.value_or(Rows())) {
      const std::string position =
          absl::StrCat(link["Connection_name"], " ", link["Source_Log_File"], " ",
                       link["Read_Source_Log_Pos"], " ", link["Slave_received_heartbeats"]);
      const Instant since = progress.try_emplace(position, now).first->second;
      next.emplace(position, since);
      const Duration period = ParseSeconds(link["Slave_heartbeat_period"]).value_or(0s);
      if (period > 0s && now - since > period + kHeartbeatSlack)
        longest = std::max(longest, now - since);
    }
    progress = std::move(next);
    return std::chrono::floor<std::chrono::seconds>(longest);
  }

  // A Galera node outside its cluster's quorum is writable, but refuses queries of tables.
  absl::Status RequireSyncedWithGalera() {
    constexpr char kDonor[] = "2", kSynced[] = "4";
    KONSUL_ASSIGN_OR_RETURN(const std::string state, StatusNamed("wsrep_local_state"));
    if (state == kDonor || state == kSynced) return absl::OkStatus();
    return Refused("the node is not synced with its Galera cluster");
  }

  absl::Status AddGaleraNodes(Description& server) {
    KONSUL_ASSIGN_OR_RETURN(const std::string list, StatusNamed("wsrep_incoming_addresses"));
    // An arbitrator has no address.
    const std::vector<std::string> addresses = absl::StrSplit(list, ',', absl::SkipEmpty());
    for (const std::string& address : addresses) {
      const auto peer = env::Endpoint::Parse(absl::StripSuffix(address, ":0"), target_.server.port);
      if (peer.ok() && address != "AUTO") server.peers.push_back(*peer);
    }
    server.running = std::max(server.running, addresses.size());
    return absl::OkStatus();
  }

  absl::StatusOr<std::optional<Rows>> ListGroup() {
    return QueryIfAllowed("SELECT * FROM performance_schema.replication_group_members");
  }

  // The group makes all members but its primaries read-only.
  absl::StatusOr<Standing> RoleInGroup() {
    const Role writable =
        IsOn("group_replication_single_primary_mode") ? Role::kPrimary : Role::kMultiPrimary;
    const Role role = IsOn("read_only") ? Role::kReplica : writable;
    KONSUL_ASSIGN_OR_RETURN(std::optional<Rows> members, ListGroup());
    if (!members) return Standing{role, kGroupAdvice};
    std::string state = "OFFLINE";
    size_t reachable = 0;
    for (Row& member : *members) {
      if (member["MEMBER_ID"] == variables_["server_uuid"]) state = member["MEMBER_STATE"];
      if (member["MEMBER_STATE"] != "UNREACHABLE") ++reachable;
    }
    if (state != "ONLINE") return Refused("its state in its replication group is " + state);
    if (2 * reachable <= members->size())
      return Refused("it cannot reach a majority of its replication group");
    return Standing{role};
  }

  // The age of the oldest transaction that is being applied.
  absl::StatusOr<std::optional<Duration>> LagInGroup() {
    KONSUL_ASSIGN_OR_RETURN(
        std::optional<Rows> rows,
        QueryIfAllowed(
            "SELECT coalesce(max(timestampdiff(SECOND, "
            "APPLYING_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP, now(6))), 0) AS seconds FROM "
            "performance_schema.replication_applier_status_by_worker WHERE "
            "APPLYING_TRANSACTION <> ''"));
    if (!rows) return Refused(kGroupAdvice);
    if (rows->empty()) return Refused("a group's lag needs MySQL 8");
    return ParseSeconds(rows->front()["seconds"]);
  }

  absl::Status AddGroup(Description& server) {
    KONSUL_ASSIGN_OR_RETURN(std::optional<Rows> members, ListGroup());
    if (!members) return Refused(kGroupAdvice);
    size_t online = 0;
    for (Row& member : *members) {
      AddPeer(member["MEMBER_HOST"], member["MEMBER_PORT"], server.peers);
      if (member["MEMBER_STATE"] == "ONLINE") ++online;
    }
    server.running = std::max(server.running, online);
    return absl::OkStatus();
  }

  static constexpr uint64_t kSyntaxError = 1064;

  Row variables_;
  Rows sources_;
  std::set<std::string> denied_;  // statements
  bool is_legacy_ = false;
};

}  // namespace

std::unique_ptr<Protocol> MakeMysql(const env::Env& env, Target target,
                                    std::unique_ptr<env::Stream> stream) {
  return std::make_unique<Mysql>(env, std::move(target), std::move(stream));
}

}  // namespace konsul::protocols
