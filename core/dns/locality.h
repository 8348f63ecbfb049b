// The labels of a name that say where to look: "team.ns.dc2.dc" in
// "web.service.team.ns.dc2.dc.consul" (docs/guides/dns.md#namespaces). Nothing suspends.
#ifndef KONSUL_CORE_DNS_LOCALITY_H_
#define KONSUL_CORE_DNS_LOCALITY_H_

#include <cstddef>
#include <optional>

#include "absl/strings/string_view.h"
#include "absl/types/span.h"

namespace konsul::dns {

// Lookups and records name a cluster peer in the place of a datacenter, with this suffix.
inline constexpr absl::string_view kPeerSuffix = ".peer";

// Points into the labels.
struct Locality {
  absl::string_view datacenter;  // empty: none is named
  absl::string_view name_space;  // empty: the default one
  absl::string_view port = {};   // likewise
  absl::string_view peer = {};   // empty: this cluster

  // Reads "DC", "NAMESPACE.DC", or any of "NAMESPACE.ns", "default.ap", "PORT.port" and either
  // "DC.dc" or "PEER.peer" in any order. Nothing: the labels have another form, or no namespace can
  // have that name. With `prefer_namespace`, a single label is a namespace.
  static std::optional<Locality> Read(absl::Span<const absl::string_view> labels,
                                      bool prefer_namespace = false);
};

// Whether it is "ns", "ap", "dc", "peer" or "port", which say what the label before them names.
bool IsLocalityLabel(absl::string_view label);
// Whether it says which kind of name this is, as "service" and "node" do.
bool IsKind(absl::string_view label);
// Whether such a label is the name of a namespace, peer or port instead, as "query" in
// "web.service.query.ns".
bool IsNamespaceAt(absl::Span<const absl::string_view> labels, size_t i);

}  // namespace konsul::dns

#endif  // KONSUL_CORE_DNS_LOCALITY_H_
