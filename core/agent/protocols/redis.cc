// RESP2, for Redis and Valkey: https://redis.io/docs/latest/develop/reference/protocol-spec/
#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/agent/protocols/protocol.h"
#include "core/base/status.h"

namespace konsul::protocols {
namespace {

class Redis final : public Protocol {
 public:
  using Protocol::Protocol;

  absl::Status LogIn() override {
    KONSUL_RETURN_IF_ERROR(StartTls());
    if (target_.password.empty()) return absl::OkStatus();
    const absl::Status status = target_.user.empty()
                                    ? Call({"AUTH", target_.password}).status()
                                    : Call({"AUTH", target_.user, target_.password}).status();
    // A Sentinel often has no password although its servers do.
    const bool is_open_sentinel =
        absl::IsFailedPrecondition(status) && ReadInfo().ok() && IsSentinel();
    return is_open_sentinel ? absl::OkStatus() : status;
  }

  // INFO also succeeds while the server loads its data; PING does not.
  absl::StatusOr<Standing> QueryRole() override {
    KONSUL_RETURN_IF_ERROR(Call({"PING"}).status());
    KONSUL_RETURN_IF_ERROR(ReadInfo());
    KONSUL_RETURN_IF_ERROR(LetSentinelsConnect());
    const absl::string_view role = Info("role");  // the later spellings are KeyDB's and Dragonfly's
    const bool is_replica = role == "slave" || role == "replica";
    if (!is_replica && role != "master" && role != "active-replica") return Standing{};
    // It would respond to reads, from an empty or unrelated data set.
    if (is_replica && Info("master_link_down_since_seconds") == "-1") {
      return Refused("the replica has not synced with its primary yet");
    }
    KONSUL_ASSIGN_OR_RETURN(const std::string warning, CheckCluster());
    if (is_replica) return Standing{Role::kReplica, warning};
    if (IsOutOfMemory()) return Standing{Role::kFailedPrimary, "it has reached maxmemory"};
    if (Info("min_slaves_good_slaves") == "0")
      return Standing{Role::kFailedPrimary, "it has no replica for min-replicas-to-write"};
    KONSUL_ASSIGN_OR_RETURN(const bool awaits_demotion, MayAwaitDemotion());
    if (awaits_demotion)
      return Standing{Role::kFailedPrimary, "it has restarted, and a Sentinel may demote it"};
    const bool is_one_of_several = IsInCluster() || role == "active-replica";
    return Standing{is_one_of_several ? Role::kMultiPrimary : Role::kPrimary, warning};
  }

  absl::StatusOr<std::optional<Duration>> QueryLag() override {
    if (Info("master_link_status") != "up") return std::nullopt;
    return ParseSeconds(Info("master_last_io_seconds_ago"));
  }

  absl::StatusOr<Description> Describe(const Scope& scope) override {
    KONSUL_RETURN_IF_ERROR(ReadInfo());
    Description server = {.id = std::string(Info("run_id")), .is_member = !IsSentinel()};
    if (server.id.empty()) server.id = target_.server.ToString();
    if (IsSentinel()) {
      KONSUL_ASSIGN_OR_RETURN(server.peers.emplace_back(), FindMonitored(scope.group));
      return server;
    }
    AddPeer(Info("master_host"), Info("master_port"), server.peers);
    // slave0:ip=10.0.0.2,port=6379,state=online. A backup stream has the port 0.
    for (const absl::string_view replica : Numbered("slave")) {
      AddPeer(Field(replica, ',', "ip="), Field(replica, ',', "port="), server.peers);
      if (Field(replica, ',', "port=") != "0") ++server.running;
    }
    if (Info("master_link_status") == "up") ++server.running;
    if (scope.all_shards && IsInCluster()) KONSUL_RETURN_IF_ERROR(AddClusterNodes(server));
    return server;
  }

