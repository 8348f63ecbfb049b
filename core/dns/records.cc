#include "core/dns/records.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/base/mutation.h"
#include "core/env/cidr.h"

namespace konsul::dns {
namespace {

constexpr size_t kTextPieceMax = 255;  // RFC 1035, 3.3
constexpr size_t kTargetAt = 6;        // in an SRV record (RFC 2782)
constexpr char kPriority = 1;          // all the same, as Consul has it

std::string Bytes16(uint16_t value) {
  return {static_cast<char>(value >> 8), static_cast<char>(value)};
}

// "key=value", as RFC 1464 has it. Keys that begin with "rfc1035-" say that the value is all.
std::vector<Record> MetaRecords(const record::Texts& meta, uint32_t ttl) {
  std::vector<Record> records;
  for (const auto& [key, value] : meta) {
    std::string text = value;
    if (!absl::StartsWithIgnoreCase(key, "rfc1035-")) {
      text = absl::StrCat(absl::StrReplaceAll(key, {{"`", "``"}, {"=", "`="}}), "=", value);
    }
    std::string data;
    for (size_t at = 0; at == 0 || at < text.size(); at += kTextPieceMax) {
      const std::string piece = text.substr(at, kTextPieceMax);
      data.push_back(static_cast<char>(piece.size()));
      data += piece;
    }
    // The catalog does not limit node metadata, but the length of a record has 16 bits.
    if (data.size() > UINT16_MAX) continue;
    records.emplace_back(Type::kTxt, ttl, data);
  }
  return records;
}

// False if they do not fit.
bool AppendLabels(absl::string_view dotted, Name& name) {
  for (const absl::string_view label : absl::StrSplit(dotted, '.')) {
    if (!name.Append(label)) return false;
  }
  return true;
}

// The name of the place in an SRV record. An address has one of its own where it is not that of the
// node; one that is a name stands for itself, for such records must not lead to aliases.
std::optional<Name> TargetOf(const Place& place, const std::string& address,
                             const std::optional<std::string>& data, const Naming& naming) {
  if (!data) {
    const absl::StatusOr<Name> name = Name::Parse(address);
    return name.ok() && name->size() > 0 ? std::optional(*name) : std::nullopt;
  }
  const std::optional<Name> node = NodeName(naming, place);
  if (address == place.node_address && node) return node;
  Name name;
  const bool fits = name.Append(absl::BytesToHexString(*data)) && name.Append("addr") &&
                    AppendLabels(naming.datacenter, name) && name.Append(naming.domain);
  return fits ? std::optional(name) : std::nullopt;
}

// The SRV or NS record of an instance; nothing when its address cannot be a target.
std::optional<Record> TargetRecord(const Place& place, const std::string& address,
                                   const Naming& naming, const Place* previous) {
  const std::optional<std::string> data = AddressData(address);
  const std::optional<Name> target = TargetOf(place, address, data, naming);
  if (!target) return std::nullopt;
  const uint32_t ttl = naming.name_servers ? naming.ns_ttl : naming.ttl;
  Record record = naming.name_servers
                      ? Record(Type::kNs, ttl, target->wire())
                      : Record(Type::kSrv, ttl,
                               absl::StrCat(Bytes16(kPriority), Bytes16(place.weight),
                                            Bytes16(place.port), target->wire()),
                               kTargetAt);
  if (!data) return record;
  const bool confused = mutation::On(Mutation::kDnsAddressOfAnother) && previous != nullptr;
  record.AddMore(
      AddressRecord(confused ? AddressData(previous->node_address).value_or(*data) : *data, ttl));
  if (address != place.node_address) return record;
  if (const auto other = AddressData(place.node_other)) record.AddMore(AddressRecord(*other, ttl));
  if (naming.node_meta && !naming.name_servers) {
    for (const Record& text : MetaRecords(place.node_meta, ttl)) record.AddText(text);
  }
  return record;
}

// An A or AAAA record, or an alias; nothing when it is neither an address nor a name.
std::optional<Record> RecordOfAddress(const std::string& text, uint32_t ttl) {
  if (const std::optional<std::string> data = AddressData(text)) return AddressRecord(*data, ttl);
  const absl::StatusOr<Name> name = Name::Parse(text);
  if (!name.ok() || name->size() == 0) return std::nullopt;
  return Record(Type::kCname, ttl, name->wire());
}

// Whether the instance has given the very name as its address that it is looked up by.
bool LeadsBack(const Place& place, const Naming& naming) {
  if (AddressData(place.address)) return false;
  const absl::StatusOr<Name> address = Name::Parse(place.address);
  return address.ok() &&
         (*address == ServiceName(naming, place) ||
          *address ==
              ServiceName({.domain = naming.domain, .name_space = naming.name_space}, place));
}

// To the list of its type.
template <typename Lists, typename Item>
void AddByType(Type type, Item item, Lists& lists) {
  (type == Type::kA      ? lists.a
   : type == Type::kAaaa ? lists.aaaa
                         : lists.aliases)
      .push_back(std::move(item));
}

}  // namespace

std::optional<std::string> AddressData(const std::string& text) {
  std::optional<std::string> bytes = env::AddressBytes(text);
  // ::ffff:10.0.0.1 is an IPv4 address (RFC 4291, 2.5.5.2).
  if (bytes && bytes->starts_with(std::string(10, '\0') + "\xff\xff")) bytes->erase(0, 12);
  return bytes;
}

std::string AddressText(absl::string_view data) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  inet_ntop(data.size() == 4 ? AF_INET : AF_INET6, data.data(), text.data(), text.size());
  return text.data();
}

