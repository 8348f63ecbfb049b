// The client protocol of MySQL and MariaDB: logins and queries
// (https://dev.mysql.com/doc/dev/mysql-server/latest/PAGE_PROTOCOL.html). Ownership, suspension and
// errors are those of connection.h.
#ifndef KONSUL_CORE_AGENT_PROTOCOLS_MYSQL_CLIENT_H_
#define KONSUL_CORE_AGENT_PROTOCOLS_MYSQL_CLIENT_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/agent/protocols/protocol.h"

namespace konsul::protocols {

class MysqlClient : public Protocol {
 public:
  using Protocol::Protocol;

  absl::Status LogIn() final;

 protected:
  // NULL is empty. In the names of columns, "Source" replaces "Master".
  using Row = std::map<std::string, std::string>;
  using Rows = std::vector<Row>;

  absl::StatusOr<Rows> Query(absl::string_view text);

  bool is_mariadb_ = false;
  uint64_t error_code_ = 0;  // of the server's last error

 private:
  absl::Status Send(absl::string_view packet);
  absl::StatusOr<std::string> Receive();  // never empty
  std::string Proof(absl::string_view plugin, const std::string& nonce) const;
  absl::Status Authenticate(std::string nonce);

  uint8_t sequence_ = 0;
};

}  // namespace konsul::protocols

#endif  // KONSUL_CORE_AGENT_PROTOCOLS_MYSQL_CLIENT_H_
