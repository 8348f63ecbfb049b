// Accepts the certificates that Consul accepts, where Go's rules differ from OpenSSL's and are as
// safe (docs/operations/tls.md). Nothing suspends.
#ifndef KONSUL_NET_TLS_GO_RULES_H_
#define KONSUL_NET_TLS_GO_RULES_H_

#include <openssl/ssl.h>

namespace konsul::tls {

// Makes chain building tell CAs of the same name apart by their keys, and pass over an expired CA
// if the peer has sent its renewed certificate.
void ChooseIssuersAsGo(X509_STORE& store);

// For a verification callback: whether the current error is only a purpose that Go allows. If so,
// the error is cleared.
bool ForgivePurpose(X509_STORE_CTX& store, const SSL& session);

}  // namespace konsul::tls

#endif  // KONSUL_NET_TLS_GO_RULES_H_
