// One server's HTTP API, as konsulctl asks it.
#ifndef KONSUL_CMD_KONSULCTL_API_H_
#define KONSUL_CMD_KONSULCTL_API_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "cmd/client/tls_network.h"
#include "core/client/follower.h"
#include "core/env/env.h"
#include "net/http/client.h"

namespace konsul::ctl {

// One key as the API tells it.
struct KvPair {
  std::string key;
  std::string value;
  uint64_t flags = 0;
  uint64_t create_index = 0;
  uint64_t modify_index = 0;
  uint64_t lock_index = 0;
  std::string session;

  friend bool operator==(const KvPair&, const KvPair&) = default;
};

// Belongs to one fiber at a time; others take Clone().
class Api {
 public:
  // What the responses so far have shown, for visibility.h.
  struct Observed {
    bool wrote = false;         // a request was not a GET
    bool filtered = false;      // ACLs removed results
    bool default_deny = false;  // a list came from a cluster whose ACLs deny by default
    bool last_was_empty = false;
    bool changed_agent = false;  // a write went to the agent itself
    bool reported_filter = false, reported_deny = false;
    std::set<std::string> warnings;  // of the responses to writes, until they are printed
  };
  struct Options {
    std::string token;
    std::string datacenter;   // the server's own when empty
    std::string basic_auth;   // "USER[:PASSWORD]", for a proxy in front of the agent
    client::TlsSettings tls;  // read by Open
    std::string name_space;   // that of the token when empty
    bool stale = false;       // reads may be served by any server
    std::optional<std::string> idempotency_key = {};
    std::string automation = {};  // the program that acts for the user, for the audit log
    bool own_copy = false;        // during a migration, no request goes on to Consul
    bool is_source = false;       // the flags that name it begin with -from
    // Set by Open.
    std::string address;                        // as written
    std::shared_ptr<env::Network> tls_network;  // shared by copies; null without TLS
    std::string host_header;                    // empty without TLS
    std::shared_ptr<Observed> observed = std::make_shared<Observed>();  // shared by copies
  };
  // What to ask for.
  struct Question {
    std::string method = "GET";
    std::string path;
    std::vector<http::QueryParameter> query = {};
    std::string body = {};
    Duration timeout = kTimeout;
  };

  Api(const env::Env& env, const env::Endpoint& server) : Api(env, server, Options()) {}
  Api(const env::Env& env, const env::Endpoint& server, Options options);
  // For an address as people write it. Uses TLS for https:// and with `options.tls.enabled`, but
  // never on a unix socket. Blocks to resolve the name and read the TLS files; does not connect.
  static absl::StatusOr<std::unique_ptr<Api>> Open(const env::Env& env, absl::string_view address,
                                                   Options options);

  static constexpr Duration kTimeout = 60s;

  // Suspends. A reply with any status; a connection that fails is an error with a text for people.
  absl::StatusOr<http::Response> Send(Question question);
  // As Send, for what is too long for memory: the reply comes without its body, which ReadBody
  // gives then; `upload`, if any, is the body of the question. Any status.
  absl::StatusOr<http::Response> Begin(Question question,
                                       const http::Client::Upload* upload = nullptr);
  // Appends what comes next, at least a byte; false at the end. An error when nothing came for so
  // long, or the server gave up.
  absl::StatusOr<bool> ReadBody(std::string& out, Duration timeout = kTimeout);
  // A reply with status 200 or 404; any other is an error with the server's text.
  absl::StatusOr<http::Response> Call(absl::string_view method, absl::string_view path,
                                      std::vector<http::QueryParameter> query = {},
                                      std::string body = "", Duration timeout = kTimeout);
  // As Call, for the next GET of `follower`, once that is due. Passes a response to the follower;
  // after an error, a caller that retries calls Follower::Fail.
  absl::StatusOr<http::Response> Poll(client::Follower& follower, absl::string_view path,
                                      std::vector<http::QueryParameter> query = {});

  // The same server over a connection of its own.
  std::unique_ptr<Api> Clone() const {
    return std::make_unique<Api>(env_, client_.server(), options_);
  }

  const Options& options() const { return options_; }
  const env::Endpoint& server() const { return client_.server(); }
  // As given to Open, or else the endpoint.
  std::string address() const {
    return options_.address.empty() ? server().ToString() : options_.address;
  }
  const env::Env& env() const { return env_; }

 private:
  http::Request RequestOf(Question question) const;
  absl::Status Explain(const absl::Status& error, const http::Request& request) const;

  env::Env env_;
  Options options_;
  http::Client client_;
};

// The error that says what a server answered; PermissionDenied for status 403.
absl::Status UnexpectedReply(const http::Response& reply);

// Reads the JSON array with which /v1/kv answers.
absl::StatusOr<std::vector<KvPair>> ParsePairs(absl::string_view json);
// Reads a JSON array of strings.
absl::StatusOr<std::vector<std::string>> ParseStrings(absl::string_view json);
// `text` as a JSON string, quotes included.
std::string JsonString(absl::string_view text);

// Has the warnings of a response printed when the command ends. Those of writes always are.
void NoteWarnings(const http::Response& reply, Api::Observed& seen);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_API_H_
