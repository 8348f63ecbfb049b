// The records that say where nodes and instances of services are.
#ifndef KONSUL_CORE_DNS_RECORDS_H_
#define KONSUL_CORE_DNS_RECORDS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/dns/directory.h"
#include "core/dns/message.h"
#include "core/dns/name.h"

namespace konsul::dns {

// "10.0.0.1" as the 4 bytes of an A record, "::1" as the 16 of an AAAA; nothing: neither.
std::optional<std::string> AddressData(const std::string& text);
// The inverse.
std::string AddressText(absl::string_view data);
// One record of four or sixteen bytes.
Record AddressRecord(absl::string_view data, uint32_t ttl);

// How the names in records are written.
struct Naming {
  Name domain;
  std::string datacenter;
  uint32_t ttl = 0;
  bool node_meta = true;  // with the names of nodes goes what they say of themselves
  uint32_t ns_ttl = 0;    // of NS records and their glue
};

// "NODE.node.DATACENTER.DOMAIN"; nothing when that cannot be a name.
std::optional<Name> NodeName(const Naming& naming, const Place& place);
// "SERVICE.service.DATACENTER.DOMAIN", likewise.
std::optional<Name> ServiceName(const Naming& naming, const Place& place);

// Of a node, for each type. An address that is a name is in `aliases`.
struct Records {
  std::vector<Record> a, aaaa, aliases, txt;
};
Records RecordsOfNode(const Place& node, const Naming& naming);

// Of the instances of a service. They are made once, and those with a tag are chosen from them: so
// each further tag that is asked for takes little memory.
struct InstanceRecords : Derived {
  static constexpr uint32_t kNone = UINT32_MAX;
  struct Instance {
    uint32_t address = kNone, other = kNone, srv = kNone, ns = kNone;  // where they are in `all`
  };
  std::vector<Record> all;
  std::vector<Instance> instances;  // as Places has them
};
InstanceRecords RecordsOfInstances(const Places& places, const Naming& naming);

// For each type; an address that several instances have is there once. `from` outlives it. Whoever
// chooses some by chance may leave them in another order.
struct Chosen : Derived {
  mutable std::vector<const Record*> a, aaaa, aliases, srv, ns;
  bool empty() const { return a.empty() && aaaa.empty() && aliases.empty() && srv.empty(); }
};
// Of the instances that have the tag; with an empty one, of all.
Chosen ChooseRecords(const Places& places, const InstanceRecords& from, absl::string_view tag);

}  // namespace konsul::dns

#endif  // KONSUL_CORE_DNS_RECORDS_H_
