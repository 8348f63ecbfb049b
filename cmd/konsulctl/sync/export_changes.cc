// `konsulctl sync changes`: turns change streams into CloudEvents. The cursor advances only after
// the destination has stored the events.
#include <boost/json.hpp>
#include <filesystem>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/kv_secret.h"
#include "cmd/konsulctl/output_file.h"
#include "cmd/konsulctl/outside.h"
#include "cmd/konsulctl/sync/loop.h"
#include "cmd/konsulctl/sync/sinks.h"
#include "cmd/konsulctl/sync/sync.h"
#include "cmd/konsulctl/until_signal.h"
#include "cmd/konsulctl/visibility.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/env/backoff.h"
#include "core/fiber/mutex.h"
#include "core/http/uri.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace sync {
namespace {

namespace json = boost::json;
using record::JsonView;

struct Exporter {
  // Follows one table until it is cancelled, or access is denied.
  absl::Status Follow(const std::string& table) {
    for (env::Backoff backoff(500ms, 30s);;) {
      const json::value before = cursor[table];
      const absl::Status status = Stream(*api.Clone(), table);
      if (absl::IsCancelled(status) || absl::IsPermissionDenied(status)) return status;
      if (!status.ok()) Log(api.env(), host, "ERROR", Annotate(status, table).message());
      if (cursor[table] != before) backoff.Reset();
      KONSUL_RETURN_IF_ERROR(api.env().Sleep(backoff.Next()));
    }
  }

  absl::Status Stream(Api& server, const std::string& table) {
    Api::Question question = {.path = table == "kv" ? "/v1/stream" : "/v1/stream/health"};
    for (const std::string& value : ValuesOf(parsed, table == "kv" ? "prefix" : "service")) {
      question.query.push_back({table == "kv" ? "prefix" : "service", value});
    }
    // The keys of an added prefix were never exported.
    const std::string selection = http::BuildTarget("", question.query);
    if (!JsonView(cursor, table).IsEmpty() &&
        JsonView(cursor, table + "-selection").Text() != selection) {
      return Resync(table);
    }
    cursor[table + "-selection"] = selection;
    question.query.push_back({"index", absl::StrCat(JsonView(cursor, table).Unsigned())});
    KONSUL_ASSIGN_OR_RETURN(http::Response reply, server.Begin(std::move(question)));
    if (reply.status == 410) return Resync(table);
    std::string text;
    for (bool more = true; more;) {
      KONSUL_ASSIGN_OR_RETURN(more, server.ReadBody(reply.status == 200 ? text : reply.body));
      const size_t end = text.rfind("\n\n");
      if (end == std::string::npos) continue;
      KONSUL_RETURN_IF_ERROR(Take(table, text.substr(0, end)));
      text.erase(0, end + 2);
    }
    return reply.status == 200 ? absl::OkStatus() : UnexpectedReply(reply);
  }

  // Delivers complete server-sent events.
  absl::Status Take(const std::string& table, absl::string_view blocks) {
    std::vector<CloudEvent> events;
    uint64_t index = 0;
    // Read after the changes, so that a mark that was set before them is known.
    std::optional<kv::SecretPrefixes> secrets;
    if (parsed.GetBool("reveal")) secrets.emplace();
    absl::string_view kind;
    for (absl::string_view line : absl::StrSplit(blocks, '\n')) {
      if (absl::ConsumePrefix(&line, "event: ")) kind = line;
      if (absl::ConsumePrefix(&line, "id: ") && !absl::SimpleAtoi(line, &index)) index = 0;
      if (!absl::ConsumePrefix(&line, "data: ")) continue;
      if (kind == "too-late" || kind == "access-changed") {
        KONSUL_RETURN_IF_ERROR(Deliver(table, events, 0));
        return Resync(table);
      }
      KONSUL_ASSIGN_OR_RETURN(const json::value data, record::ParseJson(line));
      for (const JsonView item : JsonView(data)[kind == "state" ? "Pairs" : "Changes"].List()) {
        if (table != "kv") {
          const std::string status = item["Status"].Text();
          events.push_back(Event(table,
                                 item["CheckID"].IsEmpty() ? "service." + status : "check.changed",
                                 item["ServiceName"].Text(item["Node"].Text()),
                                 item["Index"].Unsigned(), item.Object()));
          continue;
        }
        if (!secrets) {
          KONSUL_ASSIGN_OR_RETURN(secrets,
                                  SecretsIn(api.Clone()->Call("GET", kv::kSecretPrefixesPath)));
        }
        json::object pair = (item["Pair"] ? item["Pair"] : item).Object();
        const std::string key = Text(pair, "Key");
        const bool deleted = item["Op"].Text() == "delete";
        pair.erase("Op");
        if (!deleted && secrets->Hides(key)) pair["Value"] = nullptr, pair["Hidden"] = "secret";
        events.push_back(Event(table, deleted ? "kv.deleted" : "kv.put", key,
                               Number(pair, deleted ? "Index" : "ModifyIndex"), pair));
      }
    }
    return Deliver(table, events, index);
  }

