"""Explain a failure of ``linearizable`` by the calls and their results."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from typing import Any, NamedTuple

from ...spec.lang.mutable_values import freeze_value, thaw_value
from ...spec.lang.node import node_types, operation_types
from .value_formatting import render

__all__ = ["explain_history"]

MOST_PREFIXES = 20_000
"""Beyond this many prefixes of orders, the calls are listed without naming a result."""


class _Reply(NamedTuple):
    call: int
    begun: int  # the number of calls that had begun when it was given
    result: Any


def explain_history(caller: type[Any], states: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    """List the calls of a run, and name the first result that no order of them explains.

    Call it inside the universe. ``caller`` is the node class with ``linearizable_as``.
    """
    calls: dict[int, Any] = {}
    replies: dict[int, _Reply] = {}
    said: dict[int, str] = {}
    for step, state in enumerate(states):
        for call, request in (x for x in state["calls"] if x[0] not in calls):
            calls[call] = request
            said[call] = f"call {call + 1}, {render(request)}, begins in step {step}"
        for reply in (_Reply(*x) for x in state["returns"] if x[0] not in replies):
            replies[reply.call] = reply
            said[reply.call] += f" and returns {render(reply.result)} in step {step}"
    for call in sorted(calls):
        yield said[call] if call in replies else f"{said[call]} and has not returned"
    given = list(replies.values())
    for i, reply in enumerate(given):
        if (possible := _find_possible_results(caller, calls, given[:i], reply)) is None:
            return
        if reply.result not in possible:
            shown = " or ".join(sorted(map(render, possible)))
            yield (
                f"call {reply.call + 1} cannot return {render(reply.result)}: every order that "
                f"respects real time and the earlier results gives {shown}"
            )
            return


def _find_possible_results(
    caller: type[Any], calls: Mapping[int, Any], earlier: Sequence[_Reply], last: _Reply
) -> list[Any] | None:
    """Return the results of a call in all linearizations of the history before its reply."""
    types = operation_types(caller)
    assert types is not None
    (sequential, result_type), request_type = types, node_types(caller).request
    needed = {x.call for x in (*earlier, last)}
    found: list[Any] = []
    work: list[tuple[frozenset[int], Any, Any]] = [(frozenset(), sequential(), None)]
    seen: dict[frozenset[int], list[Any]] = {}
    for done, state, its_result in work:  # the list grows during iteration
        if len(work) > MOST_PREFIXES:
            return None
        if needed <= done:
            if its_result not in found:
                found.append(its_result)
            continue
        for call in (x for x in range(last.begun) if x not in done):
            if any(call >= x.begun and x.call not in done for x in earlier):
                continue
            after = deepcopy(state)
            result = after.apply(thaw_value(calls[call], request_type))
            result = freeze_value(result, result_type)
            if all(x.result == result for x in earlier if x.call == call):
                outcome = after, result if call == last.call else its_result
                if outcome not in (known := seen.setdefault(done | {call}, [])):
                    known.append(outcome)
                    work.append((done | {call}, *outcome))
    return found
