#include "net/forward/cache.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/api/blocking.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/client/protocol.h"
#include "core/env/backoff.h"
#include "core/http/uri.h"
#include "core/record/text.h"
#include "core/server/consensus.h"
#include "net/forward/forwarder.h"
#include "net/forward/freshness.h"
#include "net/forward/server_link.h"
#include "net/forward/service_copy.h"
#include "net/http/gzip.h"

namespace konsul::forward {
namespace {

// How long a first answer may take. A server waits about as long for a leader.
constexpr Duration kPatience = 10s;
// Servers that may end while they work on a first answer. It could be the reason.
constexpr int kLossesMax = 3;
// What is too large to be kept may have become smaller after so long.
constexpr Duration kTooLargeFor = 1min;
// A service that is too large to subscribe to is cached as a compressed list for so long.
constexpr Duration kCompressedFor = 10min;

// Of a client's headers, those that an answer may depend on.
constexpr std::array kMeant = {"X-Consul-Token", "Authorization", "X-Consul-Namespace",
                               "X-Consul-Partition"};

// What all clients who want the same ask for, without how long they wait.
http::Request WithoutWaiting(const http::Request& request) {
  http::Request out;
  out.path = request.path;
  out.query = request.query;
  std::erase_if(out.query, [](const http::QueryParameter& each) {
    return each.key == "cached" || each.key == "index" || each.key == "wait" ||
           each.key == subscription::kParameter;
  });
  for (const char* name : kMeant) {
    if (const auto value = request.headers.Get(name)) out.headers.Add(name, *value);
  }
  if (http::AcceptsGzip(request)) out.headers.Add("Accept-Encoding", "gzip");
  return out;
}

bool CanSubscribe(const http::Request& request) {
  return absl::StartsWith(request.path, "/v1/health/service/") && subscription::IsPossible(request);
}

std::string KeyOf(const http::Request& request) {
  std::string key = http::BuildTarget(request.path, request.query);
  for (size_t i = 0; i < request.headers.size(); ++i) {
    absl::StrAppend(&key, "\n", request.headers[i].name, ":", request.headers[i].value);
  }
  return key;
}

std::string OwnerOf(const http::Request& request) {
  std::string owner =
      absl::StrCat(request.Query("token").value_or(""), "\n", request.Query("ns").value_or(""));
  for (const char* name : kMeant)
    absl::StrAppend(&owner, "\n", request.headers.Get(name).value_or(""));
  return owner;
}

// Of an answer that can be kept; nothing: it cannot.
std::optional<uint64_t> IndexOf(const http::Response& answer) {
  uint64_t index = 0;
  const bool good = (answer.status == 200 || answer.status == 404) &&
                    absl::SimpleAtoi(answer.headers.Get("X-Consul-Index").value_or(""), &index);
  return good && index > 0 ? std::optional(index) : std::nullopt;
}

// Whether a response to a stale read warns that its server is cut off or lags.
bool WarnsOfAge(const http::Response& answer) {
  int64_t contact_ms = 0;
  return answer.headers.Get("X-Consul-KnownLeader") == "false" ||
         (absl::SimpleAtoi(answer.headers.Get("X-Consul-LastContact").value_or(""), &contact_ms) &&
          contact_ms > ToMillis(api::kUnreportedLagMax));
}

// Only a server that is up to date may lower the index, as it does after a restore.
bool IsOutdated(const http::Response& answer, uint64_t known_index) {
  return IndexOf(answer).value_or(known_index) < known_index && WarnsOfAge(answer);
}

// The token has lost its rights, or the object or its namespace was deleted.
bool IsRevoked(const http::Response& answer) {
  return answer.status >= 300 && answer.status < 500 && answer.status != 429;
}

}  // namespace

// What one question is answered with, and who keeps it fresh.
struct Cache::Entry {
  Entry(fiber::Scheduler& scheduler, std::string key_in, http::Request request_in)
      : key(std::move(key_in)), request(std::move(request_in)), changed(scheduler) {}

  const std::string key;
  const http::Request request;
  const std::string owner = OwnerOf(request);
  std::optional<http::Response> answer;  // nothing: not yet, or it is too large
  std::shared_ptr<ServiceCopy> service;  // the answer's body; null: it has its own
  uint64_t index = 0;                    // of the answer; 0: it is an error, for those who waited
  uint64_t went_back = 0;                // how often the index did: the servers' data was replaced
  bool too_large = false;
  Instant subscribes_from = Instant::Past();
  int losses = 0;               // servers that ended while they worked on the first answer
  Instant give_up;              // when there has to be one
  Instant confirmed;            // when the answer was last known to be the latest
  std::optional<Instant> lost;  // since then, no server has watched it
  // When waiting reads that are not stale fail, unless a server responds before.
  Instant cut_off = Instant::Never();
  bool forgotten = false;  // no longer among the entries
  size_t bytes = 0;
  size_t weight = 0;  // its part of both limits, in bytes
  Instant used;
  std::list<Entry*>::iterator place;
  fiber::Fiber* fiber = nullptr;  // that keeps it fresh
  fiber::WaitList changed;
};

// A client's request, while it waits here or at a server.
struct Cache::Visit : http::Parked {
  // What it waits in is about to go.
  ~Visit() override { wakes.reset(); }

