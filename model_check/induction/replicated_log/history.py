"""Copy the templates in ``proofs/replicated_log`` for a cluster, and record its runs."""

from __future__ import annotations

import ast
import inspect
import re
import textwrap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, cached_property
from importlib import import_module
from random import Random
from typing import Any, NamedTuple

from ....spec.lang.nodes.extensions import signature_of
from ....spec.lang.protocol import methods_of
from ....spec.lang.source import show_type, written_hints_of
from ..inference.term_source import format_term
from ..inference.terms import Term, variable
from .formulas import is_instance, own
from .runs import Handler, Run, Step
from .subject import Subject

__all__ = [
    "NODE", "OLD_COMMIT", "PEER", "History", "Meaning", "Member", "Proposal", "template_members",
]  # fmt: skip

TEMPLATES = "ballotproof.proofs.replicated_log"
SEND = "self.sent.add((node, to, message))"
"""Stands for a call of ``super()``, since the prover compares the text, parameters included."""
OLD_MESSAGES = 3
"""A recorded state has the newest messages and this many others. Lemmas speak of one at a time."""

NODE, PEER, OLD_COMMIT = map(variable, ("node", "sender", "old_commit"))
"""What the updates of ghost fields know of a step."""


@dataclass(frozen=True)
class Member:
    """The source of a field or a method, indented for a class."""

    name: str
    text: str
    is_abstract: bool = False
    doc: str = ""

    @cached_property
    def attributes(self) -> set[str]:
        """The names that follow a dot in it: the members and the fields of nodes that it uses."""
        parts = ast.walk(ast.parse(textwrap.dedent(self.text)))
        return {x.attr for x in parts if isinstance(x, ast.Attribute)}


class Proposal(NamedTuple):
    """A ``message`` proposes this ballot, slot and value, for each pass through some clauses."""

    clauses: tuple[Term, ...]
    triple: Term


@dataclass(frozen=True, kw_only=True)
class Meaning:
    """What the fields of a cluster mean.

    ``templates`` are classes of a ``module``, whose placeholders get the ``names``, and whose
    abstract methods return the ``expressions``. ``records`` has the call that updates each ghost
    field after a step of ``node``. ``proposals`` are recorded when a message is sent.
    """

    module: str
    templates: tuple[str, ...]
    names: Mapping[str, str]
    expressions: Mapping[str, Term]
    records: Mapping[str, Term]
    term: Any = int
    position: Any = int
    entry: Any
    is_single: bool = False  # one slot, which no field or message names
    proposals: Sequence[Proposal] = ()


@cache
def template_members(module: str, *templates: str) -> dict[str, Member]:
    """Return the members that a class with these bases would have."""
    home, found = import_module(f"{TEMPLATES}.{module}"), dict[str, Member]()
    for cls in dict.fromkeys(c for x in templates for c in getattr(home, x).__mro__[-2::-1]):
        source = inspect.getsource(cls)
        (tree,), lines = ast.parse(source).body, source.splitlines()
        assert isinstance(tree, ast.ClassDef)
        for x in tree.body:
            if isinstance(x, ast.AnnAssign):
                name = ast.unparse(x.target)
                found[name] = Member(name, lines[x.lineno - 1])
            elif isinstance(x, ast.FunctionDef):
                is_abstract = hasattr(vars(cls)[x.name], "__isabstractmethod__")
                first = x.lineno if is_abstract else x.lineno - len(x.decorator_list)
                text = "\n".join(lines[first - 1 : x.end_lineno])
                found[x.name] = Member(x.name, text, is_abstract, ast.get_docstring(x) or "")
    return found


