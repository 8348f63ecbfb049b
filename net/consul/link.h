// HTTP connections to the servers of a Consul cluster, for a migration (core/migration/link.h).
#ifndef KONSUL_NET_CONSUL_LINK_H_
#define KONSUL_NET_CONSUL_LINK_H_

#include <string>

#include "core/env/env.h"
#include "core/env/node_tls.h"
#include "core/env/tls.h"
#include "core/migration/link.h"

namespace konsul::consul {

// The pointers may be null. They outlive the links, and so does the environment.
struct Means {
  env::Tls* tls = nullptr;
  env::NodeTls* node_tls = nullptr;
  std::string server_name;  // in the certificates of this datacenter's servers
};

migration::LinkFactory LinksWith(const env::Env& env, Means means);

}  // namespace konsul::consul

#endif  // KONSUL_NET_CONSUL_LINK_H_
