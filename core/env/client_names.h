// For implementations of env::NodeTls. Pure.
#ifndef KONSUL_CORE_ENV_CLIENT_NAMES_H_
#define KONSUL_CORE_ENV_CLIENT_NAMES_H_

#include <string>
#include <vector>

namespace konsul::env {

// Reduces the names of a certificate from the auto_encrypt CA to those of a client agent. That CA's
// key is in every snapshot, so it must never be able to vouch for a server.
inline void KeepClientNames(std::vector<std::string>& names) {
  std::erase_if(names, [](const std::string& name) { return !name.starts_with("client."); });
  if (names.empty()) names.emplace_back("client.auto-encrypt");
}

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_CLIENT_NAMES_H_
