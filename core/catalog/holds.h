// The marks by which servers hold an instance in maintenance or at a lower weight.
#ifndef KONSUL_CORE_CATALOG_HOLDS_H_
#define KONSUL_CORE_CATALOG_HOLDS_H_

namespace konsul::catalog {

// Agents leave these in the catalog: a check whose ID has this prefix, and the weights of a service
// with this metadata, whose value is the earlier weights.
inline constexpr char kHoldCheck[] = "_service_maintenance:_remediation:";
inline constexpr char kHoldMeta[] = "konsul-remediation";

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_HOLDS_H_
