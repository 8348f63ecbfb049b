// The list of features. Add a new one at the end: triggers run in this order on every replica.
#ifndef KONSUL_CORE_FEATURES_REGISTRY_REGISTRY_H_
#define KONSUL_CORE_FEATURES_REGISTRY_REGISTRY_H_

#include "core/acl/feature.h"
#include "core/alert/store/feature.h"
#include "core/anomaly/store/feature.h"
#include "core/catalog/feature.h"
#include "core/edge/store/feature.h"
#include "core/event/feature.h"
#include "core/idempotency/feature.h"
#include "core/kv/feature.h"
#include "core/kv/history/feature.h"
#include "core/kv/schema/feature.h"
#include "core/mesh/ca/feature.h"
#include "core/mesh/config/feature.h"
#include "core/mesh/intention/feature.h"
#include "core/mesh/xds/feature.h"
#include "core/migration/feature.h"
#include "core/peering/feature.h"
#include "core/query/feature.h"
#include "core/session/feature.h"
#include "core/tenancy/namespaces/feature.h"
#include "core/tenancy/quota/feature.h"
#include "core/tenancy/segment/feature.h"
#include "core/timeline/feature.h"
#include "core/txn/feature.h"

namespace konsul::registry {

// Federation reads this list, so neither it nor a feature that builds on it can be included here.
// core/features/features.h fills in their places.
template <typename Federation = api::Feature, typename Browse = api::Feature>
using Features =
    api::FeatureList<kv::Feature, txn::Feature, session::Feature, event::Feature, catalog::Feature,
                     query::Feature, acl::Feature, Federation, history::Feature, Browse,
                     namespaces::Feature, segment::Feature, quota::Feature, quota::MeteringFeature,
                     xds::Feature, ca::Feature, mesh::Feature, intention::Feature, schema::Feature,
                     idempotency::Feature, timeline::Feature, alert::StoreFeature,
                     anomaly::StoreFeature, edge::StoreFeature, peering::Feature,
                     migration::Feature>;

}  // namespace konsul::registry

#endif  // KONSUL_CORE_FEATURES_REGISTRY_REGISTRY_H_
