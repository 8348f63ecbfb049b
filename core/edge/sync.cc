// /v1/edge/sync/, which only edge nodes call (docs/internals/edge.md#sync).
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "core/api/execute.h"
#include "core/api/namespaces.h"
#include "core/api/parameters.h"
#include "core/base/fixed.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/edge/feature.h"
#include "core/federation/records.h"
#include "core/kv/reader.h"
#include "core/kv/schema/checker.h"
#include "core/record/codec.h"
#include "core/record/text.h"
#include "core/state/command.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::edge {
namespace {

using api::Answer;
using api::Call;
using state::ReadTxn;
using state::Table;

absl::Status Revoked() {
  return absl::PermissionDeniedError(
      "Permission denied: the edge node's token is unknown or revoked");
}

// The hashes of the secret and the key.
std::pair<std::string, std::string> CredentialOf(const Call& call) {
  const std::pair<absl::string_view, absl::string_view> parts =
      absl::StrSplit(call.request.headers.Get(kCredentialHeader).value_or(""), '.');
  return {HashOfSecret(parts.first), HashOfSecret(parts.second)};
}

// Only a report may use a token that is not bound to a machine yet, and binds it.
absl::StatusOr<Site> Authenticate(const Call& call, const ReadTxn& txn, bool enrolls) {
  const auto [secret, key] = CredentialOf(call);
  KONSUL_ASSIGN_OR_RETURN(auto site, state::FindRow<Site>(txn, call.rest));
  if (!site || site->secret != secret) return Revoked();
  if (site->key.empty() && !enrolls)
    return absl::FailedPreconditionError("The edge node has to enroll first");
  if (!site->key.empty() && site->key != key)
    return absl::PermissionDeniedError(
        "Permission denied: another machine has enrolled with this token; create a new one");
  KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(txn, call.node.name_space));
  if (space && space->suspended)
    return absl::PermissionDeniedError("Permission denied: the namespace is suspended");
  // It would refuse the node's writes, so the node should try its next server.
  KONSUL_ASSIGN_OR_RETURN(const federation::Settings roles, federation::SettingsOf(txn));
  if (roles.dr.Pairs(roles.self) && !roles.dr.IsLedBy(roles.self))
    return absl::FailedPreconditionError("This datacenter is a standby: connect to " +
                                         roles.dr.primary);
  return *std::move(site);
}

// Visits everything that a node should store, each item once.
class Inventory {
 public:
  Inventory(const ReadTxn& txn, const Site& site, std::function<void(const Item&)> visit)
      : txn_(txn), site_(site), visit_(std::move(visit)) {}

  absl::Status Scan(state::WatchSet& watches) {
    std::set<std::string> prefixes(site_.prefixes.begin(), site_.prefixes.end()), services;
    prefixes.insert(site_.shared.begin(), site_.shared.end());
    for (const std::string& each : site_.services) services.insert(state::ServiceNameKey(each));
    watches.Key(Site::kTable, site_.name);
    watches.Prefix(DeviceType::kTable, "");
    watches.Prefix(Device::kTable, site_.name + ".");
    watches.Prefix(Rollout::kTable, "");
    for (const std::string& each : prefixes) watches.Prefix(Table::kKv, each);
    for (const std::string& each : services) {
      watches.Key(Table::kServiceChanges, each);
      watches.Key(Table::kServiceHealth, each);
    }
    Add(Item::kSite, "",
        record::Encode(
            Site{site_.name, site_.prefixes, site_.shared, site_.services, site_.heartbeat}));
    KONSUL_RETURN_IF_ERROR(AddObjects<DeviceType>(Item::kType, ""));
    KONSUL_RETURN_IF_ERROR(AddObjects<Device>(Item::kDevice, site_.name + "."));
    KONSUL_RETURN_IF_ERROR(AddObjects<Rollout>(Item::kRollout, ""));
    std::vector<std::string> done;
    for (const std::string& each : prefixes) {
      if (!HasPrefixIn(done, each)) KONSUL_RETURN_IF_ERROR(AddKeys(done.emplace_back(each)));
    }
    for (const std::string& each : services) KONSUL_RETURN_IF_ERROR(AddInstances(each));
    if (Fits()) return absl::OkStatus();
    return absl::OutOfRangeError(absl::StrCat(
        "An edge node stores at most ", kItemsMax, " keys, instances and devices, and ",
        kItemBytesMax >> 20, " MiB: narrow its Prefixes or Services"));
  }

 private:
  bool Fits() const { return count_ <= kItemsMax && bytes_ <= kItemBytesMax; }

