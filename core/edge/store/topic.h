// MQTT topic names and filters (MQTT 5, section 4.7). Pure.
#ifndef KONSUL_CORE_EDGE_STORE_TOPIC_H_
#define KONSUL_CORE_EDGE_STORE_TOPIC_H_

#include "absl/strings/string_view.h"

namespace konsul::edge {

inline constexpr size_t kFilterBytesMax = 1024;

// Well-formed UTF-8 without U+0000.
bool IsMqttText(absl::string_view text);
bool IsTopic(absl::string_view text);
bool IsFilter(absl::string_view text);
// Whether `filter` matches a topic, or all that another filter matches.
bool Covers(absl::string_view filter, absl::string_view other);
// What all topics that match the filter begin with.
absl::string_view LiteralPrefix(absl::string_view filter);

}  // namespace konsul::edge

#endif  // KONSUL_CORE_EDGE_STORE_TOPIC_H_
