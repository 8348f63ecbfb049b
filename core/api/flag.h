// Boolean query parameters. Pure.
#ifndef KONSUL_CORE_API_FLAG_H_
#define KONSUL_CORE_API_FLAG_H_

#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/http/message.h"

namespace konsul::api {

// False if it is missing, true if it has no value. InvalidArgument is fit for the client.
inline absl::StatusOr<bool> ParseFlag(const http::Request& request, absl::string_view name) {
  const absl::string_view text = request.Query(name).value_or("false");
  bool value = true;
  if (text.empty() || absl::SimpleAtob(text, &value)) return value;
  return absl::InvalidArgumentError(
      absl::StrCat("Invalid value for ", name, ": use true or false"));
}

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_FLAG_H_
