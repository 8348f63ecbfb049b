// The status of replication as text for people. Missing members count as empty. Pure.
#ifndef KONSUL_CMD_KONSULCTL_REPLICATION_TEXT_H_
#define KONSUL_CMD_KONSULCTL_REPLICATION_TEXT_H_

#include <boost/json/object.hpp>
#include <string>
#include <vector>

namespace konsul::ctl {

std::vector<std::string> Texts(const boost::json::object& parent, const char* key);

std::string StreamsText(const std::vector<boost::json::object>& streams);
std::string SplitBrainText(const boost::json::object& status);
std::string RoleText(const boost::json::object& role);
// Empty unless the current primary took over from another by force.
std::string ForcedText(const boost::json::object& role);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_REPLICATION_TEXT_H_
