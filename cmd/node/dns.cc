#include "cmd/node/dns.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/mutation.h"
#include "core/base/status.h"

namespace konsul::node {
namespace {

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
                      absl::StrCat("cannot serve DNS at ", at.ToString(), " (", kFlags, ")"));
    }
    env.logger.Warn("dns", absl::StrCat("there is no DNS on this node: ", status.message(),
                                        "; -dns-port names another port, or -1 for none"));
    return DnsPorts();
  }
  return ports;
}

Dns::Dns(const env::Env& env, const Options& options, const DnsPorts& ports, http::Handler ask)
    : env_(env),
      datacenter_(absl::AsciiStrToLower(options.datacenter)),
      ask_(std::move(ask)),
      serves_outdated_(!options.acl.denies_when_down()),
      options_(options.dns),
      zone_(MakeZone()),
      server_(env, zone_),
      fibers_(env.scheduler) {
  for (const auto& socket : ports.udp) {
    fibers_.Spawn("dns-udp", [this, &socket = *socket] { server_.ServeUdp(socket); });
  }
  for (const auto& listener : ports.tcp) {
    fibers_.Spawn("dns-tcp", [this, &listener = *listener] { server_.ServeTcp(listener); });
  }
}

std::shared_ptr<dns::Zone> Dns::MakeZone() const {
  dns::Options options = options_;
  options.datacenter = datacenter_;
  options.directory.serves_outdated = serves_outdated_;
  if (mutation::On(Mutation::kDnsAbsenceLasts)) options.soa.min_ttl = options.soa.retry;
  return std::make_shared<dns::Zone>(env_, options, ask_);
}

void Dns::Use(const dns::Options& options) {
  if (options == options_) return;  // what the zone remembers is worth something
  options_ = options;
  Flush();
}

void Dns::Flush() {
  zone_ = MakeZone();
  server_.Use(zone_);
}

api::DnsLoad Dns::load() const {
  const dns::Server::Stats& stats = server_.stats();
  return {.questions = stats.udp + stats.tcp,
          .dropped = stats.dropped,
          .shortened = stats.shortened,
          .names = zone_->names()};
}

}  // namespace konsul::node
