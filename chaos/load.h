// Turns any file that `konsulctl chaos` accepts into an experiment: a Konsul experiment, Chaos Mesh
// resources (docs/reference/chaos-mesh.md), or one experiment together with such resources. Pure.
#ifndef KONSUL_CHAOS_LOAD_H_
#define KONSUL_CHAOS_LOAD_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "chaos/experiment.h"
#include "chaos/vocabulary.h"

namespace konsul::chaos {

struct LoadOptions {
  Vocabulary words;
  // Chaos Mesh faults are added to this experiment instead of a default one. An error if the file
  // has an experiment of its own.
  std::optional<Experiment> base;
  // `-allow-quorum-loss`: like `safety.blastRadius.allowQuorumLoss: true` in the file.
  bool allow_quorum_loss = false;
};

struct Loaded {
  Experiment experiment;
  // For the user, one line each: how selectors were mapped, which keys have no effect.
  std::vector<std::string> notes;
};

// InvalidArgument with one line "FILE:LINE:COLUMN: what" per problem. `file` is for messages.
absl::StatusOr<Loaded> LoadExperiment(absl::string_view text, absl::string_view file,
                                      const LoadOptions& options);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_LOAD_H_
