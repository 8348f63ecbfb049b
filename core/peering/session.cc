#include "core/peering/session.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/api/execute.h"
#include "core/api/mesh.h"
#include "core/base/contain.h"
#include "core/base/escape.h"
#include "core/base/fixed.h"
#include "core/base/status.h"
#include "core/env/pki.h"
#include "core/fiber/mutex.h"
#include "core/peering/exports.h"
#include "core/state/rows.h"

namespace konsul::peering {
namespace {

constexpr Duration kHeartbeat = 3s;
constexpr Duration kContactInterval = 10s;  // between commits that only record a heartbeat
constexpr Duration kPagePause = 10ms;       // bounds the writes that a peer can cause
constexpr Duration kRetrySkipped = 5min;
constexpr size_t kPageBytesMax = 2 * kItemBytesMax, kErrorBytesMax = 256;
// Version 1.0 takes any other text than kEnded for kOpen.
constexpr char kOpen[] = "open", kOpenForRouting[] = "open routing", kEnded[] = "ended";

// Servers of a lower level cannot store it.
bool TakesRouting(api::Node& node) {
  return state::LevelOf(*node.store.Read()) >= state::kLevelShares;
}

// A root that proxies cannot load would make them reject their whole listener.
absl::Status CheckRoots(env::Pki* pki, const Item& item) {
  constexpr absl::string_view kBegin = "-----BEGIN";
  for (const absl::string_view bundle : item.roots) {
    for (size_t at = 0; pki != nullptr && at != bundle.npos; at = bundle.find(kBegin, at + 1)) {
      KONSUL_RETURN_IF_ERROR(
          pki->Inspect(bundle.substr(at, bundle.find(kBegin, at + 1) - at)).status());
    }
  }
  return absl::OkStatus();
}

class Session {
 public:
  // The directions in which routing flows.
  struct Routing {
    bool imported = false, exported = false;
  };

  // `peering` has the session's ID.
  Session(api::Node& node, const Peering& peering, Channel& channel, Routing routing)
      : node_(node), peering_(peering), channel_(channel), routing_(routing) {}

  absl::Status Run() {
    KONSUL_RETURN_IF_ERROR(CatchUp(node_));
    replaced_ = node_.blocking.watches().replaced();
    KONSUL_RETURN_IF_ERROR(ReadInventory());
    // In turn, because both lists may exceed the sockets' buffers.
    if (peering_.dials()) KONSUL_RETURN_IF_ERROR(Send(inventory_.Digests()));
    KONSUL_ASSIGN_OR_RETURN(const std::string held,
                            channel_.Receive(8 * kItemsMax, env_.After(kSilenceMax)));
    if (!peering_.dials()) KONSUL_RETURN_IF_ERROR(Send(inventory_.Digests()));
    absl::Status end;
    fiber::Condition ended(env_.scheduler);
    fiber::Group fibers(env_.scheduler);
    const auto spawn = [&](const char* name, auto body) {
      fibers.Spawn(name, [&, name, body] {
        end.Update(Contain(env_.logger, name, body));
        ended.NotifyAll();
      });
    };
    spawn("peering-export", [&] { return Export(held); });
    spawn("peering-import", [&] { return Receive(); });
    spawn("peering-heartbeat", [&] { return Beat(); });
    const absl::Status waited = ended.Await([&] { return !end.ok(); });
    fibers.Cancel();
    fibers.Join();
    return waited.ok() ? end : waited;
  }

  // After Run. The destructor would free a large inventory in one time slice. Suspends.
  void FreeInventory() {
    while (inventory_.ForgetOne()) node_.long_reads.Work(0).IgnoreError();
  }

 private:
  absl::Status ReadInventory() {
    const api::FrozenTables tables(node_.long_reads, node_.store);
    for (const absl::string_view type : kTypes) {
      KONSUL_RETURN_IF_ERROR(
          state::ScanRows<Item>(tables, PrefixOf(peering_.name, type), [&](const Item& item) {
            inventory_.Add(item, record::Encode(item).size());
            return true;
          }));
    }
    return tables.status();
  }

  absl::Status CheckCurrent() const {
    KONSUL_ASSIGN_OR_RETURN(const auto now,
                            state::FindRow<Peering>(*node_.store.Read(), peering_.name));
    if (TakesRouting(node_) != routing_.imported)
      return absl::AbortedError("reconnecting at a new feature level");
    if (now && now->session == peering_.session && node_.blocking.watches().replaced() == replaced_)
      return absl::OkStatus();
    return absl::AbortedError("the peering was changed or restored");
  }

