#include "core/dns/zone.h"

#include <algorithm>
#include <list>
#include <optional>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/container/inlined_vector.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/contain.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/dns/locality.h"

namespace konsul::dns {
namespace {

// Aliases that are followed for one question.
constexpr size_t kAliasesMax = 3;
// Instances of a service whose targets are looked up for one SRV response.
constexpr size_t kTargetsMax = 256;
// Of the servers, who stand for the domain.
constexpr size_t kNameServersMax = 3;
// Instances for one answer.
constexpr size_t kChosenAhead = 8;
constexpr absl::string_view kServers = "consul";  // a service

bool Is(absl::string_view label, absl::string_view word) {
  return absl::EqualsIgnoreCase(label, word);
}

// "_web", of the form that RFC 2782 has for services and protocols.
bool IsMarked(absl::string_view label) { return label.size() > 1 && label.front() == '_'; }

// Nothing when it is not of 8 or 32 hexadecimal digits.
std::optional<std::string> AddressFromHex(absl::string_view hex) {
  const bool good =
      (hex.size() == 8 || hex.size() == 32) && std::all_of(hex.begin(), hex.end(), [](char c) {
        return absl::ascii_isxdigit(static_cast<unsigned char>(c));
      });
  return good ? std::optional(absl::HexStringToBytes(hex)) : std::nullopt;
}

// The address for which a name below in-addr.arpa or ip6.arpa stands; empty: it is none, or a part
// of one.
std::string ReverseAddress(const Name& name) {
  const bool v6 = Is(name[name.size() - 2], "ip6");
  const size_t labels = v6 ? 32 : 4;
  if (name.size() != labels + 2) return "";
  std::string hex;
  for (size_t i = labels; i-- > 0;) {
    int octet = 0;
    if (v6) {
      if (name[i].size() != 1) return "";
      hex.push_back(name[i].front());
    } else if (absl::SimpleAtoi(name[i], &octet) && octet >= 0 && octet <= 255) {
      absl::StrAppend(&hex, absl::Hex(octet, absl::kZeroPad2));
    }
  }
  const std::optional<std::string> data = AddressFromHex(hex);
  return data ? AddressText(*data) : "";
}

// The address of its client subnet (RFC 7871), or else the sender's.
std::string ClientOf(const Query& query) {
  constexpr size_t kAddressAt = 4;
  if (!query.edns || query.edns->subnet.size() <= kAddressAt) return query.client;
  std::string address = query.edns->subnet.substr(kAddressAt);
  address.resize(query.edns->subnet[1] == 1 ? 4 : 16);
  return AddressText(address);
}

}  // namespace

// What is being answered.
struct Zone::Question {
  const Query& query;
  Writer& writer;
  Instant deadline;
  size_t instances_max = SIZE_MAX;  // that are named
  std::string datacenter = {};      // that the name says; empty: this one
  std::string name_space = {};      // likewise; empty: the default one
  std::string port = {};            // likewise
  std::list<Name> aliases = {};     // to which the name leads, one to the next
  bool in_order = false;            // the best instance comes first, and not just any
  bool by_client = false;           // which that is depends on the client
  bool found = false;               // there is something of the kind that was asked
  bool fewer = false;               // there are more instances than were named
  bool cut = false;                 // there is more to say

