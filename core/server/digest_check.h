// Decides from rounds of digest comparisons whether this server's state has diverged
// (docs/operations/upgrade.md). Plain data: never suspends or fails.
#ifndef KONSUL_CORE_SERVER_DIGEST_CHECK_H_
#define KONSUL_CORE_SERVER_DIGEST_CHECK_H_

#include <cstddef>

#include "core/base/time.h"

namespace konsul::server {

class DigestCheck {
 public:
  static constexpr Duration kInterval = 5s;

  // What the voters, this server included, reported. Those that could not be compared count only in
  // `voters`.
  struct Round {
    size_t voters = 0;
    size_t equal = 0;
    size_t different = 0;
    size_t different_and_verified = 0;
  };

  void Add(const Round& round, Instant now) {
    mismatches_ = round.different;
    verified_until_ = round.equal > round.voters / 2 ? now + 2 * kInterval : Instant::Past();
    outvoted_ = round.different_and_verified > round.voters / 2 ? outvoted_ + 1 : 0;
  }

  size_t mismatches() const { return mismatches_; }
  // Whether a majority recently had this server's state.
  bool IsVerified(Instant now) const { return now < verified_until_; }
  // Whether a majority agrees on another state.
  bool diverged() const { return outvoted_ >= kRounds; }

 private:
  // These outlast a verification from before the mismatch, so servers that all differ keep their
  // data.
  static constexpr size_t kRounds = 4;

  size_t mismatches_ = 0;
  size_t outvoted_ = 0;  // rounds in a row
  Instant verified_until_ = Instant::Past();
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_DIGEST_CHECK_H_
