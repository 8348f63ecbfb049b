// The commands `list`, `read`, `write` and `delete` for a kind of object, such as alert rules, made
// from one declaration. They own nothing, and suspend and fail as command.h says.
#ifndef KONSUL_CMD_KONSULCTL_OBJECT_COMMANDS_H_
#define KONSUL_CMD_KONSULCTL_OBJECT_COMMANDS_H_

#include <string>
#include <vector>

#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/listing.h"

namespace konsul::ctl {

// A member of a request's body. The placeholder N makes it a number, and FILE a file's content.
struct MemberFlag {
  const char* member;
  flags::Flag flag;
  boost::json::object (*item)(const std::string&) = nullptr;  // for a list of objects
};
std::vector<flags::Flag> FlagsOf(const std::vector<MemberFlag>& members);
absl::StatusOr<boost::json::object> BodyOfFlags(const flags::Parsed& parsed,
                                                const std::vector<MemberFlag>& members);

struct ObjectKind {
  std::string words;  // of its commands, before the verb
  std::string noun, plural;
  std::string short_noun = noun;  // in "Wrote rule NAME"
  std::string argument = "NAME";
  std::string list_path;
  std::string path = {};              // one object is at PATH/NAME, or at PATH/ID if it has an `id`
  std::string key = "Name", id = {};  // members that identify an object
  bool found_in_list = false;         // the API cannot read one object by its name
  bool read_as_row = false;           // `read` and an empty `list` print the columns
  bool merges = false;                // `write` keeps the members that no flag sets
  std::vector<std::string> columns = {};
  std::string write_help = {}, delete_help = {};  // follow the first line of the help
  std::vector<MemberFlag> members = {};
  std::vector<flags::Flag> list_flags = {}, write_flags = {};  // sent as query parameters
  // Checks or completes the body of a write, and may add a note to its outcome.
  absl::Status (*prepare)(Api&, const flags::Parsed&, boost::json::object& body,
                          Outcome&) = nullptr;
};

// The object that the first argument names. NotFound suggests a similar name.
absl::StatusOr<boost::json::object> FindObject(Api& api, const flags::Parsed& parsed,
                                               const ObjectKind& kind);

// For `delete` commands that find nothing: an error, or with -if-exists, a note.
flags::Flag IfExistsFlag();
Outcome NothingToDelete(const flags::Parsed& parsed, absl::string_view reason);

enum class Verb { kList, kRead, kWrite, kDelete };
Command DescribeVerb(Verb verb, const ObjectKind& kind, ServerCommand* run);
absl::StatusOr<Outcome> RunVerb(Verb verb, const ObjectKind& kind, Api& api,
                                const flags::Parsed& parsed);

template <ObjectKind (*kKind)(), Verb kVerb>
Command ObjectCommand() {
  return DescribeVerb(kVerb, kKind(), [](Api& api, const flags::Parsed& parsed) {
    return RunVerb(kVerb, kKind(), api, parsed);
  });
}

template <ObjectKind (*kKind)()>
void AddObjectCommands(std::vector<Command>& all) {
  all.insert(all.end(),
             {ObjectCommand<kKind, Verb::kList>(), ObjectCommand<kKind, Verb::kRead>(),
              ObjectCommand<kKind, Verb::kWrite>(), ObjectCommand<kKind, Verb::kDelete>()});
}

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_OBJECT_COMMANDS_H_
