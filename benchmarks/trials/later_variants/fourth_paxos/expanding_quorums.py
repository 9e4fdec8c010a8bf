"""Expanding quorums: a candidate declares a small zone whose votes will be enough in phase 2.

Acceptors store these intents and report them. A later candidate needs a majority, and also one
promise from each reported zone. So it has to wait while a whole zone is down.

Source: F. Nawab, D. Agrawal and A. El Abbadi, "DPaxos" (SIGMOD 2018).
"""

import random
from dataclasses import dataclass

from ballotproof import Durable, record
from ballotproof.spec.nodes.multi_paxos import Ballot, Id, Message, MultiPaxos, Promise, Role


@record
class Intent:  # sent in place of Prepare
    ballot: Ballot
    zone: frozenset[Id]


@dataclass(frozen=True)
class IntentPromise:
    promise: Promise
    intents: frozenset[Intent]


class ExpandingQuorums(MultiPaxos):
    intents: Durable[frozenset[Intent]] = frozenset()  # of the ballots that it has promised
    zone: frozenset[Id] = frozenset()  # of its own ballot
    earlier: frozenset[Intent] = frozenset()  # what the promises report

    def is_phase_1_quorum(self, nodes: frozenset[Id]) -> bool:
        return super().is_phase_1_quorum(nodes) and all(
            any(n in nodes for n in i.zone) for i in self.earlier if i.ballot < self.ballot
        )

    def is_phase_2_quorum(self, nodes: frozenset[Id]) -> bool:
        return (len(self.zone) > 0 and self.zone <= nodes) or super().is_phase_2_quorum(nodes)

    def start_phase_1(self) -> None:
        self.step_down()
        self.round = self.next_round()
        self.role = Role.CANDIDATE
        self.zone = frozenset({self.me, random.choice([n for n in Id])})
        self.earlier = frozenset()
        self.broadcast(Intent(self.ballot, self.zone))

    def on_message(self, sender: Id, message: Message | Intent | IntentPromise) -> None:
        if isinstance(message, Intent):
            if self.may_join(message.ballot):
                self.join(message.ballot)
                self.intents |= {message}
                promise = Promise(message.ballot, dict(self.accepted))
                self.send(sender, IntentPromise(promise, self.intents))
        elif isinstance(message, IntentPromise):
            if self.role == Role.CANDIDATE and message.promise.ballot == self.ballot:
                self.earlier |= message.intents
                self.on_promise(sender, message.promise)
        else:
            super().on_message(sender, message)
