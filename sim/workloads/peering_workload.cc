// The first two datacenters are cluster peers. Each exports one generation of a service at a time,
// and the peering is sometimes deleted and established again. Everything that must stay at home is
// marked, and no import may show a mark. The time bound is checked once the faults are over.
#include "absl/strings/str_replace.h"
#include "absl/strings/substitute.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/state/level.h"
#include "sim/host.h"
#include "sim/workloads/context.h"
#include "sim/workloads/federation_client.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

using record::JsonView;
using Clients = std::vector<FederationClient>;

constexpr char kLeak[] = "peering-exports", kRevocation[] = "peering-revocation";
constexpr char kPrivate[] = "private", kLate[] = "after-unexport";  // the marks
constexpr char kImported[] = "/v1/catalog/services?consistent&peer=other";
constexpr Duration kBound = 15s;  // docs/guides/peering.md
constexpr Duration kRecovery = 90s;

class PeeringWorkload final : public Workload {
 public:
  explicit PeeringWorkload(Context& context)
      : context_(context),
        lane_(context.AddClient("peering")),
        host_(context.AddHost("peering-clients")),
        random_(context.stage.Fork("peering")) {}

  void BeginFaults() override {
    context_.Checks(kLeak);
    Context::StartClients(host_, "peering-client", 5, [this](const env::Env& env, size_t i) {
      Clients clients;
      for (const size_t side : {0, 1}) clients.emplace_back(env, context_, side, lane_);
      const size_t side = i % 2;
      while (clients[side].Pause(i < 2 ? 100ms : 700ms)) {
        (i < 2   ? Look(clients[side], side)
         : i < 4 ? Advance(clients[side], side)
                 : Administer(clients))
            .IgnoreError();
      }
    });
  }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    context_.Checks(kRevocation);
    AuditDatacenters(context_, "cluster peering", lane_,
                     [this](Clients& clients) { return Audit(clients); });
  }

  void Summarize(Summary& out) const override {
    out.probes["peering-imports-seen"] = seen_;
    out.probes["peerings-established"] = established_;
  }

 private:
  // Federated datacenters share the first one's config entries.
  bool Exports(size_t side) const { return side == 0 || !IsFederated(context_.experiment); }
  std::string Current(size_t side) const {
    return absl::StrCat("peered-", side, "-", generations_[side]);
  }

  // Null for 404.
  static absl::StatusOr<boost::json::value> Get(FederationClient& client, size_t side,
                                                const std::string& target) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response response, client.Send(side, "GET", target));
    if (response.status == 404) return boost::json::value();
    if (response.status != 200) return absl::UnavailableError(response.body);
    return record::ParseJson(response.body);
  }

  static absl::StatusOr<std::string> StateOf(Clients& clients, size_t side) {
    KONSUL_ASSIGN_OR_RETURN(const auto peering,
                            Get(clients[side], side, "/v1/peering/other?consistent"));
    return JsonView(peering)["State"].Text();
  }

  static absl::Status Register(FederationClient& client, size_t side, const std::string& service) {
    return client
        .Call(
            side, "PUT", "/v1/catalog/register",
            absl::Substitute(R"({"Node":"peered","Address":"192.0.2.55","Service":{"Port":80,$0},)"
                             R"("Check":{"Name":"$1","Status":"passing","Output":"$1"}})",
                             service, kPrivate))
        .status();
  }

  // Exports the next generation instead of the current one.
  absl::Status Advance(FederationClient& client, size_t side) {
    if (!Exports(side)) return absl::OkStatus();
    const std::string before = Current(side);
    ++generations_[side];
    const std::string name = Current(side);
    for (const char* service : {R"("Service":"$0")", R"("Service":"$1")",
                                R"("Service":"peered-proxy","Kind":"connect-proxy",)"
                                R"("Proxy":{"DestinationServiceName":"$0",)"
                                R"("Upstreams":[{"DestinationName":"$1","LocalBindPort":1}]})"}) {
      KONSUL_RETURN_IF_ERROR(
          Register(client, side, absl::StrReplaceAll(service, {{"$0", name}, {"$1", kPrivate}})));
    }
    // With check-and-set, a request that timed out cannot undo a later one.
    KONSUL_ASSIGN_OR_RETURN(const auto entry,
                            Get(client, side, "/v1/config/exported-services/default"));
    KONSUL_ASSIGN_OR_RETURN(
        const std::string written,
        client.Call(side, "PUT",
                    absl::StrCat("/v1/config?cas=", JsonView(entry)["ModifyIndex"].Unsigned()),
                    absl::Substitute(R"({"Kind":"exported-services","Name":"default","Services":[)"
                                     R"({"Name":"$0","Consumers":[{"Peer":"other"}]},)"
                                     R"({"Name":"$1","Consumers":[{"Peer":"third"}]}]})",
                                     name, kPrivate)));
    if (!written.starts_with("true")) return absl::AbortedError("the entry has changed");
    return Register(client, side,
                    absl::Substitute(R"("Service":"$0","Tags":["$1"])", before, kLate));
  }

  absl::Status Look(FederationClient& client, size_t side) {
    KONSUL_ASSIGN_OR_RETURN(const auto services, Get(client, side, kImported));
    for (const auto& [name, tags] : JsonView(services).Members()) {
      ++seen_;
      for (const char* list : {"service", "connect"}) {
        KONSUL_ASSIGN_OR_RETURN(
            const std::string body,
            client.Call(side, "GET",
                        absl::StrCat("/v1/health/", list, "/", name, "?stale&peer=other")));
        // A restore can export a generation again.
        if (!name.starts_with(absl::StrCat("peered-", 1 - side)) ||
            absl::StrContains(body, kPrivate) ||
            (absl::StrContains(body, kLate) && context_.restores.all().empty())) {
          context_.findings.Report(
              kLeak, absl::StrCat("a peer has unexported data of ", name, ": ", body));
        }
      }
    }
    return absl::OkStatus();
  }

  absl::Status Establish(Clients& clients) {
    for (const size_t side : {0, 1})
      KONSUL_RETURN_IF_ERROR(clients[side].Call(side, "DELETE", "/v1/peering/other").status());
    const size_t dialer = random_.Below(2);
    KONSUL_ASSIGN_OR_RETURN(const std::string token,
                            clients[1 - dialer].Call(1 - dialer, "POST", "/v1/peering/token",
                                                     R"({"PeerName":"other"})"));
    KONSUL_RETURN_IF_ERROR(clients[dialer]
                               .Call(dialer, "POST", "/v1/peering/establish",
                                     R"({"PeerName":"other",)" + token.substr(1))
                               .status());
    ++established_;
    return absl::OkStatus();
  }

  absl::Status Administer(Clients& clients) {
    if (peered_ && !random_.Chance(1, 20)) return absl::OkStatus();
    peered_ = false;
    const absl::Status status = Establish(clients);
    peered_ = status.ok();
    in_doubt_ |= !peered_;
    return status;
  }

  // Until the side imports exactly this service, or with "" none.
  absl::Status AwaitImport(Clients& clients, size_t side, const std::string& name, Duration end) {
    return clients[side].Retry(end, [&]() -> absl::Status {
      KONSUL_RETURN_IF_ERROR(Look(clients[side], side));
      KONSUL_ASSIGN_OR_RETURN(const auto services, Get(clients[side], side, kImported));
      const auto members = JsonView(services).Members();
      if (name.empty() ? members.empty() : members.size() == 1 && members[0].first == name)
        return absl::OkStatus();
      return absl::DataLossError(absl::StrCat("a peer imports ", boost::json::serialize(services),
                                              " instead of \"", name, "\""));
    });
  }

  absl::Status Revoked(const absl::Status& status, const char* what) {
    if (absl::IsDataLoss(status))
      context_.findings.Report(kRevocation, absl::StrCat("after ", what, ", ", status.message()));
    return status;
  }

  absl::Status Audit(Clients& clients) {
    const auto retry = [&](const auto& step) {
      return clients[0].Retry(context_.Now() + kRecovery, step);
    };
    // Otherwise it has to recover by itself. The operator may have replaced every known server.
    if (!peered_ || in_doubt_ || !context_.restores.all().empty() ||
        context_.servers_changed >= 0s) {
      KONSUL_RETURN_IF_ERROR(retry([&] { return Establish(clients); }));
    }
    for (const Duration bound : {kRecovery, kBound}) {
      for (size_t side = 0; side < 2 && Exports(side); ++side) {
        KONSUL_RETURN_IF_ERROR(retry([&] { return Advance(clients[side], side); }));
        KONSUL_RETURN_IF_ERROR(Revoked(
            AwaitImport(clients, 1 - side, Current(side), context_.Now() + bound), "an unexport"));
      }
    }
    const size_t side = random_.Below(2);
    KONSUL_RETURN_IF_ERROR(
        retry([&] { return clients[side].Call(side, "DELETE", "/v1/peering/other").status(); }));
    const Duration end = context_.Now() + kBound;
    for (const size_t each : {0, 1})
      KONSUL_RETURN_IF_ERROR(Revoked(AwaitImport(clients, each, "", end), "a deletion"));
    return Revoked(clients[0].Retry(end,
                                    [&]() -> absl::Status {
                                      KONSUL_ASSIGN_OR_RETURN(const std::string state,
                                                              StateOf(clients, 1 - side));
                                      return state == "TERMINATED"
                                                 ? absl::OkStatus()
                                                 : absl::DataLossError("the peer is " + state);
                                    }),
                   "a deletion");
  }

  Context& context_;
  const uint32_t lane_;
  sim::Host& host_;
  env::Random random_;
  uint64_t generations_[2] = {}, seen_ = 0, established_ = 0;
  bool peered_ = false;
  bool in_doubt_ = false;  // a deletion that failed may take effect at any time
};

}  // namespace

WorkloadType Peerings() {
  return {.name = "peering",
          .usual = 1,
          .needs = kDatacenters | kPrimary,
          .level = state::kLevelZones,
          .settings = {{"peering", chaos::Setting::Kind::kFlag}},
          .invariants = {{kLeak, true}, {kRevocation, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("peering") == 0) return nullptr;
            return std::make_unique<PeeringWorkload>(context);
          }};
}

}  // namespace konsul::workloads
