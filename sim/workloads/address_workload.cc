// Asks for the virtual addresses of services whose names hash to the same one, seconds apart, so
// that restores and leader changes fall between them.
//   virtual-address  no address is ever given to two services, and no service's address changes
#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/mesh/config/addresses.h"
#include "sim/host.h"
#include "sim/workloads/episode.h"

namespace konsul::workloads {
namespace {

constexpr char kAddressOracle[] = "virtual-address";
// The numbers in the names of rivals.
constexpr int kRivals[][2] = {{4510, 18862},  {2014, 50656},  {49914, 56792}, {32076, 57405},
                              {48664, 61045}, {30247, 66112}, {38271, 66902}, {14514, 79275},
                              {59254, 84551}, {58582, 92827}};

class AddressWorkload final : public Workload {
 public:
  explicit AddressWorkload(Context& context)
      : context_(context), host_(context.AddHost("address-client")) {
    for (const auto& pair : kRivals) {
      KONSUL_CHECK(
          mesh::PreferredAddress(NameOf(pair[0])) == mesh::PreferredAddress(NameOf(pair[1])),
          "stored addresses depend on the hash");
    }
  }

  void Begin() override {
    context_.Checks(kAddressOracle);
    host_.Start([this](env::Env env) {
      while (!context_.stop && env.Sleep(200ms).ok()) {
        const auto& pair = kRivals[env.random.Below(std::size(kRivals))];
        Ask(env, NameOf(pair[env.random.Below(2)]));
      }
    });
  }
  void Settle() override { host_.Kill(); }
  void Summarize(Summary& out) const override { out.probes["virtual-addresses"] = owners_.size(); }

 private:
  static std::string NameOf(int number) { return absl::StrCat("virtual-", number); }

  void Ask(env::Env& env, const std::string& name) {
    http::Client client(env, context_.servers[env.random.Below(context_.servers.size())]);
    const std::string entry = ToText(Make(R"({"Kind":"service-resolver","Name":"$0"})", name));
    (void)client.Do(http::Request::Make("PUT", "/v1/config", entry), env.After(2s));
    const std::string target =
        absl::StrCat("/v1/mesh/virtual-address/", name, env.random.Chance(1, 2) ? "?stale" : "");
    const auto reply = client.Do(http::Request::Make("GET", target), env.After(2s));
    if (!reply.ok() || reply->status != 200 || context_.may_be_ruined()) return;
    const std::string address = TextAt(ParseJson(reply->body), "/VirtualIPs/0");
    const std::string& owner = owners_.emplace(address, name).first->second;
    const std::string& first = addresses_.emplace(name, address).first->second;
    if (owner == name && first == address) return;
    context_.findings.Report(
        kAddressOracle,
        absl::StrCat(name, " got ", address,
                     owner != name ? ", which was given to " + owner : " after " + first));
  }

  Context& context_;
  sim::Host& host_;
  std::map<std::string, std::string> owners_, addresses_;
};

}  // namespace

WorkloadType VirtualAddresses() {
  return {.name = kAddressOracle,
          .usual = 1,
          .needs = kPrimary,
          .level = state::kLevelZones,
          .settings = {{"virtualAddresses", chaos::Setting::Kind::kFlag}},
          .invariants = {{kAddressOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("virtualAddresses") == 0) return nullptr;
            return std::make_unique<AddressWorkload>(context);
          }};
}

}  // namespace konsul::workloads
