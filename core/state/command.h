// Commands: what an entry of the replicated log asks of the state machine.
//
// A command is a record (core/record/field.h) with a number of its own, C::kCommand, and beside it
// a function `OutcomeOr Apply(Effects&, const C&)` that does it. It declares its policy
// (command_policy.h). The list of all is in
// core/features/features.h. Format: docs/internals/formats/kv.md.
#ifndef KONSUL_CORE_STATE_COMMAND_H_
#define KONSUL_CORE_STATE_COMMAND_H_

#include <cstdint>
#include <string>

#include "absl/strings/string_view.h"
#include "core/record/codec.h"

namespace konsul::state {

inline constexpr char kCommandIdentifier[] = "KCMD";
// Of a command that is applied alone, so that it is known at a glance.
inline constexpr char kLongCommandIdentifier[] = "KRST";

// C::kCommand of the command that the bytes are; 0 when they are none.
uint8_t CommandKind(absl::string_view bytes);
// Whether they are one that takes long, if they are any.
bool IsLongCommand(absl::string_view bytes);

template <typename Command>
bool TakesLong(const Command& command) {
  if constexpr (requires { command.IsLong(); }) return command.IsLong();
  return false;
}

template <typename Command>
std::string EncodeCommand(const Command& command) {
  const char* identifier = TakesLong(command) ? kLongCommandIdentifier : kCommandIdentifier;
  return record::UnionCodec<Command>::Encode(Command::kCommand, command, identifier);
}
// False when the bytes are no such command. Views in it point to them.
template <typename Command>
bool DecodeCommand(absl::string_view bytes, Command& command) {
  return record::UnionCodec<Command>::Decode(Command::kCommand, bytes, command) &&
         TakesLong(command) == IsLongCommand(bytes);
}

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_COMMAND_H_