  bool Add(Item::Kind kind, absl::string_view name, absl::string_view value,
           absl::string_view more = "") {
    item_.id.assign(1, kind).append(name.data(), name.size());
    item_.value.assign(value.data(), value.size()).append(more.data(), more.size());
    ++count_;
    bytes_ += item_.id.size() + item_.value.size();
    visit_(item_);
    return Fits();
  }

  template <typename Row>
  absl::Status AddObjects(Item::Kind kind, const std::string& prefix) {
    return state::ScanRows<Row>(txn_, prefix, [&](Row row) {
      row.modify_index = 0;  // a new CreateIndex makes the node report a device again
      if constexpr (std::is_same_v<Row, Device>) row.meta.clear();
      return Add(kind, row.name.substr(prefix.size()), record::Encode(row));
    });
  }

  absl::Status AddKeys(const std::string& prefix) {
    std::string head;
    return kv::Scan(txn_, prefix, prefix,
                    [&](absl::string_view key, const kv::EntryView& entry) {
                      head.clear();
                      PutFixed64(head, entry.flags);
                      PutFixed64(head, HasPrefixIn(site_.shared, key) ? entry.modify_index : 0);
                      return Add(Item::kKey, key, head, entry.value);
                    })
        .status();
  }

  absl::Status AddInstance(absl::string_view key) {
    KONSUL_ASSIGN_OR_RETURN(auto service, state::FindRow<catalog::Service>(txn_, key));
    KONSUL_ASSIGN_OR_RETURN(auto node, catalog::FindNode(txn_, service ? service->node : ""));
    if (!node) return absl::DataLossError("an instance is missing");
    KONSUL_ASSIGN_OR_RETURN(auto instance, catalog::WithChecks(txn_, *node, *service));
    // Without what changes often and means nothing there.
    node->id.clear();
    node->create_index = node->modify_index = service->create_index = service->modify_index = 0;
    for (catalog::Check& check : instance.checks)
      check = {.node = check.node,
               .id = check.id,
               .name = check.name,
               .status = check.status,
               .type = check.type,
               .service_id = check.service_id};
    Add(Item::kInstance, key,
        state::EncodeCommand(catalog::Register{*node, false, instance.checks, {*service}}));
    return absl::OkStatus();
  }

  absl::Status AddInstances(const std::string& service) {
    const std::string prefix = state::ServiceNamePrefix(service);
    absl::Status status;
    txn_.ScanPrefix(Table::kServiceNames, prefix, [&](absl::string_view key, absl::string_view) {
      status = AddInstance(key.substr(prefix.size()));
      return status.ok() && Fits();
    });
    return status;
  }

  const ReadTxn& txn_;
  const Site& site_;
  const std::function<void(const Item&)> visit_;
  Item item_;
  size_t count_ = 0, bytes_ = 0;
};

Answer Respond(Call& call, SyncResponse message) {
  message.now = Duration(call.node.env.clock.WallNow().ns);
  http::Response response{.body = Compress(record::Encode(message))};
  response.headers.Set("Content-Type", "application/octet-stream");
  return response;
}

struct ParkedPoll : http::Parked {
  ParkedPoll(api::Blocking& blocking, Duration wait) : query(blocking, 1, wait) {
    deadline = query.deadline();
  }
  api::BlockingQuery query;
};

// With ?wait, waits while the node is current, which its query reports as index 1.
Answer Poll(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const api::ReadParameters given, api::ParseRead(call.request));
  auto parked = std::static_pointer_cast<ParkedPoll>(call.request.parked);
  if (parked == nullptr) parked = std::make_shared<ParkedPoll>(call.node.blocking, given.wait);
  if (parked->answer_now || given.wait == 0s) parked->query.AnswerNow();
  call.read.blocking = &parked->query;
  KONSUL_ASSIGN_OR_RETURN(const auto hash, api::ParseNumber(call.request, "hash"));
  SyncResponse response;

  const auto query = [&](const ReadTxn& txn, state::WatchSet& watches) -> absl::StatusOr<Index> {
    // Not through `txn`, which may yield before the watches are known.
    KONSUL_ASSIGN_OR_RETURN(const Site site, Authenticate(call, *call.node.store.Read(), false));
    std::vector<uint64_t> sums(kBucketsMax);
    uint64_t total = 0, items = 0;
    KONSUL_RETURN_IF_ERROR(Inventory(txn, site, [&](const Item& item) {
                             const uint64_t each = item.Hash();
                             sums[Item::BucketOf(item.id, kBucketsMax)] += each;
                             total += each;
                             ++items;
                           }).Scan(watches));
    if (total == hash) return Index(1);
    // The square root minimizes the digests plus the hashes of one bucket.
    size_t buckets = 1;
    while (buckets < kBucketsMax && buckets * buckets < items) buckets *= 2;
    for (size_t i = buckets; i < kBucketsMax; ++i) sums[i % buckets] += sums[i];
    for (size_t i = 0; i < buckets; ++i) PutFixed64(response.digests, sums[i]);
    return Index(2);
  };
  const absl::Status status = api::Read(call, query);
  parked->wakes = parked->query.TakeContinuation();
  if (parked->wakes != nullptr) return http::Response{.parked = std::move(parked)};
  KONSUL_RETURN_IF_ERROR(status);
  return Respond(call, std::move(response));
}

