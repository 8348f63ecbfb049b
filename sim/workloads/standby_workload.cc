// The first two datacenters are a DR pair, and a third is its witness. Clients write to both sides
// while an administrator promotes the standby again and again. The seed decides whether promotions
// are only planned, also forced, or, with a witness, also automatic. The oracles are in
// sim/checkers/replication.h:
//   fencing      holds with a witness, and without one if no promotion was forced
//   lost-writes  planned promotions lose nothing; forced ones list each write that they lose
//   convergence  after healing there is one primary, and the standby has its keys
#include <algorithm>
#include <map>
#include <memory>

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "sim/workloads/federation_client.h"

namespace konsul::workloads {
namespace {

using checkers::Operation;
using checkers::Outcome;
using Clients = std::vector<FederationClient>;

constexpr const char* kPrefix = "dr/";
constexpr Duration kPromotionInterval = 5s;
constexpr Duration kPromotionTimeout = 35s;
constexpr Duration kStatusInterval = 500ms;

class StandbyWorkload final : public Workload {
 public:
  StandbyWorkload(Context& context, const chaos::Workload& item)
      : context_(context),
        item_(item),
        tokens_(item.Get("globalTokens") > 0),
        witness_(context.sites.size() > 2),
        promotions_(
            static_cast<Promotions>(context.stage.Fork("promotions").Below(witness_ ? 3 : 2))),
        keys_(context.findings),
        fencing_(context.findings),
        admin_(context.AddClientHost("dr-admin")),
        admin_lane_(context.AddClient("dr admin")) {
    for (size_t d = 0; d < 2; ++d) {
      std::vector<uint32_t> lanes;
      for (uint32_t i = 1; i <= context.experiment.datacenters[d].clients; ++i) {
        lanes.push_back(context.AddClient(context.experiment.NodeName(d, 'c', i) + " dr"));
      }
      context.sites[d].client_programs.emplace_back(
          [this, d, lanes](const env::Env& env, size_t i) {
            FederationClient client(env, context_, d, lanes[i]);
            while (client.Pause(item_.interval * static_cast<int64_t>(lanes.size()))) {
              if (ready_) Write(client, client.random().Chance(1, 10) ? 1 - d : d);
            }
          });
    }
  }

  void ConfigureEverywhere(node::Options& options, bool server) override {
    ConfigureFederation(context_, options, server);
    // An old primary can list only the deletions that its journal still has. By default that is
    // more than the list holds.
    if (promotions_ != Promotions::kPlanned)
      options.wan.replication.deletions_kept = node::WanOptions().replication.deletions_kept;
  }

  void Begin() override {
    AuditDatacenters(context_, "the DR setup", admin_lane_,
                     [this](Clients& clients) { return SetUp(clients); });
    ready_ = true;
    // No fault cuts the administrator off from either side.
    Context::StartClients(admin_, "dr-admin", 4, [this](const env::Env& env, size_t i) {
      FederationClient client(env, context_, i % 2, admin_lane_);
      if (i < 2) return Promote(client, i);
      while (client.Pause(kStatusInterval)) (void)Status(client, i % 2);
    });
  }

  void Healed(bool /*all*/) override { healed_at_ = context_.Now(); }

  void Settle() override {
    admin_.Kill();
    context_.Phase("datacenters converge");
    context_.Checks(checkers::kConvergence);
    AuditDatacenters(context_, "the final comparisons", admin_lane_, [this](Clients& clients) {
      // Greedy clients leave thousands of keys to copy.
      const int factor = context_.experiment.Get("greedy") > 0 ? 10 : 1;
      const Duration deadline = context_.Now() + factor * context_.experiment.liveness.within;
      const absl::Status status = clients[0].Retry(deadline, [&] { return Compare(clients); });
      if (status.ok() || context_.failed()) return absl::OkStatus();
      context_.findings.Report(
          checkers::kConvergence,
          absl::StrCat(ToSeconds(context_.Now() - healed_at_), " s after healing, ",
                       status.message(), "\n", clients[0].Status(0), "\n", clients[1].Status(1)));
      return absl::OkStatus();
    });
  }

