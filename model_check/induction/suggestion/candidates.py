"""Candidate lemmas as Python source, and the generated subclasses that contain them.

Python runs these classes, and the front end reads them, like any other specification.
"""

from __future__ import annotations

import itertools
import linecache
import re
import sys
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from types import ModuleType

from ....spec.lang import invariant
from ....spec.lang.classes import dataclass
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import Protocol
from .vocabulary import QUORUM_WEIGHT, HelperMethod, Literal, QuantifierScope

__all__ = [
    "Candidate",
    "add_candidate_lemmas",
    "compile_subclass",
    "invariant_source",
    "missing_imports",
]

WIDTH = 100


@dataclass(frozen=True, slots=True)
class Candidate:
    """A candidate lemma: a clause of literals, universally quantified over a scope.

    Each literal comes with its polarity. ``literals`` are in source order; the last is the
    conclusion.
    """

    scope: QuantifierScope
    literals: tuple[tuple[Literal, bool], ...]

    @property
    def helpers(self) -> tuple[HelperMethod, ...]:
        return tuple({h.name: h for x, _ in self.literals for h in x.helpers}.values())

    @property
    def complexity(self) -> tuple[int, int]:
        """A sort key that puts simple candidates first."""
        return len(self.literals), sum(len(x.text) for x, _ in self.literals)

    @property
    def mentions_quorums(self) -> bool:
        """Whether a literal quantifies over the members of a quorum."""
        return any(x.weight == QUORUM_WEIGHT for x, _ in self.literals)

    def expression_lines(self) -> list[str]:
        """Format the candidate as the lines of a Python expression."""
        *conditions, conclusion = self.literals
        said = _literal_source(conclusion)
        if not self.scope.generators:
            return [" or ".join([*(_literal_source(x) for x in conditions), said])]
        when = " and ".join(_literal_source((x, not positive)) for x, positive in conditions)
        loops = re.split(r" (?=for )", self.scope.generators)
        lines = [said, *loops, *([f"if {when}"] if when else [])]
        whole = f"all({' '.join(lines)})"
        if len(whole) + len("        return ") <= WIDTH:
            return [whole]
        return ["all(", *(f"    {line}" for line in lines), ")"]

    @property
    def one_line(self) -> str:
        """The candidate as an expression on one line."""
        return (
            " ".join(" ".join(self.expression_lines()).split())
            .replace("( ", "(")
            .replace(" )", ")")
        )

    @property
    def name(self) -> str:
        """A method name made from the words of the scope and the conclusion."""
        conclusion, _ = self.literals[-1]
        words = re.findall(r"[A-Za-z]\w+", conclusion.text)
        skipped = {"self", "any", "all", "for", "in", "is", "None", "not", *_sort_names(self.scope)}
        chosen = [self.scope.name, *(w for w in words if w not in skipped)]
        made = list(dict.fromkeys(w.lower() for x in chosen for w in x.split("_")))
        return "_".join(made[:6])


def _sort_names(scope: QuantifierScope) -> list[str]:
    return [str(sort) for _, sort in scope.variables]


def _literal_source(literal: tuple[Literal, bool]) -> str:
    x, positive = literal
    return x.text if positive else x.negation


# --------------------------------------------------------------------------------------- methods
def invariant_source(candidate: Candidate, name: str, doc: str = "") -> list[str]:
    """Format a candidate as the lines of an ``@invariant`` method, indented for a class body."""
    lines = ["    @invariant", f"    def {name}(self) -> bool:"]
    if doc:
        lines.append(f'        """{doc}"""')
    first, *more = candidate.expression_lines()
    return [*lines, f"        return {first}", *(f"        {line}" for line in more)]


def missing_imports(proof: Proof, text: Iterable[str]) -> list[str]:
    """Return the import lines that ``text`` needs and the proof's file lacks."""
    home = vars(sys.modules[proof.protocol.__module__])
    used = set(re.findall(r"\b[A-Za-z]\w*\b", "\n".join(text)))
    missing: dict[str, list[str]] = {}
    for name, value in sorted(protocol_namespace(proof.protocol).items()):
        if name in used and name not in home and isinstance(value, type):
            missing.setdefault(value.__module__, []).append(name)
    if "invariant" not in home:
        missing.setdefault("ballotproof.spec.lang", []).append("invariant")
    return [f"from {module} import {', '.join(names)}" for module, names in sorted(missing.items())]


def protocol_namespace(protocol: type[Protocol]) -> dict[str, object]:
    """Return the globals of a protocol's module and those of its bases; the nearest class wins."""
    made: dict[str, object] = {}
    for cls in reversed(protocol.__mro__):
        if issubclass(cls, Protocol) and cls is not Protocol:
            made |= {k: v for k, v in vars(sys.modules[cls.__module__]).items() if k[:2] != "__"}
    return made


# --------------------------------------------------------------------------------------- classes
_numbers = itertools.count()


def compile_subclass(base: type[Protocol], body: Sequence[str]) -> type[Protocol]:
    """Create a subclass with this body, in a module whose source exists only in memory."""
    number = next(_numbers)
    name = f"suggested_{number}"
    text = "\n".join(["class Suggested(Base):", *(body or ["    pass"])]) + "\n"
    file = f"<{name}>"
    linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
    module = ModuleType(name)
    sys.modules[name] = module
    vars(module).update(protocol_namespace(base))
    vars(module).update({"Base": base, "invariant": invariant, "__name__": name, "__file__": file})
    exec(compile(text, file, "exec", dont_inherit=True), vars(module))  # generated source only
    made: type[Protocol] = vars(module)["Suggested"]
    return made


def add_candidate_lemmas(proof: Proof, candidates: Mapping[str, Candidate]) -> Proof:
    """Return the proof with the candidates appended to its lemmas."""
    helpers = {h.name: h for c in candidates.values() for h in c.helpers}
    body = [line for h in helpers.values() for line in h.source_lines()]
    body += [line for name, c in candidates.items() for line in invariant_source(c, name)]
    made = compile_subclass(proof.protocol, body)
    instances = [replace(m, protocol=made) for m in proof.instances]
    return replace(proof, protocol=made, instances=instances)
