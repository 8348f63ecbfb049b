// A packet on the DNS port. What is answered can be read to its end, keeps to the size that the
// client takes, and says by UDP nothing that it does not say by TCP.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/dns/zone.h"
#include "tests/support/core/dns/show.h"
#include "tests/support/net/http/memory_stream.h"

namespace {

using namespace konsul;  // NOLINT: 5s

// Every service has these instances, every node is the first one.
constexpr char kInstances[] = R"([
  {"Node": {"Node": "n1", "Address": "10.0.0.1", "Meta": {"rack": "a"}},
   "Service": {"Service": "web", "Port": 80, "Tags": ["v1"]}, "Checks": []},
  {"Node": {"Node": "n.2", "Address": "2001:db8::2"},
   "Service": {"Service": "web", "Port": 81, "Tags": ["v1", "v2"]}, "Checks": []},
  {"Node": {"Node": "n3", "Address": "10.0.0.3"},
   "Service": {"Service": "web", "Address": "10.9.0.3"}, "Checks": []}])";
constexpr char kNode[] =
    R"({"Node": {"Node": "n1", "Address": "10.0.0.1", "Meta": {"rack": "a"}}})";

http::Response Answer(const http::Request& request) {
  KONSUL_CHECK(request.Query("ns") != "*");
  if (absl::StartsWith(request.path, "/v1/catalog/node-")) return http::Response::Json(200, kNode);
  if (request.path == "/v1/catalog/nodes") return http::Response::Json(200, "[]");
  if (request.path == "/v1/catalog/services") return http::Response::Json(200, R"({"web": []})");
  return http::Response::Json(200, kInstances);
}

struct World : http::MemoryWorld {
  World() {
    dns::Options options;
    options.directory.allow_stale = false;
    options.udp_answer_limit = 2;
    zone.emplace(env, options, Answer);
  }
  std::string Ask(const dns::Query& query, dns::Transport transport) {
    std::string answer;
    OnFiber([&] { answer = zone->Answer(query, transport, env.After(1s)).value(); });
    return answer;
  }
  std::optional<dns::Zone> zone;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static auto* const world = new World;
  const absl::string_view packet(reinterpret_cast<const char*>(data), size);
  const auto query = dns::ReadQuery(packet);
  if (!query) return 0;
  const std::string udp = world->Ask(*query, dns::Transport::kUdp);
  const std::string tcp = world->Ask(*query, dns::Transport::kTcp);
  KONSUL_CHECK(dns::Shortened(*query, size).size() <= size);
  KONSUL_CHECK(udp.size() <= (query->edns ? dns::kUdpMax : dns::kPlainUdpMax));
  const std::string text = dns::Show(udp);
  KONSUL_CHECK(text != "MALFORMED\n");
  const std::set<std::string> all = absl::StrSplit(dns::Show(tcp), '\n');
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    KONSUL_CHECK(absl::StartsWith(line, "NOERROR") || all.contains(std::string(line)), line);
  }
  return 0;
}
