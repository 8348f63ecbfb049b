// Compares a response with what a reference model predicts (sim/workloads/episode.h).
//
// Lists must agree in length and order. Objects may have further members, unless marked by
// Exactly. A missing member counts as null, and null as an empty list, object or text.
#ifndef KONSUL_SIM_CHECKERS_JSON_MATCH_H_
#define KONSUL_SIM_CHECKERS_JSON_MATCH_H_

#include <boost/json/value.hpp>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul::checkers {

// The first place where they differ; empty if there is none.
std::string Difference(const boost::json::value& actual, const boost::json::value& expected);
// An expected object that allows no further members.
boost::json::value Exactly(boost::json::value object);

// The value at a JSON pointer; null if there is none.
const boost::json::value& At(const boost::json::value& document, const std::string& pointer);
// Empty if there is no text.
std::string TextAt(const boost::json::value& document, const std::string& pointer);
// For text that the simulator itself has written.
boost::json::value MustParse(absl::string_view text);

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_JSON_MATCH_H_
