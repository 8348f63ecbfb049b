// The records that say where nodes and instances of services are.
#ifndef KONSUL_CORE_DNS_RECORDS_H_
#define KONSUL_CORE_DNS_RECORDS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/dns/message.h"
#include "core/dns/name.h"
#include "core/dns/places.h"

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
  bool node_meta = true;        // with the names of nodes goes what they say of themselves
  uint32_t ns_ttl = 0;          // of NS records and their glue
  bool name_servers = false;    // instances are name servers
  std::string name_space = {};  // of the services; empty: the default one
};

// "NODE.node.DATACENTER.DOMAIN"; nothing when that cannot be a name.
std::optional<Name> NodeName(const Naming& naming, const Place& place);
// "SERVICE.service.DATACENTER.DOMAIN" or "SERVICE.service.NAMESPACE.ns.DATACENTER.dc.DOMAIN",
// likewise.
std::optional<Name> ServiceName(const Naming& naming, const Place& place);

// Of a node, for each type. An address that is a name is in `aliases`.
struct Records {
  std::vector<Record> a, aaaa, aliases, txt;
};
Records RecordsOfNode(const Place& node, const Naming& naming);

// Of one instance: its addresses or alias, its SRV and TXT records, or only its NS record.
// `previous` is the instance before it, if any, for a mutant.
std::vector<Record> RecordsOfInstance(const Place& place, const Naming& naming,
                                      const Place* previous = nullptr);

}  // namespace konsul::dns

#endif  // KONSUL_CORE_DNS_RECORDS_H_
