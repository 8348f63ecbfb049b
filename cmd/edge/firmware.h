// An edge node's cache of firmware files. Owned by the node; its references outlive it.
#ifndef KONSUL_CMD_EDGE_FIRMWARE_H_
#define KONSUL_CMD_EDGE_FIRMWARE_H_

#include <map>

#include "cmd/edge/devices.h"
#include "core/env/backoff.h"
#include "core/env/tls.h"
#include "net/egress/proxies.h"

namespace konsul::edge {

class Firmware {
 public:
  // A verified file, with the older hashes that hawkBit's clients check.
  struct File {
    uint64_t size = 0;
    std::string sha1, md5;
  };

  // Downloads leave `reserve_bytes` free for the journal. `tls` may be null.
  Firmware(const env::Env& env, const Devices& devices, env::Tls* tls,
           const egress::Proxies& proxies, uint64_t reserve_bytes)
      : env_(env), devices_(devices), tls_(tls), proxies_(proxies), reserve_bytes_(reserve_bytes) {}

  // Downloads the files of this node's rollouts, and removes others. Suspends until it is
  // cancelled.
  void Run();

  // Null until it is verified. Valid until the next suspension.
  const File* Find(const std::string& sha256) const;
  static std::string PathOf(const std::string& sha256) { return "firmware/" + sha256; }
  // Of a download that has failed and is being retried; empty: none.
  std::string error() const;

 private:
  struct Slot {
    std::optional<File> file;
    std::string error;
    env::Backoff backoff{2s, 1h};
  };

  // Retries until the slot has its file, or until it is cancelled.
  void Fill(const std::string& sha256, const std::string& url);
  absl::StatusOr<File> Obtain(const std::string& sha256, const std::string& url);
  absl::StatusOr<std::optional<File>> Verify(env::File& file, const std::string& sha256);
  // Continues after what the file holds.
  absl::Status Download(env::File& file, const std::string& text);

  const env::Env env_;
  const Devices& devices_;
  env::Tls* const tls_;
  const egress::Proxies& proxies_;
  const uint64_t reserve_bytes_;
  std::map<std::string, Slot> slots_;  // by SHA-256
};

}  // namespace konsul::edge

#endif  // KONSUL_CMD_EDGE_FIRMWARE_H_
