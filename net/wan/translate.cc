#include "net/wan/translate.h"

#include <boost/json/serialize.hpp>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "core/api/federation.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/record/list_reader.h"

namespace konsul::wan {
namespace {

bool ListsNodes(const http::Request& request) {
  static constexpr absl::string_view kPaths[] = {
      "/v1/catalog/node",    "/v1/catalog/service/", "/v1/catalog/connect/", "/v1/health/service/",
      "/v1/health/connect/", "/v1/health/ingress/",  "/v1/health/kind/"};
  if (request.method != "GET") return false;
  if (absl::StartsWith(request.path, "/v1/query/")) return absl::EndsWith(request.path, "/execute");
  return request.HasQuery("dc") && absl::c_any_of(kPaths, [&](absl::string_view each) {
           return absl::StartsWith(request.path, each);
         });
}

void Translate(boost::json::value& value) {
  boost::json::object* object = value.if_object();
  if (object == nullptr) return;
  for (auto& member : *object) {
    if (member.key() != "Proxy") Translate(member.value());
  }
  for (const std::string prefix : {"", "Service"}) {
    const auto* found =
        record::JsonView(*object, prefix + "TaggedAddresses").Object().if_contains("wan");
    if (found == nullptr) continue;
    // A node's is a text; a service's has a port too.
    const boost::json::object wan =
        found->is_object() ? found->get_object() : boost::json::object{{"Address", *found}};
    for (const auto& [name, each] : wan) {
      if (each != "" && each != 0) (*object)[prefix + std::string(name)] = each;
    }
  }
}

absl::StatusOr<std::string> Translate(absl::string_view json) {
  KONSUL_ASSIGN_OR_RETURN(boost::json::value value, record::ParseJson(json));
  Translate(value);
  return boost::json::serialize(value);
}

// Element by element, so that a long list does not hold up the thread. A response has one list at
// most: itself, or a member.
absl::Status TranslateBody(const env::Env& env, http::Response& response) {
  using Step = http::BodyStream::Step;
  record::ListReader reader;
  std::string elements;
  const auto take = [&](absl::string_view element) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const std::string translated, Translate(element));
    absl::StrAppend(&elements, elements.empty() ? "" : ",", translated);
    return env.scheduler.YieldInBackground();
  };
  const std::shared_ptr<http::BodyStream> stream = std::move(response.stream);
  if (stream != nullptr) stream->answer_now = true;
  for (Step step = stream == nullptr ? Step::kEnd : Step::kMore;;) {
    KONSUL_RETURN_IF_ERROR(reader.Read(std::exchange(response.body, {}), take));
    if (elements.size() + reader.size() > kTranslatedBytesMax)
      return absl::OutOfRangeError(
          "the response is too long for translate_wan_addrs: narrow it with ?filter");
    if (step != Step::kMore) break;
    KONSUL_ASSIGN_OR_RETURN(step, stream->Next(response.body));
  }
  KONSUL_ASSIGN_OR_RETURN(response.body, Translate(reader.rest()));
  // Quotes within texts are escaped, so these can only be the list itself.
  const size_t list = response.body == "[]" ? 0
                                            : std::min(response.body.find(R"("Nodes":[])"),
                                                       response.body.find(R"("Services":[])"));
  if (list != std::string::npos) response.body.insert(response.body.find(']', list), elements);
  return absl::OkStatus();
}

}  // namespace

http::Response Translated(const env::Env& env, const std::string& own, const http::Request& request,
                          const http::Handler& next) {
  const bool lists = ListsNodes(request);
  http::Request plain;
  if (lists) (plain = request).headers.Remove("Accept-Encoding");
  http::Response response = next(lists ? plain : request);
  if (response.parked != nullptr) return response;
  response.headers.Set("X-Consul-Translate-Addresses", "true");
  const absl::string_view datacenter =
      response.headers.Get(api::kDatacenterHeader).value_or(request.Query("dc").value_or(""));
  if (!lists || response.status != 200 || datacenter.empty() ||
      absl::EqualsIgnoreCase(datacenter, own))
    return response;
  const absl::Status status = TranslateBody(env, response);
  return status.ok() ? std::move(response) : api::ErrorReply(status);
}

}  // namespace konsul::wan
