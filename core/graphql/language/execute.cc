#include "core/graphql/language/execute.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <cstdint>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/graphql/language/limits.h"
#include "core/record/json_writer.h"

namespace konsul::graphql {
namespace {

namespace json = boost::json;

// The functions return false for an error that has to make an enclosing value null.
class Executor {
 public:
  Executor(const Schema& schema, Context& context) : schema_(schema), context_(context) {}

  Result Run(const Plan& plan) {
    if (!Object(plan.fields, json::value())) result_.data = "null";
    return std::move(result_);
  }

 private:
  bool Object(const std::vector<PlannedField>& fields, const json::value& parent);
  Resolved Resolve(const PlannedField& planned, const json::value& parent, json::value& scratch);
  bool Complete(const PlannedField& planned, absl::string_view wrappers, const Resolved& value);
  bool List(const PlannedField& planned, absl::string_view wrappers, const json::array& items);
  bool Leaf(const PlannedField& planned, const json::value& value);
  bool Fail(const PlannedField& planned, const absl::Status& status);
  bool Mismatch(const PlannedField& planned) {
    return Fail(planned, absl::InternalError(
                             absl::StrCat("The value is not a valid ", planned.field->type.name)));
  }
  void Write(absl::string_view text) {
    result_.data.append(text.data(), text.size());
    unreported_ += text.size();
  }
  const absl::Status& Report() {
    if (stopped_.ok()) stopped_ = context_.Produced(std::exchange(unreported_, 0));
    return stopped_;
  }

  const Schema& schema_;
  Context& context_;
  Result result_;
  size_t unreported_ = 0;
  absl::Status stopped_;
  const PlannedField* root_ = nullptr;
  decltype(Error::path) path_;
};

bool Executor::Object(const std::vector<PlannedField>& fields, const json::value& parent) {
  Write("{");
  for (const PlannedField& planned : fields) {
    if (path_.empty()) root_ = &planned;
    Write(&planned == fields.data() ? "\"" : ",\"");
    Write(planned.key);
    Write("\":");
    path_.emplace_back(absl::string_view(planned.key));
    json::value scratch;
    const bool complete =
        Complete(planned, planned.field->type.wrappers, Resolve(planned, parent, scratch));
    path_.pop_back();
    if (!complete) return false;
  }
  Write("}");
  return true;
}

Resolved Executor::Resolve(const PlannedField& planned, const json::value& parent,
                           json::value& scratch) {
  if (!Report().ok()) return stopped_;
  const Field& field = *planned.field;
  if (field.resolver == nullptr) return MemberOf(parent, field.name);
  Resolved value = field.resolver(
      {schema_, context_, field, parent, planned.arguments, root_->arguments, scratch});
  if (absl::IsAborted(value.status()) || absl::IsCancelled(value.status())) {
    stopped_ = value.status();
  }
  return value;
}

bool Executor::Complete(const PlannedField& planned, absl::string_view wrappers,
                        const Resolved& value) {
  const bool required = absl::ConsumePrefix(&wrappers, "!");
  const size_t start = result_.data.size();
  bool complete = false;
  if (!value.ok()) {
    Fail(planned, value.status());
  } else if (*value == nullptr || (*value)->is_null()) {
    if (required) Mismatch(planned);
  } else if (absl::ConsumePrefix(&wrappers, "[")) {
    const json::array* items = (*value)->if_array();
    complete = items == nullptr ? Mismatch(planned) : List(planned, wrappers, *items);
  } else if (planned.field->type.type->kind == Type::Kind::kObject) {
    complete = Object(planned.fields, **value);
  } else {
    complete = Leaf(planned, **value);
  }
  if (complete) return true;
  if (required || (!stopped_.ok() && path_.size() > 1)) return false;
  result_.data.resize(start);
  Write("null");
  return true;
}

bool Executor::List(const PlannedField& planned, absl::string_view wrappers,
                    const json::array& items) {
  size_t begin = 0, end = items.size();
  if (const std::optional<Page>& page = planned.page) {
    begin = std::min(page->offset, end);
    if (page->first) {
      end = std::min(begin + *page->first, end);
    } else if (end - begin > kItemsDefault) {
      return Fail(planned, absl::OutOfRangeError(absl::StrCat(
                               "The list has ", items.size(),
                               " items: pass \"first\" to get more than ", kItemsDefault)));
    }
  }
  Write("[");
  for (size_t i = begin; i < end; ++i) {
    if (i > begin) Write(",");
    path_.emplace_back(uint64_t{i - begin});
    const bool complete =
        Complete(planned, wrappers, Report().ok() ? Resolved(&items[i]) : Resolved(stopped_));
    path_.pop_back();
    if (!complete) return false;
  }
  Write("]");
  return true;
}

bool Executor::Leaf(const PlannedField& planned, const json::value& value) {
  const absl::string_view type = planned.field->type.name;
  boost::system::error_code error;
  if (type == "Uint64") {
    const auto number = value.to_number<uint64_t>(error);
    if (error) return Mismatch(planned);
    Write(absl::StrCat("\"", number, "\""));
  } else if (type == "Int") {
    const auto number = value.to_number<int32_t>(error);
    if (error) return Mismatch(planned);
    Write(absl::StrCat(number));
  } else if (type == "JSON" || (type == "Boolean" ? value.is_bool() : value.is_string())) {
    Write(json::serialize(value));
  } else {
    return Mismatch(planned);
  }
  return true;
}

bool Executor::Fail(const PlannedField& planned, const absl::Status& status) {
  Error error = ErrorOf(status);
  error.locations = {planned.location};
  error.path = path_;
  const std::string text = error.ToJson();
  absl::StrAppend(&result_.errors, result_.errors.empty() ? "" : ",", text);
  unreported_ += text.size();
  return false;
}

}  // namespace

std::string Error::ToJson() const {
  record::JsonWriter out(/*pretty=*/false);
  out.BeginObject();
  out.Add("message", message);
  if (!locations.empty()) {
    out.Key("locations");
    out.BeginArray();
    for (const Location& location : locations) {
      out.BeginObject();
      out.Add("line", location.line);
      out.Add("column", location.column);
      out.EndObject();
    }
    out.EndArray();
  }
  if (!path.empty()) {
    out.Key("path");
    out.BeginArray();
    for (const auto& segment : path) {
      if (const auto* key = std::get_if<absl::string_view>(&segment)) out.String(*key);
      if (const auto* index = std::get_if<uint64_t>(&segment)) out.Number(*index);
    }
    out.EndArray();
  }
  out.Key("extensions");
  out.BeginObject();
  out.Add("code", code);
  out.EndObject();
  out.EndObject();
  return out.Take();
}

std::string Result::ToJson() const {
  if (errors.empty()) return absl::StrCat(R"({"data":)", data, "}");
  return absl::StrCat(R"({"errors":[)", errors, data.empty() ? "]" : R"(],"data":)", data, "}");
}

Error ErrorOf(const absl::Status& status) {
  absl::string_view code = kServerError;
  if (absl::IsInvalidArgument(status)) code = kBadUserInput;
  if (absl::IsPermissionDenied(status)) code = kForbidden;
  if (absl::IsResourceExhausted(status)) code = kTooManyRequests;
  if (absl::IsOutOfRange(status) || absl::IsAborted(status)) code = kLimitExceeded;
  return {code, std::string(status.message())};
}

Result Execute(const Schema& schema, const Plan& plan, Context& context) {
  return Executor(schema, context).Run(plan);
}

}  // namespace konsul::graphql
