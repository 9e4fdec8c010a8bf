"""A proof inherits invariants through a refinement, and never in a circle."""

from __future__ import annotations

import hashlib
import json
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.induction.certificates import checker
from ballotproof.model_check.induction.proof_reuse import find_existing_proof
from ballotproof.model_check.induction.solving.prover import ProofStatus, ProverSettings
from ballotproof.model_check.runs.cache_keys import VerdictCacheKeys, is_cacheable
from ballotproof.model_check.runs.proving.prove import _all_obligations, prove
from ballotproof.spec.lang import (
    Const,
    Durable,
    Map,
    Model,
    Proof,
    Protocol,
    Sort,
    Volatile,
    action,
    assumption,
    fill,
    invariant,
    refines,
    require,
)
from ballotproof.spec.lang.errors import SpecError, UsageError
from tests.agree.failing_runs import fails_in_a_run

QUICK = ProverSettings(resources=200_000, thorough=False)


class Node(Sort):
    pass


class Dials(Protocol):
    """Each node sets its dial to 0, 1 or 2, or tells its value to all."""

    extra = Const[int]()  # 0 in the instances, so only the solver sees what a variant does with it
    dial: Volatile[Map[Node, int]]
    told: Durable[Map[tuple[Node, Node], int]]

    def init(self) -> None:
        self.dial = fill(Node, 0)
        self.told = fill((Node, Node), 0)

    @action
    def turn(self, a: Node, to: int) -> None:
        require(to in range(3))
        self.dial[a] = to

    @action
    def tell(self, a: Node) -> None:
        for b in Node:
            self.told[a, b] = self.dial[a]

    @invariant
    def in_range(self) -> bool:
        return all(0 <= self.dial[a] <= 2 for a in Node)


class Mirrors(Dials):
    """A node may also mirror its dial, which is a turn only because the dial is in range."""

    @action
    def mirror(self, a: Node) -> None:
        self.dial[a] = 2 - self.dial[a]

    @refines(Dials, restarts=True)
    def dials(self) -> Dials:
        return Dials(dial=self.dial, told=self.told)

    def turned(self, a: Node) -> int:
        return self.dial[a]


class StartsOutside(Mirrors):
    def init(self) -> None:
        super().init()
        self.dial = fill(Node, 3 if self.extra > 0 else 0)


class StepsOutside(Mirrors):
    @action
    def mirror(self, a: Node) -> None:
        self.dial[a] = 2 - self.dial[a] + self.extra


class TellsOthersOnly(Mirrors):
    @action
    def tell(self, a: Node) -> None:
        for b in Node:
            if b != a:
                self.told[a, b] = self.dial[a]


class NeverRestarts(Mirrors):
    @refines(Dials)
    def dials(self) -> Dials:
        return Dials(dial=fill(Node, 0), told=fill((Node, Node), 0))


class Unproved(Dials):
    @invariant
    def hopeful(self) -> bool:
        return self.extra == 0


def instance(protocol: type[Dials]) -> Model:
    return Model(name="two", protocol=protocol, sizes={Node: 2}, constants={"extra": 0}, restarts=1)


ABSTRACT = Proof(name="dials", protocol=Dials, of=Dials, restarts=True, instances=[instance(Dials)])


def heir(protocol: type[Mirrors], parent: Proof = ABSTRACT, **given: Any) -> Proof:
    proof = Proof(
        name="mirrors",
        protocol=protocol,
        of=protocol,
        restarts=True,
        refinements=["dials"],
        witnesses={Dials.turn: Mirrors.turned},
        inherits=parent,
        lemmas={"dials_step": ("in_range",)},
        instances=[instance(protocol)],
    )
    return replace(proof, **given)


PROOFS = [heir(Mirrors)]


def test_an_inherited_invariant_has_no_obligations_and_proves_the_step() -> None:
    result = prove(PROOFS[0], QUICK, cache=False)
    assert (result.code, str(result.scope)) == (ExitCode.HOLDS, "every size; refines Dials")
    own = {name: r.status for name, r in result.results.items() if "in_range" in name}
    assert own == {"any state/in_range": ProofStatus.INHERITED}
    assert result.results["mirror/dials_step"].lemmas == ("in_range",)
    assert find_existing_proof(Mirrors) is None  # a variant cannot reuse it


