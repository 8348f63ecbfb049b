// The applications that follow a published version, and its publisher.
#include <algorithm>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "core/base/status.h"
#include "core/dns/bytes.h"
#include "core/dns/records.h"
#include "sim/workloads/application.h"
#include "sim/workloads/name_clients.h"

namespace konsul::workloads {
namespace {

constexpr uint64_t kPublishPauseMaxMs = 4000;
constexpr Duration kPublishTimeout = 10s;

// consul-template's defaults.
constexpr Duration kTemplateWait = 60s;
constexpr uint64_t kTemplateMaxStaleMs = 2000;
constexpr Duration kTemplateBackoffMin = 250ms, kTemplateBackoffMax = 1min;
constexpr Duration kTemplateRateLimit = 100ms;

// A waiting read that is not stale ends within 5 s of its server losing the quorum. The rest is for
// slow links and disks.
constexpr Duration kConsistentWatchBound = 8s;
// A stale one can warn only when its wait, with a jitter of up to a sixteenth, is over.
constexpr Duration kStaleWatchBound = kTemplateWait * 17 / 16 + kConsistentWatchBound;
constexpr Duration kResolveEvery = 1s;
// Includes the time that an agent takes to leave an isolated server.
constexpr Duration kResolverBound = std::chrono::seconds(kPublishedTtlSeconds) + 15s;

std::string VersionKey() { return absl::StrCat(kApplicationKeys, "version"); }

// 0 if nothing is published.
uint64_t VersionIn(const Application::Keys& keys) {
  uint64_t version = 0;
  return !keys.items.empty() && absl::SimpleAtoi(keys.items[0].value, &version) ? version : 0;
}

// The service's address is this one, 11.0.0.0, plus the version.
constexpr uint32_t kVersionNetwork = 11 << 24;

std::string VersionAddress(uint64_t version) {
  std::string bytes;
  dns::Add32(bytes, kVersionNetwork + static_cast<uint32_t>(version));
  return dns::AddressText(bytes);
}

absl::Status Publish(const Application& app) {
  const Duration began = app.context.Now();
  const Instant deadline = app.env.After(kPublishTimeout);
  KONSUL_ASSIGN_OR_RETURN(const auto keys, app.Read(VersionKey() + "?consistent", deadline));
  const uint64_t version = VersionIn(keys) + 1;
  // The comparison keeps a delayed request from lowering the version.
  const std::string txn = absl::Substitute(
      R"([{"KV":{"Verb":"cas","Key":"$0","Index":$1,"Value":"$2"}},)"
      R"({"Node":{"Verb":"set","Node":{"Node":"$3","Address":"10.0.0.1"}}},)"
      R"({"Service":{"Verb":"set","Node":"$3","Service":)"
      R"({"ID":"$3","Service":"$3","Address":"$4"}}}])",
      VersionKey(), keys.items.empty() ? 0 : keys.items[0].modify_index,
      absl::Base64Escape(absl::StrCat(version)), kPublishedService, VersionAddress(version));
  KONSUL_RETURN_IF_ERROR(app.Send("PUT", "/v1/txn", txn, deadline).status());
  if (!app.context.restores.Since(began)) app.freshness.OnPublished(version, app.context.Now());
  return absl::OkStatus();
}

bool WarnsOfAge(const http::Headers& headers) {
  uint64_t contact_ms = 0;
  return headers.Get("X-Consul-KnownLeader") == "false" ||
         (absl::SimpleAtoi(headers.Get("X-Consul-LastContact").value_or(""), &contact_ms) &&
          contact_ms > kTemplateMaxStaleMs);
}

}  // namespace

void RunPublisher(const Application& app) {
  env::Random random = app.env.random.Fork(app.name);
  while (app.env.Sleep(std::chrono::milliseconds(random.Between(1, kPublishPauseMaxMs))).ok()) {
    Publish(app).IgnoreError();
  }
}

void RunTemplate(const Application& app, bool allow_stale) {
  const Duration bound = allow_stale ? kStaleWatchBound : kConsistentWatchBound;
  bool stale = allow_stale;
  uint64_t index = 0;
  Duration pause = kTemplateRateLimit;
  while (app.env.Sleep(pause).ok()) {
    const auto keys =
        app.Read(absl::StrCat(VersionKey(), "?index=", index, "&wait=", ToSeconds(kTemplateWait),
                              "s", stale ? "&stale" : ""));
    const bool too_old = keys.ok() && WarnsOfAge(keys->headers);
    // After a response that is too old, the next request is for the leader.
    stale = allow_stale && !too_old;
    pause = keys.ok() ? kTemplateRateLimit
                      : std::clamp(2 * pause, kTemplateBackoffMin, kTemplateBackoffMax);
    if (!keys.ok() || too_old) {
      app.freshness.OnWarning(app.name);
      continue;
    }
    index = keys->index < index ? 0 : keys->index;
    app.freshness.OnResponse(app.name, {app.node.name, bound}, VersionIn(*keys), app.context.Now());
  }
  app.freshness.OnWarning(app.name);
}

void RunResolver(const Application& app) {
  const std::string name = absl::StrCat(kPublishedService, ".service.consul");
  Duration cached_for{};
  while (app.env.Sleep(std::max(cached_for, kResolveEvery)).ok()) {
    const absl::StatusOr<Resolved> record = Resolve(app.env, app.node.http.host, name);
    cached_for = record.ok() ? record->ttl : 0s;
    if (!record.ok()) {
      app.freshness.OnWarning(app.name);
      continue;
    }
    const uint64_t version = record->address == 0 ? 0 : record->address - kVersionNetwork;
    app.freshness.OnResponse(app.name, {app.node.name, kResolverBound, /*can_be_warned=*/false},
                             version, app.context.Now());
  }
  app.freshness.OnWarning(app.name);
}

}  // namespace konsul::workloads
