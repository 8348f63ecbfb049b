// Limits on one GraphQL document and operation (docs/reference/limits.md). Together they bound the
// time and stack that Prepare needs, because it does not yield.
#ifndef KONSUL_CORE_GRAPHQL_LANGUAGE_LIMITS_H_
#define KONSUL_CORE_GRAPHQL_LANGUAGE_LIMITS_H_

#include <cstddef>

namespace konsul::graphql {

inline constexpr size_t kDocumentBytesMax = 64 << 10;
inline constexpr size_t kTokensMax = 10'000;
inline constexpr size_t kNameBytesMax = 255;
inline constexpr size_t kNestingMax = 64;  // of brackets, and of fragments
inline constexpr size_t kDepthMax = 20;    // of fields; the standard introspection query needs 15
inline constexpr size_t kAliasesMax = 256;
// Selections and input values after expanding fragments and variables. A string counts once more
// for each kStepBytes.
inline constexpr size_t kStepsMax = 20'000;
inline constexpr size_t kStepBytes = 128;

// For lists with the arguments `first` and `offset`.
inline constexpr size_t kItemsDefault = 100;
inline constexpr size_t kItemsMax = 10'000;
inline constexpr size_t kItemsAssumed = 10;  // in the cost of other lists

}  // namespace konsul::graphql

#endif  // KONSUL_CORE_GRAPHQL_LANGUAGE_LIMITS_H_
