// Counters for copies of source files (sites.py). Each counts how often one mutation would have
// changed a value or the control flow. They live in the file $KONSUL_REACH, so they include forked
// and killed processes. $KONSUL_MUTANT names a site whose mutation is applied (explore.py).
#ifndef KONSUL_TESTS_MUTATION_REACH_H_
#define KONSUL_TESTS_MUTATION_REACH_H_

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>

// An unoptimised build would spend most of its time in calls to these functions.
#define KONSUL_REACH_INLINE [[gnu::always_inline]] constexpr

namespace reach {

inline uint32_t* Map() {
  const char* path = std::getenv("KONSUL_REACH");
  const int file = path == nullptr ? -1 : open(path, O_RDWR | O_CLOEXEC);
  if (file < 0) return nullptr;
  const auto bytes = static_cast<size_t>(lseek(file, 0, SEEK_END));
  void* memory = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  close(file);
  return memory == MAP_FAILED ? nullptr : static_cast<uint32_t*>(memory);
}

inline uint32_t* const kCounters = Map();

inline int Selected() {
  const char* number = std::getenv("KONSUL_MUTANT");
  return number == nullptr ? -1 : static_cast<int>(std::strtol(number, nullptr, 10));
}

inline const int kSelected = Selected();

KONSUL_REACH_INLINE bool On(int site) {
  return !__builtin_is_constant_evaluated() && site == kSelected;
}

KONSUL_REACH_INLINE void Hit(int site) {
  if (!__builtin_is_constant_evaluated() && kCounters != nullptr) ++kCounters[site];
}

KONSUL_REACH_INLINE bool Negated(int site, bool value) {
  Hit(site);
  return value != On(site);
}

// A dropped condition matters only when it has the other value.
KONSUL_REACH_INLINE bool If(int site, bool matters, bool value) {
  if (value == matters) Hit(site);
  return value;
}

// The left side of a comparison. A moved boundary matters only when both sides are equal.
template <typename Left>
struct Side {
  int site;
  const Left& left;

  constexpr bool Counted(const auto& right, bool result) const {
    return (left < right) == (left <= right) ? result : Negated(site, result);
  }
  constexpr bool operator<(const auto& right) const { return Counted(right, left < right); }
  constexpr bool operator<=(const auto& right) const { return Counted(right, left <= right); }
  constexpr bool operator>(const auto& right) const { return Counted(right, left > right); }
  constexpr bool operator>=(const auto& right) const { return Counted(right, left >= right); }
};

constexpr int Sign(auto ordering) { return ordering < 0 ? -1 : static_cast<int>(ordering > 0); }

template <typename Left>
constexpr Side<Left> Edge(int site, const Left& left) {
  return {site, left};
}

}  // namespace reach

#endif  // KONSUL_TESTS_MUTATION_REACH_H_
