#include "net/faults/faulty_network.h"

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::faults {
namespace {

class FaultyStream final : public env::Stream {
 public:
  FaultyStream(std::list<std::shared_ptr<Pipe>>& all, std::shared_ptr<Pipe> pipe)
      : all_(all), position_(all.insert(all.end(), std::move(pipe))), pipe_(**position_) {}
  FaultyStream(const FaultyStream&) = delete;
  FaultyStream& operator=(const FaultyStream&) = delete;
  ~FaultyStream() override {
    pipe_.Close();
    all_.erase(position_);
  }

  absl::StatusOr<size_t> Read(absl::Span<char> buffer, Instant deadline) override {
    return pipe_.Read(buffer, deadline);
  }
  absl::Status Write(absl::string_view data, Instant deadline) override {
    return pipe_.Write(data, deadline);
  }
  void WakeWhenReadable(fiber::Continuation& continuation) override {
    pipe_.WakeWhenReadable(continuation);
  }
  void WriteLast(absl::string_view data) override { pipe_.WriteLast(data); }
  void CloseWrite() override { pipe_.CloseWrite(); }
  void Close() override { pipe_.Close(); }
  const env::Endpoint& local() const override { return pipe_.plain().local(); }
  const env::Endpoint& peer() const override { return pipe_.plain().peer(); }

 private:
  std::list<std::shared_ptr<Pipe>>& all_;
  const std::list<std::shared_ptr<Pipe>>::iterator position_;
  Pipe& pipe_;
};

class FaultyListener final : public env::Listener {
 public:
  FaultyListener(std::unique_ptr<env::Listener> plain, Leases& leases)
      : plain_(std::move(plain)), leases_(leases) {}

  absl::StatusOr<std::unique_ptr<env::Stream>> Accept(Instant deadline) override {
    if (waiting_ == nullptr) {
      KONSUL_ASSIGN_OR_RETURN(waiting_, plain_->Accept(deadline));
    }
    for (const FaultPtr& fault : leases_.Active()) {
      if (fault->spec.kind != Kind::kNoDescriptors || !leases_.Draw(fault->spec.ppm)) continue;
      leases_.Count(*fault);
      return absl::ResourceExhaustedError(absl::StrCat(
          "accept at ", local().ToString(), ": Too many open files (chaos fault ", fault->id, ")"));
    }
    return std::move(waiting_);
  }
  void Close() override {
    waiting_.reset();
    plain_->Close();
  }
  const env::Endpoint& local() const override { return plain_->local(); }

 private:
  const std::unique_ptr<env::Listener> plain_;
  Leases& leases_;
  // After a failed accept the connection stays in the backlog, as it does with EMFILE.
  std::unique_ptr<env::Stream> waiting_;
};

class FaultySocket final : public env::DatagramSocket {
 public:
  FaultySocket(std::unique_ptr<env::DatagramSocket> plain, Leases& leases, fiber::Group& fibers)
      : state_(std::make_shared<State>()), leases_(leases), fibers_(fibers) {
    state_->plain = std::move(plain);
  }
  FaultySocket(const FaultySocket&) = delete;
  FaultySocket& operator=(const FaultySocket&) = delete;
  ~FaultySocket() override { Close(); }

  absl::StatusOr<env::Datagram> Receive(Instant deadline) override {
    return state_->plain->Receive(deadline);
  }
  absl::Status Send(const env::Endpoint& to, absl::string_view data) override {
    return Intercept(std::nullopt, to, data) ? absl::OkStatus() : state_->plain->Send(to, data);
  }
  absl::Status SendFrom(const std::string& host, const env::Endpoint& to,
                        absl::string_view data) override {
    return Intercept(host, to, data) ? absl::OkStatus() : state_->plain->SendFrom(host, to, data);
  }
  absl::Status ReportErrorsOf(const env::Endpoint& peer) override {
    return state_->plain->ReportErrorsOf(peer);
  }
  void Close() override {
    state_->plain->Close();
    state_->delayed.clear();
    if (state_->pumping) leases_.Notify();
  }
  const env::Endpoint& local() const override { return state_->plain->local(); }

 private:
  struct Delayed {
    std::optional<std::string> host;
    env::Endpoint to;
    std::string data;
  };
  // Shared with the fiber that sends delayed datagrams.
  struct State {
    std::unique_ptr<env::DatagramSocket> plain;
    std::multimap<Instant, Delayed> delayed;
    bool pumping = false;
  };

  // True if the datagram was dropped or delayed.
  bool Intercept(std::optional<std::string> host, const env::Endpoint& to, absl::string_view data) {
    if (leases_.Active().empty()) return false;
    const std::optional<Instant> due = Link(leases_, to, Direction::kSend).Schedule(data.size());
    if (due && *due <= leases_.PlainNow()) return false;
    if (!due || state_->delayed.size() >= kDelayedDatagramsMax) return true;
    state_->delayed.emplace(*due, Delayed{std::move(host), to, std::string(data)});
    if (std::exchange(state_->pumping, true)) {
      if (state_->delayed.begin()->first == *due) leases_.Notify();
    } else {
      fibers_.Spawn("chaos-datagrams",
                    [state = state_, &leases = leases_] { Pump(*state, leases); });
    }
    return true;
  }

  static void Pump(State& state, Leases& leases) {
    while (!state.delayed.empty()) {
      const auto& [due, first] = *state.delayed.begin();
      if (leases.PlainNow() < due && Link(leases, first.to, Direction::kSend).Faulty()) {
        if (!leases.Wait(due).ok()) break;
        continue;
      }
      (first.host ? state.plain->SendFrom(*first.host, first.to, first.data)
                  : state.plain->Send(first.to, first.data))
          .IgnoreError();  // a lost datagram
      state.delayed.erase(state.delayed.begin());
    }
    state.pumping = false;
  }

  const std::shared_ptr<State> state_;
  Leases& leases_;
  fiber::Group& fibers_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<env::Stream>> FaultyNetwork::Dial(const env::Endpoint& to,
                                                                 Instant deadline) {
  if (Link link(leases_, to, Direction::kSend); link.Faulty()) {
    Passage handshake = link.Enter();
    const absl::Status crossed = link.Cross(handshake, 0, false, deadline);
    if (!crossed.ok()) return Annotate(crossed, absl::StrCat("connect to ", to.ToString()));
  }
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::Stream> stream, plain_.Dial(to, deadline));
  return std::make_unique<FaultyStream>(
      pipes_, std::make_shared<Pipe>(std::move(stream), to, leases_, clock_, fibers_));
}

absl::StatusOr<std::unique_ptr<env::Listener>> FaultyNetwork::Listen(const env::Endpoint& at) {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::Listener> listener, plain_.Listen(at));
  return std::make_unique<FaultyListener>(std::move(listener), leases_);
}

absl::StatusOr<std::unique_ptr<env::DatagramSocket>> FaultyNetwork::Bind(const env::Endpoint& at) {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::DatagramSocket> socket, plain_.Bind(at));
  return std::make_unique<FaultySocket>(std::move(socket), leases_, fibers_);
}

void FaultyNetwork::Reset(Fault& fault) {
  for (const std::shared_ptr<Pipe>& pipe : pipes_) {
    if (pipe->ResetBy(fault)) leases_.Count(fault);
  }
}

void FaultyNetwork::Stop() {
  fibers_.Cancel();
  fibers_.Join();
}

}  // namespace konsul::faults