 private:
  // The rest of the first item that starts with `name`, or nothing.
  static absl::string_view Field(absl::string_view items, char separator, absl::string_view name) {
    for (absl::string_view item : absl::StrSplit(items, separator)) {
      if (absl::ConsumePrefix(&item, name)) return absl::StripSuffix(item, "\r");
    }
    return "";
  }
  absl::string_view Info(absl::string_view name) const {
    return Field(info_, '\n', absl::StrCat(name, ":"));
  }
  // The values of NAME0, NAME1 and so on.
  std::vector<absl::string_view> Numbered(absl::string_view name) const {
    std::vector<absl::string_view> values;
    for (absl::string_view line : absl::StrSplit(info_, "\r\n")) {
      if (absl::ConsumePrefix(&line, name) && !line.empty() && absl::ascii_isdigit(line[0]))
        values.push_back(line.substr(line.find(':') + 1));
    }
    return values;
  }
  uint64_t Number(absl::string_view name) const {
    uint64_t number = 0;
    return absl::SimpleAtoi(Info(name), &number) ? number : 0;
  }
  bool IsSentinel() const { return !Info("sentinel_masters").empty(); }
  bool IsInCluster() const { return Info("cluster_enabled") == "1"; }

  // With another policy, a server exceeds its limit for long only if it can evict nothing.
  bool IsOutOfMemory() const {
    const uint64_t limit = Number("maxmemory");
    if (limit == 0 || Number("used_memory") <= limit + Number("mem_not_counted_for_evict"))
      return false;
    const absl::string_view policy = Info("maxmemory_policy");
    return policy == "noeviction" || (absl::StartsWith(policy, "volatile") &&
                                      Number("current_eviction_exceeded_time") > 1000);
  }

  // Sentinels reconnect once a second. Until then, a replaced primary looks like a standalone one.
  absl::Status LetSentinelsConnect() {
    constexpr uint64_t kNewSecondsMax = 3;
    constexpr Duration kReconnection = 1500ms;
    const bool is_new =
        !Info("uptime_in_seconds").empty() && Number("uptime_in_seconds") < kNewSecondsMax;
    const bool is_alone = Info("role") == "master" && Number("connected_slaves") == 0 &&
                          Number("pubsub_channels") == 0 && !IsInCluster();
    if (!is_new || !is_alone) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(env_.Sleep(std::min(kReconnection, TimeLeft() / 2)));
    return ReadInfo();
  }

  // After a failover, the old primary starts as a primary without replicas. The Sentinels take
  // about ten seconds to demote it, which discards what was written meanwhile.
  absl::StatusOr<bool> MayAwaitDemotion() {
    constexpr uint64_t kDemotionSecondsMax = 30;
    if (Number("uptime_in_seconds") >= kDemotionSecondsMax || Number("connected_slaves") > 0 ||
        Number("pubsub_channels") == 0)
      return false;
    const absl::StatusOr<std::string> channel = Call({"PUBSUB", "CHANNELS", "__sentinel__:hello"});
    if (absl::IsFailedPrecondition(channel.status())) return false;
    KONSUL_RETURN_IF_ERROR(channel.status());
    return !channel->empty();
  }

  // Returns a warning or nothing. A node without a majority responds to PING, but serves no key.
  absl::StatusOr<std::string> CheckCluster() {
    if (!IsInCluster()) return "";
    const absl::StatusOr<std::string> text = Call({"CLUSTER", "INFO"});
    if (absl::IsFailedPrecondition(text.status()))
      return absl::StrCat("the state of its cluster is unknown: ", text.status().message());
    KONSUL_RETURN_IF_ERROR(text.status());
    if (Field(*text, '\n', "cluster_state:") != "ok") return Refused("its cluster is down");
    return "";
  }

