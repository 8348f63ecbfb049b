#include "core/client/view.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "core/record/list_reader.h"

namespace konsul::subscription {
namespace {

constexpr size_t kChunkBytes = 64 << 10;  // parsed in one time slice

absl::Status Malformed() { return absl::DataLossError("a subscription's list is malformed"); }

// Pairs the records of a list with the keys that follow them.
class Pairs {
 public:
  explicit Pairs(Visit visit) : visit_(visit) {}

  absl::Status Take(absl::string_view element) {
    element = absl::StripAsciiWhitespace(element);
    if (record_.empty()) {
      record_ = std::string(element);
      return absl::OkStatus();
    }
    if (!absl::ConsumePrefix(&element, "\"") || !absl::ConsumeSuffix(&element, "\"") ||
        element.empty() || !std::all_of(element.begin(), element.end(), absl::ascii_isxdigit)) {
      return Malformed();
    }
    const absl::Status status =
        record_ == "null" ? visit_(element, std::nullopt) : visit_(element, record_);
    record_.clear();
    return status;
  }
  bool complete() const { return record_.empty(); }

 private:
  const Visit visit_;
  std::string record_;  // waits for its key
};

}  // namespace

absl::StatusOr<std::string> ReadChanges(const env::Env& env, http::Response& response,
                                        size_t bytes_max, Visit visit) {
  using Step = http::BodyStream::Step;
  const bool keyed = HasKeys(response);
  Pairs pairs(visit);
  const auto take = [&](absl::string_view element) {
    return keyed ? pairs.Take(element) : visit("", element);
  };
  record::ListReader reader;
  std::string body = std::exchange(response.body, {});
  Step step = response.stream == nullptr ? Step::kEnd : Step::kMore;
  if (response.stream != nullptr) response.stream->answer_now = true;  // it suspends this fiber
  for (size_t at = 0;;) {
    KONSUL_RETURN_IF_ERROR(reader.Read(absl::string_view(body).substr(at, kChunkBytes), take));
    if (reader.size() > bytes_max) return absl::OutOfRangeError("a record is too large");
    at += kChunkBytes;
    if (at >= body.size()) {
      if (step != Step::kMore) break;
      at = 0;
      body.clear();
      KONSUL_ASSIGN_OR_RETURN(step, response.stream->Next(body));
    }
    KONSUL_RETURN_IF_ERROR(env.scheduler.Yield());
  }
  const bool truncated =
      reader.size() > reader.rest().size() || reader.rest().empty() || reader.rest().back() == '[';
  if (keyed && (truncated || !pairs.complete())) return Malformed();
  return reader.rest();
}

}  // namespace konsul::subscription
