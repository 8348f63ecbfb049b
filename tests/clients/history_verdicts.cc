// Reads history.jsonl on standard input and prints the verdict of sim/checkers/linearizability.h
// for each key as a JSON object, as porcupine/main.go does. Aborts on malformed input.
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <iostream>
#include <map>
#include <optional>
#include <string>

#include "sim/checkers/linearizability.h"

namespace konsul::checkers {
namespace {

Operation Parse(const boost::json::object& line) {
  static const std::map<std::string, OpKind> kinds = {{"read", OpKind::kRead},
                                                      {"put", OpKind::kPut},
                                                      {"cas", OpKind::kCas},
                                                      {"delete", OpKind::kDelete}};
  static const std::map<std::string, Outcome> outcomes = {{"ok", Outcome::kOk},
                                                          {"failed", Outcome::kFailed},
                                                          {"unknown", Outcome::kUnknown},
                                                          {"not-sent", Outcome::kNever}};
  const auto text = [&](const char* key) -> std::optional<std::string> {
    if (!line.contains(key) || line.at(key).is_null()) return std::nullopt;
    return std::string(line.at(key).as_string());
  };
  const auto number = [&](const char* key) {
    return line.contains(key) ? line.at(key).as_int64() : 0;
  };
  return {.client = static_cast<uint32_t>(number("client")),
          .kind = kinds.at(text("op").value()),
          .key = text("key").value(),
          .value = text("value"),
          .expected = text("expected"),
          .outcome = outcomes.at(text("outcome").value()),
          .invoked = Duration(number("invoked_ns")),
          .returned = Duration(number("returned_ns"))};
}

void PrintVerdicts() {
  std::map<std::string, History> keys;
  for (std::string line; std::getline(std::cin, line);) {
    const Operation op = Parse(boost::json::parse(line).as_object());
    keys[op.key].Invoke(op);
  }
  boost::json::object verdicts;
  for (const auto& [key, history] : keys) {
    Findings findings;
    const bool undecided = CheckLinearizability(history, findings) > 0;
    verdicts[key] = undecided ? "undecided" : (findings.empty() ? "yes" : "no");
  }
  std::cout << boost::json::serialize(verdicts) << "\n";
}

}  // namespace
}  // namespace konsul::checkers

int main() {
  std::ios::sync_with_stdio(false);
  konsul::checkers::PrintVerdicts();
}
