#include "core/mesh/xds/reporter.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "core/api/namespaces.h"
#include "core/api/node.h"
#include "core/base/time.h"
#include "core/http/message.h"
#include "core/mesh/xds/report.h"
#include "core/record/json.h"
#include "core/record/json_writer.h"

namespace konsul::xds {
namespace {

constexpr Duration kCloseTimeout = 1s;
constexpr Duration kPause = 100ms;  // between two passes over all proxies

}  // namespace

std::vector<Rejection> Reporter::Proxy::Wanted() const {
  for (const auto& [id, rejections] : streams) {
    if (!rejections.empty()) return rejections;
  }
  return {};
}

Instant Reporter::Proxy::Due() const {
  if (stored != Wanted()) return not_before;
  return stored->empty() ? Instant::Never() : not_before + kRefresh;
}

Reporter::Reporter(api::Node& node, http::Handler ask)
    : node_(node),
      ask_(std::move(ask)),
      random_(node.env.random.Fork("xds-reports")),
      changed_(node.env.scheduler),
      idle_(node.env.scheduler),
      fibers_(node.env.scheduler) {}

void Reporter::Set(uint64_t stream, const std::string& name_space, const std::string& token,
                   Report report) {
  Proxy& proxy = proxies_[{name_space, report.proxy_id}];
  proxy.service = std::move(report.service);
  proxy.token = token;
  proxy.streams[stream] = std::move(report.rejections);
  Wake();
}

void Reporter::Remove(uint64_t stream, const std::string& name_space, const std::string& proxy_id) {
  const auto it = proxies_.find({name_space, proxy_id});
  if (it != proxies_.end() && it->second.streams.erase(stream) > 0) Wake();
}

void Reporter::Close() {
  closing_ = true;
  if (!fibers_.empty()) {
    Wake();
    idle_.Wait(node_.env.After(kCloseTimeout)).IgnoreError();
  }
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
    woken_ = false;
    Instant next = Instant::Never();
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
  const Report report{node_.options.name, id.second, proxy.service, proxy.Wanted()};
  record::JsonWriter json(/*pretty=*/false);
  record::WriteJson(report, json);
  http::Request request = http::Request::Make("PUT", kReportPath, json.Take());
  request.path = std::string(kReportPath);
  request.headers.Set(api::kNamespaceHeader, id.first);
  const auto put = [&](const std::string& token) {
    request.headers.Set("X-Consul-Token", token);
    return ask_(request);
  };
  const bool removes = report.rejections.empty();
  proxy.reported = proxy.reported || !removes;  // also if the response is lost
  http::Response response = put(proxy.token);
  // The proxy's token may have been revoked.
  if (response.status == 403 && removes) response = put(node_.tokens.agent);
  const Instant now = node_.env.clock.Now();
  const bool refused = response.status / 100 == 4 && response.status != 429;
  if (response.status == 200 || (removes && refused)) {
    proxy.stored = report.rejections;
    proxy.reported = !removes;
    proxy.backoff.Reset();
    proxy.not_before = now + kInterval;
    return;
  }
  if (proxy.backoff.retries() == 0 && proxy.reported && !node_.env.scheduler.cancelled()) {
    node_.env.logger.Warn("xds", "cannot report the status of a proxy to the servers",
                          {{"proxy", id.second}, {"error", response.body}});
  }
  proxy.stored.reset();
  proxy.not_before = now + proxy.backoff.Next(random_);
}

}  // namespace konsul::xds
