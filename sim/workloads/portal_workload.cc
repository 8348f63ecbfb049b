// A model client (episode.h) of the portal. In a namespace of its own, a service's owner follows
// its catalog entry and then its metadata. The namespace is deleted after its time, and not before.
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/record/json_view.h"
#include "core/record/text.h"
#include "sim/workloads/episode.h"

namespace konsul::workloads {
namespace {

void CheckOwners(Episode& episode, const std::string& space) {
  const std::string in = "?ns=" + space, node = space + "-node";
  std::optional<std::string> of_entry, of_meta;
  for (int step = 0; step < 8 && episode.alive(); ++step) {
    const bool entry = episode.OneIn(2);
    std::optional<std::string>& owner = entry ? of_entry : of_meta;
    owner = owner && episode.OneIn(2) ? std::nullopt : std::optional(episode.Any({"", "a", "b"}));
    if (entry && owner) {
      episode.Put("/v1/config" + in,
                  Make(R"({"Kind":"catalog-entry","Name":"s","Owner":"$0"})", *owner));
    } else if (entry) {
      episode.Write("DELETE", "/v1/config/catalog-entry/s" + in);
    } else if (owner) {
      episode.Put("/v1/catalog/register" + in, Make(R"({"Node":"$0","Address":"192.0.2.1",
        "Service":{"Service":"s","Meta":{"owner":"$1"}}})",
                                                    node, *owner));
    } else {
      episode.Put("/v1/catalog/deregister" + in, Make(R"({"Node":"$0","ServiceID":"s"})", node));
    }
    const std::string shown = of_entry.value_or("").empty() ? of_meta.value_or("") : *of_entry;
    const Reply list = episode.Get(absl::StrCat("/v1/portal/services", in, "&consistent"));
    episode.Expect(At(list.json, "/Items"),
                   of_entry || of_meta
                       ? Make(R"([{"Owner":"$0","Instances":$1}])", shown, of_meta ? 1 : 0)
                       : Json(JsonList()));
    episode.Require((TextAt(list.json, "/Items/0/Failed/0/Rule") == "owner") ==
                        ((of_entry || of_meta) && shown.empty()),
                    "the scorecard contradicts the owner");
  }
  episode.Put("/v1/catalog/deregister", Make(R"({"Node":"$0"})", node));
}

void RunPortal(Episode& episode, const std::string&) {
  const std::string space = episode.Name("preview", 0), path = "/v1/namespace/" + space;
  const auto lasting = [&](Duration time) {
    return Make(R"({"Name":"$0","Meta":{"konsul.io/expires":"$1"}})", space,
                record::FormatRfc3339({episode.env().clock.WallNow().ns + time.count()}));
  };
  episode.Put("/v1/namespace", lasting(24h));
  CheckOwners(episode, space);
  episode.Sleep(episode.calm() ? 11s : 1s);
  episode.Put(path, lasting(-24h));
  if (!episode.calm()) return;
  episode.Await(30s, [&] { return Json(episode.Get(path + "?consistent", {0}).status); }, 404);
  // Those of interrupted episodes would keep their fibers for a day.
  const Reply spaces = episode.Get("/v1/namespaces");
  for (const record::JsonView each : record::JsonView(spaces.json).List()) {
    if (each["Meta"]["konsul.io/expires"])
      episode.Write("DELETE", "/v1/namespace/" + each["Name"].Text());
  }
}

constexpr Model kPortalModel = {"portalModel", "portal-model", &RunPortal};

}  // namespace

WorkloadType PortalModel() { return ModelType<kPortalModel>(); }

}  // namespace konsul::workloads
