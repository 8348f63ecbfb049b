// Records that the zone makes itself or completes.
#include <optional>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"
#include "core/dns/zone.h"

namespace konsul::dns {

absl::StatusOr<Record> Zone::WithLocalTarget(Record srv, Instant deadline) {
  constexpr size_t kTargetAt = 6, kAddressesMax = 3;
  const Name target = Reader(srv.data().substr(kTargetAt)).ReadName();
  const Name* domain = DomainOf(target);
  if (srv.has_more() || domain == nullptr) return srv;
  std::vector<absl::string_view> labels;
  for (size_t i = 0; i + domain->size() < target.size(); ++i) labels.push_back(target[i]);
  if (labels.size() > 2 && absl::EqualsIgnoreCase(labels.back(), options_.datacenter))
    labels.pop_back();
  if (labels.size() < 2) return srv;
  const bool is_node = absl::EqualsIgnoreCase(labels.back(), "node");
  if (!is_node && !absl::EqualsIgnoreCase(labels.back(), "service")) return srv;
  labels.pop_back();
  KONSUL_ASSIGN_OR_RETURN(const auto places, directory_.Find(is_node ? Kind::kNode : Kind::kService,
                                                             absl::StrJoin(labels, "."), deadline));
  if (places == nullptr) return srv;
  std::set<std::string> addresses;
  for (const Place& place : places->all) {
    const auto data = AddressData(place.address.empty() ? place.node_address : place.address);
    if (data && addresses.insert(*data).second) {
      srv.AddMore(AddressRecord(*data, is_node ? options_.node_ttl : TtlOf(place.service)));
    }
    if (addresses.size() == kAddressesMax) break;
  }
  return srv;
}

Naming Zone::NamingOf(const Name& domain, uint32_t ttl, const std::string& datacenter) const {
  return {domain, datacenter.empty() ? options_.datacenter : datacenter, ttl,
          options_.node_meta_txt, options_.node_ttl};
}

absl::StatusOr<const Chosen*> Zone::RecordsOf(const Places& places, absl::string_view tag,
                                              const Name& domain, Instant deadline,
                                              bool name_servers) const {
  const auto slot = static_cast<size_t>(2 * (&domain - domains_.data()) + (name_servers ? 1 : 0));
  std::unique_ptr<Derived>& records = places.derived.at(slot);
  if (records != nullptr) {
    if (const Chosen* known = static_cast<InstanceRecords&>(*records).Find(tag)) return known;
  }
  std::optional<fiber::MutexLock> lock;
  if (places.is_large()) {
    if (deadline == Instant::Past()) return absl::AbortedError("the records have to be made");
    KONSUL_RETURN_IF_ERROR(places.mutex->Lock(deadline));
    lock.emplace(*places.mutex);
    if (places.all.empty()) return absl::UnavailableError("the instances have just changed");
  }
  size_t visited = 0;
  const auto pace = [&] {
    ++visited;
    // A cancelled fiber finishes without further pauses.
    if (lock && visited % Places::kPerTurn == 0) env_.scheduler.YieldInBackground().IgnoreError();
  };
  if (records == nullptr) {
    const std::string& name =
        places.destination.empty() ? places.all.front().service : places.destination;
    const uint32_t ttl = places.ttl ? *places.ttl : TtlOf(name);
    Naming naming = NamingOf(domain, ttl, places.datacenter);
    naming.name_servers = name_servers;
    naming.name_space = places.name_space;
    records = std::make_unique<InstanceRecords>(places, naming, pace);
  }
  return &static_cast<InstanceRecords&>(*records).WithTag(tag, pace);
}

uint32_t Zone::TtlOf(absl::string_view service) const {
  std::string name = absl::AsciiStrToLower(service);
  auto found = options_.service_ttl.find(name);
  for (size_t size = name.size() + 1; found == options_.service_ttl.end() && size-- > 0;) {
    found = options_.service_ttl.find(name.replace(size, std::string::npos, "*"));
  }
  return found == options_.service_ttl.end() ? 0 : found->second;
}

Record Zone::SoaRecord(const Name& domain, uint32_t ttl) const {
  std::string data;
  for (const char* host : {"ns", "hostmaster"}) {
    Name name;
    name.Append(host);
    name.Append(domain);
    absl::StrAppend(&data, name.wire());
  }
  const auto serial = static_cast<uint32_t>(env_.clock.WallNow().ns / 1'000'000'000);
  for (const uint32_t each : {serial, options_.soa.refresh, options_.soa.retry, options_.soa.expire,
                              options_.soa.min_ttl}) {
    for (int shift = 24; shift >= 0; shift -= 8) data.push_back(static_cast<char>(each >> shift));
  }
  return {Type::kSoa, ttl, data};
}

}  // namespace konsul::dns
