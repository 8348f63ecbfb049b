// Denies traffic when a proxy rejects an update that restricts access, because Envoy would keep
// serving it under the previous rules (docs/reference/xds.md#rejected-updates). One for each
// stream. It does no I/O and never suspends.
#ifndef KONSUL_CORE_MESH_XDS_GUARD_H_
#define KONSUL_CORE_MESH_XDS_GUARD_H_

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/mesh/xds/peer.h"
#include "core/mesh/xds/resources.h"

namespace konsul::xds {

class Guard {
 public:
  // A rejected resource is offered again this often, because its cause may be a missing file.
  static constexpr Duration kRetry = 30s;

  // Returns `wanted`, with a replacement for each resource that must not keep its previous version.
  // The result is valid until the next call. Lowers `next` to the time of the next retry.
  // `is_ingress`: each route and listener admits clients from outside the mesh.
  const Resources& Review(const Peer& peer, const Resources& wanted, bool is_ingress, Instant now,
                          Instant& next);
  // Why a resource of this type is replaced; empty if none is.
  std::string ErrorOf(Type type) const;
  // What is denied, as a sentence; empty if nothing is.
  std::string Denied() const;

 private:
  struct Case {
    uint64_t version = 0, nonce = 0;  // of the rejected resource, and its response
    std::string error;
    bool denies = false;                          // otherwise the previous version may stay
    std::shared_ptr<const Resource> replacement;  // null: the resource is removed
    Instant retry = Instant::Past();

    bool IsReplaced() const { return denies || replacement != nullptr; }
  };
  // A secret whose files the proxy could not read.
  struct Unread {
    uint64_t version = 0;  // of the wanted resource
    bool is_odd_attempt = false;
    std::shared_ptr<const Resource> replacement;
    Instant retry;
  };

  void Update(Type type, const Peer& peer, const ResourceMap& wanted, bool is_ingress, Instant now);
  void RetryFiles(const Peer& peer, const ResourceMap& wanted, Instant now, Instant& next);

  ByType<std::map<std::string, Case>> cases_;
  std::map<std::string, Unread> unread_;
  Resources replaced_;
};

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_GUARD_H_
