// Signs requests as https://www.standardwebhooks.com specifies. Never suspends or fails.
#ifndef KONSUL_CORE_AGENT_WEBHOOK_H_
#define KONSUL_CORE_AGENT_WEBHOOK_H_

#include <string>

#include "core/base/time.h"
#include "core/http/message.h"

namespace konsul::agent {

// Adds the headers for the request's body. A retry has the same `id`.
void SignWebhook(const std::string& key, const std::string& id, WallTime now,
                 http::Request& request);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_WEBHOOK_H_
