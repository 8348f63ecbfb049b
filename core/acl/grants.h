// From a token to the rules that apply to it, and from those to an api::Identity.
#ifndef KONSUL_CORE_ACL_GRANTS_H_
#define KONSUL_CORE_ACL_GRANTS_H_

#include <memory>
#include <string>
#include <vector>

#include "core/acl/records.h"
#include "core/api/caller.h"
#include "core/api/node.h"
#include "core/base/lru.h"
#include "core/policy/rules.h"
#include "core/state/watch_index.h"

namespace konsul::acl {

// All that a node needs to authorize a token. Servers send it to client agents.
struct Grants {
  struct Source {
    std::string label, rules;
    static constexpr auto Fields() {
      return record::List(record::Hidden(&Source::label, 0), record::Hidden(&Source::rules, 1));
    }
  };

  std::string accessor;
  std::vector<Source> sources = {};
  bool default_deny = true;
  int64_t expires = INT64_MAX;  // as WallTime::ns
  uint64_t changed = 0;         // api::Identity::changed

  static constexpr auto Fields() {
    return record::List(record::Hidden(&Grants::accessor, 0), record::Hidden(&Grants::sources, 1),
                        record::Hidden(&Grants::default_deny, 2),
                        record::Hidden(&Grants::expires, 3), record::Hidden(&Grants::changed, 4));
  }
};

absl::Status TokenNotFound();

// TokenNotFound when it is unknown or has expired. The anonymous token always exists.
absl::StatusOr<Token> FindBySecret(const api::Node& node, const state::ReadTxn& txn,
                                   absl::string_view secret);

// Adds the rows that the result depends on to `rows`. DataLoss for a damaged row.
absl::StatusOr<Grants> GrantsOf(const api::Node& node, const state::ReadTxn& txn,
                                const Token& token, state::WatchSet& rows);

// Parses each distinct policy once, however many tokens have it. Never suspends.
class Compiler {
 public:
  static constexpr size_t kCacheBytes = 32 << 20;  // of rule text

  // Fails closed: a denial if a stored policy cannot be parsed.
  absl::Status Compile(const Grants& grants, api::Identity& identity);

 private:
  Lru<std::shared_ptr<const policy::Rules>> parsed_{kCacheBytes};
};

// An identity that never has to be resolved again.
struct FixedIdentity final : api::Identity {
  bool IsCurrent() const override { return true; }
  Instant Watch(fiber::Continuation&) const override { return Instant::Never(); }
};

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_GRANTS_H_
