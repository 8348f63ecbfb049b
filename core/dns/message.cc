#include "core/dns/message.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/mutation.h"
#include "core/dns/bytes.h"

namespace konsul::dns {
namespace {

constexpr size_t kPointerSize = 2;
constexpr size_t kRecordHeadSize = 10;  // without its owner
constexpr size_t kOptSize = 11;         // without options
constexpr size_t kOptionHeadSize = 4;
constexpr uint16_t kSubnetOption = 8, kCookieOption = 10;
constexpr uint32_t kDnssecOk = 0x8000;  // in the place of the OPT record's TTL
// Records that come with a question: EDNS, and a signature.
constexpr size_t kQueryRecordsMax = 8;
// Pointers in one name: as many as it can have labels.
constexpr int kJumpsMax = 127;

// Bits of the header's flags.
constexpr uint16_t kIsAnswer = 0x8000, kAuthoritative = 0x0400, kTruncated = 0x0200,
                   kRecursionDesired = 0x0100, kRecursionAvailable = 0x0080,
                   kCheckingDisabled = 0x0010;

// The longest offset that a pointer can have.
constexpr size_t kPointerMax = 0x3fff;

// Room that is made for an answer at once. Memory of more than 1032 bytes takes malloc longer.
constexpr size_t kUsualSize = 1000, kUsualRecords = 14;

// To the name that was asked, which is always at the same place.
constexpr char kAsked[] = {'\xc0', static_cast<char>(kHeaderSize)};

// The subnet with the scope 0: the answer is for everybody. Empty when it makes no sense.
std::string SubnetReply(absl::string_view option) {
  Reader reader(option);
  const uint16_t family = reader.U16();
  const absl::string_view lengths = reader.Bytes(2);
  if (!reader.ok()) return "";
  const auto source = static_cast<unsigned char>(lengths[0]);
  const absl::string_view address = option.substr(reader.at());
  const size_t bits_max = family == 1 ? 32 : family == 2 ? 128 : 0;
  if (source > bits_max || lengths[1] != 0 || address.size() != (source + 7U) / 8) return "";
  if (source % 8 != 0 && static_cast<char>(address.back() << source % 8) != 0) return "";
  return std::string(option);
}

void AddOption(uint16_t code, absl::string_view data, std::string& out) {
  Add16(out, code);
  Add16(out, data.size());
  out.append(data.data(), data.size());
}

size_t OptionsSize(const Edns& edns) {
  size_t size = 0;
  for (const std::string* option : {&edns.subnet, &edns.cookie}) {
    if (!option->empty()) size += kOptionHeadSize + option->size();
  }
  return size;
}

// False when it makes no sense.
bool ReadOptions(absl::string_view options, Edns& edns) {
  Reader reader(options);
  while (reader.ok() && reader.at() < options.size()) {
    const uint16_t code = reader.U16();
    const absl::string_view option = reader.Bytes(reader.U16());
    if (!reader.ok()) return false;
    if (code == kSubnetOption) {
      edns.subnet = SubnetReply(option);
      if (edns.subnet.empty()) return false;
    }
    if (code == kCookieOption) {
      // The client's part alone, or with what a server has added.
      if (option.size() != 8 && (option.size() < 16 || option.size() > 40)) return false;
      if (edns.cookie.empty()) edns.cookie = std::string(option);
    }
  }
  return reader.ok();
}

// Looks for the OPT record in all that follows the question. False when that makes no sense.
bool ReadRecords(Reader& reader, size_t others, size_t additional, Query& query) {
  if (others + additional > kQueryRecordsMax) return false;
  for (size_t i = 0; i < others + additional; ++i) {
    const Name owner = reader.ReadName();
    const Type type{reader.U16()};
    const uint16_t udp_max = reader.U16();
    const uint32_t ttl = reader.U32();
    const absl::string_view data = reader.Bytes(reader.U16());
    if (!reader.ok()) return false;
    if (type != Type::kOpt) continue;
    if (i < others || query.edns || owner.size() > 0) return false;
    Edns& edns = query.edns.emplace();
    edns.udp_max = std::max<size_t>(udp_max, kPlainUdpMax);
    edns.version = static_cast<uint8_t>(ttl >> 16);
    edns.dnssec_ok = (ttl & kDnssecOk) != 0;
    if (edns.version == 0 && !ReadOptions(data, edns)) return false;
  }
  return true;
}

}  // namespace

uint16_t Reader::U16() {
  const absl::string_view bytes = Bytes(2);
  if (!ok_) return 0;
  return static_cast<uint16_t>(static_cast<unsigned char>(bytes[0]) << 8 |
                               static_cast<unsigned char>(bytes[1]));
}

uint32_t Reader::U32() {
  const uint32_t high = U16();
  return high << 16 | U16();
}

absl::string_view Reader::Bytes(size_t size) {
  ok_ = ok_ && message_.size() - at_ >= size;
  if (!ok_) return {};
  at_ += size;
  return message_.substr(at_ - size, size);
}

Name Reader::ReadName() {
  Name name;
  size_t from = at_;  // where this piece begins; pointers lead to before it
  size_t at = at_;
  int jumps = 0;
  while (ok_) {
    ok_ = at < message_.size();
    if (!ok_) break;
    const auto length = static_cast<unsigned char>(message_[at]);
    if (length == 0) {
      if (jumps == 0) at_ = at + 1;
      return name;
    }
    if ((length & 0xc0) == 0xc0 && at + 1 < message_.size()) {
      const size_t to = (length & 0x3fU) << 8 | static_cast<unsigned char>(message_[at + 1]);
      if (jumps == 0) at_ = at + 2;
      ok_ = (to < from && ++jumps <= kJumpsMax) || mutation::On(Mutation::kDnsPointerLoops);
      from = at = to;
    } else {
      ok_ = length <= Name::kLabelMax && message_.size() - at > length &&
            name.Append(message_.substr(at + 1, length));
      at += length + size_t{1};
    }
  }
  return {};
}

std::optional<Query> ReadQuery(absl::string_view packet) {
  Reader reader(packet);
  Query query;
  query.id = reader.U16();
  query.flags = reader.U16();
  const uint16_t questions = reader.U16();
  const size_t others = size_t{reader.U16()} + reader.U16();
  const uint16_t additional = reader.U16();
  if (!reader.ok() || (query.flags & kIsAnswer) != 0) return std::nullopt;
  if ((query.flags & 0x7800) != 0) {
    query.error = Rcode::kNotImp;
    return query;
  }
  query.error = Rcode::kFormErr;
  if (questions != 1) return query;
  query.name = reader.ReadName();
  query.type = Type{reader.U16()};
  query.type_class = reader.U16();
  // A pointer could only lead into the header.
  query.has_question =
      reader.ok() && reader.at() == kHeaderSize + query.name.wire().size() + 2 * sizeof(uint16_t);
  if (!query.has_question || !ReadRecords(reader, others, additional, query)) return query;
  query.error = query.edns && query.edns->version > 0 ? Rcode::kBadVers : Rcode::kNoError;
  return query;
}

size_t SizeMax(const Query& query, Transport transport) {
  if (transport == Transport::kTcp) return kTcpMax;
  constexpr size_t kDatagramMax = 65'507;
  return query.edns ? std::min(query.edns->udp_max, kDatagramMax) : kPlainUdpMax;
}

Record::Record(Type type, uint32_t ttl, absl::string_view data, size_t name_at)
    : type_(type),
      name_at_(static_cast<uint32_t>(kRecordHeadSize + name_at)),
      size_(static_cast<uint32_t>(kRecordHeadSize + data.size())) {
  bytes_.reserve(size_);
  Add16(bytes_, static_cast<uint16_t>(type));
  Add16(bytes_, kInternet);
  Add32(bytes_, ttl);
  Add16(bytes_, data.size());
  absl::StrAppend(&bytes_, data);
}

absl::string_view Record::data() const {
  return absl::string_view(bytes_).substr(kRecordHeadSize, size_ - kRecordHeadSize);
}

void Record::AddMore(const Record& other) {
  about_ = HashContent(absl::string_view(bytes_).substr(name_at_, size_ - name_at_));
  bytes_.append(kPointerSize, 0);
  bytes_.append(other.bytes_, 0, other.size_);
}

void Record::AddText(const Record& other) {
  texts_.append(kPointerSize, 0);
  texts_.append(other.bytes_, 0, other.size_);
}

Writer::Writer(const Query& query, size_t size_max) : query_(query), room_(size_max) {
  const size_t opt = query.edns ? kOptSize + OptionsSize(*query.edns) : 0;
  out_.reserve(std::min(size_max, kUsualSize));
  out_.resize(kHeaderSize);
  if (query.has_question) {
    absl::StrAppend(&out_, query.name.wire());
    Add16(out_, static_cast<uint16_t>(query.type));
    Add16(out_, query.type_class);
  }
  KONSUL_CHECK(out_.size() + opt <= room_, "no room for the question");
  room_ -= opt;
}

bool Writer::Answer(const Record& record, const Name* owner) {
  const absl::string_view of =
      owner == nullptr ? absl::string_view(kAsked, kPointerSize) : owner->wire();
  const size_t name_at = out_.size() + of.size() + record.name_at_;
  const absl::string_view own(record.bytes_.data(), record.size_);
  absl::string_view more = absl::string_view(record.bytes_).substr(record.size_);
  const absl::string_view name = own.substr(record.name_at_);
  if (!more.empty() && told_.contains(record.about_)) more = {};
  size_t size = of.size() + own.size() + more.size();
  // Where no pointer leads, names have to be spelled out.
  if (name_at > kPointerMax) size += more.size() / kRecordHeadSize * name.size();
  if (answers_ == UINT16_MAX || !Fits(size)) return false;
  out_.append(of.data(), of.size());
  out_.append(own.data(), own.size());
  ++answers_;
  if (more.empty()) return true;
  if (told_.empty()) {
    told_.reserve(kUsualRecords);
    late_.reserve(kUsualRecords * (kPointerSize + kRecordHeadSize + 4));
  }
  told_.insert(record.about_);
  AddLate(more, name_at, name, false);
  AddLate(record.texts_, name_at, name, true);
  return true;
}

void Writer::AddLate(absl::string_view records, size_t name_at, absl::string_view name,
                     bool optional) {
  char pointer[] = {static_cast<char>(0xc0 | name_at >> 8), static_cast<char>(name_at)};
  if (name_at <= kPointerMax) name = absl::string_view(pointer, kPointerSize);
  Reader reader(records);
  while (reader.at() < records.size()) {
    const size_t at = reader.at() + kPointerSize;
    (void)reader.Bytes(kPointerSize + kRecordHeadSize - sizeof(uint16_t));
    (void)reader.Bytes(reader.U16());
    const absl::string_view record = records.substr(at, reader.at() - at);
    if (optional && !Fits(name.size() + record.size())) continue;
    std::string& out = optional ? texts_.emplace_back() : late_;
    out.append(name.data(), name.size());
    out.append(record.data(), record.size());
    additional_ += optional ? 0 : 1;
  }
}

bool Writer::Authority(const Record& record, const Name& owner) {
  if (!Fits(owner.wire().size() + record.size_)) return false;
  absl::StrAppend(&out_, owner.wire(), absl::string_view(record.bytes_).substr(0, record.size_));
  ++authority_;
  return true;
}

void Writer::Additional(const Record& record) {
  texts_.push_back(absl::StrCat(absl::string_view(kAsked, kPointerSize),
                                absl::string_view(record.bytes_).substr(0, record.size_)));
}

std::string Writer::Finish(Rcode rcode, Flags flags) {
  const auto code = static_cast<uint16_t>(rcode);
  uint16_t bits = kIsAnswer | (code & 0xf);
  bits |= query_.flags & (0x7800 | kRecursionDesired | kCheckingDisabled);
  if (flags.authoritative) bits |= kAuthoritative;
  if (flags.truncated) bits |= kTruncated;
  if (flags.recursion_available) bits |= kRecursionAvailable;
  for (const std::string& text : texts_) {
    if (additional_ == UINT16_MAX || !Fits(text.size())) break;
    late_ += text;
    ++additional_;
  }
  out_ += late_;
  if (query_.edns) {
    if (flags.for_subnet && !query_.edns->subnet.empty()) {
      Edns scoped = *query_.edns;
      scoped.subnet[3] = scoped.subnet[2];  // the scope is the source's prefix length
      AddOpt(scoped, rcode, out_);
    } else {
      AddOpt(*query_.edns, rcode, out_);
    }
    ++additional_;
  }
  Set16(out_, 0, query_.id);
  Set16(out_, 2, bits);
  Set16(out_, 4, query_.has_question ? 1 : 0);
  Set16(out_, 6, answers_);
  Set16(out_, 8, authority_);
  Set16(out_, 10, additional_);
  return std::move(out_);
}

void AddOpt(const Edns& edns, Rcode rcode, std::string& out) {
  const uint32_t rcode_above = static_cast<uint32_t>(rcode) >> 4;
  out.push_back(0);  // the root
  Add16(out, static_cast<uint16_t>(Type::kOpt));
  Add16(out, kUdpMax);
  Add32(out, rcode_above << 24 | (edns.dnssec_ok ? kDnssecOk : 0));
  Add16(out, OptionsSize(edns));
  if (!edns.subnet.empty()) AddOption(kSubnetOption, edns.subnet, out);
  if (!edns.cookie.empty()) AddOption(kCookieOption, edns.cookie, out);
}

std::string Shortened(Query query, size_t question_size) {
  const auto write = [&] {
    return Writer(query, kPlainUdpMax).Finish(query.error, {.truncated = true});
  };
  if (query.edns) query.edns->subnet.clear();
  std::string answer = write();
  if (answer.size() <= question_size || !query.edns) return answer;
  query.edns->cookie.clear();
  return write();
}

}  // namespace konsul::dns
