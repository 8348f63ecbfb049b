// MongoDB's OP_MSG (https://www.mongodb.com/docs/manual/reference/mongodb-wire-protocol/) and the
// part of BSON (https://bsonspec.org/spec.html) that its status commands use.
#include <bit>
#include <boost/json/value.hpp>

#include "absl/strings/str_cat.h"
#include "core/agent/protocols/protocol.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::protocols {
namespace {

using record::JsonView;

std::string BsonText(absl::string_view name, absl::string_view text) {
  return absl::StrCat("\x02", Terminated(name), Little(text.size() + 1, 4), Terminated(text));
}
std::string BsonBytes(absl::string_view name, absl::string_view bytes) {
  return absl::StrCat("\x05", Terminated(name), Little(bytes.size(), 4), Little(0, 1), bytes);
}
std::string BsonNumber(absl::string_view name, uint64_t number) {
  return absl::StrCat("\x10", Terminated(name), Little(number, 4));
}

// Dates become milliseconds, and other types that JSON lacks null. False if it is malformed.
bool ReadBson(Cursor& outer, bool is_array, int depth, boost::json::value& out) {
  constexpr int kDepthMax = 8;
  Cursor fields(outer.Take(outer.Little(4) - 4));
  is_array ? void(out.emplace_array()) : void(out.emplace_object());
  while (const uint64_t type = fields.Little(1)) {
    const absl::string_view name = fields.Terminated();
    boost::json::value& value = is_array ? out.get_array().emplace_back(nullptr)
                                         : out.get_object()[{name.data(), name.size()}];
    switch (type) {
      case 0x01:
        value = std::bit_cast<double>(fields.Little(8));
        break;
      case 0x02:
        value = std::string(fields.Take(fields.Little(4) - 1));
        fields.Take(1);
        break;
      case 0x03:
      case 0x04:
        if (depth == kDepthMax || !ReadBson(fields, type == 0x04, depth + 1, value)) return false;
        break;
      case 0x05: {
        const uint64_t size = fields.Little(4);
        fields.Take(1);
        value = std::string(fields.Take(size));
        break;
      }
      case 0x08:
        value = fields.Little(1) != 0;
        break;
      case 0x09:
      case 0x10:
      case 0x11:
      case 0x12:
        value = fields.Little(type == 0x10 ? 4 : 8);
        break;
      case 0x07:
      case 0x0a:
        fields.Take(type == 0x07 ? 12 : 0);
        break;
      default:
        return false;
    }
  }
  return fields.ok();
}

class Mongo final : public Protocol {
 public:
  using Protocol::Protocol;

  absl::Status LogIn() override {
    KONSUL_RETURN_IF_ERROR(StartTls());
    if (target_.user.empty()) return absl::OkStatus();
    const std::string database = target_.database.empty() ? "admin" : target_.database;
    std::string command = BsonNumber("saslStart", 1) + BsonText("mechanism", "SCRAM-SHA-256");
    bool done = false;
    const auto exchange = [&](const std::string& text) -> absl::StatusOr<std::string> {
      KONSUL_ASSIGN_OR_RETURN(const auto reply,
                              Call(command + BsonBytes("payload", text), database));
      command = BsonNumber("saslContinue", 1) +
                BsonNumber("conversationId", JsonView(reply)["conversationId"].Unsigned());
      done = JsonView(reply)["done"].IsTrue();
      return JsonView(reply)["payload"].Text();
    };
    KONSUL_RETURN_IF_ERROR(Scram("SHA256", target_.user, exchange));
    return done ? absl::OkStatus() : exchange("").status();
  }

  // Every version has isMaster; `hello` needs 4.4.2.
  absl::StatusOr<Standing> QueryRole() override {
    KONSUL_ASSIGN_OR_RETURN(const auto reply, Call(BsonNumber("isMaster", 1)));
    const JsonView server(reply);
    if (server["arbiterOnly"].IsTrue() || server["msg"].Text() == "isdbgrid") return Standing{};
    if (server["ismaster"].IsTrue()) return Standing{Role::kPrimary};
    if (server["secondary"].IsTrue()) return Standing{Role::kReplica};
    return Refused("the server is neither primary nor secondary");
  }

  absl::StatusOr<std::optional<Duration>> QueryLag() override {
    KONSUL_ASSIGN_OR_RETURN(const auto reply, Call(BsonNumber("replSetGetStatus", 1)));
    std::optional<double> primary;
    double own = 0;
    for (const JsonView member : JsonView(reply)["members"].List()) {
      if (member["self"].IsTrue()) own = member["optimeDate"].Number();
      if (member["stateStr"].Text() == "PRIMARY") primary = member["optimeDate"].Number();
    }
    return primary ? ParseSeconds(absl::StrCat((*primary - own) / 1000)) : std::nullopt;
  }

  absl::StatusOr<Description> Describe(const Scope&) override {
    KONSUL_ASSIGN_OR_RETURN(const auto reply, Call(BsonNumber("isMaster", 1)));
    std::vector<env::Endpoint> peers;
    for (const char* list : {"hosts", "passives"}) {
      for (const std::string& address : JsonView(reply)[list].Texts()) {
        KONSUL_ASSIGN_OR_RETURN(peers.emplace_back(), env::Endpoint::Parse(address));
      }
    }
    return Description{.peers = std::move(peers)};
  }

 private:
  absl::StatusOr<boost::json::value> Call(std::string command,
                                          absl::string_view database = "admin") {
    constexpr uint64_t kOpMsg = 2013, kHeadBytes = 16;
    command += Terminated(BsonText("$db", database));
    // No flags, and one section of kind 0.
    const std::string body = absl::StrCat(Little(0, 5), Little(command.size() + 4, 4), command);
    KONSUL_RETURN_IF_ERROR(
        Write(absl::StrCat(Little(kHeadBytes + body.size(), 4), Little(++request_, 4), Little(0, 4),
                           Little(kOpMsg, 4), body)));
    KONSUL_ASSIGN_OR_RETURN(const std::string head, Read(kHeadBytes));
    Cursor fields(head);
    const uint64_t size = fields.Little(4);
    fields.Take(4);
    if (fields.Little(4) != request_ || fields.Little(4) != kOpMsg) return Foreign(head);
    KONSUL_ASSIGN_OR_RETURN(const std::string message, Read(size - kHeadBytes));
    Cursor sections(message);
    sections.Take(5);
    boost::json::value reply;
    if (!ReadBson(sections, false, 0, reply)) return Foreign(message);
    if (JsonView(reply)["ok"].Number() == 1) return reply;
    return Refused(JsonView(reply)["errmsg"].Text("the command failed"));
  }

  uint32_t request_ = 0;
};

}  // namespace

std::unique_ptr<Protocol> MakeMongo(const env::Env& env, Target target,
                                    std::unique_ptr<env::Stream> stream) {
  return std::make_unique<Mongo>(env, std::move(target), std::move(stream));
}

}  // namespace konsul::protocols
