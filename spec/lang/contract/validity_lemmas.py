"""Write the lemmas from which validity follows by induction: each stored command was submitted.

The types of a cluster's fields say where a command can be, so there is one lemma for each such
field. The lemmas are guesses. If they miss a place, the proof fails. A command of several
parts is looked for in each record, tuple or item of a dict that has them all.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import is_dataclass
from types import NoneType
from typing import Any, get_args, get_origin

from ..nodes.description import is_node_class
from ..nodes.life_cycle import field_hints
from ..protocol import fields_of, persistence
from ..source import written_hints_of
from ..stored_types import alternatives
from ..values import Map
from .request_data import Part

__all__ = ["write_validity_lemmas"]

LEMMA = "    @invariant\n    def submitted_in_{}(self) -> bool:\n        return {}\n"


def write_validity_lemmas(
    cluster: type[Any], command: type[Any], parts: Sequence[Part]
) -> tuple[str, dict[str, Any]]:
    """Return the text of a class ``ValidityLemmas(Validity)``, and the classes that it names."""
    writer = _Writer(command, parts)
    lemmas = "".join(LEMMA.format(*x) for x in writer.list_lemmas(cluster))
    return f"class ValidityLemmas(Validity):\n{lemmas}", writer.classes


class _Writer:
    def __init__(self, command: type[Any], parts: Sequence[Part]) -> None:
        self.command, self.parts = command, parts
        self.classes: dict[str, Any] = {}

    def list_lemmas(self, cluster: type[Any]) -> Iterator[tuple[str, str]]:
        written = written_hints_of(cluster)
        for name in fields_of(cluster):
            kind = persistence(written[name])[0]
            if get_origin(kind) is Map and is_node_class(get_args(kind)[1]):
                ids, node = get_args(kind)
                for field, inner in field_hints(node).items():
                    if claim := self.state_claim(f"self.{name}[n].{field}", inner, (node,)):
                        yield f"{name}_{field}", f"all({claim} for n in {self.name_class(ids)})"
            elif claim := self.state_claim(f"self.{name}", kind, ()):
                yield name, claim

    def name_class(self, cls: type[Any]) -> str:
        name = cls.__name__
        while self.classes.setdefault(name, cls) is not cls:
            name += "_"
        return name

    def state_claim(self, value: str, kind: Any, outer: tuple[Any, ...]) -> str:
        """Return the expression that each command in a value was submitted, or "" if the type has
        none. ``outer`` has the types that enclose this one."""
        if kind is self.command:
            return f"self._was_submitted({value})"
        if kind in outer:
            return ""
        outer, item = (*outer, kind), f"x{len(outer)}"
        origin, arguments = get_origin(kind), get_args(kind)
        if len(cases := alternatives(kind)) > 1:
            return _conjoin(self._state_case(value, x, cases, outer) for x in cases)
        if origin is tuple and ... not in arguments:
            return self._state_of_all({f"{value}[{i}]": x for i, x in enumerate(arguments)}, outer)
        if origin is Map:
            claim = self.state_claim(f"{value}[{item}]", arguments[1], outer)
            return claim and f"all({claim} for {item} in {self.name_class(arguments[0])})"
        if origin is not None and arguments:
            kinds = arguments[:1]
            if issubclass(origin, dict) and arguments[1:]:
                value, kinds = f"{value}.items()", arguments
            elif get_origin(kinds[0]) is tuple and ... not in get_args(kinds[0]):
                kinds = get_args(kinds[0])  # `isinstance` narrows a name, but no subscript
            parts = {f"{item}_{i}": x for i, x in enumerate(kinds)}
            claim = self._state_of_all(parts, outer)
            return claim and f"all({claim} for {', '.join(parts)} in {value})"
        fields = field_hints(kind) if is_dataclass(kind) else {}
        return self._state_of_all({f"{value}.{k}": x for k, x in fields.items()}, outer)

    def _state_of_all(self, values: dict[str, Any], outer: tuple[Any, ...]) -> str:
        """Return the claim about some values that belong together, given with their types."""
        claims = [self.state_claim(k, x, outer) for k, x in values.items()]
        chosen: list[str] = []
        for part in self.parts if self.parts[1:] else ():
            names = tuple(f".{x}" for x in (*part.source[-1:], *part.target[-1:]))
            fitting = [k for k, x in values.items() if x in (part.kind, part.kind | None)]
            fitting = [x for x in fitting if x not in chosen]
            chosen += ([x for x in fitting if x.endswith(names)] or fitting)[:1]
        if len(chosen) == len(self.parts):
            optional = (x for x, y in zip(chosen, self.parts, strict=True) if values[x] != y.kind)
            claim = f"self._was_submitted({self.name_class(self.command)}({', '.join(chosen)}))"
            claims.append(f"({' or '.join([*(f'{x} is None' for x in optional), claim])})")
        return _conjoin(iter(claims))

    def _state_case(self, value: str, case: Any, cases: Any, outer: tuple[Any, ...]) -> str:
        if not (claim := self.state_claim(value, case, outer)):
            return ""
        if {*cases} == {case, NoneType}:
            return f"({value} is None or {claim})"
        return f"(not isinstance({value}, {self.name_class(get_origin(case) or case)}) or {claim})"


def _conjoin(claims: Iterator[str]) -> str:
    parts = [*filter(None, claims)]
    return f"({' and '.join(parts)})" if parts[1:] else "".join(parts)
