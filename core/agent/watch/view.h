// The request of a watch, by its type, and what its handler gets of each response. Never suspends.
#ifndef KONSUL_CORE_AGENT_WATCH_VIEW_H_
#define KONSUL_CORE_AGENT_WATCH_VIEW_H_

#include <boost/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/http/message.h"

namespace konsul::watch {

// By the names of the flags of `konsulctl watch`, which are also the keys of `watches`.
struct Parameters {
  std::multimap<std::string, std::string> values;
  std::vector<http::QueryParameter> query;  // in addition
  std::string dash;                         // before a name in errors

  bool Has(const std::string& name) const { return values.contains(name); }
  std::string Get(const std::string& name, const std::string& otherwise = "") const {
    return Has(name) ? std::prev(values.upper_bound(name))->second : otherwise;
  }
};

class View {
 public:
  // -type, and what the type needs. InvalidArgument tells what is missing.
  static absl::StatusOr<View> Of(const Parameters& parsed);
  static std::vector<std::string> Types();

  const std::string& path() const { return path_; }
  const std::vector<http::QueryParameter>& query() const { return query_; }

  // Whether its queries block on a hash instead of an index.
  bool by_hash() const { return type_ == "agent_service"; }

  // What to show of a reply with status 200 or 404; nothing when nothing has changed. Only events
  // that were not shown before.
  absl::StatusOr<std::optional<boost::json::value>> Update(const http::Response& reply);

 private:
  absl::StatusOr<boost::json::value> Read(const http::Response& reply) const;

  std::string type_;
  std::string path_;
  std::vector<http::QueryParameter> query_;
  std::optional<boost::json::value> last_;
  std::string last_event_;
};

}  // namespace konsul::watch

#endif  // KONSUL_CORE_AGENT_WATCH_VIEW_H_
