#include "cmd/node/settings.h"

#include <boost/json/object.hpp>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "cmd/node/fetch.h"
#include "cmd/node/security.h"
#include "core/base/status.h"
#include "core/cluster/metric_sampler.h"
#include "core/federation/records.h"
#include "core/federation/roles.h"
#include "core/federation/runtime.h"
#include "core/mesh/ca/runtime.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/store.h"
#include "core/telemetry/options.h"

namespace konsul::node {
namespace {

ca::Runtime::Context CaContextOf(api::Node& node, const Options& options) {
  return {.fetch = std::bind_front(FetchOutside, node.env, options.settings.Get<egress::Proxies>()),
          .domain = absl::AsciiStrToLower(absl::StripSuffix(options.dns.domain, ".")),
          .primary =
              [&node] {
                const federation::Role acl = federation::Runtime::Of(node).settings().acl;
                return acl.epoch > 0 ? acl.primary : node.options.acl.primary_datacenter;
              },
          .has_intentions = [&node] { return federation::HasEntriesOfPrimary(*node.store.Read()); },
          .ingress = [&node](const std::string& name) -> absl::StatusOr<boost::json::object> {
            const auto txn = node.store.Read();
            mesh::StoredEntries entries(*txn);
            KONSUL_ASSIGN_OR_RETURN(const auto* entry, entries.Find(mesh::kIngressGateway, name));
            return entry == nullptr ? boost::json::object() : *entry;
          }};
}

}  // namespace

api::RuntimeSettings SettingsOf(api::Node& node, const Options& options, RoleMeans means) {
  api::RuntimeSettings settings = options.settings;
  acl::Runtime::Options security = RuntimeOptionsOf(node.env, options);
  security.ask = std::move(means.ask);
  settings.Set(std::move(security));
  settings.Set(CourierOf(node.env, options));
  settings.Set(options.tokens);
  settings.Set(options.wan.replication);
  settings.Set(options.mesh);
  settings.Set(CaContextOf(node, options));
  settings.Set(cluster::MetricSources{std::move(means.store_bytes), options.sample_memory});
  const auto post = [&node, tls = options.tls, proxies = options.settings.Get<egress::Proxies>()](
                        const telemetry::Destination& to, http::Request request) {
    return FetchUrl(node.env, tls, proxies, to.url, to.ca_pem, std::move(request), 64 << 10,
                    to.timeout);
  };
  settings.Set(telemetry::Means{post, options.names});
  return settings;
}

}  // namespace konsul::node