  std::shared_ptr<Entry> entry;          // null: the cache has nothing to do with it
  std::shared_ptr<http::Parked> passed;  // what `next_` left
  bool passes = false;                   // a server answers it
  bool waited = false;
  bool stale = false;
  Duration age_max{};  // Freshness::age_max
  uint64_t index = 0;  // it waits for one beyond; 0: for any answer
  uint64_t went_back = 0;
  Instant until = Instant::Never();
};

Cache::Cache(const env::Env& env, Ask ask, http::Handler next, const Options& options)
    : env_(env),
      ask_(std::move(ask)),
      next_(std::move(next)),
      options_(options),
      random_(env.random.Fork("cache")),
      fibers_(env.scheduler) {}

Cache::~Cache() {
  fibers_.Cancel();
  fibers_.Join();
  KONSUL_CHECK(entries_.empty(), "an entry outlives the fiber that refreshes it");
}

http::Response Cache::Handle(const http::Request& request) {
  auto visit = std::static_pointer_cast<Visit>(request.parked);
  if (visit == nullptr) {
    absl::StatusOr<std::shared_ptr<Visit>> begun = Begin(request);
    if (!begun.ok()) return api::ErrorReply(begun.status());
    visit = *std::move(begun);
  }
  while (!visit->passes) {
    Entry& entry = *visit->entry;
    if (entry.answer && !Waits(*visit)) return Answer(request, *visit);
    if (!entry.answer && (entry.forgotten || entry.too_large)) break;
    const Instant cut_off = visit->stale ? Instant::Never() : entry.cut_off;
    if (env_.clock.Now() >= cut_off) return http::Response::Text(500, "No cluster leader");
    visit->waited = true;
    if (!visit->answer_now) {
      visit->wakes = std::make_unique<fiber::Continuation>(env_.scheduler);
      visit->wakes->WaitIn(entry.changed);
      visit->deadline = entry.answer ? std::min(visit->until, cut_off) : Instant::Never();
      http::Response waits;
      waits.parked = std::move(visit);
      return waits;
    }
    if (absl::IsCancelled(entry.changed.Wait())) return {};
  }
  visit->passes = true;
  return Pass(request, visit);
}

absl::StatusOr<std::shared_ptr<Cache::Visit>> Cache::Begin(const http::Request& request) {
  KONSUL_ASSIGN_OR_RETURN(const Freshness wanted, ParseFreshness(request));
  auto visit = std::make_shared<Visit>();
  const absl::StatusOr<api::ReadParameters> read = api::ParseRead(request);
  if (!read.ok() || read->consistency == server::Consistency::kConsistent) {
    visit->passes = true;  // a server says what is wrong
    return visit;
  }
  visit->entry = EntryFor(request);
  visit->stale = read->consistency == server::Consistency::kStale;
  visit->age_max = wanted.age_max;
  visit->went_back = visit->entry->went_back;
  if (read->index > 0) {
    visit->index = read->index;
    visit->until = env_.After(WaitOf(*read));
  }
  const Entry& entry = *visit->entry;
  // Nobody is told of what was before that which he knows.
  visit->passes = entry.answer && (wanted.revalidate || entry.index < visit->index);
  return visit;
}

bool Cache::Waits(const Visit& visit) const {
  const Entry& entry = *visit.entry;
  return entry.index > 0 && entry.index <= visit.index && entry.went_back == visit.went_back &&
         !entry.forgotten && !visit.answer_now && env_.clock.Now() < visit.until;
}

http::Response Cache::Answer(const http::Request& request, const Visit& visit) {
  Entry& entry = *visit.entry;
  KONSUL_CHECK(entry.answer.has_value());
  http::Response answer = *entry.answer;
  if (entry.service != nullptr && subscription::IsRequested(request)) {
    entry.service->WriteChanges(*request.Query(subscription::kParameter), answer);
  } else if (entry.service != nullptr) {
    if (!entry.service->WriteList(env_, http::AcceptsGzip(entry.request), answer).ok()) return {};
    Resize(entry);
  }
  answer.headers.Set("X-Cache", visit.waited ? "MISS" : "HIT");
  if (visit.entry->index > 0) {
    answer.headers.Set("Age", absl::StrCat(AgeOf(*visit.entry) / std::chrono::seconds(1)));
  }
  return answer;
}

http::Response Cache::Pass(const http::Request& request, const std::shared_ptr<Visit>& visit) {
  http::Request passed = request;
  http::Response answer;
  do {
    passed.parked = std::move(visit->passed);
    if (passed.parked != nullptr) passed.parked->answer_now = visit->answer_now;
    answer = next_(passed);
    visit->passed = std::move(answer.parked);
  } while (visit->passed != nullptr && visit->answer_now);
  if (visit->passed != nullptr) {
    visit->wakes = std::move(visit->passed->wakes);
    visit->deadline = visit->passed->deadline;
    answer.parked = visit;
    return answer;
  }
  const Entry* entry = visit->entry.get();
  if (answer.status >= 500 && entry != nullptr && entry->answer && entry->index > 0 &&
      entry->index >= visit->index && AgeOf(*entry) <= visit->age_max) {
    return Answer(request, *visit);
  }
  answer.headers.Set("X-Cache", "MISS");
  return answer;
}

std::shared_ptr<Cache::Entry> Cache::EntryFor(const http::Request& request) {
  http::Request common = WithoutWaiting(request);
  std::string key = KeyOf(common);
  std::shared_ptr<Entry>& entry = entries_[key];
  if (entry == nullptr) {
    entry = std::make_shared<Entry>(env_.scheduler, std::move(key), std::move(common));
    entry->give_up = env_.After(kPatience);
    entry->place = used_.insert(used_.end(), entry.get());
    fibers_.Spawn("cached", [this, entry] { KeepFresh(*entry); });
    Resize(*entry);
  }
  entry->used = env_.clock.Now();
  KONSUL_CHECK(!entry->forgotten && used_.size() == entries_.size());
  used_.splice(used_.end(), used_, entry->place);
  return entry;
}

Duration Cache::AgeOf(const Entry& entry) const {
  return entry.lost ? env_.clock.Now() - *entry.lost : Duration::zero();
}

void Cache::KeepFresh(Entry& entry) {
  KONSUL_CHECK(entry.fiber == nullptr, "two fibers refresh one entry");
  entry.fiber = env_.scheduler.current();
  env::Backoff backoff(options_.pause_min, options_.pause_max);
  while (!entry.forgotten && env_.clock.Now() < entry.used + options_.idle) {
    const Instant asked = env_.clock.Now();
    const bool subscribes = CanSubscribe(entry.request) && asked >= entry.subscribes_from;
    absl::StatusOr<http::Response> answer = AskFor(entry, subscribes);
    if (entry.answer && answer.ok() && IsOutdated(*answer, entry.index)) {
      for (const char* warning : {"X-Consul-KnownLeader", "X-Consul-LastContact"})
        entry.answer->headers.Set(warning, answer->headers.Get(warning).value_or(""));
      answer = absl::FailedPreconditionError("the server is behind this cache");
    }
    if (subscribes && answer.ok() && IndexOf(*answer)) {
      const absl::Status taken =
          Contain(env_.logger, "agent cache", [&] { return TakeInstances(entry, *answer); });
      if (!taken.ok()) answer = taken;
    }
    if (entry.forgotten || env_.scheduler.cancelled()) break;
    if (subscribes && absl::IsOutOfRange(answer.status()) && http::AcceptsGzip(entry.request)) {
      entry.subscribes_from = env_.After(kCompressedFor);
      continue;
    }
    if (answer.ok() && IndexOf(*answer)) {
      if (!subscribes) entry.service.reset();
      const bool news = Store(entry, *std::move(answer));
      if (news || env_.clock.Now() >= asked + options_.wait) {
        backoff.Reset();
        continue;
      }
      // A server for which too many wait answers at once.
    } else if (!Fail(entry, std::move(answer))) {
      break;
    }
    const Duration pause = backoff.Next(random_);
    env_.Sleep(entry.too_large ? kTooLargeFor : pause).IgnoreError();
  }
  entry.fiber = nullptr;
  Forget(entry);
}

bool Cache::Fail(Entry& entry, absl::StatusOr<http::Response> answer) {
  const absl::Status& failure = answer.status();
  if (absl::IsOutOfRange(failure)) {
    entry.answer.reset();
    entry.service.reset();
    entry.too_large = true;
    Resize(entry);
    entry.changed.WakeAll();
  } else if (entry.answer && (!options_.serves_unwatched || (answer.ok() && IsRevoked(*answer)))) {
    entry.answer.reset();
    return false;
  } else if (entry.answer) {
    if (mutation::On(Mutation::kCacheServesTheDead)) return env_.Sleep(options_.idle).ok();
    // Until its connection ended, the server watched; one that answers with an error may have seen
    // nothing since its last good answer.
    const bool cut = absl::IsAborted(failure) || absl::IsUnavailable(failure);
    if (entry.lost) return true;
    entry.lost = cut ? env_.clock.Now() : entry.confirmed;
    // A server that forwards to another datacenter has already looked for a better one there.
    const bool is_relayed = answer.ok() && answer->status == 500 && entry.request.HasQuery("dc") &&
                            !CannotServe(entry.request, *answer);
    entry.cut_off = env_.After(is_relayed ? Duration::zero() : kReconnectTime);
    entry.changed.WakeAll();
  } else if (!entry.too_large) {
    if (absl::IsAborted(failure)) ++entry.losses;
    if (!answer.ok() && entry.losses <= kLossesMax && env_.clock.Now() < entry.give_up) return true;
    entry.answer = answer.ok() ? *std::move(answer) : api::ErrorReply(failure);
    entry.answer->headers.Remove("Content-Length");
    return false;
  }
  return true;
}

absl::StatusOr<http::Response> Cache::AskFor(const Entry& entry, bool subscribes) {
  http::Request request = entry.request;
  Duration patience = kPatience;
  // What was lost is asked for anew: an index from before a restore would wait for nothing.
  if (entry.answer && !entry.lost) {
    request.query.push_back({"index", absl::StrCat(entry.index)});
    request.query.push_back({"wait", record::FormatDuration(options_.wait)});
    patience += options_.wait + options_.wait / 8;  // to which the server adds a little by chance
  }
  if (subscribes) {
    request.query.push_back(
        {subscription::kParameter, entry.service == nullptr ? "" : entry.service->cursor});
    request.headers.Remove("Accept-Encoding");
  }
  request.target = http::BuildTarget(request.path, request.query);
  return ask_(request, subscribes ? RoomFor(entry) : options_.answer_max, env_.After(patience));
}

size_t Cache::RoomFor(const Entry& entry) const {
  const size_t others = bytes_ - std::min(bytes_, entry.bytes);
  // The JSON is held twice, and there are keys.
  const size_t room = (options_.bytes_max - std::min(others, options_.bytes_max)) / 5 * 2;
  return std::min(options_.service_max, std::max(options_.answer_max, room));
}

absl::Status Cache::TakeInstances(Entry& entry, http::Response& answer) {
  const absl::Status too_large = absl::OutOfRangeError("the service is too large for the cache");
  if (!subscription::HasKeys(answer)) {  // from an older server
    if (answer.body.size() > options_.answer_max) return too_large;
    http::PackIfWanted(entry.request, answer);
    entry.service.reset();
    return absl::OkStatus();
  }
  const bool continues = subscription::IsDelta(answer) && entry.service != nullptr;
  const auto service = continues ? entry.service : std::make_shared<ServiceCopy>();
  KONSUL_RETURN_IF_ERROR(service->Update(env_, answer, options_.service_max));
  if (service->json_bytes() > RoomFor(entry)) return too_large;
  entry.service = service;
  return absl::OkStatus();
}

bool Cache::Store(Entry& entry, http::Response answer) {
  const uint64_t index = *IndexOf(answer);
  const bool changed = index != entry.index || !entry.answer;
  if (index < entry.index) ++entry.went_back;
  answer.headers.Remove("Content-Length");
  entry.index = index;
  entry.answer = std::move(answer);
  entry.too_large = false;
  entry.confirmed = env_.clock.Now();
  entry.lost.reset();
  entry.cut_off = Instant::Never();
  Resize(entry);
  if (changed) entry.changed.WakeAll();
  return changed;
}

void Cache::Resize(Entry& entry) {
  if (entry.forgotten) return;
  KONSUL_CHECK(bytes_ >= entry.bytes);
  bytes_ -= entry.bytes;
  entry.bytes = 3 * entry.key.size();  // twice as text, once in pieces
  if (entry.answer) entry.bytes += entry.answer->body.size() + entry.answer->headers.text_size();
  if (entry.service != nullptr) entry.bytes += entry.service->bytes();
  bytes_ += entry.bytes;
  holdings_.Remove(entry.owner, entry.weight);
  entry.weight = entry.bytes + options_.bytes_max / options_.entries_max;
  holdings_.Add(entry.owner, entry.weight);
  while (bytes_ > options_.bytes_max || entries_.size() > options_.entries_max) {
    while (holdings_.Spares(used_.front()->owner)) used_.splice(used_.end(), used_, used_.begin());
    Forget(*used_.front());
  }
}

void Cache::Forget(Entry& entry) {
  if (std::exchange(entry.forgotten, true)) return;
  bytes_ -= entry.bytes;
  holdings_.Remove(entry.owner, entry.weight);
  used_.erase(entry.place);
  entry.changed.WakeAll();
  if (entry.fiber != nullptr) fibers_.Cancel(entry.fiber);
  entries_.erase(entry.key);
  KONSUL_CHECK(used_.size() == entries_.size() && (!used_.empty() || bytes_ == 0));
}

}  // namespace konsul::forward
