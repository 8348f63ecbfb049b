#include "core/catalog/feature.h"

#include "core/api/runtimes.h"
#include "core/catalog/registrar.h"
#include "core/catalog/secondary_index.h"
#include "core/catalog/views.h"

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

void AddRuntimes(api::Runtimes& runtimes) {
  runtimes.Add<SecondaryIndex>(runtimes.watches());
  runtimes.Add<Views>();
}

}  // namespace konsul::catalog
