// Everything that a probe can contact, as stubs that record their calls and return scripted
// outcomes. They open no socket and never suspend.
#ifndef KONSUL_SIM_TRIALS_AGENT_PEERS_H_
#define KONSUL_SIM_TRIALS_AGENT_PEERS_H_

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "core/agent/probe.h"
#include "sim/trials/agent/support.h"

namespace konsul::sim::agent_trials {

class Peers final : public env::Tls, public env::Names, public env::Programs {
 public:
  class Network final : public env::Network {
   public:
    Network(Peers& peers, std::string via) : peers_(peers), via_(std::move(via)) {}
    absl::Status Call(const env::Endpoint& to, const std::string& what, Instant deadline) {
      return peers_.Call(absl::StrCat(to.host, " ", to.port, via_, ": ", what), deadline);
    }
    absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                      Instant deadline) override {
      KONSUL_RETURN_IF_ERROR(Call(to, "dial", deadline));
      return std::unique_ptr<env::Stream>();
    }
    absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint&) override {
      return absl::UnimplementedError("checks do not listen");
    }
    absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override {
      return std::make_unique<Socket>(peers_, at);
    }

   private:
    Peers& peers_;
    const std::string via_;
  };

  // Lacks nothing; a trial takes away what the agent is not to have.
  agent::Means AllMeans() {
    const auto stub = [](env::Network& network) { return static_cast<Network*>(&network); };
    return {.fetch = [=, this](env::Network& network, const env::Endpoint& to,
                               const http::Request& request, size_t,
                               Instant deadline) -> absl::StatusOr<http::Response> {
              std::string text = request.method + " " + request.target + " " + request.body;
              for (const char* name :
                   {"Host", "User-Agent", "Accept", "Connection", "Authorization", "Cookie",
                    "Content-Type", "Content-Length", "Transfer-Encoding"}) {
                if (const auto value = request.headers.Get(name))
                  absl::StrAppend(&text, "|", *value);
              }
              KONSUL_RETURN_IF_ERROR(stub(network)->Call(to, text, deadline));
              return Next(responses);
            },
            .grpc =
                [=](env::Network& network, const env::Endpoint& to, const std::string& authority,
                    absl::string_view service, Instant deadline) {
                  return stub(network)->Call(to, absl::StrCat(authority, " ", service), deadline);
                },
            .h2ping = [=](env::Network& network, const env::Endpoint& to,
                          Instant deadline) { return stub(network)->Call(to, "ping", deadline); },
            .programs = this,
            .programs_of_clients = true,
            .names = this,
            .tls = this};
  }

  std::unique_ptr<env::Network> Over(env::Network&, Peer peer) override {
    return std::make_unique<Network>(
        *this,
        absl::StrCat(" TLS ", peer.name, peer.anybody ? " unverified " : " ", peer.protocol));
  }
  std::unique_ptr<env::Network> OverWith(env::Network&, Peer, std::string) override { return {}; }
  absl::StatusOr<std::vector<std::string>> Find(const std::string& host, Instant limit) override {
    KONSUL_RETURN_IF_ERROR(Call("resolve " + host, limit));
    return addresses;
  }
  absl::StatusOr<env::ProgramEnd> Run(const std::vector<std::string>& words, size_t, Instant limit,
                                      const env::ProgramOptions&) override {
    KONSUL_RETURN_IF_ERROR(Call("run " + absl::StrJoin(words, " "), limit));
    return program;
  }

  Instant deadline;                   // that each call has to pass on
  std::string calls;                  // one per line
  std::deque<absl::Status> outcomes;  // of the next calls
  std::deque<http::Response> responses;
  std::vector<std::string> addresses;
  env::ProgramEnd program;
  Network plain{*this, ""};

 private:
  class Socket final : public env::DatagramSocket {
   public:
    Socket(Peers& peers, env::Endpoint at) : peers_(peers), at_(std::move(at)) {}
    absl::Status ReportErrorsOf(const env::Endpoint& peer) override {
      watched_ = peer;
      return absl::OkStatus();
    }
    absl::Status Send(const env::Endpoint& to, absl::string_view) override {
      sent_ = absl::StrCat("datagram from ", at_.host, " to ", to.host, " ", to.port,
                           to == watched_ ? "" : " without ICMP errors");
      return absl::OkStatus();
    }
    absl::StatusOr<env::Datagram> Receive(Instant limit) override {
      KONSUL_RETURN_IF_ERROR(peers_.Call(sent_, limit));
      return env::Datagram();
    }
    void Close() override {}
    const env::Endpoint& local() const override { return at_; }

   private:
    Peers& peers_;
    env::Endpoint at_, watched_;
    std::string sent_;
  };

  template <typename T>
  static T Next(std::deque<T>& script) {
    if (script.empty()) return {};
    T next = std::move(script.front());
    script.pop_front();
    return next;
  }
  absl::Status Call(const std::string& text, Instant limit) {
    absl::StrAppend(&calls, text, limit == deadline ? "\n" : " with another deadline\n");
    return Next(outcomes);
  }
};

}  // namespace konsul::sim::agent_trials

#endif  // KONSUL_SIM_TRIALS_AGENT_PEERS_H_
