// Lists across namespaces: `?ns=*` (docs/reference/api/namespaces.md#all-namespaces).
#ifndef KONSUL_CORE_API_ALL_NAMESPACES_H_
#define KONSUL_CORE_API_ALL_NAMESPACES_H_

#include <cstddef>
#include <string>

#include "absl/functional/function_ref.h"
#include "core/api/endpoint.h"
#include "core/api/node.h"
#include "core/http/message.h"

namespace konsul::api {

inline constexpr size_t kAllNamespacesBytesMax = 32 << 20;

using AnswerPart =
    absl::FunctionRef<http::Response(const http::Request& request, const std::string& name_space)>;

// Concatenates the JSON arrays that `part` returns for each namespace in which the caller has
// permissions. Suspends. 400 for an endpoint that does not return an array.
http::Response AnswerForAll(const Endpoint& endpoint, Node& root, const http::Request& request,
                            AnswerPart part);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_ALL_NAMESPACES_H_
