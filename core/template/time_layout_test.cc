#include "core/template/time_layout.h"

#include "gtest/gtest.h"

namespace konsul::templates {
namespace {

TEST(TimeLayout, IsGos) {
  const absl::Time time = absl::FromUnixMillis(1'770'213'900'120);
  EXPECT_EQ(InLayout("2006-01-02T15:04:05.000Z0700", time), "2026-02-04T14:05:00.120Z");
  EXPECT_EQ(InLayout("002|__2|3:4:5,999pm -07 Month Mon", time),
            "035| 35|2:5:0,12pm +00 Month Wed");
}

}  // namespace
}  // namespace konsul::templates
