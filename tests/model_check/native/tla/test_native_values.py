"""The kernel's shortcuts for large values give the answers of the evaluator.

Method: both get the same random values, whose seed is the parameter.
"""

from array import array
from contextlib import suppress
from itertools import combinations
from random import Random
from unittest.mock import patch

import pytest

from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.kernels.address_intrinsics import call_node_function_pointer
from ballotproof.model_check.native.kernels.intrinsics import ld, ld32, sto32
from ballotproof.model_check.native.tla.heap import Heap, NotCompilable
from ballotproof.model_check.native.tla.kernel import comparability, symmetry, values
from ballotproof.model_check.native.tla.kernel import layout as at
from ballotproof.model_check.native.tla.search.breadth_first import TlaSearch
from ballotproof.model_check.tla.evaluate.comparability import _find_incomparable_parts
from ballotproof.model_check.tla.evaluate.symmetry import make_permuter
from ballotproof.model_check.tla.evaluate.values import ModelValue, make_canonical_function

from .test_native import checked, outcome, put

MODULE = """EXTENDS TLC
CONSTANTS P, Q
VARIABLES x, y
Init == x = {} /\\ y = 0
Next == UNCHANGED <<x, y>>
All == Permutations(P) \\cup Permutations(Q)"""
NAMES = "pa", "pb", "pc", "qa", "qb", "unmoved"


@pytest.fixture
def kernel(tmp_path):
    given = "CONSTANTS P = {pa, pb, pc} Q = {qa, qb} INIT Init NEXT Next SYMMETRY All"
    return checked(put(tmp_path, MODULE, given), "native")[1].kernel


def draw_type(random, depth):
    """Return a function that draws values of one type. With the probability that it is given, a
    part has another type."""
    atoms = [(2, 3, 4), ("a", "b"), [*map(ModelValue.get_or_create, NAMES)]]
    own, other = random.sample(atoms, 2)
    form = random.choice(["set", "sequence", "tuple", "record", "function"]) if depth else "atom"
    first, second = (draw_type(random, random.randrange(depth)) if depth else None for _ in "12")
    length = random.choice([1, 2, at.MOST_FIELDS, at.MOST_FIELDS + 1])

    def draw(wrong):
        if random.random() < wrong:
            return random.choice([*other, (), (2, 3), make_canonical_function({"a": 2, "b": 3})])
        match form:
            case "set":
                return frozenset(first(wrong) for _ in range(random.randrange(6)))
            case "sequence":
                return tuple(first(wrong) if i == length - 1 else 2 for i in range(length))
            case "tuple":
                return first(wrong), second(wrong)
            case "record":
                return make_canonical_function(
                    {"a": first(wrong), random.choice("bc"): second(wrong)}
                )
            case "function":
                return make_canonical_function(
                    {first(wrong): second(wrong) for _ in range(random.randrange(3))}
                )
            case _:
                return random.choice(own)

    return draw


def apply(kernel, op, *arguments):
    program = kernel.program
    slots = [program.intern_constant_slot(kernel.heap.encode(x)) for x in arguments]
    return kernel.runner.call("evaluate_constant", program.emit_node(op, slots))


@pytest.mark.critical
@pytest.mark.parametrize("seed", range(3))
def test_inferred_types_hide_no_clash(seed, kernel):
    """The kernel may leave more to the evaluator than it must, but not values of one type."""
    random, heap = Random(seed), kernel.heap
    clashes = skipped = 0
    for _ in range(250):
        draw, wrong = draw_type(random, 3), random.choice([0, 0, 0.05])
        s = frozenset(draw(wrong) for _ in range(12))
        with suppress(NotCompilable):  # a set of several kinds
            clash = any(_find_incomparable_parts(a, b) for a, b in combinations(s, 2))
            allowed = {at.BAD} if clash else {heap.encode(len(s)), *[at.BAD] * bool(wrong)}
            assert apply(kernel, "cardinality", s) in allowed, s
            for x in [x for x in (draw(0), draw(0.1), draw(0.3)) if x not in s]:
                clash = any(_find_incomparable_parts(x, y) for y in s)
                assert apply(kernel, "in", x, s) in ({at.BAD} if clash else {at.BAD, at.FALSE}), (
                    x,
                    s,
                )
                fits = comparability.matches_element_type_of_set(
                    heap.m, heap.encode(s), heap.encode(x)
                )
                assert not (fits and clash), (x, s)
                clashes, skipped = clashes + clash, skipped + fits
    assert min(clashes, skipped) > 20


