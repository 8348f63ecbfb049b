// What the catalog says of a name, kept in memory for as long as it is true.
//
// The catalog is asked by the HTTP API, of a server or of an agent: so both answer DNS alike.
// Behind each name that was found stays a blocking query (docs/reference/api/blocking.md) that
// nobody waits for; when something has changed, the name is looked up anew by the next who asks.
// For a service or prepared query, that lookup fetches only the instances that changed
// (core/client).
// What was not found is not kept, so that names that somebody makes up take the place of no others.
#ifndef KONSUL_CORE_DNS_DIRECTORY_H_
#define KONSUL_CORE_DNS_DIRECTORY_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>

#include "absl/container/flat_hash_map.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/holdings.h"
#include "core/base/time.h"
#include "core/dns/options.h"
#include "core/dns/places.h"
#include "core/env/env.h"
#include "core/env/random.h"
#include "core/fiber/mutex.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"

namespace konsul::dns {

// Owned by the composition root. Fibers of env's scheduler only.
class Directory {
 public:
  using Options = DirectoryOptions;

  // `ask` is the API of this node.
  Directory(const env::Env& env, http::Handler ask, const Options& options);
  // Suspends until all lookups have ended.
  ~Directory();
  Directory(const Directory&) = delete;
  Directory& operator=(const Directory&) = delete;

  // Null when there is none. At once when it is known; otherwise suspends, unless `deadline` is
  // Instant::Past(): Aborted then. Other errors say that nobody could tell. `datacenter`: empty for
  // this one. `name_space`: empty for the default one; a missing or forbidden one has no names.
  // `detail`: the client address that a prepared query sorts by, or the name of a service's port.
  absl::StatusOr<std::shared_ptr<const Places>> Find(Kind kind, absl::string_view name,
                                                     Instant deadline,
                                                     absl::string_view datacenter = "",
                                                     absl::string_view name_space = "",
                                                     absl::string_view detail = "");

  size_t names() const { return entries_.size(); }
  size_t bytes() const { return bytes_; }

 private:
  struct Entry;
  struct Lookup;

  bool IsFresh(const Entry& entry) const;
  void Run(Lookup& lookup);
  // Asks, and keeps what was found.
  absl::StatusOr<std::shared_ptr<const Places>> LookUp(const std::string& key);
  // Suspends while the request is parked.
  absl::StatusOr<http::Response> Ask(const http::Request& request);
  // Applies a delta to `places`, which may be null; any other response makes new places.
  absl::StatusOr<std::shared_ptr<Places>> Read(absl::string_view key, http::Response answer,
                                               std::shared_ptr<Places> places);
  void Keep(const std::string& key, std::unique_ptr<Entry> entry);
  void Forget(const std::string& key);
  // Both limits in one measure.
  size_t WeightOf(const Entry& entry) const;

  const env::Env env_;
  const http::Handler ask_;
  const Options options_;
  env::Random random_;
  absl::flat_hash_map<std::string, std::unique_ptr<Entry>> entries_;  // by KeyOf
  // The next to be forgotten first; one that was asked for meanwhile is spared once.
  std::list<Entry*> queue_;
  size_t bytes_ = 0;
  Holdings holdings_;                                                    // by namespace
  std::map<std::string, std::shared_ptr<Lookup>, std::less<>> lookups_;  // under way
  Holdings running_;  // those of `lookups_` that were admitted, by namespace
  fiber::Group fibers_;
};

}  // namespace konsul::dns

#endif  // KONSUL_CORE_DNS_DIRECTORY_H_