class History:
    """The ghost fields, predicates and facts of one cluster."""

    def __init__(self, subject: Subject, meaning: Meaning) -> None:
        self.subject, self.meaning = subject, meaning
        self.members: dict[str, Member] = {}
        self.declared: list[str] = []
        self._writers: dict[str, set[Handler]] = {x: set() for x in meaning.records}
        for name, x in template_members(meaning.module, *meaning.templates).items():
            text = self._fill_in(x.text)
            if x.is_abstract:
                body = meaning.expressions[name]
                if body == own(name, *body.parts[1:]):
                    self.declared.append(name)
                    continue
                text = f"{text.removesuffix(' ...')}\n        return {format_term(body)}"
            self.members[name] = Member(name, text, x.is_abstract, x.doc)

    def _fill_in(self, template: str) -> str:
        return re.sub(r"\w+", lambda m: self.meaning.names.get(m[0], m[0]), template)

    def signature_of(self, guess: str) -> str:
        """Return the first line of the method by which a cluster corrects a guess."""
        template = template_members(self.meaning.module, *self.meaning.templates)[guess]
        return self._fill_in(template.text).removesuffix(" ...").strip()

    @property
    def _on_init(self) -> list[str]:
        return ["self.begin_history()", *["self.voted = {}"] * ("voted" in self.meaning.records)]

    @property
    def _on_send(self) -> list[str]:
        lines = []
        for clauses, triple in self.meaning.proposals:
            nested = [
                *(f"{format_term(x)}:" for x in clauses),
                f"self.led.add({format_term(triple)})",
            ]
            lines += ["    " * depth + x for depth, x in enumerate(nested)]
        return lines

    def list_used(self, names: Iterable[str]) -> set[str]:
        """Return these names, and all that the members among them use, directly or not."""
        found = {*names}
        for name in (work := [*found]):  # the list grows during iteration
            if name in self.members:
                work += self.members[name].attributes - found
                found |= self.members[name].attributes
        return found

    @cached_property
    def _recorder(self) -> type[Any]:
        """A plain class with the methods of the cluster and of the history."""
        scope = {**self.subject.scope, "Set": set, "invariant": lambda x: x}
        lines = ["from __future__ import annotations", "class Recorder:"]
        lines += [x.text for x in self.members.values()]
        lines += [_method("on_init(self)", self._on_init)]
        lines += [_method("on_send(self, message)", self._on_send or ["pass"])]
        exec("\n".join(lines), scope)  # generated source only
        cluster = self.subject.view({})
        scope["Recorder"].__getattr__ = lambda self, name: (
            x.__func__.__get__(self) if inspect.ismethod(x := getattr(cluster, name)) else x
        )
        recorder: type[Any] = scope["Recorder"]
        return recorder

    @cached_property
    def _updates(self) -> dict[str, Any]:
        parameters = ["self", NODE.label, PEER.label, OLD_COMMIT.label]
        return {k: self.subject.compile(parameters, x) for k, x in self.meaning.records.items()}

    def replay(self, run: Run) -> Iterator[tuple[Step, Any]]:
        """Yield each step with the state after it, which the next step changes in place. The
        caller must have entered the run's universe."""
        state, sent, rng = self._recorder(), list[Any](), Random(len(run.steps))
        state.nodes = dict(run.initial)
        state.started = dict.fromkeys(run.initial, False)
        state.on_init()
        for step in run.steps:
            before, state.nodes[step.node] = state.nodes[step.node], step.state
            old = [sent[~int(rng.random() ** 3 * len(sent))] for _ in sent[:OLD_MESSAGES]]
            state.sent, state.outputs, state.timers = [*step.sends, *old], step.outputs, step.timers
            sent += step.sends
            state.started[step.node] = True
            led, held = len(state.led), len(state.held)
            for _, _, message in step.sends:
                state.on_send(message)
            has_proposed = len(state.led) > led
            if self.subject.is_own(step) and (step.sends or before != step.state):
                self._record(state, step)
            if has_proposed and len(state.held) > held:  # it would vote without any peer too
                self._writers["led"].add(step.handler)
            yield step, state

    def _record(self, state: Any, step: Step) -> None:
        """Update the ghost fields, and note which handlers need to."""
        for name, update in self._updates.items():
            s, old = step.node, vars(state)[name].copy()
            count = state.commit_of(s) if OLD_COMMIT in self.meaning.records[name].parts else 0
            if not (count and state.is_committed(state.term_of(s), count)):
                update(state, s, step.sender, 0)
            if vars(state)[name] != old:
                self._writers[name].add(step.handler)
                if name == "voted" and state.voted[s, state.term_of(s)] == s:
                    self._writers["led"].add(step.handler)  # one vote may be a quorum

    def copy_of(self, state: Any) -> Any:
        made = self._recorder()
        vars(made).update({k: type(x)(x) for k, x in vars(state).items()})
        return made

    # ------------------------------------------------------------------------ overridden actions
    def overrides(self) -> Iterator[Member]:
        """Yield the actions that keep the history. Only the handlers that have changed a ghost
        field in some replay update it, which keeps the other obligations small."""
        meaning = self.meaning
        yield self._override("init", self._on_init)
        if self._on_send:
            yield Member("send", _method(self._head_of("send"), [SEND, *self._on_send]))
            loops = [f"for to in {x.__name__}:\n    {SEND}" for x in reversed(self.subject.sorts)]
            yield Member("broadcast", _method(self._head_of("broadcast"), [*loops, *self._on_send]))
        for action in methods_of(self.subject.cluster, "action"):
            body, calls = list[str](), list[Term]()
            for ghost, call in meaning.records.items():
                handlers = [x for x in self._handlers_for(ghost) if x.action == action]
                if classes := [x.message for x in handlers if x.message]:
                    is_written = format_term(is_instance(variable("message"), *classes))
                    body += [f"if {is_written}:", f"    {format_term(call)}"]
                elif handlers:
                    body.append(format_term(call.substitute({PEER: NODE})))
                calls += [call] * bool(handlers)
            if body and self.subject.roles[1:]:
                body = [f"if isinstance(node, {self.subject.id}):", *(f"    {x}" for x in body)]
            if body:
                needs_commit = any(OLD_COMMIT in x.parts for x in calls)
                made = self._override(action, body, needs_commit=needs_commit)
                yield Member(action, f"    @action\n{made.text}")

    def _handlers_for(self, ghost: str) -> set[Handler]:
        """A leader holds what it appends, and commits it at once if it is a quorum by itself."""
        return self._writers[ghost].union(() if ghost == "voted" else self._writers["led"])

    def hints_of(self, name: str) -> dict[str, Any]:
        """Return the types of the parameters of a method of the cluster."""
        cluster = self.subject.cluster
        hints = written_hints_of(signature_of(cluster, getattr(cluster, name)))
        return {k: x for k, x in hints.items() if k != "return"}

    def _head_of(self, name: str) -> str:
        parameters = (f"{k}: {show_type(x)}" for k, x in self.hints_of(name).items())
        return f"{name}({', '.join(['self', *parameters])}) -> None"

    def _override(self, name: str, body: Sequence[str], *, needs_commit: bool = False) -> Member:
        call = f"super().{name}({', '.join(self.hints_of(name))})"
        commit = "self.commit_of(node)"
        if self.subject.roles[1:]:
            commit += f" if isinstance(node, {self.subject.id}) else 0"
        first = [f"old_commit = {commit}"] if needs_commit else []
        if name == "receive":  # else the message might share a dict or a list with the node
            first.insert(0, "require(message in self.inbox(node, sender))")
        return Member(name, _method(self._head_of(name), [*first, call, *body]))


def _method(head: str, body: Sequence[str]) -> str:
    return f"    def {head}:\n" + textwrap.indent("\n".join(body), " " * 8)
