"""The proof of the single-decree core is about the code that runs, and fails for its mutants."""

import inspect
import random
from functools import partial

import msgspec
import pytest

from ballotproof import Model, Set, any_set
from ballotproof.impl import core as host
from ballotproof.impl.host.simulator.paxos import PaxosProgram
from ballotproof.impl.host.simulator.runs import KINDS, run_of
from ballotproof.impl.paxos import single_decree as shipped
from ballotproof.impl.refine.soak import judged
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.model_check.induction.solving.queries import QueryEncoder
from ballotproof.model_check.induction.solving.strategies import default_encoding
from ballotproof.model_check.induction.vacuity_witnesses import find_non_vacuity_witnesses
from ballotproof.model_check.induction.validation.instances import _InstanceValidator
from ballotproof.proofs.impl.paxos import single_decree as proof
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.execute import Execution
from ballotproof.spec.lang.instantiation import instantiate

from ..impl.mutants import MUTANTS, paxos
from .changed_files import edit


def test_the_instance_has_the_bytecode_of_the_imported_module():
    (instance,) = instantiate(shipped)
    functions = inspect.getmembers(instance, inspect.isfunction)
    assert {"step", "recover"} < dict(functions).keys()
    assert all(getattr(shipped, name).__code__ == f.__code__ for name, f in functions)
    assert proof.core.step.__code__.co_filename == shipped.__file__


def test_send_to_all_only_sends_its_message():
    """The proof takes this function on trust."""
    assert host.send_to_all((0, 4), "m") == (host.Send(0, "m"), host.Send(4, "m"))
    assert host.send_to_all((0, 4), "m", but=0) == (host.Send(4, "m"),)


def simulated_steps():
    steps = []

    class Recording(PaxosProgram):
        def step(self, core, given):
            steps.append((core, given, *super().step(core, given)))
            return steps[-1][2:]

    kind = next(k for k in KINDS if k.name == "paxos, 3 servers")
    for seed in range(8):
        assert judged(run_of(seed, msgspec.structs.replace(kind, program=Recording)))[1] is None
    return steps


def abstract(x, values, field=""):
    """Convert an object of the shipped core to the proof's sorts."""
    if isinstance(x, bytes):
        return proof.Value.element(values.setdefault(x, len(values)))
    if isinstance(x, int):
        is_number = field in ("round", "attempts", "seen", "least", "most")
        return x if is_number else proof.Id.element(x)
    if isinstance(x, tuple | frozenset):
        return (frozenset if field == "members" else type(x))(abstract(y, values) for y in x)
    if x is None:
        return None
    cls = getattr(proof.core, type(x).__name__)
    return cls(**{name: abstract(getattr(x, name), values, name) for name in cls.__match_args__})


def test_steps_of_the_simulator_are_steps_of_the_model_and_of_its_formulas():
    model = Model(
        name="3",
        protocol=proof.PaxosCoreProof,
        sizes={proof.Id: 3, proof.Value: 3},
        quorums={proof.Group: any_set},
    )
    conditions, python = generate_obligations(proof.PROOFS[0]), Execution(model)
    formulas = _InstanceValidator(
        conditions, model, partial(QueryEncoder, conditions), random.Random(0)
    )
    shapes = set()
    (initial,) = (x for x in python.initial() if len(python.thaw(x).members) == 3)
    for step in simulated_steps():
        before, given, after, effects = abstract(step, {})
        state, me = python.thaw(initial), before.me
        state.nodes[me] = proof.CoreNode(me, before.durable, before, before.members)
        match given:
            case proof.host.Receive(sender, message):
                state.sent = Set([(sender, sender, message)])
                action, arguments = "receive", (me, sender, message)
            case proof.host.TimerExpired(timer):
                state.timers = Set([(me, timer)])
                action, arguments = "timeout", (me, timer)
            case _:
                action, arguments = "request", (me, given.value)
        with python.universe:
            snapshot = python.freeze(state)
        reached = python.thaw(python.take(snapshot, action, arguments))
        assert reached.nodes[me] == proof.CoreNode(me, after.durable, after, before.members)
        sent = {(me, me, e.message) for e in effects if isinstance(e, proof.host.Send)}
        assert {*reached.sent} == {*state.sent, *sent}
        assert {*reached.outputs} == {(me, e.value) for e in effects if hasattr(e, "value")}
        if (shape := (type(arguments[-1]), before == after, *map(type, effects))) not in shapes:
            shapes.add(shape)
            encoded, style = formulas.codec.encode_state(snapshot), default_encoding(conditions)
            formulas.compare_formulas_in_state(encoded, style, reachable=False, only=action)
    assert len({shape[0] for shape in shapes}) == 8  # six messages, the timer and a request
    assert [x.undetermined for x in formulas.validators.values()] == [0]


UNSAFE = {
    m.name: m
    for m in (
        *(m for m in MUTANTS if m.module == "paxos.single_decree"),
        paxos("sent-before-stored", "(Persist(durable), *told)", "(*told, Persist(durable))"),
        paxos("round-not-stored", "(Persist(durable), timer,", "(timer,"),
        paxos("disk-ignored", "Server(me, members, durable)", "Server(me, members)"),
        paxos("stale-promise", " if ballot == m.ballot:", ":"),
    )
}


def mutated(name, folder, monkeypatch):
    """The module of the proof, for a changed file of the core."""
    text, mutant = inspect.getsource(shipped), UNSAFE[name]
    assert text.count(mutant.old) == 1
    edit(shipped, text.replace(mutant.old, mutant.new), folder, monkeypatch)
    return instantiate(proof)[0]


def status_of(module, obligation):
    conditions = generate_obligations(module.PROOFS[0])
    (cell,) = (x for x in conditions.obligations if x.name == obligation)
    prover = Prover(conditions, ProverSettings(thorough=False))
    return prover.prove_obligation(cell).status.name


@pytest.mark.parametrize("name", [x for x in UNSAFE if x != "paxos-lowest-vote"])
def test_a_mutant_gets_a_counterexample(name, tmp_path, monkeypatch):
    conditions = generate_obligations(mutated(name, tmp_path, monkeypatch).PROOFS[0])
    if name == "sent-before-stored":
        with pytest.raises(SpecError, match="a crash could come between"):
            find_non_vacuity_witnesses(conditions)
    else:
        assert find_non_vacuity_witnesses(conditions).broken is not None


@pytest.mark.critical
@pytest.mark.parametrize(
    ("name", "obligation"),
    [("paxos-lowest-vote", "receive/proposer_informed"), ("sent-before-stored", "receive/defined")],
)
def test_a_mutant_breaks_an_obligation(name, obligation, tmp_path, monkeypatch):
    assert status_of(proof, obligation) == "PROVED"
    assert status_of(mutated(name, tmp_path, monkeypatch), obligation) == "UNKNOWN"
