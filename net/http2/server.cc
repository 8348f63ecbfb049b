#include "net/http2/server.h"

#include <utility>

#include "core/base/check.h"
#include "core/http/contained.h"
#include "net/http2/server_connection.h"

namespace konsul::http2 {

Server::Server(const env::Env& env, const ServerOptions& options, http::Handler handler)
    : env_(env),
      options_(options),
      handler_(http::Contained(env.logger, std::move(handler))),
      replies_(options.replies == nullptr ? own_replies_ : *options.replies),
      stops_(env.scheduler),
      all_gone_(env.scheduler),
      requests_(env.scheduler) {
  requests_.LimitResumed(options.working_max);
}

Server::~Server() { KONSUL_CHECK(connections_.empty(), "Serve() is still running"); }

absl::Status Server::Serve(env::Stream& stream, std::string agent) {
  if (stopping_) return absl::UnavailableError("the server stops");
  const uint64_t id = next_connection_++;
  absl::Status status;
  {
    ServerConnection connection(*this, stream, std::move(agent));
    connections_.emplace(id, &connection);
    status = connection.Run();
    connections_.erase(id);
  }
  all_gone_.WakeAll();
  return status;
}

void Server::Stop(Instant deadline) {
  stopping_ = true;
  for (const auto& [id, connection] : connections_) connection->Drain();
  stops_.WakeAll();
  absl::Status status;
  while (!connections_.empty() && status.ok()) status = all_gone_.Wait(deadline);
  for (const auto& [id, connection] : connections_) connection->Close();
  if (options_.for_clients) requests_.Cancel();
  while (!connections_.empty()) all_gone_.WaitUncancellable();
}

}  // namespace konsul::http2
