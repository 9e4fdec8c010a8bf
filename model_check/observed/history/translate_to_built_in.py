"""Give a user-defined object the pruning and heuristics of the built-in object that it resembles.

The operations are translated to those of a register or a queue, by their shape and not by their
names. The translation is only a guess, so an order that is found for it counts only after the
user's specification has accepted it. If there is none, the plain search decides.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Hashable, Sequence
from dataclasses import replace

from .objects import QUEUE, REGISTER, SharedObject
from .operation import Operation
from .search import LinearizationSearch
from .values import Value, equality_key

__all__ = ["SearchViaBuiltInObject"]


class SearchViaBuiltInObject:
    """A resumable search for an order of ``ops`` through their translation."""

    def __init__(self, ops: Sequence[Operation], shared: SharedObject) -> None:
        self.shared, self.original = shared, {op.called: op for op in ops}
        translation = _translate_operations(ops, shared)
        self.search = None if translation is None else LinearizationSearch(*translation)

    def run(self, most: int, spend: Callable[[], None]) -> list[Operation] | None:
        """Search for ``most`` more steps, and return a valid order if one was found."""
        search = self.search
        found = None if search is None else search.run(most, spend)
        if search is None or found is None:
            return None
        self.search = None
        if not found:
            return None
        order, state = (
            [self.original[search.ops[i].called] for i in search.order],
            self.shared.initial,
        )
        for op in order:
            if (state := self.shared.step(state, op)) is None:
                return None
        return order


def _translate_operations(
    ops: Sequence[Operation], shared: SharedObject
) -> tuple[list[Operation], SharedObject] | None:
    """Translate every operation, keeping its call and response; or return None."""
    by_name: defaultdict[str, list[Operation]] = defaultdict(list)
    for op in ops:
        by_name[op.name].append(op)
    names: dict[str, str] = {}
    for name, some in by_name.items():
        done = [op for op in some if not op.pending]
        if all(op.argument is None for op in some):
            names[name] = "read" if all(map(shared.passive, done)) else "dequeue"
        elif all(isinstance(op.argument, tuple) and len(op.argument) == 2 for op in some):
            if done and all(isinstance(op.result, bool) for op in done):
                names[name] = "cas"
    if "dequeue" in names.values():
        if set(names.values()) != {"dequeue"}:
            return None
        return [
            _to_built_in_operation(op, names.get(op.name, "enqueue"), lambda x: x) for op in ops
        ], QUEUE
    results = [op.result for op in ops if names.get(op.name) == "read" and not op.pending]
    updates = {name: some for name, some in by_name.items() if name not in names}
    written = {equality_key(op.argument) for some in updates.values() for op in some}
    written |= {
        equality_key(op.argument[1])
        for op in ops
        if names.get(op.name) == "cas" and isinstance(op.argument, tuple)
    }
    unwritten = [x for x in results if equality_key(x) not in written]
    built = [x for x in unwritten if isinstance(x, str | tuple) and x]
    for name, some in updates.items():
        names[name] = (
            "append"
            if any(_is_argument_suffix_of_a_result(op.argument, built) for op in some)
            else "write"
        )
    if "append" not in names.values():
        register = replace(REGISTER, initial=(unwritten[0] if unwritten else None,))
        return [_to_built_in_operation(op, names[op.name], lambda x: x) for op in ops], register
    if "cas" in names.values():
        return None
    numbers: dict[Hashable, int] = {}
    lists = isinstance(built[0], tuple)

    def spell(value: Value) -> Value:
        """Write a list as a string, with a word for each element."""
        if lists and isinstance(value, tuple):
            return "".join(f"<{numbers.setdefault(equality_key(x), len(numbers))}>" for x in value)
        return "" if value is None else str(value)

    translated = [
        _to_built_in_operation(op, "append", lambda x: spell((x,)))
        if lists and names[op.name] == "append"
        else _to_built_in_operation(op, names[op.name], spell)
        for op in ops
    ]
    return translated, replace(REGISTER, initial=("",))


def _is_argument_suffix_of_a_result(
    argument: Value, results: Sequence[str | tuple[Value, ...]]
) -> bool:
    """Return whether a result ends with this argument, after something else."""
    return any(
        x[-1] == argument
        if isinstance(x, tuple)
        else isinstance(argument, str) and argument != "" and x.endswith(argument)
        for x in results
    )


def _to_built_in_operation(
    op: Operation, name: str, convert: Callable[[Value], Value]
) -> Operation:
    if name in ("read", "dequeue"):
        return replace(op, name=name, result=None if op.pending else convert(op.result))
    return replace(
        op, name=name, argument=convert(op.argument), result=op.result if name == "cas" else None
    )
