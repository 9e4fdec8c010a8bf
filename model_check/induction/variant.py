"""Reuse the proof of a protocol for a variant of it, and report which obligations still hold.

The proof's lemmas and ghost state are added to the variant by inheritance. An obligation concerns
one action and one property. If the variant changes neither and removes no hypothesis, the shipped
proof has already proved that obligation. Only the others go to the solver.
"""

from __future__ import annotations

import linecache
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice
from types import ModuleType

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.proof import Proof
from ...spec.lang.protocol import Protocol
from ..answers.comparison import Standing
from ..frontend.discover import PROOFS, shipped_proofs
from ..ir import nodes as n
from .cache import ProofMemory
from .conditions import Cell, Conditions, conditions_of
from .prover import CellResult, Prover, Settings, Status
from .strategies import FIRST, Strategy

__all__ = ["proof_of", "standing_of"]

ROUNDS = ((slice(3), FIRST), (slice(3, 12), 3 * FIRST), (slice(None), 8 * FIRST))
"""The strategies and the resource limit of each round, so that one false obligation cannot use up
the time of the others."""


def proof_of(protocol: type[Protocol]) -> Proof | None:
    """Find a proof of a protocol, or of its extension with ghost state, in the protocol's file or
    among the shipped proofs."""
    own = getattr(sys.modules[protocol.__module__], "PROOFS", ())
    proofs = [*(p for p in own if isinstance(p, Proof)), *(f.proof for f in shipped_proofs())]
    if exact := [proof for proof in proofs if proof.of is protocol]:
        return exact[0]
    for proof in proofs:
        if protocol in proof.of.__bases__:
            try:
                conditions_of(replace(proof, of=protocol, goals=None))
            except (SpecError, Unsupported):
                continue  # it adds more than ghost state
            return proof
    return None


def standing_of(
    base: type[Protocol], mine: type[Protocol], seconds: float, *, cache: bool = True
) -> Standing:
    """Check the proof of ``base`` on its variant ``mine``, in about ``seconds`` of CPU time."""
    proof = proof_of(base)
    if proof is None:
        return Standing(reason=f"{base.__name__} has none.")
    try:
        before = conditions_of(proof)
        protocol = _laid_over(proof.protocol, base, mine)
        after = conditions_of(replace(proof, protocol=protocol, of=mine, instances=(), goals=None))
    except (SpecError, Unsupported) as error:
        said = getattr(error, "message", error)
        return Standing(reason=f"{proof.protocol.__name__} does not fit {mine.__name__}: {said}")
    left_out = {p.name for p in before.spec.properties} - {p.name for p in before.steps}
    steps = tuple(p for p in after.steps if p.name not in left_out)
    after = replace(after, goals=before.goals, steps=steps)
    shipped = proof.protocol.__module__.startswith(f"{PROOFS}.")  # another may be unfinished
    untouched = _untouched(before, after) if shipped else []
    cells = [cell for cell in after.cells if cell.name not in untouched]
    start_s = time.process_time()
    store = ProofMemory(after, enabled=cache)
    memory = ProofMemory(before, enabled=cache).read() | store.read()
    prover = _Hurried(after, Settings(), memory)
    results = prover.in_rounds(cells, start_s + seconds)
    store.write({name: r.known for name, r in results.items() if r.known is not None})
    proved = [cell.name for cell in cells if _holds(cell.row, cell.name, results)]
    rest = [cell.name for cell in cells if cell.name not in proved]
    return Standing(
        name=proof.protocol.__name__,
        untouched=tuple(untouched),
        proved=tuple(proved),
        unproved=tuple(name for name in rest if name not in prover.cut_short),
        waiting=tuple(name for name in rest if name in prover.cut_short),
        seconds=time.process_time() - start_s,
    )


def _laid_over(
    lemmas: type[Protocol], base: type[Protocol], mine: type[Protocol]
) -> type[Protocol]:
    """Create ``class MineProof(Lemmas, Mine)``, with source text for the front end to read.

    **Errors** Unsupported if no such class can exist.
    """
    if not issubclass(mine, base):
        raise Unsupported(f"it does not extend {base.__name__}")
    if issubclass(mine, lemmas):
        return mine
    name = f"{mine.__name__}Proof"
    module = ModuleType(f"{mine.__module__}_{name}")
    module.__file__ = file = f"<{module.__name__}>"
    text = f"class {name}({lemmas.__name__}, {mine.__name__}): ...\n"
    linecache.cache[file] = (len(text), None, [text], file)
    sys.modules[module.__name__] = module
    try:
        return type(name, (lemmas, mine), {"__module__": module.__name__})
    except TypeError:
        raise Unsupported("they inherit in different orders") from None


def _untouched(before: Conditions, after: Conditions) -> list[str]:
    def hypotheses(c: Conditions) -> list[object]:
        return [*c.invariants, *c.assumptions, *((f.name, f.sort) for f in c.spec.fields)]

    kept = hypotheses(after)
    if not all(x in kept for x in hypotheses(before)):
        return []
    old = [*before.spec.actions, *before.invariants, *before.steps]
    new: list[n.Action | n.Property]
    new = [*after.spec.actions, *after.invariants, *after.steps]
    same = {id(x) for x in new if x in old}
    if after.spec.init == before.spec.init:  # apart from the actions: one may be called init
        same.add(id(after.spec.init))
    return [c.name for c in after.cells if all(id(x) in same for x in (c.action, c.goal) if x)]


def _holds(action: str, name: str, results: dict[str, CellResult]) -> bool:
    """Return whether an obligation is proved, along with all that it assumes in the post-state."""
    result = results.get(name)
    if result is None:  # untouched
        return True
    assumed = [x for x in result.lemmas if x.endswith("'") or result.status is Status.IMPLIED]
    return result.status.holds and all(
        _holds(action, f"{action}/" + x.removesuffix("'"), results) for x in assumed
    )


class _Hurried(Prover):
    """A prover that first tries every obligation cheaply, and stops at a deadline."""

    until_s = 0.0
    ladder = slice(None)
    cut_short: set[str]
    """The obligations that the deadline interrupted before the last round."""

    def in_rounds(self, cells: Sequence[Cell], until_s: float) -> dict[str, CellResult]:
        self.until_s, self.cut_short = until_s, set()
        results: dict[str, CellResult] = {}
        for ladder, work in ROUNDS:
            self.ladder, self.settings = ladder, Settings(resources=work)
            if not results:
                results = self.prove(cells)
            else:
                results |= {c.name: self.cell(c) for c in cells if not results[c.name].status.holds}
        return results

    def strategies(self, cell: Cell, among: Sequence[str] | None = None) -> Iterator[Strategy]:
        ladder = super().strategies(cell, among)
        for strategy in ladder if among else islice(ladder, self.ladder.start, self.ladder.stop):
            if time.process_time() > self.until_s:
                if self.ladder.stop is not None:
                    self.cut_short.add(cell.name)
                return
            yield strategy
