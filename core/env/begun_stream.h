// A stream whose first bytes were read to tell its protocol, and are read once more.
#ifndef KONSUL_CORE_ENV_BEGUN_STREAM_H_
#define KONSUL_CORE_ENV_BEGUN_STREAM_H_

#include <memory>
#include <string>
#include <utility>

#include "core/env/network.h"
#include "core/fiber/continuation.h"

namespace konsul::env {

class BegunStream final : public Stream {
 public:
  BegunStream(std::string begin, std::unique_ptr<Stream> rest)
      : begin_(std::move(begin)), rest_(std::move(rest)) {}

  absl::StatusOr<size_t> Read(absl::Span<char> buffer, Instant deadline) override {
    if (begin_.empty()) return rest_->Read(buffer, deadline);
    const size_t bytes = begin_.copy(buffer.data(), buffer.size());
    begin_.erase(0, bytes);
    return bytes;
  }
  absl::Status Write(absl::string_view data, Instant deadline) override {
    return rest_->Write(data, deadline);
  }
  void WriteLast(absl::string_view data) override { rest_->WriteLast(data); }
  void WakeWhenReadable(fiber::Continuation& continuation) override {
    begin_.empty() ? rest_->WakeWhenReadable(continuation) : continuation.Wake();
  }
  void CloseWrite() override { rest_->CloseWrite(); }
  void Close() override { rest_->Close(); }
  const Endpoint& local() const override { return rest_->local(); }
  const Endpoint& peer() const override { return rest_->peer(); }
  Stream& rest() const { return *rest_; }

 private:
  std::string begin_;
  const std::unique_ptr<Stream> rest_;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_BEGUN_STREAM_H_
