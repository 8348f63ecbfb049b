// Config entries in JSON or HCL. What is accepted must be accepted again as the API shows it.
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>

#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "core/base/check.h"
#include "core/hcl/hcl.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/schema.h"
#include "core/record/json_reader.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  using enum mesh::Origin;
  const absl::string_view text(reinterpret_cast<const char*>(data), size);
  absl::StatusOr<boost::json::value> value = record::ParseJson(text);
  // HCL may hold malformed UTF-8, whose replacement changes lengths.
  const bool is_json = value.ok();
  if (!is_json) value = hcl::Parse(text);
  if (!value.ok()) return 0;
  for (const mesh::Origin origin : {kConfig, kLegacy, kImport}) {
    const absl::StatusOr<mesh::Entry> entry = mesh::ParseEntry(*value, origin);
    if (!entry.ok() || !is_json) continue;
    const absl::StatusOr<mesh::Entry> again = mesh::ParseEntry(entry->Shown(), origin);
    KONSUL_CHECK(again.ok(), again.status().message());
    // Opaque objects may hold fractions, which the JSON parser rounds.
    const bool opaque = absl::StrContains(entry->body, "\"Config\":") ||
                        absl::StrContains(entry->body, "\"Arguments\":");
    KONSUL_CHECK(opaque || *again == *entry, again->body);
  }
  return 0;
}
