#include "core/agent/docker.h"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "core/http/uri.h"
#include "core/record/json_reader.h"

namespace konsul::agent {
namespace {

// The whole output is read, because the exit code is known only at its end.
constexpr size_t kResponseMax = env::Programs::kWrittenMax;

// Each frame has a header of 8 bytes that ends with its length, big-endian.
std::string WithoutFrames(absl::string_view stream) {
  std::string output;
  while (stream.size() >= 8) {
    size_t length = 0;
    for (const char byte : stream.substr(4, 4)) length = length << 8 | static_cast<uint8_t>(byte);
    absl::StrAppend(&output, stream.substr(8, length));
    stream.remove_prefix(std::min(stream.size(), 8 + length));
  }
  return output;
}

}  // namespace

absl::StatusOr<env::ProgramEnd> RunInContainer(const Means& means, env::Network& network,
                                               const CheckDefinition& check, Instant deadline) {
  absl::string_view host = means.docker_host;
  if (host.empty()) host = "unix:///var/run/docker.sock";
  env::Endpoint daemon;
  if (absl::ConsumePrefix(&host, "unix://")) {
    daemon.host = std::string(host);
  } else {
    KONSUL_ASSIGN_OR_RETURN(
        daemon, ParseHostPort(absl::StripPrefix(absl::StripPrefix(host, "tcp://"), "http://")));
  }
  const auto call = [&](const std::string& path,
                        const std::string& body) -> absl::StatusOr<std::string> {
    http::Request request = http::Request::Make(body.empty() ? "GET" : "POST", path, body);
    request.headers.Set("Content-Type", "application/json");
    KONSUL_ASSIGN_OR_RETURN(http::Response response,
                            means.fetch(network, daemon, request, kResponseMax, deadline));
    if (response.status / 100 == 2) return std::move(response.body);
    return absl::UnavailableError(absl::StrCat("Docker exec in container ", check.container,
                                               " failed with status ", response.status, ": ",
                                               response.body));
  };
  const boost::json::object command = {
      {"AttachStdout", true},
      {"AttachStderr", true},
      {"Cmd", boost::json::array(check.args.begin(), check.args.end())}};
  KONSUL_ASSIGN_OR_RETURN(
      const std::string created,
      call("/containers/" + http::EncodeQueryComponent(check.container) + "/exec",
           boost::json::serialize(command)));
  KONSUL_ASSIGN_OR_RETURN(const std::string id, record::ReadText(created, "Id"));
  const std::string exec = "/exec/" + http::EncodeQueryComponent(id);
  KONSUL_ASSIGN_OR_RETURN(const std::string output, call(exec + "/start", R"({"Detach":false})"));
  KONSUL_ASSIGN_OR_RETURN(const std::string inspected, call(exec + "/json", ""));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value state, record::ParseJson(inspected));
  uint64_t code = 255;  // while it runs, the exit code is null
  record::JsonReader(state).Read("ExitCode", code);
  return env::ProgramEnd{static_cast<int>(code), WithoutFrames(output)};
}

}  // namespace konsul::agent