  absl::Status Send(const std::string& message) {
    KONSUL_RETURN_IF_ERROR(sending_.Lock());
    const fiber::MutexLock lock(sending_);
    KONSUL_RETURN_IF_ERROR(CheckCurrent());
    return channel_.Send(message, env_.After(kSilenceMax));
  }

  // A server that is cut off from its leader falls silent, so that the dialer moves to another.
  absl::Status Beat() {
    while (true) {
      KONSUL_RETURN_IF_ERROR(Send(""));
      KONSUL_RETURN_IF_ERROR(env_.Sleep(kHeartbeat));
      KONSUL_RETURN_IF_ERROR(CatchUp(node_));
    }
  }

  absl::Status Export(const std::string& held) {
    Exporter::Digests digests;
    for (size_t at = 0; at + 8 <= held.size(); at += 8) {
      digests.insert(GetFixed64(&held[at]));
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
    }
    Exporter exporter(node_, peering_, std::move(digests), routing_.exported,
                      [this](const std::string& page) { return Send(page); });
    for (uint64_t seen = 0;;) {
      const Instant begin = env_.clock.Now();
      KONSUL_RETURN_IF_ERROR(CheckCurrent());
      KONSUL_ASSIGN_OR_RETURN(const uint64_t applied,
                              state::ReadMetaU64(*node_.store.Read(), state::kMetaApplied));
      if (std::exchange(seen, applied) != applied) KONSUL_RETURN_IF_ERROR(exporter.Update());
      KONSUL_RETURN_IF_ERROR(
          env_.Sleep(std::clamp<Duration>(10 * (env_.clock.Now() - begin), kTick, 5s)));
    }
  }

  absl::Status Receive() {
    const auto check = [this](const Item& item) {
      if (item.is_entry() && !routing_.imported) return absl::InvalidArgumentError("invalid type");
      return CheckRoots(node_.Get<api::Mesh>().options.pki, item);
    };
    for (Instant due = Instant::Past(); env_.clock.Now() < retry_;) {
      KONSUL_RETURN_IF_ERROR(env_.Sleep(kPagePause));
      KONSUL_ASSIGN_OR_RETURN(const std::string page,
                              channel_.Receive(kPageBytesMax, env_.After(kSilenceMax)));
      if (page.empty() && env_.clock.Now() < due) continue;
      for (const absl::string_view line : absl::StrSplit(page, '\n', absl::SkipEmpty())) {
        if (const absl::Status taken = inventory_.Take(line, check); !taken.ok())
          KONSUL_RETURN_IF_ERROR(ReportSkipped(taken, line));
        KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(line.size()));
      }
      Import import{.peer = peering_.name,
                    .session = peering_.session,
                    .received = static_cast<uint64_t>(env_.clock.WallNow().ns)};
      inventory_.Flush(import);
      KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node_, import).status());
      due = env_.After(kContactInterval);
    }
    return absl::AbortedError("reconnecting to fetch skipped items");
  }

  // Only the first of a session.
  absl::Status ReportSkipped(const absl::Status& why, absl::string_view line) {
    if (retry_ != Instant::Never()) return absl::OkStatus();
    retry_ = env_.After(kRetrySkipped);
    const std::string error = absl::StrCat(
        "some of the peer's exports are skipped: ",
        EscapeControls(
            absl::StrCat(why.message(), ", in ", line.substr(1)).substr(0, kErrorBytesMax), ""));
    env_.logger.Warn("peering", error, {{"peer", peering_.name}});
    return Edit(node_, peering_.name, [&](Peering& row) {
      if (row.session == peering_.session) row.error = error;
      return absl::OkStatus();
    });
  }

  api::Node& node_;
  const env::Env& env_ = node_.env;
  const Peering& peering_;
  Channel& channel_;
  const Routing routing_;
  fiber::Mutex sending_{env_.scheduler};
  Inventory inventory_;
  uint64_t replaced_ = 0;
  Instant retry_ = Instant::Never();
};

// Either side has ended the peering. A deleted one is kept until the peer has recorded that.
absl::Status Terminate(api::Node& node, const Peering& peering, Channel& channel, bool peer_knows) {
  if (!peer_knows) KONSUL_RETURN_IF_ERROR(channel.Receive(0, node.env.After(kSilenceMax)).status());
  KONSUL_RETURN_IF_ERROR(Edit(node, peering.Key(), [&](Peering& row) {
    if (row.secret != peering.secret) return absl::OkStatus();
    if (row.state == kDeleted) row.id.clear();
    row.state = kTerminated;
    row.session = 0;
    row.error.clear();
    return absl::OkStatus();
  }));
  if (peering.ended()) return absl::OkStatus();
  node.env.logger.Info("peering", "the peer has deleted the peering", {{"peer", peering.name}});
  return channel.Send("", node.env.After(kSilenceMax));
}

}  // namespace

