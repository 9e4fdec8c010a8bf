"""The search itself, in the language of generated programs: one module for each model.

States stand one after the other in a *store*, in the order in which they are found, so that a
state's number tells its level and the frontier is a range. ``run`` expands states in batches and
returns to Python at the edge of one: to report, to make room, because something is found, or
because there is nothing left. Its parts are in :mod:`.expansion` and :mod:`.insertion`.

The states may be divided among *shards* by their hash, each with a store and a table of its own, so
that several can be searched at once. A successor that belongs to another shard is left in a *box*
for it. A state is named by its *place in its level*: ``position * shards + shard``.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Unsupported
from ...backends.codec import Codec
from ...backends.symmetry import Symmetry
from ...ir import nodes as n
from ...passes.premise import premise
from ..lower import marks
from ..lower.bounds import ELSEWHERE, Bounds
from ..lower.canonical import canonical
from ..lower.components import Component, components_read, components_written, is_plain
from ..lower.layout import Layout
from ..lower.lower import Lowering
from ..lower.packing import Packing
from ..lower.write import Program, Written
from ..machine.aside import ASIDE
from ..machine.interface import APART, BUCKET, NEVER, Meta, Status
from . import expansion, frozen, memo
from .expansion import EXPANSION
from .external import EXTERNAL
from .insertion import INSERTION, JUDGING, WHOLE
from .rank import counted_bits, ranking
from .sorting import SHORT_KEY, most_tested, sorting
from .source import Source
from .sowing import SOWING
from .table import TABLE
from .walking import WALKING, Walk

__all__ = ["program"]

MOST_BATCHED = 32
MOST_SUCCESSORS = 1 << 14
MOST_ACTIONS = 255
AHEAD = 32
"""So many places of the table are asked for before the first is looked at."""


@dataclass(frozen=True, eq=False)
class _Claim:
    """A function that asks part of a claim, and what its answer depends on."""

    written: Written
    reads: frozenset[Component]
    kept_by: frozenset[int] = frozenset()  # the numbers of actions that cannot break it


def program(
    spec: n.Spec,
    codec: Codec,
    bounds: Bounds,
    selected: Collection[str] | None = None,
    abstract: Mapping[str, Codec] | None = None,
    symmetry: Symmetry | None = None,
    *,
    checked: bool = False,
    walks: bool = False,
    mark: int = 0,
    sown: bool = False,
) -> Source:
    """The program that searches a model, checking the selected claims, with these bounds; or takes
    random walks.

    **In** a specification after ``close``; ``abstract`` has the codec of each refinement. With
    ``symmetry``, states are turned into the representatives of their orbits; ``checked``, it tests
    that what it packs has room; with ``mark``, it keeps marks of so many bytes of longer keys.
    With ``sown`` it judges initial states too.
    **Errors** Unsupported, with the place and the reason.
    """
    try:
        builder = _Builder(
            spec, codec, bounds, selected, abstract or {}, symmetry, checked, walks, mark
        )
        builder.sown = sown
        return builder.build()
    except RecursionError:
        raise Unsupported(
            f"{spec.span}: an action or claim nests too deeply for machine code; {ELSEWHERE}"
        ) from None


class _Builder:
    sown = False

    def __init__(
        self,
        spec: n.Spec,
        codec: Codec,
        bounds: Bounds,
        selected: Collection[str] | None,
        abstract: Mapping[str, Codec],
        symmetry: Symmetry | None,
        checked: bool,
        walks: bool,
        mark: int,
    ) -> None:
        self.walks = walks
        self.mark = mark
        self.spec = spec
        self.codec = codec
        self.bounds = bounds
        self.selected = selected
        self.abstract = abstract
        self.symmetry = symmetry
        self.layout = Layout(self.spec, codec, bounds)
        self.out = Program(bounds, checked, ASIDE.foresee)
        self.lowering = Lowering(self.spec, self.layout, self.out)
        self.writes = [frozenset(components_written(a.body)) for a in self.spec.actions]
        self.remembered: memo.Read = {}
        self.whole: list[str] = []

    def chosen(self, kind: n.PropertyKind) -> list[n.Property]:
        found = self.spec.of_kind(kind)
        return [p for p in found if self.selected is None or p.name in self.selected]

    def build(self) -> Source:
        ASIDE.foresee(TABLE + INSERTION + EXPANSION)
        acts = [self.lowering.action(i) for i in range(len(self.spec.actions))]
        successors = max(1, sum(a.successors for a in acts))
        if len(acts) > MOST_ACTIONS:
            raise Unsupported(
                f"{self.spec.span}: more than {MOST_ACTIONS} actions; "
                "the interpreter can run it (--engine interpret)"
            )
        self.perform(acts)
        self.check()
        self.within()
        self.terminal()
        pending = self.reached()
        stepping, still = self.steps()
        self.whole.append(canonical(self.layout, self.out, self.symmetry))
        batch = max(1, min(MOST_BATCHED, MOST_SUCCESSORS // successors))
        words = self.layout.words
        packing = Packing.of(self.layout)
        saved = self.out.scratch(words)
        record = packing.words + 2
        factors = None
        if self.mark and packing.size > min(self.mark, marks.LEAST):
            factors = self.out.scratch(marks.factors_of(packing))
            record += 2
        sizes = words, record, successors, batch * successors
        counted = counted_bits(self.spec, self.layout)
        if (counted or packing.size <= SHORT_KEY) and factors is None and not self.walks:
            tested = most_tested((a.text for a in acts), self.remembered, packing)
            self.whole.append(sorting(tested))
        if not self.walks:
            self.whole.append(expansion.in_columns(words))
        constants = {
            "W": words,
            "NA": len(acts),
            "MOST": batch * successors,
            "AHEAD": AHEAD,
            "STRIDE": packing.size if factors is None else self.mark,
            "WIDTH": packing.size,
            **(frozen.constants(packing.size) if factors is None else {"FACTORS": factors}),
            "R": record,
            "HASH": packing.words,
            "NUMBER": (1 << 32) - 1,
            "BUCKET": BUCKET,
            "APART": APART,
            "NEVER": NEVER,
            "STRUCK": -1,
            "SAVED": saved,
            "OLD": self.out.scratch(words),
            "NEW": self.out.scratch(words),
            "KEY": self.out.scratch(packing.words),
            "HOME": self.out.scratch(2 * packing.words),
            "HASHES": self.out.scratch(AHEAD),
            "NUMBERS": self.out.scratch(AHEAD),
            **({} if self.walks else expansion.constants(self.out.scratch, *sizes)),
            **{m.name: m.value for m in Meta},
            **({m.name: m.value for m in Walk} if self.walks else {}),
            **{f"IS_{s.name}": s.value for s in Status if self.walks or s is not Status.ENTER},
        }
        head = [f"{name} = {value}" for name, value in constants.items()]
        text = "\n".join(
            [
                "\n".join(head),
                self.out.text(),
                *self.whole,
                packing.text(),
                ranking(counted),
                self.kernel(packing, stepping, still, marked=factors is not None),
            ]
        )
        return Source(
            text,
            self.layout,
            packing,
            self.bounds,
            words,
            len(acts),
            batch,
            successors,
            record,
            self.out.scratch_words,
            saved,
            pending,
            {f.name: f.spans for f in (*self.out.helpers.values(), *self.out.functions)},
            factors,
            self.mark,
            counted,
            memo.in_key(self.remembered, packing),
        )

    # -------------------------------------------------------------------------- the model
    def perform(self, acts: list[Written]) -> None:
        lines = ["def perform(a, st, s, out, o, tmp):"]
        for i, a in enumerate(acts):
            lines += [f"    if a == {i}:", f"        return {a.name}(st, s, out, o, tmp)"]
        self.whole.append("\n".join([*lines, "    return o"]))

    def claims(self, p: n.Property) -> list[n.Expr]:
        """The parts of a property that can be asked one by one."""
        (body,) = p.body
        assert isinstance(body, n.Return)
        assert body.value is not None
        return list(body.value.parts) if isinstance(body.value, n.And) else [body.value]

    def check(self) -> None:
        """``check(st, s, a, tmp)``: the invariants that action ``a`` can have broken."""
        claims = []
        for p in self.chosen(n.PropertyKind.INVARIANT):
            for i, e in enumerate(self.claims(p)):
                written = self.lowering.property(f"inv_{p.name}_{i}", e)
                claims.append(_Claim(written, frozenset(components_read(e))))
        self.dispatch("check", "st, s, a, tmp", "st, s, tmp", claims)
        if self.sown:
            asks = self.asking(claims, "st, s, tmp")
            self.whole.append(
                "\n".join(["def invariants(st, s, tmp):", *asks, "    return 1", SOWING])
            )

    def dispatch(self, name: str, parameters: str, arguments: str, claims: list[_Claim]) -> None:
        """A function that asks, after each action, the claims that depend on what it writes."""
        lines = [f"def {name}({parameters}):"]
        read = {c: memo.bits_read(c.written.text) for c in claims if c.written.constant is None}
        bits = sum(p.lane.width for places in self.layout.places.values() for p in places)
        after: dict[tuple[_Claim, ...], list[str]] = {}
        for i, writes in enumerate(self.writes):
            mine = [c for c in claims if c.reads & writes or c.written.constant == 0]
            after.setdefault(tuple(c for c in mine if i not in c.kept_by), []).append(f"a == {i}")
        for group, actions in after.items():
            few, key = memo.narrow([(c.written, r) for c in group if (r := read.get(c))], bits)
            asks = self.asking([c for c in group if c.written not in few], arguments)
            if few:
                self.remembered |= {x: m | self.remembered.get(x, 0) for x, m in key.items()}
                first = self.asking([c for c in group if c.written in few], arguments)
                asks = memo.remembering(self.out, key, first) + asks
            if asks:
                lines.append(f"    if {' or '.join(actions)}:")
                lines += ["    " + x for x in [*asks, "    return 1"]]
        self.whole.append("\n".join([*lines, "    return 1"]))

    def asking(self, claims: list[_Claim], arguments: str) -> list[str]:
        lines = []
        for c in claims:
            if c.written.constant == 1:
                continue
            if c.written.constant is not None:
                return ["    return 0"]
            lines += [
                f"    r = {c.written.name}({arguments})",
                "    if r != 1:",
                "        return r",
            ]
        return lines

    def within(self) -> None:
        claims = []
        for p in self.spec.of_kind(n.PropertyKind.CONSTRAINT):
            for i, e in enumerate(self.claims(p)):
                claims.append(_Claim(self.lowering.property(f"con_{p.name}_{i}", e), frozenset()))
        self.constrained = bool(claims)
        lines = ["def within(st, s, tmp):", *self.asking(claims, "st, s, tmp"), "    return 1"]
        self.whole.append("\n".join(lines))

    def terminal(self) -> None:
        lines = ["def terminal(st, s, tmp):"]
        for p in self.spec.of_kind(n.PropertyKind.TERMINAL):
            (body,) = p.body
            assert isinstance(body, n.Return)
            assert body.value is not None
            written = self.lowering.property(f"end_{p.name}", body.value)
            if written.constant is None:
                lines += [
                    f"    r = {written.name}(st, s, tmp)", "    if r != 0:", "        return r"
                ]  # fmt: skip
            elif written.constant:
                lines.append("    return 1")
        self.whole.append("\n".join([*lines, "    return 0"]))

    def reached(self) -> tuple[str, ...]:
        """``reached(st, s, left, tmp)``: what is still pending after a state is looked at."""
        asked: list[tuple[str, n.Expr]] = []
        for p in self.chosen(n.PropertyKind.REACHABLE):
            (body,) = p.body
            assert isinstance(body, n.Return)
            assert body.value is not None
            asked.append((p.name, body.value))
        reachables = len(asked)
        for p in self.chosen(n.PropertyKind.INVARIANT):
            (body,) = p.body
            assert isinstance(body, n.Return)
            assert body.value is not None
            condition = premise(body.value)
            if condition is not None:
                asked.append((p.name, condition))
        del asked[Source.MOST_PENDING :]  # the others get a search of their own, if they need one
        lines = ["def reached(st, s, left, tmp):"]
        for i, (name, e) in enumerate(asked):
            written = self.lowering.property(f"see_{i}_{name}", e)
            if written.constant is not None:
                if written.constant:
                    lines.append(f"    left = left & {~(1 << i)}")
                continue
            lines += [
                f"    if left & {1 << i}:",
                f"        r = {written.name}(st, s, tmp)",
                # A mistake in a premise is for the invariant itself to meet.
                f"        if r < {0 if i < reachables else -1}:",
                "            return r",
                "        if r == 1:",
                f"            left = left - {1 << i}",
            ]
        self.whole.append("\n".join([*lines, "    return left"]))
        return tuple(name for name, _ in asked)

    def steps(self) -> tuple[bool, bool]:
        """``steps(st, s, out, t, a, tmp)``: the claims about steps that depend on what action ``a``
        writes; ``still(st, s, tmp)``: all of them, about a step that changes nothing, which answers
        for the others too; ``all_steps``: all claims. Says whether there are steps to look at, and
        steps that stand still."""
        claims: list[_Claim] = []
        still: list[_Claim] = []
        for p in self.chosen(n.PropertyKind.STEP_INVARIANT):
            for i, e in enumerate(self.claims(p)):
                name = f"step_{p.name}_{i}"
                reads = frozenset(components_read(e, after=True))
                claims.append(_Claim(self.lowering.step_property(name, e), reads))
                same = self.lowering.step_property(f"still_{p.name}_{i}", e, still=True)
                still.append(_Claim(same, frozenset()))
        for r in self.spec.refinements:
            if self.selected is not None and r.name not in self.selected:
                continue
            # Fields that are taken as they are need the room that they have here, and an action
            # that both have in the same words cannot break the refinement.
            plain = is_plain(r)
            prefix = "" if plain else f"{r.name}:"
            layout = Layout(r.abstract, self.abstract[r.name], self.bounds, prefix)
            lowering = Lowering(r.abstract, layout, self.out, f"{r.name}_")
            written = self.lowering.refinement(f"refine_{r.name}", r, lowering)
            values = [b.value for b in r.bindings] + [e for _, e in r.mapping]
            reads = frozenset().union(*(components_read(e) for e in values))
            others = {f.name: f for f in r.abstract.functions}
            alike = plain and all(others.get(f.name, f) == f for f in self.spec.functions)
            both = (i for i, a in enumerate(self.spec.actions) if alike and a in r.abstract.actions)
            claims.append(_Claim(written, reads, kept_by=frozenset(both)))
        self.dispatch("steps", "st, s, out, t, a, tmp", "st, s, out, t, tmp", claims)
        lines = ["def still(st, s, tmp):", *self.asking(still, "st, s, tmp"), "    return 1"]
        self.whole.append("\n".join(lines))
        everything = self.asking(claims, "st, s, out, t, tmp")
        self.whole.append(
            "\n".join(["def all_steps(st, s, out, t, tmp):", *everything, "    return 1"])
        )
        return bool(everything), any(c.written.constant != 1 for c in still)

    # --------------------------------------------------------------------------- the search
    def kernel(self, packing: Packing, stepping: bool, still: bool, *, marked: bool) -> str:
        mix = "\n".join(f"    h = mixed(h ^ ld(q, j + {k}))" for k in range(packing.words))
        home = "\n".join(
            f"        h = mixed(h ^ ld(q, j + {k}) & ld(tmp, HOME + {k}))"
            for k in range(packing.words)
        )
        odd = " ^ ".join(
            f"ld(q, j + {k}) & ld(tmp, HOME + HASH + {k})" for k in range(packing.words)
        )
        search = BASICS + TABLE + JUDGING
        if self.walks:
            search += WHOLE + WALKING
        elif marked:  # without what is for disks, which hold keys
            search += marks.marking(packing, self.mark) + INSERTION + EXPANSION
        else:
            search += WHOLE + frozen.text(packing.size) + INSERTION + EXPANSION + EXTERNAL
        return (
            search.replace("@HOME@", home)
            .replace("@ODD@", odd)
            .replace("@MIX@", mix)
            .replace("@STEPPING@", str(int(stepping)))
            .replace("@STILL@", str(int(stepping and still)))
            .replace("@CONSTRAINED@", str(int(self.constrained)))
            .replace("@SYMMETRIC@", str(int(self.symmetry is not None)))
        )


BASICS = '''\
TUNED = 1
STEPPING = @STEPPING@
STILL = @STILL@
CONSTRAINED = @CONSTRAINED@
SYMMETRIC = @SYMMETRIC@

def copy(p, i, q, j):
    return transfer(p, i, q, j, W)

def send(p, i, q, j):
    return transfer(p, i, q, j, R)

def owner_of(q, j, h, shards, meta, tmp):
    """The shard of a key with this hash: by the hash, unless only some bits decide."""
    if ld(meta, HALVED):
        return popcount(@ODD@) & 1
    if ld(meta, HOMED):
        h = 0
@HOME@
        h = lshr(mixed(h), 32)
    return (lshr(h, 8) & 16777215) * shards >> 24

def home(tmp, k, bits):
    """Say which bits of a word of a key decide."""
    return sto(tmp, HOME + k, bits)

def mixed(h):
    h = wmul(h, -6962139563870052059)
    return h ^ lshr(h, 35)

def hashed(q, j):
    """The murmur finalizer over all words of a key."""
    h = -7046029254386353131
@MIX@
    h = wmul(h ^ lshr(h, 32), -2961627143540010093)
    h = wmul(h ^ lshr(h, 32), -2961627143540010093)
    return h ^ lshr(h, 32)

'''
