#include "cmd/konsulctl/sync/sinks.h"

#include <fcntl.h>
#include <re2/re2.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <cerrno>
#include <memory>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/output_file.h"
#include "core/agent/url.h"
#include "core/agent/webhook.h"
#include "core/base/status.h"
#include "core/env/connected_network.h"

namespace konsul::ctl::sync {
namespace {

using Events = std::vector<CloudEvent>;
constexpr Duration kTimeout = 30s;

// Opens the file for each batch, so that it can be rotated.
absl::Status AppendToFile(const std::string& path, const Events& events) {
  const auto failed = [&] { return absl::ErrnoToStatus(errno, "cannot write " + path); };
  const int fd = open(path.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (fd < 0) return failed();
  const absl::Cleanup closing = [fd] { close(fd); };
  // A crash may have left half a line.
  const off_t size = lseek(fd, 0, SEEK_END);
  char last = '\n';
  if (size > 0 && pread(fd, &last, 1, size - 1) != 1) return failed();
  std::string text = last == '\n' ? "" : "\n";
  for (const CloudEvent& event : events) absl::StrAppend(&text, event.json, "\n");
  for (absl::string_view rest = text; !rest.empty();) {
    const ssize_t written = write(fd, rest.data(), rest.size());
    if (written < 0) return failed();
    rest.remove_prefix(static_cast<size_t>(written));
  }
  if (IsStream(path)) return absl::OkStatus();
  if (fdatasync(fd) != 0) return failed();
  return size == 0 ? SyncDirectoryOf(path) : absl::OkStatus();
}

// Repeats an event that the destination finds too large (OutOfRange) without its value, so that it
// cannot block the later ones.
absl::Status SendEach(const Events& events,
                      absl::FunctionRef<absl::Status(const CloudEvent&)> send) {
  for (const CloudEvent& event : events) {
    absl::Status status = send(event);
    if (absl::IsOutOfRange(status)) {
      boost::json::value smaller = boost::json::parse(event.json);
      boost::json::object& data = smaller.at("data").as_object();
      if (!data["Value"].is_string()) return status;
      data["Value"] = nullptr;
      data["Hidden"] = "size";
      status = send({event.id, serialize(smaller)});
    }
    KONSUL_RETURN_IF_ERROR(status);
  }
  return absl::OkStatus();
}

absl::Status Post(const cloud::Web& web, const agent::Url& url, const std::string& key,
                  const CloudEvent& event) {
  http::Request request = http::Request::Make("POST", url.target, event.json);
  request.headers.Set("Content-Type", "application/cloudevents+json; charset=utf-8");
  agent::SignWebhook(key, event.id, web.env.clock.WallNow(), request);
  if (!url.credentials.empty()) {
    request.headers.Set("Authorization", "Basic " + absl::Base64Escape(url.credentials));
  }
  const Instant deadline = web.env.After(kTimeout);
  return web
      .Retry("the webhook", deadline, [&] { return web.Send(url.ToString(), request, deadline); })
      .status();
}

// Publishes to JetStream, which acknowledges what it has stored:
// https://docs.nats.io/reference/reference-protocols/nats-protocol
struct Nats {
  absl::StatusOr<std::string> ReadLine() {
    size_t end = 0;
    while ((end = buffer.find("\r\n")) == std::string::npos) {
      if (buffer.size() > 1 << 20) return absl::UnavailableError("NATS sent a line over 1 MiB");
      char bytes[4096];
      KONSUL_ASSIGN_OR_RETURN(const size_t size, stream->Read(bytes, deadline));
      if (size == 0) return absl::UnavailableError("NATS closed the connection");
      buffer.append(bytes, size);
    }
    const std::string line = buffer.substr(0, end);
    buffer.erase(0, end + 2);
    if (line.starts_with("-ERR")) return absl::UnavailableError("NATS: " + line);
    return line;
  }

  absl::Status Connect() {
    buffer.clear();
    KONSUL_ASSIGN_OR_RETURN(stream, web.env.network.Dial(server, deadline));
    KONSUL_ASSIGN_OR_RETURN(const std::string info, ReadLine());
    if (!info.starts_with("INFO ")) return absl::UnavailableError("the server is not NATS");
    RE2::PartialMatch(info, R"("max_payload":\s*(\d+))", &payload_max);
    if (use_tls) {
      buffer.clear();
      env::ConnectedNetwork plain(std::move(stream));
      KONSUL_ASSIGN_OR_RETURN(stream,
                              web.tls.Over(plain, {.name = server.host})->Dial(server, deadline));
    }
    boost::json::object login = {{"verbose", false}, {"headers", true}, {"no_responders", true}};
    if (!user.empty()) login["user"] = user;
    if (!secret.empty()) login[user.empty() ? "auth_token" : "pass"] = secret;
    inbox = absl::StrCat("_INBOX.", absl::Hex(web.env.secrets.Next()));
    return stream->Write(absl::StrCat("CONNECT ", serialize(login), "\r\nSUB ", inbox, " 1\r\n"),
                         deadline);
  }

  absl::Status Publish(const CloudEvent& event) {
    deadline = web.env.After(kTimeout);
    if (stream == nullptr) KONSUL_RETURN_IF_ERROR(Connect());
    const std::string head = absl::StrCat(
        "NATS/1.0\r\nContent-Type: application/cloudevents+json\r\nNats-Msg-Id: ", event.id,
        "\r\n\r\n");
    if (head.size() + event.json.size() > payload_max) {
      return absl::OutOfRangeError("an event exceeds the server's max_payload");
    }
    KONSUL_RETURN_IF_ERROR(stream->Write(
        absl::StrCat("HPUB ", subject, " ", inbox, " ", head.size(), " ",
                     head.size() + event.json.size(), "\r\n", head, event.json, "\r\n"),
        deadline));
    while (true) {
      KONSUL_ASSIGN_OR_RETURN(const std::string line, ReadLine());
      if (line == "PING") KONSUL_RETURN_IF_ERROR(stream->Write("PONG\r\n", deadline));
      if (line.starts_with("NATS/1.0 503")) {
        return absl::UnavailableError("no JetStream stream has the subject " + subject);
      }
      if (!line.starts_with('{')) continue;
      const bool stored =
          absl::StrContains(line, "\"seq\"") && !absl::StrContains(line, "\"error\"");
      if (absl::StrContains(line, "size exceeds"))
        return absl::OutOfRangeError("JetStream: " + line);
      return stored ? absl::OkStatus() : absl::UnavailableError("JetStream: " + line);
    }
  }

  const cloud::Web& web;
  env::Endpoint server;
  std::string subject, user, secret;
  bool use_tls;
  std::unique_ptr<env::Stream> stream = nullptr;
  std::string buffer = {}, inbox = {};
  Instant deadline = Instant::Past();
  size_t payload_max = SIZE_MAX;
};

}  // namespace

absl::StatusOr<Sink> OpenSink(const cloud::Web& web, const flags::Parsed& parsed) {
  const std::string& destination = parsed.positional[0];
  std::string secret;
  if (parsed.Has("secret-file")) {
    KONSUL_ASSIGN_OR_RETURN(secret, ReadFile(parsed.Get("secret-file")));
    secret = TrimSecret(secret);
  }
  if (!absl::StrContains(destination, "://")) {
    if (parsed.Has("secret-file"))
      return absl::InvalidArgumentError("a file needs no -secret-file");
    KONSUL_RETURN_IF_ERROR(AppendToFile(destination, {}));
    return Sink([destination](const Events& events) { return AppendToFile(destination, events); });
  }
  std::string scheme, user, server, subject;
  if (RE2::FullMatch(destination, R"((nats|tls)://(?:([^:@/]+)@)?([^@/]+)/([^\s*>]+))", &scheme,
                     &user, &server, &subject)) {
    KONSUL_ASSIGN_OR_RETURN(const env::Endpoint endpoint, env::Endpoint::Parse(server, 4222));
    const auto nats =
        std::make_shared<Nats>(Nats{web, endpoint, subject, user, secret, scheme == "tls"});
    return Sink([nats](const Events& events) {
      return SendEach(events, [&](const CloudEvent& event) {
        const bool was_idle = nats->stream != nullptr;
        absl::Status status = nats->Publish(event);
        if (!status.ok()) nats->stream = nullptr;
        // The server closes a connection that has ignored its pings.
        if (!status.ok() && was_idle) status = nats->Publish(event);
        if (!status.ok()) nats->stream = nullptr;
        return status;
      });
    });
  }
  const absl::StatusOr<agent::Url> url = agent::Url::Parse(destination);
  if (!url.ok()) {
    return absl::InvalidArgumentError(
        "DESTINATION must be a file, an http(s) URL or nats://[USER@]HOST[:PORT]/SUBJECT");
  }
  std::string key;
  if (!absl::Base64Unescape(absl::StripPrefix(secret, "whsec_"), &key) || key.size() < 24) {
    return absl::InvalidArgumentError(
        "a webhook needs a -secret-file with 24 or more bytes in base64: use konsulctl keygen");
  }
  return Sink([&web, url = *url, key](const Events& events) {
    return SendEach(events, [&](const CloudEvent& event) { return Post(web, url, key, event); });
  });
}

}  // namespace konsul::ctl::sync
