// Sidecars follow xDS in every datacenter, while an administrator changes intentions and instances
// and rotates the root. With `calendarSpeed`, all wall clocks skip ahead together, so that a run
// covers weeks of certificate lifetime.
//   leaf-renewal      no proxy holds an expired certificate, unless faults kept it from a renewal
//   root-trust        at every moment, each unexpired leaf verifies against every proxy's roots
//   deny-delay        a deny reaches every proxy within the bound
//   proxy-convergence every proxy has exactly the healthy instances of the catalog
#include <algorithm>
#include <boost/json/value.hpp>
#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/substitute.h"
#include "cmd/node/node.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "sim/checkers/json_match.h"
#include "sim/pki.h"
#include "sim/workloads/federation_client.h"
#include "sim/workloads/mesh_proxy.h"
#include "sim/workloads/token_admin.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

using checkers::TextAt;
using Numbers = std::set<uint64_t>;

constexpr Duration kTick = 1s;
constexpr Duration kBound = 5s;           // from a change to every proxy, without faults
constexpr Duration kRecovery = 30s;       // likewise from the end of the last fault
constexpr Duration kRenewalTime = 2min;   // without faults, in which a due renewal must succeed
constexpr Duration kRenewalMargin = 18h;  // before its expiry, every leaf's renewal is due
constexpr uint64_t kCalendarSpeedMax = 240;
static_assert(kCalendarSpeedMax * kRenewalTime < kRenewalMargin);

// Default leaves; intermediates and roots are replaced after 4.5 and 10 days.
constexpr char kCaConfig[] = R"({"IntermediateCertTTL":"216h","RootCertTTL":"480h",)"
                             R"("PrivateKeyType":"ec","PrivateKeyBits":$0})";
constexpr char kIntentions[] =
    R"({"Kind":"service-intentions","Name":"app","Sources":[{"Name":"guest$0","Action":"allow"},)"
    R"({"Name":"*","Action":"deny"}]})";
constexpr char kInstance[] =
    R"({"Node":"external","Address":"192.0.2.1","Service":{"Kind":"connect-proxy","ID":"db-$0",)"
    R"("Service":"db-proxy","Port":$1,"Proxy":{"DestinationServiceName":"db"}},)"
    R"("Check":{"CheckID":"db-$0","Name":"db","ServiceID":"db-$0","Status":"$2"}})";

class MeshWorkload final : public Workload {
 public:
  explicit MeshWorkload(Context& context)
      : context_(context),
        speed_(context.skipped.contains("calendar")
                   ? 1
                   : std::max<int64_t>(
                         1, static_cast<int64_t>(context.experiment.Get("calendarSpeed")))),
        token_(context.acls ? kManagementSecret : ""),
        random_(context.world().Fork("mesh")),
        sites_(context.sites.size()) {
    for (size_t d = 0; d < sites_.size(); ++d) {
      sites_[d].host = &context.AddHost(absl::StrCat("proxies-", d + 1), d);
      std::vector<Site::Node> nodes = context.sites[d].agents;
      nodes.insert(nodes.end(), context.sites[d].servers.begin(), context.sites[d].servers.end());
      for (size_t i = 0; i < context.experiment.Get("meshProxies"); ++i) {
        sites_[d].proxies.emplace_back(i + d, nodes[i % nodes.size()].http, token_);
      }
    }
  }

  void ConfigureEverywhere(node::Options& options, bool) override {
    options.mesh.grpc = {{options.http.front().host, kXdsPort}};
    options.mesh.ca_config = absl::Substitute(kCaConfig, 256);
  }

  void Begin() override {
    for (const char* each : {"leaf-renewal", "root-trust", "deny-delay", "proxy-convergence"}) {
      context_.Checks(each);
    }
    for (size_t d = 0; d < sites_.size(); ++d) {
      const size_t proxies = sites_[d].proxies.size();
      Context::StartClients(*sites_[d].host, "proxy", proxies + 1,
                            [this, d, proxies](const env::Env& env, size_t i) {
                              i < proxies ? sites_[d].proxies[i].Run(env) : Administer(env, d);
                            });
    }
    Tick();
  }

