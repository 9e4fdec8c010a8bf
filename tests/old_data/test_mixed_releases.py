"""Replicas whose releases digest a whole state in different ways confirm each other's receipts."""

import pytest

from ballotproof.impl.embedded import state_machine
from ballotproof.impl.embedded.confirmation import OutcomeConfirmation
from ballotproof.raft import Simulation

from .objects import Notebook

pytestmark = pytest.mark.critical


@pytest.mark.parametrize(
    "forms",
    [(None, 1, 1), (None, None, 1), (None, 0, 0), (None, 0, 1)],
    ids=["two of 0.3.0", "one of 0.3.0", "two of 0.4.0", "three releases"],
)
def test_no_receipt_is_disputed_once_the_peers_are_known(forms, monkeypatch):
    """An earlier release is a replica that computes only its own digest."""
    digest, issue = state_machine.digest_state, state_machine.ObjectStateMachine.issue_receipt
    narrow, disputes, current = OutcomeConfirmation._narrow_dispute, set(), [None]

    def issue_as_its_release(machine):
        stores = simulation._cluster.receipts
        current[0] = next(forms[n] for n, x in stores.items() if x is machine.receipts.store)
        issue(machine)

    def digest_as_its_release(*arguments):
        digests, steps = digest(*arguments)
        return digests if current[0] is None else (digests[current[0]],), steps

    def note_dispute(confirmation, index):
        disputes.add(confirmation.node.me)
        narrow(confirmation, index)

    simulation = Simulation(Notebook, seed=1)
    monkeypatch.setattr(state_machine.ObjectStateMachine, "issue_receipt", issue_as_its_release)
    monkeypatch.setattr(state_machine, "digest_state", digest_as_its_release)
    monkeypatch.setattr(OutcomeConfirmation, "_narrow_dispute", note_dispute)
    with simulation:
        for turn in range(12):
            if turn == 6:
                assert all(forms[n] is not None for n in disputes)
                disputes.clear()
            name = simulation.names[turn % 3]
            assert simulation.call(name, Notebook.extend, [*range(100)]) == 100 * (turn + 1)
            simulation.run(0.3)
    receipts = simulation._cluster.receipts[0].stored
    assert sum(x.state not in (b"", x.sample) for x in receipts) == 12
    assert disputes <= ({1, 2} if forms == (None, 0, 1) else set())  # those two with each other
