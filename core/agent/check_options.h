// The members of check definitions that Consul lacks: native checks, HTTP expectations and tags.
// Pure; errors are InvalidArgument and name the member.
#ifndef KONSUL_CORE_AGENT_CHECK_OPTIONS_H_
#define KONSUL_CORE_AGENT_CHECK_OPTIONS_H_

#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/agent/definition.h"

namespace konsul::agent {

absl::Span<const NativeSystem> NativeSystems();

// Also refuses a member that has no effect on this kind of check.
absl::Status ValidateOptions(const CheckDefinition& check);

// Why the response of an HTTP check does not meet ExpectStatus and ExpectBody; empty if it does.
std::string UnmetExpectation(const CheckDefinition& check, int status, absl::string_view body);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_CHECK_OPTIONS_H_