  void Summarize(Summary& out) const override {
    for (const auto& [name, number] : probes_) out.probes["dr-" + name] = number;
  }

 private:
  enum class Promotions { kPlanned, kForced, kAutomatic };

  absl::Status SetUp(Clients& clients) {
    const Duration deadline = context_.Now() + context_.experiment.liveness.within;
    KONSUL_RETURN_IF_ERROR(AwaitFederation(clients, deadline));
    const std::vector<chaos::Datacenter>& all = context_.experiment.datacenters;
    const std::string pair = absl::Substitute(
        R"({"Standby":"$0","Witness":"$1","Automatic":$2,"FailoverAfter":"5s"})", all[1].name,
        witness_ ? all[2].name : "", promotions_ == Promotions::kAutomatic);
    KONSUL_RETURN_IF_ERROR(clients[0].Retry(
        deadline, [&] { return clients[0].Call(0, "PUT", "/v1/operator/dr", pair).status(); }));
    return clients[1].Retry(deadline, [&]() -> absl::Status {
      KONSUL_ASSIGN_OR_RETURN(const auto status, Status(clients[1], 1));
      return status.in_sync ? absl::OkStatus() : absl::UnavailableError("the standby never syncs");
    });
  }

  // Each side has keys and tokens of its own; most are written once.
  void Write(FederationClient& client, size_t side) {
    env::Random& random = client.random();
    const bool token = tokens_ && random.Chance(1, 5);
    const bool removes = random.Below(item_.write + item_.remove) >= item_.write;
    const bool again = removes || (!token && random.Chance(1, 4));
    const uint64_t back = again ? 1 + random.Below(item_.keys) : 0;
    uint64_t& count = (token ? token_count_ : key_count_)[side];
    const uint64_t number = back == 0 || back > count ? count++ : count - back;
    const std::string key = token ? kTokenPrefix + FormatUuid(1 + side, number)
                                  : absl::StrCat(kPrefix, side, "/", number);
    const Operation op = client.Write(keys_, side, side, key, removes);
    if (op.outcome != Outcome::kOk) return;
    // Either side forwards these to the ACL primary.
    if (token) return void(++probes_["token-writes"]);
    ++probes_["writes"];
    if (witness_ || promotions_ == Promotions::kPlanned) fencing_.OnAcknowledged(op, side);
    // The sooner the epoch is read, the better it bounds that of the write.
    if (std::exchange(last_writer_, side) != side) (void)Status(client, side);
  }

  absl::StatusOr<FederationClient::DrStatus> Status(FederationClient& client, size_t side) {
    const Duration began = context_.Now();
    KONSUL_ASSIGN_OR_RETURN(const FederationClient::DrStatus status, client.Dr(side));
    context_.Checks(checkers::kFencing);
    fencing_.OnEpoch(side, status.epoch, began, context_.Now());
    if (status.epoch > epoch_ && status.role == "primary") {
      if (epoch_ > 0) ++probes_[status.forced ? "forced-promotions" : "planned-promotions"];
      epoch_ = status.epoch;
    }
    return status;
  }

  void Promote(FederationClient& client, size_t side) {
    env::Random& random = client.random();
    client.set_timeout(kPromotionTimeout);
    const Duration interval = kPromotionInterval * (promotions_ == Promotions::kAutomatic ? 6 : 1);
    while (client.Pause(interval) && healed_at_ == 0s) {
      const auto status = Status(client, side);
      if (!status.ok() || (status->role == "primary" && !random.Chance(1, 4))) continue;
      const bool force = promotions_ != Promotions::kPlanned && random.Chance(2, 3);
      (void)client.Call(side, "PUT",
                        status->role == "primary" ? "/v1/operator/dr/demote"
                        : force                   ? "/v1/operator/dr/promote?force"
                                                  : "/v1/operator/dr/promote");
    }
  }