Answer Fetch(Call& call, const SyncRequest& request) {
  std::set<uint64_t> unmatched;
  for (size_t at = 0; at < request.hashes.size(); at += 8)
    unmatched.insert(GetFixed64(&request.hashes[at]));
  SyncResponse response;
  uint64_t bytes = 0;
  const auto visit = [&](const Item& item) {
    if (request.buckets[Item::BucketOf(item.id, request.buckets.size())] != '1' ||
        unmatched.erase(item.Hash()) > 0)
      return;
    response.truncated = bytes > std::min<uint64_t>(request.bytes_max, kPageBytes);
    bytes += item.id.size() + item.value.size();
    if (!response.truncated) response.items.push_back(item);
  };
  const api::FrozenTables tables(call.node.long_reads, call.node.store);
  state::WatchSet unwatched(false);
  KONSUL_ASSIGN_OR_RETURN(const Site site, Authenticate(call, *call.node.store.Read(), false));
  const absl::Status scanned = Inventory(tables, site, visit).Scan(unwatched);
  KONSUL_RETURN_IF_ERROR(tables.status());
  KONSUL_RETURN_IF_ERROR(scanned);
  if (!response.truncated) {
    for (const uint64_t each : unmatched) PutFixed64(response.obsolete, each);
  }
  return Respond(call, std::move(response));
}

absl::Status RequireSuccess(const absl::StatusOr<state::Outcome>& outcome) {
  KONSUL_RETURN_IF_ERROR(outcome.status());
  return outcome->success ? absl::OkStatus()
                          : absl::FailedPreconditionError("The edge node's report is outdated");
}

absl::Status MergeWrite(api::Node& node, const Site& site, const KeyWrite& write) {
  Merge merge{site.name, site.key, write, Duration(node.env.clock.WallNow().ns)};
  // Listed instead of refused, because they would block the node's queue for good.
  if (!HasPrefixIn(site.shared, write.key))
    merge.rejected = "the node no longer shares this prefix";
  if (write.value.size() > node.options.max_value_size)
    merge.rejected = "the value exceeds kv_max_value_size";
  if (node.scope != 0 && write.key.size() > state::kScopedKeyMax)
    merge.rejected = "the key is too long";
  if (!write.deleted && merge.rejected.empty()) {
    const auto outcome = schema::ExecuteChecked(
        node, [&](schema::Checker& checker) { return checker.Require(write.key, write.value); },
        [&](uint64_t validated) {
          merge.validated = validated;
          return api::ExecuteAsServer(node, merge);
        });
    if (!absl::IsInvalidArgument(outcome.status())) return RequireSuccess(outcome);
    merge.rejected = std::string(outcome.status().message());
  }
  return RequireSuccess(api::ExecuteAsServer(node, merge));
}

// An existing device stays as it is, and the node drops one that the servers cannot store.
absl::Status RegisterDevice(api::Node& node, const Site& site, const Device& given) {
  const Device device{
      .name = site.name + "." + given.id(), .type = given.type, .secret = given.secret};
  KONSUL_ASSIGN_OR_RETURN(const auto type,
                          state::FindRow<DeviceType>(*node.store.Read(), device.type));
  if (!type || !device.Validate().ok()) return absl::OkStatus();
  const absl::Status status = api::ExecuteAsServer(node, Change::To(device)).status();
  return absl::StartsWith(status.message(), "Name: ") ? absl::OkStatus() : status;
}

