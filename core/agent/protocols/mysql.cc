// The client protocol of MySQL and MariaDB:
// https://dev.mysql.com/doc/dev/mysql-server/latest/PAGE_PROTOCOL.html
#include <algorithm>
#include <map>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/agent/protocols/protocol.h"
#include "core/base/status.h"

namespace konsul::protocols {
namespace {

class Mysql final : public Protocol {
 public:
  using Protocol::Protocol;

  absl::Status LogIn() override {
    constexpr uint64_t kProtocol41 = 1 << 9, kSsl = 1 << 11, kSecure = 1 << 15, kPlugins = 1 << 19;
    constexpr uint64_t kUtf8 = 45;
    KONSUL_ASSIGN_OR_RETURN(const std::string greeting, Receive());
    Cursor fields(greeting);
    const uint64_t version = fields.Little(1);
    is_mariadb_ = absl::StrContains(fields.Terminated(), "MariaDB");
    fields.Take(4);  // connection ID
    std::string nonce(fields.Take(8));
    fields.Take(1);
    const uint64_t capabilities = fields.Little(2);
    fields.Take(16);  // character set, status, more capabilities, nonce size, filler
    absl::StrAppend(&nonce, fields.Take(12));
    fields.Take(1);
    std::string plugin = absl::StartsWith(fields.rest(), kSha2) ? kSha2 : kNative;
    if (version != 10 || !fields.ok()) return Foreign(greeting);
    if (target_.tls && (capabilities & kSsl) == 0) return Refused("the server has no TLS");

    const std::string head =
        absl::StrCat(Little(kProtocol41 | kSecure | kPlugins | (target_.tls ? kSsl : 0), 4),
                     Little(kResponseBytesMax, 4), Little(kUtf8, 1), Little(0, 23));
    if (target_.tls) KONSUL_RETURN_IF_ERROR(Send(head));
    KONSUL_RETURN_IF_ERROR(StartTls());
    const std::string proof = Proof(plugin, nonce);
    KONSUL_RETURN_IF_ERROR(Send(absl::StrCat(head, Terminated(target_.user),
                                             Little(proof.size(), 1), proof, Terminated(plugin))));
    KONSUL_RETURN_IF_ERROR(Authenticate());
    goodbye_ = Little(1, 4) + '\x01';  // COM_QUIT
    return absl::OkStatus();
  }

  // Aurora's readers set only the second variable.
  absl::StatusOr<Role> QueryRole() override {
    KONSUL_ASSIGN_OR_RETURN(Rows rows, Query("SELECT @@read_only AS a, @@innodb_read_only AS b"));
    if (rows.size() != 1) return Foreign("no row");
    KONSUL_RETURN_IF_ERROR(CheckGalera());
    const auto is_off = [](const std::string& value) { return value == "0" || value == "OFF"; };
    return is_off(rows[0]["a"]) && is_off(rows[0]["b"]) ? Role::kPrimary : Role::kReplica;
  }

  absl::StatusOr<std::optional<Duration>> QueryLag() override {
    KONSUL_ASSIGN_OR_RETURN(Rows rows, Show("SHOW REPLICA STATUS", "SHOW SLAVE STATUS"));
    if (rows.empty()) return Refused("the server has no replication source");
    Duration worst{};
    for (Row& row : rows) {
      const std::optional<Duration> lag = ParseSeconds(row["Seconds_Behind_Source"]);
      if (!lag) return std::nullopt;
      worst = std::max(worst, *lag);
    }
    return worst;
  }

  absl::StatusOr<std::vector<env::Endpoint>> ListPeers() override {
    std::vector<env::Endpoint> peers;
    KONSUL_ASSIGN_OR_RETURN(Rows sources, Show("SHOW REPLICA STATUS", "SHOW SLAVE STATUS"));
    for (Row& row : sources) AddPeer(row["Source_Host"], row["Source_Port"], peers);
    KONSUL_ASSIGN_OR_RETURN(Rows replicas, Show("SHOW REPLICAS", "SHOW SLAVE HOSTS"));
    for (Row& row : replicas) {
      if (row["Host"].empty()) return Refused("a replica has no address: set its report_host");
      AddPeer(row["Host"], row["Port"], peers);
    }
    return peers;
  }

 private:
  using Row = std::map<std::string, std::string>;  // NULL is empty
  using Rows = std::vector<Row>;
  static constexpr char kNative[] = "mysql_native_password", kSha2[] = "caching_sha2_password";
  static constexpr size_t kColumnsMax = 256, kRowsMax = 1024;

  absl::Status Send(absl::string_view packet) {
    return Write(absl::StrCat(Little(packet.size(), 3), Little(sequence_++, 1), packet));
  }

  // Never empty.
  absl::StatusOr<std::string> Receive() {
    KONSUL_ASSIGN_OR_RETURN(const std::string head, Read(4));
    Cursor fields(head);
    const uint64_t size = fields.Little(3), sequence = fields.Little(1);
    // An error that the server sends on its own, as at shutdown, starts a new sequence.
    if (size == 0 || (sequence != sequence_++ && sequence != 0)) return Foreign(head);
    KONSUL_ASSIGN_OR_RETURN(std::string packet, Read(size));
    if (packet[0] != '\xff') return packet;
    Cursor error(packet);
    error.Take(1);
    error_code_ = error.Little(2);
    if (absl::StartsWith(error.rest(), "#")) error.Take(6);
    return Refused(absl::StrCat(error.rest(), " (error ", error_code_, ")"));
  }

