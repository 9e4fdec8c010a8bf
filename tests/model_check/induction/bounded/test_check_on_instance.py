"""``prove --bounded``: what is shown of a proof on its instances, and how it ends."""

from __future__ import annotations

import json
import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import msgspec
import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.itf import ItfCodec, ItfDocument
from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.discovery.discover import FoundProof, find_protocol
from ballotproof.model_check.discovery.proofs import find_proofs
from ballotproof.model_check.induction.bounded.bounded_json import instance_result_to_json
from ballotproof.model_check.induction.bounded.check_on_instance import (
    InstanceProofVerdict,
    ReachabilityLimits,
    check_proof_on_instance,
)
from ballotproof.model_check.induction.bounded.finite_instance import (
    FiniteInstance,
    ObligationStatus,
)
from ballotproof.model_check.induction.bounded.vacuity import check_vacuity
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.proofs.paxos.single_decree import PROOFS as SINGLE_DECREE
from ballotproof.spec.consensus import Value
from ballotproof.spec.lang import Model, Proof, Protocol, action, invariant, require
from ballotproof.spec.lang.errors import Unsupported
from ballotproof.spec.lang.quorum import at_least
from ballotproof.spec.paxos.single_decree import Promise, SingleDecree
from ballotproof.spec.voting import Acceptor, Ballot, Quorum

from ..small import CARELESS, LOCK, LOOSE_STACK, STACK, Stack

PAXOS = Proof(name="as shipped", protocol=SingleDecree, of=SingleDecree)
TWO_BALLOTS = Model(
    name="2 ballots", protocol=SingleDecree, sizes={Acceptor: 3, Ballot: 2, Value: 2}
)


def test_a_cti_is_small_and_real() -> None:
    """Without `promises_kept` an acceptor may have promised what it has not noted."""
    made = check_proof_on_instance(generate_obligations(PAXOS), TWO_BALLOTS)
    assert made.outcome is InstanceProofVerdict.NOT_INDUCTIVE
    assert [c.cell.name for c in made.ctis] == [
        "promise/promises_truthful",
        "propose/proposals_safe",
        "accept/promises_truthful",
    ]
    accept = made.ctis[2]
    assert (
        "\n".join(accept.report_lines())
        == """\
  a state with the invariant
    promised = {every key: None}
    vote = {every key: None}
    sent = {Accept(b0, v1), Promise(a1, b1, None)}
  accept(a1, Accept(b0, v1))
    promised[a1]: None -> b0
    vote[a1]: None -> Vote(b0, v1)
    sent: + Accepted(a1, b0, v1)
promises_truthful is false afterwards
  A promise reports a vote that was cast, and its sender has cast no other between that one and \
the ballot of the promise, not even later.
  with m = Promise(a1, b1, None), n = Accepted(a1, b0, v1)
  `last is not None` is false"""
    )
    assert made.seen is not None
    assert (made.seen.states, made.seen.complete, made.seen.broken) == (3_921, True, None)
    assert all(j.reach is not None and j.reach.never for j in made.diagnosed)
    text = "\n".join(made.report_lines())
    assert text.count("This state is unreachable (all 3,921 states searched).") == 3
    assert "All 3,921 states of the instance were explored" in text


def test_a_false_invariant_is_refuted_by_a_behaviour() -> None:
    made = check_proof_on_instance(generate_obligations(CARELESS), CARELESS.instances[0])
    assert made.outcome is InstanceProofVerdict.REFUTED
    assert made.seen is not None
    assert made.seen.broken is not None
    assert made.seen.broken.claim.name in {"first_asks_first", "kept"}
    assert made.seen.broken.steps == 2


def test_the_way_to_the_state_is_shown_if_there_is_one() -> None:
    made = check_proof_on_instance(generate_obligations(CARELESS), CARELESS.instances[0])
    kept = next(j for j in made.diagnosed if j.cti.cell.name == "give/kept")
    assert kept.reach is not None
    assert kept.reach.way is not None
    assert dict(kept.reach.way.last) == dict(kept.cti.behaviour.initial)
    text = "\n".join(made.report_lines())
    assert "This state is reachable in 3 steps:" in text
    assert "a property is violated in a reachable state" in text


def test_a_candidate_is_held_back_and_said_to_exclude() -> None:
    (proof,) = SINGLE_DECREE
    held_back = replace(proof, candidates=["promises_kept", "votes_recorded"])
    conditions = generate_obligations(held_back)
    assert "promises_kept" not in conditions.invariants_by_name
    made = check_proof_on_instance(conditions, TWO_BALLOTS)
    assert made.outcome is InstanceProofVerdict.NOT_INDUCTIVE
    excluded = {j.cti.cell.name: j.excluded for j in made.diagnosed}
    assert excluded == {
        "promise/promises_truthful": ("votes_recorded",),
        "propose/proposals_safe": ("promises_kept",),
        "accept/promises_truthful": ("promises_kept",),
    }
    said = "The candidate `promises_kept` excludes it, and holds in every reachable state."
    assert said in made.report_lines()
    assert not check_proof_on_instance(generate_obligations(proof), TWO_BALLOTS).diagnosed


