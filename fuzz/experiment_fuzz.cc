// Experiment and Chaos Mesh files: what loads can be written and read again, and what is exported
// can be imported.
#include <cstddef>
#include <cstdint>

#include "chaos/load.h"
#include "chaos/mesh_export.h"
#include "chaos/parse.h"
#include "chaos/write.h"
#include "core/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace chaos = konsul::chaos;
  const chaos::LoadOptions options = {.words = {.settings = {{"watchers"}, {"lockers"}}}};
  const auto loaded =
      chaos::LoadExperiment({reinterpret_cast<const char*>(data), size}, "input", options);
  if (!loaded.ok()) return 0;
  const auto again =
      chaos::ParseExperiment(chaos::WriteExperiment(loaded->experiment), "written", options.words);
  KONSUL_CHECK(again.ok(), again.status().message());
  const auto exported = chaos::ExportToChaosMesh(loaded->experiment, {});
  // The importer has a lower limit for the length.
  if (!exported.ok() || loaded->experiment.duration > std::chrono::hours(24)) return 0;
  const auto imported =
      chaos::LoadExperiment(exported->yaml, "exported", {.allow_quorum_loss = true});
  KONSUL_CHECK(imported.ok(), imported.status().message());
  return 0;
}
