"""Print a run of node code as a paper would: rounds, each with a table of the nodes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import IntEnum
from itertools import groupby
from typing import Any

from ...spec.lang.values import Map, Set
from .ansi_colours import Colouriser
from .node_run import NodeRun, Round
from .node_steps import HANDLERS, format_cluster_element
from .node_values import declared_type, format_fields, format_value
from .phrases import join_names
from .state_diff import differences
from .terminal import wrap_words as wrap
from .value_formatting import is_record, record_fields, render, sort_values

__all__ = ["CAUSE_MARK", "MOST_LINES", "Focus", "RoundPanels", "join_names", "wrap"]

GAP = 2
"""The spaces between two columns."""
LEAST_FOLDED = 4
"""The number of repeated steps in a row from which they are printed as one line."""
MOST_OMISSIONS = 8
"""The limit on omitted fields that a report lists by name. It keeps the list to two lines."""
COLLECTIONS = (set, frozenset, dict, Map, Set)
WITHOUT_DETAIL = ("tick", "lose", "duplicate")
"""The line of such a step says all that it changes."""
MOST_LINES = 80
"""With its verdict and cause, a run of this length fills two screens."""
CAUSE_MARK = "  <- the cause"


class Focus(IntEnum):
    """How much of a run is shown. Each level is for a run that the one before it makes too long."""

    EVERYTHING = 0
    CHANGED_NODES = 1
    """A table before the last has only the nodes that have changed."""
    LAST_TABLE = 2
    """There is one table, with the fields that the property or a marked method reads."""
    KEY_STEPS = 3
    """A step is shown if it is marked, has a result, is a request or a fault, or changes such a
    field."""
    RESULTS = 4
    """The first and the last of those steps, and the cause."""


class RoundPanels:
    """Lays out a run. ``own_fields`` are the fields of the cluster whose changes are shown, and
    ``cause`` is the step that has done the harm."""

    def __init__(
        self,
        run: NodeRun,
        paint: Colouriser,
        width: int,
        own_fields: Sequence[str] = (),
        focus: Focus = Focus.EVERYTHING,
        cause: int | None = None,
    ) -> None:
        self._focus, self._cause = focus, cause
        self._run, self._paint, self._width, self._own_fields = run, paint, width, own_fields
        self._steps = run.behaviour.steps
        self._digits = len(str(len(self._steps)))
        self._indent = " " * (self._digits + 4)
        self._ends = [x.last for x in run.rounds] or [0]
        self._ends = self._ends[-1:] if focus >= Focus.LAST_TABLE else self._ends
        self._skipped = self._choose_skipped_steps() if focus >= Focus.KEY_STEPS else set[int]()
        self._hidden: list[str] = []
        self._tables = [(x, y) for x in run.list_roles() for y in self._choose_columns(x)]

    def format_rounds(self) -> list[str]:
        behaviour, lines = self._run.behaviour, list[str]()
        for number, each in enumerate(self._run.rounds, start=1):
            repeats = behaviour.loop is not None and each.first > behaviour.loop
            title = f"round {number}{', which repeats for ever' * repeats}: {each.describe()}"
            if shown := [*self._format_round(each)]:
                lines += [self._paint("action", title), *shown]
        if not self._steps:
            lines += self._format_tables(0)
        if behaviour.loop is not None:
            lines.append(self._indent + self._paint("action", behaviour.for_ever()))
        return lines

    def is_short_enough(self) -> bool:
        most = MOST_LINES // 2 if self._focus is Focus.EVERYTHING else MOST_LINES
        return self._focus is max(Focus) or len(self.format_rounds()) <= most

    def list_omissions(self) -> list[str]:
        """Name what the rounds leave out, other than fields that never change."""
        starts = sum(map(self._is_idle_start, range(1, len(self._steps) + 1)))
        lost = self._run.count_undelivered()
        said = [f"the start of {starts} node{'s' * (starts > 1)}"] if starts else []
        if self._skipped:
            said.append(f"{len(self._skipped)} other steps")
        if self._focus is not Focus.EVERYTHING:
            said.append(
                "unchanged nodes" if self._focus is Focus.CHANGED_NODES else "earlier tables"
            )
        if lost:
            said.append(f"{lost} undelivered message{'s' * (lost > 1)}")
        hidden = list(dict.fromkeys(self._hidden))
        if len(hidden) > MOST_OMISSIONS:
            hidden[MOST_OMISSIONS - 1 :] = [f"{len(hidden) - MOST_OMISSIONS + 1} other fields"]
        return said + hidden

    def format_waiting(self) -> Iterator[str]:
        """Say what each node waits for in the last state."""
        timers = sort_values(self._run.states[-1].get("timers", ()))
        for me in self._run.nodes[-1]:
            if own := [format_value(x) for owner, x in timers if owner == me]:
                yield f"{render(me)} waits for a message, or for the timer {' or '.join(own)}"
            else:
                yield f"{render(me)} waits for a message, and has no timer"

    # ----------------------------------------------------------------------------------- steps
    def _choose_skipped_steps(self) -> set[int]:
        run, numbers = self._run, range(1, len(self._steps) + 1)

        def is_key(number: int) -> bool:
            cells = ((me, *x) for me, each in run.cells[number].items() for x in each.items())
            changed = {x for me, x, cell in cells if cell.text != run.text_of(number - 1, me, x)}
            return (
                self._steps[number - 1].action not in ("receive", "timeout", "start", "tick")
                or bool(run.departures[number] or changed & run.read)
                or any(run.list_results(number))
            )

        kept = [x for x in numbers if is_key(x)]
        if self._focus is Focus.RESULTS:  # a step may take three lines, and a title
            kept[MOST_LINES // 16 : -MOST_LINES // 8] = []
        return {x for x in numbers[:-1] if not self._is_idle_start(x)} - {*kept, self._cause}

    def _format_round(self, each: Round) -> Iterator[str]:
        numbers = (x for x in range(each.first, each.last + 1) if x not in self._skipped)
        for is_repeat, group in groupby(numbers, lambda x: self._is_idle_repeat(x, each.first)):
            steps = list(group)
            if is_repeat and len(steps) >= LEAST_FOLDED:
                said = f"steps {steps[0]} to {steps[-1]} repeat earlier ones, and change no field"
                yield self._indent + self._paint("dim", said)
                continue
            for number in (x for x in steps if not self._is_idle_start(x)):
                yield from self._format_step(number)
        if each.last in self._ends:
            yield from self._format_tables(each.last)

    def _is_idle_repeat(self, number: int, first: int) -> bool:
        """Whether a step is like one since step ``first``, and without effect, as a heartbeat."""
        run, step = self._run, self._steps[number - 1]
        if step.action not in ("receive", "timeout") or number == len(self._steps):
            return False
        earlier = self._steps[first - 1 : number - 1]
        is_repeat = any((x.action, x.arguments) == (step.action, step.arguments) for x in earlier)
        return is_repeat and not run.describe_arrival(number) and self._has_no_effect(number)

    def _has_no_effect(self, number: int) -> bool:
        run = self._run
        if run.departures[number] or self._steps[number - 1].printed:
            return False
        return not (any(self._list_node_changes(number)) or any(run.list_results(number)))

    def _is_idle_start(self, number: int) -> bool:
        """Whether a step only starts a node's timers, in a model that has no time."""
        run, step = self._run, self._steps[number - 1]
        if step.action != "start" or number == len(self._steps) or "waits" in step.state:
            return False
        return not run.sent[number] and self._has_no_effect(number)

    def _format_step(self, number: int) -> Iterator[str]:
        run, paint, step = self._run, self._paint, self._steps[number - 1]
        first, below = f"  {number:>{self._digits}}  ", self._indent + "  "
        arrival = run.describe_arrival(number)
        mark = f"  [{arrival}]" if arrival else ""
        call = self._format_call(number, is_short=False)
        if len(first + call + mark) > self._width and not run.departures[number]:
            call = self._format_call(number, is_short=True)
        *lines, last = wrap(call, first, below + "  ", self._width)
        if len(last + mark) > self._width:
            lines, last = [*lines, last], self._indent
        yield from (*lines, last + paint("open", mark))
        yield from (f"{below}| {x}" for x in step.printed)
        for departure in run.departures[number]:
            is_chosen = number == self._cause and sum(map(bool, run.departures)) > 1
            text = departure.text + CAUSE_MARK * (
                is_chosen and departure is run.departures[number][0]
            )
            marked = wrap(text, self._indent + "* ", below, self._width)
            yield from (paint("bad", x) for x in marked)
        for change in self._list_changes(number):
            yield from wrap(change, below, below + "  ", self._width)
        for result in run.list_results(number):
            said = wrap(run.format_result(*result), below, below + "  ", self._width)
            yield from (paint("added", x) for x in said)

    def _format_call(self, number: int, *, is_short: bool) -> str:
        """The short form lacks the fields that are 0, None or empty in all such messages."""
        step, me = self._steps[number - 1], self._run.node_of(number)
        kind = {"receive": "message", "request": "request"}.get(step.action, "")
        if me is None or kind not in step.arguments:
            return step.call()
        value, hint = step.arguments[kind], declared_type(self._run.nodes[0][me], kind)
        text = format_value(value, hint, named=True)
        if is_short and is_record(value):
            like = [y for x in self._steps if type(y := x.arguments.get(kind)) is type(value)]
            used = {name for x in like for name, y in record_fields(x) if y not in (0, None, ())}
            fields = format_fields(value, hint)
            if fields.keys() - used:
                kept = [f"{name}={x}" for name, x in fields.items() if name in used]
                text = f"{type(value).__name__}({', '.join([*kept, '...'])})"
        sender = render(step.arguments["sender"]) if "sender" in step.arguments else "client"
        drawn = f", draw {step.arguments['draw']}" if "draw" in step.arguments else ""
        return f"{sender} -> {render(me)}: {text}{drawn}"

    def _list_changes(self, number: int) -> Iterator[str]:
        """Yield what a table would not explain: the losses of a restart or a log, the effects of
        an action that is no handler, and changes of the cluster's own fields."""
        action, (before, after) = self._steps[number - 1].action, self._run.states[number - 1 :][:2]
        is_own = action not in (*HANDLERS, *WITHOUT_DETAIL)
        if is_own or action == "restart":
            changes = list(self._list_node_changes(number))
            if not is_own and len("; ".join(changes)) > self._width - len(self._indent) - GAP:
                changes = [self._abridge_reset(x) for x in changes]
            if changes:
                yield "; ".join(changes)
        else:
            for me, name in self._run.list_overwritten_logs(number):
                old, new = (self._run.text_of(x, me, name) for x in (number - 1, number))
                yield f"{render(me)} overwrites {name}: {old} -> {new}"
        names = [x for x in self._own_fields if x in after and (is_own or x in self._run.read)]
        yield from differences(before, {x: after[x] for x in names})
        if is_own:
            for x in sort_values(set(before["sent"]) - set(after["sent"])):
                yield f"removes {format_cluster_element('sent', x)}"

    def _abridge_reset(self, change: str) -> str:
        """A restart may empty long tallies. Unless a property reads one, its name is enough."""
        name, _, values = change.partition(": ")
        is_emptied = values.startswith("{") and values.endswith((" -> {}", " -> set()"))
        return f"{name} is emptied" if is_emptied and name not in self._run.read else change

    def _list_node_changes(self, number: int) -> Iterator[str]:
        run = self._run
        for me, cells in run.cells[number].items():
            owner = "" if me == run.node_of(number) else f"{render(me)}."
            for name, cell in cells.items():
                if (old := run.text_of(number - 1, me, name)) != cell.text:
                    was_object = any(x.startswith(f"{name}.") for x in run.cells[number - 1][me])
                    old = old or ("an object" if was_object else "None")
                    yield f"{owner}{name}: {old} -> {cell.text}"

    # ---------------------------------------------------------------------------------- tables
    def _measure(self, role: list[Any], name: str) -> int:
        texts = (self._run.text_of(x, me, name) for x in self._ends for me in role)
        return GAP + max(len(name), *map(len, texts))

    def _choose_columns(self, role: list[Any]) -> list[list[str]]:
        """Return the columns of each table of a role. Essential fields that do not fit go into a
        further table. Others are shown if there is room, and a collection among them only if no
        step of a variant points at the cause."""
        run = self._run
        changing = [
            name
            for name in run.list_changing_fields(role)
            if any(run.text_of(x, me, name) for x in self._ends for me in role)
        ]
        if not self._steps:
            changing = [x for x in run.cells[0][role[0]] if x in run.read]
        changing.sort(key=lambda x: run.is_log(role, x))
        room = self._width - len(self._indent) - max(len(render(x)) for x in role) - GAP
        tables: list[list[str]] = [[]]

        def fits(name: str) -> bool:
            return sum(self._measure(role, x) for x in (*tables[-1], name)) <= room

        essential = [x for x in changing if run.is_essential(role, x)]
        if self._focus >= Focus.LAST_TABLE:
            essential = [x for x in essential if x in run.read or run.is_log(role, x)] or essential
        for name in essential:
            if tables[-1] and not fits(name):
                tables.append([])
            tables[-1].append(name)
        collections = [
            name
            for name in changing
            if any(isinstance(x, COLLECTIONS) for x in run.list_values(role, name))
        ]
        others = [x for x in changing if x not in essential]
        for name in sorted(others, key=lambda x: x in collections):
            texts = {run.text_of(x, me, name) for x in (0, *self._ends) for me in role}
            is_wanted = self._focus < Focus.LAST_TABLE and len(texts) > 1
            if is_wanted and fits(name) and not (name in collections and any(run.departures)):
                tables[-1].append(name)
            else:
                self._hidden.append(name)
        return [sorted(x, key=changing.index) for x in tables if x]

    def _format_tables(self, number: int) -> Iterator[str]:
        margin = f"{self._indent}| "
        for role, names in self._tables:
            widths = [max(len(render(x)) for x in role) + GAP]
            widths += [self._measure(role, x) for x in names]
            rows = [[render(x), *(self._run.text_of(number, x, y) for y in names)] for x in role]
            earlier = [x for x in self._ends if x < number]
            is_partial = self._focus is not Focus.EVERYTHING and number != self._ends[-1]
            if is_partial:
                before = max(earlier, default=0)
                old = [[render(x), *(self._run.text_of(before, x, y) for y in names)] for x in role]
                rows = [x for x in rows if x not in old]
            has_head = rows and not (is_partial and earlier and len(self._tables) == 1)
            for row in (["", *names], *rows) if has_head else rows:
                line = "".join(map(str.ljust, row, widths)).rstrip()
                yield from wrap(line, margin, margin + " " * widths[0], self._width)
