// The response header about a request that succeeded, but of which a part has no effect or is
// unsafe. There is one for each warning, which is a sentence. `konsulctl` and the UI show them.
#ifndef KONSUL_CORE_API_WARNING_H_
#define KONSUL_CORE_API_WARNING_H_

namespace konsul::api {

inline constexpr char kWarningHeader[] = "Konsul-Warning";

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_WARNING_H_
