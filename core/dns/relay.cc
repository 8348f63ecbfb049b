#include "core/dns/relay.h"

#include <cstdint>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/mutation.h"
#include "core/dns/bytes.h"

namespace konsul::dns {
namespace {

constexpr size_t kAdditionalAt = 10;  // in the header: how many such records there are
// Of the header's flags: recursion desired, authentic data, checking disabled.
constexpr uint16_t kPassedOn = 0x0130;

// Whether a record's data, which `data` begins with, is what its type says, as far as names and
// addresses go: other data has no form that could mislead a reader.
bool MakesSense(Type type, Reader data, size_t size) {
  const size_t end = data.at() + size;
  switch (type) {
    case Type::kA:
      return size == 4;
    case Type::kAaaa:
      return size == 16;
    case Type::kSoa:
      (void)data.ReadName();
      (void)data.ReadName();
      (void)data.Bytes(5 * sizeof(uint32_t));
      break;
    case Type::kSrv:
      (void)data.Bytes(3 * sizeof(uint16_t));
      (void)data.ReadName();
      break;
    case Type::kMx:
      (void)data.U16();
      (void)data.ReadName();
      break;
    case Type::kNs:
    case Type::kCname:
    case Type::kPtr:
      (void)data.ReadName();
      break;
    default:
      return true;
  }
  return data.ok() && data.at() == end;
}

}  // namespace

std::string QuestionToOthers(const Query& query) {
  std::string question;
  for (const int number : {0, query.flags & kPassedOn, 1, 0, 0, query.edns ? 1 : 0}) {
    Add16(question, static_cast<size_t>(number));
  }
  // The lengths of labels are no letters.
  absl::StrAppend(&question, absl::AsciiStrToLower(query.name.wire()));
  Add16(question, static_cast<uint16_t>(query.type));
  Add16(question, query.type_class);
  if (query.edns) AddOpt({.dnssec_ok = query.edns->dnssec_ok}, Rcode::kNoError, question);
  return question;
}

bool Answers(absl::string_view message, absl::string_view question) {
  Reader asked(question), answer(message);
  const bool same_id = asked.U16() == answer.U16();
  // An answer, to a question of the usual kind.
  const bool is_answer = (answer.U16() & 0xf800) == 0x8000;
  const uint16_t questions = answer.U16();
  (void)asked.Bytes(5 * sizeof(uint16_t));
  (void)answer.Bytes(3 * sizeof(uint16_t));
  // Its letters may have come back in another case, but not as a pointer.
  const bool same_name = (asked.ReadName() == answer.ReadName() && asked.at() == answer.at()) ||
                         mutation::On(Mutation::kDnsOtherAnswer);
  const bool same_type = asked.U32() == answer.U32();  // and class
  return answer.ok() && same_id && is_answer && questions == 1 && same_name && same_type;
}

absl::StatusOr<std::string> TakeAnswer(absl::string_view message) {
  Reader reader(message);
  (void)reader.Bytes(3 * sizeof(uint16_t));
  const size_t others = size_t{reader.U16()} + reader.U16();
  const size_t all = others + reader.U16();
  (void)reader.ReadName();
  (void)reader.U32();
  size_t size = reader.at(), kept = 0;
  const size_t question_end = size;
  while (kept < all) {
    (void)reader.ReadName();
    const Type type{reader.U16()};
    (void)reader.U16();
    const uint32_t ttl = reader.U32();
    const size_t data_size = reader.U16();
    const Reader data = reader;
    (void)reader.Bytes(data_size);
    // A truncated response may end within a record; the client retries by TCP (RFC 2181, 9).
    if (!reader.ok() && question_end > kHeaderSize && (message[2] & 0x02) != 0) {
      return std::string(message.substr(0, question_end)).replace(6, 6, 6, '\0');
    }
    const bool is_opt = type == Type::kOpt;
    if (!reader.ok() || !MakesSense(type, data, data_size) || (is_opt && kept < others)) {
      return absl::InvalidArgumentError("its answer makes no sense");
    }
    // The upper bits of an error, without which it would look like another one, or like none.
    if (is_opt && ttl >> 24 != 0) return absl::UnavailableError("it did not take the question");
    if (is_opt) break;
    size = reader.at();
    ++kept;
  }
  std::string answer(message.substr(0, size));
  Set16(answer, kAdditionalAt, kept - others);
  return answer;
}

std::string AnswerFromOthers(const Query& query, std::string answer, size_t size_max) {
  Set16(answer, 0, query.id);
  const absl::string_view name = query.name.wire();
  answer.replace(kHeaderSize, name.size(), name.data(), name.size());
  if (query.edns) {
    Reader reader(answer);
    (void)reader.Bytes(kAdditionalAt);
    Set16(answer, kAdditionalAt, reader.U16() + size_t{1});
    AddOpt(*query.edns, Rcode::kNoError, answer);
  }
  if (answer.size() <= size_max) return answer;
  return Writer(query, kPlainUdpMax)
      .Finish(Rcode::kNoError, {.truncated = true, .recursion_available = true});
}

}  // namespace konsul::dns