class Guess(SingleDecree):
    """Candidates that are no lemmas."""

    @invariant
    def promises_only_none(self) -> bool:
        return all(m.vote is None for m in self.sent.of(Promise))

    @invariant
    def nothing(self) -> bool:
        return True


def test_a_candidate_that_is_false_or_says_nothing_is_told_apart() -> None:
    proof = Proof(
        name="x", protocol=Guess, of=SingleDecree, candidates=["promises_only_none", "nothing"]
    )
    made = check_proof_on_instance(
        generate_obligations(proof), replace(TWO_BALLOTS, protocol=Guess)
    )
    text = made.report_lines()
    assert made.seen is not None
    assert made.seen.candidates == {"promises_only_none": 7, "nothing": None}
    assert "No candidate excludes it: `promises_only_none`, `nothing`." in text


class Mistaken(Stack):
    """Pops what is not there, and soon."""

    @action
    def pop(self) -> None:
        require(self.items[self.top - 1] or self.top > 0)
        self.top = self.top - 1


def test_a_mistake_that_is_made_ends_in_its_explanation() -> None:
    model = replace(STACK.instances[0], protocol=Mistaken)
    made = check_proof_on_instance(
        generate_obligations(Proof(name="x", protocol=Mistaken, of=Mistaken)), model
    )
    assert made.outcome is InstanceProofVerdict.MISTAKEN
    text = "\n".join(made.report_lines())
    assert "an error is raised in a reachable state" in text


def test_a_mistake_is_a_cell_of_its_own() -> None:
    effort = ReachabilityLimits(states=100, more=100, steps=2)
    made = check_proof_on_instance(
        generate_obligations(LOOSE_STACK), LOOSE_STACK.instances[0], effort=effort
    )
    failing = {c.name for c in made.matrix.obligations_with_status(ObligationStatus.FAILS)}
    assert failing == {"pop/defined", "push/top_known"}
    text = "\n".join(made.report_lines())
    assert "evaluating pop raises an error" in text
    assert re.search(r"not reached within \d+ steps \(100 states explored\); longer behav", text)
    assert "BP504" in text or "outside a sequence" in text


def test_what_is_vacuous_is_not_proved() -> None:
    made = check_proof_on_instance(generate_obligations(STACK), STACK.instances[0])
    assert not made.matrix.obligations_with_status(ObligationStatus.FAILS)
    assert made.vacuity is not None
    assert made.vacuity.dead == ("never",)
    assert made.outcome is InstanceProofVerdict.VACUOUS
    uncrossed = replace(TWO_BALLOTS, quorums={Quorum: at_least(1)}, assume=False)
    vacuity = check_vacuity(FiniteInstance(generate_obligations(PAXOS), uncrossed))
    assert vacuity.laws == ("Quorum_intersect",)
    assert vacuity.is_vacuous


def test_too_little_work_leaves_cells_open() -> None:
    made = check_proof_on_instance(generate_obligations(PAXOS), TWO_BALLOTS, resources=1)
    assert made.matrix.obligations_with_status(ObligationStatus.UNKNOWN)
    assert made.outcome in (InstanceProofVerdict.UNKNOWN, InstanceProofVerdict.NOT_INDUCTIVE)


def test_what_is_not_bounded_cannot_be_laid_out() -> None:
    with pytest.raises(Unsupported, match="lengths=2"):
        FiniteInstance(generate_obligations(STACK), Model(name="open", protocol=STACK.protocol))
    huge = replace(STACK.instances[0], lengths=30)
    with pytest.raises(Unsupported, match="smaller sizes"):
        FiniteInstance(generate_obligations(STACK), huge)


def prove(*arguments: str) -> tuple[int, str]:
    result = CliRunner().invoke(main, ["prove", "--bounded", *arguments])
    return result.exit_code, result.output


