// A private checkout of one branch or tag, made by the git program.
#ifndef KONSUL_CMD_KONSULCTL_APPLY_GIT_H_
#define KONSUL_CMD_KONSULCTL_APPLY_GIT_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/client/host.h"
#include "core/env/env.h"

namespace konsul::ctl::apply {

// Owns a temporary directory. Errors never contain the credentials of the URL.
class Checkout {
 public:
  Checkout(const env::Env& env, client::Host& host, std::string url, std::string ref,
           Duration timeout)
      : env_(env), host_(host), url_(std::move(url)), ref_(std::move(ref)), timeout_(timeout) {}
  ~Checkout() { Remove(); }
  Checkout(const Checkout&) = delete;
  Checkout& operator=(const Checkout&) = delete;

  // Fetches the ref, and returns the ID of its commit. Suspends.
  absl::StatusOr<std::string> Update();
  // The canonical path of the files, after Update has succeeded.
  std::string tree() const { return directory_ + "/tree"; }
  // `text` without the credentials of the URL.
  std::string Redacted(const std::string& text) const;

 private:
  absl::StatusOr<std::string> Fetch();
  absl::Status Git(const std::vector<std::string>& arguments, Instant deadline);
  void Remove();

  const env::Env env_;
  client::Host& host_;
  const std::string url_, ref_;
  const Duration timeout_;
  std::string directory_;
};

}  // namespace konsul::ctl::apply

#endif  // KONSUL_CMD_KONSULCTL_APPLY_GIT_H_
