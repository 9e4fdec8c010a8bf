"""Bug: two-phase commit is relied on to end, although its transaction manager may stop.

**Mistake** Nothing takes the place of a transaction manager that has stopped.

**Tempting** because every resource manager keeps running, and none of them does anything wrong.

**Source** J. Gray, "Notes on Data Base Operating Systems" (1978); D. Skeen, "Nonblocking Commit
Protocols" (SIGMOD 1981).

**What goes wrong** Safety holds, but progress fails. The resource managers say yes, and wait for
ever.
"""

from __future__ import annotations

from ..commit.blocking import MANAGERS_GO_ON, BlockingTwoPhase
from ..commit.transaction_commit import ResourceManager
from ..lang import Model, Violated

MODELS = [
    Model(
        name="2 resource managers",
        protocol=BlockingTwoPhase,
        sizes={ResourceManager: 2},
        fairness=MANAGERS_GO_ON,
        properties=["agreement", "released"],
        expect=Violated("released", steps=2, cycle=0),
    ),
]
