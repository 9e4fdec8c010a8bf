"""Guess facts about the fields and messages that a user has added. Nothing here is trusted.

A guess is the text of a fact, so the user can keep it. It is one of the machine's patterns with
fields in the places of its parameters or placeholders, or it says that a known fact holds of a
nested message. A fact that fails is guessed again in weaker forms.
"""

from __future__ import annotations

import ast
import copy
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import is_dataclass
from enum import EnumType
from itertools import product
from types import GenericAlias, NoneType, UnionType
from typing import Any, Union, get_args, get_origin, get_type_hints

from ....spec.lang.contract.accessors import load_text
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.nodes.life_cycle import field_hints, is_users
from ....spec.machine.language import Kind, declaration_of
from ..replicated_log.constant_fields import list_fields_set_to_constants
from .facts import Fact, Subject
from .interpreter import closure_of
from .patterns import MOST_OF_A_PATTERN, Draft, Value, fill_patterns, optional
from .subject import LocalSubject
from .weakening import (
    COLLECTIONS,
    add_exception,
    leave_out_slots,
    list_cases,
    list_limits,
    list_phases,
    list_sentinels,
    split_conjunctions,
    state_vacuity,
)

PARAMETERS = {
    Subject.NODE: ("h", "node"),
    Subject.MESSAGE: ("h", "sender", "to", "m"),
    Subject.CLUSTER: ("h", "cluster"),
}


