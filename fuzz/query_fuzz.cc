// Prepared queries. A template that is accepted can be filled in for any name.
#include <boost/json/parse.hpp>
#include <cstddef>
#include <cstdint>

#include "core/base/check.h"
#include "core/query/template.h"
#include "core/record/json.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  const absl::string_view text(reinterpret_cast<const char*>(data), size);
  boost::system::error_code error;
  const boost::json::value value = boost::json::parse({text.data(), text.size()}, error);
  query::PreparedQuery query;
  if (error || !record::ReadJson(value, record::Others::kAllowed, query).ok()) return 0;
  if (!query.Validate().ok() || !query.is_template()) return 0;
  for (const absl::string_view name : {"", "geo-db-primary", "${name.full}"}) {
    const auto filled = query::FillIn(query, name);
    KONSUL_CHECK(filled.ok(), filled.status().ToString());
  }
  return 0;
}
