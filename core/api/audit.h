// The audit log's entry for one request (docs/reference/audit.md). Pure.
#ifndef KONSUL_CORE_API_AUDIT_H_
#define KONSUL_CORE_API_AUDIT_H_

#include <string>

#include "core/api/endpoint.h"

namespace konsul::api {

// A JSON object on one line. It holds no secret, body or parameter value.
std::string AuditEntry(const Endpoint& endpoint, const Call& call, int status);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_AUDIT_H_
