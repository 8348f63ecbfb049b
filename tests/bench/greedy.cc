#include "tests/bench/greedy.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "core/http/uri.h"
#include "tests/bench/attack.h"

namespace konsul::bench {
namespace {

constexpr size_t kKiB = 1024;
constexpr char kWrong[] = "wrong";

std::string Get(const std::string& path) {
  return absl::StrCat("GET ", path, " HTTP/1.1\r\nHost: konsul\r\n\r\n");
}

// Transactions of what one operation says, the number put in the place of '#'.
std::string Transaction(size_t operations, absl::string_view verb, absl::string_view key,
                        size_t first = 0) {
  std::string body = "[";
  for (size_t i = 0; i < operations; ++i) {
    absl::StrAppend(&body, i > 0 ? "," : "", R"({"KV":{"Verb":")", verb, R"(","Key":")", key);
    if (verb == "set") absl::StrAppend(&body, first + i, R"(","Value":"eHh4eHh4eHh4)");
    absl::StrAppend(&body, R"("}})");
  }
  return body + "]";
}

void Lists(Attack& attack) {
  const std::vector<std::string> paths = {absl::StrCat("/v1/kv/", attack.target.tree, "?recurse"),
                                          absl::StrCat("/v1/kv/", attack.target.tree, "?keys"),
                                          "/v1/kv/?recurse&stale",
                                          "/v1/event/list",
                                          "/v1/session/list",
                                          "/v1/catalog/nodes"};
  do {
    attack.Together(16, [&](size_t i) { attack.Ask("GET", paths[i % paths.size()]); });
  } while (attack.Pause(5s));
}

void Unread(Attack& attack) {
  const std::string request = Get(absl::StrCat("/v1/kv/", attack.target.tree, "?recurse"));
  std::vector<std::unique_ptr<env::Stream>> held;
  do {
    held.clear();
    for (size_t i = 0; i < 50; ++i) held.push_back(attack.Send(attack.Server(), request));
  } while (attack.Pause(20s));
}

void Tiny(Attack& attack) {
  std::string requests;
  for (size_t i = 0; i < 99; ++i) requests += Get("/v1/kv/greedy/none?stale");
  requests += "GET /v1/status/leader HTTP/1.1\r\nHost: konsul\r\nConnection: close\r\n\r\n";
  do {
    attack.SendRaw(attack.Server(), requests);
  } while (attack.Pause(100ms));
}

void Bodies(Attack& attack) {
  const std::string head = "PUT /v1/kv/greedy/body HTTP/1.1\r\nHost: konsul\r\n";
  do {
    attack.Ask("PUT", "/v1/kv/greedy/body", std::string(500 * kKiB, 'x'));
    attack.SendRaw(attack.Server(), head + "Content-Length: 10000000000\r\n\r\nx");
    std::string chunks = head + "Transfer-Encoding: chunked\r\n\r\n";
    for (size_t i = 0; i < 16; ++i) http::AppendChunk(std::string(64 * kKiB, 'x'), chunks);
    attack.SendRaw(attack.Server(), chunks);
    // A body that never comes.
    attack.SendRaw(attack.Server(), head + "Content-Length: 500000\r\n\r\nx");
  } while (attack.Pause(1s));
}

void ParkedQueries(Attack& attack) {
  std::vector<std::unique_ptr<env::Stream>> held;
  do {
    held.clear();
    std::string index;
    attack.Ask(http::Request::Make("GET", "/v1/kv/greedy/parked"), nullptr, &index);
    const std::string request =
        absl::StrCat("GET /v1/kv/greedy/parked?wait=10m&index=", index,
                     " HTTP/1.1\r\nHost: konsul\r\nContent-Length: ", 400 * kKiB, "\r\n\r\n",
                     std::string(400 * kKiB, 'x'));
    for (size_t i = 0; i < 100; ++i) held.push_back(attack.Send(attack.Server(), request));
  } while (attack.Pause(20s));
}

