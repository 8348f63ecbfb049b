#include "core/graphql/language/parser.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/graphql/language/limits.h"

namespace konsul::graphql {
namespace {

// `depth` counts the open brackets.
class Parser {
 public:
  explicit Parser(Lexer& lexer) : lexer_(lexer) {}

  void Definition(Document& document);
  void TypeAndDefault(Declaration& declaration);

 private:
  // Whether a bracketed list goes on; takes its closing bracket otherwise.
  bool Until(absl::string_view close) {
    if (lexer_.ended()) lexer_.Expect(close);
    return !lexer_.error() && !lexer_.Skip(close);
  }
  void CheckNesting(size_t depth);
  void Duplicate(absl::string_view what, absl::string_view name, Location location);
  void TypeOf(TypeRef& type, size_t depth);
  Value Literal(bool constant, size_t depth);
  // One or more `name: value`, up to `close`.
  void Members(Value& object, absl::string_view close, bool constant, size_t depth);
  void Arguments(Value& arguments, size_t depth);
  void NoDirectives();
  // Whether there was one. Descriptions document a request and have no effect.
  bool SkipDescription();
  std::vector<Selection> Selections(size_t depth);
  void OneSelection(Selection& selection, size_t depth);
  void Variables(Operation& operation);

  Lexer& lexer_;
  std::vector<absl::string_view> spreads_;  // of the current definition
};

void Parser::CheckNesting(size_t depth) {
  if (depth <= kNestingMax) return;
  lexer_.Fail({kLimitExceeded,
               absl::StrCat("Brackets are nested more than ", kNestingMax, " levels deep"),
               {lexer_.peek().location}});
}

void Parser::Duplicate(absl::string_view what, absl::string_view name, Location location) {
  lexer_.Fail({kValidationFailed,
               absl::StrCat("There can be only one ", what, " named \"", name, "\""),
               {location}});
}

void Parser::TypeOf(TypeRef& type, size_t depth) {
  CheckNesting(depth);
  if (lexer_.Skip("[")) {
    TypeOf(type, depth + 1);
    lexer_.Expect("]");
    type.wrappers.insert(0, "[");
  } else {
    type.name = lexer_.ExpectName();
  }
  if (lexer_.Skip("!")) type.wrappers.insert(0, "!");
}

void Parser::TypeAndDefault(Declaration& declaration) {
  lexer_.Expect(":");
  TypeOf(declaration.type, 0);
  if (!lexer_.Skip("=")) return;
  declaration.default_text = lexer_.peek().source;
  declaration.default_value = Literal(/*constant=*/true, 0);
}

Value Parser::Literal(bool constant, size_t depth) {
  using Kind = Value::Kind;
  CheckNesting(depth);
  Value value{.location = lexer_.peek().location};
  if (!constant && lexer_.Skip("$")) {
    value.kind = Kind::kVariable;
    value.text = std::string(lexer_.ExpectName());
  } else if (lexer_.Skip("[")) {
    value.kind = Kind::kList;
    while (Until("]")) value.items.push_back(Literal(constant, depth + 1));
  } else if (lexer_.Skip("{")) {
    if (!lexer_.Skip("}")) Members(value, "}", constant, depth + 1);
  } else if (lexer_.ended() || lexer_.peek().kind == Token::Kind::kPunctuator) {
    lexer_.Unexpected("a value");
  } else if (Token token = lexer_.Take(); token.kind == Token::Kind::kString) {
    value.kind = Kind::kString;
    value.text = std::move(token.value);
  } else {
    value.text = std::string(token.source);
    value.kind = token.kind == Token::Kind::kInt                 ? Kind::kInt
                 : token.kind == Token::Kind::kFloat             ? Kind::kFloat
                 : value.text == "true" || value.text == "false" ? Kind::kBool
                 : value.text == "null"                          ? Kind::kNull
                                                                 : Kind::kEnum;
  }
  return value;
}

void Parser::Members(Value& object, absl::string_view close, bool constant, size_t depth) {
  std::map<absl::string_view, Value> members;
  do {
    const Location location = lexer_.peek().location;
    const absl::string_view name = lexer_.ExpectName();
    lexer_.Expect(":");
    if (!members.emplace(name, Literal(constant, depth)).second) {
      Duplicate("argument or input field", name, location);
    }
  } while (Until(close));
  for (auto& [name, value] : members) object.items.emplace_back(std::move(value)).name = name;
}

void Parser::Arguments(Value& arguments, size_t depth) {
  if (lexer_.Skip("(")) Members(arguments, ")", /*constant=*/false, depth + 1);
}

void Parser::NoDirectives() {
  if (lexer_.peek().source != "@") return;
  lexer_.Fail({kValidationFailed,
               "Directives are allowed only on fields, fragment spreads and inline fragments",
               {lexer_.peek().location}});
}

bool Parser::SkipDescription() {
  if (lexer_.peek().kind != Token::Kind::kString) return false;
  lexer_.Take();
  return true;
}

std::vector<Selection> Parser::Selections(size_t depth) {
  CheckNesting(depth);
  lexer_.Expect("{");
  std::vector<Selection> selections;
  do {
    OneSelection(selections.emplace_back(), depth);
  } while (Until("}"));
  return selections;
}

void Parser::OneSelection(Selection& selection, size_t depth) {
  using Kind = Selection::Kind;
  selection.location = selection.arguments.location = lexer_.peek().location;
  if (!lexer_.Skip("...")) {
    selection.name = lexer_.ExpectName();
    if (lexer_.Skip(":")) selection.alias = std::exchange(selection.name, lexer_.ExpectName());
    Arguments(selection.arguments, depth);
  } else if (lexer_.Skip("on")) {
    selection.kind = Kind::kInlineFragment;
    selection.name = lexer_.ExpectName();
  } else if (lexer_.peek().kind == Token::Kind::kName) {
    selection.kind = Kind::kSpread;
    selection.name = spreads_.emplace_back(lexer_.ExpectName());
  } else {
    selection.kind = Kind::kInlineFragment;
  }
  while (lexer_.peek().source == "@") {
    Value& directive = selection.directives.emplace_back();
    directive.location = lexer_.Take().location;
    directive.name = lexer_.ExpectName();
    Arguments(directive, depth);
  }
  if (selection.kind == Kind::kInlineFragment ||
      (selection.kind == Kind::kField && lexer_.peek().source == "{")) {
    selection.selections = Selections(depth + 1);
  }
}

void Parser::Variables(Operation& operation) {
  if (!lexer_.Skip("(")) return;
  do {
    SkipDescription();
    Declaration variable;
    variable.location = lexer_.peek().location;
    lexer_.Expect("$");
    variable.name = lexer_.ExpectName();
    TypeAndDefault(variable);
    NoDirectives();
    if (!operation.variables.emplace(variable.name, variable).second) {
      Duplicate("variable", variable.name, variable.location);
    }
  } while (Until(")"));
}

void Parser::Definition(Document& document) {
  const bool described = SkipDescription();
  const Location location = lexer_.peek().location;
  spreads_.clear();
  if (lexer_.Skip("fragment")) {
    if (lexer_.peek().source == "on") lexer_.Unexpected("a fragment name");
    const auto [entry, is_new] = document.fragments.try_emplace(lexer_.ExpectName());
    if (!is_new) Duplicate("fragment", entry->first, location);
    Selection& body = entry->second.body;
    body.location = location;
    lexer_.Expect("on");
    body.name = lexer_.ExpectName();
    NoDirectives();
    body.selections = Selections(1);
    entry->second.spreads = spreads_;
    return;
  }
  Operation operation;
  operation.location = location;
  absl::string_view name;
  if (described || lexer_.peek().source != "{") {
    if (lexer_.Skip("mutation")) {
      operation.type = OperationType::kMutation;
    } else if (lexer_.Skip("subscription")) {
      operation.type = OperationType::kSubscription;
    } else if (!lexer_.Skip("query")) {
      lexer_.Unexpected("an operation or a fragment");
    }
    if (lexer_.peek().kind == Token::Kind::kName) name = lexer_.ExpectName();
    Variables(operation);
    NoDirectives();
  }
  operation.selections = Selections(1);
  auto& operations = document.operations;
  if (!operations.empty() && (name.empty() || operations.contains(""))) {
    lexer_.Fail({kValidationFailed, "An anonymous operation must be the only one", {location}});
  }
  if (!operations.emplace(name, std::move(operation)).second)
    Duplicate("operation", name, location);
}

}  // namespace

void ParseTypeAndDefault(Lexer& lexer, Declaration& declaration) {
  Parser(lexer).TypeAndDefault(declaration);
}

std::optional<Error> Parse(absl::string_view source, Document& document) {
  if (source.size() > kDocumentBytesMax) {
    return Error{kLimitExceeded, absl::StrCat("The document has more than ", kDocumentBytesMax,
                                              " bytes: pass large values as variables")};
  }
  Lexer lexer(source, kTokensMax);
  Parser parser(lexer);
  do {
    parser.Definition(document);
  } while (!lexer.ended());
  return lexer.error();
}

}  // namespace konsul::graphql
