// The leader task that releases the virtual addresses of services that peers no longer export. An
// address follows from the name, so a service that returns nearly always gets the same one.
#include "core/mesh/config/addresses.h"

#include <string>
#include <utility>
#include <vector>

#include "core/api/execute.h"
#include "core/base/status.h"
#include "core/mesh/defaults/name.h"
#include "core/peering/feature.h"
#include "core/peering/imports.h"
#include "core/state/rows.h"

namespace konsul::peering {

absl::Status ReleaseUnusedAddresses(api::Node& root) {
  std::vector<mesh::ReleaseAddresses> commands;
  {
    const api::FrozenTables tables(root.long_reads, root.store);
    KONSUL_RETURN_IF_ERROR(state::ScanRows<mesh::VirtualAddress>(tables, "", [&](auto row) {
      const mesh::Name name = mesh::Name::FromKey(row.service);
      if (name.peer.empty()) return true;
      bool is_exported = false;
      for (const char* type : {kService, kProxies}) {
        tables.ScanPrefix(kImports, PrefixOf(name.peer, type, name.space, name.name),
                          [&](auto, auto) {
                            is_exported = true;
                            return false;
                          });
      }
      if (is_exported) return true;
      if (commands.empty() ||
          commands.back().services.size() == mesh::ReleaseAddresses::kServicesMax)
        commands.emplace_back();
      commands.back().services.push_back(std::move(row.service));
      return true;
    }));
    KONSUL_RETURN_IF_ERROR(tables.status());
  }
  for (const mesh::ReleaseAddresses& command : commands)
    KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(root, command).status());
  return absl::OkStatus();
}

}  // namespace konsul::peering
