#include "core/dns/locality.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"

namespace konsul::dns {

using absl::EqualsIgnoreCase;

bool IsLocalityLabel(absl::string_view label) {
  return EqualsIgnoreCase(label, "dc") || EqualsIgnoreCase(label, "ns") ||
         EqualsIgnoreCase(label, "ap") || EqualsIgnoreCase(label, "port") ||
         EqualsIgnoreCase(label, "peer");
}

bool IsKind(absl::string_view label) {
  constexpr absl::string_view kKinds[] = {"service", "node",    "addr",   "query",
                                          "connect", "virtual", "ingress"};
  return absl::c_any_of(kKinds,
                        [&](absl::string_view kind) { return EqualsIgnoreCase(label, kind); });
}

bool IsNamespaceAt(absl::Span<const absl::string_view> labels, size_t i) {
  return i + 1 < labels.size() &&
         (EqualsIgnoreCase(labels[i + 1], "ns") || EqualsIgnoreCase(labels[i + 1], "port") ||
          EqualsIgnoreCase(labels[i + 1], "peer")) &&
         (i == 0 || IsKind(labels[i - 1]) || IsLocalityLabel(labels[i - 1]));
}

std::optional<Locality> Locality::Read(absl::Span<const absl::string_view> labels,
                                       bool prefer_namespace) {
  Locality out;
  absl::string_view partition;
  if (labels.size() == 1) {
    (prefer_namespace ? out.name_space : out.datacenter) = labels[0];
  } else if (labels.size() == 2 && !IsLocalityLabel(labels[1])) {
    out = {labels[1], labels[0]};
  } else {
    for (size_t i = 0; i < labels.size(); i += 2) {
      if (i + 1 == labels.size() || !IsLocalityLabel(labels[i + 1])) return std::nullopt;
      absl::string_view& part = EqualsIgnoreCase(labels[i + 1], "dc")     ? out.datacenter
                                : EqualsIgnoreCase(labels[i + 1], "ns")   ? out.name_space
                                : EqualsIgnoreCase(labels[i + 1], "port") ? out.port
                                : EqualsIgnoreCase(labels[i + 1], "peer") ? out.peer
                                                                          : partition;
      if (!part.empty()) return std::nullopt;
      part = labels[i];
    }
  }
  if (!partition.empty() && !EqualsIgnoreCase(partition, "default")) return std::nullopt;
  if (!out.peer.empty() && !out.datacenter.empty()) return std::nullopt;
  // In particular "*", which the HTTP API takes for all namespaces.
  const auto allowed = [](unsigned char c) { return absl::ascii_isalnum(c) || c == '-'; };
  if (!absl::c_all_of(out.name_space, allowed) || absl::StartsWith(out.name_space, "-") ||
      absl::EndsWith(out.name_space, "-")) {
    return std::nullopt;
  }
  if (EqualsIgnoreCase(out.name_space, "default")) out.name_space = {};
  return out;
}

}  // namespace konsul::dns
