#include "sim/workloads/context.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/fiber/scheduler.h"
#include "sim/report/recorder.h"
#include "sim/workloads/runners.h"

namespace konsul::workloads {

std::string AddressIn(size_t datacenter, size_t b, size_t c, size_t d) {
  return absl::StrCat("10.", 10 * datacenter + b, ".", c, ".", d);
}

size_t DatacenterOf(const sim::ClientHost& host) {
  const std::string& ip = host.ip();
  return ip[4] == '.' ? 0 : static_cast<size_t>(ip[3] - '0');
}

std::string AddressOfCopy(const std::string& original) {
  const std::vector<std::string> parts = absl::StrSplit(original, '.');
  const size_t network = std::stoul(parts[1]);
  return AddressIn(network / 10, 3, network % 10, std::stoul(parts[3]));
}

bool Site::Has(const std::string& host) const {
  const auto is = [&](const Node& node) { return node.http.host == host; };
  return std::ranges::any_of(servers, is) || std::ranges::any_of(agents, is);
}

bool IsRefusal(int status, absl::string_view body) {
  return status == 429 || status == 408 ||
         (status == 403 && absl::StrContains(body, "cannot be verified")) ||
         (status == 409 && absl::StrContains(body, "feature level"));
}

sim::World& Context::world() const {
  KONSUL_CHECK(stage.simulation() != nullptr, "this workload runs only in the simulator");
  return *stage.simulation();
}

Duration Context::ClockSkew(Duration minimum) const {
  Duration behind{}, ahead{};
  for (const sim::HostId id : world().host_ids()) {
    sim::Host& host = world().host(id);
    if (std::ranges::count(sites[0].machines, host.name(), &Site::Node::name) == 0) continue;
    behind = std::min(behind, host.clock().wall_error_range().first);
    ahead = std::max(ahead, host.clock().wall_error_range().second);
  }
  return std::max(minimum, ahead - behind);
}

http::Request Context::Request(const char* method, const std::string& target,
                               std::string body) const {
  http::Request request = http::Request::Make(method, target, std::move(body));
  if (!token.empty()) request.headers.Set("X-Consul-Token", token);
  return request;
}

sim::ClientHost& Context::AddClientHost(const std::string& name, size_t datacenter) {
  return stage.AddHost(name, AddressIn(datacenter, 0, 2 + hosts_++, place_));
}

sim::Host& Context::AddHost(const std::string& name, size_t datacenter) {
  return world().AddHost(AddressIn(datacenter, 0, 2 + hosts_++, place_), {.name = name});
}

void Context::StartClients(sim::ClientHost& host, const char* name, size_t count,
                           std::function<void(const env::Env&, size_t number)> client) {
  host.Start([=, client = std::move(client)](env::Env env) {
    RunTogether(env, name, count, [&](size_t i) { client(env, i); });
  });
}

uint32_t Context::AddClient(std::string name) {
  clients_.push_back(std::move(name));
  return static_cast<uint32_t>(clients_.size() - 1);
}

void Context::WhenAllIsWell(const char* what, Duration limit,
                            const std::function<absl::Status(const env::Env&)>& work) {
  bool over = false;
  auditor->Start([&](env::Env env) {
    const absl::Status status = work(env);
    if (!status.ok() && !absl::IsCancelled(status)) {
      findings.Report("liveness", absl::StrCat("nothing is broken, but ", status.message()));
    }
    over = true;
  });
  stage.RunUntilTrue([&] { return failed() || over; }, limit);
  if (!failed() && !over) {
    findings.Report("liveness", absl::StrCat("nothing is broken, but ", what, " do not end"));
  }
  // Its fiber refers to what is here.
  auditor->Kill();
}

void Context::Phase(const char* name) const {
  if (recorder != nullptr) recorder->OnPhase(name);
}

void Context::Checks(const char* invariant) const {
  if (recorder != nullptr) recorder->OnChecked(invariant);
}

}  // namespace konsul::workloads
