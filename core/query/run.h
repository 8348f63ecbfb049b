// Executes a prepared query in this datacenter.
#ifndef KONSUL_CORE_QUERY_RUN_H_
#define KONSUL_CORE_QUERY_RUN_H_

#include <cstdint>
#include <memory>

#include "core/api/blocking.h"
#include "core/api/endpoint.h"
#include "core/api/long_reads.h"
#include "core/query/query.h"
#include "core/record/json_writer.h"

namespace konsul::query {

// A query with its template rendered, and the tables that it was found in.
struct Resolved {
  PreparedQuery query;
  std::unique_ptr<api::FrozenTables> tables;
};

// The response of /execute. `found` is set once the body has been written, if the query has
// instances. Suspends; errors as api::ListReply, and a denial if the query's token is invalid.
api::Answer Run(api::Call& call, Resolved resolved, uint64_t failovers,
                const std::shared_ptr<bool>& found);

// The members that the responses of /execute and /explain end with. Clients read the headers.
void WriteMeta(const api::ReadMeta& meta, record::JsonWriter& json);

}  // namespace konsul::query

#endif  // KONSUL_CORE_QUERY_RUN_H_
