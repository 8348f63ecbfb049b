// Where nodes and instances of services are, as the HTTP API tells it and DNS needs it.
#ifndef KONSUL_CORE_DNS_PLACES_H_
#define KONSUL_CORE_DNS_PLACES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"

namespace konsul::dns {

// What is asked for.
enum class Kind : char {
  kService,      // by its name: the instances that are not critical
  kConnected,    // the same of those by which it can be reached in a service mesh
  kQuery,        // the instances that a prepared query finds, by its name or id
  kNode,         // by its name
  kNodesAt,      // by their address
  kServicesAt,   // by the address of an instance: only their names are told
  kDatacenters,  // all of them, each named as a node
};

// A node, or an instance of a service on it.
struct Place {
  std::string node;
  std::string node_address;  // an IP address or a name
  std::string node_other;    // an IP address of the other family; empty: there is none
  record::Texts node_meta;
  std::string service;
  std::string address;  // of the instance; empty: those of the node
  std::string other;    // likewise, of the other family
  uint16_t port = 0;
  uint16_t weight = 1;
  std::vector<std::string> tags;
};

// What else is made of places, once for all who ask (zone.h).
struct Derived {
  virtual ~Derived() = default;
};
struct Places {
  std::vector<Place> all;            // at least one
  bool in_order = false;             // the best first
  std::optional<uint32_t> ttl = {};  // seconds, as a prepared query says
  std::string datacenter = {};       // empty: this one
  size_t bytes = 0;                  // of memory, about
  mutable std::map<std::string, std::unique_ptr<const Derived>, std::less<>> derived = {};
};

// Reads an element of a list (list_reader.h): an instance, or a node. Nothing: it does not count.
// `wan`: its addresses are translated for another datacenter.
absl::StatusOr<std::optional<Place>> ReadElement(Kind kind, absl::string_view element,
                                                 bool wan = false);
// Reads what an answer says beside the elements of its lists.
absl::Status ReadRest(Kind kind, absl::string_view body, Places& places, bool wan = false);

// The memory that it takes, about, with the records that are made of it.
size_t SizeOf(const Place& place);

}  // namespace konsul::dns

#endif  // KONSUL_CORE_DNS_PLACES_H_