class Guesses:
    """Guesses about the user's ``cluster``, which has no monitors, and has some ``written`` facts.
    ``texts`` has the definition of each function so far."""

    def __init__(self, subject: LocalSubject, cluster: type[Any], written: Sequence[Fact]) -> None:
        self._cluster, (self._node,) = cluster, roles_of(cluster)
        self._subject, self._machine, self._written = subject, subject.description, written
        members = {k: x for module in self._machine.guesses for k, x in vars(module).items()}
        declared = [x for y in self._machine.guesses for x in map(declaration_of, vars(y).values())]
        self._patterns = [x.body for x in declared if x and x.kind is Kind.PATTERN]
        self._functions = [x.body for x in declared if x and x.kind is Kind.FACT]
        self._names = {k: x for k, x in members.items() if not (declaration_of(x) or "__" in k)}
        self._names |= {x.function.__name__: x.function for x in written}
        classes = self._machine.ids, self._node, cluster, *subject.messages.values()
        self._names |= {x.__name__: x for x in (*classes, *self._machine.phases)}
        self.texts: dict[str, str] = {}
        self._drafts: dict[str, Draft] = {}  # of the guesses that may be weakened

    @property
    def modules(self) -> dict[str, str]:
        """The module of each global of the texts."""
        return {k: x.__module__ for k, x in self._names.items() if _can_import(k, x)}

    @property
    def has_patterns(self) -> bool:
        return bool(self._patterns)

    def guess(self) -> list[Fact]:
        """Return the first guesses."""
        subject, made = self._subject, list[Fact]()
        inner = [x for x in self._written if x.subject is Subject.MESSAGE]
        kept = [f for f in self._functions if f.__code__.co_argcount == 3]
        messages = ((Subject.MESSAGE, x) for x in subject.messages.values())
        for about, cls in ((Subject.NODE, self._node), *messages):
            paths = dict(_list_paths(self._list_new_fields(cls)))
            places = paths if self._machine.facts is None else self._translate(cls, paths)
            drafts = [
                y
                for f in self._functions
                if f.__code__.co_argcount == len(PARAMETERS[about]) and self._applies_to(f, cls)
                for x in _fill_in(f, places)
                for y in self._fill_in_entry(x)
            ]
            instances = [*fill_patterns(self._patterns, self._list_values(cls), self._machine)]
            if not self._patterns:  # which go into records and collections themselves
                drafts += _list_nested(about, paths, inner, kept * (about is Subject.NODE))
            open_ended = instances if self._patterns else drafts
            self._drafts |= {_name_guess(about, cls, x): x for x in open_ended}
            made += self._define(about, cls, [*drafts, *instances])
        return made

    def weaken(self, failed: Collection[Fact]) -> dict[Fact, Fact | None]:
        """Return the new guesses after some facts have failed. One with an exception comes with the
        claim that it is vacuous. It is also guessed that an inherited message is sent no more."""
        made: dict[Fact, Fact | None] = {}
        for about, cls in dict.fromkeys((x.subject, x.about) for x in failed):
            own = [x for x in failed if x.about is cls]
            drafts = self._keep_new(about, cls, (y for x in own for y in self._list_exceptions(x)))
            vacuous = [*map(state_vacuity, drafts)]
            distinct = {(*x.body,): x for x in vacuous}
            claims = dict(zip(distinct, self._load(about, cls, distinct.values()), strict=True))
            found = self._load(about, cls, drafts)
            made |= {x: claims[(*y.body,)] for x, y in zip(found, vacuous, strict=True)}
        for fact in (x for x in failed if not x.is_guess and is_users(x.function)):
            if text := self._read(fact):
                parts = split_conjunctions(text)
                made |= dict.fromkeys(self._define(fact.subject, fact.about, parts))
        inherited = [x for x in self._subject.messages.values() if not is_users(x)]
        if len(inherited) == len(self._subject.messages) and self.has_patterns:
            return made  # no new message can have taken the place of one
        for cls in inherited:
            never = Draft(["is_never_sent"], ["return False"])
            made |= dict.fromkeys(self._define(Subject.MESSAGE, cls, [never]))
        return made

    def lift(self, fact: Fact) -> list[Fact]:
        """Return a fact about a node or a message as one about the cluster. Its proof can then use
        the code of the other servers, and not only the rules."""
        name, ids = fact.function.__name__, self._machine.ids.__name__
        claim = f"all({name}(h, cluster.nodes[s]) for s in {ids})"
        if fact.subject is Subject.MESSAGE:
            claim = (
                f"all({name}(h, sender, to, m) for sender, to, m in cluster.sent "
                f"if isinstance(m, {fact.about.__name__}))"
            )
        draft = Draft([fact.name, "in_cluster"], [f"return {claim}"])
        return self._define(Subject.CLUSTER, self._cluster, [draft])

    def _is_new(self, cls: type[Any]) -> bool:
        return is_users(cls) or self._machine.facts is not None

    def _applies_to(self, function: Callable[..., Any], cls: type[Any]) -> bool:
        """A fact about a class of placeholders is for what a user has added."""
        declared = [*get_type_hints(function).values()][-2]
        if is_dataclass(declared):
            return issubclass(cls, declared)  # type: ignore[arg-type]  # it is a class
        return self._is_new(cls) or function.__code__.co_argcount == 2

    def _translate(self, cls: type[Any], paths: Mapping[str, Any]) -> dict[str, Any]:
        """Give the fields the machine's types. Each test of a node's role is a flag too."""
        types = {x: k for k, x in self._machine.types.items()}
        made = {k: _replace_types(x, types) for k, x in paths.items()}
        made |= {f"{k}[{i}]": y for k, x in made.items() for i, y in _list_items(x)}
        constants = list_fields_set_to_constants(cls) if cls is self._node else {}
        for name, kind in paths.items() if cls is self._node else ():
            if isinstance(kind, EnumType):
                self._names[kind.__name__] = kind
                made |= {f"{name} == {kind.__name__}.{x}": bool for x in kind.__members__}
            elif kind is not bool and len(values := constants.get(name, ())) > 1:
                made |= {f"{name} == {x!r}": bool for x in values}
        return made

    def _fill_in_entry(self, draft: Draft) -> Iterator[Draft]:
        """Yield a guess about the ``command`` of an entry for each of its fields."""
        if self._machine.facts is None or not draft.body[-1].endswith(".command"):
            yield draft
            return
        *first, last = draft.body
        for name in (x for x in field_hints(self._machine.entry) if x != "term"):
            yield Draft([*draft.parts, name], [*first, last.removesuffix("command") + name])

    def _list_new_fields(self, cls: type[Any]) -> dict[str, Any]:
        if cls is not self._node:
            return {**field_hints(cls)} if self._is_new(cls) else {}
        own = {k for x in cls.__mro__ if is_users(x) for k in vars(x).get("__annotations__", ())}
        return {k: x for k, x in field_hints(cls).items() if k in own}

    def _list_values(self, cls: type[Any]) -> list[Value]:
        if cls is self._node:
            owner, server = Value("node", cls), "node.me"
        else:
            owner, server = Value("m", object), "sender"
        new = (Value(f"{owner.text}.{k}", x, k) for k, x in self._list_new_fields(cls).items())
        return [owner, Value(server, self._machine.ids), *new]

    def _list_exceptions(self, fact: Fact) -> Iterator[Draft]:
        name, cls, parameters = fact.function.__name__, fact.about, PARAMETERS[fact.subject]
        if fact.subject is Subject.CLUSTER or (fact.is_guess and name not in self._drafts):
            return
        new, owner = self._list_new_fields(cls), parameters[-1]
        paths = dict(_list_paths(new))
        self._names |= {x.__name__: x for x in paths.values() if isinstance(x, EnumType)}
        tests = [*list_cases(owner, paths)]
        is_instance = fact.is_guess and self.has_patterns
        call = f"return {name}({', '.join(parameters)})"
        whole = self._drafts[name] if fact.is_guess else Draft([name], [call])
        if is_instance:
            tests += list_sentinels(whole, owner, new)
        if fact.subject is Subject.NODE:
            phases = list_phases(whole, self._machine.phases)
            tests += phases if is_instance else list_limits(paths, field_hints(cls))
        yield from (add_exception(whole, *x) for x in tests)
        if fact.is_guess:
            yield from leave_out_slots(whole, owner, new, of_ranges=False)
        elif text := self._read(fact):
            yield from leave_out_slots(text, owner, field_hints(cls), of_ranges=True)

    def _read(self, fact: Fact) -> Draft | None:
        """Return the text of a written fact, unless a guess cannot have all of its globals."""
        function, tree = fact.function, closure_of(fact.function).tree
        assert isinstance(tree, ast.FunctionDef)
        read = {x.id for y in tree.body for x in ast.walk(y) if isinstance(x, ast.Name)}
        used = {k: x for k, x in function.__globals__.items() if k in read}
        if not all(_can_import(k, x) and self._names.get(k, x) is x for k, x in used.items()):
            return None
        self._names |= used
        pairs = zip((x.arg for x in tree.args.args), PARAMETERS[fact.subject], strict=True)
        code = tree.body[ast.get_docstring(tree) is not None :]
        lines = [line for x in code for line in ast.unparse(x).splitlines()]
        return Draft([tree.name], [*(f"{a} = {b}" for a, b in pairs if a != b), *lines])

    def _keep_new(self, about: Subject, cls: type[Any], drafts: Iterable[Draft]) -> list[Draft]:
        named = {_name_guess(about, cls, x): x for x in drafts}
        return [x for name, x in named.items() if name not in self.texts]

    def _define(self, about: Subject, cls: type[Any], drafts: Iterable[Draft]) -> list[Fact]:
        """Return those of some guesses that are new."""
        return self._load(about, cls, self._keep_new(about, cls, drafts))

    def _load(self, about: Subject, cls: type[Any], drafts: Iterable[Draft]) -> list[Fact]:
        ids, texts = self._machine.ids.__name__, {}
        parties = f"sender: {ids}, to: {ids}, " * (about is Subject.MESSAGE)
        head = f"h: History, {parties}{PARAMETERS[about][-1]}: {cls.__name__}"
        for draft in drafts:
            name, lines = _name_guess(about, cls, draft), "".join(f"    {x}\n" for x in draft.body)
            lines = re.sub(r"\bin Id\b", f"in {ids}", lines)
            texts[name] = f"@fact\ndef {name}({head}) -> bool:\n{lines}"
        self.texts |= texts
        module = load_text("\n\n".join(texts.values()), self._names) if texts else None
        return [Fact(getattr(module, x), about, cls, is_guess=True) for x in texts]