  // ID 10.0.0.2:6379@16379,HOSTNAME FLAGS ...
  absl::Status AddClusterNodes(Description& server) {
    KONSUL_ASSIGN_OR_RETURN(const std::string text, Call({"CLUSTER", "NODES"}));
    size_t running = 0;
    for (const absl::string_view line : absl::StrSplit(text, '\n')) {
      const std::vector<absl::string_view> words = absl::StrSplit(line, absl::MaxSplits(' ', 3));
      if (words.size() < 4) continue;
      const absl::string_view address = words[1].substr(0, words[1].find('@'));
      const absl::string_view port = address.substr(address.rfind(':') + 1);
      const std::vector<absl::string_view> extras = absl::StrSplit(words[1], ',');
      AddPeer(address.substr(0, address.rfind(':')), port, server.peers);
      if (extras.size() > 1) AddPeer(extras[1], port, server.peers);
      if (!absl::StrContains(words[2], "fail") && !absl::StrContains(words[2], "handshake"))
        ++running;
    }
    server.running = std::max(server.running, running);
    return absl::OkStatus();
  }

  // master0:name=db,status=ok,address=10.0.0.1:6379
  absl::StatusOr<env::Endpoint> FindMonitored(absl::string_view group) const {
    const std::vector<absl::string_view> primaries = Numbered("master");
    std::vector<absl::string_view> names;
    for (const absl::string_view primary : primaries) {
      names.push_back(Field(primary, ',', "name="));
      if (primaries.size() > 1 && names.back() != group) continue;
      const absl::string_view address = Field(primary, ',', "address=");
      const size_t colon = address.rfind(':');  // an IPv6 address has no brackets
      std::vector<env::Endpoint> parsed;
      AddPeer(address.substr(0, colon), address.substr(colon + 1), parsed);
      if (!parsed.empty()) return parsed.front();
    }
    return Refused(absl::StrCat("this Sentinel monitors [", absl::StrJoin(names, ", "),
                                "]: name the service after one, or give the address of a member"));
  }

  absl::Status ReadInfo() {
    constexpr size_t kKeptBytesMax = 64 << 10;
    KONSUL_ASSIGN_OR_RETURN(std::string text, Call({"INFO"}));
    if (text.size() > kKeptBytesMax) return absl::ResourceExhaustedError("INFO exceeds 64 KiB");
    info_ = std::move(text);
    return absl::OkStatus();
  }

  // For commands that return a string, or a list of at most one.
  absl::StatusOr<std::string> Call(std::initializer_list<absl::string_view> words) {
    std::string request = absl::StrCat("*", words.size(), "\r\n");
    for (const absl::string_view word : words) {
      absl::StrAppend(&request, "$", word.size(), "\r\n", word, "\r\n");
    }
    KONSUL_RETURN_IF_ERROR(Write(request));
    KONSUL_ASSIGN_OR_RETURN(std::string kind, Read(1));
    if (kind == "*") {
      KONSUL_ASSIGN_OR_RETURN(const std::string items, ReadLine());
      if (items == "0") return "";
      if (items != "1") return Foreign(kind + items);
      KONSUL_ASSIGN_OR_RETURN(kind, Read(1));
    }
    if (!absl::StrContains("+-$", kind)) return Foreign(kind);
    KONSUL_ASSIGN_OR_RETURN(const std::string line, ReadLine());
    // The text of this error quotes the start of the arguments.
    if (kind == "-" && absl::StartsWith(line, "ERR unknown command")) {
      return Refused(absl::StrCat("unknown command ", *words.begin()));
    }
    if (kind == "-") return Refused(line);
    if (kind == "+" && (line == "OK" || line == "PONG")) return line;
    uint32_t size = 0;
    if (kind != "$" || !absl::SimpleAtoi(line, &size)) return Foreign(kind + line);
    return Read(size_t{size} + 2);
  }

  std::string info_;
};

}  // namespace

std::unique_ptr<Protocol> MakeRedis(const env::Env& env, Target target,
                                    std::unique_ptr<env::Stream> stream) {
  return std::make_unique<Redis>(env, std::move(target), std::move(stream));
}

}  // namespace konsul::protocols
