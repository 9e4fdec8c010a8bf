"""Check a history against a consistency model that is weaker than linearizability.

The models are those of :mod:`ballotproof.spec.consistency`. A linearizable history needs no further
work. Otherwise, if each value is written to a key only once, each read identifies its write, and
all models but sequential consistency take polynomial time (:mod:`.client_views`). If values repeat,
each choice of writes is tried, within the budget.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import product
from math import inf

from ....spec.consistency.eventual import disagreements, final_reads
from ....spec.consistency.history import Access, invented
from ....spec.consistency.sessions import missed_writes
from ....spec.lang.errors import UsageError
from .client_views import ConsistencyOrderingRules, find_client_without_valid_order
from .linearize import Budget, BudgetExhausted, Linearizable, linearize
from .objects import REGISTER, SharedObject
from .operation import History, Operation
from .sequential_consistency import InterleavingSearch
from .values import equality_key, format_value, values_equal

__all__ = ["WEAK_MODELS", "ConsistencyVerdict", "check_consistency"]

RULES = {
    "causal": ConsistencyOrderingRules(
        read_write=True, write_write=True, write_read=True, causes=True
    ),
    "pram": ConsistencyOrderingRules(read_write=True, write_write=True, write_read=True),
    "monotonic-reads": ConsistencyOrderingRules(),
    "monotonic-writes": ConsistencyOrderingRules(write_write=True),
    "writes-follow-reads": ConsistencyOrderingRules(read_write=True, causes=True),
}

WEAK_MODELS = ("sequential", *RULES, "read-your-writes", "eventual")

MOST_SHOWN = 40


@dataclass(frozen=True, slots=True)
class ConsistencyVerdict:
    """Whether the model allows the history (None if undecided), why, and the operations
    involved."""

    allowed: bool | None
    reason: str
    operations: tuple[Operation, ...] = ()

    def report_lines(self, model: str) -> list[str]:
        word = {True: "holds", False: "is violated", None: "is undecided"}[self.allowed]
        found = [f"  {model} consistency {word}: {self.reason}"]
        found += [
            f"  {op.called:>6}  client {format_value(op.client)}: {op}"
            for op in self.operations[:MOST_SHOWN]
        ]
        more = len(self.operations) - MOST_SHOWN
        return found + ([f"          and {more:,} more"] if more > 0 else [])


def check_consistency(
    history: History, shared: SharedObject, model: str, budget: Budget | None = None
) -> ConsistencyVerdict:
    """Check a history against one of the :data:`WEAK_MODELS`.

    **Errors** UsageError for another model; UnknownOperation for an operation the object lacks.
    """
    if model not in WEAK_MODELS:
        raise UsageError(
            f"there is no model {model!r}; write linearizable, {', '.join(WEAK_MODELS)}"
        )
    budget = budget or Budget()
    budget.start()
    for op in history:
        shared.check(op)
    if all(op.pending for op in history):
        return ConsistencyVerdict(None, "no operation completed")
    try:
        return _ConsistencyChecker(history, shared, budget).check_consistency_model(model)
    except BudgetExhausted:
        return ConsistencyVerdict(
            None,
            f"gave up after {budget.used:,} configurations; "
            "it is easier with fewer clients, and where no value is written twice to a key",
        )


class _ConsistencyChecker:
    """Checks one history, with its reads and writes in the form that the definitions use."""

    def __init__(self, history: History, shared: SharedObject, budget: Budget) -> None:
        self.history = history
        self.shared = shared
        self.budget = budget
        self.others = sorted({op.name for op in history} - {"read", "write"})
        self.operation = {
            Access(
                op.client,
                op.name == "write",
                equality_key(op.key) if shared.by_key else None,
                equality_key(op.argument if op.name == "write" else op.result),
                op.called,
                inf if op.returned is None else op.returned,
            ): op
            for op in history
            if op.name == "write" or (op.name == "read" and not op.pending)
        }
        self.accesses = list(self.operation)

    def check_consistency_model(self, model: str) -> ConsistencyVerdict:
        if model != "eventual":
            if isinstance(
                linearize(self.history, self.shared, self.budget_for_stronger_model_check()),
                Linearizable,
            ):
                return ConsistencyVerdict(True, "the history is even linearizable")
        if self.others:
            if model == "sequential":
                return self.check_sequential(self.budget)
            others = " and ".join(self.others)
            return ConsistencyVerdict(
                None, f"it covers only read and write; for {others} use sequential"
            )
        if not self.is_plain_register():
            if model == "sequential":
                return self.check_sequential(self.budget)
            return ConsistencyVerdict(
                None,
                "it covers only registers that start empty and keep the last write; "
                f"for a {self.shared.name} use sequential",
            )
        if reads := invented(self.accesses):
            return self.make_violation_verdict("a value is read that nobody wrote", reads[:1])
        if model == "eventual":
            return self.check_eventual()
        if model == "read-your-writes":
            if pair := next(missed_writes(self.accesses), None):
                return self.make_violation_verdict("a client does not see its own write", pair)
            return ConsistencyVerdict(True, "no client misses a write of its own")
        if model == "sequential":
            return self.refute_by_unambiguous_reads(RULES["causal"]) or self.check_sequential(
                self.budget
            )
        return self.refute_by_unambiguous_reads(RULES[model]) or self.try_all_reads_from_relations(
            RULES[model]
        )

    def is_plain_register(self) -> bool:
        """Return whether the object treats this history's reads and writes as the definitions do.

        A user-defined object is tried with each operation on a key after each write of that key.
        """
        step, initial = self.shared.step, self.shared.initial
        if step is REGISTER.step:
            return bool(initial == REGISTER.initial)
        by_key: dict[Hashable, dict[Hashable, Operation]] = {}
        for a, op in self.operation.items():
            by_key.setdefault(a.key, {})[a.writes, a.value, equality_key(op.key)] = op
        for distinct in by_key.values():
            ops = distinct.values()
            written = {op: step(initial, op) for op in ops if op.name == "write"}
            if None in written.values():
                return False
            for value, state in [(None, initial), *((w.argument, x) for w, x in written.items())]:
                for op in ops:
                    self.budget.spend()
                    after_read = state if values_equal(op.result, value) else None
                    if step(state, op) != written.get(op, after_read):
                        return False
        return True

    def budget_for_stronger_model_check(self) -> Budget:
        """Return a small budget for trying a stronger model, which may decide at once."""
        most = min(self.budget.configurations, 10_000 + 20 * len(self.history))
        return replace(self.budget, configurations=most, used=0)

    def make_violation_verdict(self, reason: str, accesses: Iterable[Access]) -> ConsistencyVerdict:
        ordered = sorted(accesses, key=lambda a: a.called)
        return ConsistencyVerdict(False, reason, tuple(self.operation[a] for a in ordered))

    def check_sequential(self, budget: Budget) -> ConsistencyVerdict:
        search = InterleavingSearch(self.history, self.shared)
        if search.find_order(budget.spend):
            return ConsistencyVerdict(True, "one order explains all answers")
        stuck = tuple(sorted(search.stuck, key=lambda op: op.called))
        return ConsistencyVerdict(
            False, "no one order explains all answers; the search ends before", stuck
        )

    def check_eventual(self) -> ConsistencyVerdict:
        if pair := next(disagreements(self.accesses), None):
            return self.make_violation_verdict(
                "the copies have not converged where the history ends", pair
            )
        final = final_reads(self.accesses)
        for a in reversed(self.accesses):
            if a.writes and a.key not in final:
                reason = "end the history with reads of every key; nobody reads after"
                return ConsistencyVerdict(None, reason, (self.operation[a],))
        count = sum(map(len, final.values()))
        return ConsistencyVerdict(True, f"the final reads of each key agree ({count:,} in all)")

    def candidate_writes_per_read(self) -> dict[Access, tuple[Access | None, ...]]:
        """Return the writes that each read may have seen."""
        writes: dict[Hashable, list[Access | None]] = {(a.key, None): [None] for a in self.accesses}
        for a in self.accesses:
            if a.writes:
                writes.setdefault((a.key, a.value), []).append(a)
        alike = {what: tuple(found) for what, found in writes.items()}
        return {a: alike[a.key, a.value] for a in self.accesses if not a.writes}

    def refute_by_unambiguous_reads(
        self, rules: ConsistencyOrderingRules
    ) -> ConsistencyVerdict | None:
        """Look for a violation among the reads with only one possible write, and shrink it."""
        sure = {
            r: writes[0]
            for r, writes in self.candidate_writes_per_read().items()
            if len(writes) == 1
        }
        found = find_client_without_valid_order(self.accesses, sure, rules, self.budget.spend)
        if found is None:
            return None
        part = sorted(found.accesses, key=lambda a: a.called)
        spend, size = self.budget_for_stronger_model_check().spend, len(part)
        with suppress(BudgetExhausted):
            while size := size // 2:
                for at in reversed(range(0, len(part), size)):
                    rest = part[:at] + part[at + size :]
                    there = {None, *rest}
                    sources = {r: sure[r] for r in rest if r in sure and sure[r] in there}
                    if smaller := find_client_without_valid_order(rest, sources, rules, spend):
                        part, found = rest, smaller
        return self.make_violation_verdict(
            f"no order of these explains what client {format_value(found.client)} reads", part
        )

    def try_all_reads_from_relations(self, rules: ConsistencyOrderingRules) -> ConsistencyVerdict:
        """Try every assignment of writes to reads, once the unambiguous reads show no violation."""
        holds = ConsistencyVerdict(True, "each client has an order that explains its reads")
        candidates = self.candidate_writes_per_read()
        if all(len(writes) == 1 for writes in candidates.values()):
            return holds
        with suppress(BudgetExhausted):
            if self.check_sequential(self.budget_for_stronger_model_check()).allowed:
                return holds
        for choice in product(*candidates.values()):
            sources = dict(zip(candidates, choice, strict=True))
            if not find_client_without_valid_order(
                self.accesses, sources, rules, self.budget.spend
            ):
                return holds
        return ConsistencyVerdict(
            False, "whichever of equal writes the reads saw, some client has no order"
        )
