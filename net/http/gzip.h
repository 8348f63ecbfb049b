// Bodies packed with gzip (RFC 1952), for clients that take them (RFC 9110, section 12.5.3).
#ifndef KONSUL_NET_HTTP_GZIP_H_
#define KONSUL_NET_HTTP_GZIP_H_

#include <cstddef>

#include "core/base/lru.h"
#include "core/http/message.h"

namespace konsul::http {

// Below this a packet is not saved.
inline constexpr size_t kGzipWorthBytes = 1400;

inline constexpr size_t kGzipCacheBytes = 16 << 20;
inline constexpr size_t kGzipCachedBodyMax = 1 << 20;

// Whether the request says that it takes gzip, and not with q=0.
bool AcceptsGzip(const Request& request);

// Packs the body where that is worth it and wanted; of those that are made while they are sent,
// JSON only. `cache` maps bodies to their compressed form: Go's clients all accept gzip, and
// compressing a list takes many times as long as the rest of its request.
void PackIfWanted(const Request& request, Response& response, Lru<std::string>* cache = nullptr);

}  // namespace konsul::http

#endif  // KONSUL_NET_HTTP_GZIP_H_
