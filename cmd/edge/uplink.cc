#include "cmd/edge/uplink.h"

#include "absl/strings/match.h"
#include "core/agent/url.h"
#include "core/base/fixed.h"
#include "core/base/status.h"
#include "core/env/backoff.h"
#include "core/record/codec.h"
#include "core/record/text.h"

namespace konsul::edge {
namespace {

constexpr Duration kCallTimeout = 30s;
constexpr Duration kSyncPause = 250ms;  // bounds the load of data that keeps changing
constexpr size_t kResponseBytesMax = 16 << 20, kPageBytesMin = 4 << 10;

}  // namespace

void Uplink::Run() {
  env::Random random = env_.random.Fork("uplink");
  env::Backoff backoff(250ms, 30s);
  for (uint64_t attempt = random.Below(token_.servers.size());; ++attempt) {
    const std::string& server = token_.servers[attempt % token_.servers.size()];
    const absl::Status status = Connect(server);
    if (env_.scheduler.cancelled()) return;
    parts_.replica.online = false;
    revoked_ |= absl::IsUnauthenticated(status);
    if (std::exchange(confirmed_, false) && refusal_.empty()) backoff.Reset();
    error_ = std::string(status.message());
    if (std::has_single_bit(backoff.retries() + 1))
      env_.logger.Warn("uplink", "offline; serving stored data",
                       {{"server", server}, {"error", error_}});
    if (!env_.Sleep(backoff.Next(random)).ok()) return;
  }
}

absl::Status Uplink::Connect(const std::string& server) {
  KONSUL_ASSIGN_OR_RETURN(const agent::Url url, agent::Url::Parse(server));
  std::unique_ptr<env::Network> secure;
  if (url.is_secure) {
    if (parts_.tls == nullptr) return absl::UnimplementedError("this node has no TLS client");
    const env::Tls::Peer peer{.name = url.endpoint.host, .protocol = "h2"};
    secure = token_.ca_pem.empty() ? parts_.tls->Over(env_.network, peer)
                                   : parts_.tls->OverWith(env_.network, peer, token_.ca_pem);
  }
  KONSUL_ASSIGN_OR_RETURN(
      const auto stream,
      (secure == nullptr ? env_.network : *secure).Dial(url.endpoint, env_.After(kCallTimeout)));
  // Heartbeats take the place of pings.
  http2::Client client(env_, *stream, (url.is_secure ? "https://" : "") + url.host,
                       {.write = kCallTimeout, .ping = 0s, .silence = 1h});
  client_ = &client;
  absl::Status status;
  fiber::Group session(env_.scheduler);
  session.Spawn("uplink-session", [&] { client.Run().IgnoreError(); });
  KONSUL_RETURN_IF_ERROR(Report());
  parts_.replica.online = true;
  revoked_ = false;
  env_.logger.Info("uplink", "connected", {{"server", server}});
  fiber::Group reports(env_.scheduler);
  reports.Spawn("uplink-reports", [&] {
    status.Update(KeepReporting());
    client.Close();
  });
  status.Update(KeepPolling());
  return absl::Status(status);
}

absl::StatusOr<SyncResponse> Uplink::Call(const SyncRequest* request, const std::string& query,
                                          Duration wait) {
  const std::string target =
      absl::StrCat(kSyncPath, token_.node, "?space=", token_.name_space, query);
  auto call = request == nullptr
                  ? http::Request::Make("GET", target)
                  : http::Request::Make("POST", target, Compress(record::Encode(*request)));
  call.headers.Set(kCredentialHeader, token_.secret + "." + key_);
  const Instant begin = env_.clock.Now();
  const auto response =
      client_->Do(call, kResponseBytesMax, begin + wait + wait / 8 + kCallTimeout);
  if (request != nullptr) {
    const bool fast = response.ok() && env_.clock.Now() - begin < kCallTimeout / 4;
    page_bytes_ = std::clamp(fast ? page_bytes_ * 2 : page_bytes_ / 4, kPageBytesMin, kPageBytes);
  }
  KONSUL_RETURN_IF_ERROR(response.status());
  if (response->status != 200) {
    const std::string text =
        absl::StrCat("HTTP ", response->status, ": ", response->body.substr(0, 400));
    return response->status == 403 ? absl::UnauthenticatedError(text)
                                   : absl::UnavailableError(text);
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string bytes, Decompress(response->body, kResponseBytesMax));
  return record::Decode<SyncResponse>(bytes);
}

std::vector<uint64_t> Uplink::Digests(size_t buckets) const {
  std::vector<uint64_t> sums(buckets);
  parts_.replica.ScanItems(
      [&](absl::string_view id, uint64_t hash) { sums[Item::BucketOf(id, buckets)] += hash; });
  return sums;
}

absl::Status Uplink::KeepPolling() {
  while (true) {
    const Duration wait = confirmed_ ? parts_.replica.site().Heartbeat() : 0s;
    const uint64_t hash = Digests(1)[0];
    KONSUL_ASSIGN_OR_RETURN(
        const SyncResponse response,
        Call(
            nullptr,
            absl::StrCat("&hash=", hash, confirmed_ ? "&wait=" + record::FormatDuration(wait) : ""),
            wait));
    const bool current = response.digests.empty();
    parts_.replica.SetTime(response.now);
    if (!current) {
      KONSUL_RETURN_IF_ERROR(syncing_.Lock());
      const fiber::MutexLock lock(syncing_);
      std::string buckets;
      for (const uint64_t own : Digests(response.digests.size() / 8))
        buckets.push_back(own == GetFixed64(&response.digests[8 * buckets.size()]) ? '0' : '1');
      KONSUL_RETURN_IF_ERROR(Fetch(std::move(buckets)));
    }
    // Everything is at least as new as the poll, even if it has changed again since.
    KONSUL_RETURN_IF_ERROR(parts_.replica.Confirm(response.now));
    confirmed_ = true;
    error_.clear();
    KONSUL_RETURN_IF_ERROR(env_.Sleep(kSyncPause));
  }
}

absl::Status Uplink::Fetch(std::string buckets) {
  while (absl::StrContains(buckets, '1')) {
    KONSUL_RETURN_IF_ERROR(
        parts_.journal.Await(parts_.journal.position(), env_.After(kCallTimeout)));
    std::vector<std::string> hashes(buckets.size());
    parts_.replica.ScanItems([&](absl::string_view id, uint64_t hash) {
      PutFixed64(hashes[Item::BucketOf(id, buckets.size())], hash);
    });
    SyncRequest request{.buckets = buckets, .bytes_max = page_bytes_};
    std::string rest = buckets;
    for (size_t i = 0; i < buckets.size(); ++i) {
      if (request.hashes.size() > page_bytes_ / 8) request.buckets[i] = '0';
      if (request.buckets[i] == '1') request.hashes += hashes[i], rest[i] = '0';
    }
    KONSUL_ASSIGN_OR_RETURN(SyncResponse response, Call(&request));
    std::set<uint64_t> obsolete;
    for (size_t at = 0; at < response.obsolete.size(); at += 8)
      obsolete.insert(GetFixed64(&response.obsolete[at]));
    std::set<std::string> removed;
    parts_.replica.ScanItems([&](absl::string_view id, uint64_t hash) {
      if (obsolete.contains(hash)) removed.emplace(id);
    });
    for (const Item& item : response.items) removed.erase(item.id);
    for (const std::string& id : removed) response.items.push_back({id, ""});
    for (const Item& item : response.items) {
      KONSUL_RETURN_IF_ERROR(parts_.devices.Store(item));
      KONSUL_RETURN_IF_ERROR(parts_.replica.Store(item));
    }
    parts_.devices.Enforce();
    if (!response.truncated) buckets = std::move(rest);
  }
  return absl::OkStatus();
}

absl::Status Uplink::KeepReporting() {
  const auto has_news = [&] {
    return parts_.replica.pending_writes() > 0 || parts_.devices.HasNews() ||
           parts_.describe().error != reported_error_;
  };
  while (true) {
    // The heartbeat may change meanwhile.
    for (const Instant last = env_.clock.Now();
         env_.clock.Now() < last + parts_.replica.site().Heartbeat();) {
      KONSUL_RETURN_IF_ERROR(env_.Sleep(refusal_.empty() ? kSyncPause : 1s));
      if (news_.Await(has_news, env_.After(1s - kSyncPause)).ok()) break;
    }
    KONSUL_RETURN_IF_ERROR(Report());
  }
}

absl::Status Uplink::Report() {
  KONSUL_RETURN_IF_ERROR(syncing_.Lock());
  const fiber::MutexLock lock(syncing_);
  if (parts_.journal.stalled()) return absl::ResourceExhaustedError("the disk is full");
  SyncRequest request{.status = parts_.describe()};
  reported_error_ = request.status.error;
  request.status.serial = parts_.replica.NextSequence();
  KONSUL_ASSIGN_OR_RETURN(request.writes, parts_.replica.NextWrites(page_bytes_ / 2));
  request.status.pending_writes =
      parts_.replica.pending_writes() - (refusal_.empty() ? request.writes.size() : 0);
  parts_.devices.AddNews(request, page_bytes_ / 2);
  // The servers must not learn a key, a sequence number or a write that a power loss takes back.
  const absl::Status synced =
      parts_.journal.Await(parts_.journal.position(), env_.After(kCallTimeout));
  const absl::StatusOr<SyncResponse> response = synced.ok() ? Call(&request) : synced;
  if (!response.ok()) {
    for (const DeviceReport& each : request.devices) parts_.devices.ReportAgain(each.id);
    return response.status();
  }
  for (const std::string& id : response->refused_devices) parts_.devices.ReportAgain(id);
  parts_.replica.SetTime(response->now);
  if (std::exchange(epoch_, response->epoch) != response->epoch) parts_.devices.ReportAll();
  refusal_ = response->error;
  std::string buckets(kBucketsMax, '0');
  for (const KeyWrite& write : absl::MakeSpan(request.writes).subspan(0, response->writes)) {
    parts_.replica.Settle(write);
    buckets[Item::BucketOf(char{Item::kKey} + write.key, kBucketsMax)] = '1';
  }
  for (const Device& device :
       absl::MakeSpan(request.registrations).subspan(0, response->registrations)) {
    // As with a settled write, the servers now replace or remove it.
    const Item placeholder{char{Item::kDevice} + device.id(), "?"};
    parts_.devices.Registered(device.id());
    KONSUL_RETURN_IF_ERROR(parts_.replica.Store(placeholder));
    buckets[Item::BucketOf(placeholder.id, kBucketsMax)] = '1';
  }
  return Fetch(std::move(buckets));
}

}  // namespace konsul::edge
