// One connection of the server. Internal to net/http2.
#ifndef KONSUL_NET_HTTP2_SERVER_CONNECTION_H_
#define KONSUL_NET_HTTP2_SERVER_CONNECTION_H_

#include <cstddef>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/fair_queue.h"
#include "core/base/holdings.h"
#include "core/env/env.h"
#include "core/fiber/continuation.h"
#include "core/http/message.h"
#include "core/http/shares.h"
#include "net/http2/server.h"
#include "net/http2/session.h"

namespace konsul::http2 {

class ServerConnection final : private Session::Events {
 public:
  ServerConnection(Server& server, env::Stream& stream, std::string agent);
  ~ServerConnection() override;

  // Suspends until the connection and all work for it are over.
  absl::Status Run();
  void Drain() { session_.Drain(); }
  void Close() { session_.Close(); }

 private:
  // A request while it arrives, is worked on, waits, and is answered.
  struct Work : Exchange, http::BodyReader {
    Work(ServerConnection& connection_in)
        : Exchange(connection_in.server_.env_.scheduler, connection_in.server_.replies_),
          connection(connection_in) {}
    absl::StatusOr<bool> Read(std::string& out) override;

    ServerConnection& connection;
    http::Request request;
    std::string owner;        // ServerOptions::namespace_of
    size_t held = 0;          // of request_bytes_
    bool begun_work = false;  // the handler has the request, or an error was answered
    bool replied = false;
    fiber::Fiber* fiber = nullptr;           // that works on it now
    std::shared_ptr<http::BodyStream> body;  // of the answer, until it ends
    http::Shares::Slot slot;                 // lets an API client's request wait
  };

  std::shared_ptr<Exchange> OnBegin() override;
  void OnHead(const std::shared_ptr<Exchange>& exchange) override;
  void OnBody(const std::shared_ptr<Exchange>& exchange) override;
  void OnOver(const std::shared_ptr<Exchange>& exchange) override;

  // The request is there, or as much as the handler wants.
  void Begin(const std::shared_ptr<Work>& work);
  // Goes on with requests that have waited their turn.
  void WorkOn();
  // Has DoWork called on a fiber once there is a reason, and it is its turn.
  void Schedule(const std::shared_ptr<Work>& work, std::unique_ptr<fiber::Continuation> reason,
                Instant deadline);
  void DoWork(const std::shared_ptr<Work>& work);
  // Waits for what a handler, or a body, waits for.
  void Park(const std::shared_ptr<Work>& work, http::Parked& parked);
  // Gives an API client's request its slot, unless it has one. May suspend.
  absl::Status TakeSlot(Work& work);
  bool MayPark(const Work& work) const {
    return server_.MayPark(work.request) && (!server_.options_.for_clients || work.slot.taken());
  }
  void AskHandler(const std::shared_ptr<Work>& work);
  void Reply(const std::shared_ptr<Work>& work, const http::Response& response);
  void Refuse(const std::shared_ptr<Work>& work, int status, absl::string_view text);
  void SendBody(const std::shared_ptr<Work>& work);
  // What a request holds from now on: its head, and perhaps its body.
  void Hold(Work& work, size_t bytes);
  // Refuses the request with 503 if requests hold too much memory.
  bool Admit(const std::shared_ptr<Work>& work);
  // Tells the server how much memory this connection's requests hold now.
  void Account();

  Server& server_;
  const env::Endpoint peer_;
  const std::string agent_;
  size_t request_bytes_ = 0;                // heads and bodies
  size_t accounted_ = 0;                    // of server_.request_bytes_
  size_t uploads_ = 0;                      // that are open
  size_t scheduled_ = 0;                    // calls of DoWork that are to come or under way
  Holdings working_;                        // of these, those that have a reason, by owner
  size_t woken_ = 0;                        // of `working_`, those that had waited
  FairQueue<std::shared_ptr<Work>> turns_;  // that wait until others of this connection are done
  fiber::WaitList work_ended_;
  Session session_;
};

}  // namespace konsul::http2

#endif  // KONSUL_NET_HTTP2_SERVER_CONNECTION_H_