def test_the_command_says_how_it_ends() -> None:
    code, text = prove("commit.two_phase")
    assert code == 0, text
    assert "inductive on this instance" in text
    here = str(Path(__file__).parents[1] / "shown.py")
    assert prove(here, "--quiet")[0] == 12
    code, text = prove(f"{here}::Lock", "--quiet")
    assert (code, text.count("\n")) == (0, 1)
    code, text = prove(f"{here}::Lock", "--obligation", "give/holder_asked")
    assert code == 14
    assert "1 of 1 proof obligations hold: in part" in text
    assert "inductive" not in text
    code, text = prove(f"{here}::Lock", "--obligation", "give/nothing")
    assert code == 64
    assert "there is no proof obligation 'give/nothing'; names look like" in text
    code, text = prove(f"{here}::Lock", "--candidate", "holder_asked")
    assert code == 64
    assert "--candidate: holder_asked is not an invariant that the proof Lock adds" in text
    code, text = prove("voting", "--states", "10", "--depth", "1", "--quiet")
    assert (code, text.count("\n")) == (0, 1)


class Wires(Protocol):
    """Nothing is ever on, but of the last wire that is not said."""

    x: bool
    y: bool
    z: bool

    def init(self) -> None:
        self.x = False
        self.y = False
        self.z = False

    @action
    def one(self) -> None:
        self.x = self.z

    @action
    def two(self) -> None:
        self.x = self.z

    @action
    def three(self) -> None:
        self.y = self.z

    @invariant
    def x_off(self) -> bool:
        return not self.x

    @invariant
    def y_off(self) -> bool:
        return not self.y


def test_what_fails_and_is_not_shown_is_named() -> None:
    """Counterexamples are shown of each claim first, so those left out are not the last ones."""
    made = check_proof_on_instance(
        generate_obligations(Proof(name="x", protocol=Wires, of=Wires)),
        Model(name="m", protocol=Wires),
        ctis=2,
    )
    failing = [c.name for c in made.matrix.obligations_with_status(ObligationStatus.FAILS)]
    assert failing == ["one/x_off", "two/x_off", "three/y_off"]
    assert [c.cell.name for c in made.ctis] == ["one/x_off", "three/y_off"]
    assert [c.name for c in made.failures_not_displayed] == ["two/x_off"]
    assert "  1 more fails: two/x_off" in made.report_lines()


@pytest.mark.parametrize(
    ("given", "said"),
    [
        (["--seeds", "2"], "--seeds is for proofs for every size"),
        (["--smtlib", "questions"], "--smtlib is for proofs for every size"),
        (["--no-cache"], "leave out --cache and --no-cache, or --bounded"),
        (["--cache"], "leave out --cache and --no-cache, or --bounded"),
        (["--minimise"], "--minimise is for proofs for every size"),
        (["--graph", "x.svg"], "--graph is for proofs for every size"),
        (["--solver", "both"], "there are z3 and cadical"),
    ],
    ids=str,
)
def test_what_bounded_does_not_do_is_refused(given: list[str], said: str) -> None:
    code, text = prove("consensus", *given)
    assert code == 64
    assert said in text


@pytest.mark.parametrize(
    ("given", "said"),
    [
        (["--ctis", "3"], "--ctis applies only to finite instances; add --bounded"),
        (["--candidate", "holder_asked"], "candidates of the Proof"),
        (["--states", "10"], "--max-states applies only to finite instances; add --bounded"),
        (["--depth", "10"], "--depth applies only to finite instances; add --bounded"),
        (["--solver", "cadical"], "--solver cadical is for --bounded"),
    ],
    ids=str,
)
def test_what_only_bounded_does_is_refused_without_it(given: list[str], said: str) -> None:
    """Given with the value that is the default, too."""
    result = CliRunner().invoke(main, ["prove", "consensus", *given])
    assert result.exit_code == 64
    assert said in result.output


# ------------------------------------------------------------------------------------- as data
def answer_of(*arguments: str) -> tuple[int, dict[str, Any]]:
    code, text = prove(*arguments, "--json")
    document: dict[str, Any] = json.loads(text)
    assert document["exit_code"] == code
    return code, document


def test_the_document_has_each_condition_and_each_behaviour(tmp_path: Path) -> None:
    here = str(Path(__file__).parents[1] / "shown.py")
    code, document = answer_of(here)
    assert code == 12
    assert document["errors"] == []
    assert {"ballotproof", "python", "z3"} <= document["versions"].keys()
    lock, careless = document["proofs"]
    assert (lock["exit_code"], careless["exit_code"]) == (0, 12)
    made = check_proof_on_instance(generate_obligations(CARELESS), CARELESS.instances[0])
    (shown,) = careless["instances"]
    assert shown["verdict"] == "a claim is false"
    assert {c["name"]: c["status"] for c in shown["conditions"]} == {
        name: s.value for name, s in made.matrix.standing.items()
    }
    assert [c["condition"] for c in shown["ctis"]] == ["give/first_asks_first", "give/kept"]
    assert shown["ctis"][1]["claim"]["name"] == "kept"
    small = Path(__file__).parents[1] / "small.py"  # where the class stands
    codec = ItfCodec(CARELESS.protocol, made.model.universe())
    for j, told in zip(made.diagnosed, shown["ctis"], strict=True):
        read = msgspec.convert(told["trace"], ItfDocument)
        assert codec.decode_behaviour(read) == j.cti.behaviour
    for trace, steps, ends in (
        (shown["ctis"][1]["reach"]["trace"], 3, 0),  # the invariants hold there, and fall next
        (shown["seen"]["broken"]["trace"], 2, 12),
    ):
        file = tmp_path / "way.itf.json"
        file.write_text(json.dumps(trace))
        replayed = CliRunner().invoke(
            main, ["replay", str(file), "--json", "--protocol", f"{small}::Careless"]
        )
        assert replayed.exit_code == ends
        taken = json.loads(replayed.output)
        assert taken["real"]
        assert len(taken["states"]) == steps + 1


