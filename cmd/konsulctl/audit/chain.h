// Verifies the hash chain of an audit log, line by line and in constant memory. Pure.
//
// Each entry ends in ,"prev":"HEX","hash":"HEX"}. `hash` is the SHA-256 of the bytes before
// ,"hash":" and `prev` is the previous entry's hash. The chain has no key: only a hash noted
// elsewhere reveals a log that was rewritten from some entry on, or cut short.
#ifndef KONSUL_CMD_KONSULCTL_AUDIT_CHAIN_H_
#define KONSUL_CMD_KONSULCTL_AUDIT_CHAIN_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::ctl {

// The views are valid during the call that receives the line.
struct AuditLine {
  absl::string_view file;
  uint64_t number = 0;     // from 1
  absl::string_view text;  // without the newline
  bool terminated = true;  // whether a newline follows

  std::string Place() const;  // "FILE:NUMBER"
};

class AuditChain {
 public:
  struct Summary {
    uint64_t entries = 0;
    std::string first_prev, last_hash;
    std::vector<std::string> torn;  // places of incomplete writes that do not break the chain
  };

  // Unless `head` is empty, the chain must contain that hash.
  explicit AuditChain(std::string head = "") : head_(std::move(head)) {}

  // Lines come oldest first.
  void Add(const AuditLine& line);
  // DataLoss with the place and kind of the first damage; NotFound for a missing head or no
  // entries.
  absl::StatusOr<Summary> Finish() const;

 private:
  void Fail(const std::string& place, absl::string_view problem);

  const std::string head_;
  bool head_found_ = false;
  Summary summary_;
  // The first incomplete line since the last entry, if it cannot be the end of the log.
  std::optional<std::string> unconfirmed_;
  absl::Status damage_;
  // The place of an entry that does not follow its predecessor. Later lines decide whether the
  // expected entry was moved or removed.
  std::optional<std::string> gap_;
};

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_AUDIT_CHAIN_H_