  std::string Proof(absl::string_view plugin, const std::string& nonce) const {
    if (target_.password.empty()) return "";
    const char* const algorithm = plugin == kSha2 ? "SHA256" : "SHA1";
    const std::string once = Digest(algorithm, target_.password), twice = Digest(algorithm, once);
    return Xor(once, Digest(algorithm, plugin == kSha2 ? twice + nonce : nonce + twice));
  }

  // A login that cannot succeed is still completed: the server blocks hosts that abort them.
  absl::Status Authenticate() {
    std::string advice;
    while (true) {
      const absl::StatusOr<std::string> packet = Receive();
      if (!packet.ok()) return advice.empty() ? packet.status() : Annotate(packet.status(), advice);
      Cursor fields(*packet);
      const uint64_t kind = fields.Little(1);
      if (kind == 0) return absl::OkStatus();
      if (kind == 1 && fields.rest() == "\x03") continue;  // the server had the password cached
      if (kind != 1 && kind != 0xfe) return Foreign(*packet);
      const absl::string_view plugin = kind == 1 ? "" : fields.Terminated();
      const bool is_clear =
          kind == 1 || plugin == "mysql_clear_password" || plugin == "sha256_password";
      std::string reply = "?";
      if (plugin == kNative || plugin == kSha2) {
        reply = Proof(plugin, std::string(fields.Take(20)));
      } else if (is_clear && target_.tls) {
        reply = Terminated(target_.password);
      } else {
        advice = is_clear ? "this login needs UseTLS" : absl::StrCat(plugin, " is not supported");
      }
      KONSUL_RETURN_IF_ERROR(Send(reply));
    }
  }

  static uint64_t Length(Cursor& fields) {
    const uint64_t first = fields.Little(1);
    if (first <= 0xfb) return first == 0xfb ? 0 : first;
    return fields.Little(first == 0xfc ? 2 : first == 0xfd ? 3 : 8);
  }

  absl::StatusOr<Rows> Query(absl::string_view text) {
    sequence_ = 0;
    KONSUL_RETURN_IF_ERROR(Send(absl::StrCat("\x03", text)));
    KONSUL_ASSIGN_OR_RETURN(std::string packet, Receive());
    Cursor head(packet);
    const uint64_t count = Length(head);
    if (count == 0 || count > kColumnsMax) return Foreign(packet);
    std::vector<std::string> names(count);
    for (std::string& name : names) {
      KONSUL_ASSIGN_OR_RETURN(packet, Receive());
      Cursor fields(packet);
      for (int i = 0; i < 4; ++i) fields.Take(Length(fields));  // catalog, schema and tables
      name = absl::StrReplaceAll(fields.Take(Length(fields)).substr(0, 64), {{"Master", "Source"}});
    }
    KONSUL_RETURN_IF_ERROR(Receive().status());  // the end of the columns
    for (Rows rows;;) {
      KONSUL_ASSIGN_OR_RETURN(packet, Receive());
      if (packet[0] == '\xfe' && packet.size() < 9) return rows;
      if (rows.size() == kRowsMax) return absl::ResourceExhaustedError("more than 1,024 rows");
      Cursor fields(packet);
      Row& row = rows.emplace_back();
      for (const std::string& name : names) row[name] = std::string(fields.Take(Length(fields)));
      if (!fields.ok()) return Foreign(packet);
    }
  }

  // A Galera node outside its cluster's quorum is writable, but refuses queries of tables.
  absl::Status CheckGalera() {
    if (!may_be_galera_) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(Rows rows, Query("SHOW GLOBAL STATUS LIKE 'wsrep_local_state'"));
    may_be_galera_ = !rows.empty();
    constexpr char kDonor[] = "2", kSynced[] = "4";
    if (rows.empty() || rows[0]["Value"] == kDonor || rows[0]["Value"] == kSynced) {
      return absl::OkStatus();
    }
    return Refused("the node is not synced with its Galera cluster");
  }

  // MySQL 8.0.22 renamed these statements, and 8.4 removed the old names.
  absl::StatusOr<Rows> Show(absl::string_view current, absl::string_view legacy) {
    constexpr uint64_t kSyntaxError = 1064;
    if (!is_mariadb_ && !is_legacy_) {
      absl::StatusOr<Rows> rows = Query(current);
      is_legacy_ = absl::IsFailedPrecondition(rows.status()) && error_code_ == kSyntaxError;
      if (!is_legacy_) return rows;
    }
    return Query(legacy);
  }

  uint8_t sequence_ = 0;
  uint64_t error_code_ = 0;
  bool is_mariadb_ = false, is_legacy_ = false, may_be_galera_ = true;
};

}  // namespace

std::unique_ptr<Protocol> MakeMysql(const env::Env& env, Target target,
                                    std::unique_ptr<env::Stream> stream) {
  return std::make_unique<Mysql>(env, std::move(target), std::move(stream));
}

}  // namespace konsul::protocols
