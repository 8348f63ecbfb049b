// Answers DNS questions that come by UDP and TCP (RFC 1035, 4.2; RFC 7766).
#ifndef KONSUL_NET_DNS_SERVER_H_
#define KONSUL_NET_DNS_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/dns/message.h"
#include "core/dns/zone.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "net/dns/cookies.h"
#include "net/dns/limiter.h"

namespace konsul::dns {

// Owned by the composition root. Fibers of env's scheduler only.
class Server {
 public:
  struct Options {
    // Questions for which something has to be looked up, at once; of those by TCP, for which others
    // are asked. Beyond, those by UDP are dropped, for who asks asks again, and the others keep
    // those behind them waiting.
    size_t lookups_max = 1024;
    Duration lookup = 2s;  // less than resolvers wait
    // With one more, the one that has been silent for longest ends.
    size_t connections_max = 256;
    Duration silence = 10s;  // until a connection ends
  };
  struct Stats {
    uint64_t udp = 0, tcp = 0;  // questions
    uint64_t dropped = 0;       // without an answer
    uint64_t shortened = 0;     // answers by UDP that were too many for one network (limiter.h)
  };

  Server(const env::Env& env, std::shared_ptr<Zone> zone, const Options& options);
  Server(const env::Env& env, std::shared_ptr<Zone> zone)
      : Server(env, std::move(zone), Options()) {}
  // Suspends until everything has ended.
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Both return when the fiber is cancelled or the socket is closed, which outlives this.
  void ServeUdp(env::DatagramSocket& socket);
  void ServeTcp(env::Listener& listener);

  // For all questions that come from now on. Suspends until the one before has ended, unless it
  // still answers some.
  void Use(std::shared_ptr<Zone> zone) { zone_ = std::move(zone); }
  // Chooses the zone for a client's address; null: the usual one. May suspend.
  std::function<std::shared_ptr<Zone>(const std::string& host)> zone_for;
  const Stats& stats() const { return stats_; }
  size_t connections() const { return open_.size(); }

 private:
  struct Connection;
  struct Question {
    Query query;
    env::Endpoint from;
    std::string to;  // this machine's address, if there are several (env::Datagram)
    size_t size;
    bool is_known;  // by its cookie: the address is not forged
  };

  std::shared_ptr<Zone> ZoneOf(const Question& question) const;
  // Nothing when it deserves no answer.
  std::optional<Question> Read(const env::Datagram& packet) const;
  void Reply(env::DatagramSocket& socket, const Question& question, const std::string& answer);
  void Converse(const std::shared_ptr<Connection>& connection);
  // Whether the connection can go on.
  bool Reply(Connection& connection, const absl::StatusOr<std::string>& answer);
  void End(Connection& connection);
  // The next whole question; empty when there is none any more.
  std::string ReadQuestion(Connection& connection);

  const env::Env env_;
  std::shared_ptr<Zone> zone_;
  const Options options_;
  const Cookies cookies_;
  Limiter limiter_;
  Stats stats_;
  size_t lookups_ = 0;
  std::list<Connection*> open_;  // the one that has been silent for longest first
  fiber::Group fibers_;
};

}  // namespace konsul::dns

#endif  // KONSUL_NET_DNS_SERVER_H_
