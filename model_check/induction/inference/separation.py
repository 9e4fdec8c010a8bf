"""Find the simplest lemma that holds in all sampled states and is false in a given state.

A *template* fixes how many distinct variables of each sort a lemma has; those of an order ascend.
Under one binding of them a state is a row of bits, one for each atom. A lemma forbids a *cube*: a
few atoms with the values that they have in a row of the given state, and in no row of a sample.
That is a hitting set problem, which a native kernel solves. The rows of samples are made lazily:
only a sample that refutes a proposed cube becomes a row (counterexample-guided synthesis).

**Source** separation as a step of inference is from J. Koenig et al., "First-Order Quantified
Separators" (PLDI 2020), and the templates are from J. Yao et al., "DistAI" (OSDI 2021).
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cache, reduce
from itertools import combinations, product
from operator import or_

from ...ir.sorts import IntSort
from .bit_parallel import Memory, SampledStates, allocate, kernel, load_kernels, records_to_memory
from .languages import LemmaLanguage
from .lemma import Lemma, Literal, VariableComparison
from .lemma_source import is_expressible_in_python
from .predicates import Predicate, Role
from .sample_store import MAX_VARIABLES, SampleBlock, SampleStore
from .whole_values import VariableSort, WholeValues, is_unbounded
from .work import CUBE_QUERY, KERNEL_WORDS

__all__ = ["SeparatingLemmaFinder"]

MAX_ATOMS = 2_048
MAX_LITERALS = 8


class _TemplateTruthTable:
    """A template with its atoms and the rows found so far. ``tried`` has, for rows of given states,
    the largest number of literals with which there is no cube.

    The first rows are made up for each search, so that a cube has to mention every variable, and
    a premise if its language needs one.
    """

    def __init__(
        self, sorts: tuple[VariableSort, ...], predicates: Sequence[Predicate], store: SampleStore
    ) -> None:
        self.sorts = sorts
        places = {x: [i for i, y in enumerate(sorts) if x == y] for x in sorts}
        self.atoms = [
            (p, xs) for p in predicates for xs in product(*[places.get(x, ()) for x in p.sorts])
        ][:MAX_ATOMS]
        self.memory = records_to_memory(
            ((store.numbers[p], p.cost, len(xs), *xs) for p, xs in self.atoms), 10
        )
        self.all_atoms = (1 << len(self.atoms)) - 1
        self.width = (len(self.atoms) + 63) // 64
        self.rows, self.count = allocate(512), len(sorts) + 1
        self.tried: dict[tuple[bytes, int], int] = {}
        self.atoms_of = cache(
            lambda some: sum(1 << i for i, (p, _) in enumerate(self.atoms) if p in some)
        )
        pairs = [(i, j) for i, j in combinations(range(len(sorts)), 2) if sorts[i] == sorts[j]]
        self.ascending = tuple(VariableComparison(i, "<", j) for i, j in pairs)
        self.distinct = tuple(
            x if store.instance.protocol.is_ordered(sorts[x.left]) else x._replace(relation="!=")
            for x in self.ascending
        )
        self.mentions, self.binders = [0] * len(sorts), [0] * len(sorts)
        self.roles, owned = dict.fromkeys(Role, 0), [0] * len(sorts)
        owners = cache(lambda p: p.owners)
        self.never_premises = sum(p.is_never_premise << i for i, (p, _) in enumerate(self.atoms))
        for i, (p, xs) in enumerate(self.atoms):
            self.roles[p.role] |= 1 << i
            for k, x in enumerate(xs):
                self.mentions[x] |= 1 << i
                owned[x] |= (k in owners(p)) << i
                self.binders[x] |= (
                    k in p.bound if is_unbounded(sorts[x]) else bool(p.clauses)
                ) << i
        self.of_other_nodes = [
            reduce(or_, owned[:i] + owned[i + 1 :], 0) for i, x in enumerate(owned) if x
        ] or [0]
        """For each variable that may be a node, the atoms that read the state of another."""
        self.unbounded = {xs[-1] for x, xs in places.items() if isinstance(x, IntSort)}
        self.unbounded |= {i for i, x in enumerate(sorts) if isinstance(x, WholeValues)}

    def restrict_cube(self, row: bytes, unused: int, language: LemmaLanguage, cube: Memory) -> bool:
        """Write the made-up rows and the masks for a target row; return False if no cube fits.
        The greatest int of each kind, each whole value, and each variable of a local lemma, must
        be in a true fact."""
        bits, roles, conclusions = int.from_bytes(row, "little"), self.roles, 0
        unused |= self.never_premises & bits
        if language.is_horn:
            unused |= roles[Role.CONCLUSION] & bits | roles[Role.PREMISE] & ~bits
            conclusions = (roles[Role.CONCLUSION] | roles[Role.FACT]) & ~bits
        cube.view(256, 512)[:] = (unused | conclusions << MAX_ATOMS).to_bytes(512, "little")
        masks = [
            ~unused & (self.binders[i] & bits if language.is_local or i in self.unbounded else x)
            for i, x in enumerate(self.mentions)
        ]
        masks.append(~unused & (roles[Role.PREMISE] if language.needs_premise else self.all_atoms))
        if not all(masks):
            return False
        data = b"".join([(bits ^ x).to_bytes(len(row), "little") for x in masks])
        self.rows.view(0, len(data))[:] = data
        return True


class SeparatingLemmaFinder:
    """Finds the lemmas of one tier, over some predicates, that hold in the samples of
    ``stores``."""

    def __init__(
        self,
        predicates: Sequence[Predicate],
        sorts: Sequence[VariableSort],
        stores: Sequence[SampleStore],
        tier: int,
        language: LemmaLanguage,
    ) -> None:
        self.predicates = sorted(filter(language.has_predicate, predicates), key=lambda p: p.cost)
        self.sorts, self.stores, self.tier, self.language = sorts, stores, tier, language
        self._table = cache(lambda x: _TemplateTruthTable(x, self.predicates, stores[0]))
        self._tables = cache(self._list_tables)
        self._cube, self._target = allocate(96), allocate(MAX_ATOMS // 64)
        self._masks = allocate(66 + (MAX_LITERALS + 1) * MAX_ATOMS // 64)
        self._diffs, self._lists, self._targets = (allocate(1024) for _ in range(3))

    def holds_in_samples(self, lemma: Lemma) -> bool:
        """Return whether a lemma holds in every sample."""
        return not any(
            x.find_violation(lemma, x.blocks_of_tier(self.tier, self.language.is_local))
            for x in self.stores
        )

    def find_separating_lemma(
        self, store: SampleStore, state: Iterable[int], without: frozenset[Predicate]
    ) -> Lemma | None:
        """Return the cheapest lemma that excludes a state, at the first level that has one. A level
        is the largest number of literals, and the number of variables."""
        if self.language.needs_premise and all(p.role is not Role.PREMISE for p in self.predicates):
            return None
        samples = SampledStates(store.instance.inputs, 1)
        samples.fill_frame(0, [state])
        block = store.evaluate(samples, self.tier)
        rows: dict[_TemplateTruthTable, list[bytes]] = {}
        for literals, variables in self.language.complexity_levels:
            best, bound = None, self.language.budget + 1
            for table in self._tables(store, variables):
                store.instance.circuit.check_deadline()
                if table not in rows:
                    rows[table] = self._state_to_truth_table_rows(table, store, block.columns)
                others = table.of_other_nodes if self.language.has_one_node else [0]
                for row, mask in product(rows[table], others):
                    unused = table.atoms_of(without) | mask
                    while table.tried.get((row, unused), 0) < literals:
                        lemma = self._find_lemma_excluding_row(table, row, unused, literals, bound)
                        if lemma is None:
                            if best is None:
                                table.tried[row, unused] = literals
                            break
                        if lemma.ranged and not store.find_violation(lemma, [block]):
                            break
                        best, bound = lemma, lemma.complexity - variables
            if best is not None:
                return self._generalise(best, store, block)
        return None

    def _generalise(self, lemma: Lemma, store: SampleStore, excluded: SampleBlock) -> Lemma:
        """Make a lemma say more, as far as the samples allow."""
        for wider in _generalisations(lemma):
            if (
                self.holds_in_samples(wider)
                and is_expressible_in_python(wider)
                and store.find_violation(wider, [excluded])
            ):
                return self._generalise(wider, store, excluded)
        return lemma

    def _find_lemma_excluding_row(
        self, table: _TemplateTruthTable, row: bytes, unused: int, literals: int, bound: int
    ) -> Lemma | None:
        meter = self.stores[0].instance.meter
        meter.charged += CUBE_QUERY
        if not table.restrict_cube(row, unused, self.language, self._cube):
            return None
        cube, find = self._cube, kernel("find_separating_cube")
        self._target.view(0, len(row))[:] = row
        cube[2], cube[3] = literals, bound
        while True:
            self._diffs = _at_least(self._diffs, table.count * table.width)
            self._lists = _at_least(self._lists, (MAX_LITERALS + 2) * table.count + 1)
            scratch = self._target, cube, self._diffs, self._lists, self._masks
            cube[28] = table.count
            is_found = find(table.memory, len(table.atoms), table.rows, table.count, *scratch)
            meter.charged += CUBE_QUERY + cube[28] * table.width // KERNEL_WORDS
            if not is_found:
                return None
            if not self._add_samples_refuting_candidate(table):
                break
        bits = int.from_bytes(row, "little")
        chosen = sorted(cube[4 + i] for i in range(cube[0]))
        found = tuple(
            Literal(table.atoms[i][0], table.atoms[i][1], bool(bits >> i & 1)) for i in chosen
        )
        lemma = Lemma(table.sorts, found, table.distinct)
        return lemma if found and is_expressible_in_python(lemma) else None

    def _add_samples_refuting_candidate(self, table: _TemplateTruthTable) -> bool:
        """Add rows of samples in which the proposed cube is true; return whether there are any."""
        before, refute = table.count, kernel("add_rows_satisfying_cube")
        table.rows = _at_least(table.rows, (before + 4) * table.width)
        for store in self.stores:
            store.instance.circuit.check_deadline()
            bindings = store.bindings(table.sorts, table.distinct)
            for samples, _, columns in (
                store.blocks_of_tier(self.tier, self.language.is_local) if bindings[1] else ()
            ):
                store.instance.meter.charged += 2 + bindings[1] * samples.frames // KERNEL_WORDS
                table.count = refute(
                    columns, samples.frames, store.layout, table.memory, len(table.atoms),
                    *bindings, self._cube, self._target, table.rows, before,
                )  # fmt: skip
                if table.count > before:
                    return True
        return False

    def _list_tables(self, store: SampleStore, variables: int) -> list[_TemplateTruthTable]:
        """Return the tables of the templates that have this many variables and fit an instance."""
        most, protocol = 4 if len(self.sorts) <= 2 else 3, store.instance.protocol
        templates: list[tuple[VariableSort, ...]] = [()]
        for x in self.sorts:
            is_value = not protocol.is_ballot(x) and x not in protocol.node_sorts
            limit = 1 if is_value and self.language.has_one_value else most
            counts = range(min(limit, store.instance.sort_size(x)) + 1)
            templates = [t + (x,) * k for t in templates for k in counts if len(t) + k <= variables]
        tables = [self._table(x) for x in templates if len(x) == variables]
        return [
            x for x in tables if (x.roles[Role.PREMISE] if self.language.needs_premise else x.atoms)
        ]

    def _state_to_truth_table_rows(
        self, table: _TemplateTruthTable, store: SampleStore, columns: Memory
    ) -> list[bytes]:
        bindings, many = store.bindings(table.sorts, table.ascending)
        self._targets, size = _at_least(self._targets, many * table.width), 8 * table.width
        kernel("write_target_state_rows")(
            columns, store.layout, table.memory, len(table.atoms), bindings, many, self._targets
        )
        data = bytes(self._targets.view(0, many * size))
        return list(dict.fromkeys(data[i : i + size] for i in range(0, len(data), size)))


def _generalisations(lemma: Lemma) -> Iterator[Lemma]:
    """Yield a lemma with a weaker constraint, a literal less, or a new variable for one
    occurrence."""
    for old in lemma.constraints:
        rest = tuple(x for x in lemma.constraints if x != old)
        yield replace(lemma, constraints=rest)
        for relation in ("!=", "<=") if old.relation == "<" else ():
            yield replace(lemma, constraints=(*rest, old._replace(relation=relation)))
    for literal in lemma.literals:
        others = tuple(x for x in lemma.literals if x != literal)
        kept = sorted({x for y in others for x in y.variables})
        if others:
            yield Lemma(
                tuple(lemma.sorts[x] for x in kept),
                tuple(y._replace(variables=tuple(map(kept.index, y.variables))) for y in others),
                tuple(
                    VariableComparison(kept.index(i), op, kept.index(j))
                    for i, op, j in lemma.constraints
                    if i in kept and j in kept
                ),
            )
    used, new = [x for literal in lemma.literals for x in literal.variables], len(lemma.sorts)
    for k, (p, xs, value) in enumerate(lemma.literals if new < MAX_VARIABLES - 2 else ()):
        for i in (i for i, x in enumerate(xs) if used.count(x) > 1):
            apart = Literal(p, (*xs[:i], new, *xs[i + 1 :]), value)
            literals = (*lemma.literals[:k], apart, *lemma.literals[k + 1 :])
            if len(xs) > 1 and value:
                yield Lemma((*lemma.sorts, lemma.sorts[xs[i]]), literals, lemma.constraints)


def _at_least(memory: Memory, words: int) -> Memory:
    return memory if len(memory) >= words else load_kernels().grow(memory, 2 * words)
