// Blocking queries that proxies share (docs/internals/proxy-state.md). Only the destructor of
// Watches and Close suspend.
#ifndef KONSUL_CORE_MESH_PROXYCFG_WATCH_H_
#define KONSUL_CORE_MESH_PROXYCFG_WATCH_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/client/follower.h"
#include "core/env/env.h"
#include "core/fiber/continuation.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/mesh/proxycfg/content.h"

namespace konsul::proxycfg {

// Each lane has its own share of fibers, so that requests that hang in one do not delay the others.
enum class Lane { kAgent, kCertificates, kIntentions, kCatalog, kRemote, kCount };

struct Source {
  std::string target;  // path and query, encoded
  Format format = Format::kJson;
  Lane lane = Lane::kCatalog;
};

class Watches;

// Follows one source with one token.
class Watch : public std::enable_shared_from_this<Watch> {
 public:
  class User {
   public:
    // `endpoints`: one list of instances has replaced another, and nothing else has changed. Must
    // not call into any watch.
    virtual void OnChange(bool endpoints) = 0;

   protected:
    ~User() = default;
  };

  Watch(Watches& owner, std::string key, const Source& source, absl::string_view token);
  ~Watch();
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  // The last response. Null before the first, and while the token is refused.
  const std::shared_ptr<const Content>& content() const { return content_; }
  // Of the last request. PermissionDenied for 403, NotFound for 404.
  const absl::Status& error() const { return error_; }
  // There is no content, but it is worth waiting for.
  bool pending() const { return content_ == nullptr && !overdue_; }
  bool remote() const { return lane_ == Lane::kRemote; }
  uint64_t id() const { return id_; }
  // The request and why it fails or has no response; empty while all is well.
  std::string Problem() const;

  // Users are notified in the order of their numbers. Joining twice is the same as once.
  void Join(uint64_t number, User& user);
  // With `linger`, the watch goes on for a while after its last user has left.
  void Leave(uint64_t number, bool linger);
  // Whether the content was requested after that of `other` arrived. If not, requests it again and
  // notifies the user.
  bool Confirm(const Watch& other, uint64_t number);

 private:
  friend class Watches;

  // Runs Step once `wakes` is woken, the deadline has come or the watch is interrupted.
  void Schedule(Instant deadline, std::unique_ptr<fiber::Continuation> wakes = nullptr);
  void Step();
  void Prepare();
  // Both return the minimum pause before the next request.
  Duration Take(http::Response response);
  Duration Fail(absl::Status error, bool outage);
  void Notify(bool endpoints);
  void Interrupt();
  void Stop();

  Watches& owner_;
  const std::string key_;
  const uint64_t id_;
  const Format format_;
  const Lane lane_;
  std::map<uint64_t, User*> users_;
  std::map<uint64_t, User*> confirming_;
  Instant lingers_until_ = Instant::Never();

  std::shared_ptr<const Content> content_;
  absl::Status error_;
  bool overdue_ = false;
  int failures_ = 0;  // in a row
  // On the logical clock of Watches: when the current request was made, when the last successful
  // one was made, and when the content changed.
  uint64_t asked_ = 0, confirmed_ = 0, changed_ = 0;

  http::Request request_;
  size_t parameters_ = 0;  // of the source; those for blocking follow
  client::Follower follower_;
  fiber::WaitList interrupted_;
  fiber::Fiber* fiber_ = nullptr;  // that is in the handler
  bool restart_ = false;
  bool stopped_ = false;
};

// Outlives its watches, which users must release first.
class Watches {
 public:
  Watches(const env::Env& env, http::Handler ask, bool in_process);
  ~Watches() { Close(); }
  Watches(const Watches&) = delete;
  Watches& operator=(const Watches&) = delete;

  // Starts it if necessary. The caller joins it.
  std::shared_ptr<Watch> Find(const Source& source, absl::string_view token);
  void Close();

  size_t size() const { return all_.size(); }
  size_t failing() const;
  Logger& logger() const { return env_.logger; }

 private:
  friend class Watch;

  const env::Env env_;
  const http::Handler ask_;
  const bool in_process_;
  uint64_t clock_ = 0;  // logical
  Contents contents_;
  std::map<absl::string_view, std::shared_ptr<Watch>> all_;  // by key
  std::array<std::unique_ptr<fiber::Group>, static_cast<size_t>(Lane::kCount)> lanes_;
  fiber::Group timers_;
};

}  // namespace konsul::proxycfg

#endif  // KONSUL_CORE_MESH_PROXYCFG_WATCH_H_
