"""Instrumented code has the limits of translated code, except where it runs as in a host."""

from itertools import islice

import pytest

from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.instrumentation import count_iterations
from ballotproof.spec.lang.leniency import as_in_host


def test_a_host_runs_a_long_loop_but_no_endless_one():
    """A follower of Multi-Paxos applies all slots that it has missed in one `while`."""
    with pytest.raises(SpecError, match="after 32 iterations"):
        list(islice(count_iterations(), 500))
    with as_in_host():
        assert len(list(islice(count_iterations(), 500))) == 500
        with pytest.raises(SpecError, match="has not ended"):
            list(count_iterations())
