// PostgreSQL's protocol 3.0: https://www.postgresql.org/docs/current/protocol.html
#include <algorithm>
#include <chrono>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/agent/protocols/protocol.h"
#include "core/base/status.h"

namespace konsul::protocols {
namespace {

class Postgres final : public Protocol {
 public:
  using Protocol::Protocol;

  absl::Status LogIn() override {
    constexpr uint64_t kSslRequest = 80877103, kVersion = 3 << 16;
    if (target_.tls) {
      KONSUL_RETURN_IF_ERROR(Send("", Big(kSslRequest, 4)));
      KONSUL_ASSIGN_OR_RETURN(const std::string reply, Read(1));
      if (reply == "N") return Refused("the server has no TLS");
      if (reply != "S") return Foreign(reply);
      KONSUL_RETURN_IF_ERROR(StartTls());
    }
    const std::string user = target_.user.empty() ? "postgres" : target_.user;
    const std::string database = target_.database.empty() ? "postgres" : target_.database;
    std::string startup = Big(kVersion, 4);
    for (const absl::string_view text : std::initializer_list<absl::string_view>{
             "user", user, "database", database, "application_name", "konsul", ""}) {
      startup += Terminated(text);
    }
    KONSUL_RETURN_IF_ERROR(Send("", startup));
    KONSUL_RETURN_IF_ERROR(Authenticate(user));
    KONSUL_RETURN_IF_ERROR(ReadRows().status());
    goodbye_ = "X" + Big(4, 4);
    return absl::OkStatus();
  }

  // A read-only default of the check's own user does not affect applications.
  absl::StatusOr<Standing> QueryRole() override {
    KONSUL_ASSIGN_OR_RETURN(
        const Rows rows,
        Query("SELECT pg_is_in_recovery(), EXISTS (SELECT 1 FROM pg_settings WHERE name = "
              "'default_transaction_read_only' AND setting = 'on' AND source NOT IN ('user', "
              "'database user', 'client', 'session')), EXISTS (SELECT 1 FROM pg_proc WHERE proname "
              "= 'aurora_replica_status')",
              3));
    if (rows.size() != 1) return Foreign("no row");
    is_aurora_ = rows[0][2] == "t";
    if (rows[0][0] != "f") return Standing{Role::kReplica};
    if (rows[0][1] == "f") return Standing{Role::kPrimary};
    KONSUL_ASSIGN_OR_RETURN(const Rows replicas,
                            Query("SELECT 1 FROM pg_stat_replication LIMIT 1", 1));
    return Standing{.role = Role::kFailedPrimary,
                    .warning = "default_transaction_read_only is on",
                    .is_detached = replicas.empty()};
  }

  absl::StatusOr<std::optional<Duration>> QueryLag() override {
    if (is_aurora_) return AuroraLag();
    // The time of the last transaction alone would grow while the primary is idle.
    KONSUL_ASSIGN_OR_RETURN(
        const Rows rows,
        Query("SELECT CASE WHEN greatest(pg_last_wal_receive_lsn(), latest_end_lsn) <= "
              "pg_last_wal_replay_lsn() THEN 0 ELSE "
              "extract(epoch FROM now() - coalesce(pg_last_xact_replay_timestamp(), "
              "pg_postmaster_start_time())) END, extract(epoch FROM now() - "
              "last_msg_receipt_time), extract(epoch FROM "
              "current_setting('wal_receiver_timeout')::interval) FROM pg_stat_wal_receiver WHERE "
              "coalesce(status, '') NOT IN ('starting', 'connecting')",
              3));
    const std::optional<Duration> lag = rows.empty() ? std::nullopt : ParseSeconds(rows[0][0]);
    if (!lag) return std::nullopt;
    if (lag == Duration::zero()) caught_up_ = env_.clock.Now();
    // Otherwise the first write after an idle hour would show an hour of lag.
    const Duration most =
        caught_up_ ? std::chrono::ceil<std::chrono::milliseconds>(env_.clock.Now() - *caught_up_)
                   : *lag;
    const std::optional<Duration> silence = ParseSeconds(rows[0][1]);
    lag_doubt = silence ? "" : "to notice a silent link, the user needs the role pg_monitor";
    // After half of its timeout, a replica requests a response from an idle primary.
    const Duration timeout = ParseSeconds(rows[0][2]).value_or(0s);
    const bool is_silent = timeout > 0s && silence > timeout / 2 + kHeartbeatSlack;
    if (timeout == 0s) lag_doubt = "to notice a silent link, set wal_receiver_timeout";
    return std::max(std::min(*lag, most), is_silent ? *silence : 0s);
  }

