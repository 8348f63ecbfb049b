// Services whose instances were deregistered, according to the catalog's history, and the records
// of their retirement. Functions suspend as their transaction does, and their errors are the
// store's.
#ifndef KONSUL_CORE_ALERT_DEPARTURES_H_
#define KONSUL_CORE_ALERT_DEPARTURES_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "core/alert/store/records.h"
#include "core/base/time.h"
#include "core/state/table.h"

namespace konsul::alert {

// Of a service's last instances. The service may have others by now.
struct Departure {
  uint64_t index = 0;    // of the last deregistration, or from which an alert fires
  bool failing = false;  // the last one had been healthy, and was critical when it left
  // For how long one of them had been registered, up to kLifetimeMax.
  Duration lifetime{};
  bool fires = false;       // the service has an alert that outlasts its instances
  bool of_primary = false;  // one of them was a database's primary
  std::string owner = {};   // of the last one that had one
};
using Departures = std::map<std::string, Departure>;  // by state::ServiceNameKey

// Those since that time, except of services whose last instance was in maintenance.
absl::StatusOr<Departures> FindDepartures(const state::ReadTxn& tables, Duration since);

// The summary of an alert that fires until the service has a primary again, or is retired.
std::string LostPrimarySummary(const std::string& service);
bool IsForLostPrimary(const Alert& alert);

// Whether the alert keeps firing while its service has no instances.
bool OutlastsInstances(const Alert& alert);

// A resolved alert which records that the service's departures up to `index` were intended. `index`
// is at least that of the last change of the alerts.
Alert MakeRetirement(const std::string& name_space, const std::string& service, uint64_t index,
                     const std::string& now);
bool IsRetirement(const Alert& alert);
// The `index` of a retirement; of another alert, an index before it fired.
uint64_t IndexOf(const Alert& alert);
// The service that is retired together with this one: a sidecar's own, or else the same.
std::string RetiredWith(const std::string& service);

}  // namespace konsul::alert

#endif  // KONSUL_CORE_ALERT_DEPARTURES_H_
