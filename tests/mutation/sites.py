"""Finds the places in a C++ file that can be mutated, and draws samples of them.

docs/development/mutation.md states the population rule that this file implements.
"""

import collections
import dataclasses
import hashlib
import pathlib
import re
from collections.abc import Iterable, Iterator

import tree_sitter
import tree_sitter_cpp
from tree_sitter import Node

TREES = ("core/", "net/", "storage/")
# The simulator links these as dependencies of `konsulctl apply`, which does not call them.
EXCLUDED_FOLDERS = {"core/template", "net/proxy", "net/reactor", "net/tls"}
# Only assertions, and only a metrics histogram.
EXCLUDED_FILES = {"core/raft/invariants.cc", "core/server/timing.cc"}
# Statements that log, count or assert.
OBSERVING = re.compile(rb"KONSUL_CHECK\(|probe::Reached\(|[\w.>()-]*logger_?(\(\))?(\.|->)"
                       rb"|(\+\+)?(counters|stats)\.\w+( \+?= |;)")
HOOK = re.compile(rb"mutation::On\(|\bFires\(BuggifySite")
PLANTED = re.compile(rb"(?<!!)mutation::On\(")
MOVED = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}
PARSER = tree_sitter.Parser(tree_sitter.Language(tree_sitter_cpp.language()))


@dataclasses.dataclass(frozen=True)
class Site:
    """One mutation: the bytes from `start` to `end` become `replacement`."""

    path: str
    line: int
    kind: str  # negate, drop, boundary or remove
    start: int
    end: int
    original: str
    replacement: str
    # Text to insert, by offset, to count how often the mutation would change what this code does,
    # and to apply it at run time. `@` stands for the number of the counter.
    counter: tuple[tuple[int, str], tuple[int, str]]
    id: str = ""  # stays the same when other lines of the file change

    @property
    def area(self) -> str:
        return "/".join(self.path.split("/")[:2])

    def apply(self, source: bytes) -> bytes:
        return source[:self.start] + self.replacement.encode() + source[self.end:]


def parsable(source: bytes) -> bytes:
    """Blanks what the grammar cannot read or a release build omits. Offsets stay the same."""
    def blank(match: re.Match[bytes]) -> bytes:
        return re.sub(rb"[^\n]", b" ", match[0])

    source = re.sub(rb"(?s)#ifdef KONSUL_MUTANTS.*?#endif", blank, source)
    declaration = rb"(?<=KONSUL_ASSIGN_OR_RETURN\()(?:[^,<\[]|<[^;]*?>+(?=[ &*])|\[[^\]]*\])*,"
    return re.sub(declaration, blank, source)


def text(node: Node) -> bytes:
    return node.text or b""


def field(node: Node, name: str) -> Node:
    child = node.child_by_field_name(name)
    assert child is not None, f"{node.type} without {name}"
    return child


def only_observes(node: Node) -> bool:
    if node.type == "compound_statement":
        inner = [each for each in node.named_children if each.type != "comment"]
        return bool(inner) and all(only_observes(each) for each in inner)
    if node.type == "else_clause":
        return only_observes(node.named_children[-1])
    if node.type == "if_statement":
        other = node.child_by_field_name("alternative")
        return only_observes(field(node, "consequence")) and (other is None or only_observes(other))
    return node.type == "expression_statement" and OBSERVING.match(text(node)) is not None


def condition_of(node: Node) -> Node | None:
    condition = node.child_by_field_name("condition")
    if condition is not None and condition.type == "condition_clause":
        condition = condition.child_by_field_name("value")
    return None if condition is None or condition.type == "declaration" else condition


def operator_of(node: Node) -> str:
    return field(node, "operator").type if node.type == "binary_expression" else ""


