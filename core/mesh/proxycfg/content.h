// Parses the responses that snapshots are made of. Identical responses are parsed once and share
// the result, whichever tokens obtained them.
#ifndef KONSUL_CORE_MESH_PROXYCFG_CONTENT_H_
#define KONSUL_CORE_MESH_PROXYCFG_CONTENT_H_

#include <cstddef>
#include <map>
#include <memory>
#include <tuple>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/env.h"
#include "core/http/message.h"
#include "core/mesh/proxycfg/snapshot.h"

namespace konsul::proxycfg {

enum class Format : char {
  kJson = 'j',
  kEntry = 'e',       // a config entry; 404 is a null `json`
  kChain = 'c',       // `json` is the member Chain
  kIntentions = 'i',  // `json` is the list, and `default_allow` is set
  kInstances = 'h',
  kPassing = 'p',  // as kInstances, but an instance with a warning counts as critical
  kQuery = 'q',    // `instances`, and the rest of the response in `json`; 404 is no instances
};

struct Content {
  Json json;
  Instances instances;
  bool default_allow = false;
};

// Outlives the contents that it returns, but not necessarily their members.
class Contents {
 public:
  explicit Contents(const env::Env& env) : env_(env) {}

  // Whether Parse takes this response; any other is an error.
  static bool Accepts(Format format, const http::Response& response);
  // Consumes the complete body. Members that equal those of `previous`, which may be null, keep
  // their address. Suspends for long lists. DataLoss for a malformed body.
  absl::StatusOr<std::shared_ptr<const Content>> Parse(Format format, http::Response& response,
                                                       const Content* previous);

 private:
  struct Shared;
  // The size of the body, which makes most comparisons cheap; the default policy; the body.
  using Key = std::tuple<size_t, Format, bool, absl::string_view>;
  const env::Env& env_;
  std::map<Key, std::weak_ptr<const Content>> by_source_;
};

}  // namespace konsul::proxycfg

#endif  // KONSUL_CORE_MESH_PROXYCFG_CONTENT_H_
