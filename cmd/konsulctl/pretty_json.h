// JSON for people.
#ifndef KONSUL_CMD_KONSULCTL_PRETTY_JSON_H_
#define KONSUL_CMD_KONSULCTL_PRETTY_JSON_H_

#include <boost/json.hpp>
#include <cstddef>
#include <string>

namespace konsul::ctl {

// Indented by `width` spaces (four, as ?pretty has it), with a line break at the end.
std::string PrettyJson(const boost::json::value& value, size_t width = 4);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_PRETTY_JSON_H_
