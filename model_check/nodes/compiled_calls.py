"""Fill the tables of translated code from its compiled handlers.

Native code is trusted only to repeat what Python has done. A call is made in Python too if it is
the first to take its path through the handler, or the first to produce one of its values. The two
must then agree, and that is also how the tables learn the number of a word. Errors, starts and
handlers that draw are left to Python.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import cache, partial
from typing import NamedTuple

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.model import Model
from ...spec.lang.values import Universe
from ..native.step.compiled_node import Answer, CompiledNode, Converter, compile_handlers
from .determinism import OrderChecks
from .effects import Call, Effects, Fields, Input, NativeCodeDisagrees
from .handlers import EMPTY, NO_EFFECT
from .local_graph import LocalGraph

__all__ = ["CompiledCalls", "use_compiled_handlers"]

REPEAT_EVERY = 127
"""One in this many of the other calls is repeated in Python as well."""
CALLS_BEFORE_COMPILING = 5_000
"""Python makes about this many calls in the time that it takes to compile a variant of Raft."""


def use_compiled_handlers(
    graph: LocalGraph, model: Model, universe: Universe, compiled: Model | None = None
) -> None:
    """Let native code make the calls of these tables, unless each has to try several orders of a
    set. ``compiled`` is a model with the same node classes whose program has been compiled already.
    With one, the search is taken to be brief, and native code pays from the first call on."""
    checks = graph.checks
    if not checks.is_translated or (
        type(checks) is OrderChecks and checks.has_place_in(graph.classes)
    ):
        return
    handlers, first = graph.handlers, CALLS_BEFORE_COMPILING if compiled is None else 0

    def compile_when_it_pays(fields: Fields, given: Input, call: Call) -> list[Effects]:
        if handlers.calls <= first:
            return call()
        handlers.compiled = None
        with suppress(SpecError, Unsupported):
            program = compile_handlers(compiled or model)
            node = CompiledNode(program, model, universe, is_brief=compiled is not None)
            handlers.compiled = CompiledCalls(graph, node)
        return call() if handlers.compiled is None else handlers.compiled(fields, given, call)

    handlers.compiled = compile_when_it_pays


class _Words(dict[int, int]):
    """The word of each value of one type, by its number. ``numbers`` is the inverse."""

    def __init__(self, converter: Converter, copy: Callable[[int], object]) -> None:
        super().__init__()
        self._converter, self._copy = converter, copy
        self.numbers: dict[int, int] = {}

    def __missing__(self, number: int) -> int:
        word = self[number] = self._converter.encode(self._copy(number))
        self.numbers.setdefault(word, number)
        return word


class _Column(NamedTuple):
    """A field of a role: its slot in a local state, and its values."""

    slot: int
    words: _Words


class CompiledCalls:
    """The calls of one instance. ``used`` counts those that Python has not made."""

    def __init__(self, graph: LocalGraph, node: CompiledNode) -> None:
        self._graph, self.node, self.used = graph, node, 0
        self._words_of = words_of = cache(partial(_Words, copy=graph.values.copy))
        self._messages, self._timers = words_of(node.message), words_of(node.timer)
        self._outputs, self._replies = words_of(node.output), words_of(node.reply)
        self._places = {graph.values.number(me): i for i, me in enumerate(graph.ids)}
        self._columns = [
            [_Column(graph.nodes.names.index(name), words_of(x)) for name, x in fields.items()]
            for fields in node.fields
        ]
        self._events: dict[Input, int] = {}
        self._compared_paths = set[tuple[str, int]]()
        self._translated: dict[tuple[int, int], tuple[list[Effects], list[int]]] = {}

    def __call__(self, fields: Fields, given: Input, in_python: Call) -> list[Effects]:
        """Return the effects of a call, and list the slots that it depends on in ``nodes.reads``.

        **Errors** NativeCodeDisagrees.
        """
        place = self._places[fields[0]]
        if (answer := self._ask(place, fields, given)) is None:
            return in_python()
        is_repeated = not self._graph.handlers.calls % REPEAT_EVERY
        if is_repeated or (known := self._translate_if_trusted(place, given, answer)) is None:
            return self._compare(fields, given, answer, in_python())
        self.used += 1
        self._graph.nodes.reads += known[1]
        return known[0]

    def find_trusted_answer(
        self, fields: Fields, given: Input
    ) -> tuple[int, list[Effects], list[int]] | None:
        """Return the word of a call's answer, its effects and the slots that it reads; None if
        Python has to make the call."""
        place = self._places[fields[0]]
        if (answer := self._ask(place, fields, given)) is None:
            return None
        known = self._translate_if_trusted(place, given, answer)
        return known and (answer.word, *known)

    def repeat_in_python(self, fields: Fields, given: Input) -> None:
        """**Errors** NativeCodeDisagrees."""
        if (answer := self._ask(self._places[fields[0]], fields, given)) is not None:
            self._compare(fields, given, answer, self._graph.handlers.call_in_python(fields, given))

    def _compare(
        self, fields: Fields, given: Input, answer: Answer, found: list[Effects]
    ) -> list[Effects]:
        with suppress(Unsupported):  # a value has no word, so native code should not have answered
            if self._agree(self._places[fields[0]], fields, answer, found) or self.node.is_full:
                self._compared_paths.add((given.handler, answer.path))
                return found
        raise NativeCodeDisagrees

    def list_slots(self, place: int) -> list[int]:
        """Return the slot of each of a node's fields, in the order of compiled code."""
        return [x.slot for x in self._columns[place]]

    def encode(self, fields: Fields, given: Input) -> tuple[list[int], int] | None:
        """Return the words of a node's fields and its input; None if the call is not compiled."""
        node, (handler, sender, value) = self.node, given
        if handler not in node.inputs:
            return None
        try:
            if (event := self._events.get(given)) is None:
                word = self._words_of(node.inputs[handler])[value]
                event = self._events[given] = node.make_event(handler, max(sender, 0), word)
            columns = self._columns[self._places[fields[0]]]
            return [words[fields[slot]] for slot, words in columns], event
        except Unsupported:
            return None

    def _ask(self, place: int, fields: Fields, given: Input) -> Answer | None:
        words = self.encode(fields, given)
        return words and self.node.call(place, *words)

    def _translate_if_trusted(
        self, place: int, given: Input, answer: Answer
    ) -> tuple[list[Effects], list[int]] | None:
        if (given.handler, answer.path) not in self._compared_paths:
            return None
        if (known := self._translated.get((place, answer.word))) is None:
            if (found := self._translate(place, answer)) is not None:
                known = found, self._list_reads(place, answer)
                self._translated[place, answer.word] = known
        return known

    def _list_reads(self, place: int, answer: Answer) -> list[int]:
        """A message names its sender, so it depends on ``me``."""
        columns = self._columns[place]
        return [columns[x].slot for x in answer.reads] + [0] * bool(answer.sends)

    def _translate(self, place: int, answer: Answer) -> list[Effects] | None:
        """Return an answer with numbers for its words; None if one of them is new."""
        if not answer.is_taken:
            return []
        columns, timers = self._columns[place], dict(answer.timers)
        try:
            writes = [(columns[i].slot, columns[i].words.numbers[x]) for i, x in answer.writes]
            sends = [(place, to, self._messages.numbers[x]) for to, x in answer.sends]
            delays = [(self._timers.numbers[x], ms) for x, ms in timers.items()]
            outputs = [self._outputs.numbers[x] for x in answer.outputs]
            reply = self._replies.numbers[answer.replies[0]] if answer.replies else -1
        except KeyError:
            return None
        if not (writes or sends or delays or outputs or answer.replies):
            return NO_EFFECT
        share = self._graph.handlers.share
        started = [(x, ms) for x, ms in delays if ms is not None and self._graph.timing]
        return [
            Effects(
                tuple(sorted(writes)),
                share(frozenset([(x, ms is not None) for x, ms in delays])) if delays else EMPTY,
                frozenset(outputs) if outputs else EMPTY,
                share(frozenset(sends)) if sends else EMPTY,
                None,
                reply,
                frozenset(started) if started else EMPTY,
            )
        ]

    def _agree(self, place: int, fields: Fields, answer: Answer, found: list[Effects]) -> bool:
        """Compare by words, since two objects such as a list and a tuple may have the same one."""
        if len(found) != answer.is_taken:
            return False
        if not found:
            return True
        (effects,), columns = found, self._columns[place]
        after, ours = dict(effects.writes), dict(answer.writes)
        timers = dict(answer.timers)
        started = {(x, ms) for x, ms in timers.items() if ms is not None and self._graph.timing}
        return (
            effects.error is None
            and all(
                words[after.get(slot, fields[slot])] == ours.get(i, words[fields[slot]])
                for i, (slot, words) in enumerate(columns)
            )
            and {(to, self._messages[x]) for _, to, x in effects.sends} == {*answer.sends}
            and {self._timers[x]: is_set for x, is_set in effects.timers}
            == {x: ms is not None for x, ms in timers.items()}
            and {(self._timers[x], ms) for x, ms in effects.delays} == started
            and {self._outputs[x] for x in effects.outputs} == {*answer.outputs}
            and tuple(self._replies[x] for x in [effects.reply] if x >= 0) == answer.replies
        )
