// What the web UI's endpoints need from the process. The api::AgentProcess of a real agent
// implements it too; that of the simulator does not. Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_CLUSTER_UI_HOST_H_
#define KONSUL_CORE_CLUSTER_UI_HOST_H_

#include "core/http/message.h"
#include "core/record/field.h"

namespace konsul::cluster {

class UiHost {
 public:
  virtual ~UiHost() = default;

  // Valid until the next reload.
  virtual const record::Texts& dashboard_url_templates() const = 0;
  virtual bool has_chaos_results() const = 0;
  // Serves /v1/chaos/runs and /v1/chaos/runs/ID if has_chaos_results(). Suspends.
  virtual http::Response ChaosResults(const http::Request& request) = 0;
};

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_UI_HOST_H_
