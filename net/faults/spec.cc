#include "net/faults/spec.h"

#include <algorithm>
#include <array>
#include <boost/json/value.hpp>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"
#include "core/env/cidr.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"

namespace konsul::faults {
namespace {

// In the order of Kind, and of the bits of Method.
constexpr std::array<absl::string_view, 10> kKinds = {
    "disk-error", "disk-latency", "disk-stall", "clock", "no-descriptors",
    "network",    "slow",         "stress",     "pause", "kill"};
constexpr std::array<absl::string_view, 6> kMethods = {"fsync", "write",  "read",
                                                       "open",  "rename", "unlink"};
constexpr int64_t kBytesMax = int64_t{1} << 40;

std::string Quoted(absl::string_view text) {
  return absl::StrCat("\"", absl::CHexEscape(text.substr(0, 64)), "\"");
}

// Reads fields with their ranges, and keeps the first error.
class Fields {
 public:
  explicit Fields(const boost::json::value& body) : body_(body), reader_(body) {}

  template <typename T>
  void Read(absl::string_view key, T& out) {
    known_.push_back(key);
    reader_.Read(key, out);
    status_.Update(reader_.status());
  }

  // A field whose default is out of range is required.
  void Read(absl::string_view key, Duration& out, Duration min, Duration max) {
    Read(key, out);
    Require(out >= min && out <= max, key,
            absl::StrCat("must be a duration from ", record::FormatDuration(min), " to ",
                         record::FormatDuration(max)));
  }

  void Read(absl::string_view key, int64_t& out, int64_t min, int64_t max) {
    known_.push_back(key);
    if (!reader_.IsThere(key)) return;
    boost::system::error_code error;
    const auto member = std::ranges::find_if(body_.get_object(), [&](const auto& each) {
      return absl::EqualsIgnoreCase(each.key_c_str(), key);
    });
    out = member->value().to_number<int64_t>(error);
    Require(!error && out >= min && out <= max, key,
            absl::StrCat("must be a whole number from ", min, " to ", max));
  }

  void Require(bool holds, absl::string_view key, absl::string_view rule) {
    if (!holds) status_.Update(absl::InvalidArgumentError(absl::StrCat("\"", key, "\" ", rule)));
  }

  const absl::Status& status() const { return status_; }

  // An unknown field is reported first: a misspelling also makes a required field look missing.
  absl::Status Finish(Kind kind) const {
    record::JsonReader names(body_);
    names.Known(known_);
    if (names.status().ok()) return status_;
    return absl::InvalidArgumentError(absl::StrCat(names.status().message(), "; a ", KindName(kind),
                                                   " fault has ", absl::StrJoin(known_, ", ")));
  }

