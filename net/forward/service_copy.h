// A client agent's copy of one /v1/health/service response, kept current by a subscription
// (core/client). It holds each instance as the server's JSON, so the list that it joins from
// them equals the server's byte for byte.
#ifndef KONSUL_NET_FORWARD_SERVICE_COPY_H_
#define KONSUL_NET_FORWARD_SERVICE_COPY_H_

#include <cstddef>
#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/client/journal.h"
#include "core/client/view.h"
#include "core/env/env.h"
#include "core/http/message.h"

namespace konsul::forward {

// Owned by a cache entry. Fibers of one scheduler.
class ServiceCopy final : public subscription::View<std::string> {
 public:
  // As View::Apply; leaves `response` with the headers of a plain response and without a body.
  absl::Status Update(const env::Env& env, http::Response& response, size_t bytes_max);

  // Completes such a response for a subscriber on this agent. Never suspends.
  void WriteChanges(absl::string_view since, http::Response& response) const;
  // Completes it as the plain list, which is joined and compressed once for each version. `gzip`
  // is the same in all calls. Suspends while compressing, after which this copy may be gone.
  // Cancelled.
  absl::Status WriteList(const env::Env& env, bool gzip, http::Response& response);

  // Of the instances' JSON.
  size_t json_bytes() const { return json_bytes_; }
  // Approximate memory use.
  size_t bytes() const;

  void Put(std::string key, std::string json) override;
  void Remove(const std::string& key) override;

 private:
  struct List;

  std::map<std::string, std::string> instances_;
  size_t json_bytes_ = 0;
  size_t key_bytes_ = 0;
  subscription::Journal journal_;
  std::shared_ptr<List> list_;  // null until a client requests this version
};

}  // namespace konsul::forward

#endif  // KONSUL_NET_FORWARD_SERVICE_COPY_H_
