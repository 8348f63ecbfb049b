// translate_wan_addrs: clients get the WAN addresses of nodes and services in other datacenters.
#ifndef KONSUL_NET_WAN_TRANSLATE_H_
#define KONSUL_NET_WAN_TRANSLATE_H_

#include <string>

#include "core/env/env.h"
#include "core/http/message.h"

namespace konsul::wan {

// Larger responses are refused, because a translated one is held in memory.
inline constexpr size_t kTranslatedBytesMax = 64 << 20;

// Calls `next`, and translates its response if that lists nodes of a datacenter other than `own`.
// Suspends as `next` does, and while a long response arrives.
http::Response Translated(const env::Env& env, const std::string& own, const http::Request& request,
                          const http::Handler& next);

}  // namespace konsul::wan

#endif  // KONSUL_NET_WAN_TRANSLATE_H_
