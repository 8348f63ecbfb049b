#include "chaos/cron.h"

#include <string>

#include "absl/time/time.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::chaos {
namespace {

using ::testing::HasSubstr;

// The first three firings after Sunday, 1 January 2023, 00:00.
std::string Firings(absl::string_view text) {
  const absl::StatusOr<Cron> cron = Cron::Parse(text);
  if (!cron.ok()) return std::string(cron.status().message());
  std::string out;
  Duration t = kCronOrigin;
  for (int i = 0; i < 3; ++i) {
    t = cron->Next(t);
    out +=
        absl::FormatTime("%y-%m-%d %H:%M:%S;", absl::FromUnixNanos(t.count()), absl::UTCTimeZone());
  }
  return out;
}

TEST(Cron, ReadsFieldsRangesListsAndSteps) {
  EXPECT_EQ(Firings("*/20 * * * *"), "23-01-01 00:20:00;23-01-01 00:40:00;23-01-01 01:00:00;");
  EXPECT_EQ(Firings("5/25 * * * * ?"), "23-01-01 00:00:05;23-01-01 00:00:30;23-01-01 00:00:55;");
  EXPECT_EQ(Firings("0 9,17 * feb MON-FRI"),
            "23-02-01 09:00:00;23-02-01 17:00:00;23-02-02 09:00:00;");
  EXPECT_EQ(Firings("0 0 29 2 *"), "24-02-29 00:00:00;28-02-29 00:00:00;32-02-29 00:00:00;");
  EXPECT_EQ(Firings("0 0 * * 7"), Firings("@weekly"));
  EXPECT_EQ(Firings("@weekly"), "23-01-08 00:00:00;23-01-15 00:00:00;23-01-22 00:00:00;");
  EXPECT_EQ(Firings("@every 1m30s"), "23-01-01 00:01:30;23-01-01 00:03:00;23-01-01 00:04:30;");
}

TEST(Cron, FiresOnEitherDayIfBothAreRestricted) {
  EXPECT_EQ(Firings("0 0 4 * MON"), "23-01-02 00:00:00;23-01-04 00:00:00;23-01-09 00:00:00;");
}

TEST(Cron, FiresLaterThanAFractionOfASecond) {
  EXPECT_EQ(Cron::Parse("* * * * * *")->NextInRun(1500ms), 2s);
}

TEST(Cron, NamesWhatIsWrong) {
  EXPECT_THAT(Firings("* * * *"), HasSubstr("5 fields, or 6"));
  EXPECT_THAT(Firings("@reboot"), HasSubstr("\"@hourly\""));
  EXPECT_THAT(Firings("60 * * * *"), HasSubstr("invalid minute \"60\"; use values from 0 to 59"));
  EXPECT_THAT(Firings("* 5-1 * * *"), HasSubstr("invalid hour"));
  EXPECT_THAT(Firings("* * */0 * *"), HasSubstr("invalid day"));
  EXPECT_THAT(Firings("* * * anf *"), HasSubstr("invalid month"));
  EXPECT_THAT(Firings("0 0 30 2 *"), HasSubstr("never fires"));
  EXPECT_THAT(Firings("@every 10ms"), HasSubstr("from 1s"));
  EXPECT_THAT(Firings("@every 5"), HasSubstr("without a unit"));
  EXPECT_THAT(Firings("CRON_TZ=Asia/Tokyo 0 6 * * *"), HasSubstr("time zone"));
}

}  // namespace
}  // namespace konsul::chaos
