// A schema on the first line and a value after it. The verdict must not depend on how many
// violations are collected, must be the opposite under "not", and must point into the value.
#include <cstddef>
#include <cstdint>

#include "absl/strings/match.h"
#include "core/base/check.h"
#include "core/jsonschema/schema.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace jsonschema = konsul::jsonschema;
  const absl::string_view input(reinterpret_cast<const char*>(data), size);
  const absl::string_view first = input.substr(0, input.find('\n'));
  const absl::string_view rest = input.substr(first.size());
  const jsonschema::Limits all{.work = 100'000}, one{.violations = 1, .work = 100'000};
  const auto document = jsonschema::Parse(first);
  if (!document.ok()) return 0;
  const auto schema = jsonschema::Schema::Compile(*document, all);
  if (!schema.ok()) return 0;
  schema->ValidateText(rest, all).IgnoreError();
  const auto value = jsonschema::Parse(rest);
  if (!value.ok()) return 0;
  const auto violations = schema->Validate(*value, all);
  if (!violations.ok()) return 0;
  const auto earliest = schema->Validate(*value, one);
  KONSUL_CHECK(earliest.ok() && earliest->size() == (violations->empty() ? 0U : 1U));
  for (const jsonschema::Violation& each : *violations) {
    boost::system::error_code error;
    KONSUL_CHECK(value->find_pointer(each.pointer, error) != nullptr, each.pointer);
  }
  // Wrapping would change what references mean.
  if (absl::StrContains(jsonschema::Canonical(*document), "$ref")) return 0;
  boost::json::object wrapper;
  wrapper["not"] = *document;
  const auto negated = jsonschema::Schema::Compile(wrapper, all);
  if (!negated.ok()) return 0;
  const auto opposite = negated->Validate(*value, all);
  KONSUL_CHECK(!opposite.ok() || opposite->empty() != violations->empty());
  return 0;
}