  // The same change has the same ID, whichever server sends it. A resync changes the IDs, or else a
  // consumer would drop the keys that a restore has reverted as duplicates.
  CloudEvent Event(const std::string& table, const std::string& type, const std::string& subject,
                   uint64_t index, const json::object& data) const {
    const uint64_t resyncs = JsonView(cursor, table + "-resyncs").Unsigned();
    const std::string id = absl::StrCat(
        index, "-", absl::Hex(HashContent(absl::StrCat(source, type, serialize(data)), resyncs)));
    return {id,
            serialize(json::object{{"specversion", "1.0"},
                                   {"id", id},
                                   {"source", source},
                                   {"type", "io.konsul." + type},
                                   {"subject", subject},
                                   {"sequence", absl::StrCat(absl::Dec(index, absl::kZeroPad20))},
                                   {"datacontenttype", "application/json"},
                                   {"data", data}})};
  }

  // `index` 0 leaves the cursor.
  absl::Status Deliver(const std::string& table, const std::vector<CloudEvent>& events,
                       uint64_t index) {
    KONSUL_RETURN_IF_ERROR(delivering.Lock());
    const fiber::MutexLock lock(delivering);
    if (!events.empty()) KONSUL_RETURN_IF_ERROR(sink(events));
    return index == 0 ? absl::OkStatus() : Save(table, index);
  }

  absl::Status Save(const std::string& table, uint64_t index) {
    cursor[table] = index;
    KONSUL_ASSIGN_OR_RETURN(const auto file, OutputFile::Create(parsed.Get("cursor")));
    KONSUL_RETURN_IF_ERROR(file->Write(serialize(cursor) + "\n"));
    return file->Publish();
  }

  // Tells the consumer that changes are missing, and starts again without a cursor.
  absl::Status Resync(const std::string& table) {
    const uint64_t index = JsonView(cursor, table).Unsigned();
    KONSUL_RETURN_IF_ERROR(
        Deliver(table, {Event(table, "resync", table, index, {{"After", index}})}, 0));
    cursor[table + "-resyncs"] = JsonView(cursor, table + "-resyncs").Unsigned() + 1;
    KONSUL_RETURN_IF_ERROR(Save(table, 0));
    return absl::UnavailableError(absl::StrCat("cannot resume after index ", index, "; resyncing"));
  }

