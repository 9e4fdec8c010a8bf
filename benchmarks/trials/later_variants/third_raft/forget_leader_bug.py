# UNSAFE twin. Faulty handler: on_request (ForgetLeader). It also forgets the lease's promise.
"""A follower that is told that its leader is dead supports polls at once.

Source: etcd-raft, RawNode.ForgetLeader and MsgForgetLeader (added for CockroachDB in 2023).
etcd-raft ignores the request with lease-based reads.
"""

from ballotproof import record
from ballotproof.spec.nodes.features import AnyRequest, LeaseReads, PreVote
from ballotproof.spec.nodes.raft import Read, Role


@record
class ForgetLeader:
    """A request of an outside failure detector, which may be wrong."""


class Forgetting(PreVote, LeaseReads):
    def on_request(self, request: AnyRequest | Read | ForgetLeader) -> None:
        if isinstance(request, ForgetLeader):
            self.forget_call()
            if self.role == Role.FOLLOWER:
                self.has_heard = False
                self.promised_until = 0  # BUG
                self.cancel_timer("silence")
        else:
            super().on_request(request)
