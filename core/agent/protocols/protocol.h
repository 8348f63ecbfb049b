// What the clients of connection.h share: a bounded reader, binary fields and SCRAM. Suspension and
// errors are as described there.
#ifndef KONSUL_CORE_AGENT_PROTOCOLS_PROTOCOL_H_
#define KONSUL_CORE_AGENT_PROTOCOLS_PROTOCOL_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/agent/protocols/connection.h"
#include "core/base/time.h"
#include "core/env/env.h"

namespace konsul::protocols {

// Unsigned integers of `size` bytes, big- or little-endian.
std::string Big(uint64_t value, size_t size);
std::string Little(uint64_t value, size_t size);
// With a terminating zero byte.
inline std::string Terminated(absl::string_view text) { return std::string(text) + '\0'; }
// `algorithm` is OpenSSL's name.
std::string Digest(const char* algorithm, absl::string_view data);
// Bytewise, for the length of `a`; `b` is at least as long.
std::string Xor(std::string a, absl::string_view b);
// Nothing unless `text` is a number. Negative values count as zero.
std::optional<Duration> ParseSeconds(absl::string_view text);

// Reads the fields of a message, which outlives it. Past the end, fields are empty or zero.
class Cursor {
 public:
  explicit Cursor(absl::string_view message) : rest_(message) {}
  bool ok() const { return ok_; }  // no read went past the end
  absl::string_view rest() const { return rest_; }

  absl::string_view Take(size_t size);
  absl::string_view Terminated();
  uint64_t Big(size_t size);
  uint64_t Little(size_t size);

 private:
  absl::string_view rest_;
  bool ok_ = true;
};

// How much later than due a replica may hear from an idle primary.
inline constexpr Duration kHeartbeatSlack = 2s;

struct Standing {
  Role role = Role::kNone;
  std::string warning = {};  // Report::warning
  bool is_detached = false;  // Report::is_detached
};

class Protocol {
 public:
  Protocol(const env::Env& env, Target target, std::unique_ptr<env::Stream> stream)
      : env_(env), target_(std::move(target)), stream_(std::move(stream)) {}
  virtual ~Protocol() = default;

  // Starts a call: resets the limit of the responses.
  void Begin(Instant deadline);
  void Close() { stream_->WriteLast(goodbye_); }

  virtual absl::Status LogIn() = 0;
  virtual absl::StatusOr<Standing> QueryRole() = 0;
  // Directly after QueryRole has found a replica. Nothing: replication has stopped. After
  // FailedPrecondition the connection is still usable.
  virtual absl::StatusOr<std::optional<Duration>> QueryLag() { return std::nullopt; }
  virtual absl::StatusOr<Description> Describe(const Scope& scope) = 0;
  virtual bool IsReusable() const { return true; }

  Progress progress;
  std::string lag_doubt;  // QueryLag sets it

 protected:
  // Sends the next SASL message and returns the server's.
  using Exchange = absl::FunctionRef<absl::StatusOr<std::string>(const std::string&)>;

  absl::StatusOr<std::string> Read(size_t size);
  absl::StatusOr<std::string> ReadLine();  // without its CRLF
  absl::Status Write(absl::string_view data) { return stream_->Write(data, deadline_); }
  Duration TimeLeft() const { return deadline_ - env_.clock.Now(); }
  // Does nothing unless the target has TLS.
  absl::Status StartTls();
  // RFC 5802 with `algorithm`, without channel binding or SASLprep.
  absl::Status Scram(const char* algorithm, absl::string_view user, Exchange exchange);

  // The error for an unexpected message, and for the server's own error text.
  static absl::Status Foreign(absl::string_view received);
  static absl::Status Refused(absl::string_view text);
  // Appends HOST and PORT if they form an address.
  static void AddPeer(absl::string_view host, absl::string_view port,
                      std::vector<env::Endpoint>& peers);

  const env::Env env_;
  const Target target_;
  std::string goodbye_;  // sent before closing

 private:
  absl::Status Fill();

  std::unique_ptr<env::Stream> stream_;
  std::string buffer_;
  size_t consumed_ = 0;  // of `buffer_`
  size_t bytes_left_ = 0;
  Instant deadline_ = Instant::Past();
};

std::unique_ptr<Protocol> MakePostgres(const env::Env&, Target, std::unique_ptr<env::Stream>);
std::unique_ptr<Protocol> MakeMysql(const env::Env&, Target, std::unique_ptr<env::Stream>);
std::unique_ptr<Protocol> MakeRedis(const env::Env&, Target, std::unique_ptr<env::Stream>);
std::unique_ptr<Protocol> MakeMongo(const env::Env&, Target, std::unique_ptr<env::Stream>);
std::unique_ptr<Protocol> MakeKafka(const env::Env&, Target, std::unique_ptr<env::Stream>);

}  // namespace konsul::protocols

#endif  // KONSUL_CORE_AGENT_PROTOCOLS_PROTOCOL_H_
