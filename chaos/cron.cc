#include "chaos/cron.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "absl/time/civil_time.h"
#include "chaos/values.h"
#include "core/base/status.h"

namespace konsul::chaos {
namespace {

enum FieldNumber { kSecond, kMinute, kHour, kDay, kMonth, kWeekday };

struct Field {
  const char* name;
  int least;
  int most;
  absl::string_view names;  // three letters each, from `least` on
};
constexpr Field kFields[] = {{"second", 0, 59},
                             {"minute", 0, 59},
                             {"hour", 0, 23},
                             {"day", 1, 31},
                             {"month", 1, 12, "janfebmaraprmayjunjulaugsepoctnovdec"},
                             {"weekday", 0, 7, "sunmontuewedthufrisat"}};

constexpr std::pair<absl::string_view, absl::string_view> kNamed[] = {
    {"@hourly", "0 * * * *"},  {"@daily", "0 0 * * *"},   {"@midnight", "0 0 * * *"},
    {"@weekly", "0 0 * * 0"},  {"@monthly", "0 0 1 * *"}, {"@yearly", "0 0 1 1 *"},
    {"@annually", "0 0 1 1 *"}};

constexpr int kYearsBetweenLeapDaysMax = 8;

bool ParseValue(const Field& field, absl::string_view text, int& value) {
  const size_t at = field.names.find(absl::AsciiStrToLower(text));
  if (text.size() == 3 && at != field.names.npos && at % 3 == 0) {
    value = field.least + static_cast<int>(at / 3);
    return true;
  }
  return absl::SimpleAtoi(text, &value) && field.least <= value && value <= field.most;
}

// Sets `any` if a part is * or ? without a step.
bool ParseField(const Field& field, absl::string_view text, uint64_t& allowed, bool& any) {
  // Weekday 7 is Sunday again: it can be named, but open ranges end before it.
  const int last = &field == &kFields[kWeekday] ? 6 : field.most;
  for (const absl::string_view part : absl::StrSplit(text, ',')) {
    const std::vector<absl::string_view> halves = absl::StrSplit(part, '/');
    const std::vector<absl::string_view> ends = absl::StrSplit(halves[0], '-');
    int step = 1;
    if (halves.size() > 2 || ends.size() > 2) return false;
    if (halves.size() == 2 && (!absl::SimpleAtoi(halves[1], &step) || step < 1)) return false;
    int low = field.least;
    int high = last;
    if (halves[0] == "*" || halves[0] == "?") {
      any = any || step == 1;
    } else if (!ParseValue(field, ends.front(), low) || !ParseValue(field, ends.back(), high) ||
               high < low) {
      return false;
    } else if (ends.size() == 1 && halves.size() == 2) {
      high = std::max(low, last);
    }
    for (int64_t value = low; value <= high; value += step) allowed |= uint64_t{1} << value;
  }
  return true;
}

}  // namespace

absl::StatusOr<Cron> Cron::Parse(absl::string_view text) {
  const auto wrong = [&](const auto&... why) {
    return absl::InvalidArgumentError(absl::StrCat("the schedule \"", text, "\" ", why...));
  };
  Cron out;
  absl::string_view rest = absl::StripAsciiWhitespace(text);
  if (absl::ConsumePrefix(&rest, "@every ")) {
    KONSUL_ASSIGN_OR_RETURN(out.period_, ParseDuration(absl::StripAsciiWhitespace(rest)));
    if (out.period_ < 1s || out.period_ > 8760h) return wrong("needs a period from 1s to 8760h");
    return out;
  }
  if (absl::StartsWith(rest, "TZ=") || absl::StartsWith(rest, "CRON_TZ=")) {
    return wrong("has a time zone; remove it and use UTC");
  }
  for (const auto& [name, meaning] : kNamed) {
    if (rest == name) rest = meaning;
  }
  std::vector<absl::string_view> fields =
      absl::StrSplit(rest, absl::ByAnyChar(" \t"), absl::SkipEmpty());
  if (fields.size() == 5) fields.insert(fields.begin(), "0");
  if (fields.size() != 6) {
    return wrong(
        "must be like \"*/5 * * * *\" (5 fields, or 6 with seconds first), "
        "\"@every 30s\" or \"@hourly\"");
  }
  std::array<bool, 6> any{};
  for (size_t i = 0; i < fields.size(); ++i) {
    const Field& field = kFields[i];
    if (ParseField(field, fields[i], out.allowed_[i], any[i])) continue;
    return wrong("has the invalid ", field.name, " \"", fields[i], "\"; use values from ",
                 field.least, " to ", field.most, ", rising ranges, lists and steps");
  }
  out.allowed_[kWeekday] |= out.allowed_[kWeekday] >> 7;
  out.either_day_ = !any[kDay] && !any[kWeekday];
  if (!out.Search(kCronOrigin).has_value()) return wrong("never fires: no such date exists");
  return out;
}

Duration Cron::Next(Duration after) const {
  return period_ > 0s ? after + period_ : Search(after).value_or(Duration::max());
}

std::optional<Duration> Cron::Search(Duration after) const {
  const absl::CivilSecond epoch(1970);
  const auto allows = [&](FieldNumber field, int value) {
    return (allowed_[field] >> value & 1) != 0;
  };
  absl::CivilSecond t = epoch + after / 1s + 1;
  const auto last_year = t.year() + kYearsBetweenLeapDaysMax;
  while (t.year() <= last_year) {
    const bool day = allows(kDay, t.day());
    // Abseil's week begins with Monday.
    const bool weekday = allows(kWeekday, (static_cast<int>(absl::GetWeekday(t)) + 1) % 7);
    if (!allows(kMonth, t.month())) {
      t = absl::CivilMonth(t) + 1;
    } else if (either_day_ ? !day && !weekday : !day || !weekday) {
      t = absl::CivilDay(t) + 1;
    } else if (!allows(kHour, t.hour())) {
      t = absl::CivilHour(t) + 1;
    } else if (!allows(kMinute, t.minute())) {
      t = absl::CivilMinute(t) + 1;
    } else if (!allows(kSecond, t.second())) {
      ++t;
    } else {
      return std::chrono::seconds(t - epoch);
    }
  }
  return std::nullopt;
}

}  // namespace konsul::chaos
