#include "core/dns/directory.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/base/reserve.h"
#include "core/base/status.h"
#include "core/client/protocol.h"
#include "core/dns/locality.h"
#include "core/http/await.h"
#include "core/http/uri.h"
#include "core/record/text.h"

namespace konsul::dns {
namespace {

// Of an entry, beside its places.
constexpr size_t kEntryBytes = 1024;
// A name that changes more often than it can be looked up is looked up for each question.
constexpr int kTriesMax = 3;
// A large service takes long to read, and who asks does not wait for ever.
constexpr Duration kTriesTime = 500ms;
// With what clients expect of DNS, where there is an older answer.
constexpr Duration kPatience = 1s;
// How often it is looked at whether what is known is too old, where there is a limit to that.
constexpr Duration kAgeLook = 1s;
// A virtual address never changes, but its service may go.
constexpr Duration kVirtualAge = 10s;
// A service without healthy instances stays subscribed if this many were parsed for it.
constexpr size_t kParsedWorthKeeping = 64;

// The kind, then the name, the datacenter, the namespace and the detail on a line each. Empty last
// lines are left out.
std::string KeyOf(Kind kind, absl::string_view name, absl::string_view datacenter,
                  absl::string_view name_space, absl::string_view detail) {
  std::string key(1, static_cast<char>(kind));
  absl::StrAppend(&key, name, "\n", datacenter, "\n", name_space, "\n", detail);
  while (key.size() > 1 && key.back() == '\n') key.pop_back();
  absl::AsciiStrToLower(&key);
  return key;
}

absl::string_view LineOf(absl::string_view key, int line) {
  key.remove_prefix(1);
  for (; line > 0; --line) {
    const size_t newline = key.find('\n');
    if (newline == key.npos) return "";
    key.remove_prefix(newline + 1);
  }
  return key.substr(0, key.find('\n'));
}
absl::string_view DatacenterOf(absl::string_view key) { return LineOf(key, 1); }
absl::string_view NamespaceOf(absl::string_view key) { return LineOf(key, 2); }

// Nodes and datacenters are the same in all namespaces.
bool HasNamespace(Kind kind) {
  return kind != Kind::kNode && kind != Kind::kNodesAt && kind != Kind::kDatacenters;
}

// What the HTTP API is asked.
http::Request RequestFor(absl::string_view key, const Directory::Options& options) {
  const std::string name(key.substr(1, key.find('\n', 1) - 1));
  http::Request request;
  if (absl::string_view where = DatacenterOf(key); !where.empty()) {
    const bool is_peer = absl::ConsumeSuffix(&where, kPeerSuffix);
    request.query.push_back({is_peer ? "peer" : "dc", std::string(where)});
  }
  if (!NamespaceOf(key).empty()) {
    request.query.push_back({"ns", std::string(NamespaceOf(key))});
  } else if (HasNamespace(Kind{key.front()})) {
    request.headers.Set("X-Consul-Namespace", "default");  // not that of the DNS token
  }
  switch (Kind{key.front()}) {
    case Kind::kAnyHealth:
      request.path = absl::StrCat("/v1/health/service/", name);
      break;
    case Kind::kService:
    case Kind::kWithMeta:
    case Kind::kConnected:
    case Kind::kIngress:
      request.path = absl::StrCat(IsByServiceName(Kind{key.front()})      ? "/v1/health/service/"
                                  : Kind{key.front()} == Kind::kConnected ? "/v1/health/connect/"
                                                                          : "/v1/health/ingress/",
                                  name);
      if (options.only_passing) request.query.push_back({"passing", ""});
      break;
    case Kind::kQuery:
      request.path = absl::StrCat("/v1/query/", name, "/execute");
      if (!LineOf(key, 3).empty()) request.headers.Set("X-Forwarded-For", LineOf(key, 3));
      break;
    case Kind::kNode:  // without its services: none is without a name
      request.path = absl::StrCat("/v1/catalog/node-services/", name);
      request.query.push_back({"filter", "Service == \"\""});
      break;
    case Kind::kNodesAt:
      request.path = "/v1/catalog/nodes";
      request.query.push_back({"filter", absl::StrCat("Address == \"", name, "\"")});
      break;
    case Kind::kVirtual:
      request.path = absl::StrCat("/v1/mesh/virtual-address/", name);
      break;
    case Kind::kDatacenters:
      request.path = "/v1/catalog/datacenters";
      break;
    case Kind::kServicesAt:
      request.path = "/v1/catalog/services";
      request.query.push_back({"filter", absl::StrCat("ServiceAddress == \"", name, "\"")});
      break;
  }
  if (options.allow_stale) {
    request.query.push_back({"stale", ""});
    request.query.push_back({"max_stale", record::FormatDuration(options.stale_max)});
  }
  request.target = http::BuildTarget(request.path, request.query);
  return request;
}

http::Request With(http::Request request, std::vector<http::QueryParameter> more) {
  std::move(more.begin(), more.end(), std::back_inserter(request.query));
  request.target = http::BuildTarget(request.path, request.query);
  return request;
}

// Requests only the changes since `known`, which may be null.
http::Request Since(http::Request request, Kind kind, const Places* known) {
  if (!IsByServiceName(kind) && kind != Kind::kQuery) return request;
  return With(std::move(request),
              {{subscription::kParameter, known == nullptr ? "" : known->cursor}});
}

std::shared_ptr<const Places> NullIfEmpty(const std::shared_ptr<Places>& places) {
  return places->all.empty() ? nullptr : places;
}

uint64_t NumberOf(const http::Response& response, absl::string_view header) {
  uint64_t number = 0;
  return absl::SimpleAtoi(response.headers.Get(header).value_or(""), &number) ? number : 0;
}

}  // namespace

struct Directory::Entry {
  std::string key;
  std::shared_ptr<Places> places;
  size_t bytes = 0;
  // A request that waits for the next change, until it is woken.
  std::shared_ptr<http::Parked> watch;
  const fiber::Continuation* news = nullptr;  // what wakes it; null: nothing does
  Instant confirmed;                          // when this was last known to be so
  Instant looked;                             // when it was asked for
  bool asked = false;                         // since it came to its place in the queue
  std::list<Entry*>::iterator place;
};

// For all who ask for the same at the same time.
struct Directory::Lookup {
  Lookup(fiber::Scheduler& scheduler, std::string key_in)
      : key(std::move(key_in)), ended(scheduler) {}
  const std::string key;
  std::optional<absl::StatusOr<std::shared_ptr<const Places>>> found;
  fiber::Condition ended;
};

Directory::Directory(const env::Env& env, http::Handler ask, const Options& options)
    : env_(env),
      ask_(std::move(ask)),
      options_(options),
      random_(env.random.Fork("dns-directory")),
      fibers_(env.scheduler) {}

Directory::~Directory() {
  fibers_.Cancel();
  fibers_.Join();
}

bool Directory::IsFresh(const Entry& entry) const {
  if (Kind{entry.key.front()} == Kind::kVirtual)
    return env_.clock.Now() < entry.looked + kVirtualAge;
  if (entry.news == nullptr || entry.news->woken()) return false;
  // A query that a quota has deferred or refused watches nothing, and waits only for this.
  if (env_.clock.Now() >= entry.watch->deadline) return false;
  const bool any_age = options_.stale_max >= Options().stale_max;
  return any_age || env_.clock.Now() < entry.looked + kAgeLook;
}

absl::StatusOr<std::shared_ptr<const Places>> Directory::Find(Kind kind, absl::string_view name,
                                                              Instant deadline,
                                                              absl::string_view datacenter,
                                                              absl::string_view name_space,
                                                              absl::string_view detail) {
  if (absl::StrContains(detail, '\n')) return nullptr;
  if (absl::StrContains(name, '\n') || absl::StrContains(datacenter, '\n')) return nullptr;
  const std::string key = KeyOf(kind, name, datacenter, name_space, detail);
  const auto known = entries_.find(key);
  if (known != entries_.end() && IsFresh(*known->second)) {
    Entry& entry = *known->second;
    entry.confirmed = env_.clock.Now();
    entry.asked = true;
    return NullIfEmpty(entry.places);
  }
  if (deadline == Instant::Past()) return absl::AbortedError("this has to be looked up");
  if (!http::IsPrintable(name) || !http::IsPrintable(datacenter)) return nullptr;
  // What a prepared query found before is better than that its client gives up.
  const bool can_do_without =
      kind == Kind::kQuery && known != entries_.end() && options_.allow_stale;
  if (can_do_without) deadline = std::min(deadline, env_.After(kPatience));

  std::shared_ptr<Lookup>& shared = lookups_[key];
  if (shared == nullptr) {
    shared = std::make_shared<Lookup>(env_.scheduler, key);
    fibers_.Spawn("dns-lookup", [this, lookup = shared] { Run(*lookup); });
  }
  const std::shared_ptr<Lookup> lookup = shared;
  const absl::Status status =
      lookup->ended.Await([&] { return lookup->found.has_value(); }, deadline);
  if (absl::IsCancelled(status)) return status;
  if (status.ok() && lookup->found->ok()) {
    // A later lookup may have emptied them before this fiber resumed.
    const std::shared_ptr<const Places>& places = **lookup->found;
    return places == nullptr || places->all.empty() ? nullptr : places;
  }
  // What was true a while ago is better than nothing.
  const auto old = entries_.find(key);
  if (old != entries_.end() && options_.allow_stale && options_.serves_outdated &&
      !old->second->places->all.empty() &&
      env_.clock.Now() - old->second->confirmed <= options_.stale_max) {
    return old->second->places;
  }
  return status.ok() ? lookup->found->status() : status;
}

void Directory::Run(Lookup& lookup) {
  const absl::string_view name_space = NamespaceOf(lookup.key);
  if (!FitsLimitOrReserve(options_.lookups_max, running_, name_space)) {
    lookup.found = absl::ResourceExhaustedError("too many names are being looked up");
  } else {
    running_.Add(name_space, 1);
    lookup.found = Contain(env_.logger, "DNS lookup", [&] { return LookUp(lookup.key); });
    running_.Remove(name_space, 1);
  }
  KONSUL_CHECK(lookups_.at(lookup.key).get() == &lookup, "two lookups of one name");
  lookups_.erase(lookup.key);
  lookup.ended.NotifyAll();
}

absl::StatusOr<std::shared_ptr<const Places>> Directory::LookUp(const std::string& key) {
  const Kind kind{key.front()};
  const http::Request request = RequestFor(key, options_);
  const Instant end = env_.After(kTriesTime);
  const auto known = entries_.find(key);
  std::shared_ptr<Places> places = known == entries_.end() ? nullptr : known->second->places;
  // An agent keeps in its memory, beside this one, what was found before, but for queries.
  const bool cached =
      kind != Kind::kQuery && kind != Kind::kVirtual && places != nullptr && options_.allow_stale;
  const http::Request first = cached ? With(request, {{"cached", ""}}) : request;
  KONSUL_ASSIGN_OR_RETURN(http::Response answer, Ask(Since(first, kind, places.get())));
  for (int tries = 1;; ++tries) {
    if (std::chrono::seconds(NumberOf(answer, "Age")) > options_.stale_max) {
      return absl::UnavailableError("what is known is too old, and no server answers");
    }
    const uint64_t index = NumberOf(answer, "X-Consul-Index");
    const bool delta = subscription::IsDelta(answer);
    KONSUL_ASSIGN_OR_RETURN(places, Read(key, std::move(answer), places));
    places->name_space = std::string(NamespaceOf(key));
    if (kind == Kind::kConnected || kind == Kind::kIngress)
      places->destination = std::string(LineOf(key, 0));
    if (delta && places->depleted()) {
      places->cursor.clear();
      KONSUL_ASSIGN_OR_RETURN(answer, Ask(Since(first, kind, nullptr)));
      continue;
    }
    const bool subscribed = !places->cursor.empty();
    if (places->all.empty() ? !subscribed || places->parsed < kParsedWorthKeeping
                            : !subscribed && !options_.allow_stale) {
      Forget(key);
      return NullIfEmpty(places);
    }
    // Nobody tells when a prepared query would find others.
    const bool can_wait = options_.allow_stale && kind != Kind::kQuery &&
                          kind != Kind::kDatacenters && kind != Kind::kVirtual && tries < kTriesMax;
    http::Response news;
    if (can_wait) {
      news = ask_(Since(With(request, {{"cached", ""}, {"index", absl::StrCat(index)}}), kind,
                        places.get()));
    }
    if (!can_wait || news.parked != nullptr || news.status == 429 || env_.clock.Now() >= end) {
      // Without a watch it is for the next delta, and for the time when no server answers.
      auto entry = std::make_unique<Entry>();
      entry->places = places;
      entry->bytes = kEntryBytes + places->bytes;
      entry->watch = std::move(news.parked);
      if (entry->watch != nullptr) entry->news = entry->watch->wakes.get();
      entry->confirmed = entry->looked = env_.clock.Now();
      Keep(key, std::move(entry));
      return NullIfEmpty(places);
    }
    answer = std::move(news);
  }
}

absl::StatusOr<http::Response> Directory::Ask(const http::Request& request) {
  return http::Await(env_, ask_, request);
}

absl::StatusOr<std::shared_ptr<Places>> Directory::Read(absl::string_view key,
                                                        http::Response answer,
                                                        std::shared_ptr<Places> places) {
  const Kind kind{key.front()};
  const absl::string_view datacenter = DatacenterOf(key);
  if (!subscription::IsDelta(answer)) {
    places = std::make_shared<Places>(options_.name_bytes_max, env::Random(random_.Next()));
    places->mutex.emplace(env_.scheduler);
    // The server shuffles or sorts a plain result; a subscription's is shuffled here.
    places->in_order = kind == Kind::kQuery && !subscription::HasKeys(answer);
    places->by_client = answer.headers.Has("Konsul-Near");
    // A prepared query may have failed over.
    places->datacenter = std::string(answer.headers.Get("Konsul-Datacenter").value_or(datacenter));
    if (const auto peer = answer.headers.Get("Konsul-Peer"))
      places->datacenter = absl::StrCat(*peer, kPeerSuffix);
  } else if (places == nullptr) {
    return absl::DataLossError("a delta came instead of a snapshot");
  }
  std::optional<fiber::MutexLock> lock;
  if (places->is_large()) {
    KONSUL_RETURN_IF_ERROR(places->mutex->Lock());
    lock.emplace(*places->mutex);
  }
  const bool wan =
      !places->datacenter.empty() && answer.headers.Has("X-Consul-Translate-Addresses");
  const auto decode = [&](absl::string_view element) -> absl::StatusOr<std::optional<Place>> {
    if (answer.status != 200 || kind == Kind::kNode || kind == Kind::kServicesAt) {
      return std::nullopt;
    }
    ++places->parsed;
    return ReadElement(kind, element, wan, IsByServiceName(kind) ? LineOf(key, 3) : "");
  };
  KONSUL_ASSIGN_OR_RETURN(const std::string rest,
                          places->Apply(env_, answer, options_.name_bytes_max, decode));
  if (answer.status == 404 || answer.status == 403 || rest == "No path to datacenter" ||
      (answer.status == 400 &&
       (absl::StartsWith(rest, "Namespace \"") || absl::StrContains(rest, "Namespaces are a")))) {
    return places;
  }
  if (answer.status != 200) return absl::UnavailableError(rest);
  KONSUL_RETURN_IF_ERROR(ReadRest(kind, rest, *places, wan));
  return places;
}

void Directory::Keep(const std::string& key, std::unique_ptr<Entry> entry) {
  Forget(key);
  while (!queue_.empty() &&
         (entries_.size() >= options_.names_max || bytes_ + entry->bytes > options_.bytes_max)) {
    Entry& next = *queue_.front();
    if (holdings_.Spares(NamespaceOf(next.key)) || std::exchange(next.asked, false)) {
      queue_.splice(queue_.end(), queue_, next.place);
    } else {
      Forget(std::string(next.key));
    }
  }
  entry->key = key;
  entry->place = queue_.insert(queue_.end(), entry.get());
  bytes_ += entry->bytes;
  holdings_.Add(NamespaceOf(key), WeightOf(*entry));
  entries_[key] = std::move(entry);
  KONSUL_CHECK(entries_.size() == queue_.size());
}

size_t Directory::WeightOf(const Entry& entry) const {
  return entry.bytes + options_.bytes_max / options_.names_max;
}

void Directory::Forget(const std::string& key) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return;
  KONSUL_CHECK(bytes_ >= found->second->bytes);
  bytes_ -= found->second->bytes;
  holdings_.Remove(NamespaceOf(key), WeightOf(*found->second));
  queue_.erase(found->second->place);
  entries_.erase(found);
  KONSUL_CHECK(entries_.size() == queue_.size() && (!queue_.empty() || bytes_ == 0));
}

}  // namespace konsul::dns