  absl::StatusOr<Description> Describe(const Scope&) override {
    KONSUL_RETURN_IF_ERROR(QueryRole().status());
    if (is_aurora_) return Refused("Aurora does not list its members: use konsulctl sync aws-rds");
    // The system identifier is copied to the replicas, so the start time tells them apart.
    KONSUL_ASSIGN_OR_RETURN(
        const Rows own, Query("SELECT extract(epoch FROM pg_postmaster_start_time()), "
                              "system_identifier, current_setting('port') FROM pg_control_system()",
                              3));
    if (own.size() != 1) return Foreign("no row");
    Description server = {.id = own[0][0], .cluster = own[0][1]};
    // A backup stream replays nothing, and a logical subscriber is another database.
    KONSUL_ASSIGN_OR_RETURN(
        const Rows replicas,
        Query("SELECT state, host(client_addr), client_hostname FROM pg_stat_replication WHERE "
              "state IS NULL OR replay_lsn IS NOT NULL AND pid NOT IN (SELECT active_pid FROM "
              "pg_replication_slots WHERE slot_type = 'logical' AND active)",
              3));
    for (const auto& row : replicas) {
      if (row[0].empty()) return Refused(kListAdvice);
      // A primary does not know the ports of its replicas. The two differ behind a pooler.
      for (const std::string& port : {own[0][2], absl::StrCat(target_.server.port)}) {
        AddPeer(row[1], port, server.peers);
        AddPeer(row[2], port, server.peers);
      }
    }
    server.running += replicas.size();
    KONSUL_ASSIGN_OR_RETURN(
        const Rows sources,
        Query("SELECT status, sender_host, sender_port FROM pg_stat_wal_receiver", 3));
    for (const auto& row : sources) {
      if (row[0].empty()) return Refused(kListAdvice);
      if (!row[1].starts_with('/')) AddPeer(row[1], row[2], server.peers);
      ++server.running;
    }
    return server;
  }

 private:
  static constexpr char kListAdvice[] = "the user needs the role pg_monitor to list the members";

  using Rows = std::vector<std::vector<std::string>>;  // NULL is empty
  struct Message {
    char type;
    std::string body;
  };

  // Its readers share the writer's storage, and may not read pg_stat_wal_receiver.
  absl::StatusOr<std::optional<Duration>> AuroraLag() {
    KONSUL_ASSIGN_OR_RETURN(
        const Rows rows, Query("SELECT replica_lag_in_msec / 1000.0 FROM aurora_replica_status() "
                               "WHERE server_id = aurora_db_instance_identifier()",
                               1));
    return rows.empty() ? std::nullopt : ParseSeconds(rows[0][0]);
  }

  absl::Status Send(absl::string_view type, absl::string_view body) {
    return Write(absl::StrCat(type, Big(body.size() + 4, 4), body));
  }

  absl::StatusOr<Message> Receive() {
    KONSUL_ASSIGN_OR_RETURN(const std::string head, Read(5));
    const uint64_t size = Cursor(head.substr(1)).Big(4);
    if (!absl::StrContains("ACDEKNRSTZ", head[0]) || size < 4 || head[1] != 0) return Foreign(head);
    KONSUL_ASSIGN_OR_RETURN(std::string body, Read(size - 4));
    return Message{head[0], std::move(body)};
  }

