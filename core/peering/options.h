// The settings of cluster peering, for api::RuntimeSettings. A value.
#ifndef KONSUL_CORE_PEERING_OPTIONS_H_
#define KONSUL_CORE_PEERING_OPTIONS_H_

namespace konsul::peering {

struct Options {
  bool enabled = true;             // false: the server has none of the feature's runtimes
  bool verifies_incoming = false;  // the server port admits only clients with a certificate
};

}  // namespace konsul::peering

#endif  // KONSUL_CORE_PEERING_OPTIONS_H_
