// Validates KV writes on the server that receives them, before they are proposed
// (docs/internals/decisions/0044-schemas-are-checked-before-the-log.md). Everything may suspend.
#ifndef KONSUL_CORE_KV_SCHEMA_CHECKER_H_
#define KONSUL_CORE_KV_SCHEMA_CHECKER_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/long_reads.h"
#include "core/api/node.h"
#include "core/kv/schema/store.h"

namespace konsul::jsonschema {
class Schema;
struct Limits;
}  // namespace konsul::jsonschema

namespace konsul::schema {

// In one response.
inline constexpr size_t kViolationsMax = 20;

struct Violation {
  std::string key, prefix;
  uint64_t version = 0;
  std::string field = {}, reason = {};

  // One line that names all of these.
  std::string Text() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Key", &Violation::key, 0), Field("Prefix", &Violation::prefix, 1),
                        Field("Version", &Violation::version, 2),
                        Field("Field", &Violation::field, 3)
                            .About("A JSON pointer into the value; empty for the whole value."),
                        Field("Reason", &Violation::reason, 4));
  }
};

// Validates against the schemas in `tables`, which outlive it and pace its work. For one fiber.
// Errors are those of the tables, and DeadlineExceeded.
class Checker {
 public:
  Checker(api::Node& node, const api::FrozenTables& tables, Instant deadline)
      : node_(node), tables_(tables), deadline_(deadline) {}

  const api::FrozenTables& tables() const { return tables_; }
  // For IsStale: covers every key that was checked so far.
  uint64_t validated() const { return validated_; }

  // Appends the violations of all schemas of `key`, until `out` has kViolationsMax.
  absl::Status Check(absl::string_view key, absl::string_view value, std::vector<Violation>& out);
  // InvalidArgument that lists them, if there are any.
  absl::Status Require(absl::string_view key, absl::string_view value);
  // The same as Check for one schema, which need not be stored.
  absl::Status CheckAgainst(const Current& schema, absl::string_view key, absl::string_view value,
                            std::vector<Violation>& out);
  // InvalidArgument unless `text` is a schema that can be enforced.
  absl::Status CheckSchema(absl::string_view text);

 private:
  jsonschema::Limits MakeLimits() const;
  absl::StatusOr<jsonschema::Schema> Compile(absl::string_view text);

  api::Node& node_;
  const api::FrozenTables& tables_;
  const Instant deadline_;
  uint64_t validated_ = 0;
};

// Runs `check` if the namespace has schemas, and then `execute`, which proposes the write with
// Checker::validated. Both are repeated if this server's schemas turn out to be outdated, so only
// the latest schemas accept or refuse a write. Returns their errors, or those of a read barrier.
absl::StatusOr<state::Outcome> ExecuteChecked(
    api::Node& node, absl::FunctionRef<absl::Status(Checker&)> check,
    absl::FunctionRef<absl::StatusOr<state::Outcome>(uint64_t validated)> execute);

}  // namespace konsul::schema

#endif  // KONSUL_CORE_KV_SCHEMA_CHECKER_H_
