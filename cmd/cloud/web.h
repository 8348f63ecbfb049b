// HTTP requests to the APIs of clouds.
//
// Calls suspend. Errors are those of http::Client, or Unavailable with the server's response.
#ifndef KONSUL_CMD_CLOUD_WEB_H_
#define KONSUL_CMD_CLOUD_WEB_H_

#include <boost/json/value.hpp>
#include <functional>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/env.h"
#include "core/env/tls.h"
#include "core/http/message.h"
#include "net/egress/proxies.h"
#include "net/http/client.h"

namespace konsul::cloud {

// What the machine has for it; each returns nothing where there is none.
struct Surroundings {
  std::function<std::optional<std::string>(const std::string& name)> variable;
  // Suspends.
  std::function<std::optional<std::string>(const std::string& path)> file;
  egress::Proxies proxies = {};
};

// A value. `env` dials hosts by name, and `tls` outlives it.
struct Web {
  // Takes the next bytes of a response body.
  using Sink = std::function<absl::Status(absl::string_view bytes)>;
  static constexpr size_t kPagesMax = 10'000;  // of one listing

  // Sends `request` to the server of `url`, or to its proxy. Any status is OK. `upload` replaces
  // the request's body, and `sink` takes that of a response with status 200.
  absl::StatusOr<http::Response> Send(absl::string_view url, const http::Request& request,
                                      Instant deadline,
                                      const http::Client::Upload* upload = nullptr,
                                      const Sink& sink = nullptr) const;
  // The body of a 2xx response to `attempt`, which is repeated with backoff after throttling and
  // server errors. `what` names the call in errors, which are Unauthenticated for 401, NotFound for
  // 404, OutOfRange for 413, and otherwise Unavailable.
  absl::StatusOr<std::string> Retry(
      absl::string_view what, Instant deadline,
      absl::FunctionRef<absl::StatusOr<http::Response>()> attempt) const;
  // The same for a request to `url`, whose path and query it takes, and a response in JSON.
  absl::StatusOr<boost::json::value> Json(const std::string& url, http::Request request,
                                          Instant deadline) const;
  // A copy that uses no proxy, for the metadata and credential services of this machine.
  Web Direct() const;
  // The value of an environment variable, unless it is empty.
  std::string Variable(const std::string& name, absl::string_view fallback = "") const;

  env::Env env;
  env::Tls& tls;
  Surroundings surroundings;
  std::string ca_pem = {};  // empty: the system's CAs
};

}  // namespace konsul::cloud

#endif  // KONSUL_CMD_CLOUD_WEB_H_
