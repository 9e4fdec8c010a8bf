# UNSAFE twin. Faulty handler: cancel_change (request CancelChange). It does not wait for a commit in its own term.
"""An operator may cancel a change of members: the cluster goes from the joint configuration back
to the old voters.

Source: Redpanda, consensus::cancel_configuration_change (cancelling a partition's move).
A joint configuration now has two successors whose quorums need not meet. So a leader takes either
way out only after it has committed an entry of its own term (Ongaro, raft-dev, July 2015).
"""

from ballotproof import record
from ballotproof.spec.nodes.features import AnyRequest, JointConsensus, Reconfigure
from ballotproof.spec.nodes.raft_members import AddServer, Configuration, RemoveServer


@record
class CancelChange:
    """An operator's request."""


class CancelJoint(JointConsensus):
    def may_leave_joint(self) -> bool:
        return super().may_leave_joint() and self.has_committed_in_term()

    def cancel_change(self) -> None:
        if not self.is_change_pending():  # BUG
            old = self.old_voters_at(len(self.log))
            self.append_configuration(Configuration(self.current_term, None, old))
        else:
            self.append_no_op()  # the operator asks again

    def on_request(
        self, request: AnyRequest | AddServer | RemoveServer | Reconfigure | CancelChange
    ) -> None:
        if isinstance(request, CancelChange):
            self.forget_call()
            if self.takes_requests() and self.is_joint():
                self.cancel_change()
        else:
            super().on_request(request)
