// Removes credentials from diagnostic text. Agents redact their own output; this is the second line
// of defence for files that users pass on. Pure.
#ifndef KONSUL_CMD_KONSULCTL_REDACT_H_
#define KONSUL_CMD_KONSULCTL_REDACT_H_

#include <string>

namespace konsul::ctl {

// Replaces with "hidden": `token` (unless it is shorter than 8 bytes and so likely to match other
// text), the values of token= query parameters, and JSON strings whose key names a credential.
// Valid JSON stays valid.
std::string Redact(std::string text, const std::string& token);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_REDACT_H_
