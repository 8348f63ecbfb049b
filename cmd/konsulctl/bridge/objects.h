// Mirrors Consul's ACL objects, prepared queries and config entries in Konsul
// (docs/internals/migration.md#objects). It changes only objects that Consul has or had.
//
// It belongs to one fiber, and has connections of its own. Its calls and its destructor suspend.
// Errors are ready to print.
#ifndef KONSUL_CMD_KONSULCTL_BRIDGE_OBJECTS_H_
#define KONSUL_CMD_KONSULCTL_BRIDGE_OBJECTS_H_

#include <boost/json/object.hpp>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/bridge/side.h"
#include "cmd/konsulctl/migrate.h"
#include "core/fiber/scheduler.h"

namespace konsul::ctl::bridge {

class Objects {
 public:
  // Is told of each change, with "create", "update" or "delete" and the object's path.
  using Wrote = std::function<void(const char* action, const std::string& path)>;

  Objects(const Api& consul, const Api& konsul, Wrote wrote);

  // Whether a round is due. Waits for that until `deadline`.
  bool Await(Instant deadline);
  // Makes Konsul's objects equal to Consul's, and publishes `report(phase)` if it has changed.
  absl::Status Round(const std::function<boost::json::object(absl::string_view phase)>& report);
  const Refused& refused() const { return refused_; }  // in the last round

 private:
  struct Object {
    std::string path;  // for Konsul; in lower case, it is the name of the mark
    std::string version;
    boost::json::object listed;
    const AclKind* kind = nullptr;
  };

  void Watch(Api& api, const std::string& path);
  // Each object comes after those that it may refer to.
  absl::StatusOr<std::vector<Object>> List(bool owns_global, Refused& refused);
  absl::Status MirrorAll(bool owns_global);
  // Both return OK after they have entered the object in `refused`.
  absl::Status Delete(const std::string& path, Refused& refused);
  absl::Status Store(const Object& object, bool is_new, Refused& refused);

  const std::unique_ptr<Api> consul_api_, konsul_api_;
  Side consul_, konsul_;
  const Wrote wrote_;
  Refused refused_;
  // What differed in the last round, and is tried again only when that changes, or at `retry_`.
  std::string differences_;
  Instant retry_ = Instant::Past(), due_ = Instant::Past();
  std::set<std::string> absent_;  // lists that this version of Consul lacks
  Instant absent_expire_ = Instant::Past();
  fiber::WaitList changed_;
  fiber::Group watches_;
};

}  // namespace konsul::ctl::bridge

#endif  // KONSUL_CMD_KONSULCTL_BRIDGE_OBJECTS_H_
