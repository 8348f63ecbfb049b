#include "cmd/konsulctl/audit/chain.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/json.h"
#include "core/archive/sha256.h"

namespace konsul::ctl {
namespace {

struct Link {
  std::string prev, hash;
  bool intact = false;  // whether `hash` matches the line
};

// Removes OPENING, 64 digits and a quote from the end of `text`.
bool TakeMember(absl::string_view& text, absl::string_view opening, std::string& digits) {
  if (!absl::ConsumeSuffix(&text, "\"") || text.size() < archive::kSha256HexDigits) return false;
  digits = std::string(text.substr(text.size() - archive::kSha256HexDigits));
  text.remove_suffix(digits.size());
  return absl::ConsumeSuffix(&text, opening);
}

std::optional<Link> LinkOf(absl::string_view text) {
  Link link;
  if (!absl::ConsumeSuffix(&text, "}") || !TakeMember(text, ",\"hash\":\"", link.hash)) {
    return std::nullopt;
  }
  archive::Sha256 sum;
  sum.Add(text);
  link.intact = sum.TakeHex() == link.hash;
  if (!TakeMember(text, ",\"prev\":\"", link.prev)) return std::nullopt;
  return link;
}

}  // namespace

std::string AuditLine::Place() const { return absl::StrCat(file, ":", number); }

void AuditChain::Fail(const std::string& place, absl::string_view problem) {
  damage_ = absl::DataLossError(absl::StrCat(place, ": ", problem));
}

void AuditChain::Add(const AuditLine& line) {
  if (!damage_.ok() && !gap_) return;
  const std::optional<Link> link = LinkOf(line.text);
  if (gap_) {
    if (!link || link->prev != summary_.last_hash) return;
    Fail(*gap_, "reordered: the entry that belongs here is at " + line.Place());
    gap_.reset();
    return;
  }
  if (!link) {
    if (ParseObject(line.text).ok()) return Fail(line.Place(), "unchained: the entry has no hash");
    // A crash leaves the start of an entry, or zeros where the data did not reach the disk.
    if (line.text.empty() || (line.text[0] != '{' && line.text[0] != '\0')) {
      return Fail(line.Place(), "edited: the line is not an audit entry");
    }
    summary_.torn.push_back(line.Place());
    if (line.terminated && !unconfirmed_) unconfirmed_ = line.Place();
    return;
  }
  if (!link->intact) return Fail(line.Place(), "edited: the entry does not match its hash");
  const bool starts = link->prev.find_first_not_of('0') == std::string::npos;
  // Without an earlier entry, only the start of a chain proves that an incomplete line was no
  // entry.
  if (summary_.entries == 0 && !summary_.torn.empty() && !starts) {
    return Fail(summary_.torn.front(), "edited: the entry is incomplete");
  }
  if (summary_.entries > 0 && link->prev != summary_.last_hash) {
    if (unconfirmed_) return Fail(*unconfirmed_, "edited: the entry is incomplete");
    gap_ = line.Place();
    return Fail(*gap_, starts ? "unchained: a new chain starts here"
                              : "removed: the entry's predecessor is missing or was replaced");
  }
  unconfirmed_.reset();
  if (summary_.entries++ == 0) summary_.first_prev = link->prev;
  summary_.last_hash = link->hash;
  head_found_ = head_found_ || link->hash == head_ || link->prev == head_;
}

absl::StatusOr<AuditChain::Summary> AuditChain::Finish() const {
  if (!damage_.ok()) return damage_;
  if (unconfirmed_) return absl::DataLossError(*unconfirmed_ + ": edited: the entry is incomplete");
  if (summary_.entries == 0) return absl::NotFoundError("the audit log has no entries");
  if (!head_.empty() && !head_found_) {
    return absl::NotFoundError(absl::StrCat("the chain does not contain ", head_,
                                            ": the log was rewritten, truncated or rotated away"));
  }
  return summary_;
}

}  // namespace konsul::ctl
