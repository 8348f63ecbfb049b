// State that a feature keeps in memory, outside the tables (docs/development/add-a-feature.md).
// api::Runtimes (runtimes.h) owns it, and handlers reach it through Node::Get and Node::Find.
// Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_API_RUNTIME_H_
#define KONSUL_CORE_API_RUNTIME_H_

#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/histogram.h"
#include "core/base/time.h"
#include "core/fiber/scheduler.h"

namespace konsul::api {

// One sample of a metric. The samples of a metric are consecutive.
struct Reading {
  absl::string_view name, help;
  std::vector<std::pair<std::string, std::string>> labels;
  double value = 0;
  bool counter = false;  // implied by a name that ends in "_total"; otherwise a gauge
  const Histogram* histogram = nullptr;  // instead of `value`
};

// An element of Node::metrics.
class MetricSource {
 public:
  virtual ~MetricSource() = default;
  // Appends the current readings for /v1/agent/metrics. Never suspends.
  virtual void AppendMetrics(std::vector<Reading>&) {}
};

// One optional value for each type, found in constant time. Slots are numbered before main() in an
// unspecified order, so they cannot be iterated.
size_t NewTypeSlot();
template <typename T>
inline const size_t kTypeSlot = NewTypeSlot();

template <typename Pointer>
class TypeSlots {
 public:
  template <typename T>
  T* Find() const {
    const size_t slot = kTypeSlot<T>;
    return slot < slots_.size() ? static_cast<T*>(std::to_address(slots_[slot])) : nullptr;
  }
  template <typename T>
  Pointer& At() {
    if (kTypeSlot<T> >= slots_.size()) slots_.resize(kTypeSlot<T> + 1);
    return slots_[kTypeSlot<T>];
  }

 private:
  std::vector<Pointer> slots_;
};

// The configuration of runtimes: one struct for each type. Copies share the structs.
class RuntimeSettings {
 public:
  template <typename T>
  void Set(T value) {
    slots_.At<const T>() = std::make_shared<const T>(std::move(value));
  }
  // Null if it was not set.
  template <typename T>
  const T* Find() const {
    return slots_.Find<const T>();
  }
  // The type's defaults if it was not set.
  template <typename T>
  T Get() const {
    return Find<T>() == nullptr ? T() : *Find<T>();
  }

 private:
  TypeSlots<std::shared_ptr<const void>> slots_;
};

// The constructor takes the Node first, and neither suspends nor spawns. A runtime is destroyed
// after all requests and the fibers of Start have ended, and before its node and the runtimes that
// were added earlier.
//
// In a namespace, Reload, Drain and AppendMetrics are not called; the root's runtime does that
// work.
class Runtime : public MetricSource {
 public:
  // True lets reads that network segments restrict find it (segments.h). Its caches must then be
  // keyed by SegmentFingerprint.
  static constexpr bool kServesFilteredReads = false;

  Runtime() = default;
  Runtime(const Runtime&) = delete;
  Runtime& operator=(const Runtime&) = delete;

  // Applies the settings that can change: once before Start, where an error ends the node, and
  // again at each reload, where the client gets the error. May suspend.
  virtual absl::Status Reload(const RuntimeSettings&) { return absl::OkStatus(); }
  // Spawns background work, which returns when the group is cancelled. Never suspends.
  virtual void Start(fiber::Group&) {}
  // Only before a graceful shutdown, while writes still succeed. May suspend until the deadline.
  virtual void Drain(Instant) {}
  // Ends fibers in the runtime's own groups. Called once, with or without Start; after a crash, on
  // a cancelled fiber. May suspend.
  virtual void Stop() {}
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_RUNTIME_H_