  void FaultsChanged(const std::vector<const chaos::Injection*>& faults) override {
    // These two happen once, but count as running until the healing.
    using Kind = chaos::Injection::Kind;
    faulty_ = std::ranges::any_of(faults, [](const chaos::Injection* fault) {
      return fault->kind != Kind::kReset && fault->kind != Kind::kHalfOpen;
    });
    calm_since_ = context_.Now();
  }

  // Each administrator makes one more round of changes, and waits for the proxies.
  void Settle() override {
    ending_ = true;
    const auto done = [&] {
      return context_.failed() || (finished_ == sites_.size() && !reissues_);
    };
    if (!context_.world().RunUntilTrue(done, 10min)) {
      context_.findings.Report("liveness", "changes of the mesh fail after all is healed");
    }
    for (const MeshSite& site : sites_) {
      for (const MeshProxy& proxy : site.proxies) {
        if (proxy.Leaf().empty()) Report("leaf-renewal", proxy, "has no certificate");
      }
      site.host->Kill();
    }
    over_ = true;
  }

  void Summarize(Summary& out) const override {
    out.probes["mesh-rounds-checked"] = checked_;
    out.probes["mesh-leaves"] = leaves_.size();
    out.probes["mesh-issuers"] = issuers_.size();
    out.probes["mesh-root-bundles"] = bundles_.size();
    out.probes["mesh-calendar-hours"] = (context_.Now() + skipped_) / 1h;
  }

 private:
  struct MeshSite {
    sim::Host* host = nullptr;
    std::deque<MeshProxy> proxies;
  };

  WallTime Calendar() const {
    return {sim::SimClock::kWallEpochNs + (context_.Now() + skipped_).count()};
  }
  Duration Calm() const { return faulty_ ? Duration() : context_.Now() - calm_since_; }

  void Report(const char* invariant, const MeshProxy& proxy, const std::string& what) {
    context_.findings.Report(
        invariant, absl::StrCat(proxy.id, " on ", proxy.node.host, " ", what,
                                proxy.connected ? "" : "; " + proxy.last_error.ToString()));
  }

  void Tick() {
    if (over_) return;
    sim::World& world = context_.world();
    const Duration skip = kTick * (speed_ - 1);
    skipped_ += skip;
    for (const sim::HostId id : world.host_ids()) {
      if (speed_ > 1) world.host(id).clock().SkipCalendar(skip);
    }
    // A killed node is no running fault until it restarts.
    for (const Site& site : context_.sites) {
      for (const auto* nodes : {&site.servers, &site.agents}) {
        for (const Site::Node& node : *nodes) {
          if (!IsRunning(node.name)) calm_since_ = context_.Now();
        }
      }
    }
    calm_since_ = std::max({calm_since_, context_.servers_changed,
                            std::min(context_.Now(), context_.disturbed_until)});
    for (MeshProxy& proxy : sites_[0].proxies) {
      if (!context_.sites[0].Has(proxy.node.host)) proxy.node = context_.servers.front();
    }
    // A restore may bring back another root, whose leaves the proxies first have to get.
    const bool restored = context_.restores.Since(context_.Now() - kTick);
    if (restored) calm_since_ = context_.Now();
    reissues_ = restored || (reissues_ && Calm() < kRecovery);
    if (Calm() >= kRenewalTime) last_chance_ = {Calendar().ns - kRenewalTime.count() * speed_};
    for (size_t d = 0; d < (federated_ ? 1 : sites_.size()); ++d) CheckCertificates(d);
    world.After(kTick, [this] { Tick(); });
  }

  bool IsRunning(const std::string& name) const {
    return std::ranges::any_of(context_.world().host_ids(), [&](sim::HostId id) {
      const sim::Host& host = context_.world().host(id);
      return host.name() == name && host.running();
    });
  }

  // Independent datacenters have their own roots and intentions.
  size_t PrimaryOf(size_t d) const { return federated_ ? 0 : d; }

