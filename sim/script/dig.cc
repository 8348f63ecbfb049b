#include "sim/script/dig.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/dns/bytes.h"
#include "core/dns/records.h"
#include "sim/script/functions.h"

namespace konsul::script {
namespace {

constexpr Duration kDigTimeout = 15s;

struct RecordType {
  const char* name;
  int number;
  absl::string_view layout;  // a: address, n: name, t: texts, x: hex, 2 and 4: numbers
};
constexpr RecordType kRecordTypes[] = {{"A", 1, "a"},         {"NS", 2, "n"},     {"CNAME", 5, "n"},
                                       {"SOA", 6, "nn44444"}, {"PTR", 12, "n"},   {"MX", 15, "2n"},
                                       {"TXT", 16, "t"},      {"AAAA", 28, "a"},  {"OPT", 41, "x"},
                                       {"ANY", 255, "x"},     {"SRV", 33, "222n"}};

std::string ReadRecord(dns::Reader& in) {
  const std::string owner = in.ReadName().ToText();
  const int number = in.U16(), record_class = in.U16();
  const auto* type = std::ranges::find(kRecordTypes, number, &RecordType::number);
  const bool known = type != std::end(kRecordTypes);
  std::string out =
      absl::StrCat(owner, " ", in.U32(), " ", known ? type->name : absl::StrCat(number));
  if (record_class != 1) absl::StrAppend(&out, " ", record_class);
  const size_t size = in.U16(), end = in.at() + size;
  for (const char field : known ? type->layout : "x") {
    if (field == 'a') absl::StrAppend(&out, " ", dns::AddressText(in.Bytes(size)));
    if (field == 'x' && size > 0)
      absl::StrAppend(&out, " ", absl::BytesToHexString(in.Bytes(size)));
    if (field == 'n') absl::StrAppend(&out, " ", in.ReadName().ToText());
    if (field == '2' || field == '4')
      absl::StrAppend(&out, " ", field == '2' ? in.U16() : in.U32());
    while (field == 't' && in.ok() && in.at() < end)
      absl::StrAppend(&out, " ", in.Bytes(static_cast<uint8_t>(std::string(in.Bytes(1))[0])));
  }
  return in.at() == end ? out : "a record of the wrong length";
}

Result Describe(const std::string& query, const std::string& message) {
  dns::Reader in(message);
  const bool same_id = absl::StartsWith(query, in.Bytes(2));
  const int flags = in.U16(), questions = in.U16();
  const std::pair<const char*, int> sections[] = {
      {"Answer", in.U16()}, {"Authority", in.U16()}, {"Extra", in.U16()}};
  boost::json::object out;
  out["Code"] = flags & 0xf;
  out["Flags"] = absl::StrCat(flags & 0x8000 ? "qr" : "", flags & 0x400 ? " aa" : "",
                              flags & 0x200 ? " tc" : "", flags & 0x100 ? " rd" : "",
                              flags & 0x80 ? " ra" : "");
  out["Size"] = message.size();
  for (int i = 0; i < questions; ++i) {
    out["Question"] = in.ReadName().ToText();
    (void)in.U32();
  }
  for (const auto& [name, count] : sections) {
    std::vector<std::string> records;
    while (std::ssize(records) < count && in.ok()) records.push_back(ReadRecord(in));
    std::ranges::sort(records);
    out[name] = boost::json::array(records.begin(), records.end());
  }
  if (same_id && in.ok() && in.at() == message.size()) return {200, boost::json::serialize(out)};
  return {0, "malformed: " + absl::BytesToHexString(message)};
}

absl::StatusOr<std::string> QueryOf(absl::string_view operands) {
  const std::string name = TakeWord(operands), word = TakeWord(operands);
  if (name == "raw") return absl::HexStringToBytes(word);
  const auto* known = std::ranges::find_if(kRecordTypes, [&](auto t) { return t.name == word; });
  KONSUL_ASSIGN_OR_RETURN(const int64_t type, known == std::end(kRecordTypes)
                                                  ? ReadNumber(word, 0, 0xffff)
                                                  : known->number);
  std::string query;
  for (const int field : {7, 0x0100, 1, 0, 0, operands.empty() ? 0 : 1}) dns::Add16(query, field);
  for (const absl::string_view label : absl::StrSplit(name, '.', absl::SkipEmpty()))
    absl::StrAppend(&query, std::string(1, static_cast<char>(label.size())), label);
  dns::Add32(query += '\0', static_cast<uint32_t>(type) << 16 | 1);
  if (operands.empty()) return query;
  KONSUL_ASSIGN_OR_RETURN(const int64_t size, ReadNumber(TakeWord(operands), 0, 0xffff));
  dns::Add32(query += '\0', 41 << 16 | static_cast<uint32_t>(size));
  dns::Add32(query, 0);
  return query + Framed(absl::HexStringToBytes(operands));
}

}  // namespace

absl::StatusOr<Result> Dig(const env::Env& env, const env::Endpoint& server,
                           absl::string_view operands) {
  const bool tcp = absl::ConsumePrefix(&operands, "+tcp ");
  KONSUL_ASSIGN_OR_RETURN(const std::string query, QueryOf(operands));
  const Instant deadline = env.After(kDigTimeout);
  if (tcp) {
    KONSUL_ASSIGN_OR_RETURN(const auto stream, env.network.Dial(server, deadline));
    KONSUL_RETURN_IF_ERROR(stream->Write(Framed(query), deadline));
    KONSUL_ASSIGN_OR_RETURN(const std::string message, ReadFramed(*stream, deadline));
    return Describe(query, message);
  }
  KONSUL_ASSIGN_OR_RETURN(const auto socket, env.network.Bind({"0.0.0.0", 0}));
  KONSUL_RETURN_IF_ERROR(socket->Send(server, query));
  KONSUL_ASSIGN_OR_RETURN(const env::Datagram response, socket->Receive(deadline));
  return Describe(query, response.data);
}

std::string Framed(const std::string& message) {
  std::string out;
  dns::Add16(out, message.size());
  return out + message;
}

absl::StatusOr<std::string> ReadFramed(env::Stream& stream, Instant deadline) {
  std::string in, piece(4096, '\0');
  while (in.size() < 2 + size_t{dns::Reader(in).U16()}) {
    KONSUL_ASSIGN_OR_RETURN(const size_t size, stream.Read(absl::MakeSpan(piece), deadline));
    if (size == 0) return absl::UnavailableError("closed");
    in.append(piece, 0, size);
  }
  return in.substr(2);
}

}  // namespace konsul::script