  const Name* owner() const { return aliases.empty() ? nullptr : &aliases.back(); }
  bool Wants(Type type) const { return query.type == type || query.type == Type::kAny; }
  void Add(const Record& record) {
    found = true;
    if (!writer.Answer(record, owner())) cut = true;
  }
};

Zone::Zone(const env::Env& env, const Options& options, http::Handler ask)
    : env_(env),
      options_(options),
      random_(env.random.Fork("dns")),
      directory_(env, std::move(ask), options.directory),
      recursors_(env, options.recursors) {
  for (const std::string& domain : {options.domain, options.alt_domain}) {
    const absl::StatusOr<Name> name = Name::Parse(domain);
    if (name.ok() && !domain.empty()) domains_.push_back(*name);
  }
}

absl::StatusOr<std::string> Zone::Answer(const Query& query, Transport transport,
                                         Instant deadline) {
  const bool udp = transport == Transport::kUdp;
  const size_t size_max = SizeMax(query, transport);
  Writer writer(query, size_max);
  if (query.error != Rcode::kNoError) return writer.Finish(query.error, {});
  // A list of all that there is (RFC 5936) nobody gets; an empty answer would say that it was one.
  const bool is_transfer = query.type == Type::kAxfr || query.type == Type::kIxfr;
  if (query.type_class != kInternet || is_transfer) return writer.Finish(Rcode::kRefused, {});
  Question question{.query = query, .writer = writer, .deadline = deadline};
  const bool few = udp && size_max == kPlainUdpMax && options_.udp_answer_limit > 0;
  if (few) question.instances_max = options_.udp_answer_limit;

  absl::StatusOr<Rcode> end =
      Contain(env_.logger, "DNS query", [&] { return Resolve(question, query.name); });
  if (end.ok() && *end == Rcode::kRefused && !recursors_.empty()) {
    if (deadline == Instant::Past()) return absl::AbortedError("others have to be asked");
    absl::StatusOr<std::string> answer =
        Contain(env_.logger, "DNS query", [&] { return recursors_.Ask(query, transport); });
    if (answer.ok()) return answer;
    end = answer.status();
  }
  if (absl::IsAborted(end.status()) || absl::IsCancelled(end.status())) return end.status();
  if (!end.ok()) {
    env_.logger.Debug("dns", absl::StrCat("cannot tell what ", query.name.ToText(),
                                          " is: ", end.status().message()));
    return Writer(query, kPlainUdpMax)
        .Finish(Rcode::kServFail, {.recursion_available = !recursors_.empty()});
  }
  const Name* domain = DomainOf(question.owner() == nullptr ? query.name : *question.owner());
  if (!question.found && domain != nullptr) {
    writer.Authority(SoaRecord(*domain, options_.soa.min_ttl), *domain);
  }
  // Some instances are as good as all: who does not want to know better is not sent to TCP.
  const bool truncated = question.cut || (question.fewer && options_.enable_truncate);
  return writer.Finish(*end,
                       {.authoritative = *end != Rcode::kRefused,
                        .truncated = udp && truncated && !mutation::On(Mutation::kDnsCutUntold),
                        .recursion_available = !recursors_.empty(),
                        .for_subnet = question.by_client});
}

const Name* Zone::DomainOf(const Name& name) const {
  const Name* longest = nullptr;  // one may be below the other
  for (const Name& domain : domains_) {
    const bool longer = longest == nullptr || domain.size() > longest->size();
    if (longer && name.EndsWith(domain)) longest = &domain;
  }
  return longest;
}

absl::StatusOr<Rcode> Zone::Resolve(Question& question, const Name& name) {
  if (const Name* domain = DomainOf(name)) {
    absl::InlinedVector<absl::string_view, 8> labels;
    for (size_t i = 0; i + domain->size() < name.size(); ++i) labels.push_back(name[i]);
    return ResolveBelow(question, *domain, labels);
  }
  const bool reverse = name.size() >= 2 && Is(name[name.size() - 1], "arpa") &&
                       (Is(name[name.size() - 2], "in-addr") || Is(name[name.size() - 2], "ip6"));
  return reverse ? Reverse(question) : Rcode::kRefused;
}

// The label furthest to the right that says of which kind the name is splits it: before it stands
// what is looked for, behind it where.
absl::StatusOr<Rcode> Zone::ResolveBelow(Question& question, const Name& domain, Labels labels) {
  if (labels.empty()) return Apex(question, domain);
  for (size_t i = labels.size(); i-- > 0;) {
    const absl::string_view word = labels[i];
    // "_web._tcp.consul": who asks for SRV need not say that it is a service.
    const bool marked = question.query.type == Type::kSrv && IsMarked(word);
    if (!marked && (!IsKind(word) || IsNamespaceAt(labels, i))) continue;
    const bool node = Is(word, "node"), address = Is(word, "addr"), query = Is(word, "query");
    const Labels place = labels.subspan(i + 1);
    const bool prefers = options_.prefer_namespace && !node && !address && !query &&
                         place.size() == 1 && !IsHere(place[0]);
    const bool is_virtual = Is(word, "virtual");
    const std::optional<Locality> where = is_virtual && place.size() == 1
                                              ? Locality{.peer = place[0]}
                                              : Locality::Read(place, prefers);
    if (!where || ((node || address) && !where->name_space.empty())) return Rcode::kNxDomain;
    if (!where->port.empty() && !marked && !Is(word, "service")) return Rcode::kNxDomain;
    question.port = std::string(where->port);
    question.datacenter = IsHere(where->datacenter) ? "" : std::string(where->datacenter);
    if (!where->peer.empty()) question.datacenter = absl::StrCat(where->peer, kPeerSuffix);
    question.name_space = std::string(where->name_space);
    const auto what = labels.subspan(0, marked ? i + 1 : i);
    // There may be names below this one.
    if (what.empty()) return Datacenter(question, where->datacenter);
    if (address) {
      KONSUL_ASSIGN_OR_RETURN(const Rcode known, Datacenter(question, where->datacenter));
      return known == Rcode::kNoError ? Address(question, what) : known;
    }
    if (node) return Node(question, domain, what);
    if (is_virtual) return Virtual(question, what);
    if (!where->peer.empty() && (query || Is(word, "ingress"))) return Rcode::kNxDomain;
    if (Is(word, "ingress")) return Service(question, domain, Kind::kIngress, what);
    if (query) return PreparedQuery(question, domain, what);
    return Service(question, domain, Is(word, "connect") ? Kind::kConnected : Kind::kService, what);
  }
  // Resolvers with the search domain "dc1.consul" rely on NXDOMAIN for "other.dc1.consul".
  if (labels.size() == 2 && !IsLocalityLabel(labels[1])) return Rcode::kNxDomain;
  // The end of a longer name. The response does not reveal whether a namespace exists.
  if (labels.size() % 2 == 1 && IsLocalityLabel(labels[0])) labels.remove_prefix(1);
  const std::optional<Locality> where = Locality::Read(labels, options_.prefer_namespace);
  return where ? Datacenter(question, where->datacenter) : Rcode::kNxDomain;
}

// Resolvers that shorten their questions take NXDOMAIN to hold for all names below (RFC 8020).
absl::StatusOr<Rcode> Zone::Datacenter(Question& question, absl::string_view name) {
  if (IsHere(name)) return Rcode::kNoError;
  KONSUL_ASSIGN_OR_RETURN(const auto found,
                          directory_.Find(Kind::kDatacenters, "", question.deadline));
  const bool exists = found != nullptr && absl::c_any_of(found->all, [&](const Place& each) {
                        return Is(each.node, name);
                      });
  return exists ? Rcode::kNoError : Rcode::kNxDomain;
}

absl::StatusOr<Rcode> Zone::Apex(Question& question, const Name& domain) {
  if (question.Wants(Type::kSoa)) question.Add(SoaRecord(domain, options_.soa.min_ttl));
  if (!question.Wants(Type::kNs)) return Rcode::kNoError;
  KONSUL_ASSIGN_OR_RETURN(const auto servers,
                          directory_.Find(Kind::kService, kServers, question.deadline));
  if (servers == nullptr) return Rcode::kNoError;
  KONSUL_ASSIGN_OR_RETURN(const Chosen* records,
                          RecordsOf(*servers, "", domain, question.deadline, true));
  AddSome(question, records->ns.records, kNameServersMax);
  return Rcode::kNoError;
}

// NAME, or TAG.NAME, where the tag may have dots; or as RFC 2782 has it, _NAME._TAG.
absl::StatusOr<Rcode> Zone::Service(Question& question, const Name& domain, Kind kind,
                                    Labels labels) {
  absl::string_view name = labels.back();
  std::string tag = absl::StrJoin(labels.subspan(0, labels.size() - 1), ".");
  if (labels.size() == 2 && IsMarked(labels[0]) && IsMarked(labels[1])) {
    name = labels[0].substr(1);
    tag = Is(labels[1], "_tcp") ? "" : std::string(labels[1].substr(1));
  }
  const auto find = [&](Kind which) {
    return directory_.Find(which, name, question.deadline, question.datacenter, question.name_space,
                           question.port);
  };
  const bool plain = kind == Kind::kService;
  if (plain && question.query.type == Type::kTxt && options_.service_meta_txt)
    kind = Kind::kWithMeta;
  KONSUL_ASSIGN_OR_RETURN(auto places, find(kind));
  if (plain && options_.critical_as_last_resort) {
    const Chosen* healthy = nullptr;
    if (places != nullptr) {
      KONSUL_ASSIGN_OR_RETURN(healthy, RecordsOf(*places, tag, domain, question.deadline));
    }
    if (healthy == nullptr || healthy->empty()) {
      KONSUL_ASSIGN_OR_RETURN(places, find(Kind::kAnyHealth));
    }
  }
  // Below "_tcp" there may be services.
  if (places == nullptr) return IsMarked(name) ? Rcode::kNoError : Rcode::kNxDomain;
  return Instances(question, domain, *places, tag);
}

// NAME, which may have dots, or _NAME._tcp.
absl::StatusOr<Rcode> Zone::PreparedQuery(Question& question, const Name& domain, Labels labels) {
  std::string name = absl::StrJoin(labels, ".");
  if (labels.size() == 2 && IsMarked(labels[0]) && Is(labels[1], "_tcp")) {
    name = std::string(labels[0].substr(1));
  }
  KONSUL_ASSIGN_OR_RETURN(auto places, directory_.Find(Kind::kQuery, name, question.deadline,
                                                       question.datacenter, question.name_space));
  if (places != nullptr && places->by_client) {
    question.by_client = true;
    KONSUL_ASSIGN_OR_RETURN(
        places, directory_.Find(Kind::kQuery, name, question.deadline, question.datacenter,
                                question.name_space, ClientOf(question.query)));
  }
  if (places == nullptr) return Is(name, "_tcp") ? Rcode::kNoError : Rcode::kNxDomain;
  return Instances(question, domain, *places, "");
}

absl::StatusOr<Rcode> Zone::Instances(Question& question, const Name& domain, const Places& places,
                                      absl::string_view tag) {
  KONSUL_ASSIGN_OR_RETURN(const Chosen* chosen, RecordsOf(places, tag, domain, question.deadline));
  const Chosen& records = *chosen;
  if (records.empty()) return Rcode::kNxDomain;
  question.in_order = places.in_order;
  if (question.query.type == Type::kSrv) {
    if (records.aliases.empty() || records.srv.records.size() > kTargetsMax) {
      AddSome(question, records.srv.records, SIZE_MAX);
      return Rcode::kNoError;
    }
    // A copy: the records may change while this request waits.
    std::vector<Record> completed;
    for (const Record* each : records.srv.records) completed.push_back(*each);
    std::vector<const Record*> srv;
    for (Record& each : completed) {
      KONSUL_ASSIGN_OR_RETURN(each, WithLocalTarget(each, question.deadline));
      srv.push_back(&each);
    }
    AddSome(question, srv, SIZE_MAX);
    return Rcode::kNoError;
  }
  if (!records.txt.empty()) {
    for (const Record* each : records.txt.records) {
      if (!question.cut) question.Add(*each);
    }
    return Rcode::kNoError;
  }
  if (records.a.empty() && records.aaaa.empty() && !records.aliases.empty()) {
    const std::vector<const Record*>& aliases = records.aliases.records;
    return AddAlias(question, *aliases[places.in_order ? 0 : random_.Below(aliases.size())]);
  }
  const size_t most = options_.a_record_limit == 0 ? SIZE_MAX : options_.a_record_limit;
  if (question.Wants(Type::kA)) AddSome(question, records.a.records, most);
  if (question.Wants(Type::kAaaa)) AddSome(question, records.aaaa.records, most);
  return Rcode::kNoError;
}

absl::StatusOr<Rcode> Zone::Node(Question& question, const Name& domain, Labels labels) {
  KONSUL_ASSIGN_OR_RETURN(
      const auto places, directory_.Find(Kind::kNode, absl::StrJoin(labels, "."), question.deadline,
                                         question.datacenter));
  if (places == nullptr) return Rcode::kNxDomain;
  const Records records =
      RecordsOfNode(places->all.front(), NamingOf(domain, options_.node_ttl, places->datacenter));
  if (!records.aliases.empty() && question.query.type != Type::kTxt) {
    return AddAlias(question, records.aliases.front());
  }
  for (const auto* addresses : {&records.a, &records.aaaa}) {
    for (const Record& each : *addresses) {
      if (question.Wants(each.type())) question.Add(each);
    }
  }
  for (const Record& each : records.txt) {
    if (question.Wants(Type::kTxt)) {
      question.Add(each);
    } else if (question.found && options_.node_meta_txt) {
      question.writer.Additional(each);
    }
  }
  return Rcode::kNoError;
}

// Virtual addresses mean nothing in another datacenter.
absl::StatusOr<Rcode> Zone::Virtual(Question& question, Labels labels) {
  const std::string& where = question.datacenter;
  if (labels.size() != 1 || !(where.empty() || absl::EndsWith(where, kPeerSuffix)))
    return Rcode::kNxDomain;
  KONSUL_ASSIGN_OR_RETURN(
      const auto places,
      directory_.Find(Kind::kVirtual, labels[0], question.deadline, where, question.name_space));
  if (places == nullptr) return Rcode::kNxDomain;
  for (const Place& place : places->all) {
    const std::optional<std::string> data = AddressData(place.node_address);
    if (!data) continue;
    const Record record = AddressRecord(*data, TtlOf(labels[0]));
    if (question.Wants(record.type())) question.Add(record);
  }
  return Rcode::kNoError;
}

// HEX: an address that the name says itself.
Rcode Zone::Address(Question& question, Labels labels) {
  const std::optional<std::string> data = AddressFromHex(labels.front());
  if (labels.size() != 1 || !data) return Rcode::kNxDomain;
  const Record record = AddressRecord(*data, options_.node_ttl);
  if (question.Wants(record.type())) question.Add(record);
  return Rcode::kNoError;
}

absl::StatusOr<Rcode> Zone::Reverse(Question& question) {
  const Name& name = question.query.name;
  const std::string address = ReverseAddress(name);
  const bool others = !recursors_.empty();
  if (address.empty() || !question.Wants(Type::kPtr)) {
    return others ? Rcode::kRefused : Rcode::kNoError;
  }
  const Naming naming = NamingOf(domains_.front(), options_.node_ttl);
  for (const Kind kind : {Kind::kNodesAt, Kind::kServicesAt}) {
    KONSUL_ASSIGN_OR_RETURN(const auto places, directory_.Find(kind, address, question.deadline));
    if (places == nullptr) continue;
    for (const Place& place : places->all) {
      std::optional<Name> target = NodeName(naming, place);
      if (kind == Kind::kServicesAt) target = ServiceName(naming, place);
      if (target) question.Add({Type::kPtr, naming.ttl, target->wire()});
    }
    if (question.found) return Rcode::kNoError;
  }
  return others ? Rcode::kRefused : Rcode::kNxDomain;
}

void Zone::AddSome(Question& question, std::vector<const Record*>& records, size_t limit) {
  const size_t room =
      question.instances_max - std::min(question.instances_max, question.writer.answers());
  const size_t most = std::min({limit, room, records.size()});
  size_t added = 0;
  absl::InlinedVector<uint32_t, 96> swapped;  // with the record at each position
  for (size_t chosen = 0; added < most; ++added) {
    // Some ahead, so that the memory of all of them is under way at the same time.
    for (; chosen < std::min(most, added / kChosenAhead * kChosenAhead + kChosenAhead); ++chosen) {
      if (!question.in_order && !mutation::On(Mutation::kDnsOrderKept)) {
        swapped.push_back(static_cast<uint32_t>(chosen + random_.Below(records.size() - chosen)));
        std::swap(records[chosen], records[swapped.back()]);
      }
      records[chosen]->Prefetch();
    }
    if (!question.writer.Answer(*records[added], question.owner())) break;
  }
  for (size_t i = swapped.size(); i-- > 0;) std::swap(records[i], records[swapped[i]]);
  question.found |= !records.empty();
  question.fewer |= added < std::min(limit, records.size());
  question.cut |= added == 0 && most > 0;
}

absl::StatusOr<Rcode> Zone::AddAlias(Question& question, const Record& alias) {
  if (question.aliases.size() == kAliasesMax)
    return absl::UnavailableError("an alias leads nowhere");
  const Type type = question.query.type;
  question.Add(alias);
  if (type == Type::kCname || type == Type::kAny) return Rcode::kNoError;
  Reader reader(alias.data());
  const Name target = reader.ReadName();
  if (DomainOf(target) == nullptr) {
    KONSUL_RETURN_IF_ERROR(AddFromOthers(question, target));
    return Rcode::kNoError;
  }
  question.found = false;
  question.aliases.push_back(target);
  return Resolve(question, target);
}

absl::Status Zone::AddFromOthers(Question& question, const Name& name) {
  if (recursors_.empty()) return absl::OkStatus();
  if (question.deadline == Instant::Past()) return absl::AbortedError("others have to be asked");
  const auto known = recursors_.Find(name, question.query.type);
  if (absl::IsCancelled(known.status())) return known.status();
  if (!known.ok()) return absl::OkStatus();  // the client may know better whom to ask
  for (const Recursors::Known& each : *known) {
    if (!question.writer.Answer(each.record, &each.owner)) question.cut = true;
  }
  return absl::OkStatus();
}

}  // namespace konsul::dns
