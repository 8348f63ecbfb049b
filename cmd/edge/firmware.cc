#include "cmd/edge/firmware.h"

#include <openssl/evp.h>

#include "absl/strings/escaping.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "net/egress/route.h"
#include "net/http/client.h"

namespace konsul::edge {
namespace {

constexpr Duration kStallTimeout = 1min;
constexpr int kRedirectsMax = 5;
constexpr uint64_t kFileBytesMax = uint64_t{16} << 30;

class Digest {
 public:
  explicit Digest(const EVP_MD* kind) { EVP_DigestInit(context_.get(), kind); }
  void Add(absl::string_view bytes) {
    EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size());
  }
  std::string TakeHex() {
    unsigned char sum[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    EVP_DigestFinal(context_.get(), sum, &size);
    return absl::BytesToHexString({reinterpret_cast<char*>(sum), size});
  }

 private:
  std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context_{EVP_MD_CTX_new(), &EVP_MD_CTX_free};
};

}  // namespace

const Firmware::File* Firmware::Find(const std::string& sha256) const {
  const auto found = slots_.find(sha256);
  if (found == slots_.end()) return nullptr;
  const std::optional<File>& file = found->second.file;
  return file ? &*file : nullptr;
}

std::string Firmware::error() const {
  for (const auto& [sha256, slot] : slots_) {
    if (!slot.error.empty())
      return absl::StrCat("firmware ", sha256.substr(0, 12), ": ", slot.error);
  }
  return "";
}

void Firmware::Run() {
  std::map<std::pair<std::string, std::string>, fiber::Group> downloads;  // by SHA-256 and URL
  for (bool first = true; first || env_.Sleep(1s).ok(); first = false) {
    std::map<std::string, std::string> wanted;
    for (const auto& [id, entry] : devices_.all()) {
      if (const auto found = devices_.rollouts().find(entry.device.type);
          found != devices_.rollouts().end())
        wanted[found->second.sha256] = found->second.url;
    }
    std::erase_if(downloads, [&](const auto& each) {
      const auto& [sha256, url] = each.first;
      return !wanted.contains(sha256) || wanted[sha256] != url;
    });
    if (std::erase_if(slots_, [&](const auto& each) { return !wanted.contains(each.first); }) > 0 ||
        first) {
      for (const std::string& name :
           env_.disk.List("firmware").value_or(std::vector<std::string>())) {
        if (!wanted.contains(name)) env_.disk.Remove(PathOf(name)).IgnoreError();
      }
    }
    for (const auto& each : wanted) {
      if (const auto [download, added] = downloads.try_emplace(each, env_.scheduler); added)
        download->second.Spawn("download", [this, each] { Fill(each.first, each.second); });
    }
  }
}

void Firmware::Fill(const std::string& sha256, const std::string& url) {
  Slot& slot = slots_[sha256];
  for (slot.backoff.Reset(); !slot.file;) {
    const absl::StatusOr<File> file = Obtain(sha256, url);
    if (env_.scheduler.cancelled()) return;
    slot.error = std::string(file.status().message());
    if (file.ok()) {
      slot.file = *file;
      return;
    }
    // Only a wrong file costs a whole download at each attempt.
    const Duration pause =
        std::min<Duration>(slot.backoff.Next(), absl::IsDataLoss(file.status()) ? 1h : 30s);
    if (std::has_single_bit(slot.backoff.retries()))
      env_.logger.Warn("firmware", "download failed; retrying",
                       {{"sha256", sha256}, {"error", slot.error}});
    if (!env_.Sleep(pause).ok()) return;
  }
}

// Each start verifies the file, so it needs no atomic rename.
absl::StatusOr<Firmware::File> Firmware::Obtain(const std::string& sha256, const std::string& url) {
  KONSUL_RETURN_IF_ERROR(env_.disk.CreateDir("firmware"));
  KONSUL_ASSIGN_OR_RETURN(const auto file, env_.disk.Open(PathOf(sha256), env::OpenMode::kCreate));
  if (slots_[sha256].backoff.retries() == 0) {
    KONSUL_ASSIGN_OR_RETURN(const auto cached, Verify(*file, sha256));
    if (cached) return *cached;
  }
  KONSUL_RETURN_IF_ERROR(Download(*file, url));
  KONSUL_RETURN_IF_ERROR(file->Sync());
  for (const char* directory : {"firmware", ""})
    KONSUL_RETURN_IF_ERROR(env_.disk.SyncDir(directory));
  KONSUL_ASSIGN_OR_RETURN(const auto verified, Verify(*file, sha256));
  if (verified) return *verified;
  KONSUL_RETURN_IF_ERROR(file->Truncate(0));
  return absl::DataLossError(
      "the download has another SHA-256: check the rollout's URL and SHA256");
}

absl::StatusOr<std::optional<Firmware::File>> Firmware::Verify(env::File& file,
                                                               const std::string& sha256) {
  Digest strong(EVP_sha256()), sha1(EVP_sha1()), md5(EVP_md5());
  std::string buffer(64 << 10, '\0');
  uint64_t offset = 0;
  for (size_t size = 1; size > 0; offset += size) {
    KONSUL_ASSIGN_OR_RETURN(size, file.ReadAt(offset, absl::MakeSpan(buffer)));
    for (Digest* each : {&strong, &sha1, &md5}) each->Add({buffer.data(), size});
  }
  if (strong.TakeHex() != sha256) return std::nullopt;
  return File{offset, sha1.TakeHex(), md5.TakeHex()};
}

absl::Status Firmware::Download(env::File& file, const std::string& text) {
  KONSUL_ASSIGN_OR_RETURN(agent::Url url, agent::Url::Parse(text));
  KONSUL_ASSIGN_OR_RETURN(uint64_t offset, file.Size());
  for (int redirects = 0; redirects <= kRedirectsMax; ++redirects) {
    if (url.is_secure && tls_ == nullptr)
      return absl::UnimplementedError("this node has no TLS client");
    egress::Route route(env_.network, proxies_, url.is_secure);
    const auto secure = url.is_secure ? tls_->Over(route, {url.endpoint.host}) : nullptr;
    const env::Env over{env_.clock,   secure == nullptr ? route : *secure,
                        env_.disk,    env_.random,
                        env_.secrets, env_.scheduler,
                        env_.logger};
    http::Client client(
        over, url.endpoint,
        {.limits = {.body_bytes_max = kFileBytesMax, .lenient = true}, .host = url.host});
    auto request = http::Request::Make("GET", url.target);
    if (offset > 0) request.headers.Set("Range", absl::StrCat("bytes=", offset, "-"));
    KONSUL_ASSIGN_OR_RETURN(
        const http::Response response,
        client.Begin(route.Prepare(request, url.endpoint, url.host), env_.After(kStallTimeout)));
    if (const auto location = response.headers.Get("Location");
        location && response.status / 100 == 3) {
      KONSUL_ASSIGN_OR_RETURN(url, url.Resolve(*location));
      continue;
    }
    if (response.status == 416) return absl::OkStatus();
    if (response.status != 200 && response.status != 206)
      return absl::UnavailableError(absl::StrCat("HTTP ", response.status, " from ", url.host));
    if (response.status == 200) KONSUL_RETURN_IF_ERROR(file.Truncate(offset = 0));
    for (std::string chunk;; offset += chunk.size(), chunk.clear()) {
      KONSUL_ASSIGN_OR_RETURN(const bool more, client.ReadBody(chunk, env_.After(kStallTimeout)));
      KONSUL_ASSIGN_OR_RETURN(const uint64_t free, env_.disk.FreeBytes());
      if (free < reserve_bytes_ || offset > kFileBytesMax)
        return absl::ResourceExhaustedError("the disk has no room for it");
      if (!chunk.empty()) KONSUL_RETURN_IF_ERROR(file.WriteAt(offset, chunk));
      if (!more) return absl::OkStatus();
    }
  }
  return absl::UnavailableError("too many redirects");
}

}  // namespace konsul::edge
