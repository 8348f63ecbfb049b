// SPIFFE IDs, which round-trip for any service name, and the CA's configuration.
#include <cstddef>
#include <cstdint>
#include <string>

#include "core/base/check.h"
#include "core/mesh/ca/config.h"
#include "core/mesh/ca/spiffe.h"
#include "core/mesh/defaults/name.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace ca = konsul::ca;
  const std::string text(data, data + size);
  if (const auto id = ca::ParseServiceUri(text)) KONSUL_CHECK(!id->service.empty());
  const auto id =
      ca::ParseServiceUri(ca::ServiceUri("t.consul", "dc1", konsul::mesh::Name(text, "").Key()));
  KONSUL_CHECK(id ? id->service == text && id->name_space == "default" && id->datacenter == "dc1"
                  : text.empty());
  for (const auto provider : {ca::kBuiltIn, ca::kVault}) {
    const auto config = ca::ParseConfig(provider, text);
    KONSUL_CHECK(!config.ok() ||
                 (config->leaf_ttl.count() > 0 && config->leaf_ttl < config->root_ttl));
  }
  return 0;
}
