"""Lists without an order, reused names and loops mean in each backend what they mean in Python."""

from pathlib import Path

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.spec.lang.leniency import is_error_of_translation
from benchmarks.checking.census import FORGOTTEN, list_refusals

from ..model_check.induction.argument.drafts import run_here
from ..model_check.runs.contract.induction import is_inductive
from .handlers import NEAR_MISSES, WRITTEN
from .operand_programs import check_programs
from .paper_programs import GRAMMAR, NODE, check_handler, generate, write_node
from .two_engines import Disagreement

DATA = Path(__file__).parents[1] / "data" / "as_python"
ENGINES = ["interpreter", "inlined", "native", "step", "circuit", "first-order"]


def test_a_sample_of_programs_agrees():
    expected = {"refused": 2} | {f"{x}: agrees": 18 for x in ENGINES}
    for engine, count in (("circuit", 1), ("first-order", 6)):
        expected |= {f"{engine}: agrees": 18 - count, f"{engine}: unsupported": count}
    assert check_programs(map(generate, range(20)), ENGINES) == expected


@pytest.mark.critical
def test_a_local_may_become_none_or_get_another_type():
    programs = ["x = 1;x = self.maybe;x", "x = n;if n:;\tx = None;x", "x = n;x = Ping(x);x"]
    assert check_programs(programs, ["interpreter"]) == {"interpreter: agrees": 3}


@pytest.mark.critical
@pytest.mark.parametrize("number", range(15))
def test_each_kind_of_handler_agrees(number):
    """The states that are left out have a tie."""
    tied = {2: 4, 4: 3, 5: 3}
    expected = f"agrees in {tied.get(number, 5)} states" + ", but forgets a loop" * (number == 8)
    assert check_handler(generate(40 + number, GRAMMAR["HANDLER"][number])) == expected


@pytest.mark.critical
@pytest.mark.parametrize("number", range(len(GRAMMAR["IDIOM"])))
def test_each_kind_of_idiom_agrees(number):
    """The prover forgets what the loops of a heap and of ``takewhile`` do."""
    seed = {3: 103, 8: 408}.get(number, number)
    assert check_handler(generate(seed, GRAMMAR["IDIOM"][number])).startswith("agrees in")


@pytest.mark.critical
@pytest.mark.parametrize(
    "program",
    [
        "self.last = min(1 << (40 + r.start), 3)",
        "d = defaultdict(set);d[0].add(1);self.last = sum(len(d[k]) for k in range(2)) + len(d)",
        "self.last = bisect.bisect([2, 1, 3], r.start)",
        "self.last = max([(1, Vote(0, 0, 0)), (2, Vote(0, 0, 1)), (1, Vote(0, 0, 2))])[0]",
    ],
    ids=["large shift", "missing key", "unsorted list", "tie"],
)
def test_an_error_that_python_does_not_have_is_left_to_python(program):
    with pytest.raises(Disagreement) as raised:
        check_handler(program)
    assert is_error_of_translation(raised.value.__cause__)


def test_a_refused_normal_form_is_blamed_for_its_own_fault(tmp_path):
    program = (
        "xs = (v for v in self.heard);self.log = sorted((v for v in xs), key=lambda v: v.slot)"
    )
    (file := tmp_path / "tied.py").write_text(write_node(program), encoding="utf-8")
    (refusal,) = list_refusals(file)
    assert refusal.cause.startswith("BP339 the result of sorted()")


@pytest.mark.critical
@pytest.mark.parametrize("program", NEAR_MISSES.values(), ids=NEAR_MISSES)
def test_a_near_miss_is_refused_or_agrees(program):
    assert check_handler(program).startswith(("refused", "agrees"))


@pytest.mark.critical
@pytest.mark.parametrize(("name", "expected", "text"), WRITTEN, ids=[x[0] for x in WRITTEN])
def test_a_written_handler_is_read_as_far_as_recorded(name, expected, text):
    """In the states that are left out, it has a tie or a repeated key."""
    outcome = check_handler(text)
    assert outcome == expected or (expected == "refused" and outcome.startswith("agrees"))


@pytest.mark.critical
def test_a_batch_that_triggers_twice_leaves_an_obligation_open():
    loop = "for p in sorted(Id):;\tif self.last < 2:;\t\tself.acks.add(p);\t\tif self.acks:;\t\t\t"
    assert check_handler(f"{loop}self.last = 1;\t\t\tself.acks.clear()") == "agrees in 0 states"


@pytest.mark.parametrize("name", ["fast_paxos_bug", "pig_paxos", "starred_median"])
def test_a_protocol_is_compiled_and_read_as_it_stands(name):
    assert list_refusals(DATA / f"{name}.py") == []


def test_a_loop_of_the_base_is_named_at_the_line_of_the_variant():
    (refusal,) = list_refusals(DATA / "restarted_snapshot.py")
    assert (refusal.tools, refusal.cause) == ((), FORGOTTEN)
    assert refusal.place.endswith("restarted_snapshot.py:27:13")


def test_the_prover_names_all_refusals_of_a_handler_but_no_consequences(tmp_path):
    lines = [
        "x = [v for v in r.votes for _ in Id][1]",
        "self.last = x.slot",
        "self.done = [v for v in self.log for _ in Id][2].slot",
    ]
    body = "".join(f"        {x}\n" for x in lines)
    (file := tmp_path / "two_refusals.py").write_text(NODE.replace("BODY", body), encoding="utf-8")
    (refusal,) = list_refusals(file)
    assert [x in refusal.cause for x in lines] == [True, False, True]
    assert "parameter of the action" not in refusal.cause


def test_prove_names_the_refusals_of_both_stages_at_once(tmp_path):
    program = "x = round(r.start);self.last = x;self.done = [k for k in self.queue for _ in Id][2]"
    (tmp_path / "both.py").write_text(write_node(program), encoding="utf-8")
    _, said = run_here(["prove", "both.py", "--jobs=1"], tmp_path)
    assert ["BP304" in said, "self.done = [k" in said, "self.last = x" in said] == [1, 1, 0]


def test_a_queue_and_a_sorted_message_are_proved_without_loop_invariants(tmp_path):
    code, said = run_here(["prove", str(DATA / "drained_queue.py"), "--jobs=1"], tmp_path)
    assert (code, "proved for every size" in said) == (0, True), said


@pytest.mark.slow
def test_the_order_of_a_variant_with_a_batch_is_proved():
    """The monitor's proof names quantifiers, and one reads a field that the loop has split off."""
    models = [x.model for x in find_models(str(DATA / "pig_paxos.py"))]
    proof = build_starting_proof(models[0].protocol, models, inherit=False).proof
    assert is_inductive(proof, "order")
