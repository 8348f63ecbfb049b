#include "core/mesh/xds/proxies.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "core/api/caller.h"
#include "core/api/mesh.h"
#include "core/api/namespaces.h"
#include "core/api/node.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/base/reserve.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/fiber/continuation.h"
#include "core/http/message.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/proxycfg/manager.h"
#include "core/mesh/xds/messages.h"
#include "core/mesh/xds/peer.h"
#include "core/mesh/xds/report.h"
#include "core/mesh/xds/transport.h"
#include "core/mesh/xds/types.h"
#include "core/record/json_view.h"

namespace konsul::xds {
namespace {

using record::JsonView;

constexpr size_t kWorkingMax = 16;  // streams that have a fiber, and so a stack, at a time
constexpr int kRequestsPerStep = 16;
constexpr size_t kUserAgentMax = 64;
// Refused clients reconnect in a loop.
constexpr Duration kWarningInterval = 1s;
constexpr int kWarningBurst = 20;

absl::Status TooManyStreams() {
  return absl::ResourceExhaustedError(
      absl::StrCat("this agent serves at most ", Proxies::kStreamsMax, " xDS streams"));
}

}  // namespace

Peer::Status Stream::StatusOf(Type type) const {
  Peer::Status status = peer.StatusOf(type);
  if (std::string error = guard.ErrorOf(type); !error.empty()) status.error = std::move(error);
  return status;
}

absl::string_view Stream::State() const {
  if (config.snapshot() == nullptr) return "waiting";
  if (rejections && !rejections->empty()) return "rejected";
  for (const Type type : kTypes) {
    if (peer.StatusOf(type).pending) return "pending";
  }
  return "synced";
}

Proxies::Proxies(api::Node& node, const http::Handler& ask, const std::string& domain)
    : node_(node),
      random_(node.env.random.Fork("xds")),
      manager_(node.env, ask,
               {.datacenter = node.options.datacenter,
                .domain = domain,
                .proxies_max = kStreamsMax + kStreamsMax / 8,  // with the reserve
                .ipv6 = node.Get<api::Mesh>().options.ipv6}),
      reporter_(node.Get<Reporter>()),
      fibers_(node.env.scheduler) {
  fibers_.LimitResumed(kWorkingMax);
}

void Proxies::Serve(std::shared_ptr<Transport> transport, Protocol protocol, std::string token,
                    std::string address) {
  if (closed_) return transport->Finish(absl::UnavailableError("the agent is shutting down"));
  // The namespace of a new stream is not known yet, so the guests count as one.
  const bool has_room = FitsLimitOrReserve(kStreamsMax, streams_.size(), guests_.size());
  if (!has_room && !guests_.empty()) {
    Evict(guests_.begin()->first);
  } else if (!has_room) {
    ++refused_;
    return transport->Finish(TooManyStreams());
  }
  const uint64_t number = ++started_;
  Stream stream{.number = number,
                .transport = std::move(transport),
                .protocol = protocol,
                .address = std::move(address),
                .connected = node_.env.clock.WallNow(),
                .first_request_due = node_.env.After(kFirstRequestTimeout),
                .token = std::move(token),
                .peer = Peer(protocol, random_.Next() >> 1),
                .on_eviction = std::make_unique<fiber::WaitList>(node_.env.scheduler)};
  Charge(number, 0);
  Park(streams_.emplace(number, std::move(stream)).first->second, Instant::Past());
}

void Proxies::Close() {
  closed_ = true;
  fibers_.Cancel();
  fibers_.Join();
  reporter_.Close();
  manager_.Close();
}

void Proxies::Park(Stream& stream, Instant deadline) {
  auto continuation = std::make_unique<fiber::Continuation>(node_.env.scheduler);
  stream.transport->WakeOnChange(*continuation);
  continuation->WaitIn(*stream.on_eviction);
  if (stream.subscription != nullptr) continuation->WaitIn(stream.subscription->changed());
  if (deadline == Instant::Past() || stream.evicted) continuation->Wake();
  fibers_.Park(
      std::move(continuation), "xds-stream", deadline,
      [this, &stream] {
        const absl::StatusOr<Instant> next =
            Contain(node_.env.logger, "xDS stream", [&] { return Step(stream); });
        if (node_.env.scheduler.cancelled()) {
          End(stream, absl::UnavailableError("the agent is shutting down"));
        } else if (!next.ok()) {
          End(stream, next.status());
        } else {
          Park(stream, *next);
        }
      },
      stream.owner);
}

absl::StatusOr<Instant> Proxies::Step(Stream& stream) {
  if (node_.env.scheduler.cancelled()) return absl::CancelledError();
  // This suspends, so it comes first: what follows sees every change until the stream is parked.
  if (stream.subscription != nullptr) KONSUL_RETURN_IF_ERROR(Follow(stream));
  if (stream.evicted) {
    return absl::ResourceExhaustedError(
        "this agent has reached its limit for xDS clients without service:write");
  }
  int requests = 0;
  for (; requests < kRequestsPerStep && !stream.evicted; ++requests) {
    KONSUL_ASSIGN_OR_RETURN(const std::optional<std::string> bytes, stream.transport->Receive());
    if (!bytes) break;
    KONSUL_ASSIGN_OR_RETURN(const Request request, ParseRequest(stream.protocol, *bytes));
    KONSUL_RETURN_IF_ERROR(Handle(stream, request));
  }
  const Instant now = node_.env.clock.Now();
  if (stream.subscription == nullptr) {
    if (now < stream.first_request_due) return stream.first_request_due;
    return absl::DeadlineExceededError("no discovery request was received");
  }
  KONSUL_RETURN_IF_ERROR(stream.subscription->status());
  Instant next = Instant::Never();
  if (stream.config.snapshot() != nullptr) {
    if (!stream.transport->congested()) {
      const bool is_ingress = stream.kind == "api-gateway" || stream.kind == "ingress-gateway";
      const Resources& resources =
          stream.guard.Review(stream.peer, stream.config.resources(), is_ingress, now, next);
      next = std::min(next, stream.peer.Push(resources, now, [&](const Response& response) {
        ++responses_[response.type];
        stream.transport->Send(Serialize(stream.protocol, response));
      }));
    }
    UpdateRejections(stream);
  }
  const auto latest = stream.subscription->snapshot();
  if (requests < kRequestsPerStep && (latest == nullptr || latest == stream.config.snapshot())) {
    return next;
  }
  if (requests > 1) KONSUL_RETURN_IF_ERROR(node_.env.scheduler.Yield());
  return Instant::Past();
}

absl::Status Proxies::Follow(Stream& stream) {
  const auto snapshot = stream.subscription->snapshot();
  if (snapshot == nullptr || snapshot == stream.config.snapshot()) return absl::OkStatus();
  const JsonView service(*snapshot->service);
  const std::string kind = service["Kind"].Text();
  if (stream.proxyless && !kind.empty()) {
    return absl::FailedPreconditionError(
        "node.id of a gRPC client must not name a proxy or gateway");
  }
  const mesh::Name name = mesh::Name::OfService(service);
  if (!name.name.empty()) stream.name_space = name.space;
  // A proxy gets no snapshot without service:write, and a proxyless client no certificate.
  const bool may_write = !stream.proxyless || !snapshot->leaves.empty();
  if (may_write && !stream.authorized) KONSUL_RETURN_IF_ERROR(Authorize(stream));
  KONSUL_RETURN_IF_ERROR(stream.config.Update(snapshot, endpoints_, node_.env.scheduler));
  stream.kind = stream.proxyless ? "proxyless" : kind;
  stream.service = name.name;
  return absl::OkStatus();
}

absl::Status Proxies::Authorize(Stream& stream) {
  if (!FitsLimitOrReserve(kStreamsMax, authorized_, stream.name_space)) return TooManyStreams();
  stream.authorized = true;
  stream.owner = stream.name_space;
  authorized_.Add(stream.owner, 1);
  Charge(stream.number, std::nullopt);
  return absl::OkStatus();
}

void Proxies::Charge(uint64_t number, std::optional<size_t> bytes) {
  if (const auto before = guests_.extract(number)) guest_bytes_ -= before.mapped();
  KONSUL_CHECK(!guests_.empty() || guest_bytes_ == 0);
  if (!bytes) return;
  guests_[number] = *bytes;
  guest_bytes_ += *bytes;
  while (guest_bytes_ > kGuestBytesMax) {
    Evict(std::ranges::max_element(guests_, {}, &decltype(guests_)::value_type::second)->first);
  }
}

void Proxies::Evict(uint64_t number) {
  Charge(number, std::nullopt);
  Stream& stream = streams_.at(number);
  stream.evicted = true;
  stream.on_eviction->WakeAll();
}

absl::Status Proxies::Handle(Stream& stream, const Request& request) {
  if (stream.subscription == nullptr) KONSUL_RETURN_IF_ERROR(Subscribe(stream, request.node));
  if (request.type && request.error) ++nacks_[*request.type];
  KONSUL_RETURN_IF_ERROR(stream.peer.Handle(request, node_.env.clock.Now()));
  if (stream.proxyless && request.type == Type::kListener) {
    for (const absl::string_view name : request.subscribe) {
      // A malformed name is a listener that does not exist.
      const absl::Status added = stream.subscription->AddUpstream(name);
      if (absl::IsResourceExhausted(added)) return added;
      if (added.ok()) stream.upstreams.emplace(name);
    }
  }
  if (!stream.authorized && !stream.evicted) {
    Charge(stream.number, stream.peer.NameBytes() + stream.upstreams.size() * kUpstreamBytes);
  }
  return absl::OkStatus();
}

absl::Status Proxies::Subscribe(Stream& stream, const Request::Node& node) {
  stream.proxyless = absl::StartsWith(node.user_agent, "gRPC");
  if ((node.id.empty() && !stream.proxyless) || node.id.size() > kNameBytesMax) {
    return absl::InvalidArgumentError(
        "node.id of the first request must be the ID of a proxy that is registered with this "
        "agent");
  }
  stream.proxy_id = std::string(node.id);
  stream.user_agent = std::string(node.user_agent.substr(0, kUserAgentMax));
  if (!node.partition.empty() && node.partition != "default") {
    return absl::InvalidArgumentError("Konsul supports only the default partition (node.metadata)");
  }
  const std::string name_space = absl::AsciiStrToLower(node.name_space);
  if (!name_space.empty()) {
    KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(name_space));
    stream.name_space = name_space;
  }
  if (node.token.size() > kNameBytesMax) {
    return absl::InvalidArgumentError("x-consul-token in node.metadata is too long");
  }
  if (stream.token.empty()) stream.token = std::string(node.token);
  KONSUL_ASSIGN_OR_RETURN(stream.subscription, manager_.Subscribe({.id = stream.proxy_id,
                                                                   .token = stream.token,
                                                                   .proxyless = stream.proxyless,
                                                                   .name_space = name_space}));
  return absl::OkStatus();
}

