// Consul's `http_config`: what an agent's own HTTP listeners refuse and add. It does not apply to
// requests that other agents forward, nor to DNS and watches.
#ifndef KONSUL_NET_API_POLICY_H_
#define KONSUL_NET_API_POLICY_H_

#include <map>
#include <string>
#include <vector>

#include "core/http/message.h"

namespace konsul::net_api {

struct Policy {
  std::vector<std::string> blocked_prefixes;
  std::vector<std::string> writer_networks;  // CIDR; empty: any
  std::map<std::string, std::string> response_headers;

  // The response of `next`, or 403. Suspends as `next` does.
  http::Response Handle(const http::Request& request, const http::Handler& next) const;
};

}  // namespace konsul::net_api

#endif  // KONSUL_NET_API_POLICY_H_
