// RESP2, for Redis and Valkey: https://redis.io/docs/latest/develop/reference/protocol-spec/
#include <map>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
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
    if (target_.user.empty()) return Call({"AUTH", target_.password}).status();
    return Call({"AUTH", target_.user, target_.password}).status();
  }

  // INFO also succeeds while the server loads its data; PING does not.
  absl::StatusOr<Role> QueryRole() override {
    KONSUL_RETURN_IF_ERROR(Call({"PING"}).status());
    KONSUL_RETURN_IF_ERROR(ReadInfo());
    const std::string& role = info_["role"];  // the second spellings are KeyDB's and Dragonfly's
    if (role == "master" || role == "active-replica") return Role::kPrimary;
    if (role != "slave" && role != "replica") return Role::kNone;  // a sentinel
    // It would respond to reads, from an empty or unrelated data set.
    if (info_["master_link_down_since_seconds"] == "-1") {
      return Refused("the replica has not synced with its primary yet");
    }
    return Role::kReplica;
  }

  absl::StatusOr<std::optional<Duration>> QueryLag() override {
    if (info_["master_link_status"] != "up") return std::nullopt;
    return ParseSeconds(info_["master_last_io_seconds_ago"]);
  }

  absl::StatusOr<std::vector<env::Endpoint>> ListPeers() override {
    KONSUL_RETURN_IF_ERROR(ReadInfo());
    std::vector<env::Endpoint> peers;
    AddPeer(info_["master_host"], info_["master_port"], peers);
    // slave0:ip=10.0.0.2,port=6379,state=online
    for (const auto& [name, value] : info_) {
      if (!absl::StartsWith(name, "slave")) continue;
      Fields replica = Split(value, ",", '=');
      AddPeer(replica["ip"], replica["port"], peers);
    }
    return peers;
  }

 private:
  using Fields = std::map<std::string, std::string>;

  static Fields Split(absl::string_view text, absl::string_view between, char within) {
    Fields fields;
    for (const absl::string_view each : absl::StrSplit(text, between)) {
      fields.insert(
          std::pair<std::string, std::string>(absl::StrSplit(each, absl::MaxSplits(within, 1))));
    }
    return fields;
  }

  absl::Status ReadInfo() {
    constexpr size_t kKeptBytesMax = 64 << 10;
    KONSUL_ASSIGN_OR_RETURN(const std::string text, Call({"INFO", "replication"}));
    if (text.size() > kKeptBytesMax) return absl::ResourceExhaustedError("INFO exceeds 64 KiB");
    info_ = Split(text, "\r\n", ':');
    return absl::OkStatus();
  }

  // For commands that return a string.
  absl::StatusOr<std::string> Call(std::initializer_list<absl::string_view> words) {
    std::string request = absl::StrCat("*", words.size(), "\r\n");
    for (const absl::string_view word : words) {
      absl::StrAppend(&request, "$", word.size(), "\r\n", word, "\r\n");
    }
    KONSUL_RETURN_IF_ERROR(Write(request));
    KONSUL_ASSIGN_OR_RETURN(const std::string kind, Read(1));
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

  Fields info_;
};

}  // namespace

std::unique_ptr<Protocol> MakeRedis(const env::Env& env, Target target,
                                    std::unique_ptr<env::Stream> stream) {
  return std::make_unique<Redis>(env, std::move(target), std::move(stream));
}

}  // namespace konsul::protocols
