// The fields of each kind of config entry, as compile-time tables. schema.cc decodes by them.
#ifndef KONSUL_CORE_MESH_CONFIG_FIELDS_H_
#define KONSUL_CORE_MESH_CONFIG_FIELDS_H_

#include <cstdint>

#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/filter/type.h"
#include "core/state/level.h"

namespace konsul::mesh {

struct Field {
  enum Type : uint8_t {
    kText,        // without control characters
    kProse,       // any text
    kChoice,      // one of the words in `note`
    kService,     // the name of a service
    kPath,        // starts with a slash
    kRegex,       // RE2
    kHeaderName,  // of a header that a proxy may change
    kSpace,       // a namespace or "*"; stored as part of a name (tenancy.h)
    kBool,
    kPort,
    kNumber,       // 0 to 2^32 - 1
    kWeight,       // 0 to 100, in steps of 0.01
    kDuration,     // shown as "5s"
    kTimeout,      // likewise; a negative one turns the timeout off
    kNanoseconds,  // a duration that is shown as a number
    kObject,       // has `members`
    kOpaque,       // an object with any members
    // These are never stored.
    kTenant,   // must be empty or "default"
    kForeign,  // names a sameness group; must be empty
    kRefused,  // must be empty, for the reason in `note`
    kIgnored,
  };
  enum Flag : uint8_t {
    kList = 1,
    kMap = 2,
    kAlways = 4,    // shown as a zero value when it is missing
    kKeepZero = 8,  // an explicit zero differs from a missing value
    kLower = 16,
    kUpper = 32,
    kOmitEmpty = 64,  // an object that means nothing without members
  };

  absl::string_view name;
  Type type = kText;
  uint8_t flags = 0;
  absl::string_view note = {};
  absl::Span<const Field> members = {};
};

constexpr Field Object(absl::string_view name, absl::Span<const Field> members, uint8_t flags = 0) {
  return {name, Field::kObject, flags, {}, members};
}
constexpr Field Choice(absl::string_view name, absl::string_view words, uint8_t flags = 0) {
  return {name, Field::kChoice, flags, words};
}

struct KindFields {
  absl::string_view kind;
  absl::Span<const Field> fields;  // without CommonFields
  bool cluster_wide = false;       // it belongs to no namespace
  uint64_t level = state::kLevelMesh;
};

// Ordered so that an entry usually depends only on entries of earlier kinds.
absl::Span<const KindFields> Kinds();
// Null for an unknown kind.
const KindFields* FindKind(absl::string_view kind);
absl::Span<const Field> CommonFields();

// What `?filter=` may select in entries of a kind; for an unknown kind, the common fields.
filter::Type FilterType(absl::string_view kind);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_FIELDS_H_