 private:
  const boost::json::value& body_;
  record::JsonReader reader_;
  std::vector<absl::string_view> known_;
  absl::Status status_;
};

void ReadDisk(Fields& fields, Spec& spec) {
  fields.Read("Path", spec.path);
  fields.Require(spec.path.size() <= kPathBytesMax && !absl::StartsWith(spec.path, "/"), "Path",
                 absl::StrCat("must be a glob relative to the data directory, of at most ",
                              kPathBytesMax, " bytes"));
  if (spec.path.empty()) spec.path = "*";
  std::vector<std::string> methods;
  fields.Read("Methods", methods);
  if (!methods.empty()) spec.methods = 0;
  for (const std::string& method : methods) {
    const auto* const found = std::ranges::find(kMethods, method);
    fields.Require(found != kMethods.end(), "Methods",
                   absl::StrCat("has ", Quoted(method), "; use ", absl::StrJoin(kMethods, ", ")));
    spec.methods |= static_cast<uint8_t>(1 << (found - kMethods.begin()));
  }
  if (spec.kind != Kind::kDiskStall) fields.Read("PPM", spec.ppm, 0, kMillion);
  if (spec.kind == Kind::kDiskLatency) fields.Read("Delay", spec.delay, 1ns, kDurationMax);
  if (spec.kind != Kind::kDiskError) return;
  fields.Read("Errno", spec.error, INT64_MIN, INT64_MAX);
  fields.Require(spec.error == 5 || spec.error == 28, "Errno", "must be 5 (EIO) or 28 (ENOSPC)");
}

void ReadClock(Fields& fields, Spec& spec) {
  fields.Read("Offset", spec.offset, -kOffsetMax, kOffsetMax);
  fields.Read("Monotonic", spec.monotonic);
  spec.wall = !spec.monotonic;
  fields.Read("Wall", spec.wall);
  fields.Read("DriftPPM", spec.drift_ppm, -kDriftPpmMax, kDriftPpmMax);
  fields.Read("DriftWallOnly", spec.drift_wall_only);
  fields.Read("Freeze", spec.freeze);
  fields.Read("FreezeWall", spec.freeze_wall);
}

void ReadNetwork(Fields& fields, Spec& spec) {
  std::vector<std::string> peers;
  fields.Read("Peers", peers);
  fields.Require(!peers.empty() && peers.size() <= kPeersMax, "Peers",
                 absl::StrCat("must list 1 to ", kPeersMax, " addresses"));
  for (const std::string& text : peers) {
    const env::Endpoint peer = PeerKey(env::Endpoint::Parse(text).value_or(env::Endpoint()));
    fields.Require(!peer.host.empty() && peer.port != 0, "Peers",
                   absl::StrCat("has ", Quoted(text), "; use IP:PORT, as in 10.0.0.1:8300"));
    spec.peers.push_back(peer);
  }
  std::ranges::sort(spec.peers);
  fields.Read("Send", spec.send);
  fields.Read("Receive", spec.receive);
  fields.Read("Cut", spec.cut);
  fields.Read("Delay", spec.delay, 0s, kDurationMax);
  fields.Read("Jitter", spec.jitter, 0s, kDurationMax);
  fields.Read("LossPPM", spec.loss_ppm, 0, kMillion);
  fields.Read("Rate", spec.rate, 0, kBytesMax);
  fields.Read("Reset", spec.reset);
  fields.Require(spec.send || spec.receive || spec.reset, "Send", "or \"Receive\" must be true");
}

void ReadStress(Fields& fields, Spec& spec) {
  fields.Read("Workers", spec.workers, 0, kWorkersMax);
  fields.Read("Load", spec.load, 0, 100);
  fields.Read("MemoryBytes", spec.memory_bytes, 0, kBytesMax);
  fields.Require(spec.workers > 0 || spec.memory_bytes > 0, "Workers",
                 "or \"MemoryBytes\" must be above 0");
}

void ReadFieldsOfKind(Fields& fields, Spec& spec) {
  switch (spec.kind) {
    case Kind::kDiskError:
    case Kind::kDiskLatency:
    case Kind::kDiskStall:
      return ReadDisk(fields, spec);
    case Kind::kClock:
      return ReadClock(fields, spec);
    case Kind::kNoDescriptors:
      return fields.Read("PPM", spec.ppm, 0, kMillion);
    case Kind::kNetwork:
      return ReadNetwork(fields, spec);
    case Kind::kSlow:
      return fields.Read("Delay", spec.delay, 1ns, kDurationMax);
    case Kind::kStress:
      return ReadStress(fields, spec);
    case Kind::kPause:
      return fields.Read("Duration", spec.duration, 1ns, kDurationMax);
    case Kind::kKill:
      return fields.Read("Duration", spec.duration, 0s, kDurationMax);
  }
}

}  // namespace

absl::string_view KindName(Kind kind) { return kKinds[static_cast<size_t>(kind)]; }

env::Endpoint PeerKey(const env::Endpoint& peer) {
  return {env::AddressBytes(peer.host).value_or(""), peer.port};
}

absl::StatusOr<Spec> ParseSpec(absl::string_view json_body) {
  if (json_body.size() > kBodyBytesMax) {
    return absl::OutOfRangeError(
        absl::StrCat("a fault's body may have at most ", kBodyBytesMax, " bytes"));
  }
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(json_body));
  Fields fields(body);
  std::string kind;
  fields.Read("Kind", kind);
  const auto* const found = std::ranges::find(kKinds, kind);
  fields.Require(found != kKinds.end(), "Kind",
                 absl::StrCat("is ", Quoted(kind), "; use one of ", absl::StrJoin(kKinds, ", ")));
  KONSUL_RETURN_IF_ERROR(fields.status());
  Spec spec;
  spec.kind = static_cast<Kind>(found - kKinds.begin());
  fields.Read("Lease", spec.lease, kLeaseMin, kDurationMax);
  ReadFieldsOfKind(fields, spec);
  KONSUL_RETURN_IF_ERROR(fields.Finish(spec.kind));
  return spec;
}

}  // namespace konsul::faults
