#include "net/mqtt/sessions.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "core/edge/store/topic.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::mqtt {
namespace {

std::string PickPath(const std::vector<std::string>& levels, bool (*is_valid)(absl::string_view)) {
  std::vector<std::string> picked(*rc::gen::inRange(1, 5));
  for (std::string& level : picked) level = *rc::gen::elementOf(levels);
  const std::string path = absl::StrJoin(picked, "/");
  return is_valid(path) ? path : "a";
}

RC_GTEST_PROP(Sessions, MatchAgreesWithCovers, ()) {
  http::MemoryWorld world;
  journal::Journal journal(world.env, 1 << 20);
  Sessions sessions(world.clock, journal);
  Session& session = sessions.Create("/client", false);
  for (int step = 0; step < 50; ++step) {
    // "!" sorts before "/" and the wildcards.
    std::string changed = PickPath({"", "a", "a!", "$a", "+", "+", "#"}, edge::IsFilter);
    if (*rc::gen::arbitrary<bool>()) changed.insert(0, "$share/g/");
    if (!sessions.Unsubscribe(session, changed)) sessions.Subscribe(session, changed, {});

    const std::string topic = PickPath({"", "a", "a!", "$a"}, edge::IsTopic);
    std::multiset<std::string> matched, covering;
    sessions.Match(topic, [&](const std::string& filter, const auto&) { matched.insert(filter); });
    for (const auto& [filter, subscription] : session.subscriptions) {
      if (!edge::Covers(PlainFilter(filter), topic)) continue;
      covering.insert(filter);
      RC_ASSERT(absl::StartsWith(topic, edge::LiteralPrefix(PlainFilter(filter))));
    }
    RC_ASSERT(matched == covering);
  }
}

}  // namespace
}  // namespace konsul::mqtt
