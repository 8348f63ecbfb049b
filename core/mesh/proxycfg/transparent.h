// What Envoy and the built-in proxy share in transparent mode. Pure.
#ifndef KONSUL_CORE_MESH_PROXYCFG_TRANSPARENT_H_
#define KONSUL_CORE_MESH_PROXYCFG_TRANSPARENT_H_

#include <string>

namespace konsul::proxycfg {

// Whether only the servers may assign this address: no registration or Destination can claim it.
bool IsVirtual(const std::string& host);

}  // namespace konsul::proxycfg

#endif  // KONSUL_CORE_MESH_PROXYCFG_TRANSPARENT_H_
