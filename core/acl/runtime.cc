#include "core/acl/runtime.h"

#include <utility>

#include "core/acl/enrollment.h"
#include "core/api/federation.h"
#include "core/base/status.h"

namespace konsul::acl {

Runtime::Runtime(api::Node& node, Options options_in, std::unique_ptr<Resolver> resolver_in)
    : options(std::move(options_in)),
      resolver(std::move(resolver_in)),
      node_(node),
      setting_(node.env.scheduler) {
  node.acl = this;
  node.access = resolver.get();
}

void Runtime::Start(fiber::Group& fibers) {
  if (options.signs_agents) fibers.Spawn("agent-ca", [this] { FollowAuthority(node_); });
  if (resolver == nullptr) return;
  fibers.Spawn("acl-resolver", [this] { resolver->Run(); });
  fibers.Spawn("acl-maintenance", [this] { Maintain(node_); });
}

bool IsPrimary(const api::Node& node) {
  return node.replication == nullptr || node.replication->OwnsAcls();
}

absl::StatusOr<std::string> ReadSmallFile(env::Disk& disk, absl::string_view name) {
  const absl::StatusOr<std::unique_ptr<env::File>> file = disk.Open(name, env::OpenMode::kRead);
  if (absl::IsNotFound(file.status())) return "";
  KONSUL_RETURN_IF_ERROR(file.status());
  std::string text(64 << 10, '\0');
  KONSUL_ASSIGN_OR_RETURN(const size_t size, (*file)->ReadAt(0, absl::MakeSpan(text)));
  text.resize(size);
  return text;
}

}  // namespace konsul::acl
