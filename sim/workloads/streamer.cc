#include "sim/workloads/streamer.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/http/uri.h"
#include "net/http/client.h"
#include "sim/workloads/kv_reply.h"
#include "sim/workloads/subscriber.h"

namespace konsul::workloads {
namespace {

constexpr Duration kPauseAfterError = 20ms;
constexpr char kServices[] = "services:";
// Pieces read from one server, on average.
constexpr uint64_t kStay = 30;

class Streamer {
 public:
  Streamer(const env::Env& env, size_t number, Streamers& shared)
      : env_(env),
        number_(number),
        shared_(shared),
        oracle_(shared.oracle),
        random_(env.random.Fork(absl::StrCat("streamer ", number))) {}

  void Run() {
    while (!env_.scheduler.cancelled()) {
      shared_.websocket ? Subscribe() : Follow();
      if (!env_.Sleep(kPauseAfterError).ok()) return;
    }
  }

 private:
  void Follow() {
    const std::vector<env::Endpoint>& servers = shared_.context.servers;
    http::Client client(env_, servers[random_.Below(servers.size())]);
    server_ = client.server().host;
    std::string target = Target();
    const uint64_t position = oracle_.position(number_);
    // A stale stream may be resumed at a server that is behind the leader.
    if (position != 0 && random_.Chance(1, 2)) target += "&stale";
    http::Request request = http::Request::Make("GET", target);
    if (position != 0) request.headers.Set("Last-Event-ID", absl::StrCat(position));
    const auto reply = client.Begin(request, env_.After(shared_.patience));
    if (!reply.ok()) return;
    if (reply->status >= 500 || reply->status == 429 || reply->status == 408) return;
    if (reply->status != 200) return Refused(client, reply->status);
    if (position != 0) ++shared_.resumed;
    buffer_.clear();
    event_ = Event();
    whole_ = StreamData();
    while (!random_.Chance(1, kStay)) {
      const auto more = client.ReadBody(buffer_, env_.After(shared_.patience));
      if (!more.ok() || !*more || !Learn()) return;
    }
  }

  // The same over /v1/ws.
  void Subscribe() {
    const std::vector<env::Endpoint>& servers = shared_.context.servers;
    const env::Endpoint server = servers[random_.Below(servers.size())];
    server_ = server.host;
    const uint64_t position = oracle_.position(number_);
    boost::json::object parameters;
    const std::string target = Target();
    const auto query = http::ParseQuery(target.substr(target.find('?') + 1));
    for (const http::QueryParameter& each : query.value()) {
      boost::json::value& values = parameters[each.key];
      (values.is_array() ? values.get_array() : values.emplace_array()).emplace_back(each.value);
    }
    if (position != 0 && random_.Chance(1, 2)) parameters["stale"] = "";
    Subscriber subscriber(env_, shared_.patience);
    const char* topic = FollowsServices() ? "services" : "kv";
    if (!subscriber.Open(server, topic, std::move(parameters), position).ok()) return;
    if (position != 0) ++shared_.resumed;
    whole_ = StreamData();
    while (!random_.Chance(1, kStay)) {
      const absl::StatusOr<Subscriber::Message> message = subscriber.Next();
      if (!message.ok() || message->status >= 500 || message->status == 429) return;
      if (message->event == "error") return Refused(int(message->status), message->text);
      const std::string id = message->index == 0 ? "" : absl::StrCat(message->index);
      if (!Dispatch({message->event, message->text, id})) return;
    }
  }

  bool FollowsServices() const {
    return absl::StartsWith(oracle_.prefixes(number_).front(), kServices);
  }

  std::string Target() const {
    std::string target = FollowsServices() ? "/v1/stream/services?" : "/v1/stream?table=kv";
    for (absl::string_view prefix : oracle_.prefixes(number_)) {
      if (!absl::ConsumePrefix(&prefix, kServices)) {
        absl::StrAppend(&target, "&prefix=", prefix);
      } else if (absl::ConsumeSuffix(&prefix, "/")) {
        absl::StrAppend(&target, "&service=", prefix);
      }
    }
    if (oracle_.coalesces(number_) && !FollowsServices()) target += "&coalesce";
    return target;
  }

