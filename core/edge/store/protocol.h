// What an edge node and a server exchange (docs/internals/edge.md#sync). Plain values; nothing
// suspends. Errors are InvalidArgument.
#ifndef KONSUL_CORE_EDGE_STORE_PROTOCOL_H_
#define KONSUL_CORE_EDGE_STORE_PROTOCOL_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/hash.h"
#include "core/edge/store/records.h"

namespace konsul::edge {

inline constexpr char kSyncPath[] = "/v1/edge/sync/";
inline constexpr char kCredentialHeader[] = "X-Konsul-Edge-Token";  // SECRET.KEY

inline constexpr size_t kItemsMax = 50'000, kItemBytesMax = 32 << 20;  // of one node
inline constexpr size_t kBucketsMax = 256;
inline constexpr size_t kPageBytes = 128 << 10;      // a message ends with the item that exceeds it
inline constexpr size_t kWriteBytesMax = 256 << 10;  // with a page, it fits a request body
inline constexpr size_t kBatchMax = 64;  // of writes and of registrations, which are a command each

// "konsul-edge." and this record in base64url.
struct EnrollmentToken {
  std::string node, name_space, datacenter, secret;
  std::vector<std::string> servers;
  std::string ca_pem;
  Duration issued{};  // since the Unix epoch

  static absl::StatusOr<EnrollmentToken> Parse(absl::string_view text);
  std::string ToString() const;
  static constexpr auto Fields() {
    using T = EnrollmentToken;
    return record::List(Hidden(&T::node, 0), Hidden(&T::name_space, 1), Hidden(&T::datacenter, 2),
                        Hidden(&T::secret, 3), Hidden(&T::servers, 4), Hidden(&T::ca_pem, 5),
                        Hidden(&T::issued, 6));
  }
};

// One thing that an edge node stores.
struct Item {
  // The first byte of an ID; a name follows.
  enum Kind : char {
    kSite = 'c',
    kDevice = 'd',
    kInstance = 'i',  // a catalog::Register
    kKey = 'k',       // the flags, and the ModifyIndex if it is shared, in 8 bytes each; the value
    kRollout = 'r',
    kType = 't',
  };

  std::string id, value;

  uint64_t Hash() const { return HashContent(value, HashContent(id)); }
  static size_t BucketOf(absl::string_view id, size_t buckets) { return HashContent(id) % buckets; }
  bool IsValid() const { return !id.empty(); }
  static constexpr auto Fields() {
    return record::List(Hidden(&Item::id, 0), Hidden(&Item::value, 1));
  }
};

struct KeyWrite {
  std::string key, value;
  uint64_t flags = 0;
  bool deleted = false;
  uint64_t sequence = 0;
  Duration time{};  // since the Unix epoch, by the node's estimate of the servers' clock
  uint64_t base =
      0;  // the ModifyIndex on the servers that the node had seen; 0: the key was missing

  static constexpr auto Fields() {
    using W = KeyWrite;
    return record::List(Hidden(&W::key, 0), Hidden(&W::value, 1), Hidden(&W::flags, 2),
                        Hidden(&W::deleted, 3), Hidden(&W::sequence, 4), Hidden(&W::time, 5),
                        Hidden(&W::base, 6));
  }
  friend bool operator==(const KeyWrite&, const KeyWrite&) = default;
};

struct DeviceReport {
  std::string id;
  DeviceStatus status;

  bool IsValid() const { return IsDeviceId(id); }
  static constexpr auto Fields() {
    return record::List(Hidden(&DeviceReport::id, 0), Hidden(&DeviceReport::status, 1));
  }
  friend bool operator==(const DeviceReport&, const DeviceReport&) = default;
};

// A fetch if it has `buckets`, and otherwise a report.
struct SyncRequest {
  std::string buckets;  // for each bucket, '1' to fetch it
  std::string hashes;   // of the node's items in those, 8 bytes each
  uint64_t bytes_max = 0;

  SiteStatus status;
  std::vector<Device> registrations;
  std::vector<DeviceReport> devices;
  std::vector<KeyWrite> writes;  // by sequence

  bool IsValid() const {
    return buckets.size() <= kBucketsMax && hashes.size() % 8 == 0 && writes.size() <= kBatchMax &&
           registrations.size() <= kBatchMax && devices.size() <= Device::kRowsMax &&
           status.version.size() + status.error.size() <= 2048;
  }
  static constexpr auto Fields() {
    using R = SyncRequest;
    return record::List(Hidden(&R::buckets, 0), Hidden(&R::hashes, 1), Hidden(&R::bytes_max, 2),
                        Hidden(&R::status, 3), record::Embedded("", &R::registrations, 4),
                        Hidden(&R::devices, 5), Hidden(&R::writes, 6));
  }
};

struct SyncResponse {
  Duration now{};
  // To a poll: the sum of each bucket's hashes. Empty if the node is current.
  std::string digests;
  // To a fetch.
  std::vector<Item> items;
  std::string obsolete;  // hashes; only once no item is missing, since one may replace them
  bool truncated = false;
  // To a report: how many of each list are done, and why not all.
  uint64_t epoch = 0, registrations = 0, writes = 0;
  std::string error;
  std::vector<std::string> refused_devices;  // whose reported state was not stored

  bool IsValid() const { return digests.size() % 8 == 0 && obsolete.size() % 8 == 0; }
  static constexpr auto Fields() {
    using R = SyncResponse;
    return record::List(Hidden(&R::now, 0), Hidden(&R::digests, 1), Hidden(&R::items, 2),
                        Hidden(&R::obsolete, 3), Hidden(&R::epoch, 4), Hidden(&R::registrations, 5),
                        Hidden(&R::writes, 6), Hidden(&R::error, 7), Hidden(&R::truncated, 8),
                        Hidden(&R::refused_devices, 9));
  }
};

// Both messages travel in gzip.
std::string Compress(absl::string_view bytes);
absl::StatusOr<std::string> Decompress(absl::string_view bytes, size_t bytes_max);

}  // namespace konsul::edge

#endif  // KONSUL_CORE_EDGE_STORE_PROTOCOL_H_
