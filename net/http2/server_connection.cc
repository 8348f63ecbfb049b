#include "net/http2/server_connection.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/http/contained.h"
#include "net/http2/fields.h"

namespace konsul::http2 {

namespace {

// What an API client's request costs besides its headers and body.
constexpr size_t kRequestBytes = 2048;
// Of an API client's connection. Each can hold a stream window, which is not counted.
constexpr size_t kUploadsMax = 4;

}  // namespace

ServerConnection::ServerConnection(Server& server, env::Stream& stream, std::string agent)
    : server_(server),
      peer_(stream.peer()),
      agent_(std::move(agent)),
      work_ended_(server.env_.scheduler),
      session_(server.env_, stream, Session::Side::kServer, server.options_.limits, *this) {}

ServerConnection::~ServerConnection() { server_.request_bytes_ -= accounted_; }

absl::Status ServerConnection::Run() {
  const absl::Status status = session_.Run();
  while (scheduled_ > 0) work_ended_.WaitUncancellable();
  return status;
}

void ServerConnection::Account() {
  const size_t now = request_bytes_ + session_.memory();
  server_.request_bytes_ += now - accounted_;
  accounted_ = now;
}

void ServerConnection::Hold(Work& work, size_t bytes) {
  if (work.over && work.fiber == nullptr) bytes = 0;
  if (bytes > work.held) server_.held_.Add(work.owner, bytes - work.held);
  if (bytes < work.held) server_.held_.Remove(work.owner, work.held - bytes);
  request_bytes_ += bytes - std::exchange(work.held, bytes);
}

std::shared_ptr<Exchange> ServerConnection::OnBegin() { return std::make_shared<Work>(*this); }

void ServerConnection::OnHead(const std::shared_ptr<Exchange>& exchange) {
  const auto work = std::static_pointer_cast<Work>(exchange);
  if (work->head_too_large) return Refuse(work, 431, "Request Header Fields Too Large");
  const absl::Status status = ReadFields(work->head, work->request);
  if (server_.options_.namespace_of) work->owner = server_.options_.namespace_of(work->request);
  const bool for_client = server_.options_.for_clients;
  Hold(*work, work->head.text_size() + (for_client ? kRequestBytes : 0));
  work->head = Fields();
  if (!status.ok()) {
    return Refuse(work, 400, absl::StrCat("Bad Request: ", status.message()));
  }
  work->request.peer = peer_;
  work->request.agent = agent_;
  work->request.forwarded = !for_client;
  ++server_.request_count_;
  if (!Admit(work)) return;
  if (server_.options_.uploads && server_.options_.uploads(work->request)) {
    if (for_client && uploads_ >= kUploadsMax) {
      return Refuse(work, 503, "Too many uploads on one connection");
    }
    ++uploads_;
    work->request.upload = work.get();
    Begin(work);
  } else if (work->received_all) {
    Begin(work);
  }
  if (!work->received_all &&
      absl::EqualsIgnoreCase(work->request.headers.Get("Expect").value_or(""), "100-continue")) {
    session_.SendContinue(*work);
  }
}

void ServerConnection::OnBody(const std::shared_ptr<Exchange>& exchange) {
  const auto work = std::static_pointer_cast<Work>(exchange);
  if (work->replied) std::string().swap(work->received);
  if (work->begun_work) return;  // whoever reads it has been woken
  Hold(*work, work->held + work->received.size());
  session_.Take(*work, work->request.body);
  uint64_t most = server_.options_.body_bytes_max;
  if (work->request.body.size() > most && server_.options_.larger_body != nullptr)
    most = server_.options_.larger_body(work->request);
  if (work->request.body.size() > most) {
    Refuse(work, 413, absl::StrCat("Request body too large, max size: ", most, " bytes."));
  } else if (Admit(work) && work->received_all) {
    Begin(work);
  }
}

void ServerConnection::OnOver(const std::shared_ptr<Exchange>& exchange) {
  Work& work = static_cast<Work&>(*exchange);
  if (work.fiber != nullptr && !server_.options_.for_clients) server_.requests_.Cancel(work.fiber);
  if (work.request.upload != nullptr) --uploads_;
  // It may stay in `turns_` for a while.
  if (work.fiber == nullptr && work.request.parked == nullptr && work.body == nullptr) {
    std::exchange(work.request, {});
  }
  Hold(work, work.held);
  Account();
}

absl::StatusOr<bool> ServerConnection::Work::Read(std::string& out) {
  while (received.empty() && !received_all && !over) {
    KONSUL_RETURN_IF_ERROR(changed.Wait());
  }
  if (!received.empty()) {
    connection.session_.Take(*this, out);
    return true;
  }
  if (!received_all) return absl::UnavailableError("the client went away inside the body");
  return false;
}

void ServerConnection::Refuse(const std::shared_ptr<Work>& work, int status,
                              absl::string_view text) {
  work->begun_work = true;
  Hold(*work, 0);
  std::exchange(work->request, {.method = work->request.method});
  http::Response response = http::Response::Text(status, text);
  if (status == 503) response.headers.Set("Retry-After", "1");
  Reply(work, response);
}

bool ServerConnection::Admit(const std::shared_ptr<Work>& work) {
  Account();
  // Small ones always pass, though not any number of them from one API client.
  const size_t bytes = server_.options_.for_clients ? request_bytes_ : work->held;
  const size_t most = server_.options_.request_bytes_max;
  if (bytes <= http::ReplyMemory::kSmall || server_.request_bytes_ <= most) return true;
  if (FitsReserve(most, server_.request_bytes_, server_.held_.HeldBy(work->owner))) return true;
  Refuse(work, 503, "Too many large requests at a time");
  return false;
}

void ServerConnection::Begin(const std::shared_ptr<Work>& work) {
  work->begun_work = true;
  turns_.Push(work->owner, work);
  WorkOn();
}

void ServerConnection::WorkOn() {
  const auto has_room = [this](absl::string_view owner) {
    const size_t most = server_.options_.working_each_max;
    // Any number of requests can be woken, so those must not use up the reserve.
    return working_.total() < most ||
           FitsReserve(most, working_.total() - woken_, working_.HeldBy(owner));
  };
  while (const auto next = turns_.Pop(has_room)) {
    const std::shared_ptr<Work>& work = *next;
    if (work->over) continue;
    auto at_once = std::make_unique<fiber::Continuation>(server_.env_.scheduler);
    at_once->Wake();
    Schedule(work, std::move(at_once), Instant::Never());
  }
}

void ServerConnection::Schedule(const std::shared_ptr<Work>& work,
                                std::unique_ptr<fiber::Continuation> reason, Instant deadline) {
  const size_t waits = reason->woken() ? 0 : 1;
  ++scheduled_;
  working_.Add(work->owner, 1 - waits);
  server_.parked_.Add(work->request.name_space, waits);
  auto resume = [this, work, waits, name_space = work->request.name_space] {
    KONSUL_CHECK(scheduled_ > 0 && waits <= server_.parked_count());
    working_.Add(work->owner, waits);
    woken_ += waits;
    server_.parked_.Remove(name_space, waits);
    if (!work->over) DoWork(work);
    working_.Remove(work->owner, 1);
    woken_ -= waits;
    --scheduled_;
    WorkOn();
    work_ended_.WakeAll();
  };
  server_.requests_.Park(std::move(reason), "http2 request", deadline, std::move(resume),
                         work->owner);
}

void ServerConnection::DoWork(const std::shared_ptr<Work>& work) {
  work->fiber = server_.env_.scheduler.current();
  if (work->body == nullptr) {
    AskHandler(work);
  } else {
    SendBody(work);
  }
  work->fiber = nullptr;
  if (!work->over) return;
  Hold(*work, 0);
  Account();
}

absl::Status ServerConnection::TakeSlot(Work& work) {
  if (!server_.options_.for_clients || work.slot.taken()) return absl::OkStatus();
  // A forwarded request that may not wait is started again. If this suspended, the first attempt
  // would reach the server, so a write would be applied twice.
  const auto identify = [&] {
    return work.request.method == "GET" ? server_.options_.identify(work.request)
                                        : http::ByAddress(work.request);
  };
  KONSUL_ASSIGN_OR_RETURN(work.slot, server_.parked_bytes_.Take(work.held, identify));
  return absl::OkStatus();
}

void ServerConnection::AskHandler(const std::shared_ptr<Work>& work) {
  http::Request& request = work->request;
  if (request.parked != nullptr) request.parked->answer_now = !server_.MayPark(request);
  http::Response response = server_.handler_(request);
  const bool may_wait = response.parked != nullptr || response.stream != nullptr;
  const absl::Status room = may_wait ? TakeSlot(*work) : absl::OkStatus();
  if (response.parked != nullptr && !MayPark(*work)) {
    request.parked = std::move(response.parked);
    request.parked->answer_now = true;
    response = server_.handler_(request);
    KONSUL_CHECK(response.parked == nullptr,
                 "a handler that was to answer now did not: ", request.path);
  }
  Hold(*work, work->held - std::min(work->held, request.body.size()));
  std::string().swap(request.body);
  if (server_.env_.scheduler.cancelled() || work->over) return;
  request.parked = std::move(response.parked);
  if (request.parked != nullptr) return Park(work, *request.parked);
  if (!room.ok()) response.headers.Set("X-Konsul-Limit", room.message());
  Reply(work, response);
}

void ServerConnection::Park(const std::shared_ptr<Work>& work, http::Parked& parked) {
  KONSUL_CHECK(parked.wakes != nullptr, "nothing would wake ", work->request.path);
  std::unique_ptr<fiber::Continuation> reason = std::move(parked.wakes);
  reason->WaitIn(work->changed);
  reason->WaitIn(server_.stops_);
  if (server_.stopping_) reason->Wake();
  Schedule(work, std::move(reason), parked.deadline);
}

void ServerConnection::Reply(const std::shared_ptr<Work>& work, const http::Response& response) {
  const bool no_body = work->request.method == "HEAD" || response.status == 204 ||
                       response.status == 304 ||
                       (response.stream == nullptr && response.body.empty());
  work->replied = true;
  std::string().swap(work->received);
  session_.Answer(*work, FieldsOf(response), !no_body);
  if (no_body) return;
  if (response.stream != nullptr || response.body.size() > http::ReplyMemory::kSmall)
    work->counted.ChargeTo(work->request.name_space);
  if (response.stream == nullptr) return session_.Send(*work, response.body, true);
  work->body = response.stream;
  SendBody(work);
}

void ServerConnection::SendBody(const std::shared_ptr<Work>& work) {
  std::string piece;
  while (work->unsent() <= Session::kSendAhead) {
    work->body->answer_now = !MayPark(*work);
    piece.clear();
    const absl::StatusOr<http::BodyStream::Step> step =
        http::NextChunk(server_.env_.logger, *work->body, piece);
    if (server_.env_.scheduler.cancelled() || work->over) return;
    if (!step.ok()) {
      server_.env_.logger.Warn("http2", "a reply could not be finished",
                               {{"path", work->request.path}, {"error", step.status().ToString()}});
      return session_.Reset(*work, NGHTTP2_INTERNAL_ERROR);
    }
    session_.Send(*work, piece, *step == http::BodyStream::Step::kEnd);
    if (*step == http::BodyStream::Step::kEnd) return work->body.reset();
    if (*step == http::BodyStream::Step::kWaits) {
      KONSUL_CHECK(!work->body->answer_now,
                   "a reply that was to end did not: ", work->request.path);
      return Park(work, *work->body);
    }
  }
  // Until the client has taken some of it.
  auto taken = std::make_unique<fiber::Continuation>(server_.env_.scheduler);
  taken->WaitIn(work->changed);
  Schedule(work, std::move(taken), Instant::Never());
}

}  // namespace konsul::http2
