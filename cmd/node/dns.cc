#include "cmd/node/dns.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/api/segments.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/tenancy/segment/segment.h"

namespace konsul::node {
namespace {

constexpr size_t kSegmentCacheDivisor = 4;
constexpr absl::string_view kFlags = "-client, -dns-port and `addresses.dns`";

absl::Status ListenAt(const env::Env& env, const env::Endpoint& at, DnsPorts& ports) {
  KONSUL_ASSIGN_OR_RETURN(auto udp, env.network.Bind(at));
  // Where any port will do, both have the same.
  KONSUL_ASSIGN_OR_RETURN(auto tcp, env.network.Listen(udp->local()));
  ports.udp.push_back(std::move(udp));
  ports.tcp.push_back(std::move(tcp));
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<DnsPorts> ListenForDns(const env::Env& env, const Options& options) {
  DnsPorts ports;
  for (const env::Endpoint& at : options.dns_addresses) {
    const absl::Status status = ListenAt(env, at, ports);
    if (status.ok()) continue;
    if (options.dns_port_chosen) {
      return Annotate(status,
                      absl::StrCat("cannot listen for DNS on ", at.ToString(), " (", kFlags, ")"));
    }
    env.logger.Warn("dns", absl::StrCat("there is no DNS on this node: ", status.message(),
                                        "; -dns-port names another port, or -1 for none"));
    return DnsPorts();
  }
  return ports;
}

Dns::Dns(const env::Env& env, const Options& options, const DnsPorts& ports, http::Handler ask,
         api::Segments* segments)
    : env_(env),
      datacenter_(absl::AsciiStrToLower(options.datacenter)),
      ask_(std::move(ask)),
      serves_outdated_(!options.acl.denies_when_down()),
      options_(options.dns),
      zone_(MakeZone()),
      server_(env, zone_),
      fibers_(env.scheduler) {
  if (segments != nullptr) {
    server_.zone_for = [=, this](const std::string& host) { return ZoneAt(*segments, host); };
  }
  for (const auto& socket : ports.udp) {
    fibers_.Spawn("dns-udp", [this, &socket = *socket] { server_.ServeUdp(socket); });
  }
  for (const auto& listener : ports.tcp) {
    fibers_.Spawn("dns-tcp", [this, &listener = *listener] { server_.ServeTcp(listener); });
  }
}

std::shared_ptr<dns::Zone> Dns::MakeZone(const std::string& segment) const {
  dns::Options options = options_;
  options.datacenter = datacenter_;
  options.directory.serves_outdated = serves_outdated_;
  if (mutation::On(Mutation::kDnsAbsenceLasts)) options.soa.min_ttl = options.soa.retry;
  if (segment.empty()) return std::make_shared<dns::Zone>(env_, options, ask_);
  options.directory.names_max /= kSegmentCacheDivisor;
  options.directory.bytes_max /= kSegmentCacheDivisor;
  const auto ask = [ask = ask_,
                    host = absl::StrCat(api::kSegmentPeer, segment)](const http::Request& request) {
    http::Request in_segment = request;
    in_segment.peer.host = host;
    return ask(in_segment);
  };
  return std::make_shared<dns::Zone>(env_, options, ask);
}

std::shared_ptr<dns::Zone> Dns::ZoneAt(api::Segments& segments, const std::string& host) {
  const std::string name = segments.SegmentAt(host);
  if (name.empty()) return nullptr;
  // Some are of deleted segments.
  if (by_segment_.size() > segment::kSegmentsMax) std::exchange(by_segment_, {});
  std::shared_ptr<dns::Zone>& zone = by_segment_[name];
  if (zone == nullptr) zone = MakeZone(name);
  return zone;
}

void Dns::Use(const dns::Options& options) {
  if (options == options_) return;  // what the zone remembers is worth something
  options_ = options;
  Flush();
}

void Dns::Flush() {
  const auto old = std::exchange(by_segment_, {});
  zone_ = MakeZone();
  server_.Use(zone_);
}

api::DnsLoad Dns::load() const {
  const dns::Server::Stats& stats = server_.stats();
  size_t names = zone_->names();
  for (const auto& [segment, zone] : by_segment_) names += zone->names();
  return {.questions = stats.udp + stats.tcp,
          .dropped = stats.dropped,
          .shortened = stats.shortened,
          .names = names};
}

}  // namespace konsul::node
