#include "chaos/strength.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "chaos/describe.h"
#include "chaos/patch.h"
#include "chaos/values.h"
#include "core/base/status.h"

namespace konsul::chaos {
namespace {

absl::StatusOr<uint64_t> ParseOne(Unit unit, absl::string_view text) {
  switch (unit) {
    case Unit::kDuration: {
      KONSUL_ASSIGN_OR_RETURN(const Duration value, ParseDuration(text));
      if (value < Duration::zero()) break;
      return static_cast<uint64_t>(value.count());
    }
    case Unit::kPercent:
    case Unit::kWholePercent:
      return ParsePercent(text);
    case Unit::kRate:
      return ParseBandwidth(text);
    case Unit::kPpm: {
      uint64_t value = 0;
      if (absl::SimpleAtoi(text, &value) && value <= 500'000) return value;
      break;
    }
  }
  return absl::InvalidArgumentError(absl::StrCat("\"", text, "\" is no strength"));
}

std::string FormatOne(Unit unit, uint64_t value) {
  switch (unit) {
    case Unit::kDuration:
      return FormatDuration(Duration(static_cast<int64_t>(value)));
    case Unit::kPercent:
    case Unit::kWholePercent:
      return FormatPercent(value);
    case Unit::kRate:
      return FormatBandwidth(value);
    case Unit::kPpm:
      return absl::StrCat(value);
  }
  return "";
}

}  // namespace

std::vector<std::pair<std::string, Unit>> NumbersOf(const Fault& fault) {
  Fault copy = fault;
  MapPatch look;
  DescribeBody(look, look, copy);
  std::vector<std::pair<std::string, Unit>> numbers = look.numbers();
  // A cut that does not flap has no period to draw.
  const auto* network = std::get_if<NetworkChaos>(&fault.body);
  if (network != nullptr && network->flap == Duration::zero()) {
    std::erase_if(numbers, [](const auto& number) { return number.first == "flap"; });
  }
  const auto* pod = std::get_if<PodChaos>(&fault.body);
  if (pod != nullptr && pod->rollback == Duration::zero()) {
    std::erase_if(numbers, [](const auto& number) { return number.first == "rollback"; });
  }
  return numbers;
}

void SetNumber(Fault& fault, const std::string& key, Unit unit, uint64_t value) {
  std::string text = FormatOne(unit, value);
  if (unit == Unit::kWholePercent) text = absl::StrCat(std::max<uint64_t>(1, value / 10'000));
  // Into the direction that the body says.
  const auto* time = std::get_if<TimeChaos>(&fault.body);
  if (key == "timeOffset" && time->offset < Duration::zero()) text.insert(0, "-");
  MapPatch change(key, text);
  DescribeBody(change, change, fault);
}

absl::StatusOr<Strength> ParseStrength(Unit unit, absl::string_view text) {
  const std::vector<absl::string_view> ends = absl::StrSplit(text, '-');
  if (ends.size() > 2) {
    return absl::InvalidArgumentError(absl::StrCat("\"", text, "\" is no range, like 1-2"));
  }
  Strength out;
  KONSUL_ASSIGN_OR_RETURN(out.low, ParseOne(unit, ends.front()));
  KONSUL_ASSIGN_OR_RETURN(out.high, ParseOne(unit, ends.back()));
  if (out.low <= out.high) return out;
  return absl::InvalidArgumentError(absl::StrCat("\"", text, "\" ends before it begins"));
}

std::string FormatStrength(Unit unit, const Strength& strength) {
  return absl::StrCat(FormatOne(unit, strength.low), "-", FormatOne(unit, strength.high));
}

uint64_t DrawStrength(const Strength& strength, env::Random& random) {
  const uint64_t low = std::max<uint64_t>(strength.low, 1);
  if (strength.high <= low) return random.Next(), strength.high;
  const auto octaves = static_cast<uint64_t>(std::bit_width(strength.high / low));
  const uint64_t begin = low << random.Below(octaves);
  const uint64_t end = std::min(strength.high, begin * 2 - 1);
  const uint64_t drawn = random.Between(begin, end);
  // What begins with nothing may be nothing.
  return strength.low == 0 && drawn == 1 ? 0 : drawn;
}

Fault Strengthen(const Fault& fault, const env::Random& random,
                 std::map<std::string, std::string>& drawn) {
  Fault out = fault;
  for (const auto& [key, unit] : NumbersOf(fault)) {
    const auto it = fault.strength.find(key);
    if (it == fault.strength.end()) continue;
    env::Random draw = random.Fork(key);
    const uint64_t value = DrawStrength(it->second, draw);
    SetNumber(out, key, unit, value);
    drawn[key] = FormatOne(unit, value);
  }
  out.strength.clear();
  return out;
}

}  // namespace konsul::chaos
