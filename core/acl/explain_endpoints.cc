// Endpoints that show what tokens and templates allow, without changing anything.
#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/acl/builtin.h"
#include "core/acl/endpoints.h"
#include "core/acl/policy/denial.h"
#include "core/acl/runtime.h"
#include "core/acl/tenancy.h"
#include "core/api/reply.h"
#include "core/record/json_reader.h"

namespace konsul::acl {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

constexpr size_t kQuestionsMax = 64, kSegmentMax = 1024;

struct Question {
  static absl::StatusOr<Question> Read(const boost::json::value& value) {
    Question question;
    record::JsonReader reader(value);
    reader.Read("Resource", question.resource);
    reader.Read("Segment", question.segment);
    reader.Read("Access", question.access);
    KONSUL_RETURN_IF_ERROR(reader.status());
    return question;
  }

  absl::StatusOr<policy::Decision> Put(const policy::Authorizer& rights) const {
    const auto type = policy::FindName<api::Resource>(policy::kResourceNames, resource);
    if (!type)
      return absl::InvalidArgumentError(absl::StrCat("Invalid Resource: it is one of ",
                                                     absl::StrJoin(policy::kResourceNames, ", ")));
    if (segment.size() > kSegmentMax)
      return absl::InvalidArgumentError(
          absl::StrCat("Invalid Segment: more than ", kSegmentMax, " bytes"));
    const bool is_key = type == api::Resource::kKey;
    if (is_key && access == "write-prefix")
      return rights.DecidePrefix(*type, segment, api::Access::kWrite);
    const auto level = policy::FindName<api::Access>(policy::kAccessNames, access);
    if (!level || level == api::Access::kDeny || (level == api::Access::kList && !is_key)) {
      return absl::InvalidArgumentError(
          "Invalid Access: it is read or write, and for keys also list or write-prefix");
    }
    return rights.Decide(*type, segment, *level);
  }

  // Also accepts "write-any", which no single rule decides.
  absl::StatusOr<bool> IsAllowed(const policy::Authorizer& rights) const {
    const auto type = policy::FindName<api::Resource>(policy::kResourceNames, resource);
    if (type && HasNames(*type) && segment.empty() && access == "write-any")
      return policy::WritesAny(rights, *type);
    KONSUL_ASSIGN_OR_RETURN(const policy::Decision decision, Put(rights));
    return decision.allowed;
  }

  std::string resource, segment, access;
};

// The rights that the request asks about: of rules, of another token, or its own.
absl::StatusOr<std::shared_ptr<const api::Identity>> SubjectOf(const Call& call,
                                                               const boost::json::value& body) {
  record::JsonReader reader(body);
  std::string accessor, rules;
  reader.Read("AccessorID", accessor);
  reader.Read("Rules", rules);
  KONSUL_RETURN_IF_ERROR(reader.status());
  absl::AsciiStrToLower(&accessor);
  const bool has_rules = reader.IsThere("Rules");
  if (!has_rules && (accessor.empty() || accessor == call.caller.identity->accessor))
    return call.caller.identity;
  KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kAcl, "", api::Access::kRead));
  const absl::string_view name_space = call.caller.name_space;
  const bool admin = IsClusterAdmin(call);
  Grants grants{.sources = {{"the given rules", rules, StoredNamespace(name_space)}},
                .default_deny = call.node.options.acl.default_deny};
  if (has_rules) {
    if (!accessor.empty()) return absl::InvalidArgumentError("Give either AccessorID or Rules");
    KONSUL_RETURN_IF_ERROR(
        Annotate(policy::ParseRules(rules, policy::UnknownKeys::kRefused).status(),
                 "Failed to parse ACL rules"));
  } else {
    const std::unique_ptr<state::ReadTxn> txn = call.node.store.Read();
    KONSUL_ASSIGN_OR_RETURN(auto token,
                            state::FindRow<Token>(*txn, absl::AsciiStrToLower(accessor)));
    if (token && !admin && NamespaceOf(*token) != name_space) token.reset();
    if (!token || token->Expiry() <= call.node.env.clock.WallNow())
      return absl::NotFoundError("No token has this AccessorID, or it has expired");
    state::WatchSet unwatched(false);
    KONSUL_ASSIGN_OR_RETURN(grants, GrantsOf(call.node, *txn, *token, unwatched));
  }
  const auto subject = std::make_shared<FixedIdentity>();
  KONSUL_RETURN_IF_ERROR(
      Runtime::Of(call.node).resolver->compiler.Compile(grants, *subject, name_space));
  return subject;
}