// Finds nothing in a long text, which takes as long as it may.
void Filters(Attack& attack) {
  constexpr size_t kNodes = 5;
  const std::string text(4 * kKiB, 'a');
  const std::string path =
      absl::StrCat("/v1/catalog/nodes?filter=",
                   http::EncodeQueryComponent("Meta.long matches `((a?){30}){5}b`"));
  for (size_t i = 0; i < kNodes; ++i) {
    attack.Ask("PUT", "/v1/catalog/register",
               absl::StrCat(R"({"Node":"greedy-)", i,
                            R"(","Address":"192.0.2.1","NodeMeta":{"long":")", text, R"("}})"));
  }
  do {
    attack.Together(2, [&](size_t) { attack.Ask("GET", path); });
  } while (attack.Pause(200ms));
}

void Transactions(Attack& attack) {
  const std::string& tree = attack.target.tree;
  std::string deletes = Transaction(64, "delete-tree", "greedy/txn/");
  deletes.back() = ',';
  deletes += Transaction(64, "get-tree", "greedy/txn/").substr(1);
  do {
    attack.Ask("PUT", "/v1/txn", Transaction(128, "get-tree", tree));
    attack.Ask("PUT", "/v1/txn", Transaction(128, "set", "greedy/txn/"));
    attack.Ask("PUT", "/v1/txn", Transaction(128, "get-tree", "greedy/txn/"));
    attack.Ask("PUT", "/v1/txn", deletes);
  } while (attack.Pause(1s));
}

void Trees(Attack& attack) {
  constexpr size_t kAtOnce = 128;
  size_t keys = 5'000;
  do {
    for (size_t i = 0; i < keys; i += kAtOnce) {
      attack.Ask("PUT", "/v1/txn", Transaction(kAtOnce, "set", "greedy/trees/", i));
      if (!attack.Pause(20ms)) return;
    }
    attack.Ask("DELETE", "/v1/kv/greedy/trees/?recurse");
    keys = std::min<size_t>(2 * keys, 320'000);
  } while (attack.Pause(1s));
}

void Sessions(Attack& attack) {
  do {
    attack.Together(10, [&](size_t client) {
      for (size_t i = 0; i < 100; ++i) {
        std::string answer;
        attack.Ask(http::Request::Make("PUT", "/v1/session/create",
                                       R"({"TTL":"10s","Behavior":"delete","LockDelay":"1s"})"),
                   &answer);
        // {"ID":"..."}
        const size_t begin = answer.find("\":\"");
        if (begin == std::string::npos) continue;
        const std::string id = answer.substr(begin + 3, 36);
        attack.Ask("PUT", absl::StrCat("/v1/kv/greedy/locks/", client, "/", i, "?acquire=", id),
                   "x");
        if (!attack.Pause(20ms)) return;
      }
    });
  } while (attack.Pause(20s));
}

void Damaged(Attack& attack) {
  env::Random random = attack.env.random.Fork("damaged");
  const auto upload = [&](const std::string& archive, const std::string& what) {
    if (attack.Ask("PUT", "/v1/snapshot", archive) == 200) {
      attack.Wrong(absl::StrCat("a snapshot was restored that ", what));
    }
  };
  do {
    std::string archive;
    if (attack.Ask(http::Request::Make("GET", "/v1/snapshot"), &archive) != 200) continue;
    upload(archive.substr(0, archive.size() / 2), "ends in its middle");
    // Not in the head of the gzip, where some bytes mean nothing.
    archive[archive.size() / 2 + random.Below(archive.size() / 4)] ^= 1;
    upload(archive, "has a flipped bit");
  } while (attack.Pause(15s));
}

void Snapshots(Attack& attack) {
  attack.Together(6, [&](size_t) {
    do {
      const std::unique_ptr<env::Stream> stream = attack.Send(attack.Server(), Get("/v1/snapshot"));
      if (stream == nullptr) continue;
      std::string piece(64 * kKiB, '\0');
      while (attack.Pause(500ms)) {
        const auto got = stream->Read(absl::MakeSpan(piece), attack.env.After(Attack::kTimeout));
        if (!got.ok() || *got == 0) break;
      }
    } while (attack.Pause(1s));
  });
}

void Pages(Attack& attack) {
  const auto foreign = [&](absl::string_view method, const std::string& path,
                           absl::string_view name, absl::string_view value) {
    http::Request request = http::Request::Make(method, path);
    request.headers.Add(name, value);
    request.headers.Add("Accept-Language", "en");
    const int status = attack.Ask(request);
    if (status == 200)
      attack.Wrong(absl::StrCat(method, " ", path, " was done for a foreign page"));
  };
  const std::string all = absl::StrCat("/v1/kv/", attack.target.precious, "?recurse");
  do {
    foreign("DELETE", all, "Origin", "http://evil.example");
    foreign("DELETE", all, "Sec-Fetch-Site", "cross-site");
    foreign("GET", all, "Host", "evil.example");
    foreign("PUT", "/v1/kv/greedy/page", "Origin", "null");
  } while (attack.Pause(500ms));
}

template <void (*run)(Attack&)>
void Run(const env::Env& env, const GreedyTarget& target, GreedyResult& result) {
  Attack attack(env, target, result);
  run(attack);
}

}  // namespace

