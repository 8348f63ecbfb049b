// Network segments: the record, and the command that changes it (docs/guides/segments.md).
#ifndef KONSUL_CORE_TENANCY_SEGMENT_SEGMENT_H_
#define KONSUL_CORE_TENANCY_SEGMENT_SEGMENT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"
#include "core/state/table.h"

namespace konsul::segment {

inline constexpr char kDefault[] = "default";  // of unassigned nodes and clients
inline constexpr char kEvery[] = "*";
inline constexpr size_t kSegmentsMax = 256;
inline constexpr size_t kCidrsMax = 64;  // of one segment
inline constexpr size_t kNameMax = 64;
inline constexpr size_t kDescriptionMax = 1024;

// InvalidArgument says what a name consists of.
absl::Status ValidateName(absl::string_view name);

struct Segment {
  std::string name;
  std::string description;
  std::vector<std::string> cidrs;
  std::vector<std::string> discover;
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kSegments;
  static constexpr absl::string_view kNoun = "segment";
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  std::string Key() const { return name; }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Name", &Segment::name, 0), Field("Description", &Segment::description, 1),
        Field("CIDRs", &Segment::cidrs, 2).About("Networks whose clients and nodes belong to it."),
        Field("Discover", &Segment::discover, 3)
            .About("Other segments that it may discover; * for all."),
        Field("CreateIndex", &Segment::create_index, 4).Label("indexes"),
        Field("ModifyIndex", &Segment::modify_index, 5).Label("indexes"));
  }
  friend bool operator==(const Segment&, const Segment&) = default;
};

// Stores or deletes a segment. Refused if there are too many, or another one has the same CIDR.
struct Write {
  Segment row;
  bool remove = false;

  static constexpr uint8_t kCommand = 32;
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Embedded("", &Write::row, 0), record::Hidden(&Write::remove, 1));
  }
  friend bool operator==(const Write&, const Write&) = default;
};

// Suspends as state::Effects does.
state::OutcomeOr Apply(state::Effects& effects, const Write& write);

}  // namespace konsul::segment

#endif  // KONSUL_CORE_TENANCY_SEGMENT_SEGMENT_H_
