// Serves the web UI's files and redirects (docs/reference/api/ui.md).
#ifndef KONSUL_NET_UI_SITE_H_
#define KONSUL_NET_UI_SITE_H_

#include <span>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/http/message.h"
#include "net/ui/bundle.h"
#include "net/ui/options.h"

namespace konsul::ui {

inline constexpr absl::string_view kPolicyHeader = "Content-Security-Policy";

// `text` with one slash at each end. InvalidArgument for characters that Consul rejects, and for
// paths that would hide the API.
absl::StatusOr<std::string> ParseContentPath(absl::string_view text);

// Immutable, so any thread may use it. `bundle` outlives it.
class Site {
 public:
  Site(Options options, std::span<const BundledFile> bundle)
      : options_(std::move(options)), bundle_(bundle) {}

  // Whether the path belongs to the UI. A disabled UI keeps its paths, except for "/", to explain
  // how to enable it.
  bool Serves(absl::string_view path) const;
  // True if Respond blocks on the disk.
  bool reads_disk() const { return !options_.dir.empty(); }
  // For a path that it serves. Never suspends.
  http::Response Respond(const http::Request& request) const;

 private:
  http::Response Route(const http::Request& request) const;
  absl::StatusOr<http::Response> File(const http::Request& request, absl::string_view name) const;

  const Options options_;
  const std::span<const BundledFile> bundle_;
};

}  // namespace konsul::ui

#endif  // KONSUL_NET_UI_SITE_H_