void GreedyResult::Add(const GreedyResult& more) {
  for (const auto& [status, count] : more.answers) answers[status] += count;
  if (wrong.empty()) wrong = more.wrong;
}

std::string ToText(const GreedyResult& result) {
  std::string text;
  for (const auto& [status, count] : result.answers) {
    absl::StrAppend(&text, status, " ", count, "\n");
  }
  if (!result.wrong.empty()) absl::StrAppend(&text, kWrong, " ", result.wrong, "\n");
  return text;
}

absl::StatusOr<GreedyResult> ParseGreedyResult(absl::string_view text) {
  GreedyResult result;
  for (const absl::string_view line : absl::StrSplit(text, '\n', absl::SkipEmpty())) {
    const std::pair<absl::string_view, absl::string_view> words =
        absl::StrSplit(line, absl::MaxSplits(' ', 1));
    int status = 0;
    uint64_t count = 0;
    if (words.first == kWrong) {
      result.wrong = std::string(words.second);
    } else if (absl::SimpleAtoi(words.first, &status) && absl::SimpleAtoi(words.second, &count)) {
      result.answers[status] = count;
    } else {
      return absl::InvalidArgumentError(absl::StrCat("a greedy client says: ", text));
    }
  }
  return result;
}

const std::vector<GreedyKind>& GreedyKinds() {
  static const std::vector<GreedyKind> kinds = {
      {"lists", "16 concurrent full listings every 5 s", Run<Lists>},
      {"unread", "50 unread listings every 20 s", Run<Unread>},
      {"tiny", "100 small pipelined requests, 10 times a second", Run<Tiny>},
      {"bodies", "a 500 KiB value, 2 oversized bodies and 1 stalled body per second", Run<Bodies>},
      {"parked", "100 blocking queries with 400 KiB bodies every 20 s", Run<ParkedQueries>},
      {"filters", "10 worst-case filters a second, on 5 nodes each", Run<Filters>},
      {"silent", "900 idle connections, plus 300 to the server port, every 30 s", Run<Silent>},
      {"strangers",
       "garbage and servers without the join secret on the server port, 5 times a second",
       Run<Strangers>},
      {"txns", "4 transactions of 128 expensive operations a second", Run<Transactions>},
      {"trees", "trees of 5,000 and then up to 320,000 keys, 6,000 a second, deleted at once",
       Run<Trees>},
      {"sessions", "1,000 sessions with locks in 2 s, left to expire, every 20 s", Run<Sessions>},
      {"damaged", "2 corrupt snapshot uploads every 15 s", Run<Damaged>},
      {"snapshots", "6 downloads of snapshots at 128 KiB/s", Run<Snapshots>},
      {"pages", "8 cross-origin browser requests a second", Run<Pages>},
  };
  return kinds;
}

absl::StatusOr<const GreedyKind*> FindGreedyKind(const std::string& name) {
  std::string names;
  for (const GreedyKind& kind : GreedyKinds()) {
    if (kind.name == name) return &kind;
    absl::StrAppend(&names, names.empty() ? "" : ", ", kind.name);
  }
  return absl::InvalidArgumentError(absl::StrCat("-kind is one of ", names));
}

}  // namespace konsul::bench
