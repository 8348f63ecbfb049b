// What clients of Eureka send, as XML or JSON. What is read is refused or registered, and can be
// shown to others.
#include <boost/json/parse.hpp>
#include <cstddef>
#include <cstdint>

#include "core/eureka/instance.h"
#include "core/eureka/xml.h"

namespace konsul::eureka {
namespace {

void Use(const boost::json::object& body) {
  state::Pace pace;
  (void)ToXml(body, pace);
  const auto read = ReadInstance(body, "A");
  if (!read.ok()) return;
  catalog::Instance instance{.service = read->service};
  for (const auto& check : read->checks) {
    instance.checks.push_back({.id = check.id, .status = check.status, .notes = check.notes});
  }
  (void)ToXml(Show(instance), pace);
}

}  // namespace
}  // namespace konsul::eureka

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  const absl::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto read = eureka::FromXml(text); read.ok()) eureka::Use(*read);
  boost::system::error_code error;
  const boost::json::value value = boost::json::parse({text.data(), text.size()}, error);
  if (!error && value.is_object()) eureka::Use(value.get_object());
  return 0;
}