def _can_import(name: str, x: object) -> bool:
    return callable(x) and getattr(x, "__name__", "") == name


def _list_items(kind: Any) -> Iterable[tuple[int, Any]]:
    """Return the positions and types of a tuple of a fixed length."""
    is_fixed = get_origin(kind) is tuple and ... not in get_args(kind)
    return enumerate(get_args(kind) if is_fixed else ())


def _replace_types(kind: Any, types: Mapping[Any, Any]) -> Any:
    """Also make a set or a list immutable, as those of the patterns are."""
    origin, parts = get_origin(kind), tuple(types.get(x, x) for x in get_args(kind))
    if origin in (Union, UnionType):
        return Union[parts]  # noqa: UP007  # they are computed
    if origin is list:
        return GenericAlias(tuple, (*parts, ...))
    if origin in COLLECTIONS:
        return GenericAlias(frozenset if origin is set else origin, parts)
    return types.get(kind, kind)


def _name_guess(about: Subject, cls: type[Any], draft: Draft) -> str:
    return _to_name(*[cls.__name__] * (about is Subject.MESSAGE), *draft.parts)


def _to_name(*parts: str) -> str:
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])|\W+", "_", "_".join(parts)).lower()


def _list_paths(fields: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    """Yield the fields, and those of the records in them, with their types."""
    for name, kind in fields.items():
        yield name, kind
        if isinstance(kind, type) and is_dataclass(kind):
            yield from ((f"{name}.{k}", x) for k, x in field_hints(kind).items())


def _fill_in(pattern: Any, paths: Mapping[str, Any]) -> Iterator[Draft]:
    """Yield each instance of a fact about a class of placeholders."""
    tree = closure_of(pattern).tree
    assert isinstance(tree, ast.FunctionDef)
    owner = tree.args.args[-1].arg
    declared = get_type_hints(pattern)[owner]
    kinds = {} if is_dataclass(declared) else get_type_hints(declared)
    used = [*dict.fromkeys(x.attr for x in _list_reads(tree, owner) if x.attr in kinds)]
    choices = (
        [k for k, x in paths.items() if _fits(x, kinds[name]) and (name != "term" or name in k)]
        for name in used
    )
    distinct = [x for x in product(*choices) if len({*x}) == len(x)]
    for chosen in distinct[:MOST_OF_A_PATTERN]:
        filled, given = copy.deepcopy(tree), dict(zip(used, chosen, strict=True))
        for read in _list_reads(filled, owner):
            read.attr = given.get(read.attr, read.attr)
        absent = [
            f"{owner}.{x} is None"
            for k, x in given.items()
            if paths[x] == optional(kinds[k]) != kinds[k]
        ]
        first = [f"if {' or '.join(absent)}:", "    return True"] if absent else []
        yield Draft([*chosen, tree.name], [*first, *map(ast.unparse, filled.body)])


def _fits(kind: Any, placeholder: Any) -> bool:
    """A field may be optional although its placeholder is not, or the reverse."""
    return placeholder is Any or bool(optional(kind) == optional(placeholder))


def _list_reads(tree: ast.AST, owner: str) -> list[ast.Attribute]:
    reads = (x for x in ast.walk(tree) if isinstance(x, ast.Attribute))
    return [x for x in reads if isinstance(x.value, ast.Name) and x.value.id == owner]


def _list_nested(
    subject: Subject, paths: Mapping[str, Any], known: Sequence[Fact], patterns: Sequence[Any]
) -> Iterator[Draft]:
    """A record that a node keeps, or that a message wraps, may still mean what it did. The
    ``patterns`` relate such a record, ``x``, to the node."""
    owner, parties = (
        ("node", "node.me, node.me") if subject is Subject.NODE else ("m", "sender, to")
    )
    for path, kind in paths.items():
        items = value = f"{owner}.{path}"
        if get_origin(kind) in COLLECTIONS:
            items += ".values()" * (get_origin(kind) is dict)
            kind = [x for x in get_args(kind) if x is not ...][-1]  # noqa: PLW2901  # of an item
        else:
            items = f"({value},)"
        item = [kind, *(x for x in get_args(kind) if x is not NoneType)][-1]
        if not (isinstance(item, type) and is_dataclass(item)):
            continue
        claims: list[tuple[Sequence[str], str]] = [
            ([x.function.__name__], f"{x.function.__name__}(h, {parties}, x)")
            for x in known
            if x.about is item
        ]
        inside = {**dict(_list_paths(field_hints(item)))}
        for pattern in patterns:
            wanted = get_type_hints(pattern)["x"]
            if issubclass(item, wanted) or not is_dataclass(wanted):
                filled = _fill_in(pattern, inside)
                claims += ((k, x[0].removeprefix("return ")) for k, x in filled if len(x) == 1)
        test = " if x is not None" * (NoneType in get_args(kind))
        yield from (
            Draft([path, *names], [f"return all({x} for x in {items}{test})"])
            for names, x in claims
        )
