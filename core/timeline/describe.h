// Describes stored changes, with the commands that undo them. Nothing suspends; errors are
// DataLoss.
#ifndef KONSUL_CORE_TIMELINE_DESCRIBE_H_
#define KONSUL_CORE_TIMELINE_DESCRIBE_H_

#include <string>

#include "core/catalog/history.h"
#include "core/kv/history/records.h"
#include "core/timeline/revisions.h"
#include "core/timeline/timeline.h"

namespace konsul::timeline {

// RFC 3339; empty for 0.
std::string FormatTime(Duration time);

class Describer {
 public:
  // Commands name the datacenter and the namespace of `node`, where these are ambiguous.
  explicit Describer(const api::Node& node);

  Change OfHealth(const catalog::HealthChange& row) const;
  Change OfKey(const history::Version& version) const;
  // The last change of a key under `prefix` that has no history.
  Change OfKey(absl::string_view key, uint64_t index, const char* verb,
               absl::string_view prefix) const;
  absl::StatusOr<Change> OfEntry(const Revision& revision) const;
  // `has_roles`: a database check sets the instance's role tags.
  static absl::StatusOr<Change> OfService(const Revision& revision, const catalog::Service& after,
                                          bool has_roles);

 private:
  std::string namespace_flag_, flags_;
};

}  // namespace konsul::timeline

#endif  // KONSUL_CORE_TIMELINE_DESCRIBE_H_