def in_lanes(kernel, op, lanes, *data):
    """Return the results of a node for each of some tuples of operands, computed in one call."""
    program, words = kernel.program, kernel.words
    slots = range(at.CONSTANTS - len(lanes[0]), at.CONSTANTS)
    for slot, column in zip(slots, zip(*lanes, strict=True), strict=True):
        numbers = [*map(kernel.heap.encode, column), *[0] * (len(lanes) % 2)]
        words[slot] = program.store_bytes(array("i", numbers).tobytes())
    node, out = program.emit_node(op, slots, *data), words[at.STACK]
    call_node_function_pointer(
        ld(node, 0), kernel.heap.m, node, words[at.ALL_LANES], len(lanes), out, out + at.COLUMN
    )
    return [ld32(out, lane) for lane in range(len(lanes))]


def test_runs_of_lanes_with_one_domain_are_applied_like_single_ones(kernel):
    random, lanes = Random(0), []
    keys = [*range(-1, 11), *"abcdefghij", (), ModelValue.get_or_create("pa")]
    while len(lanes) < at.LANES - 9:
        among = random.choice([keys[:12], keys[12:22], range(1, 11)])
        domain = among[: random.randrange(11)]
        for _ in range(random.randint(1, 9)):
            f = make_canonical_function({key: random.randrange(99) for key in domain})
            other = random.choice([f] * 9 + [5, frozenset(domain), "ab"])
            lanes.append((other, random.choice([*domain, *random.sample(keys, 3)])))

    def expected(f, key):
        entries = dict(enumerate(f, 1)) if isinstance(f, tuple) else f
        is_defined = isinstance(entries, dict) and key in entries
        return kernel.heap.encode(entries[key]) if is_defined else at.BAD

    assert in_lanes(kernel, "apply", lanes) == [expected(*lane) for lane in lanes]


def test_membership_in_many_lanes_is_that_in_single_ones(kernel):
    random, lanes = Random(0), []
    while len(lanes) < 400:
        draw = draw_type(random, 2)
        s = frozenset(draw(0) for _ in range(random.randrange(20)))
        for x in (draw(0), draw(0.3), draw(0), draw(0.3)):
            with suppress(NotCompilable):
                kernel.heap.encode(x)
                lanes.append((x, s))
    found = in_lanes(kernel, "in", lanes)
    assert found == [apply(kernel, "subset", frozenset([x]), s) for x, s in lanes]
    assert [v == at.TRUE for v in found] == [x in s for x, s in lanes]
    assert set(found) == {at.BAD, at.FALSE, at.TRUE}


def test_sets_of_every_size_are_sorted_and_have_no_duplicates(kernel):
    random = Random(0)
    sizes = range(at.MOST_RANKED + 20)
    lists = [random.choices([-at.LARGEST, at.LARGEST, *range(-n, n)], k=n) for n in sizes]
    found = in_lanes(kernel, "range", [(tuple(items),) for items in lists])
    assert found == [kernel.heap.encode(frozenset(items)) for items in lists]


@pytest.mark.parametrize(("rounds", "grows"), [(1, False), (6, True)])
def test_a_memo_table_grows_only_for_keys_that_return(rounds, grows, kernel):
    program, words, t = kernel.program, kernel.words, kernel.specialiser.t
    x = kernel.specialiser.now[0]
    node = program.compile_operand(
        t("size", t("subsets", t("set", x, t.constant(-1))), data=(at.SET,))
    )
    counters, out = words[at.THREAD_LOCAL] + ld(node, at.X), words[at.STACK]
    for first in [*range(0, 10 * at.LANES, at.LANES)] * rounds:
        for lane in range(at.LANES):
            sto32(words[at.SLOTS], lane, 2 * (first + lane) + 1)
        lanes = words[at.ALL_LANES], at.LANES
        call_node_function_pointer(ld(node, 0), kernel.heap.m, node, *lanes, out, out + at.COLUMN)
        assert {ld32(out, lane) for lane in range(at.LANES)} == {kernel.heap.encode(4)}
    assert (ld(counters, at.MASK) >= at.FEWEST_RESULTS) == grows


def draw_orbits(kernel, seed, count):
    """Yield for each of some states all its images, as rows."""
    random = Random(seed)
    permuters = [lambda v: v, *map(make_permuter, kernel.formulas.group)]
    for _ in range(count):
        state = [draw_type(random, random.randint(0, 3))(0) for _ in "xy"]
        yield frozenset(kernel.encode(tuple(map(permute, state))) for permute in permuters)


@pytest.mark.parametrize("vectors", [1, 1000])
@pytest.mark.parametrize("seed", range(2))
def test_all_images_of_a_state_have_one_of_them_as_their_key(seed, vectors, kernel):
    kernel.words[at.VECTORS] = vectors
    sizes = set()
    for orbit in draw_orbits(kernel, seed, 150):
        (key,) = {kernel.encode_row_for_store(row)[:8] for row in orbit}
        assert tuple(memoryview(key).cast("i"))[::-1] in orbit  # y looks smaller than x
        sizes.add(len(orbit))
    assert sizes == {1, 2, 3, 6, 12}


