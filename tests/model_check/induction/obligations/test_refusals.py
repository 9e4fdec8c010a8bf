"""No obligations are made from a proof that the rules do not cover."""

from dataclasses import replace

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.induction.obligations.enabledness import TRUE, ActionFormulaBuilder
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.obligations.ranking import add_ranking_obligations
from ballotproof.model_check.induction.obligations.ranking_arguments import translate_method_to_ir
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.ir.sorts import BOOL
from ballotproof.model_check.passes.inline import inline
from ballotproof.spec.lang import Proof, Ranking, fair_loss
from ballotproof.spec.lang.errors import SpecError, Unsupported, UsageError
from tests.agree.two_engines import loaded

from ...frontend.idioms import Idiom
from ..ranked import load_proof
from .test_loop_invariants import POWER, list_open
from .test_loop_invariants import TEXT as WITH_LOOP_INVARIANTS

pytestmark = pytest.mark.critical

TAKEN = "@invariant\n    def completes_can_progress(self) -> bool: return True"
NO_VALUE = {
    "form": "eventually",
    "members": "def nothing(self) -> None: require(self.open)",
    "more": "pending=JobsProof.nothing",
}

NO_BOOL = NO_VALUE | {
    "members": "def amount(self) -> int: return self.fuel",
    "more": "pending=JobsProof.amount",
}
WEAKENED = {"members": "@eventually_always\n    def completes(self) -> bool: return True"}


def make_obligations(proof):
    return add_ranking_obligations(generate_obligations(proof))


@pytest.mark.parametrize(
    ("slots", "said"),
    [
        ({"members": TAKEN}, "has a premise called completes_can_progress, and that name is taken"),
        (NO_VALUE, "nothing, which is not a method of JobsProof that returns a value"),
        (
            {
                "ping_fairness": 'weakly_fair(Jobs.ping, each=("x", "x"))',
                "ping_parameter": ", x: Node, y: Node",
            },
            "name each parameter once",
        ),
        (NO_BOOL, "names amount, which returns int"),
        (WEAKENED, "completes"),
    ],
    ids=["a name is taken", "no value", "each twice", "no bool", "weakened"],
)
def test_a_ranking_outside_the_rule_is_refused(slots, said, tmp_path):
    with pytest.raises((SpecError, Unsupported), match=said):
        make_obligations(load_proof(tmp_path, slots).proof)


@pytest.mark.parametrize(
    ("change", "said"),
    [
        (lambda p: {"last": ["missing"]}, "missing"),
        (lambda p: {"lemmas": {"completes_never": []}}, "completes_never"),
        (lambda p: {"fairness": [*p.fairness, fair_loss()]}, "is for models, and not for proofs"),
        (lambda p: {"rankings": [*p.rankings] * 2}, "is the second one of completes"),
        (lambda p: {"rankings": [replace(p.rankings[0], helpful=[p.of.start])]}, "needs a dict"),
    ],
    ids=["last", "lemmas", "faults", "two rankings", "helpful"],
)
def test_a_wrong_argument_of_a_proof_is_refused(change, said, tmp_path):
    proof = load_proof(tmp_path, {}).proof
    with pytest.raises(SpecError, match=said):
        make_obligations(replace(proof, **change(proof)))


def test_a_misspelt_obligation_selects_no_empty_proof(tmp_path):
    conditions = make_obligations(load_proof(tmp_path, {}).proof)
    with pytest.raises(UsageError, match="did you mean start"):
        conditions.select_obligations(["strat"])


def test_a_loop_invariant_is_no_part_of_a_proof_of_liveness():
    """It does not show that its loop ends."""
    text = WITH_LOOP_INVARIANTS.replace("protocol=Ledgers", "protocol=Argument")
    with loaded(text) as (model,):
        cls = model.protocol
        ranking = Ranking(of=cls.no_debt, rank=cls.no_debt, helpful={})
        proof = Proof(name="p", protocol=cls, of=cls.__base__, rankings=[ranking])
        with pytest.raises(SpecError, match="is a loop invariant in a proof of liveness"):
            generate_obligations(proof)


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        (POWER, "if power:\n            return True", "may end without returning"),
        ("power: int, rounds", "power, rounds", "power has no type"),
    ],
)
def test_a_loop_invariant_has_types_and_a_value(old, new, said):
    with pytest.raises(SpecError, match=said):
        list_open((old, new))


@pytest.mark.parametrize("intersect", [True, False])
def test_a_rank_assumes_of_quorums_only_what_its_proof_does(intersect):
    idiom = Idiom(
        top="class Quorum(QuorumOf[Node]): pass",
        methods="@action\ndef use(self, q: Quorum) -> None:\n    self.n = 0\n"
        "def rank(self, q: Quorum) -> bool:\n    return all(self.acked[x] == 1 for x in q)",
    )
    with loaded(idiom.text) as (model,):
        cls = model.protocol
        proof = Proof(name="p", protocol=cls, of=cls, quorums_intersect=intersect)
        (quorum,) = translate_method_to_ir(
            proof, generate_obligations(proof).spec, "rank"
        ).parameters
    assert quorum.sort.intersecting is intersect


def formula_of_enabledness(loop):
    idiom = Idiom(
        fields="up: Set[Node]\nseen: Map[Node, int]",
        init="self.up = Set()\nself.seen = fill(Node, 0)",
        methods=f"@action\ndef act(self, a: Node) -> None:\n    {loop}\n"
        "    require(self.acked[a] == 2)",
    )
    with loaded(idiom.text) as (model,):
        (action,) = (x for x in inline(read(model.protocol, model)).actions if x.name == "act")
        builder = ActionFormulaBuilder()
        return builder.quantify_over_enabled_steps(n.FoldOp.ANY, action, lambda _: TRUE)


def test_a_loop_that_sets_each_entry_may_precede_a_guard():
    assert isinstance(formula_of_enabledness("for x in Node: self.acked[x] = 2"), n.Fold)


@pytest.mark.parametrize(
    "loop",
    [
        "for x in self.up: self.acked[x] = 2",
        "for x in Node: self.acked[x] = 1; self.acked[x] = 2",
        "for x in Node: self.acked[a] = 2",
        "for x in Node: self.acked[x] = self.seen[x]; self.seen[x] = 2",
    ],
)
def test_no_other_loop_is_taken_for_one_that_sets_each_entry(loop):
    with pytest.raises(Unsupported, match="when act is enabled"):
        formula_of_enabledness(loop)


def test_a_name_without_a_value_is_not_left_free_in_a_formula():
    with pytest.raises(Unsupported, match="`x` is not assigned on every path"):
        ActionFormulaBuilder().substitute_variables(n.Var("x", BOOL), {})


def test_a_helpful_action_may_not_assign_its_parameter(tmp_path):
    """The front end refuses that today, so the test changes the IR."""
    conditions = generate_obligations(load_proof(tmp_path, {}).proof)
    start, ping, *others = conditions.spec.actions
    again = n.Let("x", n.Var("x", ping.parameters[0].sort))
    actions = (start, replace(ping, body=(again, *ping.body)), *others)
    with pytest.raises(Unsupported, match="ping assigns its parameter x"):
        add_ranking_obligations(replace(conditions, spec=replace(conditions.spec, actions=actions)))
