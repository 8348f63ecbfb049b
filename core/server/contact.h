// How recently a server was up to date with its cluster. A plain value.
#ifndef KONSUL_CORE_SERVER_CONTACT_H_
#define KONSUL_CORE_SERVER_CONTACT_H_

#include "core/base/time.h"

namespace konsul::server {

// Past(): not since the server started.
struct Contact {
  Instant quorum = Instant::Past();  // it led, or heard from a leader
  // It has applied everything that it knew to be committed at that time.
  Instant state = Instant::Past();
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_CONTACT_H_