void Inventory::Add(const Item& item, size_t bytes) {
  const std::string key = item.Key();
  items_[key] = {item.digest, bytes};
  keys_[item.digest] = key;
  bytes_ += bytes;
}

void Inventory::Drop(std::string key) {
  const auto held = items_.extract(key);
  if (held.empty()) return;
  keys_.erase(held.mapped().digest);
  bytes_ -= held.mapped().bytes;
  changes_[std::move(key)].reset();
}

std::string Inventory::Digests() const {
  std::string out;
  for (const auto& [digest, key] : keys_) PutFixed64(out, digest);
  return out;
}

absl::Status Inventory::Take(absl::string_view line,
                             absl::FunctionRef<absl::Status(const Item&)> check) {
  if (!absl::ConsumePrefix(&line, {&kPut, 1})) {
    uint64_t digest = 0;
    if (!absl::ConsumePrefix(&line, {&kRemove, 1}) || !absl::SimpleAtoi(line, &digest))
      return absl::InvalidArgumentError("invalid line");
    if (const auto found = keys_.find(digest); found != keys_.end()) Drop(found->second);
    return absl::OkStatus();
  }
  KONSUL_ASSIGN_OR_RETURN(Item item, Item::Parse(line));
  KONSUL_RETURN_IF_ERROR(check(item));
  const std::string key = item.Key();
  const size_t bytes = record::Encode(item).size();
  Drop(key);
  // One place is reserved for the trust bundle.
  if (item.type != kCluster &&
      (items_.size() + 1 >= kItemsMax || bytes_ + bytes > kImportBytesMax)) {
    return absl::OutOfRangeError(absl::StrCat("it exports more than ", kItemsMax,
                                              " services and instances, or ", kImportBytesMax >> 20,
                                              " MiB"));
  }
  Add(item, bytes);
  changes_[key] = std::move(item);
  return absl::OkStatus();
}

bool Inventory::ForgetOne() {
  if (items_.empty()) return false;
  keys_.erase(items_.begin()->second.digest);
  items_.erase(items_.begin());
  return true;
}

void Inventory::Flush(Import& import) {
  for (auto& [key, item] : std::exchange(changes_, {})) {
    item ? import.items.push_back(*std::move(item)) : import.removed.push_back(key);
  }
}

absl::Status RunSession(api::Node& node, const Peering& peering, Channel& channel) {
  const Instant deadline = node.env.After(kSilenceMax);
  const bool takes_routing = TakesRouting(node);
  const char* const open = takes_routing ? kOpenForRouting : kOpen;
  KONSUL_RETURN_IF_ERROR(channel.Send(peering.ended() ? kEnded : open, deadline));
  KONSUL_ASSIGN_OR_RETURN(const std::string theirs, channel.Receive(kErrorBytesMax, deadline));
  if (peering.ended() || theirs == kEnded)
    return Terminate(node, peering, channel, theirs == kEnded);
  Peering own = peering;
  own.session = node.env.secrets.Next() | 1;
  KONSUL_RETURN_IF_ERROR(Edit(node, own.name, [&](Peering& row) {
    if (row.secret != own.secret || row.ended())
      return absl::AbortedError("the peering was changed");
    row.session = own.session;
    row.state = kActive;
    row.error.clear();
    return absl::OkStatus();
  }));
  node.env.logger.Info("peering", "connected to a peer", {{"peer", own.name}});
  Session session(node, own, channel, {takes_routing, theirs == kOpenForRouting});
  const absl::Status end = session.Run();
  MarkFailing(node, own, end.message());
  session.FreeInventory();
  return end;
}

void MarkFailing(api::Node& node, const Peering& peering, absl::string_view why) {
  if (node.env.scheduler.cancelled()) return;
  Edit(node, peering.name, [&](Peering& row) {
    if (row.secret != peering.secret || row.session != peering.session || row.ended())
      return absl::OkStatus();
    if (row.state != kFailing)
      node.env.logger.Warn("peering", "no connection to a peer",
                           {{"peer", row.name}, {"error", why}});
    row.state = kFailing;
    row.session = 0;
    row.error = std::string(why);
    return absl::OkStatus();
  }).IgnoreError();
}

}  // namespace konsul::peering
