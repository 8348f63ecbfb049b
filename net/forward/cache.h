// What an agent's clients ask again and again (`?cached`), kept in memory and kept fresh: answered
// at once, also while no server answers, and then with the time since which it may have changed.
//
// Behind each entry is one blocking query at a server, however many clients ask or wait for changes
// here. For a service's health, that query is a subscription (service_copy.h).
// docs/internals/forwarding.md says what clients see.
#ifndef KONSUL_NET_FORWARD_CACHE_H_
#define KONSUL_NET_FORWARD_CACHE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "core/base/holdings.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"

namespace konsul::forward {

// Owned by the composition root; outlives the HTTP server that uses its handler. Fibers of env's
// scheduler only.
class Cache {
 public:
  struct Options {
    // Each has a fiber, and a query that waits at a server.
    size_t entries_max = 1024;
    // Of all answers together: a few times what an agent has without them.
    size_t bytes_max = 64 << 20;
    // Of one answer. Who asks for more is answered by a server each time.
    size_t answer_max = 4 << 20;
    // The same for a service's health, uncompressed. Above `answer_max` it needs free room.
    size_t service_max = 24 << 20;
    // Until nobody is thought to ask again. Longer than any query waits, so that who waits is not
    // forgotten.
    Duration idle = 1h;
    // How long a background query waits, and so how long a server that has lost all others, but
    // not this agent, can hide it.
    Duration wait = 1min;
    // Between attempts, while servers fail or do not wait; doubles. About half of it is left to
    // chance.
    Duration pause_min = 20ms;
    Duration pause_max = 1s;
    // False: an entry that no server watches is dropped, as its token may have been revoked.
    bool serves_unwatched = true;
  };
  // Asks a server, for which it waits if there is none (ServerLink::Ask). OutOfRange for an answer
  // above `body_max`.
  using Ask = std::function<absl::StatusOr<http::Response>(const http::Request& request,
                                                           size_t body_max, Instant deadline)>;

  // `next` answers what the cache does not.
  Cache(const env::Env& env, Ask ask, http::Handler next, const Options& options);
  Cache(const env::Env& env, Ask ask, http::Handler next)
      : Cache(env, std::move(ask), std::move(next), Options()) {}
  // Suspends until the background queries have ended.
  ~Cache();
  Cache(const Cache&) = delete;
  Cache& operator=(const Cache&) = delete;

  // A GET with `?cached` of something that can be waited for (api::Reads::kBlocking). Waits without
  // a fiber.
  http::Response Handle(const http::Request& request);

  size_t size() const { return entries_.size(); }
  size_t bytes() const { return bytes_; }

 private:
  struct Entry;
  struct Visit;

  // InvalidArgument when the request makes no sense.
  absl::StatusOr<std::shared_ptr<Visit>> Begin(const http::Request& request);
  // A new one when there is none.
  std::shared_ptr<Entry> EntryFor(const http::Request& request);
  // Whether the answer that there is has been seen by the client.
  bool Waits(const Visit& visit) const;
  // May suspend.
  http::Response Answer(const http::Request& request, const Visit& visit);
  // Has `next_` answer.
  http::Response Pass(const http::Request& request, const std::shared_ptr<Visit>& visit);
  // How long ago the answer was certainly the latest; 0 while a server watches it.
  Duration AgeOf(const Entry& entry) const;

  // Until nobody has asked for it for long.
  void KeepFresh(Entry& entry);
  absl::StatusOr<http::Response> AskFor(const Entry& entry, bool subscribes);
  // The most JSON that the entry may hold of a service. Large services do not evict other entries,
  // or each other in turn.
  size_t RoomFor(const Entry& entry) const;
  // Moves the instances of a subscription's response into the entry; Store follows without a
  // suspension. Suspends. OutOfRange when they are too many, DataLoss when they are malformed.
  absl::Status TakeInstances(Entry& entry, http::Response& answer);
  // There was no answer that can be kept. False: nor will there be one, and who waits gets this.
  bool Fail(Entry& entry, absl::StatusOr<http::Response> answer);
  // Whether it is another answer than before.
  bool Store(Entry& entry, http::Response answer);
  // Its answer has changed. The least recently used go when it is too much.
  void Resize(Entry& entry);
  void Forget(Entry& entry);

  const env::Env env_;
  const Ask ask_;
  const http::Handler next_;
  const Options options_;
  env::Random random_;
  std::map<std::string, std::shared_ptr<Entry>> entries_;
  std::list<Entry*> used_;  // the least recently used first
  size_t bytes_ = 0;
  Holdings holdings_;  // by token and namespace
  fiber::Group fibers_;
};

}  // namespace konsul::forward

#endif  // KONSUL_NET_FORWARD_CACHE_H_
