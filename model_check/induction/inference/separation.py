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

from array import array
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import field
from functools import cache
from itertools import combinations, permutations, product
from math import prod
from typing import Any

from ....spec.lang.classes import dataclass
from ...ir.sorts import Sort, is_ordered
from ...native.kernels import join_kernel_sources
from ...native.machine.runtime import Code, CompiledProgram
from .bit_parallel import ConeOfInfluence
from .instance_encoding import EncodedInstance
from .lemma import Lemma, Literal, VariableComparison
from .predicates import Predicate
from .simulation import SampledStates

__all__ = ["SeparatingLemmaFinder", "load_native_separation_code"]

MAX_ATOMS = 2_048
MAX_VARIABLES = 8
MAX_LITERALS = 8
FUNCTIONS = ("write_target_state_rows", "add_rows_satisfying_cube", "find_separating_cube")
NO_BOUND = 1 << 30

Memory = Any


@cache
def load_native_separation_code() -> Code:
    """Compile the kernel, or load it from the cache."""
    return CompiledProgram(join_kernel_sources("hitting_set"), exported=FUNCTIONS, quick=False)


@dataclass(slots=True)
class _SampleBlock:
    """Samples with the column of each ground atom, as ints and in the kernel's memory."""

    samples: SampledStates
    columns: list[int]
    memory: Memory
    words: int


@dataclass(slots=True)
class _GroundAtomsAndSamples:
    """The ground atoms of an instance, and its samples: reachable states, and assumed ones."""

    instance: EncodedInstance
    cone: ConeOfInfluence
    strides: Mapping[Predicate, Sequence[int]]
    layout: Memory
    blocks: dict[bool, _SampleBlock] = field(default_factory=dict)


@dataclass(slots=True)
class _TemplateTruthTable:
    """A template with its atoms and the rows found so far. ``tried`` has, for rows of given states,
    the largest number of literals with which there is no cube."""

    sorts: tuple[Sort, ...]
    atoms: list[tuple[Predicate, tuple[int, ...]]]
    memory: Memory
    rows: Memory
    count: int = 0
    tried: dict[bytes, int] = field(default_factory=dict)
    bindings: dict[tuple[EncodedInstance, bool], tuple[Memory, int]] = field(default_factory=dict)

    @property
    def words_per_row(self) -> int:
        return (len(self.atoms) + 63) // 64