def test_a_collision_of_hashes_separates_no_images(kernel):
    """The kernel runs as Python here, with one hash for all sets and one for all functions."""
    m, every = kernel.heap.m, kernel.words[at.PERMUTATIONS]
    to = kernel.words[at.STACK]
    with patch.object(symmetry, "add_pair_hashes8", lambda *_: None):
        for orbit in draw_orbits(kernel, 0, 12):
            least = set()
            for v, _ in orbit:
                few = values.intern_if_draft(
                    m, symmetry.apply_least_permutations_operator(m, 1, every, v, to), to
                )
                least.add(
                    values.intern_if_draft(m, symmetry.apply_permuted_operator(m, few, v, to), to)
                )
            assert len(least) == 1


def test_only_the_least_image_is_built(kernel):
    p, q = ([*map(ModelValue.get_or_create, names)] for names in (NAMES[:3], NAMES[3:5]))
    kernel.encode_row_for_store(kernel.encode(((*p, *q), 0)))
    before = kernel.words[at.VALUES_USED]
    for i in range(100):
        kernel.encode_row_for_store(kernel.encode(((*p, *q, i), 0)))
    assert kernel.words[at.VALUES_USED] - before <= 2 * 100 + 12  # and the tuples of one exchange


def draw_except(random):
    """Return an EXCEPT whose clauses may share keys, read earlier ones, or leave the domain."""
    clauses = []
    for _ in range(random.randint(2, 5)):
        key = random.choice(["[i]", "[i]", "[i + 1]", "[1]"])
        clauses.append("!" + key + random.choice([
            ".a = (@ + 1) % 3", ".a = f[1].a", ".b[i] = 1 - @", ".b[1] = i % 2", ".c = 1 \\div 0",
            ".b = <<@[2], @[1]>>", " = [@ EXCEPT !.a = @ \\div 2]", " = f[2]",
        ]))  # fmt: skip
    return f"[f EXCEPT {', '.join(clauses)}]"


@pytest.mark.parametrize("seed", range(4))
def test_clauses_of_except_are_applied_in_order(seed, tmp_path):
    random = Random(seed)
    steps = " \\/ ".join(f"f' = {draw_except(random)}" for _ in range(6))
    module = rf"""EXTENDS Naturals
VARIABLES f, n
Init == f = [i \in 1..2 |-> [a |-> i, b |-> <<0, 1>>]] /\ n \in 0..2
Next == n' = (n + 1) % 3 /\ \E i \in {{n, n + 1}} : {steps}"""
    path, limits = put(tmp_path, module, "INIT Init NEXT Next"), Limits(depth=5)
    found = outcome(path, "native", limits=limits)
    assert found is not None
    assert found == outcome(path, "interpret", limits=limits)
    assert checked(path, "native")[1].fallback.calls == 0


@pytest.mark.parametrize("value", ["SUBSET {g[n]}", "{g[n]} \\X {1}", "Log[n]"])
@pytest.mark.parametrize("later", ["![1].a = 2", "![1] = [a |-> 2]"])
def test_an_error_in_a_value_that_a_later_clause_replaces(value, later, tmp_path):
    """TLC reports the error too. The search must find it without the help of validation."""
    module = rf"""EXTENDS Naturals
VARIABLES f, n
g == <<1, 2>>
Log == <<[time |-> 2000000000], [time |-> 2000000001]>>
Init == f = <<[a |-> 0]>> /\ n \in 1..3
Next == n' = n /\ f' = [f EXCEPT ![1].a = {value}, {later}]"""
    with patch.object(TlaSearch, "_cross_check_with_evaluator", return_value=None):
        assert outcome(put(tmp_path, module, "INIT Init NEXT Next"), "native") is None


@pytest.mark.parametrize(
    "collect", [frozenset, lambda keys: make_canonical_function({k: k[::-1] for k in keys})]
)
def test_numbers_do_not_depend_on_the_order_of_python(collect):
    """They decide which state of an orbit is expanded, and so the count if a CHOOSE breaks the
    SYMMETRY. Python's order of strings and model values changes from run to run."""
    parts = [(i, i * i + 100) for i in range(40)]
    first, second = collect(parts), collect(parts[::-1])
    assert first == second
    assert list(first) != list(second)

    def numbers_after(value):
        heap = Heap(1 << 26)
        heap.encode(("nested", value))
        return [heap.encode(x) for part in parts for x in (part, part[::-1])]

    assert numbers_after(first) == numbers_after(second)
