// The list of features. Add a new one at the end: triggers run in this order on every replica.
#ifndef KONSUL_CORE_REGISTRY_REGISTRY_H_
#define KONSUL_CORE_REGISTRY_REGISTRY_H_

#include "core/acl/feature.h"
#include "core/browse/feature.h"
#include "core/ca/feature.h"
#include "core/catalog/feature.h"
#include "core/event/feature.h"
#include "core/federation/feature.h"
#include "core/history/feature.h"
#include "core/intention/feature.h"
#include "core/kv/feature.h"
#include "core/mesh/feature.h"
#include "core/namespaces/feature.h"
#include "core/query/feature.h"
#include "core/quota/feature.h"
#include "core/schema/feature.h"
#include "core/segment/feature.h"
#include "core/session/feature.h"
#include "core/txn/feature.h"
#include "core/xds/feature.h"

namespace konsul::registry {

using Features =
    api::FeatureList<kv::Feature, txn::Feature, session::Feature, event::Feature, catalog::Feature,
                     query::Feature, acl::Feature, federation::Feature, history::Feature,
                     browse::Feature, namespaces::Feature, segment::Feature, quota::Feature,
                     xds::Feature, ca::Feature, mesh::Feature, intention::Feature, schema::Feature>;

}  // namespace konsul::registry

#endif  // KONSUL_CORE_REGISTRY_REGISTRY_H_