  void CheckCertificates(size_t primary) {
    std::map<std::string, const MeshProxy*> leaves, bundles;
    for (size_t d = 0; d < sites_.size(); ++d) {
      if (PrimaryOf(d) != primary) continue;
      for (const MeshProxy& proxy : sites_[d].proxies) {
        leaves[proxy.Leaf()] = bundles[proxy.Roots()] = &proxy;
      }
    }
    leaves.erase("");
    bundles.erase("");
    for (const auto& [leaf, holder] : leaves) {
      const absl::StatusOr<env::Pki::Info> info = pki_.Inspect(leaf);
      if (!info.ok()) return Report("root-trust", *holder, info.status().ToString());
      leaves_.insert(info->serial);
      issuers_.insert(info->issuer_key_id);
      if (info->not_after <= Calendar()) {
        if (last_chance_.ns < info->not_after.ns - kRenewalMargin.count()) continue;
        return Report("leaf-renewal", *holder,
                      absl::StrCat("holds a certificate that expired on day ",
                                   (info->not_after.ns - sim::SimClock::kWallEpochNs) /
                                       Duration(24h).count()));
      }
      for (const auto& [roots, peer] : bundles) {
        bundles_.insert(roots);
        const absl::Status trusted = pki_.Verify(leaf, roots, Calendar());
        if (trusted.ok() || reissues_) continue;
        return Report("root-trust", *peer,
                      absl::StrCat("rejects the leaf of ", holder->id, " on ", holder->node.host,
                                   ": ", trusted.message()));
      }
    }
  }

  // The JSON of a successful response from a server of the datacenter.
  std::optional<boost::json::value> Ask(const env::Env& env, size_t d, const char* method,
                                        const std::string& target, std::string body = "") {
    const std::vector<Site::Node>& servers = context_.sites[d].servers;
    const auto response = AskWithToken(env, servers[random_.Below(servers.size())].http, token_,
                                       http::Request::Make(method, target, std::move(body)));
    if (!response || response->status != 200) return std::nullopt;
    return record::ParseJson(response->body).value_or(nullptr);
  }

  // The primary's, as the proxies of every datacenter must have them.
  std::optional<Numbers> Guests(const env::Env& env, size_t d) {
    const auto entries = Ask(env, PrimaryOf(d), "GET", "/v1/config/service-intentions?consistent");
    if (!entries) return std::nullopt;
    // Those of other workloads come later in the list.
    if (TextAt(*entries, "/0/Name") != "app") return Numbers();
    const std::string name = record::JsonView(entries->at_pointer("/0/Sources/0/Name")).Text();
    return Numbers{std::stoull(name.substr(name.find_first_of("0123456789")))};
  }

  std::optional<Numbers> Ports(const env::Env& env, size_t d) {
    const auto instances = Ask(env, d, "GET", "/v1/health/connect/db?consistent&passing");
    if (!instances) return std::nullopt;
    Numbers ports;
    for (const boost::json::value& each : instances->as_array()) {
      ports.insert(each.at_pointer("/Service/Port").to_number<uint64_t>());
    }
    return ports;
  }

  // Guests and ports never repeat, so an old state cannot pass for the current one.
  void Change(const env::Env& env, size_t d) {
    const uint64_t instance = random_.Below(4), choice = random_.Below(8);
    if (choice < 3) {
      Ask(env, d, "PUT", "/v1/config", absl::Substitute(kIntentions, ++changes_));
    } else if (choice == 3) {
      Ask(env, d, "PUT", "/v1/catalog/deregister",
          absl::Substitute(R"({"Node":"external","ServiceID":"db-$0"})", instance));
    } else {
      Ask(env, d, "PUT", "/v1/catalog/register",
          absl::Substitute(kInstance, instance, 1 + ++changes_ % 65535,
                           choice == 4 ? "critical" : "passing"));
    }
  }

  // Waits until each proxy holds what `truth` returns. A write of unknown outcome, or the other
  // administrator, may change that at any time. False if it could not be read.
  template <typename Truth>
  bool Await(const env::Env& env, size_t d, const char* invariant,
             Numbers (MeshProxy::*held)() const, Truth truth) {
    const std::optional<Numbers> wanted = truth();
    if (!wanted) return false;
    const Instant late = env.After(kBound);
    for (const MeshProxy& proxy : sites_[d].proxies) {
      while ((proxy.*held)() != *wanted) {
        if (faulty_ || !env.Sleep(100ms).ok()) return false;
        if (env.clock.Now() < late || Calm() < kRecovery) continue;
        const Numbers has = (proxy.*held)();
        if (has == *wanted) break;
        if (truth() != wanted) return false;
        const auto status = AskWithToken(env, proxy.node, token_,
                                         http::Request::Make("GET", "/v1/agent/connect/proxies"));
        Report(invariant, proxy,
               absl::StrCat("has [", absl::StrJoin(has, " "), "] instead of [",
                            absl::StrJoin(*wanted, " "), "]; its node reports ",
                            status ? status->body : "nothing"));
        return false;
      }
    }
    return true;
  }

