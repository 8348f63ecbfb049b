// What a check has found: whatever a program has printed, or a server answered. The catalog takes
// it, keeps it, and tells it as JSON that can be read.
#include <boost/json/parse.hpp>
#include <cstddef>
#include <cstdint>
#include <string>

#include "core/base/check.h"
#include "core/catalog/node.h"
#include "core/record/codec.h"
#include "core/record/json.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  catalog::Check check{.node = "n",
                       .id = "c",
                       .name = "c",
                       .status = std::string(catalog::kPassing),
                       .output = std::string(reinterpret_cast<const char*>(data), size)};
  KONSUL_CHECK(catalog::Complete(check).ok());
  KONSUL_CHECK(check.output.size() <= catalog::kOutputMax);
  const auto kept = record::Decode<catalog::Check>(record::Encode(check));
  KONSUL_CHECK(kept.ok() && *kept == check);
  record::JsonWriter json(false);
  record::WriteJson(*kept, json);
  boost::system::error_code error;
  const boost::json::value told = boost::json::parse(json.Take(), error);
  KONSUL_CHECK(!error && told.at("Output").is_string());
  return 0;
}
