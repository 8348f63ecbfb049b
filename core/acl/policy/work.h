// Measures the work of authorization, which grows with a token's rules and not with the data.
#ifndef KONSUL_CORE_ACL_POLICY_WORK_H_
#define KONSUL_CORE_ACL_POLICY_WORK_H_

#include <cstddef>

namespace konsul::policy {

// Every decision on this thread adds its cost, as the bytes of rows that take as long to read. Only
// differences mean anything, so a simulation does not depend on what ran before it.
inline thread_local constinit size_t work_done = 0;

}  // namespace konsul::policy

#endif  // KONSUL_CORE_ACL_POLICY_WORK_H_
