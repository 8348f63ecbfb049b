#include "cmd/konsulctl/object_commands.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"

namespace konsul::ctl {

absl::StatusOr<boost::json::object> BodyOfFlags(const flags::Parsed& parsed,
                                                const std::vector<MemberFlag>& members) {
  boost::json::object body;
  for (const auto& [member, flag, item] : members) {
    if (!parsed.Has(flag.name)) continue;
    if (body.contains(member))
      return absl::InvalidArgumentError(
          absl::StrCat("use either -", absl::StripSuffix(flag.name, "-file"), " or -", flag.name));
    if (flag.kind == flags::Kind::kBool) {
      body[member] = parsed.GetBool(flag.name);
    } else if (flag.kind == flags::Kind::kList) {
      boost::json::array& list = body[member].emplace_array();
      for (const std::string& each : ValuesOf(parsed, flag.name))
        item != nullptr ? list.emplace_back(item(each)) : list.emplace_back(each);
    } else if (flag.placeholder == "FILE") {
      KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(parsed.Get(flag.name)));
      body[member] = TrimSecret(text);
      if (body[member] == "")
        return absl::InvalidArgumentError("the file of -" + flag.name + " is empty");
    } else if (uint64_t number = 0;
               flag.placeholder == "N" && absl::SimpleAtoi(parsed.Get(flag.name), &number)) {
      body[member] = number;
    } else {
      body[member] = parsed.Get(flag.name);
    }
  }
  return body;
}

absl::StatusOr<Outcome> ChangeNamedObject(Api& api, const flags::Parsed& parsed,
                                          const NamedObject& object, bool remove) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object body, BodyOfFlags(parsed, object.members));
  const std::string& name = parsed.positional[0];
  KONSUL_RETURN_IF_ERROR(
      RequestBody(api, remove ? "DELETE" : "PUT",
                  absl::StrCat("/v1/", object.group, "/", object.noun, "/", name), {},
                  remove ? "" : boost::json::serialize(body))
          .status());
  return Outcome::Ok(absl::StrCat(remove ? "Deleted " : "Wrote ", object.noun, " ", name, "\n"));
}

}  // namespace konsul::ctl
