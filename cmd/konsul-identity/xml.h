// Untrusted XML, by libxml2, and its signatures, by xmlsec. Refusals are PermissionDenied.
#ifndef KONSUL_CMD_KONSUL_IDENTITY_XML_H_
#define KONSUL_CMD_KONSUL_IDENTITY_XML_H_

#include <libxml/tree.h>

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::identity {

struct XmlName {
  absl::string_view space, local;
};
inline constexpr XmlName kSignature{"http://www.w3.org/2000/09/xmldsig#", "Signature"};

// A view into a document, which outlives it. A null element has no children, attributes or text.
struct Element {
  bool Is(const XmlName& name) const;
  std::vector<Element> Children(const XmlName& name) const;
  // Null unless there is exactly one.
  Element Child(const XmlName& name) const;
  // At any depth, itself included.
  size_t Count(const XmlName& name) const;
  std::string Attribute(const char* name) const;
  // All of it: a comment does not end the text. Without surrounding white space.
  std::string Text() const;

  xmlNode* node = nullptr;
};

struct XmlDocument {
  Element root() const { return {xmlDocGetRootElement(document.get())}; }

  std::shared_ptr<xmlDoc> document;
};

// Refuses a DTD, and so all entities, and duplicate IDs.
absl::StatusOr<XmlDocument> ParseXml(absl::string_view text);

// Verifies the enveloped signature of `element` with one of the PEM certificates, never with a key
// in the message. The result is parsed from the bytes that were digested, so all of it is signed.
// FailedPrecondition for a certificate that cannot be read.
absl::StatusOr<XmlDocument> SignedCopy(Element element,
                                       const std::vector<std::string>& certificates,
                                       bool allow_sha1);

}  // namespace konsul::identity

#endif  // KONSUL_CMD_KONSUL_IDENTITY_XML_H_
