#include "cmd/konsul/server_search.h"

#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/cloud/join.h"
#include "core/base/status.h"
#include "net/reactor/address.h"

namespace konsul::agent {

ServerSearch::ServerSearch(const cloud::Web& web, env::Names& names, const Entries& entries)
    : env_(web.env), own_(entries.own), finished_(env_.scheduler), lookups_(env_.scheduler) {
  // Dialing a name reaches only its first live address, which may be this server's own.
  for (const env::Endpoint& each : entries.hosts) {
    if (reactor::ToSocketAddress(each).ok()) {
      has_numeric_ = true;
      continue;
    }
    sources_.push_back({each.ToString(), each.port, [&names, host = each.host](Instant deadline) {
                          return names.Find(host, deadline);
                        }});
  }
  for (const cloud::Query& query : entries.clouds) {
    sources_.push_back({absl::StrCat("provider=", query.provider,
                                     query.region.empty() ? "" : " region=", query.region),
                        entries.cloud_port, [&web, query](Instant deadline) {
                          return cloud::FindServers(web, query, deadline);
                        }});
  }
}

node::FindServers ServerSearch::Finder() {
  if (sources_.empty()) return nullptr;
  return std::bind_front(&ServerSearch::Find, this);
}

absl::StatusOr<std::vector<env::Endpoint>> ServerSearch::Find(Instant deadline) {
  // How long usable addresses wait for slower lookups. Those go on, and count in the next call.
  constexpr Duration kGrace = 1s;
  const Instant grace_end = env_.After(kGrace);
  for (Source& source : sources_) {
    if (std::exchange(source.pending, true)) continue;
    lookups_.Spawn("join-lookup", [this, &source, deadline] { LookUp(source, deadline); });
  }
  while (absl::c_any_of(sources_, std::mem_fn(&Source::pending))) {
    const bool has_usable = has_numeric_ || !Found().empty();
    const absl::Status woken = finished_.Wait(has_usable ? grace_end : Instant::Never());
    if (absl::IsCancelled(woken)) return woken;
    if (!woken.ok()) break;
  }
  std::vector<std::string> failures;
  for (const Source& source : sources_) {
    if (!source.status.ok()) failures.emplace_back(Annotate(source.status, source.name).message());
  }
  const std::string report = absl::StrJoin(failures, "; ");
  if (Found().empty() && !report.empty()) return absl::UnavailableError(report);
  if (!report.empty() && report != logged_) env_.logger.Warn("discovery", report);
  logged_ = report;
  return Found();
}

void ServerSearch::LookUp(Source& source, Instant deadline) {
  const absl::StatusOr<std::vector<std::string>> addresses = source.find(deadline);
  source.status = addresses.status();
  if (addresses.ok()) {
    source.found.clear();
    for (const std::string& address : *addresses) source.found.push_back({address, source.port});
  }
  source.pending = false;
  finished_.WakeAll();
}

std::vector<env::Endpoint> ServerSearch::Found() const {
  std::vector<env::Endpoint> all;
  for (const Source& source : sources_)
    all.insert(all.end(), source.found.begin(), source.found.end());
  for (const env::Endpoint& each : own_) std::erase(all, each);
  return all;
}

}  // namespace konsul::agent
