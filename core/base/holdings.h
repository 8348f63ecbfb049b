// What each owner holds of a shared cache or limit, so that one owner cannot displace the others
// (docs/reference/limits.md#shares). A value; never suspends.
#ifndef KONSUL_CORE_BASE_HOLDINGS_H_
#define KONSUL_CORE_BASE_HOLDINGS_H_

#include <cstddef>
#include <functional>
#include <map>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul {

class Holdings {
 public:
  void Add(absl::string_view owner, size_t weight);
  // The owner must hold that much.
  void Remove(absl::string_view owner, size_t weight);

  // Whether eviction must pass over this owner, because another one holds more than half. Some
  // owner is never spared.
  bool Spares(absl::string_view owner) const;
  size_t HeldBy(absl::string_view owner) const;
  size_t total() const { return total_; }

 private:
  std::map<std::string, size_t, std::less<>> by_owner_;  // no entry is zero
  std::string largest_;  // the last owner that held more than half after it had added
  size_t total_ = 0;
};

}  // namespace konsul

#endif  // KONSUL_CORE_BASE_HOLDINGS_H_
