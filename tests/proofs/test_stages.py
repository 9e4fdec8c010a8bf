"""`step_composed` is proved of each core's `step`, and of no `step` that loses, adds or reorders
effects, skips the last stage, or breaks the guard of a stage."""

import inspect
from itertools import product

import pytest

from ballotproof.impl.paxos.multi import step as multi_step
from ballotproof.impl.raft import step as raft_step
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.proofs.impl.paxos import multi_stages
from ballotproof.proofs.impl.raft_core import stages
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.instantiation import instantiate

from . import composed_steps
from .changed_files import edit

RAFT = "(*record, *effects, *more, *entries, *reads)"
MULTI = "(*first, *effects, *messages, *entries)"
WRONG = [
    (raft_step, RAFT, "(*effects, *record, *more, *entries, *reads)"),
    (raft_step, RAFT, "(*record, *effects, *more, *reads, *entries)"),
    (raft_step, RAFT, "(*record, *effects, *more, *entries[:1000], *reads)"),
    (raft_step, f"return after, {RAFT}", f"return s, {RAFT}"),
    (raft_step, "= finish_step(s, after)", "= finish_step(after, after)"),
    (raft_step, "    if after.role is Role.LEADER:\n", "    if s.role is Role.LEADER:\n"),
    (raft_step, " or s.commit > before.commit:", " or s.commit >= before.commit:"),
    (multi_step, MULTI, "(*effects, *first, *messages, *entries)"),
    (multi_step, MULTI, "(*first, *effects, *messages, *entries[:1000])"),
    (multi_step, "= finish_step(s, handled)", "= finish_step(handled, handled)"),
]


def load(module, old, new, folder, monkeypatch):
    text = inspect.getsource(module)
    assert text.count(old) == 1
    edit(module, text.replace(old, new), folder, monkeypatch)
    return instantiate(stages, multi_stages, composed_steps)


def is_proved(module, loaded):
    conditions = generate_obligations(loaded[-1].PROOFS[module is multi_step])
    prover = Prover(conditions, ProverSettings(thorough=False))
    return all(prover.prove_obligation(x).status.holds for x in conditions.obligations)


def has_failing_call(module, loaded):
    """Run `step` in plain Python. Each stage returns many effects that differ from all others."""
    raft, multi, _ = loaded
    roles = raft.Role.LEADER, raft.Role.FOLLOWER
    try:
        if module is multi_step:
            return not multi.is_composed(tuple((x,) * 1001 for x in range(4)))
        for first, later, is_busy in product(roles, roles, (False, True)):
            paths = enumerate((first, first, *[later] * 2 * raft.BASE**2))
            if not raft.is_composed(tuple((x, 0, is_busy, 0, 0, (k,) * 1001) for k, x in paths)):
                return True
    except AssertionError:
        return True
    return False


@pytest.mark.parametrize(("module", "same"), [(raft_step, RAFT), (multi_step, MULTI)])
def test_the_shipped_step_is_proved(module, same, tmp_path, monkeypatch):
    loaded = load(module, same, same, tmp_path, monkeypatch)
    assert not has_failing_call(module, loaded)
    assert is_proved(module, loaded)


@pytest.mark.critical
@pytest.mark.parametrize(("module", "old", "new"), WRONG)
def test_a_wrong_step_is_not(module, old, new, tmp_path, monkeypatch):
    loaded = load(module, old, new, tmp_path, monkeypatch)
    assert has_failing_call(module, loaded)
    assert not is_proved(module, loaded)


@pytest.mark.parametrize(
    "result",
    [
        f"replace(after, commit=0), {RAFT}",
        f"after, {RAFT} if after.term > 0 else ()",
        f"after, tuple(e for e in {RAFT} if not isinstance(e, Persist))",
    ],
)
def test_a_step_that_looks_into_its_parts_is_refused(result, tmp_path, monkeypatch):
    with pytest.raises(SpecError):
        is_proved(raft_step, load(raft_step, f"after, {RAFT}", result, tmp_path, monkeypatch))
