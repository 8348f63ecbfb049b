// Kafka's protocol, in message versions that 1.0 to 4.x accept: https://kafka.apache.org/protocol
#include "absl/strings/str_cat.h"
#include "core/agent/protocols/protocol.h"
#include "core/base/status.h"

namespace konsul::protocols {
namespace {

class Kafka final : public Protocol {
 public:
  using Protocol::Protocol;

  absl::Status LogIn() override {
    KONSUL_RETURN_IF_ERROR(StartTls());
    if (target_.user.empty()) return absl::OkStatus();
    const std::string mechanism = target_.mechanism.empty() ? "PLAIN" : target_.mechanism;
    KONSUL_ASSIGN_OR_RETURN(const std::string reply, Call(kSaslHandshake, 1, Text(mechanism)));
    if (Cursor(reply).Big(2) != 0) {
      return Refused(absl::StrCat("the listener does not accept SASL with ", mechanism));
    }
    const auto exchange = [&](const std::string& text) -> absl::StatusOr<std::string> {
      KONSUL_ASSIGN_OR_RETURN(const std::string message,
                              Call(kSaslAuthenticate, 0, Big(text.size(), 4) + text));
      Cursor fields(message);
      const uint64_t error = fields.Big(2);
      const absl::string_view reason = ReadText(fields);
      if (error != 0) return Refused(absl::StrCat(reason, " (error ", error, ")"));
      return std::string(fields.Take(fields.Big(4)));
    };
    if (mechanism == "PLAIN") {
      return exchange(Terminated("") + Terminated(target_.user) + target_.password).status();
    }
    return Scram(mechanism == "SCRAM-SHA-512" ? "SHA512" : "SHA256", target_.user, exchange);
  }

  // Leadership is per partition, so a broker has no role.
  absl::StatusOr<Standing> QueryRole() override {
    KONSUL_ASSIGN_OR_RETURN(const std::string reply, Call(kApiVersions, 0, ""));
    Cursor fields(reply);
    const uint64_t error = fields.Big(2);
    fields.Take(fields.Big(4) * 6);
    if (error != 0) return Refused(absl::StrCat("ApiVersions returned error ", error));
    if (!fields.ok() || !fields.rest().empty()) return Foreign(reply);
    return Standing{};
  }

  // Before a login, a SASL listener accepts only one ApiVersions, and logs an exception for
  // another.
  bool IsReusable() const override { return !target_.user.empty(); }

  absl::StatusOr<Description> Describe(const Scope&) override {
    // No topics, and none to create.
    KONSUL_ASSIGN_OR_RETURN(const std::string reply, Call(kMetadata, 4, Big(0, 5)));
    Cursor fields(reply);
    fields.Take(4);  // throttle time
    std::vector<env::Endpoint> peers;
    for (uint64_t count = fields.Big(4); count > 0 && fields.ok(); --count) {
      fields.Take(4);  // ID
      const absl::string_view host = ReadText(fields);
      AddPeer(host, absl::StrCat(fields.Big(4)), peers);
      ReadText(fields);  // rack
    }
    if (!fields.ok()) return Foreign(reply);
    return Description{.peers = std::move(peers)};
  }

 private:
  static constexpr uint64_t kMetadata = 3, kSaslHandshake = 17, kApiVersions = 18,
                            kSaslAuthenticate = 36;

  static std::string Text(absl::string_view text) {
    return absl::StrCat(Big(text.size(), 2), text);
  }
  static absl::string_view ReadText(Cursor& fields) {
    const uint64_t size = fields.Big(2);
    return fields.Take(size == UINT16_MAX ? 0 : size);
  }

  absl::StatusOr<std::string> Call(uint64_t key, uint64_t version, absl::string_view body) {
    const std::string request =
        absl::StrCat(Big(key, 2), Big(version, 2), Big(++request_, 4), Text("konsul"), body);
    KONSUL_RETURN_IF_ERROR(Write(Big(request.size(), 4) + request));
    KONSUL_ASSIGN_OR_RETURN(const std::string head, Read(8));
    Cursor fields(head);
    const uint64_t size = fields.Big(4);
    if (fields.Big(4) != request_ || size < 4) return Foreign(head);
    return Read(size - 4);
  }

  uint32_t request_ = 0;
};

}  // namespace

std::unique_ptr<Protocol> MakeKafka(const env::Env& env, Target target,
                                    std::unique_ptr<env::Stream> stream) {
  return std::make_unique<Kafka>(env, std::move(target), std::move(stream));
}

}  // namespace konsul::protocols