std::string Reason(const policy::Decision& decision, const Question& question) {
  const absl::string_view verb = decision.allowed ? "allows" : "does not allow";
  if (decision.source == nullptr)
    return absl::StrCat("No rule matches, and the default policy ", verb, " it.");
  if (question.access == "write-prefix" && !decision.allowed)
    return "This rule applies to keys with that prefix and does not allow write.";
  return absl::StrCat("This is the most specific matching rule, and it ", verb, " ",
                      question.access, ".");
}

Answer Explain(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  KONSUL_ASSIGN_OR_RETURN(const Question question, Question::Read(body));
  KONSUL_ASSIGN_OR_RETURN(const auto subject, SubjectOf(call, body));
  KONSUL_ASSIGN_OR_RETURN(const policy::Decision decision, question.Put(subject->authorizer));
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Allow", decision.allowed);
    json.Add("AccessorID", subject->accessor);
    json.Add("Source", decision.source == nullptr ? "default policy" : decision.source->label);
    json.Add("Rule", decision.Rule());
    json.Add("Reason", Reason(decision, question));
    json.EndObject();
  });
}

// With ACLs disabled, everything is allowed.
Answer AuthorizeAll(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  if (!body.is_array() || body.get_array().size() > kQuestionsMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("The body must be a list of at most ", kQuestionsMax, " authorizations"));
  }
  JsonWriter json(call.request.HasQuery("pretty"));
  json.BeginArray();
  for (const boost::json::value& each : body.get_array()) {
    KONSUL_ASSIGN_OR_RETURN(const Question question, Question::Read(each));
    bool allowed = true;
    if (call.caller.identity != nullptr) {
      KONSUL_ASSIGN_OR_RETURN(allowed, question.IsAllowed(call.caller.identity->authorizer));
    }
    json.BeginObject();
    json.Add("Resource", question.resource);
    if (!question.segment.empty()) json.Add("Segment", question.segment);
    json.Add("Access", question.access);
    json.Add("Allow", allowed);
    json.EndObject();
  }
  json.EndArray();
  return http::Response::Json(200, json.Take());
}

void WriteTemplate(const Template& each, JsonWriter& json) {
  json.BeginObject();
  json.Add("TemplateName", each.name);
  json.Add("Schema",
           each.has_variable()
               ? R"({"type":"object","properties":{"name":{"type":"string"}},"required":["name"]})"
               : "");
  json.Add("Template", each.rules);
  json.Add("Description", each.description);
  json.EndObject();
}

Answer ListTemplates(Call& call) {
  return api::JsonReply(call.request, [](JsonWriter& json) {
    json.BeginObject();
    for (const Template& each : Templates()) {
      json.Key(each.name);
      WriteTemplate(each, json);
    }
    json.EndObject();
  });
}

Answer ReadTemplate(Call& call) {
  for (const Template& each : Templates()) {
    if (each.name == call.rest)
      return api::JsonReply(call.request, [&](JsonWriter& json) { WriteTemplate(each, json); });
  }
  return absl::InvalidArgumentError(
      absl::StrCat("Invalid templated policy Name: ", absl::Utf8SafeCEscape(call.rest)));
}

Answer PreviewTemplate(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  TemplatedPolicy wanted{std::string(call.rest)};
  record::JsonReader reader(body);
  reader.Read("Name", wanted.variables.name);
  KONSUL_RETURN_IF_ERROR(reader.status());
  const absl::StatusOr<Policy> policy = SyntheticPolicy(wanted);
  if (!policy.ok()) return absl::InvalidArgumentError(policy.status().message());
  return api::RecordReply(call.request, *policy);
}

}  // namespace

api::Endpoints ExplainEndpoints() {
  return {
      {"POST", "/v1/acl/explain", "aclExplain",
       "Test a permission and name the rule that decides it.", api::kAnyToken, &IfEnabled<Explain>},
      {"POST", "/v1/internal/acl/authorize", "aclAuthorize",
       "Test several permissions of the request's token.", api::kAnyToken, &AuthorizeAll},
      {"GET", "/v1/acl/templated-policies", "aclTemplateList", "List the policy templates.",
       api::kAclRead, &IfEnabled<ListTemplates>},
      {"GET", "/v1/acl/templated-policy/name/{name}", "aclTemplateRead", "Read a policy template.",
       api::kAclRead, &IfEnabled<ReadTemplate>},
      {"POST", "/v1/acl/templated-policy/preview/{name}", "aclTemplatePreview",
       "Render a policy template.", api::kAclRead, &IfEnabled<PreviewTemplate>},
  };
}

}  // namespace konsul::acl
