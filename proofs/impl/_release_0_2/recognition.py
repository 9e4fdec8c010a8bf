"""Recognise a program that was written for the models of 0.2.0.

The choice precedes the program's first class, so only its text is known. It is a program of 0.2.0
if it uses something that only those models have, and nothing that only later ones have. A wrong
choice gives an error, or a verdict that names the older model; never a stronger claim.
"""

from __future__ import annotations

import ast
import linecache
from collections.abc import Iterator, Sequence
from functools import lru_cache
from pathlib import Path

IMPORTS = ast.Import, ast.ImportFrom
RAFT_MODELS = {
    "RaftCore", "RaftCoreWithHistory", "HistoryLemmas", "ServerLemmas", "SnapshotLemmas",
    "ReadLemmas", "LeaseLemmas", "RaftCoreProof",
}  # fmt: skip
PAXOS_MODELS = {"MultiPaxosCore", "MultiPaxosCoreProof"}
RAFT_MODULES = {"raft", "instance", "cluster", "ghosts"}
RAFT_SETTINGS = {
    "heartbeat_ticks", "election_ticks", "most_entries", "most_bytes", "window", "backtrack",
    "pre_vote", "check_quorum", "lease_ticks", "chunk_bytes", "keep_entries", "most_uncommitted",
}  # fmt: skip
RAFT_MEMBERS = {*RAFT_SETTINGS, "clock", "store_and_deliver", "valid_config"}
LOG_MEMBERS = {"choices", "after", "batch", "batches", "last_up_to", "spans_after"}
RAFT_ARITIES = {("tick", 0), ("init", 2), ("recover", 3), ("restart", 3)}
PAXOS_ARITIES = {("compact", 2)}
LATER_NAMES = {"clocks", "origins", "longest_lease", "image_names", "ConfigFields", "OUTCOMES"}


def is_written_for_0_2(files: Sequence[str]) -> bool:
    files, texts = list(files), list[str]()
    for file in files:  # the list grows during iteration
        linecache.checkcache(file)
        texts.append("".join(linecache.getlines(file)))
        files += [x for x in _imported_neighbours(file, texts[-1]) if x not in files]
    return _judge(tuple(texts))


def _parse(text: str) -> list[ast.AST]:
    try:
        return list(ast.walk(ast.parse(text)))
    except (SyntaxError, ValueError):  # its import reports that
        return []


@lru_cache(maxsize=64)
def _imported_neighbours(file: str, text: str) -> list[str]:
    found: list[Path] = []
    for node in _parse(text):
        if isinstance(node, IMPORTS):
            folder = Path(file).parent.joinpath(*[".."] * (getattr(node, "level", 0) - 1))
            home = folder.joinpath(*(getattr(node, "module", None) or "").split("."))
            found += [home, *(home.joinpath(*x.name.split(".")) for x in node.names)]
    files = (Path(f"{x}.py").resolve() for x in found)
    return sorted({str(x) for x in files if x.is_file()})


@lru_cache(maxsize=64)
def _judge(texts: tuple[str, ...]) -> bool:
    program = _Program([node for text in texts for node in _parse(text)])
    return not (program.words - program.own) & LATER_NAMES and any(program.signs())


def _word_of(node: ast.AST) -> str:
    """Return the last name of an expression, or the text of a string."""
    match node:
        case ast.Name(word) | ast.Attribute(_, word) | ast.Constant(str(word)) | ast.alias(word):
            return word
        case ast.keyword(str(word)):
            return word
        case ast.Call(function):
            return _word_of(function)
        case _:
            return ""