// A report is never refused, because it carries the devices' health. Instead, a device keeps its
// stored state if the new one would exceed the namespace's byte quota.
absl::Status KeepWithinQuota(api::Node& node, const Site& site, std::vector<DeviceReport>& devices,
                             SyncResponse& response) {
  const api::FrozenTables tables(node.long_reads, node.store);
  KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(tables, node.name_space));
  if (!space || space->quota.bytes == 0 || state::LevelOf(tables) < state::kLevelShares)
    return tables.status();
  uint64_t used = state::Usage::Of(tables).bytes;
  for (DeviceReport& each : devices) {
    KONSUL_ASSIGN_OR_RETURN(
        DeviceStatus stored,
        ReadState<DeviceStatus>(tables, absl::StrCat(kDeviceRow, site.name, ".", each.id)));
    if (each.status.reported.size() <= stored.reported.size()) continue;
    const uint64_t growth = each.status.reported.size() - stored.reported.size();
    if (used + growth <= space->quota.bytes) {
      used += growth;
      continue;
    }
    each.status.reported = std::move(stored.reported);
    response.refused_devices.push_back(each.id);
    response.error =
        absl::StrCat("Quota exceeded: namespace \"", space->name, "\" uses ", used, " of ",
                     space->quota.bytes, " Bytes, so the state of device \"", each.id,
                     "\" is not stored. Delete some, or have the quota raised");
  }
  return tables.status();
}

Answer Report(Call& call, Site site, SyncRequest request) {
  api::Node& node = call.node;
  if (site.key.empty()) {
    site.key = CredentialOf(call).second;
    KONSUL_RETURN_IF_ERROR(RequireSuccess(api::ExecuteAsServer(node, Change::To(site))));
  }
  request.status.online = true;
  request.status.key = site.key;
  request.status.address = call.request.peer.host;
  request.status.last_contact = record::FormatRfc3339(node.env.clock.WallNow());
  SyncResponse response;
  KONSUL_RETURN_IF_ERROR(KeepWithinQuota(node, site, request.devices, response));
  KONSUL_RETURN_IF_ERROR(RequireSuccess(
      api::ExecuteAsServer(node, Contact{site.name, request.status, std::move(request.devices)})));
  const auto store_each = [&](const auto& list, auto store, uint64_t& done) {
    for (const Instant end = node.env.After(5s); done < list.size() && node.env.clock.Now() < end;
         ++done) {
      if (const absl::Status status = store(node, site, list[done]); !status.ok()) {
        response.error = std::string(status.message());
        return;
      }
    }
  };
  store_each(request.registrations, &RegisterDevice, response.registrations);
  store_each(request.writes, &MergeWrite, response.writes);
  KONSUL_RETURN_IF_ERROR(
      node.consensus.ReadBarrier(server::Consistency::kDefault, node.ReadDeadline()).status());
  KONSUL_ASSIGN_OR_RETURN(const SiteStatus stored, StatusOf(*node.store.Read(), site));
  response.epoch = stored.epoch;
  return Respond(call, std::move(response));
}

Answer Exchange(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Site site, Authenticate(call, *call.node.store.Read(), true));
  KONSUL_ASSIGN_OR_RETURN(const std::string bytes, Decompress(call.request.body, 2 << 20));
  auto request = record::Decode<SyncRequest>(bytes);
  if (!request.ok()) return absl::InvalidArgumentError("The sync message is malformed");
  return request->buckets.empty() ? Report(call, std::move(site), *std::move(request))
                                  : Fetch(call, *request);
}

// Not by ?ns, whose errors would show anyone which namespaces exist.
template <api::Handler kHandler>
Answer InOwnNamespace(Call& call) {
  api::Node& root = call.node;
  const absl::string_view name = call.request.Query("space").value_or(api::kDefaultNamespace);
  KONSUL_RETURN_IF_ERROR(
      root.consensus.ReadBarrier(server::Consistency::kDefault, root.ReadDeadline()).status());
  std::shared_ptr<api::Node> space;
  if (name != api::kDefaultNamespace) {
    if (root.namespaces != nullptr) space = root.namespaces->Find(name);
    if (space == nullptr) return Revoked();
    call.held.push_back(space);
  }
  Call inside{space == nullptr ? root : *space, call.request, call.rest};
  return kHandler(inside);
}

}  // namespace

api::Endpoints SyncEndpoints() {
  return {{.method = "GET",
           .path = "/v1/edge/sync/{name}",
           .name = "edgePoll",
           .about = "Wait for changes, as an edge node.",
           .needs = api::kAnyone,
           .handler = &InOwnNamespace<&Poll>,
           .parameters = {"space", "hash", "wait"},
           .conflict_status = 409,
           .tenancy = api::Tenancy::kGlobal},
          {.method = "POST",
           .path = "/v1/edge/sync/{name}",
           .name = "edgeExchange",
           .about = "Fetch or report changes, as an edge node.",
           .needs = api::kAnyone,
           .handler = &InOwnNamespace<&Exchange>,
           .parameters = {"space"},
           .conflict_status = 409,
           .tenancy = api::Tenancy::kGlobal}};
}

}  // namespace konsul::edge
