#include "core/agent/protocols/connection.h"

#include <utility>

#include "core/agent/protocols/protocol.h"
#include "core/base/status.h"

namespace konsul::protocols {

absl::StatusOr<std::unique_ptr<Connection>> Connection::Open(const env::Env& env,
                                                             env::Network& network, Target target,
                                                             Instant deadline) {
  // In the order of System.
  constexpr decltype(&MakeRedis) kMakers[] = {&MakePostgres, &MakeMysql, &MakeRedis, &MakeMongo,
                                              &MakeKafka};
  KONSUL_ASSIGN_OR_RETURN(auto stream, network.Dial(target.server, deadline));
  const bool has_password = !target.password.empty();
  const auto make = kMakers[static_cast<size_t>(target.system)];
  auto protocol = make(env, std::move(target), std::move(stream));
  protocol->Begin(deadline);
  const absl::Status status = protocol->LogIn();
  if (status.ok()) {
    return std::unique_ptr<Connection>(new Connection(std::move(protocol), env.clock.Now()));
  }
  if (!has_password || !absl::IsInvalidArgument(status)) return status;
  // Without the bytes that it sent, which may echo the login.
  return absl::InvalidArgumentError("the server speaks another protocol");
}

Connection::Connection(std::unique_ptr<Protocol> protocol, Instant opened)
    : protocol_(std::move(protocol)), opened_(opened) {}

Connection::~Connection() { protocol_->Close(); }

absl::StatusOr<Report> Connection::Check(Instant deadline) {
  protocol_->Begin(deadline);
  KONSUL_ASSIGN_OR_RETURN(Standing standing, protocol_->QueryRole());
  Report report = {.role = standing.role,
                   .warning = std::move(standing.warning),
                   .is_detached = standing.is_detached};
  if (report.role != Role::kReplica) return report;
  if (lag_error_.empty()) {
    const auto lag = protocol_->QueryLag();
    if (!lag.ok() && !absl::IsFailedPrecondition(lag.status())) return lag.status();
    lag_error_ = std::string(lag.status().message());
    report.lag = lag.value_or(std::nullopt);
    report.stopped = lag.ok() && !report.lag;
  }
  report.lag_error = lag_error_;
  report.lag_doubt = protocol_->lag_doubt;
  return report;
}

absl::StatusOr<Description> Connection::Describe(const Scope& scope, Instant deadline) {
  protocol_->Begin(deadline);
  return protocol_->Describe(scope);
}

bool Connection::is_reusable() const { return protocol_->IsReusable(); }

Progress& Connection::progress() { return protocol_->progress; }

}  // namespace konsul::protocols
