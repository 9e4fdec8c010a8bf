"""Find the machine of a node class, its view, and the facts that are written for it."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from enum import Enum, auto
from typing import Any, NamedTuple, get_type_hints

from ....spec.lang.errors import UsageError, shown_path
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import is_cluster, is_node_class, roles_of
from ....spec.lang.nodes.life_cycle import is_users, nested_hints
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import fields_of
from ....spec.lang.source import class_span
from ....spec.lang.stored_types import alternatives
from ....spec.machine.description import MachineDescription
from ....spec.machine.language import Kind, View, declaration_of
from ...discovery.companions import companions_of, load_companion

ANNOTATION_ERRORS = AttributeError, LookupError, NameError, SyntaxError, TypeError


class Subject(Enum):
    """What a fact is about."""

    NODE = auto()
    MESSAGE = auto()
    CLUSTER = auto()


class Fact(NamedTuple):
    """A fact about messages has a copy for each class of them, ``about``. Any other is about the
    one class of nodes, or about the cluster. It ``is_namesake`` of a property or a rule."""

    function: Callable[..., bool]
    subject: Subject
    about: type[Any]
    is_guess: bool = False
    is_namesake: bool = False

    @property
    def name(self) -> str:
        own: str = self.function.__name__ + " (fact)" * self.is_namesake
        return f"{own} of {self.about.__name__}" if self.subject is Subject.MESSAGE else own

    @property
    def place(self) -> str:
        code = self.function.__code__
        return f"{shown_path(code.co_filename)}:{code.co_firstlineno}"


def list_classes(cluster: type[Any], names: set[str]) -> dict[str, type[Any]]:
    """Return the class of each of a cluster's records. Some are known only as a subclass."""
    found = [x for x in nested_hints(*fields_of(cluster).values()) if isinstance(x, type)]
    for cls in found:  # the list grows during iteration
        if cls.__name__ in names:
            subclasses: list[type[Any]] = cls.__subclasses__()
            found += [x for x in reversed(subclasses) if x not in found]
    return {x.__name__: x for x in reversed(found) if x.__name__ in names}


def find_machine(cluster: type[Any], beside: Iterable[object] = ()) -> MachineDescription | None:
    """Return the machine that a base of the one node class declares, or else that of a view which
    the user has written in its files or ``beside`` them. **Errors** SpecError; UsageError."""
    if len(roles := roles_of(cluster)) != 1:
        return None
    (node,) = roles
    for cls in node.__mro__:
        if (reference := companions_of(cls).machine) is not None:
            found: MachineDescription = load_companion(cls, reference)
            return found if found.ids is node_types(node).id else None  # a copy has its own
    members = [*list_members(node, cluster), *beside]
    views = (x for x in members if isinstance(x, type) and issubclass(x, View) and is_users(x))
    own: list[Any] = [x for x in views if hasattr(x, "describe_machine") and _fits(x, node)]
    return own[-1].describe_machine(node) if own else None


def list_members(*classes: type[Any]) -> Iterator[object]:
    """Yield what the files of facts of these classes and their bases define or import, and then
    what the user's own files do. A subclass comes after its base. **Errors** SpecError."""
    bases = [x for cls in classes for x in reversed(cls.__mro__)]
    declared = {x: cls for cls in bases if (x := companions_of(cls).facts)}
    modules = [load_companion(cls, x) for x, cls in declared.items()]
    modules += (sys.modules.get(x.__module__) for x in bases if is_users(x))
    for module in dict.fromkeys(filter(None, modules)):
        yield from [*vars(module).values()]


def list_members_beside(proof: Proof) -> Iterator[object]:
    """Yield what the file that declares a proof defines or imports."""
    file = proof.span and proof.span.file
    for module in [*sys.modules.values()]:
        if (names := getattr(module, "__dict__", {})).get("__file__") == file and "PROOFS" in names:
            yield from [*names.values()]


def choose_view(default: type[View], members: list[object], node: type[Any]) -> type[View]:
    """Return the last subclass of the default view whose field ``node`` fits, or that view.

    **Errors** UsageError if that field is not annotated with a class.
    """
    views = (x for x in members if isinstance(x, type) and issubclass(x, default))
    fitting = (x for x in views if "describe_machine" not in vars(x) and _fits(x, node))
    return [default, *(x for x in fitting if x is not default)][-1]


def _fits(view: type[View], cls: type[Any]) -> bool:
    try:
        annotation = get_type_hints(view)["node"]
        return annotation is Any or issubclass(cls, annotation)
    except ANNOTATION_ERRORS as error:
        raise UsageError(
            f"{class_span(view)}: the annotations of the view {view.__name__} cannot be read: "
            f"{error}; write `node: MyRaft`"
        ) from None


def select_facts(
    members: list[object], node: type[Any], cluster: type[Any], sent: Mapping[str, type[Any]]
) -> list[Fact]:
    """Return the facts that apply. A later one replaces an earlier one of its name.

    **Errors** UsageError if the annotations of one do not say what it is about.
    """
    found: dict[str, Fact] = {}
    methods = (x for c in members if isinstance(c, type) and is_users(c) for x in vars(c).values())
    for method in _list_facts(methods):
        raise UsageError(
            f"{Fact(method, Subject.NODE, node).place}: the fact {method.__name__} is a method; "
            f"move it out of the class, with the parameters `(h: History, node: {node.__name__})`"
        )
    for function in _list_facts(members):
        subject, classes = _read_subject(function)
        own = {Subject.NODE: [node], Subject.CLUSTER: [cluster]}.get(subject, sent.values())
        facts = (Fact(function, subject, x) for x in own if issubclass(x, classes))
        found |= {x.name: x for x in facts}
    return [*found.values()]


def _list_facts(members: Iterable[object]) -> Iterator[Callable[..., Any]]:
    return (x.body for x in map(declaration_of, members) if x and x.kind is Kind.FACT)


def _read_subject(function: Callable[..., Any]) -> tuple[Subject, tuple[type[Any], ...]]:
    code = function.__code__
    names = code.co_varnames[: code.co_argcount]
    try:
        classes = tuple(alternatives(get_type_hints(function)[names[-1]]))
    except ANNOTATION_ERRORS:
        classes = ()
    if classes and all(isinstance(x, type) for x in classes):
        if len(names) == 2 and all(map(is_node_class, classes)):
            return Subject.NODE, classes
        if len(names) == 2 and all(map(is_cluster, classes)):
            return Subject.CLUSTER, classes
        if len(names) == 4:
            return Subject.MESSAGE, classes
    raise UsageError(
        f"{shown_path(code.co_filename)}:{code.co_firstlineno}: the parameters of the fact "
        f"{function.__name__} do not say what it is about; write `(h: History, node: MyRaft)` or "
        "`(h: History, sender: Id, to: Id, m: MyMessage)`"
    )