class Finder:
    def __init__(self, path: str, source: bytes) -> None:
        self.path = path
        self.source = source

    def site(self, node: Node, kind: str, replacement: str, before: str, after: str,
             counted: Node | None = None) -> Site:
        original = self.source[node.start_byte:node.end_byte].decode()
        counted = counted or node
        return Site(self.path, self.source.count(b"\n", 0, node.start_byte) + 1, kind, node.start_byte,
                    node.end_byte, original, replacement.replace("$", original),
                    ((counted.start_byte, before), (counted.end_byte, after)))

    def dropped(self, node: Node, value: bool) -> Site:
        fixed, other = str(value).lower(), str(not value).lower()
        return self.site(node, "drop", fixed, f"(::reach::On(@) ? {fixed} : ::reach::If(@, {other}, bool(",
                         ")))")

    def own(self, node: Node) -> Iterator[Site]:
        """The mutations of this node, without those of its children."""
        operator = operator_of(node)
        if node.type in ("if_statement", "while_statement", "conditional_expression"):
            condition = condition_of(node)
            if condition is not None and not HOOK.search(text(condition)):
                yield self.site(condition, "negate", "!($)", "::reach::Negated(@, bool(", "))")
                guard = node.type == "if_statement" and node.child_by_field_name("alternative") is None
                if guard and operator_of(condition) not in ("&&", "||"):
                    yield self.dropped(condition, False)
        elif operator in ("&&", "||"):
            for operand in (field(node, "left"), field(node, "right")):
                if operator_of(operand) != operator and not HOOK.search(text(operand)):
                    yield self.dropped(operand, operator == "&&")
        elif operator in MOVED:
            left, sign = field(node, "left"), field(node, "operator")
            moved = (self.source[node.start_byte:sign.start_byte] + MOVED[operator].encode()
                     + self.source[sign.end_byte:node.end_byte])
            # An ordering compares only with a literal.
            ordering = re.search(rb"\b%s =[^;]*<=>" % re.escape(text(left)), self.source)
            yield self.site(node, "boundary", moved.decode(),
                            "::reach::Edge(@, ::reach::Sign(" if ordering else "::reach::Edge(@, ",
                            "))" if ordering else ")", left)
        elif node.type in ("expression_statement", "break_statement", "continue_statement"):
            declares = text(node).startswith((b"KONSUL_ASSIGN_OR_RETURN", b";"))
            in_header = node.parent is not None and node.parent.type == "init_statement"
            if not declares and not in_header and not HOOK.search(text(node)):
                yield self.site(node, "remove", ";", "{ ::reach::Hit(@); if (!::reach::On(@)) { ", " } }")

    def walk(self, node: Node, in_body: bool) -> Iterator[Site]:
        if node.type in ("static_assert_declaration", "template_argument_list") or only_observes(node):
            return
        children = node.named_children
        if node.type in ("if_statement", "conditional_expression"):
            if text(node).startswith(b"if constexpr"):
                children = [each for each in children if each.type != "condition_clause"]
                yield from (site for each in children for site in self.walk(each, in_body))
                return
            condition = text(field(node, "condition"))
            if PLANTED.search(condition) and b"||" not in condition:
                other = node.child_by_field_name("alternative")
                children = [other] if other else []
        if operator_of(node) == "&&" and PLANTED.search(text(node)) and b"||" not in text(node):
            return
        if in_body and not node.has_error:
            yield from self.own(node)
        for child in children:
            yield from self.walk(child, in_body or node.type == "compound_statement")


def sites_of(path: str, source: bytes) -> list[Site]:
    """All mutations of a file, outer ones first."""
    tree = PARSER.parse(parsable(source))
    seen: collections.Counter[str] = collections.Counter()
    lines = source.decode().split("\n")
    found = []
    for site in Finder(path, source).walk(tree.root_node, False):
        key = " ".join(f"{path} {site.kind} {site.original} {lines[site.line - 1]}".split())
        seen[key] += 1
        found.append(dataclasses.replace(site, id=digest(f"{key} {seen[key]}")[:10]))
    return found


def digest(words: str) -> str:
    return hashlib.sha256(words.encode()).hexdigest()


def population(root: pathlib.Path, folders: Iterable[str]) -> list[Site]:
    """The mutations of those of these libraries that belong to the product's nodes."""
    paths = [str(path.relative_to(root)) for folder in sorted(set(folders) - EXCLUDED_FOLDERS)
             if folder.startswith(TREES) for path in sorted((root / folder).glob("*.cc"))]
    return [site for path in paths if not path.endswith("_test.cc") and path not in EXCLUDED_FILES
            for site in sites_of(path, (root / path).read_bytes())]


def shuffled(sites: list[Site], seed: int) -> list[Site]:
    """The order in which a sample takes the sites."""
    return sorted(sites, key=lambda each: digest(f"{seed} {each.id}"))


def with_counters(source: bytes, numbered: list[tuple[int, Site]]) -> bytes:
    """The file with the counter of each site; reach.h defines what they call."""
    inserts = []
    for order, (number, site) in enumerate(numbered):
        (start, before), (end, after) = site.counter
        # At one offset: inner counters close first, then outer ones open first.
        inserts.append(((start, 1, -end, order), before.replace("@", str(number))))
        inserts.append(((end, 0, -start, -order), after))
    out, done = b"", 0
    for (offset, *_), insert in sorted(inserts):
        out += source[done:offset] + insert.encode()
        done = offset
    return out + source[done:]
