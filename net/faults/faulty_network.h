// An env::Network with the active network and no-descriptors faults applied.
//
// Network faults act on dialed streams and on datagrams sent. Accepted streams are never wrapped:
// their source port does not identify the peer, and they carry the requests that heal faults.
#ifndef KONSUL_NET_FAULTS_FAULTY_NETWORK_H_
#define KONSUL_NET_FAULTS_FAULTY_NETWORK_H_

#include <cstddef>
#include <list>
#include <memory>

#include "core/env/network.h"
#include "net/faults/faulty_clock.h"
#include "net/faults/leases.h"
#include "net/faults/pipe.h"

namespace konsul::faults {

inline constexpr size_t kDelayedDatagramsMax = 1024;  // per socket

// All references outlive it, and it outlives its streams and sockets.
class FaultyNetwork final : public env::Network {
 public:
  FaultyNetwork(const env::Env& plain, Leases& leases, const FaultyClock& clock)
      : plain_(plain.network), leases_(leases), clock_(clock), fibers_(plain.scheduler) {}

  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                    Instant deadline) override;
  absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint& at) override;
  absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override;

  // Closes the dialed streams to the fault's peers. Never suspends.
  void Reset(Fault& fault);
  // Drops the traffic in flight. Suspends if there is any, as does the destructor.
  void Stop();

 private:
  env::Network& plain_;
  Leases& leases_;
  const FaultyClock& clock_;
  std::list<std::shared_ptr<Pipe>> pipes_;  // of the streams in use
  fiber::Group fibers_;
};

}  // namespace konsul::faults

#endif  // KONSUL_NET_FAULTS_FAULTY_NETWORK_H_
