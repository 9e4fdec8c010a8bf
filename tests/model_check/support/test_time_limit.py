"""A time limit interrupts its block, but not while Z3 counts references."""

import signal
import time

import pytest
import z3

from ballotproof.model_check.support.time_limit import interrupt_after


@pytest.mark.critical
@pytest.mark.skipif(not hasattr(signal, "setitimer"), reason="needs SIGALRM")
def test_an_interrupt_waits_until_z3_has_freed_a_context(monkeypatch):
    """Else the context keeps its pointer, and a solver in the same cycle crashes the process."""
    free, contexts = z3.z3.Z3_del_context, [z3.Context()]
    fields = vars(contexts[0])

    def free_at_the_limit(pointer):
        free(pointer)
        monkeypatch.undo()
        signal.raise_signal(signal.SIGALRM)

    def work():
        monkeypatch.setattr(z3.z3, "Z3_del_context", free_at_the_limit)
        contexts.clear()
        time.sleep(60)

    with pytest.raises(TimeoutError), interrupt_after(600):
        work()
    assert fields["ctx"] is None
