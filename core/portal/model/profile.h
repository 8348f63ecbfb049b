// What the portal knows of a service, and the scorecards that judge it
// (docs/reference/api/portal.md). Plain values; nothing suspends.
#ifndef KONSUL_CORE_PORTAL_MODEL_PROFILE_H_
#define KONSUL_CORE_PORTAL_MODEL_PROFILE_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/base/time.h"
#include "core/filter/filter.h"
#include "core/record/field.h"
#include "core/record/json_view.h"

namespace konsul::portal {

// Kinds of config entries. Neither affects traffic.
inline constexpr absl::string_view kCatalogEntry = "catalog-entry", kScorecard = "scorecard";
// The key of a namespace's Meta that marks a preview, and names its source.
inline constexpr char kPreviewMeta[] = "konsul.io/preview-of";

struct Failure {
  std::string rule, fix;

  static constexpr auto Fields() {
    return record::List(record::Field("Rule", &Failure::rule, record::kNotStored),
                        record::Field("Fix", &Failure::fix, record::kNotStored));
  }
};

struct Profile {
  std::string name;
  std::string owner = {}, system = {}, lifecycle = {}, type = {}, description = {};
  std::string repository = {}, runbook = {}, api_docs = {}, page = {};
  std::vector<std::string> tags = {}, depends_on = {};
  uint64_t instances = 0, healthy = 0, unchecked = 0, nodes = 0;
  bool has_entry = false, in_mesh = false, has_intentions = false;
  bool has_keys = false, has_schema = false, idle = false;
  uint64_t rules = 0;
  std::vector<Failure> failed = {};

  static const filter::Type& FilterType();
  boost::json::value Json() const;

  static constexpr auto Fields() {
    const auto field = [](absl::string_view title, auto member) {
      return record::Field(title, member, record::kNotStored);
    };
    return record::List(
        field("Name", &Profile::name), field("Owner", &Profile::owner),
        field("System", &Profile::system), field("Lifecycle", &Profile::lifecycle),
        field("Type", &Profile::type), field("Description", &Profile::description),
        field("Repository", &Profile::repository), field("Runbook", &Profile::runbook),
        field("APIDocs", &Profile::api_docs),
        field("Page", &Profile::page).About("Markdown. Empty in lists."),
        field("Tags", &Profile::tags), field("DependsOn", &Profile::depends_on),
        field("Instances", &Profile::instances), field("Healthy", &Profile::healthy),
        field("Unchecked", &Profile::unchecked), field("Nodes", &Profile::nodes),
        field("HasEntry", &Profile::has_entry), field("InMesh", &Profile::in_mesh),
        field("HasIntentions", &Profile::has_intentions), field("HasKeys", &Profile::has_keys),
        field("HasSchema", &Profile::has_schema), field("Idle", &Profile::idle),
        field("Rules", &Profile::rules).About("The scorecard's rules that apply."),
        field("Failed", &Profile::failed));
  }
};

// A text that comes from the catalog entry, or else from the Meta of an instance.
struct Label {
  const char *field, *meta;
  std::string Profile::* member;
  bool is_link = false;
};
inline constexpr Label kLabels[] = {{"Owner", "owner", &Profile::owner},
                                    {"System", "system", &Profile::system},
                                    {"Lifecycle", "lifecycle", &Profile::lifecycle},
                                    {"Type", "type", &Profile::type},
                                    {"Description", "description", &Profile::description},
                                    {"Repository", "repository", &Profile::repository, true},
                                    {"Runbook", "runbook", &Profile::runbook, true},
                                    {"APIDocs", "api-docs", &Profile::api_docs, true}};

// An http or https URL.
bool IsLink(absl::string_view text);

// InvalidArgument names the field.
absl::Status CheckCatalogEntry(record::JsonView entry);

class Scorecard {
 public:
  static constexpr char kBuiltIn[] = "production";

  // From a config entry. InvalidArgument names the field.
  static absl::StatusOr<Scorecard> Compile(record::JsonView entry);
  static Scorecard BuiltIn();

  // Sets `rules` and `failed`. Returns the first error of `pace`, which is called before each
  // expression with its cost in bytes, and may suspend.
  absl::Status Judge(Profile& profile, absl::FunctionRef<absl::Status(size_t)> pace) const;

 private:
  struct Rule {
    Failure failure;
    filter::Filter when, expression;
  };
  std::vector<Rule> rules_;
};

}  // namespace konsul::portal

#endif  // KONSUL_CORE_PORTAL_MODEL_PROFILE_H_
