// Sends the requests that Consul owns to its servers, and makes sure that no response contradicts a
// cut-over (docs/internals/migration.md#requests).
//
// A runtime of a server's root node. Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_MIGRATION_RELAY_H_
#define KONSUL_CORE_MIGRATION_RELAY_H_

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/api/parameters.h"
#include "core/api/relay.h"
#include "core/fiber/scheduler.h"
#include "core/migration/claims.h"
#include "core/migration/link.h"
#include "core/migration/records.h"
#include "core/state/watch_index.h"

namespace konsul::migration {

class Relay final : public api::Relay {
 public:
  Relay(api::Node& node, LinkFactory links);
  ~Relay() override { node_.runtimes.At<api::Relay>() = nullptr; }

  std::optional<api::Answer> Serve(const api::Endpoint& endpoint, api::Call& call) override;
  // Fails unless this server reaches each of these. Suspends.
  absl::Status Probe(const Upstream& consul) const;

  void AppendMetrics(std::vector<api::Reading>& readings) override;
  void Stop() override;

 private:
  struct Watch;
  struct Waiting;
  using Served = std::optional<api::Answer>;

  void Load();
  void Identify(api::Call& call);
  void AwaitToken(const api::Call& call);
  Served Forward(const api::Endpoint& endpoint, api::Call& call);
  Served Read(const api::Call& call, const Claim& claim, const api::ReadParameters& read);
  // The response of a blocking query, or the request's place to wait.
  api::Answer ReadOrWait(const api::Call& call, const Claim& claim,
                         const api::ReadParameters& read);
  http::Response Park(std::shared_ptr<Waiting> waiting, const api::ReadParameters& read);
  void StartWatch(Waiting& waiting, http::Request request, uint64_t index);
  Served Write(const Claim& claim);
  api::Answer Send(const http::Request& request, Link::Repeat repeat);
  // OK if this write is in Consul for any cut-over to find.
  absl::Status Settle(const Claim& claim, bool wants_mirror, uint64_t started);
  absl::Status AwaitMirror(uint64_t index, Duration timeout);
  absl::Status AwaitEndOfHold();

  api::Node& node_;
  const LinkFactory links_;
  Migration migration_;         // as this server has applied it
  std::shared_ptr<Link> link_;  // null without a migration
  uint64_t responses_ = 0, failures_ = 0;
  size_t waiting_ = 0;               // blocking queries
  fiber::WaitList changed_, ended_;  // the latter, when Consul no longer owns the keys
  const state::WatchIndex::Following following_;
  fiber::Group watches_;
};

}  // namespace konsul::migration

#endif  // KONSUL_CORE_MIGRATION_RELAY_H_
