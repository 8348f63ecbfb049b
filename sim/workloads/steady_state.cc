#include "sim/workloads/steady_state.h"

#include <algorithm>
#include <optional>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/fiber/scheduler.h"
#include "net/http/client.h"

namespace konsul::workloads {
namespace {

// Its address must differ from those of all workloads.
constexpr size_t kPlace = 200;
constexpr size_t kBodyShown = 200;
constexpr size_t kBodyMax = 16 << 20;

absl::Status Get(const env::Env& env, const Context& context, const chaos::Probe& probe,
                 const Site::Node& node) {
  env::Endpoint endpoint = node.http;
  if (probe.port != 0) endpoint.port = probe.port;
  http::Client client(env, endpoint, {.limits = {.body_bytes_max = kBodyMax}});
  // The token is for agents, not for whatever else listens on their machines.
  const auto response = client.Do(probe.port == 0 ? context.Request("GET", probe.target)
                                                  : http::Request::Make("GET", probe.target),
                                  env.After(probe.timeout));
  if (!response.ok()) {
    return absl::UnavailableError(absl::StrCat(node.name, ": ", response.status().message()));
  }
  if (static_cast<uint32_t>(response->status) == probe.status &&
      absl::StrContains(response->body, probe.contains)) {
    return absl::OkStatus();
  }
  return absl::UnavailableError(absl::StrCat(node.name, " responds with status ", response->status,
                                             ": ", response->body.substr(0, kBodyShown)));
}

}  // namespace

SteadyState::SteadyState(Context& context)
    : context_(context), execution_(context.experiment.execution) {
  if (execution_.probes.empty()) return;
  context.BeginWorkload(kPlace);
  host_ = &context.AddClientHost("probes");
}

absl::Status SteadyState::Try(const env::Env& env, const chaos::Probe& probe) const {
  if (probe.type == chaos::Probe::Type::kExec) {
    return context_.execute ? context_.execute(env, probe)
                            : absl::UnimplementedError("the simulator cannot run commands");
  }
  // All nodes of a datacenter are queried at once, so that one that hangs delays nothing.
  absl::Status result = absl::NotFoundError(absl::StrCat(probe.host, " has no HTTP address"));
  fiber::WaitList answered(env.scheduler);
  fiber::Group group(env.scheduler);
  for (size_t d = 0; d < context_.sites.size(); ++d) {
    const Site& site = context_.sites[d];
    for (const auto* nodes : {&site.servers, &site.agents, &site.programs}) {
      const bool all =
          nodes != &site.programs && context_.experiment.datacenters[d].name == probe.host;
      for (const Site::Node& node : *nodes) {
        if (!all && node.name != probe.host) continue;
        group.Spawn("probe", [&, node] {
          const absl::Status status = Get(env, context_, probe, node);
          if (!result.ok()) result = status;
          answered.WakeAll();
        });
      }
    }
  }
  while (!group.empty() && !result.ok() && answered.Wait().ok()) {
  }
  return result;
}

void SteadyState::Await(const char* oracle, const char* when) {
  if (host_ == nullptr || context_.failed()) return;
  const Duration deadline = context_.Now() + context_.experiment.liveness.within;
  context_.Checks("steady-state");
  host_->Start([&](env::Env env) {
    for (const chaos::Probe& probe : execution_.probes) {
      absl::Status status = Try(env, probe);
      while (!status.ok() && context_.Now() < deadline) {
        if (!env.Sleep(probe.interval).ok()) return;
        status = Try(env, probe);
      }
      if (status.ok() || env.scheduler.cancelled()) continue;
      return context_.findings.Report(
          oracle, absl::StrCat("probe \"", probe.name, "\" fails ", when, ": ", status.message()));
    }
  });
  // The probes keep to their own deadlines.
  context_.stage.RunUntilTrue([this] { return context_.failed() || !host_->running(); }, 24h);
  host_->Kill();
}

void SteadyState::Watch(const env::Env& env, const chaos::AbortCondition& condition) {
  const auto probe = std::ranges::find(execution_.probes, condition.probe, &chaos::Probe::name);
  if (probe == execution_.probes.end()) return;
  std::optional<Duration> failing_since;
  do {
    const Duration began = context_.Now();
    const absl::Status status = Try(env, *probe);
    if (env.scheduler.cancelled()) return;
    failing_since = status.ok() ? std::nullopt : std::optional(failing_since.value_or(began));
    if (failing_since.has_value() && context_.Now() - *failing_since >= condition.fails_for) {
      return context_.findings.Report(
          checkers::kAborted,
          absl::StrCat("probe \"", probe->name, "\" has failed for ",
                       chaos::FormatDuration(condition.fails_for), ": ", status.message()));
    }
  } while (env.Sleep(probe->interval).ok());
}

void SteadyState::BeginWatching() {
  if (host_ == nullptr) return;
  Context::StartClients(
      *host_, "abort-condition", execution_.abort_when.size(),
      [this](const env::Env& env, size_t i) { Watch(env, execution_.abort_when[i]); });
}

void SteadyState::EndWatching() {
  if (host_ != nullptr) host_->Kill();
}

}  // namespace konsul::workloads
