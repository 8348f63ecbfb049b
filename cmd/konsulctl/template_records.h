// Replies of a server as the values of templates: the fields, and their order, are those that
// consul-template has.
#ifndef KONSUL_CMD_KONSULCTL_TEMPLATE_RECORDS_H_
#define KONSUL_CMD_KONSULCTL_TEMPLATE_RECORDS_H_

#include "absl/status/statusor.h"
#include "core/http/message.h"
#include "core/template/value.h"

namespace konsul::ctl {

// Each reads a reply with status 200 or 404.
using TemplateReader = absl::StatusOr<templates::Value>(const http::Response& reply);

// The value as a text; nothing without the key.
TemplateReader ReadKeyValue;
// KeyPair records, with their whole Path; their Key is the same until the prefix is taken off.
TemplateReader ReadKeyPairs;
// HealthService records with a Status, by node and id.
TemplateReader ReadInstances;
// The same in the order of the reply, which is that of the distance.
TemplateReader ReadNearInstances;
// CatalogSnippet records, by name.
TemplateReader ReadServiceNames;
// Node records, by name.
TemplateReader ReadNodes;
TemplateReader ReadNearNodes;
// A CatalogNode, whose Node is nothing when there is none of the name.
TemplateReader ReadNodeServices;
// Texts.
TemplateReader ReadDatacenters;
// CARoot records, and a LeafCert.
TemplateReader ReadCaRoots;
TemplateReader ReadCaLeaf;
// A text.
TemplateReader ReadOwnName;

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_TEMPLATE_RECORDS_H_