@pytest.mark.critical
@pytest.mark.parametrize(
    ("protocol", "unproved"),
    [
        (StartsOutside, "any state/dials_initial"),
        (StepsOutside, "mirror/dials_step"),
        (TellsOthersOnly, "tell/dials_step"),
    ],
)
def test_a_false_refinement_is_not_proved(protocol: type[Mirrors], unproved: str) -> None:
    """The first two would be, from the invariant in the initial state or after the step."""
    hints = {"dials_initial": ("in_range",), "dials_step": ("in_range", "in_range'")}
    assert fails_in_a_run(replace(instance(protocol), constants={"extra": 1}), unproved)
    result = prove(heir(protocol, lemmas=hints), QUICK, cache=False)
    assert result.code is ExitCode.INCONCLUSIVE
    assert unproved in [r.name for r in result.unproved]


class Level(Protocol):
    start = Const[int]()
    level: int

    def init(self) -> None:
        self.level = self.start if self.start > 0 else 0

    @action
    def reset(self) -> None:
        self.level = 1

    @invariant
    def not_negative(self) -> bool:
        return self.level >= 0


class StartsAnywhere(Level):
    def init(self) -> None:
        self.level = self.start

    @refines(Level)
    def same(self) -> Level:
        return Level(level=self.level)


def test_a_cached_initial_premise_that_assumed_the_invariant_is_not_reused() -> None:
    """Without ``inherits`` the premise may assume the invariant, whose initiation then fails."""
    parent, alone = (
        Proof(
            name=x.__name__,
            protocol=x,
            of=x,
            refinements=["same"] * (x is StartsAnywhere),
            instances=[Model(name="zero", protocol=x, constants={"start": 0})],
        )
        for x in (Level, StartsAnywhere)
    )
    negative = replace(alone.instances[0], constants={"start": -1})
    assert fails_in_a_run(negative, "init/not_negative")
    assert fails_in_a_run(negative, "any state/same_initial")
    assert [r.name for r in prove(alone, QUICK).unproved] == ["init/not_negative"]
    result = prove(replace(alone, inherits=parent), QUICK)
    assert [r.name for r in result.unproved] == ["any state/same_initial"]


class Counted(Dials):
    @invariant
    def a_majority_has_a_member(self) -> bool:
        on = frozenset(a for a in Node if self.dial[a] > 0)
        full = frozenset(a for a in Node if self.dial[a] > 1)
        return 2 * len(on & full) <= len(on) or any(self.dial[a] > 1 for a in Node)


def test_the_headline_names_an_axiom_that_only_the_parent_uses() -> None:
    parent = replace(ABSTRACT, protocol=Counted, instances=[instance(Counted)])
    result = prove(heir(Mirrors, parent), QUICK, cache=False)
    assert result.code == ExitCode.HOLDS
    assert "majorities" in str(result.scope)


def test_minimisation_is_refused() -> None:
    with pytest.raises(UsageError, match="--minimise does not support `inherits`"):
        prove(PROOFS[0], QUICK, cache=False, least=True)


def test_nothing_is_inherited_from_an_open_proof() -> None:
    parent = replace(ABSTRACT, protocol=Unproved, instances=[instance(Unproved)])
    assert fails_in_a_run(replace(instance(Unproved), constants={"extra": 1}), "init/hopeful")
    result = prove(heir(Mirrors, parent), QUICK, cache=False)
    assert [r.name for r in result.unproved] == ["any state/in_range"]


class Assuming(Dials):
    @assumption
    def no_extra(self) -> bool:
        return self.extra == 0


class RefinesAssuming(Mirrors):
    @refines(Assuming, restarts=True)
    def dials(self) -> Assuming:
        return Assuming(dial=self.dial, told=self.told)


ASSUMING = Proof(name="assuming", protocol=Assuming, of=Assuming, restarts=True)


@pytest.mark.parametrize(
    ("proof", "said"),
    [
        (heir(Mirrors, refinements=[], witnesses={}, lemmas={}), "not proved to refine"),
        (heir(Mirrors, ASSUMING), "not proved to refine"),
        (heir(RefinesAssuming, ASSUMING), "assumes no_extra"),
        (heir(Mirrors, replace(ABSTRACT, restarts=False)), "another `restarts`"),
        (heir(Mirrors, quorums_intersect=False), "another `quorums_intersect`"),
        (heir(NeverRestarts), "no invariant in common over copied fields"),
        (heir(Mirrors, inherits="dials"), "a proof"),
    ],
)
def test_a_proof_that_does_not_cover_the_refined_protocol_is_refused(
    proof: Proof, said: str
) -> None:
    with pytest.raises(SpecError, match=said):
        prove(proof, QUICK, cache=False)


