// Response heads as shell scripts and embedded servers write them. Pure.
#ifndef KONSUL_NET_HTTP_LENIENT_HEAD_H_
#define KONSUL_NET_HTTP_LENIENT_HEAD_H_

#include <string>

#include "absl/strings/string_view.h"

namespace konsul::http {

// Rewrites a complete head into the strict form. Accepts what Go's client does (RFC 9112, 2.2, 5.2
// and 6.3): LF line ends, no reason phrase, any version, folded lines, odd field names, repeated
// lengths, and a length beside chunks. A bad status line is left for the parser to report.
std::string NormalizeResponseHead(absl::string_view head);

}  // namespace konsul::http

#endif  // KONSUL_NET_HTTP_LENIENT_HEAD_H_