class SeparatingLemmaFinder:
    """Finds lemmas over some predicates. ``accepts`` says whether a lemma can be written down."""

    def __init__(
        self,
        predicates: Sequence[Predicate],
        sorts: Sequence[Sort],
        accepts: Callable[[Lemma], bool],
        code: Code,
    ) -> None:
        self.predicates, self.sorts, self.accepts, self.code = predicates, sorts, accepts, code
        self._project, self._refute, self._find = map(code.function, FUNCTIONS)
        self._groundings: dict[EncodedInstance, _GroundAtomsAndSamples] = {}
        self._tables: dict[tuple[Sort, ...], _TemplateTruthTable | None] = {}
        self._templates: dict[tuple[EncodedInstance, int], list[_TemplateTruthTable]] = {}
        self._cube = code.allocate(4 + 3 * MAX_LITERALS)
        self._target = code.allocate(MAX_ATOMS // 64)
        self._masks = code.allocate(66 + (MAX_LITERALS + 1) * MAX_ATOMS // 64)
        self._diffs, self._lists, self._targets = (code.allocate(1024) for _ in range(3))

    # ---------------------------------------------------------------------------------- samples
    def add_samples(
        self, instance: EncodedInstance, samples: SampledStates, *, assumed: bool = False
    ) -> None:
        """Require lemmas to hold in these states too."""
        if instance not in self._groundings:
            self._groundings[instance] = self._ground_predicates(instance)
        grounding = self._groundings[instance]
        if assumed in grounding.blocks:
            samples = grounding.blocks[assumed].samples.concatenate(samples)
        full, words = (1 << samples.size) - 1, (samples.size + 63) // 64
        columns = [samples.present, *grounding.cone.evaluate(samples.columns, full)]
        memory = self._copy_to_native_memory(
            b"".join([x.to_bytes(8 * words, "little") for x in columns])
        )
        grounding.blocks[assumed] = _SampleBlock(samples, columns, memory, words)

    def _ground_predicates(self, instance: EncodedInstance) -> _GroundAtomsAndSamples:
        literals: list[int] = []
        strides = {}
        for p in self.predicates:
            sizes = [instance.sort_size(sort) for sort in p.sorts]
            strides[p] = [len(literals) + 1, *(prod(sizes[i + 1 :]) for i in range(len(sizes)))]
            literals += [
                instance.encode_predicate_application(p, x) for x in product(*map(range, sizes))
            ]
        layout = self._copy_records_to_native_memory(strides.values(), 10)
        return _GroundAtomsAndSamples(
            instance, ConeOfInfluence(instance.circuit, literals), strides, layout
        )

    def holds_in_samples(self, lemma: Lemma) -> bool:
        """Return whether a lemma holds in every sample."""
        for grounding in self._groundings.values():
            parts = [(grounding.strides[p], xs, value) for p, xs, value in lemma.literals]
            for binding in grounding.instance.lemma_variable_assignments(lemma):
                places = [
                    (first + sum([binding[x] * k for x, k in zip(xs, steps, strict=True)]), value)
                    for (first, *steps), xs, value in parts
                ]
                for block in grounding.blocks.values():
                    states = block.columns[0]
                    for place, value in places:
                        both = states & block.columns[place]
                        states = both if value else states ^ both
                    if states:
                        return False
        return True

    # ----------------------------------------------------------------------------------- lemmas
    def find_separating_lemma(
        self, instance: EncodedInstance, state: Mapping[int, int], levels: Iterable[tuple[int, int]]
    ) -> Lemma | None:
        """Return the cheapest lemma that excludes a state, at the first level that has one. A level
        is the largest number of literals, and the number of variables."""
        grounding = self._groundings[instance]
        columns = self._copy_to_native_memory(
            array("q", [1, *grounding.cone.evaluate(state, 1)]).tobytes()
        )
        rows: dict[tuple[Sort, ...], list[bytes]] = {}
        for literals, variables in levels:
            best, bound = None, NO_BOUND
            for table in self._template_tables_for_instance(instance, variables):
                instance.circuit.check_deadline()
                if table.sorts not in rows:
                    rows[table.sorts] = self._state_to_truth_table_rows(table, grounding, columns)
                for row in rows[table.sorts]:
                    while table.tried.get(row, 0) < literals:
                        lemma = self._find_lemma_excluding_row(table, row, literals, bound)
                        if lemma is None:
                            if bound == NO_BOUND:
                                table.tried[row] = literals
                            break
                        best, bound = lemma, lemma.complexity - variables
            if best is not None:
                return self._weaken_variable_constraints(best)
        return None

    def _weaken_variable_constraints(self, lemma: Lemma) -> Lemma:
        """Drop or weaken each constraint between variables, as far as the samples allow."""
        for old in lemma.constraints:
            rest = tuple(x for x in lemma.constraints if x != old)
            weaker = ("!=", "<=") if old.relation == "<" else ()
            for new in [(), *((old._replace(relation=x),) for x in weaker)]:
                if self.holds_in_samples(wider := lemma._replace(constraints=(*rest, *new))):
                    lemma = wider
                    break
        return lemma

    def _find_lemma_excluding_row(
        self, table: _TemplateTruthTable, row: bytes, literals: int, bound: int
    ) -> Lemma | None:
        cube, atoms = self._cube, len(table.atoms)
        self.code.view(self._target, 0, len(row))[:] = row
        cube[2], cube[3] = literals, bound
        while True:
            count = table.count
            self._diffs = self._grow_native_memory_if_needed(
                self._diffs, count * table.words_per_row
            )
            self._lists = self._grow_native_memory_if_needed(
                self._lists, (MAX_LITERALS + 2) * count + 1
            )
            scratch = self._diffs, self._lists, self._masks
            if not self._find(table.memory, atoms, table.rows, count, self._target, cube, *scratch):
                return None
            if not self._add_samples_refuting_candidate(table):
                break
        bits = int.from_bytes(row, "little")
        chosen = sorted(cube[4 + i] for i in range(cube[0]))
        constraints = tuple(
            VariableComparison(i, "<" if is_ordered(table.sorts[i]) else "!=", j)
            for i, j in combinations(range(len(table.sorts)), 2)
            if table.sorts[i] == table.sorts[j]
        )
        found = tuple(
            Literal(table.atoms[i][0], table.atoms[i][1], bool(bits >> i & 1)) for i in chosen
        )
        lemma = Lemma(table.sorts, found, constraints)
        # With a variable that no literal reads, a lemma would speak of the size of the instance.
        used = {x for literal in found for x in literal.variables}
        return lemma if found and len(used) == len(table.sorts) and self.accepts(lemma) else None

    def _add_samples_refuting_candidate(self, table: _TemplateTruthTable) -> bool:
        """Add rows of samples in which the proposed cube is true; return whether there are any."""
        before = table.count
        table.rows = self._grow_native_memory_if_needed(
            table.rows, (before + 4) * table.words_per_row
        )
        for grounding in self._groundings.values():
            grounding.instance.circuit.check_deadline()
            bindings, many = self._template_variable_assignments(
                table, grounding.instance, canonical=False
            )
            for block in grounding.blocks.values():
                table.count = self._refute(
                    block.memory, block.words, grounding.layout, table.memory, len(table.atoms),
                    bindings, many, self._cube, self._target, table.rows, before,
                )  # fmt: skip
                if table.count > before:
                    return True
        return False

    # -------------------------------------------------------------------------------- templates
    def _template_tables_for_instance(
        self, instance: EncodedInstance, variables: int
    ) -> list[_TemplateTruthTable]:
        """Return the tables of the templates that have this many variables and fit an instance."""
        if (instance, variables) not in self._templates:
            most = 4 if len(self.sorts) <= 2 else 3
            counts = [range(min(most, instance.sort_size(x)) + 1) for x in self.sorts]
            templates = [
                tuple(x for x, k in zip(self.sorts, chosen, strict=True) for _ in range(k))
                for chosen in product(*counts)
                if sum(chosen) == variables
            ]
            for sorts in templates:
                if sorts not in self._tables:
                    self._tables[sorts] = self._make_template_table(sorts)
            tables = [self._tables[sorts] for sorts in templates]
            self._templates[instance, variables] = [x for x in tables if x is not None]
        return self._templates[instance, variables]

    def _make_template_table(self, sorts: tuple[Sort, ...]) -> _TemplateTruthTable | None:
        places = {x: [i for i, y in enumerate(sorts) if x == y] for x in self.sorts}
        numbered = [
            (i, p, variables)
            for i, p in enumerate(self.predicates)
            for variables in product(*(places[x] for x in p.sorts))
        ][:MAX_ATOMS]
        if not numbered:
            return None
        memory = self._copy_records_to_native_memory(
            ((i, p.cost, len(xs), *xs) for i, p, xs in numbered), 10
        )
        return _TemplateTruthTable(
            sorts, [(p, xs) for _, p, xs in numbered], memory, self.code.allocate(512)
        )

    def _template_variable_assignments(
        self, table: _TemplateTruthTable, instance: EncodedInstance, *, canonical: bool
    ) -> tuple[Memory, int]:
        """Return the bindings of a template; with ``canonical``, one for each set of elements."""
        key = instance, canonical
        if key not in table.bindings:
            choices: list[Iterator[tuple[int, ...]]] = [
                (combinations if canonical or is_ordered(x) else permutations)(
                    range(instance.sort_size(x)), table.sorts.count(x)
                )
                for x in self.sorts
            ]
            bindings = [sum(parts, ()) for parts in product(*choices)]
            table.bindings[key] = (
                self._copy_records_to_native_memory(bindings, MAX_VARIABLES),
                len(bindings),
            )
        return table.bindings[key]

    def _state_to_truth_table_rows(
        self, table: _TemplateTruthTable, grounding: _GroundAtomsAndSamples, columns: Memory
    ) -> list[bytes]:
        bindings, many = self._template_variable_assignments(
            table, grounding.instance, canonical=True
        )
        self._targets = self._grow_native_memory_if_needed(
            self._targets, many * table.words_per_row
        )
        atoms, size = len(table.atoms), 8 * table.words_per_row
        self._project(columns, grounding.layout, table.memory, atoms, bindings, many, self._targets)
        data = bytes(self.code.view(self._targets, 0, many * size))
        return list(dict.fromkeys(data[i : i + size] for i in range(0, len(data), size)))

    # ----------------------------------------------------------------------------------- memory
    def _copy_to_native_memory(self, data: bytes) -> Memory:
        memory = self.code.allocate(len(data) // 8 + 1)
        self.code.view(memory, 0, len(data))[:] = data
        return memory

    def _copy_records_to_native_memory(
        self, records: Iterable[Sequence[int]], words: int
    ) -> Memory:
        padding = (0,) * words
        flat = [x for record in records for x in (*record, *padding[len(record) :])]
        return self._copy_to_native_memory(array("q", flat).tobytes())

    def _grow_native_memory_if_needed(self, memory: Memory, words: int) -> Memory:
        return memory if len(memory) >= words else self.code.grow(memory, 2 * words)
