// From a token to the rules that apply to it, and from those to an api::Identity.
#ifndef KONSUL_CORE_ACL_GRANTS_H_
#define KONSUL_CORE_ACL_GRANTS_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/acl/policy/rules.h"
#include "core/acl/records.h"
#include "core/api/caller.h"
#include "core/api/node.h"
#include "core/base/lru.h"
#include "core/state/watch_index.h"

namespace konsul::acl {

// All that a node needs to authorize a token. Servers send it to client agents.
struct Grants {
  struct Source {
    std::string label, rules;
    // Where its top-level rules apply. Empty: in the default namespace; "*": in all.
    std::string name_space = {};
    bool confined = false;  // it belongs to that namespace, and has no effect outside
    int64_t expires = 0;    // as WallTime::ns, if only temporary assignments grant it
    static constexpr auto Fields() {
      return record::List(record::Hidden(&Source::label, 0), record::Hidden(&Source::rules, 1),
                          record::Hidden(&Source::name_space, 2),
                          record::Hidden(&Source::confined, 3),
                          record::Hidden(&Source::expires, 4));
    }
  };

  std::string accessor;
  std::vector<Source> sources = {};
  bool default_deny = true;
  int64_t expires = INT64_MAX;       // as WallTime::ns
  uint64_t changed = 0;              // api::Identity::changed
  std::string home = {}, user = {};  // Token::name_space and Token::user
  int64_t resolved = 0;              // the server's WallTime::ns, if a source expires

  // When the first source expires, as WallTime::ns; INT64_MAX if none does.
  int64_t NextChange() const;

  static constexpr auto Fields() {
    return record::List(record::Hidden(&Grants::accessor, 0), record::Hidden(&Grants::sources, 1),
                        record::Hidden(&Grants::default_deny, 2),
                        record::Hidden(&Grants::expires, 3), record::Hidden(&Grants::changed, 4),
                        record::Hidden(&Grants::home, 5), record::Hidden(&Grants::user, 6),
                        record::Hidden(&Grants::resolved, 7));
  }
};

absl::Status TokenNotFound();

// TokenNotFound when it is unknown or has expired. The anonymous token always exists.
absl::StatusOr<Token> FindBySecret(const api::Node& node, const state::ReadTxn& txn,
                                   absl::string_view secret);

// Adds the rows that the result depends on to `rows`. DataLoss for a damaged row.
absl::StatusOr<Grants> GrantsOf(const api::Node& node, const state::ReadTxn& txn,
                                const Token& token, state::WatchSet& rows);

// Parsed Grants, from which the identity for any namespace follows (compiler.cc).
struct Rights;

// The identity of a token in the default namespace. It owns those in other namespaces.
class TokenIdentity : public api::Identity {
 public:
  static constexpr size_t kNamespacesCachedMax = 8;  // besides the token's own

  // A denial if the token has no permissions in `name_space`, which is not the default one.
  static absl::StatusOr<std::shared_ptr<const api::Identity>> In(
      const std::shared_ptr<const TokenIdentity>& token, absl::string_view name_space);

 private:
  friend class Compiler;

  std::shared_ptr<const Rights> rights_;
  mutable std::vector<std::pair<std::string, std::unique_ptr<const api::Identity>>> others_;
};

// The same whether or not the namespace exists.
absl::Status NoPermissionsIn(absl::string_view accessor, absl::string_view name_space);

// Parses each distinct policy once, however many tokens have it. Only `pace` suspends.
class Compiler {
 public:
  static constexpr size_t kCacheBytes = 32 << 20;  // of rule text

  // Fails closed: a denial if a stored policy cannot be parsed.
  absl::Status Compile(const Grants& grants, api::Identity& identity,
                       absl::string_view name_space = api::kDefaultNamespace);
  // Gets the size of each text before it is worked on, and may suspend.
  using Pace = absl::FunctionRef<absl::Status(size_t)>;
  // Reuses the parsed rules of `previous`, which may not fit the cache. Also returns the errors of
  // `pace`.
  absl::Status Compile(const Grants& grants, TokenIdentity& identity,
                       const TokenIdentity* previous = nullptr, Pace pace = &Unpaced);
  static absl::Status Unpaced(size_t) { return absl::OkStatus(); }
  // Leaves only the rules for the default namespace, without blocks, for an older client agent.
  absl::Status Flatten(Grants& grants);

  struct Parsed;

 private:
  absl::StatusOr<Rights> Parse(const Grants& grants, const Rights* previous = nullptr,
                               Pace pace = &Unpaced);

  Lru<std::shared_ptr<Parsed>> parsed_{kCacheBytes};
};

// An identity that never has to be resolved again.
struct FixedIdentity final : api::Identity {
  bool IsCurrent() const override { return true; }
  Instant Watch(fiber::Continuation&) const override { return Instant::Never(); }
};

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_GRANTS_H_
