// The settings of cluster peering, for api::RuntimeSettings. A value.
#ifndef KONSUL_CORE_PEERING_OPTIONS_H_
#define KONSUL_CORE_PEERING_OPTIONS_H_

namespace konsul::peering {

struct Options {
  bool enabled = true;  // false: the server has none of the feature's runtimes
};

}  // namespace konsul::peering

#endif  // KONSUL_CORE_PEERING_OPTIONS_H_
