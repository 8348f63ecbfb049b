#include "core/base/log.h"

#include "absl/strings/match.h"

namespace konsul {
namespace {

class Null final : public Logger {
 public:
  bool Enabled(LogLevel) const override { return false; }
  void Write(LogLevel, absl::string_view, absl::string_view, absl::Span<const LogField>) override {}
};

}  // namespace

absl::string_view LogLevelName(LogLevel level) {
  switch (level) {
    case LogLevel::kTrace:
      return "trace";
    case LogLevel::kDebug:
      return "debug";
    case LogLevel::kInfo:
      return "info";
    case LogLevel::kWarn:
      return "warn";
    case LogLevel::kError:
      return "error";
  }
  return "unknown";
}

std::optional<LogLevel> ParseLogLevel(absl::string_view name) {
  if (absl::EqualsIgnoreCase(name, "err")) return LogLevel::kError;
  if (absl::EqualsIgnoreCase(name, "warning")) return LogLevel::kWarn;
  for (const LogLevel level :
       {LogLevel::kTrace, LogLevel::kDebug, LogLevel::kInfo, LogLevel::kWarn, LogLevel::kError}) {
    if (absl::EqualsIgnoreCase(name, LogLevelName(level))) return level;
  }
  return std::nullopt;
}

Logger& NullLogger() {
  static Null null;
  return null;
}

}  // namespace konsul
