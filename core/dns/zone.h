// What DNS answers of the catalog: which names there are below the domain, and which records they
// have. docs/guides/dns.md says it for users; names and settings are Consul's
// (https://developer.hashicorp.com/consul/docs/services/discovery/dns-static-lookups).
#ifndef KONSUL_CORE_DNS_ZONE_H_
#define KONSUL_CORE_DNS_ZONE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/base/time.h"
#include "core/dns/directory.h"
#include "core/dns/instance_records.h"
#include "core/dns/message.h"
#include "core/dns/name.h"
#include "core/dns/options.h"
#include "core/dns/records.h"
#include "core/dns/recursors.h"
#include "core/env/env.h"

namespace konsul::dns {

// Owned by the composition root. Fibers of env's scheduler only.
class Zone {
 public:
  // `ask` is the API of this node.
  Zone(const env::Env& env, const Options& options, http::Handler ask);

  // May suspend until `deadline`; with Instant::Past() it does not, and is Aborted when it would
  // have to.
  absl::StatusOr<std::string> Answer(const Query& query, Transport transport, Instant deadline);
  // Whether the question is one for other servers, who may hang.
  bool AsksOthers(const Name& name) const { return !recursors_.empty() && !DomainOf(name); }
  // That are remembered.
  size_t names() const { return directory_.names(); }

 private:
  struct Question;
  using Labels = absl::Span<const absl::string_view>;  // of a name, without those of the domain

  const Name* DomainOf(const Name& name) const;
  bool IsHere(absl::string_view datacenter) const {
    return datacenter.empty() || absl::EqualsIgnoreCase(datacenter, options_.datacenter);
  }

  // All of these write records, and return how the answer ends; errors: nobody could tell.
  absl::StatusOr<Rcode> Resolve(Question& question, const Name& name);
  absl::StatusOr<Rcode> ResolveBelow(Question& question, const Name& domain, Labels labels);
  absl::StatusOr<Rcode> Datacenter(Question& question, absl::string_view name);
  absl::StatusOr<Rcode> Apex(Question& question, const Name& domain);
  absl::StatusOr<Rcode> Service(Question& question, const Name& domain, Kind kind, Labels labels);
  absl::StatusOr<Rcode> PreparedQuery(Question& question, const Name& domain, Labels labels);
  absl::StatusOr<Rcode> Instances(Question& question, const Name& domain, const Places& places,
                                  absl::string_view tag);
  absl::StatusOr<Rcode> Node(Question& question, const Name& domain, Labels labels);
  absl::StatusOr<Rcode> Virtual(Question& question, Labels labels);
  Rcode Address(Question& question, Labels labels);
  absl::StatusOr<Rcode> Reverse(Question& question);
  // What others know of a name.
  absl::Status AddFromOthers(Question& question, const Name& name);
  // At most `limit`, in an order left to chance unless there is one. Restores their order.
  void AddSome(Question& question, std::vector<const Record*>& records, size_t limit);
  // And what is known of the name to which it leads.
  absl::StatusOr<Rcode> AddAlias(Question& question, const Record& alias);

  // zone_records.cc
  // Those of the instances with the tag, or of all, valid until the next suspension. The first call
  // for large places suspends, and treats `deadline` as Directory::Find does.
  absl::StatusOr<const Chosen*> RecordsOf(const Places& places, absl::string_view tag,
                                          const Name& domain, Instant deadline,
                                          bool name_servers = false) const;
  Naming NamingOf(const Name& domain, uint32_t ttl, const std::string& datacenter = "") const;
  // A copy of an SRV record with the addresses of its target, if that is a node or service of this
  // zone.
  absl::StatusOr<Record> WithLocalTarget(Record srv, Instant deadline);
  uint32_t TtlOf(absl::string_view service) const;
  Record SoaRecord(const Name& domain, uint32_t ttl) const;

  const env::Env env_;
  const Options options_;
  env::Random random_;
  std::vector<Name> domains_;
  Directory directory_;
  Recursors recursors_;
};

}  // namespace konsul::dns

#endif  // KONSUL_CORE_DNS_ZONE_H_
