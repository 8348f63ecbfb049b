// DNS messages: what a question says, and how an answer is written (RFC 1035; RFC 2782 for SRV, RFC
// 3596 for AAAA, RFC 6891 for EDNS). Nothing here does I/O.
#ifndef KONSUL_CORE_DNS_MESSAGE_H_
#define KONSUL_CORE_DNS_MESSAGE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/string_view.h"
#include "core/dns/name.h"

namespace konsul::dns {

// The numbers are those of messages; others may come.
enum class Type : uint16_t {
  kA = 1,
  kNs = 2,
  kCname = 5,
  kSoa = 6,
  kPtr = 12,
  kMx = 15,
  kTxt = 16,
  kAaaa = 28,
  kSrv = 33,
  kOpt = 41,
  kIxfr = 251,
  kAxfr = 252,
  kAny = 255
};
enum class Rcode : uint16_t {
  kNoError = 0,
  kFormErr = 1,
  kServFail = 2,
  kNxDomain = 3,
  kNotImp = 4,
  kRefused = 5,
  kBadVers = 16
};
inline constexpr uint16_t kInternet = 1;   // a class
inline constexpr size_t kHeaderSize = 12;  // of a message; behind it stands the question

enum class Transport { kUdp, kTcp };

// Without EDNS, over UDP.
inline constexpr size_t kPlainUdpMax = 512;
// Over UDP in any case: what passes everywhere in one piece (https://www.dnsflagday.net/2020/).
inline constexpr size_t kUdpMax = 1232;
inline constexpr size_t kTcpMax = 65'535;

// Reads a message from its beginning. After the first thing that is not there, or makes no sense,
// ok() is false and all is empty.
class Reader {
 public:
  explicit Reader(absl::string_view message) : message_(message) {}

  bool ok() const { return ok_; }
  size_t at() const { return at_; }
  uint16_t U16();
  uint32_t U32();
  absl::string_view Bytes(size_t size);
  // Each pointer of a compressed name has to lead to before the place from which it was reached, so
  // that none leads into a circle.
  dns::Name ReadName();

 private:
  absl::string_view message_;
  size_t at_ = 0;
  bool ok_ = true;
};

// Of the client's OPT record.
struct Edns {
  size_t udp_max = kPlainUdpMax;  // as it can receive; at least kPlainUdpMax
  uint8_t version = 0;
  bool dnssec_ok = false;  // it wants signatures (RFC 3225)
  // The option that says for which subnet it asks (RFC 7871), as it is to be returned; empty: none.
  std::string subnet;
  // The option that proves whose address it is (RFC 7873), as it came; whoever knows the address
  // puts here what is to be returned (net/dns/cookies.h). Empty: none.
  std::string cookie;
};

struct Query {
  uint16_t id = 0;
  uint16_t flags = 0;  // of the header, as they came
  Name name;
  Type type = Type::kA;
  uint16_t type_class = kInternet;
  std::optional<Edns> edns;
  // What is wrong with it: to be answered with this, and the question if it could be read.
  Rcode error = Rcode::kNoError;
  bool has_question = false;
  std::string client = {};  // the sender's IP address, set by the server
};
// Nothing: not worth an answer, because it is one itself or has no header.
std::optional<Query> ReadQuery(absl::string_view packet);

// What the client takes.
size_t SizeMax(const Query& query, Transport transport);

// As it stands in a message, but for its owner: made once, and copied into each answer.
class Record {
 public:
  // Names in the data are not compressed. The last thing in it, from `name_at` on, may be a name
  // about which there is more to say.
  Record(Type type, uint32_t ttl, absl::string_view data, size_t name_at = 0);

  Type type() const { return type_; }
  // The data alone.
  absl::string_view data() const;
  // Tells the processor that all this is about to be read.
  void Prefetch() const { __builtin_prefetch(bytes_.data()); }
  // A record about the name in the data, which spares a further question. It goes with this one.
  void AddMore(const Record& other);
  bool has_more() const { return bytes_.size() > size_; }
  // The same, but it only goes with it when there is room.
  void AddText(const Record& other);

 private:
  friend class Writer;

  Type type_;
  uint32_t name_at_;    // in the bytes
  uint32_t size_;       // of its own bytes
  uint64_t about_ = 0;  // a hash of the name about which there is more to say
  std::string bytes_;   // behind them, further records, each with room for a pointer to its owner
  std::string texts_;   // further records likewise
};

// A question's answer, written record by record.
class Writer {
 public:
  // `size_max` is for all of it.
  Writer(const Query& query, size_t size_max);

  // Both are about the owner, or with null about the name that was asked. False when there is no
  // room: then nothing is added. What goes with several answers is there once (RFC 2181, 5).
  bool Answer(const Record& record, const Name* owner = nullptr);
  bool Authority(const Record& record, const Name& owner);
  // About the name that was asked, behind everything else, if there is room.
  void Additional(const Record& record);
  size_t answers() const { return answers_; }

  struct Flags {
    bool authoritative = false;
    bool truncated = false;
    bool recursion_available = false;
    bool for_subnet = false;  // valid only for the client subnet of the query
  };
  // Once, at the end.
  std::string Finish(Rcode rcode, Flags flags);

 private:
  bool Fits(size_t more) const { return out_.size() + late_.size() + more <= room_; }
  // Records that stand one behind the other, of the name that `name_at` says or `name` is.
  void AddLate(absl::string_view records, size_t name_at, absl::string_view name, bool optional);

  const Query& query_;
  size_t room_;
  std::string out_;
  std::string late_;                    // the additional records
  std::vector<std::string> texts_;      // of these, those for which there may be no room
  absl::flat_hash_set<uint64_t> told_;  // hashes of the names about which they are
  uint16_t answers_ = 0, authority_ = 0, additional_ = 0;
};

// The OPT record with which a message ends whose question had this one.
void AddOpt(const Edns& edns, Rcode rcode, std::string& out);

// The answer to a question that says no more than that it is to be asked by TCP. It is no longer
// than the question, which had so many bytes: a cookie that does not fit is left out.
std::string Shortened(Query query, size_t question_size);

}  // namespace konsul::dns

#endif  // KONSUL_CORE_DNS_MESSAGE_H_