class Resets(Protocol):
    """A dial only goes up, except by a restart."""

    dial: Volatile[Map[Node, int]]

    def init(self) -> None:
        self.dial = fill(Node, 0)

    @action
    def raise_dial(self, a: Node) -> None:
        self.dial[a] = 1


class ResetsToo(Resets):
    @refines(Resets, restarts=True)
    def resets(self) -> Resets:
        return Resets(dial=self.dial)


class ResetsAlone(Resets):
    @refines(Resets)
    def resets(self) -> Resets:
        return Resets(dial=self.dial)


@pytest.mark.parametrize("engine", list(Engine))
def test_the_abstract_protocol_restarts_only_on_request(engine: Engine) -> None:
    model = Model(name="two", protocol=ResetsToo, sizes={Node: 2}, restarts=2, symmetry=False)
    assert check(model, engine=engine).states == 12
    assert check(replace(model, protocol=ResetsAlone), engine=engine).property == "resets"


def test_bounded_says_that_it_does_not_inherit() -> None:
    result = CliRunner().invoke(main, ["prove", __file__, "--bounded", "--jobs", "1"])
    assert "--bounded ignores `inherits`" in result.stderr


def test_the_checker_verifies_the_dependency(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    arguments = [
        "prove",
        f"{__file__}::Mirrors",
        "--no-cache",
        "--jobs",
        "1",
        "--certify",
        str(tmp_path),
    ]
    assert CliRunner().invoke(main, arguments).exit_code == 0
    assert checker.main([str(tmp_path)]) == 0
    assert capsys.readouterr().out.count(": verified") == 2
    manifest = json.loads((tmp_path / "manifest.json").read_bytes())
    parent, child = manifest["proofs"]
    file = tmp_path / f"{child['files']}.system.json"
    system = json.loads(file.read_bytes())

    def rejection(*proofs: dict[str, str]) -> str:
        (tmp_path / "manifest.json").write_text(json.dumps({**manifest, "proofs": proofs}))
        assert checker.main([str(tmp_path)]) == 1
        return capsys.readouterr().out

    for (_, _, name), cases in checker.System(system).obligations():
        assert not any(x.startswith("after ") for premises in cases for x in premises)
        assert name != "dials_initial" or "invariant in_range" not in cases[0]
    assert "which is not verified before it" in rejection(child, parent)
    system["invariants"]["more"] = {"holds": -1, "defined": 1}  # false, and not the parent's
    system["inherits"]["invariants"].append("more")
    for step in (system["initial"], *system["actions"].values()):
        for case in step["cases"]:
            case["after"]["more"] = -1
    file.write_text(json.dumps(system))
    child["system"] = hashlib.sha256(file.read_bytes()).hexdigest()
    assert "more is not that invariant of" in rejection(parent, child)
    other = tmp_path / f"{parent['files']}.system.json"  # another statement under the same name
    other.write_text(json.dumps({**json.loads(other.read_bytes()), "scope": "one node"}))
    parent["system"] = hashlib.sha256(other.read_bytes()).hexdigest()
    assert "which is not verified before it" in rejection(parent, child)


def test_the_cache_key_of_a_proof_covers_the_proofs_that_it_inherits() -> None:
    def lemmas(*, false: bool) -> Proof:
        class Lemmas(Dials):
            pass

        if false:
            Lemmas.hopeful = Unproved.hopeful
        return replace(ABSTRACT, protocol=Lemmas, instances=())

    child = partial(heir, Mirrors, witnesses={})
    heirs = [child(lemmas(false=x)) for x in (False, True)]
    for proofs in (heirs, [*map(child, heirs)]):
        assert all(map(is_cacheable, proofs))
        assert len(set(map(VerdictCacheKeys().compute_key, proofs))) == 2
    assert not is_cacheable(child(heir(Mirrors)))  # the witness is not in the IR


class Told(Dials):
    @invariant
    def both_in_range(self) -> bool:
        return all(self.dial[a] + self.told[a, a] <= 4 for a in Node)


class HidesWhatIsTold(Told):
    @refines(Told, restarts=True)
    def dials(self) -> Told:
        return Told(dial=self.dial, told=fill((Node, Node), 0))


@pytest.mark.critical
def test_an_invariant_is_inherited_only_if_each_field_that_it_reads_is_copied() -> None:
    parent = replace(ABSTRACT, protocol=Told, of=Told, instances=[instance(Told)])
    proof = heir(HidesWhatIsTold, parent, witnesses={}, lemmas={})
    assert _all_obligations(proof).inherited == ("in_range",)
