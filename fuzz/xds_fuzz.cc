// xDS: the protobuf converter in both directions, the values of headers, and a client's gRPC
// messages through the protocol.
#include <boost/json.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/strings/string_view.h"
#include "core/base/check.h"
#include "core/base/time.h"
#include "core/mesh/defaults/header_value.h"
#include "core/mesh/xds/messages.h"
#include "core/mesh/xds/peer.h"
#include "core/mesh/xds/protobuf.h"
#include "core/mesh/xds/resources.h"
#include "core/mesh/xds/types.h"
#include "net/grpc/framing.h"

namespace konsul::xds {
namespace {

// What is left of a header's value needs no more escaping.
void Escape(const std::string& input) {
  constexpr auto kAuthor = central::Author::kUpstream;
  const std::string format = central::ReadHeaderValue(input, kAuthor).format;
  const central::HeaderValue again = central::ReadHeaderValue(format, kAuthor);
  KONSUL_CHECK(again.format == format && again.problem.empty());
}

void Convert(absl::string_view type, const std::string& input) {
  Escape(input);
  Decode(type, input).IgnoreError();
  boost::json::error_code error;
  const boost::json::value json = boost::json::parse(input, error);
  if (error) return;
  if (const auto bytes = Encode(type, json); bytes.ok()) KONSUL_CHECK(Decode(type, *bytes).ok());
}

// Between requests, time passes and resources change.
void Converse(Protocol protocol, std::string input) {
  const std::string type = protocol == Protocol::kDelta
                               ? "envoy.service.discovery.v3.DeltaDiscoveryResponse"
                               : "envoy.service.discovery.v3.DiscoveryResponse";
  Peer peer(protocol, 0);
  Resources resources;
  Instant now;
  while (const auto bytes = grpc::TakeMessage(input, 4096).value_or(std::nullopt)) {
    const size_t size = bytes->size();
    ResourceMap& changed = resources[kTypes[size % kTypes.size()]];
    const std::string name(1, static_cast<char>('a' + size % 3));
    changed[name] = std::make_shared<Resource>(Resource{"", size + 2, {name}});
    if (size % 7 == 0) changed.erase(name);
    now = now + static_cast<int>(size % 4) * 1s;
    const auto request = ParseRequest(protocol, *bytes);
    if (request.ok() && !peer.Handle(*request, now).ok()) return;
    const Instant next = peer.Push(resources, now, [&](const Response& response) {
      KONSUL_CHECK(Decode(type, Serialize(protocol, response)).ok());
    });
    KONSUL_CHECK(next > now);
  }
}

}  // namespace
}  // namespace konsul::xds

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace xds = konsul::xds;
  const std::string input(data, data + size);
  for (const xds::Type type : xds::kTypes) xds::Convert(xds::MessageOf(type), input);
  xds::Converse(xds::Protocol::kDelta, input);
  xds::Converse(xds::Protocol::kStateOfTheWorld, input);
  return 0;
}
