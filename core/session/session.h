// Sessions, which hold locks (https://developer.hashicorp.com/consul/api-docs/session), and the
// commands that begin and end them.
#ifndef KONSUL_CORE_SESSION_SESSION_H_
#define KONSUL_CORE_SESSION_SESSION_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/record/json_writer.h"
#include "core/state/command_policy.h"
#include "core/state/table.h"

namespace konsul::session {

// What becomes of the keys that a session holds when it ends. The numbers are stored.
enum class Behavior : uint8_t { kRelease = 0, kDelete = 1 };
absl::string_view NameOf(Behavior behavior);

// The API shows an object for each.
struct ServiceCheck {
  std::string id;
  // With the namespace of the response.
  void WriteTo(record::JsonWriter& json) const;
  static constexpr auto Fields() {
    return record::List(record::Field("ID", &ServiceCheck::id, record::kNotStored),
                        record::Constant("Namespace", ""));
  }
};
struct ServiceChecks : std::vector<std::string> {
  using vector::vector;
  std::vector<ServiceCheck> Shown() const;
};

struct Session {
  std::string id;
  std::string name;
  std::string node;
  // It depends on all of these, ids of checks of its node; they are apart as its creator named
  // them.
  std::vector<std::string> checks;
  ServiceChecks service_checks;
  std::vector<std::string> old_checks;  // under Consul's older name for both
  Duration lock_delay{};
  Duration ttl{};        // 0: it does not expire
  std::string ttl_text;  // as its creator wrote it
  Behavior behavior = Behavior::kRelease;
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kSessions;
  static constexpr absl::string_view kNoun = "session";
  std::string Key() const { return id; }
  static constexpr auto Fields() {
    using record::Empty;
    using record::Field;
    return record::List(
        Field("ID", &Session::id, 0).Label("id"), Field("Name", &Session::name, 1),
        Field("Node", &Session::node, 2),
        Field("LockDelay", &Session::lock_delay, 5).Label("lock delay").About("Nanoseconds."),
        Field("Behavior", &Session::behavior, 8), record::Hidden(&Session::ttl, 6).Label("TTL"),
        Field("TTL", &Session::ttl_text, 7).Label("TTL"),
        Field("NodeChecks", &Session::checks, 3).Label("checks"),
        Field("ServiceChecks", &Session::service_checks, 4).WhenEmpty(Empty::kNull).Label("checks"),
        Field("Checks", &Session::old_checks, 11).WhenEmpty(Empty::kLeftOut),
        Field("CreateIndex", &Session::create_index, 9).Label("indexes"),
        Field("ModifyIndex", &Session::modify_index, 10).Label("indexes"),
        record::Unused{"Namespace", false});
  }
  friend bool operator==(const Session&, const Session&) = default;
};

// Each check that it depends on once, in the order in which Consul looks at them.
std::vector<std::string> ChecksOf(const Session& session);

// Its indexes are those of the command.
struct Create {
  Session session;

  static constexpr uint8_t kCommand = 5;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  static constexpr auto Fields() { return record::List(record::Embedded("", &Create::session, 0)); }
  friend bool operator==(const Create&, const Create&) = default;
};

struct Destroy {
  std::string id;

  static constexpr uint8_t kCommand = 6;
  static constexpr auto kWrites = state::Writes::kUnfenced;  // releases locks; replicas hold none
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() { return record::List(record::Field("ID", &Destroy::id, 0)); }
  friend bool operator==(const Destroy&, const Destroy&) = default;
};

struct Renew {
  std::string id;

  static constexpr uint8_t kCommand = 7;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() { return record::List(record::Field("ID", &Renew::id, 0)); }
  friend bool operator==(const Renew&, const Renew&) = default;
};

// What the leader's clock says is over. A session that was renewed behind `renewed` goes on: the
// order of the log decides between a renewal and an expiry. So with the delay of a key that was
// lost by another session since.
struct Expire {
  struct ExpiredSession {
    std::string id;
    uint64_t renewed = 0;  // index of its last renewal
    static constexpr auto Fields() {
      return record::List(record::Field("", &ExpiredSession::id, 0),
                          record::Field("", &ExpiredSession::renewed, 1));
    }
    friend bool operator==(const ExpiredSession&, const ExpiredSession&) = default;
  };
  struct EndedLockDelay {
    std::string key;
    uint64_t since = 0;  // index of the command that the delay began with
    static constexpr auto Fields() {
      return record::List(record::Bytes("", &EndedLockDelay::key, 0),
                          record::Field("", &EndedLockDelay::since, 1));
    }
    friend bool operator==(const EndedLockDelay&, const EndedLockDelay&) = default;
  };
  std::vector<ExpiredSession> sessions;
  std::vector<EndedLockDelay> lock_delays;

  static constexpr uint8_t kCommand = 8;
  static constexpr auto kWrites = state::Writes::kUnfenced;  // as Destroy
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() {
    return record::List(record::Field("", &Expire::sessions, 0),
                        record::Field("", &Expire::lock_delays, 1));
  }
  friend bool operator==(const Expire&, const Expire&) = default;
};

}  // namespace konsul::session

#endif  // KONSUL_CORE_SESSION_SESSION_H_
