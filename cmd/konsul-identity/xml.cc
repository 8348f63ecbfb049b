#include "cmd/konsul-identity/xml.h"

#include <libxml/parser.h>
#include <libxml/valid.h>
#include <xmlsec/crypto.h>
#include <xmlsec/errors.h>
#include <xmlsec/xmldsig.h>
#include <xmlsec/xmlsec.h>

#include <optional>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::identity {
namespace {

absl::string_view View(const xmlChar* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

const xmlChar* Xml(const char* text) { return reinterpret_cast<const xmlChar*>(text); }

// Frees a string of libxml2.
std::string Take(xmlChar* text) {
  std::string copy(View(text));
  xmlFree(text);
  return copy;
}

// The parser limits the depth to 256.
bool HasUniqueIds(xmlNode* node, std::set<std::string>& ids) {
  for (xmlAttr* each = node->properties; each != nullptr; each = each->next) {
    if (absl::EqualsIgnoreCase(View(each->name), "id") &&
        !ids.insert(Take(xmlNodeListGetString(node->doc, each->children, 1))).second) {
      return false;
    }
  }
  for (xmlNode* each = xmlFirstElementChild(node); each; each = xmlNextElementSibling(each)) {
    if (!HasUniqueIds(each, ids)) return false;
  }
  return true;
}

bool StartXmlSec() {
  xmlInitParser();
  const bool started = xmlSecInit() >= 0 && xmlSecCheckVersion() == 1 &&
                       xmlSecCryptoAppInit(nullptr) >= 0 && xmlSecCryptoInit() >= 0;
  xmlSecErrorsDefaultCallbackEnableOutput(0);
  return started;
}

// No XSLT, XPath or HMAC, and no reference outside the document.
bool Restrict(xmlSecDSigCtx* context, bool allow_sha1) {
  context->flags =
      XMLSEC_DSIG_FLAGS_IGNORE_MANIFESTS | XMLSEC_DSIG_FLAGS_STORE_SIGNEDINFO_REFERENCES;
  context->enabledReferenceUris = xmlSecTransformUriTypeSameDocument;
  std::vector<xmlSecTransformId> allowed = {
      xmlSecTransformEnvelopedId,   xmlSecTransformExclC14NId,
      xmlSecTransformInclC14NId,    xmlSecTransformExclC14NWithCommentsId,
      xmlSecTransformSha256Id,      xmlSecTransformSha384Id,
      xmlSecTransformSha512Id,      xmlSecTransformRsaSha256Id,
      xmlSecTransformRsaSha384Id,   xmlSecTransformRsaSha512Id,
      xmlSecTransformEcdsaSha256Id, xmlSecTransformEcdsaSha384Id,
      xmlSecTransformEcdsaSha512Id};
  if (allow_sha1) allowed.insert(allowed.end(), {xmlSecTransformSha1Id, xmlSecTransformRsaSha1Id});
  for (const xmlSecTransformId id : allowed) {
    if (xmlSecDSigCtxEnableReferenceTransform(context, id) < 0 ||
        xmlSecDSigCtxEnableSignatureTransform(context, id) < 0) {
      return false;
    }
  }
  return true;
}

// The digested bytes; nothing if the signature is not valid for this certificate.
absl::StatusOr<std::optional<std::string>> Verify(Element signature, const std::string& certificate,
                                                  bool allow_sha1) {
  static const bool started = StartXmlSec();
  const std::unique_ptr<xmlSecDSigCtx, decltype(&xmlSecDSigCtxDestroy)> context(
      started ? xmlSecDSigCtxCreate(nullptr) : nullptr, &xmlSecDSigCtxDestroy);
  if (context == nullptr || !Restrict(context.get(), allow_sha1))
    return absl::FailedPreconditionError("cannot initialize xmlsec");
  // With a key in the context, xmlsec ignores the message's KeyInfo.
  context->signKey = xmlSecCryptoAppKeyLoadMemory(
      Xml(certificate.c_str()), static_cast<xmlSecSize>(certificate.size()),
      xmlSecKeyDataFormatCertPem, nullptr, nullptr, nullptr);
  if (context->signKey == nullptr)
    return absl::FailedPreconditionError("a certificate of the identity provider is not valid PEM");
  if (xmlSecDSigCtxVerify(context.get(), signature.node) < 0 ||
      context->status != xmlSecDSigStatusSucceeded) {
    return std::nullopt;
  }
  xmlSecBuffer* bytes =
      xmlSecDSigReferenceCtxGetPreDigestBuffer(static_cast<xmlSecDSigReferenceCtx*>(
          xmlSecPtrListGetItem(&context->signedInfoReferences, 0)));
  if (bytes == nullptr) return std::nullopt;
  return std::string(reinterpret_cast<const char*>(xmlSecBufferGetData(bytes)),
                     xmlSecBufferGetSize(bytes));
}

}  // namespace

bool Element::Is(const XmlName& name) const {
  return node != nullptr && node->ns != nullptr && View(node->name) == name.local &&
         View(node->ns->href) == name.space;
}

std::vector<Element> Element::Children(const XmlName& name) const {
  std::vector<Element> found;
  for (xmlNode* each = xmlFirstElementChild(node); each; each = xmlNextElementSibling(each)) {
    if (Element{each}.Is(name)) found.push_back({each});
  }
  return found;
}

Element Element::Child(const XmlName& name) const {
  const std::vector<Element> found = Children(name);
  return found.size() == 1 ? found[0] : Element();
}

size_t Element::Count(const XmlName& name) const {
  size_t count = Is(name) ? 1 : 0;
  for (xmlNode* each = xmlFirstElementChild(node); each; each = xmlNextElementSibling(each))
    count += Element{each}.Count(name);
  return count;
}

std::string Element::Attribute(const char* name) const {
  return Take(xmlGetNoNsProp(node, Xml(name)));
}

std::string Element::Text() const {
  std::string text = Take(xmlNodeGetContent(node));
  absl::StripAsciiWhitespace(&text);
  return text;
}

absl::StatusOr<XmlDocument> ParseXml(absl::string_view text) {
  const std::unique_ptr<xmlParserCtxt, decltype(&xmlFreeParserCtxt)> parser(xmlNewParserCtxt(),
                                                                            &xmlFreeParserCtxt);
  if (parser == nullptr) return absl::FailedPreconditionError("cannot initialize libxml2");
  parser->sax->internalSubset = [](void* context, const xmlChar*, const xmlChar*, const xmlChar*) {
    xmlStopParser(static_cast<xmlParserCtxt*>(context));
  };
  const XmlDocument parsed{
      {xmlCtxtReadMemory(
           parser.get(), text.data(), static_cast<int>(text.size()), nullptr, "UTF-8",
           XML_PARSE_NONET | XML_PARSE_IGNORE_ENC | XML_PARSE_NOERROR | XML_PARSE_NOWARNING),
       &xmlFreeDoc}};
  if (parsed.root().node == nullptr || !parser->nsWellFormed)
    return absl::PermissionDeniedError("it is not well-formed XML without a DTD");
  std::set<std::string> ids;
  if (!HasUniqueIds(parsed.root().node, ids))
    return absl::PermissionDeniedError("two elements have the same ID");
  return parsed;
}

absl::StatusOr<XmlDocument> SignedCopy(Element element,
                                       const std::vector<std::string>& certificates,
                                       bool allow_sha1) {
  const Element signature = element.Child(kSignature);
  const Element info = signature.Child({kSignature.space, "SignedInfo"});
  const Element reference = info.Child({kSignature.space, "Reference"});
  const std::string id = element.Attribute("ID");
  // xmlsec pastes the ID into an XPointer expression.
  if (id.empty() || id.find_first_of("'\"()^ ") != id.npos ||
      reference.Attribute("URI") != "#" + id ||
      xmlAddID(nullptr, element.node->doc, Xml(id.c_str()),
               xmlHasNsProp(element.node, Xml("ID"), nullptr)) == nullptr) {
    return absl::PermissionDeniedError(
        "a signature must have one reference, to its parent element");
  }
  for (const std::string& certificate : certificates) {
    KONSUL_ASSIGN_OR_RETURN(const auto bytes, Verify(signature, certificate, allow_sha1));
    if (bytes) return ParseXml(*bytes);
  }
  for (const Element method : {info.Child({kSignature.space, "SignatureMethod"}),
                               reference.Child({kSignature.space, "DigestMethod"})}) {
    if (!allow_sha1 && method.Attribute("Algorithm").ends_with("sha1"))
      return absl::PermissionDeniedError("it is signed with SHA-1; use SHA-256 or set AllowSHA1");
  }
  return absl::PermissionDeniedError(
      "its signature is not valid for the identity provider's certificates, or uses an algorithm "
      "that is not allowed");
}

}  // namespace konsul::identity
