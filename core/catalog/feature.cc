#include "core/catalog/feature.h"

#include "core/catalog/registrar.h"

namespace konsul::catalog {

void RunRegistrar(const api::TaskContext& context) {
  api::Node& node = context.node;
  const env::Env& env = node.env;
  Registrar registrar({env.clock, env.scheduler, env.logger, node.consensus, node.cluster,
                       node.store, context.watches},
                      node.options.datacenter, node.options.version);
  if (node.pool != nullptr) registrar.Follow(*node.pool, context.reconnect_timeout);
  registrar.Run();
}

}  // namespace konsul::catalog