  void Administer(const env::Env& env, size_t d) {
    // A rotation also replaces intermediates and leaves, so a third of the runs have none.
    const uint64_t rotations = d == 0 ? random_.Below(3) : 0;
    const uint64_t pause_ms = std::max<uint64_t>(2000, context_.experiment.duration / 100ms);
    for (bool last = false; !last;) {
      const Duration pause = std::chrono::milliseconds(random_.Below(pause_ms));
      for (const Instant end = env.After(pause);
           !ending_ && (context_.stop || env.clock.Now() < end);) {
        if (!env.Sleep(context_.stop ? kTick : std::min(kTick, pause)).ok()) return;
      }
      last = ending_;
      if (random_.Chance(rotations * rotations, 50)) {
        key_bits_ = key_bits_ == 256 ? 384 : 256;
        Ask(env, d, "PUT", "/v1/connect/ca/configuration",
            absl::StrCat(R"({"Provider":"consul","Config":)",
                         absl::Substitute(kCaConfig, key_bits_), "}"));
      }
      for (uint64_t n = random_.Between(1, 4); n > 0; --n) Change(env, d);
      const bool checked =
          Await(env, d, "deny-delay", &MeshProxy::Guests, [&] { return Guests(env, d); }) &&
          Await(env, d, "proxy-convergence", &MeshProxy::Ports, [&] { return Ports(env, d); });
      checked_ += checked ? 1 : 0;
      last = last && checked;
      // Once the run is ending, no other call in this loop notices that the host was killed.
      if (ending_ && !checked && !env.Sleep(100ms).ok()) return;
    }
    for (const MeshProxy& proxy : sites_[d].proxies) {
      // Empty lists also match a proxy that has not connected yet, or not since its node restarted.
      while (true) {
        const auto dump =
            AskWithToken(env, proxy.node, token_,
                         http::Request::Make("GET", "/v1/agent/connect/xds/" + proxy.id));
        if (!dump || dump->status != 404) break;
        if (Calm() >= kRecovery)
          return Report("proxy-convergence", proxy, "is unknown to its node");
        if (!env.Sleep(100ms).ok()) return;
      }
    }
    ++finished_;
  }

  Context& context_;
  const bool federated_ = IsFederated(context_.experiment);
  const int64_t speed_;
  const std::string token_;
  env::Random random_;
  std::vector<MeshSite> sites_;
  sim::Pki pki_;
  Duration skipped_{}, calm_since_{};
  WallTime last_chance_;  // the start of the latest kRenewalTime without faults
  bool faulty_ = false, ending_ = false, over_ = false, reissues_ = false;
  int key_bits_ = 256;
  uint64_t changes_ = 0, checked_ = 0, finished_ = 0;
  std::set<std::string> leaves_, issuers_, bundles_;  // that were seen
};

}  // namespace

WorkloadType Calendar() {
  return {.name = "calendar",
          .disturbs = kTrueClocks,
          .settings = {{"calendarSpeed", chaos::Setting::Kind::kCount, kCalendarSpeedMax}},
          .is_asked = [](const chaos::Experiment& experiment) {
            return experiment.Get("meshProxies") > 0 && experiment.Get("calendarSpeed") > 1;
          }};
}

WorkloadType Mesh() {
  return {.name = "mesh",
          .usual = 2,
          .needs = kPrimary,
          .settings = {{"meshProxies"}},
          .invariants = {{"leaf-renewal", true},
                         {"root-trust", true},
                         {"deny-delay", true},
                         {"proxy-convergence", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("meshProxies") == 0) return nullptr;
            return std::make_unique<MeshWorkload>(context);
          }};
}

}  // namespace konsul::workloads