class _Program:
    """The syntax nodes of some files."""

    def __init__(self, nodes: list[ast.AST]) -> None:
        self.nodes, self.words = nodes, set(map(_word_of, nodes))
        self.classes = [x for x in nodes if isinstance(x, ast.ClassDef)]
        self.imports = dict(self._find_imports())
        """The path below `proofs.impl` of each name that is imported from there."""
        self.raft, self.paxos = self._subclasses(RAFT_MODELS), self._subclasses(PAXOS_MODELS)
        self.own = {name for x in (*self.raft, *self.paxos) for name in _members_of(x)}

    def _find_imports(self) -> Iterator[tuple[str, list[str]]]:
        for node in (x for x in self.nodes if isinstance(x, IMPORTS)):
            for x in node.names:
                whole = f"{getattr(node, 'module', '')}.{x.name}"
                if path := whole.partition("ballotproof.proofs.impl.")[2]:
                    yield x.asname or x.name, path.split(".")

    def _original(self, node: ast.AST) -> str:
        return self.imports.get(_word_of(node), [_word_of(node)])[-1]

    def _subclasses(self, models: set[str]) -> list[ast.ClassDef]:
        found: list[ast.ClassDef] = []
        for _ in self.classes:
            names = models | {x.name for x in found}
            found = [x for x in self.classes if names & set(map(self._original, x.bases))]
        return found

    def signs(self) -> Iterator[bool]:
        """Yield for each part of the program whether only 0.2.0 accepts it."""
        raft = [x for x in self.imports.values() if x[0] in ("raft", "raft_core")]
        paxos = [x for x in self.imports.values() if x[0] == "paxos" and "single_decree" not in x]
        if raft:
            yield any(x[-1] in ("Value", "TYPES", "CONTRACTS") for x in raft)
            yield from map(self._is_old_raft_name, self.nodes)
        for node in self.nodes:
            if (raft or paxos) and isinstance(node, ast.keyword) and node.arg == "constants":
                given = self._words_in(node.value)
                is_inherited = "constants" in given
                if raft and not paxos and ("choices" in given or is_inherited):
                    is_of_proof = "choices" in given or "instances" in self.words
                    yield is_of_proof and bool(given & {*RAFT_SETTINGS, "asdict"})
                if paxos and not is_inherited:
                    yield bool(given & {"OPTIONS", "most_waiting"})
        for cls in self.raft:
            yield from (self._is_old_in_raft(x) for x in ast.walk(cls))
            yield from (_has_old_arity(x, RAFT_ARITIES) for x in ast.walk(cls))
            yield _reads_field_of_item(cls, "answered", "applied")
        for cls in self.paxos:
            yield from map(_is_old_in_paxos, ast.walk(cls))
            yield from (_has_old_arity(x, PAXOS_ARITIES) for x in ast.walk(cls))
            yield _reads_field_of_item(cls, "installed", "through")

    def _words_in(self, expression: ast.AST) -> set[str]:
        """Return its words, with those of the values that are assigned to its names."""
        words = set(map(_word_of, ast.walk(expression)))
        for node in reversed(self.nodes):
            if isinstance(node, ast.Assign) and _word_of(node.targets[0]) in words:
                words |= set(map(_word_of, ast.walk(node.value)))
        return words

    def _is_old_raft_name(self, node: ast.AST) -> bool:
        match node:
            case ast.Attribute(owner, name) if self._original(owner) in RAFT_MODELS:
                return name in RAFT_MEMBERS
            case ast.Attribute(owner, "choices") if _word_of(owner) == "log":
                return True
            case ast.Attribute(owner, name) if _word_of(owner) in self.imports:
                if self._original(owner) in RAFT_MODULES:
                    return name == "Value"
                return self._original(owner) == "Log" and name in LOG_MEMBERS
            case ast.Call(ast.Name(name), given, named) if name in self.imports:
                name = self._original(node)
                fields = {("Choices", "now"), ("Command", "value"), ("Log", "choices")}
                has_old_arity = (name, len(given) + len(named)) in {("Start", 4), ("Log", 3)}
                return has_old_arity or any((name, x.arg) in fields for x in named)
            case _:
                return False

    def _is_old_in_raft(self, node: ast.AST) -> bool:
        match node:
            case ast.Attribute(ast.Name("self" | "after"), name):
                return name in RAFT_MEMBERS - self.own
            case ast.Attribute(ast.Call(ast.Name("super")), name):
                return name in RAFT_MEMBERS
            case ast.Attribute(owner, name) if _word_of(owner) == "log":
                return name in LOG_MEMBERS
            case ast.Attribute(owner, name):
                return (_word_of(owner), name) in {("choices", "now"), ("payload", "value")}
            case ast.Subscript(ast.Attribute(_, "due"), ast.Name(key)):
                return self._is_server(key)
            case ast.FunctionDef("store_and_deliver"):
                return True
            case _:
                return False

    def _is_server(self, variable: str) -> bool:
        for node in self.nodes:
            match node:
                case (
                    ast.arg(name, ast.expr() as sort)
                    | ast.comprehension(ast.Name(name), sort)
                    | ast.For(ast.Name(name), sort)
                ) if name == variable and self._original(sort) == "Id":
                    return True
                case _:
                    pass
        return False


def _members_of(cls: ast.ClassDef) -> Iterator[str]:
    for statement in cls.body:
        match statement:
            case ast.AnnAssign(ast.Name(x)) | ast.Assign([ast.Name(x)]) | ast.FunctionDef(x):
                yield x
            case _:
                pass


def _is_old_in_paxos(node: ast.AST) -> bool:
    fields = {("state", "through"), ("requested", "add")}
    return isinstance(node, ast.Attribute) and (_word_of(node.value), node.attr) in fields


def _has_old_arity(node: ast.AST, arities: set[tuple[str, int]]) -> bool:
    match node:
        case ast.FunctionDef(name, parameters):
            return (name, len(parameters.args) - 1) in {*arities, ("handle", 2)}
        case ast.Call(ast.Attribute(owner, name), given, named):
            call = name, len(given) + len(named)
            is_own = _word_of(owner) in ("self", "super")
            return call == ("finish_step", 3) or (is_own and call in arities)
        case _:
            return False


def _reads_field_of_item(cls: ast.ClassDef, collection: str, field: str) -> bool:
    """Whether a variable of a loop over the collection is used as a record with this field."""
    for method in cls.body:
        loops = (x for x in ast.walk(method) if isinstance(x, ast.comprehension | ast.For))
        targets = (x.target for x in loops if _word_of(x.iter) == collection)
        items = {x.id for target in targets for x in ast.walk(target) if isinstance(x, ast.Name)}
        reads = (x for x in ast.walk(method) if isinstance(x, ast.Attribute) and x.attr == field)
        if any(items & set(map(_word_of, ast.walk(x.value))) for x in reads):
            return True
    return False