  // The primary, once the other side is its standby.
  absl::StatusOr<size_t> Primary(Clients& clients) {
    KONSUL_ASSIGN_OR_RETURN(const auto first, Status(clients[0], 0));
    KONSUL_ASSIGN_OR_RETURN(const auto second, Status(clients[1], 1));
    if (first.split_brain && !witness_ && promotions_ == Promotions::kForced) {
      // Both sides were forced into one epoch, which only an administrator can resolve.
      ++probes_["split-brains"];
      (void)clients[0].Call(0, "PUT", "/v1/operator/dr/promote?force");
    }
    const size_t primary = second.writable ? 1 : 0;
    const FederationClient::DrStatus& standby = second.writable ? first : second;
    if (first.writable != second.writable && first.epoch == second.epoch &&
        standby.role == "standby" && standby.in_sync) {
      return primary;
    }
    return absl::UnavailableError(absl::StrCat("the pair is ", first.role, " in epoch ",
                                               first.epoch, " and ", second.role, " in epoch ",
                                               second.epoch));
  }

  absl::Status Compare(Clients& clients) {
    KONSUL_ASSIGN_OR_RETURN(const size_t primary, Primary(clients));
    if (!wrote_last_) {
      const std::string key = absl::StrCat(kPrefix, primary, "/last");
      wrote_last_ =
          clients[primary].Write(keys_, primary, primary, key, false).outcome == Outcome::kOk;
      return absl::UnavailableError("the primary has acknowledged no write");
    }
    KONSUL_RETURN_IF_ERROR(CompareRows(clients, kPrefix));
    return tokens_ ? CompareRows(clients, kTokenPrefix) : absl::OkStatus();
  }

  // Judges the rows under a prefix once both sides agree on them.
  absl::Status CompareRows(Clients& clients, const std::string& prefix) {
    const Duration began = context_.Now();
    KONSUL_ASSIGN_OR_RETURN(const auto rows, AgreedRows(context_, clients, 2, prefix));
    checkers::ListedWrites lost;
    for (size_t d = 0; d < 2 && promotions_ != Promotions::kPlanned; ++d) {
      KONSUL_RETURN_IF_ERROR(clients[d].AddListed(d, lost));
    }
    probes_["lost-writes"] = lost.size();
    context_.Checks(checkers::kLostWrites);
    for (const auto& [key, value] : rows) {
      keys_.CheckWritten(clients[0].ReadOf(rows, key, began), checkers::kLostWrites);
    }
    for (const std::string& key : keys_.Keys(prefix)) {
      // Either side may list a token, by its accessor ID alone.
      const auto names_token = [&](const auto& entry) {
        return kTokenPrefix + std::get<1>(entry) == key;
      };
      if (std::ranges::any_of(lost, names_token)) continue;
      keys_.CheckStandbyEnd(clients[0].ReadOf(rows, key, began), lost);
    }
    return absl::OkStatus();
  }

  Context& context_;
  const chaos::Workload& item_;
  const bool tokens_;
  const bool witness_;
  const Promotions promotions_;
  checkers::ReplicatedKeys keys_;
  checkers::Fencing fencing_;
  sim::ClientHost& admin_;
  const uint32_t admin_lane_;
  bool ready_ = false;
  bool wrote_last_ = false;
  Duration healed_at_{};
  uint64_t key_count_[2] = {};
  uint64_t token_count_[2] = {};
  size_t last_writer_ = 0;
  uint64_t epoch_ = 0;  // of the latest primary
  std::map<std::string, uint64_t> probes_;
};

}  // namespace

WorkloadType Standby() {
  return {.name = "standby",
          .needs = kDatacenters,
          .disturbs = kPrimary,
          .level = state::kLevelFederation,
          .settings = {{"standby", chaos::Setting::Kind::kFlag}},
          .invariants = {{checkers::kFencing, true}, {checkers::kLostWrites, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const chaos::Workload* item = FederationItem(context.experiment);
            if (item == nullptr || item->Get("standby") == 0) return nullptr;
            return std::make_unique<StandbyWorkload>(context, *item);
          }};
}

}  // namespace konsul::workloads