Record AddressRecord(absl::string_view data, uint32_t ttl) {
  return {data.size() == 4 ? Type::kA : Type::kAaaa, ttl, data};
}

std::optional<Name> NodeName(const Naming& naming, const Place& place) {
  Name name;
  const bool fits = AppendLabels(place.node, name) && name.Append("node") &&
                    AppendLabels(naming.datacenter, name) && name.Append(naming.domain);
  return fits ? std::optional(name) : std::nullopt;
}

std::optional<Name> ServiceName(const Naming& naming, const Place& place) {
  Name name;
  const bool plain = naming.name_space.empty();
  const bool fits = name.Append(place.service) && name.Append("service") &&
                    (plain || (name.Append(naming.name_space) && name.Append("ns"))) &&
                    (naming.datacenter.empty() ||
                     (name.Append(naming.datacenter) && (plain || name.Append("dc")))) &&
                    name.Append(naming.domain);
  return fits ? std::optional(name) : std::nullopt;
}

Records RecordsOfNode(const Place& node, const Naming& naming) {
  Records out;
  for (const std::string& text : {node.node_address, node.node_other}) {
    std::optional<Record> address = RecordOfAddress(text, naming.ttl);
    if (address) AddByType(address->type(), *std::move(address), out);
  }
  out.txt = MetaRecords(node.node_meta, naming.ttl);
  return out;
}

std::vector<Record> RecordsOfInstance(const Place& place, const Naming& naming,
                                      const Place* previous) {
  std::vector<Record> out;
  const auto add = [&](std::optional<Record> record) {
    if (record) out.push_back(*std::move(record));
  };
  const bool own = !place.address.empty() && !LeadsBack(place, naming);
  const std::string& address = own ? place.address : place.node_address;
  add(TargetRecord(place, address, naming, previous));
  if (naming.name_servers) return out;
  add(RecordOfAddress(address, naming.ttl));
  const std::string& other = own ? place.other : place.node_other;
  if (!other.empty()) add(RecordOfAddress(other, naming.ttl));
  for (Record& text : MetaRecords(place.meta, naming.ttl)) add(std::move(text));
  return out;
}

}  // namespace konsul::dns