  void Refused(http::Client& client, int status) {
    std::string text;
    while (true) {
      const auto more = client.ReadBody(text, env_.After(shared_.patience));
      if (!more.ok()) return;
      if (!*more) return Refused(status, text);
    }
  }

  void Refused(int status, const std::string& text) {
    if (IsRefusal(status, text)) return;
    const size_t at = text.find("can resume from index ");
    uint64_t oldest = 0;
    const std::string rest = at == std::string::npos ? "" : text.substr(at + 22);
    if (status != 410 || !absl::SimpleAtoi(rest.substr(0, rest.find('.')), &oldest)) {
      return Unexpected(absl::StrCat(status, ": ", text));
    }
    ++shared_.too_late;
    oracle_.OnTooLate(number_, server_, oldest);
  }

  // What is complete of that which came; false: begin anew.
  bool Learn() {
    size_t begin = 0;
    for (size_t end; (end = buffer_.find('\n', begin)) != std::string::npos; begin = end + 1) {
      const absl::string_view line = absl::string_view(buffer_).substr(begin, end - begin);
      if (line.empty()) {
        const Event event = std::exchange(event_, Event());
        if (!event.data.empty() && !Dispatch(event)) return false;
      } else if (absl::ConsumePrefix(&(rest_ = line), "event: ")) {
        event_.name = std::string(rest_);
      } else if (absl::ConsumePrefix(&(rest_ = line), "data: ")) {
        event_.data = std::string(rest_);
      } else if (absl::ConsumePrefix(&(rest_ = line), "id: ")) {
        event_.id = std::string(rest_);
      }
    }
    buffer_.erase(0, begin);
    return true;
  }

  struct Event {
    std::string name, data, id;
  };

  bool Dispatch(const Event& event) {
    // The stream ends, and can be resumed.
    if (event.name == "access-changed") return false;
    absl::StatusOr<StreamData> data = ParseStreamData(event.data);
    if (!data.ok()) {
      Unexpected(absl::StrCat(data.status().message(), ": ", event.data.substr(0, 200)));
      return false;
    }
    const bool whole = !data->more && event.name != "too-late";
    if (event.id != (whole ? absl::StrCat(data->index) : "")) {
      Unexpected(absl::StrCat("id \"", event.id, "\" with ", event.data.substr(0, 200)));
      return false;
    }
    std::move(data->rows.begin(), data->rows.end(), std::back_inserter(whole_.rows));
    if (data->more) return true;
    const StreamData all = std::exchange(whole_, StreamData());
    if (event.name == "progress") {
      ++shared_.progress;
      oracle_.OnProgress(number_, server_, data->index);
    } else if (event.name == "too-late") {
      ++shared_.too_late;
      oracle_.OnTooLate(number_, server_, data->oldest);
      return false;
    } else if (event.name == "state") {
      ++shared_.states;
      // Who follows services is not told that it is too late, but what there is.
      if (FollowsServices()) oracle_.OnBeginsAnew(number_, server_);
      checkers::StreamCompleteness::Rows rows;
      for (const auto& [key, row] : all.rows) rows[key] = row.value_or("(gone)");
      oracle_.OnState(number_, server_, data->index, rows);
    } else {
      ++shared_.changes;
      const checkers::StreamCompleteness::Changes changes(all.rows.begin(), all.rows.end());
      if (changes.size() != all.rows.size()) Unexpected("a key twice");
      oracle_.OnChanges(number_, server_, data->index, changes);
    }
    return true;
  }

  void Unexpected(const std::string& what) {
    shared_.context.findings.Report(
        "unexpected-reply",
        absl::StrCat("streamer ", number_, " was answered by ", server_, " with ", what));
  }

  const env::Env env_;
  const size_t number_;
  Streamers& shared_;
  checkers::StreamCompleteness& oracle_;
  env::Random random_;
  std::string server_;
  std::string buffer_;
  absl::string_view rest_;
  Event event_;       // that is arriving
  StreamData whole_;  // of the pieces that came of it
};

}  // namespace

void RunStreamer(const env::Env& env, size_t streamer, Streamers& shared) {
  Streamer(env, streamer, shared).Run();
}

}  // namespace konsul::workloads
