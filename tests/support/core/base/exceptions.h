// For tests of core/base/contain.h and its callers.
#ifndef KONSUL_TESTS_SUPPORT_CORE_BASE_EXCEPTIONS_H_
#define KONSUL_TESTS_SUPPORT_CORE_BASE_EXCEPTIONS_H_

#include <stdexcept>

#include "core/base/contain.h"

namespace konsul {

// While it lives, this thread contains exceptions as a real node does.
class AsInProduction {
 public:
  AsInProduction() = default;
  ~AsInProduction() { SurviveExceptions(before_); }
  AsInProduction(const AsInProduction&) = delete;
  AsInProduction& operator=(const AsInProduction&) = delete;

 private:
  const bool before_ = SurviveExceptions(true);
};

[[noreturn]] inline void ThrowPlanted() { throw std::out_of_range("planted"); }

}  // namespace konsul

#endif  // KONSUL_TESTS_SUPPORT_CORE_BASE_EXCEPTIONS_H_
