#include "core/api/node.h"

#include "core/base/uuid.h"

namespace konsul::api {

struct Node::Shared {
  Shared(const env::Env& env, Options options_in)
      : options(std::move(options_in)),
        long_reads(env, options.long_reads),
        lists(env.scheduler),
        ids(env) {}

  Options options;
  LongReads long_reads;
  ListMemory lists;
  IdSource ids;
  AgentTokens tokens;
  std::map<absl::string_view, Answers> answers;
  uint64_t reads = 0;
};

Node::Node(const env::Env& env_in, const Parts& parts, Options options_in)
    : env(env_in),
      root(*this),
      name_space(kDefaultNamespace),
      scope(0),
      shared(std::make_shared<Shared>(env, std::move(options_in))),
      options(shared->options),
      consensus(parts.consensus),
      cluster(parts.cluster),
      store(parts.store),
      process(parts.process),
      blocking(env, parts.watches),
      streams(env, parts.changes, options.streams),
      replies(options.reply_bytes_max),
      long_reads(shared->long_reads),
      lists(shared->lists),
      ids(shared->ids),
      tokens(shared->tokens),
      answers(shared->answers),
      reads(shared->reads) {}

Node::Node(Node& root_in, const Parts& parts, std::string name_space_in, uint64_t scope_in)
    : env(root_in.env),
      root(root_in),
      name_space(std::move(name_space_in)),
      scope(scope_in),
      shared(root.shared),
      options(root.options),
      consensus(parts.consensus),
      cluster(parts.cluster),
      store(parts.store),
      process(parts.process),
      blocking(env, parts.watches, root.blocking),
      streams(env, parts.changes, options.streams, root.streams.counts),
      replies(root.replies, name_space),
      long_reads(root.long_reads),
      lists(root.lists),
      ids(root.ids),
      tokens(root.tokens),
      answers(root.answers),
      reads(root.reads),
      agent(root.agent),
      audit(root.audit),
      pool(root.pool),
      datacenters(root.datacenters),
      namespaces(root.namespaces),
      admission(root.admission),
      metering(root.metering),
      segments(root.segments) {
  env.random = env.random.Fork(name_space);
}

std::string IdSource::NewUuid() {
  constexpr uint64_t kVersion = 4;
  const uint64_t high = (secrets_.Next() & ~0xf000ULL) | kVersion << 12;
  const uint64_t low = (secrets_.Next() & ~(3ULL << 62)) | 2ULL << 62;
  return FormatUuid(high, low);
}

}  // namespace konsul::api
