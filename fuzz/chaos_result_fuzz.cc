// result.json as `konsulctl chaos report` reads it. An accepted one can be written again without
// change, and in every other format.
#include <boost/json/serialize.hpp>
#include <cstddef>
#include <cstdint>
#include <pugixml.hpp>

#include "chaos/results/formats.h"
#include "core/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul::chaos;
  const auto summary = ParseSummary({reinterpret_cast<const char*>(data), size});
  if (!summary.ok()) return 0;
  const auto again = ParseSummary(boost::json::serialize(ToJson(*summary)));
  KONSUL_CHECK(again.ok() && ToJson(*again) == ToJson(*summary));
  KONSUL_CHECK(pugi::xml_document().load_string(JunitXml(*summary).c_str()));
  KONSUL_CHECK(!PrometheusText({*summary}).empty() && !MarkdownTable({*summary}).empty());
  return 0;
}
