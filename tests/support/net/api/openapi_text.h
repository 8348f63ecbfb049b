// What docs/reference/openapi.yaml says about endpoints and records that the code says already.
#ifndef KONSUL_TESTS_SUPPORT_NET_API_OPENAPI_TEXT_H_
#define KONSUL_TESTS_SUPPORT_NET_API_OPENAPI_TEXT_H_

#include <string>

#include "core/api/endpoint.h"

namespace konsul::net_api {

// The file's text with these in their places: behind each `operationId` the `summary` and the
// `x-permission` of the endpoint with that name; between the lines kRecordsBegin and kRecordsEnd
// the schemas of all records.
std::string WithWhatCodeSays(const std::string& text, const api::Endpoints& endpoints);

inline constexpr char kRecordsBegin[] = "    # Records, written by net/api/openapi_test.cc.";
inline constexpr char kRecordsEnd[] = "    # End of the records.";

}  // namespace konsul::net_api

#endif  // KONSUL_TESTS_SUPPORT_NET_API_OPENAPI_TEXT_H_
