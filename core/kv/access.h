// The permissions that KV operations need. Errors are denials; nothing suspends.
#ifndef KONSUL_CORE_KV_ACCESS_H_
#define KONSUL_CORE_KV_ACCESS_H_

#include "core/api/endpoint.h"
#include "core/kv/entry.h"

namespace konsul::kv {

// For reading the keys below a prefix, which are then filtered one by one.
inline absl::Status AuthorizeList(const api::Caller& caller, const api::Node& node,
                                  absl::string_view prefix) {
  const bool needs_list = node.options.acl.key_list_policy;
  if (caller.audited) {
    caller.Note({api::Resource::kKey, std::string(prefix),
                 needs_list ? api::Access::kList : api::Access::kRead, true,
                 caller.Allows(api::Resource::kKey, prefix, api::Access::kRead)});
  }
  return needs_list ? caller.Require(api::Resource::kKey, prefix, api::Access::kList)
                    : absl::OkStatus();
}

inline absl::Status Authorize(const api::Caller& caller, api::Node&, const Put& put) {
  return caller.Require(api::Resource::kKey, put.key, api::Access::kWrite);
}

inline absl::Status Authorize(const api::Caller& caller, api::Node&, const Delete& command) {
  return command.recurse
             ? caller.RequirePrefix(api::Resource::kKey, command.key, api::Access::kWrite)
             : caller.Require(api::Resource::kKey, command.key, api::Access::kWrite);
}

inline absl::Status Authorize(const api::Caller& caller, api::Node& node, const Op& op) {
  switch (op.verb) {
    case Verb::kGet:
    case Verb::kGetOrEmpty:  // the result is filtered
      caller.Require(api::Resource::kKey, op.key, api::Access::kRead).IgnoreError();
      return absl::OkStatus();
    case Verb::kGetTree:
      return AuthorizeList(caller, node, op.key);
    case Verb::kCheckIndex:
    case Verb::kCheckSession:
      return caller.Require(api::Resource::kKey, op.key, api::Access::kRead);
    default:
      return Authorize(caller, node, Delete{op.key, op.verb == Verb::kDeleteTree});
  }
}

}  // namespace konsul::kv

#endif  // KONSUL_CORE_KV_ACCESS_H_
