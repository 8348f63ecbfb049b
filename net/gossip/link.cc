#include "net/gossip/link.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "net/gossip/bytes.h"

namespace konsul::gossip {
namespace {

constexpr size_t kLengthBytes = 4;
// Instead of anything sealed: whoever has another key could not read a Refusal.
constexpr absl::string_view kCannotOpen = "\x02";
// Of news in one frame.
constexpr size_t kPartBytes = 32 << 10;

}  // namespace

Link::Link(std::unique_ptr<env::Stream> stream, Keyring& keyring, Instant deadline, Pause pause)
    : stream_(std::move(stream)),
      keyring_(keyring),
      deadline_(deadline),
      pause_(std::move(pause)) {}

absl::Status Link::Say(const absl::Status& status) const {
  return Annotate(status, peer().ToString());
}

absl::Status Link::SendFrame(absl::string_view payload) {
  Writer frame;
  frame.Fixed(payload.size(), kLengthBytes);
  bytes_sent += kLengthBytes + payload.size();
  return Say(stream_->Write(absl::StrCat(frame.Take(), payload), deadline_));
}

absl::StatusOr<std::string> Link::ReadExactly(size_t bytes) {
  std::string out(bytes, '\0');
  for (size_t done = 0; done < bytes;) {
    const auto got = stream_->Read(absl::MakeSpan(out).subspan(done), deadline_);
    if (!got.ok()) return Say(got.status());
    if (*got == 0) return Say(absl::UnavailableError("it closed the connection"));
    done += *got;
  }
  return out;
}

absl::Status Link::Send(const Message& message) {
  return SendFrame(keyring_.Seal(Encode(message)));
}

absl::StatusOr<Message> Link::Receive() {
  KONSUL_ASSIGN_OR_RETURN(const std::string length, ReadExactly(kLengthBytes));
  const size_t size = Reader(length).Fixed(kLengthBytes);
  const bool first = !std::exchange(begun_, true);
  if (size > kFrameMax) {
    if (first) begin_ = length;
    return Say(absl::InvalidArgumentError("this is not Konsul's gossip"));
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string payload, ReadExactly(size));
  if (payload == kCannotOpen) {
    return Say(absl::PermissionDeniedError(
        "it cannot read what this node says: only one of the two has a gossip key, or they have "
        "different ones"));
  }
  const absl::StatusOr<std::string> opened = keyring_.Open(payload);
  if (!opened.ok()) {
    (void)SendFrame(kCannotOpen);
    return Say(opened.status());
  }
  absl::StatusOr<Message> message = DecodeMessage(*opened);
  if (!message.ok()) return Say(message.status());
  if (const auto* refusal = std::get_if<Refusal>(&*message)) {
    return Say(absl::FailedPreconditionError(refusal->text));
  }
  return message;
}

absl::Status Link::SendState(const std::vector<News>& state) {
  StatePart part;
  size_t bytes = 0;
  for (const News& news : state) {
    part.news.push_back(news);
    bytes += WireBytesMax(news);
    if (bytes < kPartBytes) continue;
    KONSUL_RETURN_IF_ERROR(Send(std::exchange(part, {})));
    bytes = 0;
    if (pause_) pause_();
  }
  part.last = true;
  return Send(part);
}

absl::StatusOr<std::vector<News>> Link::ReceiveState(size_t members_max) {
  std::vector<News> state;
  for (bool last = false; !last;) {
    KONSUL_ASSIGN_OR_RETURN(Message message, Receive());
    auto* part = std::get_if<StatePart>(&message);
    if (part == nullptr) return Say(absl::InvalidArgumentError("not a part of a state"));
    state.insert(state.end(), part->news.begin(), part->news.end());
    last = part->last;
    if (state.size() > members_max) return TooMany(members_max);
    if (pause_ && !last) pause_();
  }
  return state;
}

absl::Status Link::SendMarks(const std::vector<uint64_t>& marks) {
  constexpr size_t kAtOnce = kPartBytes / sizeof(uint64_t);
  size_t sent = 0;
  do {
    const size_t end = std::min(marks.size(), sent + kAtOnce);
    const MarksPart part{
        {marks.begin() + static_cast<ptrdiff_t>(sent), marks.begin() + static_cast<ptrdiff_t>(end)},
        end == marks.size()};
    KONSUL_RETURN_IF_ERROR(Send(part));
    sent = end;
  } while (sent < marks.size());
  return absl::OkStatus();
}

absl::StatusOr<std::vector<uint64_t>> Link::ReceiveMarks(size_t members_max) {
  KONSUL_ASSIGN_OR_RETURN(Message first, Receive());
  return ReceiveMarks(members_max, std::move(first));
}

absl::StatusOr<std::vector<uint64_t>> Link::ReceiveMarks(size_t members_max, Message message) {
  std::vector<uint64_t> marks;
  while (true) {
    const auto* part = std::get_if<MarksPart>(&message);
    if (part == nullptr) return Say(absl::InvalidArgumentError("not what a member knows"));
    marks.insert(marks.end(), part->marks.begin(), part->marks.end());
    if (marks.size() > members_max) return TooMany(members_max);
    if (part->last) return marks;
    KONSUL_ASSIGN_OR_RETURN(message, Receive());
  }
}

absl::Status Link::TooMany(size_t members_max) const {
  return Say(
      absl::ResourceExhaustedError(absl::StrCat("it knows more than ", members_max, " members")));
}

Link::Stranger Link::TakeStranger() {
  if (begin_.empty()) return {};
  return {std::exchange(begin_, {}), std::move(stream_)};
}

void Link::Finish() {
  stream_->CloseWrite();
  std::string ignored(kFrameMax, '\0');
  while (stream_->Read(absl::MakeSpan(ignored), deadline_).value_or(0) > 0) {
  }
}

}  // namespace konsul::gossip
