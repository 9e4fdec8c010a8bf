"""Fixed: accepting a proposal does not raise the acceptor's promise.

Tracker: https://github.com/scylladb/scylladb/issues/6139

Kind: safety bug.

Failing run before the fix: n1 leads and proposes c1, but its Accepts are delayed; n2 gets
promises for a higher ballot from n1 and itself, has c2 accepted by itself and n3, and applies
it. n3 never saw that Prepare or a heartbeat, so it lets the old Accept of c1 overwrite c2. A
third ballot hears from n1 and n3 and chooses c1, which violates agreement.

Note: Scylla runs Paxos for each key, not over a log. This is the issue's first run, which
Scylla's timestamped storage happened to prevent; its second run, from the same defect, needs
compare-and-set.

The fix: The write that stores a proposal also stores its ballot as the promise.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.multi_paxos import MODELS as KNOWN
from ballotproof.spec.nodes.multi_paxos import (
    Accept,
    Accepted,
    Id,
    MultiPaxos,
    MultiPaxosCluster,
    Proposal,
)


class AcceptNoPromiseNode(MultiPaxos):
    def on_accept(self, sender: Id, m: Accept) -> None:
        if self.may_join(m.ballot):
            if m.ballot.proposer != self.me:
                self.step_down()
            self.promised = m.ballot
            self.accepted[m.slot] = Proposal(m.ballot, m.command)
            self.send(sender, Accepted(m.ballot, m.slot))


class AcceptNoPromise(MultiPaxosCluster, Cluster[AcceptNoPromiseNode]): ...


MODELS = [replace(model, protocol=AcceptNoPromise, expect=None) for model in KNOWN]
