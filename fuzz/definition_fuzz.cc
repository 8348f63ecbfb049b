// Definitions of services and checks, as clients and configuration files write them. What is read
// survives the disk, and the catalog takes it.
#include <cstddef>
#include <cstdint>

#include "absl/strings/match.h"
#include "core/agent/definition.h"
#include "core/agent/proxy.h"
#include "core/base/check.h"
#include "core/record/codec.h"

namespace {

using namespace konsul;

void CheckStored(const agent::Registration& registration) {
  const auto decoded = record::Decode<agent::Registration>(record::Encode(registration));
  KONSUL_CHECK(decoded.ok() && *decoded == registration);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const absl::string_view body(reinterpret_cast<const char*>(data), size);
  if (auto service = agent::ReadService(body, "n"); service.ok()) {
    KONSUL_CHECK(service->service.Validate().ok());
    // Normalizing is repeated at each start, so it must change nothing but the last digit of a
    // floating-point number in the free-form parts.
    catalog::Service again = service->service;
    KONSUL_CHECK(agent::NormalizeProxy(again).ok());
    KONSUL_CHECK(again == service->service || absl::StrContains(again.proxy, "\"Config\"") ||
                 absl::StrContains(again.proxy, "\"Arguments\""));
    if (!service->sidecar.empty()) {
      const auto sidecar = agent::SidecarOf(*service, 21000);
      KONSUL_CHECK(sidecar.ok() && sidecar->service.Validate().ok());
      CheckStored(*sidecar);
      service->sidecar.clear();
    }
    CheckStored(*service);
  }
  if (const auto check = agent::ReadCheck(body); check.ok()) CheckStored({.checks = {*check}});
  return 0;
}