void Proxies::UpdateRejections(Stream& stream) {
  std::vector<Rejection> current;
  if (!stream.config.problems().empty()) {
    current.push_back(
        {"config", absl::StrJoin(stream.config.problems(), "; ").substr(0, Peer::kErrorBytesMax)});
  }
  bool pending = false;
  for (const Type type : kTypes) {
    Peer::Status status = stream.StatusOf(type);
    pending = pending || status.pending;
    if (status.error.empty()) continue;
    current.push_back({std::string(kTypeNames[type]), std::move(status.error)});
  }
  if (std::string denied = stream.guard.Denied(); !denied.empty())
    current.push_back({kDenied, std::move(denied)});
  if (stream.rejections ? *stream.rejections == current : pending && current.empty()) return;
  const std::vector<Rejection> before = stream.rejections.value_or(std::vector<Rejection>());
  for (const Rejection& each : current) {
    if (std::ranges::find(before, each) != before.end() || !MayWarn()) continue;
    node_.env.logger.Warn(
        "xds",
        each.type == "config" ? "part of a proxy's configuration is invalid"
                              : "a proxy rejected its configuration",
        {{"proxy", stream.proxy_id}, {"type", each.type}, {"error", each.message}});
  }
  stream.rejections = current;
  if (!stream.authorized) return;
  reporter_.Set(stream.number, stream.name_space, stream.token,
                {.proxy_id = stream.proxy_id,
                 .service = stream.service,
                 .rejections = std::move(current),
                 .program = stream.proxyless ? "" : "envoy"});
}

