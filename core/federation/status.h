// The responses that describe replication, for the endpoints that read or change it.
#ifndef KONSUL_CORE_FEDERATION_STATUS_H_
#define KONSUL_CORE_FEDERATION_STATUS_H_

#include "core/api/endpoint.h"

namespace konsul::federation {

// As this server knows them. Neither suspends.
api::Answer ReplicationStatus(api::Call& call);
api::Answer DrStatus(api::Call& call);

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_STATUS_H_