  static absl::Status ErrorIn(const Message& message) {
    bool is_down = false;
    for (Cursor fields(message.body); fields.ok();) {
      const absl::string_view field = fields.Terminated();
      is_down = is_down || field == "C57P03";  // it is starting or shutting down
      if (!absl::StartsWith(field, "M") || field.size() == 1) continue;
      const absl::Status refused = Refused(field.substr(1));
      return is_down ? absl::UnavailableError(refused.message()) : refused;
    }
    return Foreign(message.body);
  }

  // The body of an authentication message: its code, then its data.
  absl::StatusOr<std::pair<uint64_t, std::string>> ReceiveAuthentication() {
    KONSUL_ASSIGN_OR_RETURN(const Message message, Receive());
    if (message.type == 'E') return ErrorIn(message);
    Cursor body(message.body);
    const uint64_t code = body.Big(4);
    if (message.type != 'R' || !body.ok()) return Foreign(message.type + message.body);
    return std::pair(code, std::string(body.rest()));
  }

  absl::Status Authenticate(const std::string& user) {
    constexpr uint64_t kOk = 0, kCleartext = 3, kMd5 = 5, kSasl = 10;
    KONSUL_ASSIGN_OR_RETURN(const auto request, ReceiveAuthentication());
    if (request.first == kOk) return absl::OkStatus();
    if (target_.password.empty()) return Refused("the server needs a password: set PasswordFile");
    if (request.first == kCleartext) return Send("p", Terminated(target_.password));
    if (request.first == kMd5) {
      const auto md5 = [](const std::string& text) {
        return absl::BytesToHexString(Digest("MD5", text));
      };
      return Send("p", Terminated("md5" + md5(md5(target_.password + user) + request.second)));
    }
    if (request.first != kSasl) return Refused("the server needs GSSAPI, which is not supported");
    bool first = true;
    return Scram("SHA256", "", [&](const std::string& text) -> absl::StatusOr<std::string> {
      const std::string start = Terminated("SCRAM-SHA-256") + Big(text.size(), 4);
      KONSUL_RETURN_IF_ERROR(Send("p", std::exchange(first, false) ? start + text : text));
      KONSUL_ASSIGN_OR_RETURN(auto reply, ReceiveAuthentication());
      return std::move(reply.second);
    });
  }

  // Until the server is ready for the next query.
  absl::StatusOr<Rows> ReadRows(size_t columns = 0) {
    Rows rows;
    absl::Status error;
    while (true) {
      const absl::StatusOr<Message> message = Receive();
      // After a fatal error the server closes the connection.
      if (absl::IsUnavailable(message.status()) && !error.ok()) {
        return absl::UnavailableError(error.message());
      }
      KONSUL_RETURN_IF_ERROR(message.status());
      if (message->type == 'Z') break;
      if (message->type == 'E') error = ErrorIn(*message);
      if (message->type != 'D') continue;
      Cursor fields(message->body);
      const bool fits = fields.Big(2) == columns;
      for (std::string& value : rows.emplace_back(columns)) {
        const uint64_t size = fields.Big(4);
        if (size != UINT32_MAX) value = std::string(fields.Take(size));
      }
      if (!fits || !fields.ok()) return Foreign(message->body);
    }
    KONSUL_RETURN_IF_ERROR(error);
    return rows;
  }

  absl::StatusOr<Rows> Query(absl::string_view text, size_t columns) {
    KONSUL_RETURN_IF_ERROR(Send("Q", Terminated(text)));
    return ReadRows(columns);
  }

  std::optional<Instant> caught_up_;  // when the replica last had no lag
  bool is_aurora_ = false;
};

}  // namespace

std::unique_ptr<Protocol> MakePostgres(const env::Env& env, Target target,
                                       std::unique_ptr<env::Stream> stream) {
  return std::make_unique<Postgres>(env, std::move(target), std::move(stream));
}

}  // namespace konsul::protocols
