#include "net/egress/route.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/http/uri.h"
#include "net/http/parser.h"

namespace konsul::egress {
namespace {

void Authorize(const Proxy& proxy, http::Request& request) {
  if (!proxy.authorization.empty()) request.headers.Set("Proxy-Authorization", proxy.authorization);
}

// RFC 9110, 9.3.6.
absl::Status OpenTunnel(env::Stream& stream, const Proxy& proxy, const env::Endpoint& server,
                        Instant deadline) {
  http::Request request = {.method = "CONNECT"};
  request.target = server.ToString();
  Authorize(proxy, request);
  std::string head;
  http::AppendRequest(request, request.target, head);
  KONSUL_RETURN_IF_ERROR(stream.Write(head, deadline));
  http::ResponseParser parser({.lenient = true});
  parser.ExpectHeadReply(true);
  for (http::Step step = parser.Next(); step != http::Step::kMessage; step = parser.Next()) {
    if (step == http::Step::kError) return absl::UnavailableError("its response is not HTTP");
    // One byte at a time, since the bytes after the head are the server's.
    KONSUL_ASSIGN_OR_RETURN(const size_t size, stream.Read(parser.Space().first(1), deadline));
    if (size == 0) return absl::UnavailableError("it closed the connection");
    parser.Commit(size);
  }
  const int status = parser.response().status;
  if (status / 100 == 2) return absl::OkStatus();
  return absl::UnavailableError(absl::StrCat(
      "CONNECT returned ", status,
      status == 407 ? "; check the credentials in HTTPS_PROXY" : "; NO_PROXY can exempt the host"));
}

}  // namespace

http::Request Route::Prepare(http::Request request, const env::Endpoint& server,
                             absl::string_view host) const {
  // Dial reports an unusable setting.
  const std::optional<Proxy> proxy = proxies_.For(server, secure_).value_or(std::nullopt);
  if (secure_ || !proxy) return request;
  if (request.target.empty()) request.target = http::BuildTarget(request.path, request.query);
  request.target = absl::StrCat("http://", host, request.target);
  Authorize(*proxy, request);
  return request;
}

absl::StatusOr<std::unique_ptr<env::Stream>> Route::Dial(const env::Endpoint& to,
                                                         Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(const std::optional<Proxy> proxy, proxies_.For(to, secure_));
  if (!proxy) return network_.Dial(to, deadline);
  absl::StatusOr<std::unique_ptr<env::Stream>> stream = network_.Dial(proxy->address, deadline);
  absl::Status status = stream.status();
  if (status.ok() && secure_) status = OpenTunnel(**stream, *proxy, to, deadline);
  if (!status.ok()) return Annotate(status, "the proxy " + proxy->address.ToString());
  return stream;
}

}  // namespace konsul::egress
