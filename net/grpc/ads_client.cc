#include "net/grpc/ads_client.h"

#include <boost/json/value.hpp>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/network.h"
#include "core/fiber/scheduler.h"
#include "core/http/reply_memory.h"
#include "core/mesh/xds/protobuf.h"
#include "core/mesh/xds/types.h"
#include "net/grpc/framing.h"
#include "net/http2/session.h"

namespace konsul::grpc {
namespace {

constexpr size_t kResponseBytesMax = 64 << 20;

}  // namespace

struct AdsClient::State final : http2::Session::Events {
  using Exchange = std::shared_ptr<http2::Exchange>;

  State(const env::Env& env, std::unique_ptr<env::Stream> stream_in, Protocol protocol)
      : prefix(absl::StrCat("envoy.service.discovery.v3.",
                            protocol == Protocol::kDelta ? "Delta" : "", "Discovery")),
        stream(std::move(stream_in)),
        call(std::make_shared<http2::Exchange>(env.scheduler, memory)),
        session(env, *stream, http2::Session::Side::kClient, {.ping = 10s, .silence = 20s}, *this),
        fibers(env.scheduler) {}

  Exchange OnBegin() override { return nullptr; }
  void OnHead(const Exchange&) override {}
  void OnBody(const Exchange&) override {}
  void OnOver(const Exchange&) override {}

  absl::Status Ended() const {
    if (!call->over && !call->received_all) return absl::OkStatus();
    const std::optional<absl::Status> status =
        StatusIn(call->trailers.empty() ? call->head : call->trailers);
    return status && !status->ok() ? *status : absl::UnavailableError("the xDS stream has ended");
  }

  const std::string prefix;  // of the names of requests and responses
  const std::unique_ptr<env::Stream> stream;
  http::ReplyMemory memory;
  const Exchange call;
  http2::Session session;
  std::string buffer;
  fiber::Group fibers;
};

AdsClient::AdsClient(const env::Env& env, std::unique_ptr<env::Stream> stream, Protocol protocol,
                     absl::string_view token)
    : state_(std::make_unique<State>(env, std::move(stream), protocol)) {
  http2::Fields head;
  head.Add(":method", "POST");
  head.Add(":scheme", "http");
  head.Add(":authority", state_->stream->peer().ToString());
  head.Add(":path", xds::MethodOf(protocol));
  head.Add("content-type", "application/grpc");
  head.Add("te", "trailers");
  if (!token.empty()) head.Add("x-consul-token", token);
  if (!state_->session.Begin(state_->call, head, /*has_body=*/true).ok()) state_->call->over = true;
  state_->fibers.Spawn("ads client", [&session = state_->session] { session.Run().IgnoreError(); });
}

AdsClient::~AdsClient() = default;

absl::Status AdsClient::Send(const boost::json::value& request) {
  KONSUL_RETURN_IF_ERROR(state_->Ended());
  KONSUL_ASSIGN_OR_RETURN(const std::string bytes,
                          xds::Encode(state_->prefix + "Request", request));
  state_->session.Send(*state_->call, Prefix(bytes.size()) + bytes, /*last=*/false);
  return absl::OkStatus();
}

absl::StatusOr<boost::json::value> AdsClient::Receive(Instant deadline) {
  while (true) {
    state_->session.Take(*state_->call, state_->buffer);
    KONSUL_ASSIGN_OR_RETURN(const std::optional<std::string> bytes,
                            TakeMessage(state_->buffer, kResponseBytesMax));
    if (bytes) return xds::Decode(state_->prefix + "Response", *bytes);
    KONSUL_RETURN_IF_ERROR(state_->Ended());
    KONSUL_RETURN_IF_ERROR(state_->call->changed.Wait(deadline));
  }
}

}  // namespace konsul::grpc
