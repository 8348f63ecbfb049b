#include "net/forward/service_copy.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/client/protocol.h"
#include "core/fiber/mutex.h"
#include "core/gzip/stream.h"
#include "net/http/gzip.h"

namespace konsul::forward {
namespace {

constexpr size_t kInstanceBytes = 128;    // besides its key and JSON
constexpr size_t kChunkBytes = 64 << 10;  // compressed in one time slice
// The journal grows with the service: a snapshot of a small one is as cheap as a long delta.
constexpr size_t kJournalMin = 16;

absl::StatusOr<std::string> Compress(const env::Env& env, absl::string_view text) {
  gzip::Writer writer(gzip::Level::kFast);
  std::string compressed;
  for (size_t at = 0; at < text.size(); at += kChunkBytes) {
    if (at > 0) KONSUL_RETURN_IF_ERROR(env.scheduler.YieldInBackground());
    writer.Add(text.substr(at, kChunkBytes), compressed);
  }
  writer.Finish(compressed);
  return compressed;
}

}  // namespace

struct ServiceCopy::List {
  explicit List(fiber::Scheduler& scheduler) : compressing(scheduler) {}

  std::string body;
  bool compressed = false;
  fiber::Mutex compressing;
};

absl::Status ServiceCopy::Update(const env::Env& env, http::Response& response, size_t bytes_max) {
  const auto decode = [](absl::string_view json) -> absl::StatusOr<std::optional<std::string>> {
    return std::string(json);
  };
  KONSUL_RETURN_IF_ERROR(Apply(env, response, bytes_max, decode).status());
  journal_.Mark(cursor);
  journal_.Trim(std::clamp(instances_.size(), kJournalMin, subscription::kChangesMax));
  for (const char* name : {subscription::kCursorHeader, subscription::kDeltaHeader, "Vary"}) {
    response.headers.Remove(name);
  }
  return absl::OkStatus();
}

void ServiceCopy::Put(std::string key, std::string json) {
  Remove(key);
  json_bytes_ += json.size();
  key_bytes_ += key.size();
  instances_.emplace_hint(instances_.end(), std::move(key), std::move(json));
}

void ServiceCopy::Remove(const std::string& key) {
  journal_.Note(key);
  list_.reset();
  const auto found = instances_.find(key);
  if (found == instances_.end()) return;
  json_bytes_ -= found->second.size();
  key_bytes_ -= key.size();
  instances_.erase(found);
  KONSUL_CHECK(!instances_.empty() || (json_bytes_ == 0 && key_bytes_ == 0));
}

size_t ServiceCopy::bytes() const {
  return json_bytes_ + key_bytes_ + instances_.size() * kInstanceBytes + journal_.bytes() +
         (list_ == nullptr ? 0 : list_->body.size());
}

void ServiceCopy::WriteChanges(absl::string_view since, http::Response& response) const {
  std::string& body = response.body = "[";
  const auto write = [&](absl::string_view key, absl::string_view json) {
    absl::StrAppend(&body, body.size() > 1 ? "," : "", json, ",\"", key, "\"");
  };
  response.headers.Set(subscription::kCursorHeader, cursor);
  if (const std::optional<std::set<std::string>> changed = journal_.Since(since)) {
    response.headers.Set(subscription::kDeltaHeader, since);
    for (const std::string& key : *changed) {
      const auto found = instances_.find(key);
      write(key, found == instances_.end() ? absl::string_view("null") : found->second);
    }
  } else {
    for (const auto& [key, json] : instances_) write(key, json);
  }
  body += ']';
}

absl::Status ServiceCopy::WriteList(const env::Env& env, bool gzip, http::Response& response) {
  if (list_ == nullptr) {
    list_ = std::make_shared<List>(env.scheduler);
    std::string& body = list_->body = "[";
    body.reserve(json_bytes_ + instances_.size() + 2);
    for (const auto& [key, json] : instances_) {
      absl::StrAppend(&body, body.size() > 1 ? "," : "", json);
    }
    body += ']';
  }
  const std::shared_ptr<List> list = list_;
  if (list->compressed || list->body.size() >= http::kGzipWorthBytes) {
    response.headers.Set("Vary", "Accept-Encoding");
    if (gzip && !list->compressed) {
      KONSUL_RETURN_IF_ERROR(list->compressing.Lock());
      const fiber::MutexLock lock(list->compressing);
      if (!list->compressed) {
        KONSUL_ASSIGN_OR_RETURN(list->body, Compress(env, list->body));
        list->compressed = true;
      }
    }
  }
  if (list->compressed) response.headers.Set("Content-Encoding", "gzip");
  response.body = list->body;
  return absl::OkStatus();
}

}  // namespace konsul::forward
