#include "cmd/konsulctl/anomaly/csv.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"
#include "cmd/konsulctl/input.h"
#include "core/base/status.h"
#include "re2/re2.h"

namespace konsul::ctl {
namespace {

constexpr int kCsvTitleRowsMax = 20;
constexpr size_t kCsvRowsMax = 1 << 20;

// UTF-8 with line feeds, and ASCII for the typographic characters in numbers.
std::string PlainCsv(std::string bytes) {
  bytes = DecodeText(std::move(bytes));
  bytes = absl::StrReplaceAll(bytes,
                              {{"\uFEFF", ""}, {"\r\n", "\n"}, {"\u00A0", " "}, {"\u202F", " "}});
  return absl::StrReplaceAll(bytes,
                             {{"\r", "\n"}, {"\xA0", " "}, {"\u2212", "-"}, {"\u2019", "'"}});
}

struct CsvCell {
  absl::Status Refuse(absl::string_view why) const {
    return absl::InvalidArgumentError(
        absl::StrCat("line ", line, ": \"", absl::CHexEscape(text.substr(0, 40)), "\" ", why));
  }
  size_t line;
  std::string text;
};

struct CsvCursor {
  // Moves to the next row that is neither blank nor a comment. Quotes are dropped.
  bool Next() {
    while (!rest.empty()) {
      line = next_line;
      cells.assign(1, "");
      for (bool began_quoted = false; !rest.empty();) {
        const char c = rest[0];
        rest.remove_prefix(1);
        next_line += c == '\n';
        if (c == '\n' && !quoted) break;
        if (c == '"' && (began_quoted || cells.back().empty())) {
          began_quoted = true;
          quoted = !quoted;
        } else if (c == separator && !quoted) {
          began_quoted = false;
          if (cells.size() < 16'384) cells.emplace_back();  // as many as Excel has
        } else if (c != ' ' || !cells.back().empty()) {
          cells.back() += c;
        }
      }
      for (std::string& cell : cells) absl::StripAsciiWhitespace(&cell);
      if (!std::ranges::all_of(cells, &std::string::empty) && !cells[0].starts_with("# "))
        return true;
    }
    return false;
  }
  CsvCell At(size_t column) const { return {line, column < cells.size() ? cells[column] : ""}; }
  std::optional<size_t> Find(absl::string_view name) const {
    for (size_t i = 0; i < cells.size(); ++i) {
      if (absl::EqualsIgnoreCase(cells[i], name)) return i;
    }
    return std::nullopt;
  }

  absl::string_view rest;
  char separator;
  size_t line = 0, next_line = 1;
  bool quoted = false;
  std::vector<std::string> cells = {};
};

struct CsvNumber {
  std::optional<double> operator()(absl::string_view text) const {
    static const LazyRE2
        kGap = {R"((?i)|-|[-+]?(nan|inf|infinity)|n/?a|null|none|#[a-z][\w/]*[!?]?)"},
        kPoint = {R"([-+]?(\d*|[1-9]\d{0,2}([, ']\d{2,3})*[, ']\d{3})(\.\d*)?([eE][-+]?\d+)? ?%?)"};
    if (RE2::FullMatch(std::string(text), *kGap)) return NAN;
    const std::string plain =
        comma ? absl::StrReplaceAll(text, {{",", "."}, {".", ","}}) : std::string(text);
    double value = 0;
    if (!RE2::FullMatch(plain, *kPoint) ||
        !absl::SimpleAtod(absl::StrReplaceAll(plain, {{",", ""}, {" ", ""}, {"'", ""}, {"%", ""}}),
                          &value))
      return std::nullopt;
    return std::isfinite(value) ? value : NAN;
  }
  bool comma;
};

struct CsvTime {
  std::optional<double> operator()(const std::string& text) {
    static const LazyRE2 kCount = {R"(\d+([.,]\d+)?)"},
                         kCompact = {R"(20\d\d[01]\d[0-3]\d(\d{6})?)"};
    double count = 0;
    if (!RE2::FullMatch(text, *kCount) || (unit == 0 && RE2::FullMatch(text, *kCompact)) ||
        !absl::SimpleAtod(absl::StrReplaceAll(text, {{",", "."}}), &count))
      return unit == 0 ? Date(text) : std::nullopt;
    // The first row decides. Spreadsheets count days from 1899-12-30.
    if (unit == 0) unit = count >= 1e11 ? 1e-3 : count > 30'000 && count < 60'000 ? 86'400 : 1;
    count = std::round((count - (unit > 1 ? 25'569 : 0)) * unit);
    return count < 1e11 && format.empty() ? std::optional(count) : std::nullopt;
  }
  std::optional<double> Date(const std::string& text) {
    // Abseil also reads "infinite-future".
    if (text.size() < 6 || text.size() > 64 || text[0] == 'i') return std::nullopt;
    absl::Time time;
    const auto fits = [&] {
      return absl::ParseTime(format, absl::StripSuffix(text, "UTC"), &time, nullptr);
    };
    if (!format.empty() && fits()) return absl::ToUnixSeconds(time);
    for (const char* date :
         {"%E4Y-%m-%d", "%E4Y/%m/%d", "%E4Y.%m.%d", "%E4Y%m%d", "%d.%m.%E4Y", "%d.%m.%y",
          day_first ? "%d/%m/%E4Y" : "%m/%d/%E4Y", day_first ? "%d/%m/%y" : "%m/%d/%y",
          day_first ? "%d-%m-%E4Y" : "%m-%d-%E4Y", "%d-%b-%E4Y", "%d-%b-%y", "%d %b %E4Y",
          "%b %d, %E4Y"}) {
      for (const char* clock : {"%H:%M:%E*S", "%H:%M:%E*S %Ez", "", "%H:%M", "%H:%M %Ez",
                                "%I:%M:%E*S %p", "%I:%M %p", "%H%M%S"}) {
        for (const char* between : {" ", "T", ", "}) {
          format = absl::StrCat(date, between, clock);
          if (fits()) return absl::ToUnixSeconds(time);
        }
      }
    }
    return std::nullopt;
  }
  bool day_first;
  std::string format = {};  // of the previous row
  double unit = 0;          // of a column of numbers, in seconds
};

// Reads with Parser{false} and Parser{true}. One must fit all cells; if both do, they must agree.
template <typename Parser>
absl::StatusOr<std::vector<double>> ReadCsvColumn(const std::vector<CsvCell>& cells,
                                                  std::optional<bool> choice, const char* invalid,
                                                  const char* ambiguous) {
  std::vector<double> read[2];
  for (const bool way : {false, true}) {
    Parser parse{choice.value_or(way)};
    for (const CsvCell& cell : cells) {
      const std::optional<double> value = parse(cell.text);
      if (!value) break;
      read[way].push_back(*value);
    }
  }
  const std::vector<double>& best = read[read[1].size() > read[0].size()];
  if (best.size() < cells.size()) return cells[best.size()].Refuse(invalid);
  for (size_t i = 0; ambiguous != nullptr && read[0].size() == read[1].size() && i < best.size();
       ++i) {
    if (std::islessgreater(read[0][i], read[1][i])) return cells[i].Refuse(ambiguous);
  }
  return best;
}

struct CsvLayout {
  CsvCursor rows;  // before the first data row
  size_t time = 0, value = 1, width = SIZE_MAX;
  std::optional<size_t> clock = {};  // the time of day, if it has its own column
};

// Finds the separator that yields a known header or a timestamp. A sep= line is then just a title.
absl::StatusOr<CsvLayout> FindCsvLayout(absl::string_view text) {
  for (const char separator : {'\t', ';', ',', '|'}) {
    CsvCursor row{text, separator}, start = row;
    bool titles = true;
    for (int i = 0; i <= kCsvTitleRowsMax && row.Next(); ++i) {
      const std::string& first = row.cells[0];
      const auto date = row.Find("date"), clock = row.Find("time"), stamp = row.Find("timestamp");
      if (const auto time = stamp ? stamp : date ? date : clock; time && row.cells.size() > 1) {
        const auto split = time == date ? clock : std::nullopt;
        const size_t value =
            row.Find("value").value_or((split.value_or(*time) + 1) % row.cells.size());
        return CsvLayout{row, *time, value, row.cells.size(), split};
      }
      if (row.cells.size() > 1 && (CsvTime{false}(first) || CsvTime{true}(first)))
        return CsvLayout{start, 0, start.Find("value").value_or(1)};
      // A mistyped first date is reported, and not skipped as a title.
      titles &=
          !absl::ascii_isdigit(static_cast<unsigned char>(first[0])) || row.At(1).text.empty();
      if (titles) start = row;
    }
  }
  return CsvCell{1, std::string(text.substr(0, text.find('\n')))}.Refuse(
      "does not start a series; save it as CSV with rows such as 2026-01-31 12:00:00,1.5");
}

}  // namespace

absl::StatusOr<std::vector<CsvSample>> ReadSeriesCsv(std::string bytes, CsvLocale locale) {
  if (bytes.size() > kCsvBytesMax)
    return absl::InvalidArgumentError("it exceeds 16 MiB; remove columns or rows");
  bytes = PlainCsv(std::move(bytes));
  KONSUL_ASSIGN_OR_RETURN(CsvLayout layout, FindCsvLayout(bytes));
  CsvCursor& row = layout.rows;
  std::vector<CsvCell> stamps, numbers;
  while (row.Next()) {
    if (const CsvCell extra = row.At(layout.width);
        row.separator == ',' && layout.value + 1 == layout.width &&
        absl::ascii_isdigit(static_cast<unsigned char>(extra.text[0])))
      return extra.Refuse("has no header; add one, or quote numbers that contain commas");
    if (stamps.size() == kCsvRowsMax)
      return row.At(0).Refuse("exceeds the limit of 1,048,576 rows; split the file");
    stamps.push_back(row.At(layout.time));
    if (layout.clock) stamps.back().text += " " + row.At(*layout.clock).text;
    numbers.push_back(row.At(layout.value));
  }
  if (row.quoted) return row.At(row.cells.size() - 1).Refuse("lacks its closing quote");
  if (stamps.empty())
    return row.At(0).Refuse("is followed by no data; add rows of timestamp,value");
  KONSUL_ASSIGN_OR_RETURN(
      const auto times,
      ReadCsvColumn<CsvTime>(
          stamps, locale.day_first,
          "is not a time in this column's format; use 2026-01-31 12:00:00, or Unix seconds",
          "can start with the day or the month; use -dates=dmy or -dates=mdy"));
  KONSUL_ASSIGN_OR_RETURN(
      const auto values,
      ReadCsvColumn<CsvNumber>(
          numbers, locale.decimal_comma,
          "is not a number in this column's format; correct or empty it, or name another column "
          "\"value\"",
          row.separator == ','
              ? nullptr
              : "can have decimals or thousands; use -decimal=point or -decimal=comma"));
  if (std::ranges::all_of(numbers, &std::string::empty, &CsvCell::text))
    return numbers[0].Refuse("starts an empty column; name the one with the numbers \"value\"");
  std::vector<CsvSample> samples;
  size_t steps_back = 0;
  for (size_t i = 0; i < times.size(); ++i) {
    samples.push_back({i, static_cast<int64_t>(times[i]), values[i]});
    steps_back += i > 0 && times[i] < times[i - 1];
  }
  // Sorting would interleave the hour that local time repeats in autumn.
  if (steps_back > times.size() / 100 || times.back() < times.front())
    std::ranges::stable_sort(samples, {}, &CsvSample::time);
  return samples;
}

}  // namespace konsul::ctl
