// Access control around a handler: resolves the token, checks the endpoint's declared permission,
// and ends streams whose rights change. Used by AnswerTo.
#ifndef KONSUL_CORE_API_GUARD_H_
#define KONSUL_CORE_API_GUARD_H_

#include "absl/functional/function_ref.h"
#include "core/api/endpoint.h"

namespace konsul::api {

// Fills in `call.caller` and calls `run`, twice if the first attempt used outdated rights and
// changed nothing. Suspends. Errors: a denial, or those of `run` and AccessControl::Resolve.
Answer Guarded(const Endpoint& endpoint, Call& call, absl::FunctionRef<Answer()> run);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_GUARD_H_
