// Carries out the commands of a script: requests, connections, mocks and faults.
//
// For one fiber; borrows what it is given. Do and the destructor suspend. InvalidArgument is a
// mistake in the script; other errors are the cluster's or the network's.
#ifndef KONSUL_SIM_SCRIPT_CLIENT_H_
#define KONSUL_SIM_SCRIPT_CLIENT_H_

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/script/connection.h"
#include "sim/script/mock.h"
#include "sim/script/nodes.h"

namespace konsul::script {

// The nodes that a word such as "n1", "leader" or "dc2-agents" names; at least one.
absl::StatusOr<std::vector<Node>> SelectNodes(const Nodes& nodes, const std::string& word);
// The step `set`.
absl::Status Configure(const Nodes& nodes, absl::string_view operands);

class Client {
 public:
  // `root` is the management token.
  Client(const env::Env& env, const Nodes& nodes, Mock& mock, std::string root)
      : env_(env), nodes_(nodes), mock_(mock), root_(std::move(root)) {}

  absl::StatusOr<Result> Do(const std::string& command, absl::string_view operands,
                            http::Headers headers);
  // A node of these, drawn from the seed. Those that run and are not isolated come first.
  absl::StatusOr<Node> Pick(const std::string& word);
  const std::string& last_node() const { return last_node_; }

 private:
  absl::StatusOr<Result> Contact(const std::string& command, absl::string_view operands,
                                 const http::Headers& headers);
  absl::StatusOr<Result> Use(const std::string& command, absl::string_view operands);
  // With the management token. Any status but 200 is an error.
  absl::StatusOr<std::string> Administer(const std::string& node, const std::string& request);
  absl::StatusOr<Result> CreateToken(absl::string_view operands);
  absl::Status Act(const std::string& word, Action action);
  absl::Status AwaitReady();
  absl::Status Disturb();

  const env::Env& env_;
  const Nodes& nodes_;
  Mock& mock_;
  const std::string root_;
  env::Random random_ = env_.random.Fork("client");
  std::string token_ = root_, target_ = "nodes", last_node_;
  std::set<std::string> isolated_;
  std::map<std::string, std::unique_ptr<Connection>> connections_;
};

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_CLIENT_H_
