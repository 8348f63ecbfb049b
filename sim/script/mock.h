// Stands in for everything that nodes contact: HTTP servers, DNS recursors, watch handlers and
// konsul-identity. A script sets the responses and inspects the requests.
//
// Owned by the workload; outlives the nodes. Only Serve suspends.
#ifndef KONSUL_SIM_SCRIPT_MOCK_H_
#define KONSUL_SIM_SCRIPT_MOCK_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/env/env.h"
#include "core/env/identity_helper.h"
#include "core/env/names.h"
#include "core/env/programs.h"
#include "core/env/tls.h"
#include "re2/re2.h"
#include "sim/script/result.h"

namespace konsul::script {

class Mock final : public env::IdentityHelper,
                   public env::Names,
                   public env::Programs,
                   public env::Tls {
 public:
  explicit Mock(std::string ip) : ip_(std::move(ip)) {}

  const std::string& ip() const { return ip_; }
  // Until the fiber is cancelled.
  void Serve(const env::Env& env);
  // The steps `mock` and `received`. InvalidArgument if the operands are wrong.
  absl::Status Add(absl::string_view operands, http::Headers headers);
  absl::StatusOr<Result> Take(absl::string_view pattern);

  absl::StatusOr<std::string> Run(Purpose, const std::string&, std::string request,
                                  Duration) override;
  absl::StatusOr<env::ProgramEnd> Run(const std::vector<std::string>& words, size_t output_max,
                                      Instant, const env::ProgramOptions& options) override;
  absl::StatusOr<std::vector<std::string>> Find(const std::string& host, Instant) override;
  // Without encryption.
  std::unique_ptr<env::Network> Over(env::Network& network, Peer) override;
  std::unique_ptr<env::Network> OverWith(env::Network& network, Peer peer, std::string) override {
    return Over(network, peer);
  }

 private:
  void Record(const http::Request& request);
  Result Match(const http::Request& request) const;
  Result Call(const char* method, std::string target, std::string body, http::Headers headers = {});
  std::string Resolve(const char* method, const std::string& query);
  void ServeDns(const env::Env& env, fiber::Group& group);

  const std::string ip_;
  std::vector<std::pair<std::unique_ptr<RE2>, Result>> routes_;  // the last match counts
  std::vector<std::pair<std::string, Json>> received_;           // with the text that is matched
  bool overflowed_ = false;
};

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_MOCK_H_