def test_the_document_is_the_same_of_one_process_and_of_two() -> None:
    def timeless(document: dict[str, Any]) -> dict[str, Any]:
        for proof in document["proofs"]:
            for told in proof["instances"]:
                del told["seconds"]
        return document

    here = str(Path(__file__).parents[1] / "shown.py")
    one, two = (timeless(answer_of(here, "--jobs", n)[1]) for n in ("1", "2"))
    assert one == two
    assert prove(here, "--jobs", "1") == prove(here, "--jobs", "2")


def test_a_mistake_is_told_as_data() -> None:
    effort = ReachabilityLimits(states=100, more=100, steps=2)
    made = check_proof_on_instance(
        generate_obligations(LOOSE_STACK), LOOSE_STACK.instances[0], effort=effort
    )
    told = instance_result_to_json(
        FoundProof("mine.py", LOOSE_STACK), made, ExitCode.INCONCLUSIVE, 0.0
    )
    by_name = {c.condition: c for c in told.ctis}
    popped = by_name["pop/defined"]
    assert popped.claim is None
    assert popped.error is not None
    assert popped.error.code == "BP504"
    assert popped.error.place is not None
    assert popped.error.place.startswith("tests/model_check/induction/small.py:")
    assert popped.reach is not None
    assert (popped.reach.reached, popped.reach.never) == (False, False)
    assert by_name["push/top_known"].error is None


def test_a_proof_that_cannot_be_laid_out_is_told_beside_the_others(tmp_path: Path) -> None:
    """In text on standard error, in the document among the errors; the others are asked about."""
    file = tmp_path / "mine.py"
    file.write_text(
        "from dataclasses import replace\n"
        "from tests.model_check.induction.small import LOCK, STACK\n"
        "from ballotproof.spec.lang import Model\n"
        "OPEN = Model(name='open', protocol=STACK.protocol, lengths=2, integers=(0, 10**9))\n"
        "PROOFS = [replace(STACK, instances=[OPEN]), LOCK]\n"
    )
    code, document = answer_of(str(file))
    assert code == 64
    (error,) = document["errors"]
    assert (error["proof"], error["model"], error["exit_code"]) == ("stack", "open", 64)
    assert "at most 200,000" in error["error"]["message"]
    assert [len(p["instances"]) for p in document["proofs"]] == [0, 1]
    code, text = prove(str(file))
    assert code == 64
    assert "at most 200,000" in text
    assert "inductive on this instance" in text


def test_an_instance_without_bounds_gets_default_ones_in_its_name(tmp_path: Path) -> None:
    (tmp_path / "unbounded.py").write_text(
        "from dataclasses import replace\n"
        "from tests.model_check.induction.small import STACK\n"
        "from ballotproof.spec.lang import Model\n"
        "PROOFS = [replace(STACK, instances=[Model(name='open', protocol=STACK.protocol)])]\n"
    )
    _, text = prove(str(tmp_path / "unbounded.py"))
    assert "open, lengths=2" in text
    assert "9 of 9 proof obligations hold" in text


def test_a_trace_of_a_shipped_proof_names_its_class() -> None:
    (found,) = find_proofs("paxos.single_decree")
    assert found.source == "proofs.paxos.single_decree::SingleDecreeProof"
    assert find_protocol(found.source) is found.proof.protocol


def test_what_an_action_does_not_touch_is_marked_so() -> None:
    made = check_proof_on_instance(generate_obligations(LOCK), LOCK.instances[0])
    assert made.outcome is InstanceProofVerdict.INDUCTIVE
    assert made.matrix.untouched == set()
    paxos = check_proof_on_instance(generate_obligations(PAXOS), TWO_BALLOTS, ctis=0)
    assert {"prepare/agreement", "promise/validity"} <= paxos.matrix.untouched
    assert "accept/agreement" not in paxos.matrix.untouched