bool Proxies::MayWarn() {
  const Instant now = node_.env.clock.Now();
  if (warned_until_ > now + kWarningBurst * kWarningInterval) return false;
  warned_until_ = std::max(warned_until_, now) + kWarningInterval;
  return true;
}

void Proxies::End(Stream& stream, const absl::Status& status) {
  const bool by_client = absl::IsOutOfRange(status) || absl::IsCancelled(status);
  if (!by_client && !node_.env.scheduler.cancelled()) {
    ++refused_;
    if (MayWarn()) {
      node_.env.logger.Warn(
          "xds", "closing an xDS stream",
          {{"proxy", stream.proxy_id}, {"from", stream.address}, {"error", status.message()}});
    }
  }
  stream.transport->Finish(by_client ? absl::OkStatus() : status);
  if (stream.authorized) authorized_.Remove(stream.owner, 1);
  Charge(stream.number, std::nullopt);
  reporter_.Remove(stream.number, stream.name_space, stream.proxy_id);
  streams_.erase(uint64_t{stream.number});
}

void Proxies::AddMetrics(std::vector<api::Reading>& readings) const {
  const auto add = [&](absl::string_view name, absl::string_view help, uint64_t value,
                       std::vector<std::pair<std::string, std::string>> labels = {}) {
    readings.push_back({name, help, std::move(labels), static_cast<double>(value),
                        absl::EndsWith(name, "_total")});
  };
  std::map<std::string, uint64_t> states = {
      {"waiting", 0}, {"pending", 0}, {"synced", 0}, {"rejected", 0}};
  for (const auto& [number, stream] : streams_) ++states[std::string(stream.State())];
  for (const auto& [state, count] : states) {
    add("konsul_xds_streams", "Open xDS streams.", count, {{"status", state}});
  }
  add("konsul_xds_streams_started_total", "xDS streams that were opened.", started_);
  add("konsul_xds_streams_refused_total", "xDS streams that the agent ended with an error.",
      refused_);
  for (const Type type : kTypes) {
    add("konsul_xds_responses_total", "xDS responses sent.", responses_[type],
        {{"type", std::string(kTypeNames[type])}});
  }
  for (const Type type : kTypes) {
    add("konsul_xds_rejections_total", "xDS responses that a client rejected.", nacks_[type],
        {{"type", std::string(kTypeNames[type])}});
  }
  const proxycfg::Manager::Stats stats = manager_.stats();
  add("konsul_proxy_watches", "Queries that are watched for proxies.", stats.watches);
  add("konsul_proxy_watches_failing", "Watched queries whose last request failed.",
      stats.failing_watches);
}

}  // namespace konsul::xds
