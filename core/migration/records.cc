#include "core/migration/records.h"

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/env/network.h"
#include "core/migration/commands.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/rows.h"

namespace konsul::migration {

absl::Status Upstream::Validate() const {
  constexpr size_t kServersMax = 16, kConnectionsMin = 8, kConnectionsMax = 4096;
  if (servers.empty() || servers.size() > kServersMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("Consul.Servers must have 1 to ", kServersMax, " addresses"));
  }
  for (const std::string& server : servers)
    KONSUL_RETURN_IF_ERROR(Annotate(env::Endpoint::Parse(server).status(), "Consul.Servers"));
  if (connections_max < kConnectionsMin || connections_max > kConnectionsMax) {
    return absl::InvalidArgumentError(absl::StrCat("Consul.MaxConnections must be from ",
                                                   kConnectionsMin, " to ", kConnectionsMax));
  }
  if (!https && (with_certificate || !ca.empty() || !server_name.empty()))
    return absl::InvalidArgumentError("CA, ServerName and UseAgentCertificate need Consul.HTTPS");
  if (with_certificate && !ca.empty())
    return absl::InvalidArgumentError("Consul.CA and UseAgentCertificate exclude each other");
  return absl::OkStatus();
}

absl::string_view NameOf(Phase phase) {
  switch (phase) {
    case Phase::kForwarding:
      return "forwarding";
    case Phase::kPreparing:
      return "preparing";
    case Phase::kHolding:
      return "holding";
    case Phase::kCutOver:
      return "cut-over";
    case Phase::kNone:
      break;
  }
  return "none";
}

absl::StatusOr<Migration> MigrationOf(const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(auto row, state::FindRow<Migration>(txn, Migration::kNoun));
  return std::move(row).value_or(Migration());
}

absl::Status Mark::Validate() const {
  constexpr size_t kBytesMax = state::TableStore::kMaxKeySize;
  if (!name.empty() && name.size() <= kBytesMax && value.size() <= kBytesMax)
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("a mark needs a name, and its name and value can have ", kBytesMax, " bytes"));
}

}  // namespace konsul::migration

namespace konsul::record {

template struct Codec<migration::Migration>;
template struct Codec<migration::Mark>;
template struct UnionCodec<migration::Change>;
template struct UnionCodec<migration::Import>;
template struct UnionCodec<migration::Note>;
template struct UnionCodec<migration::Mirror>;
template void WriteJson(const migration::Migration&, JsonWriter&);
template void WriteJson(const migration::Mark&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, migration::Change&);
template absl::Status ReadJson(const boost::json::value&, Others, migration::Import&);
template absl::Status ReadJson(const boost::json::value&, Others, migration::Mirror&);
template std::vector<Member> Describe<migration::Migration>();
template std::vector<Member> Describe<migration::Mark>();

}  // namespace konsul::record
