#include "core/mesh/xds/reporter.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "core/api/mesh.h"
#include "core/api/namespaces.h"
#include "core/api/node.h"
#include "core/api/runtimes.h"
#include "core/base/time.h"
#include "core/http/message.h"
#include "core/mesh/xds/feature.h"
#include "core/mesh/xds/report.h"
#include "core/record/json.h"
#include "core/record/json_writer.h"

namespace konsul::xds {
namespace {

constexpr Duration kCloseTimeout = 1s;
constexpr Duration kPause = 100ms;      // between two passes over all proxies
constexpr uint64_t kBuiltInStream = 0;  // xDS streams count from 1

}  // namespace

void AddRuntimes(api::Runtimes& runtimes) { runtimes.Add<Reporter>(); }

Report Reporter::Proxy::Wanted() const {
  for (const auto& [id, report] : streams) {
    if (id != kBuiltInStream && !report.rejections.empty()) return report;
  }
  // An open stream is better evidence than a built-in proxy's report that has not expired yet.
  return streams.empty() ? Report() : streams.rbegin()->second;
}

Instant Reporter::Proxy::Due() const {
  if (stored != Wanted()) return not_before;
  if (stored->empty()) return Instant::Never();
  return not_before + (stored->rejections.empty() ? kRefreshWithoutRejections : kRefresh);
}

Reporter::Reporter(api::Node& node)
    : node_(node),
      random_(node.env.random.Fork("xds-reports")),
      changed_(node.env.scheduler),
      idle_(node.env.scheduler),
      fibers_(node.env.scheduler) {}

void Reporter::Set(uint64_t stream, const std::string& name_space, const std::string& token,
                   Report report) {
  Proxy& proxy = proxies_[{name_space, report.proxy_id}];
  proxy.service = report.service;
  proxy.token = token;
  proxy.streams[stream] = std::move(report);
  Wake();
}

void Reporter::Remove(uint64_t stream, const std::string& name_space, const std::string& proxy_id) {
  const auto it = proxies_.find({name_space, proxy_id});
  if (it != proxies_.end() && it->second.streams.erase(stream) > 0) Wake();
}

absl::Status Reporter::SetBuiltIn(const std::string& name_space, const std::string& token,
                                  BuiltIn proxy) {
  if (closing_) return absl::UnavailableError("the agent is shutting down");
  const BuiltIns::key_type key = {name_space, proxy.report.proxy_id, proxy.report.service};
  const auto before = built_ins_.find(key);
  if (before == built_ins_.end() && built_ins_.size() >= kBuiltInsMax) {
    return absl::ResourceExhaustedError(
        absl::StrCat("this agent lists at most ", kBuiltInsMax, " built-in proxies"));
  }
  proxy.connected =
      before == built_ins_.end() ? node_.env.clock.WallNow() : before->second.connected;
  if (proxy.registered) {
    Set(kBuiltInStream, name_space, token, proxy.report);
  } else if (before != built_ins_.end() && before->second.registered) {
    Remove(kBuiltInStream, name_space, proxy.report.proxy_id);
  }
  built_ins_[key] = std::move(proxy);
  Wake();
  return absl::OkStatus();
}

Instant Reporter::ExpireBuiltIns() {
  Instant next = Instant::Never();
  std::erase_if(built_ins_, [&](const auto& each) {
    const auto& [key, proxy] = each;
    const bool expired = closing_ || proxy.expires <= node_.env.clock.Now();
    if (!expired) next = std::min(next, proxy.expires);
    if (expired && proxy.registered) Remove(kBuiltInStream, key[0], key[1]);
    return expired;
  });
  return next;
}

void Reporter::Close() {
  closing_ = true;
  if (!fibers_.empty()) {
    Wake();
    idle_.Wait(node_.env.After(kCloseTimeout)).IgnoreError();
  }
  Stop();
}

void Reporter::Stop() {
  closing_ = true;
  fibers_.Cancel();
  fibers_.Join();
}

void Reporter::Wake() {
  woken_ = true;
  changed_.WakeAll();
  if (fibers_.empty()) fibers_.Spawn("xds-reports", [this] { Run(); });
}

void Reporter::Run() {
  while (!node_.env.scheduler.cancelled()) {
    Instant next = ExpireBuiltIns();
    woken_ = false;
    for (auto it = proxies_.begin(); it != proxies_.end() && !node_.env.scheduler.cancelled();) {
      Proxy& proxy = it->second;
      if (closing_ ? proxy.reported : proxy.Due() <= node_.env.clock.Now()) Write(it->first, proxy);
      const bool done = proxy.streams.empty() && !proxy.reported;
      if (!done) next = std::min(next, proxy.Due());
      it = done ? proxies_.erase(it) : std::next(it);
    }
    if (!woken_ && (closing_ || next == Instant::Never())) break;
    if (!woken_) changed_.Wait(next).IgnoreError();
    if (!closing_) node_.env.Sleep(kPause).IgnoreError();
  }
  idle_.WakeAll();
}

void Reporter::Write(const Id& id, Proxy& proxy) {
  const Report wanted = proxy.Wanted();
  const Report report{.node = node_.options.name,
                      .proxy_id = id.second,
                      .service = proxy.service,
                      .rejections = wanted.rejections,
                      .program = wanted.program};
  record::JsonWriter json(/*pretty=*/false);
  record::WriteJson(report, json);
  http::Request request = http::Request::Make("PUT", kReportPath, json.Take());
  request.path = std::string(kReportPath);
  request.headers.Set(api::kNamespaceHeader, id.first);
  const auto put = [&](const std::string& token) {
    request.headers.Set("X-Consul-Token", token);
    return node_.Get<api::Mesh>().ask(request);
  };
  const bool removes = report.empty();
  proxy.reported = proxy.reported || !removes;  // also if the response is lost
  http::Response response = put(proxy.token);
  // The proxy's token may have been revoked.
  if (response.status == 403 && removes) response = put(node_.tokens.agent);
  const Instant now = node_.env.clock.Now();
  const bool refused = response.status / 100 == 4 && response.status != 429;
  if (response.status == 200 || (removes && refused)) {
    proxy.stored = wanted;
    proxy.reported = !removes;
    proxy.backoff.Reset();
    proxy.not_before = now + kInterval;
    return;
  }
  // A new proxy may not be in the catalog yet.
  if (response.status != 404 && proxy.backoff.retries() == 0 && proxy.reported &&
      !node_.env.scheduler.cancelled()) {
    node_.env.logger.Warn("xds", "cannot report the status of a proxy to the servers",
                          {{"proxy", id.second}, {"error", response.body}});
  }
  proxy.stored.reset();
  proxy.not_before = now + proxy.backoff.Next(random_);
}

}  // namespace konsul::xds