  Api& api;
  client::Host& host;
  const flags::Parsed& parsed;
  const Sink sink;
  const std::string source;
  json::object cursor;
  fiber::Mutex delivering;
};

// A stream does not say what ACLs remove from it, so this lists the same keys and services once.
void WarnIfExportIsPartial(Api& api, client::Host& host, const flags::Parsed& parsed) {
  std::vector<std::string> prefixes = ValuesOf(parsed, "prefix");
  if (prefixes.empty()) prefixes.emplace_back();
  if (parsed.Get("table") == "catalog") prefixes.clear();
  for (const std::string& prefix : prefixes)
    api.Call("GET", "/v1/kv/" + prefix, {{"keys", ""}, {"separator", "/"}}).IgnoreError();
  if (parsed.Get("table") != "kv" && !parsed.Has("service"))
    api.Call("GET", "/v1/catalog/services").IgnoreError();
  for (const std::string& service : ValuesOf(parsed, "service"))
    api.Call("GET", "/v1/health/service/" + service).IgnoreError();
  WarnIfIncomplete(api, host);
}

absl::StatusOr<Outcome> RunExport(Api& api, client::Host& host, const flags::Parsed& parsed) {
  const std::string path = parsed.Get("cursor"), table = parsed.Get("table");
  if (path.empty()) return absl::InvalidArgumentError("-cursor is required");
  if ((table == "kv" && parsed.Has("service")) || (table == "catalog" && parsed.Has("prefix"))) {
    return absl::InvalidArgumentError("-prefix is for the table kv, and -service for catalog");
  }
  KONSUL_ASSIGN_OR_RETURN(const auto outside,
                          Outside::Open(api.env(), parsed.Get("destination-ca-file")));
  KONSUL_ASSIGN_OR_RETURN(Sink sink, OpenSink(outside->web, parsed));
  KONSUL_ASSIGN_OR_RETURN(const auto reply, api.Call("GET", "/v1/catalog/datacenters"));
  KONSUL_ASSIGN_OR_RETURN(const auto datacenters, ParseStrings(reply.body));
  if (datacenters.empty()) return NotUnderstood();
  KONSUL_ASSIGN_OR_RETURN(const std::string name_space, EffectiveNamespace(api));
  const Api::Options& options = api.options();
  const std::string source =
      absl::StrCat("/konsul/", options.datacenter.empty() ? datacenters[0] : options.datacenter,
                   "/", name_space);
  json::object cursor = {{"source", source}};
  if (std::error_code ignored; std::filesystem::exists(path, ignored)) {
    KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(path));
    cursor = ParseObject(text).value_or(json::object());
    if (Text(cursor, "source") != source) {
      return Outcome::Failed(absl::StrCat("Error! ", path, " is not a cursor for ", source));
    }
  }
  KONSUL_RETURN_IF_ERROR(OutputFile::Create(path).status());
  const env::Env& env = api.env();
  WarnIfExportIsPartial(api, host, parsed);
  Exporter exporter = {
      api, host, parsed, std::move(sink), source, cursor, fiber::Mutex(env.scheduler)};
  KONSUL_RETURN_IF_ERROR(RunUntilSignal(env, host, [&] {
    absl::Status status;
    fiber::WaitList ended(env.scheduler);
    fiber::Group fibers(env.scheduler);
    for (const char* each : {"kv", "catalog"}) {
      if (!table.empty() && table != each) continue;
      fibers.Spawn("export", [&, each] {
        status.Update(exporter.Follow(each));
        ended.WakeAll();
      });
    }
    status.Update(ended.Wait());
    return absl::Status(status);
  }));
  return Outcome::Ok("");
}

}  // namespace
}  // namespace sync

Command ExportChangesCommand() {
  using flags::Kind;
  return {"sync changes",
          "DESTINATION",
          "Deliver KV and catalog changes as CloudEvents, at least once.\n\n"
          "DESTINATION is a file, a webhook URL, or nats://[USER@]HOST[:PORT]/SUBJECT of a\n"
          "JetStream stream (tls:// for TLS). The first run begins with all keys.",
          {{"cursor", Kind::kString, "FILE", "Stores the position across restarts. Required."},
           {"table", Kind::kString, "kv|catalog", "Export only this one.", {"kv", "catalog"}},
           {"prefix", Kind::kList, "PREFIX", "Only keys with this prefix. May be repeated."},
           {"service", Kind::kList, "NAME", "Only this service. May be repeated."},
           {"secret-file", Kind::kString, "FILE",
            "The webhook's signing key, or the NATS password or token."},
           {"destination-ca-file", Kind::kString, "FILE", "Its CA. Default: the system's."},
           RevealFlag()},
          1,
          1,
          sync::RunExport};
}

}  // namespace konsul::ctl
