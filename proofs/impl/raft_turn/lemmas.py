"""The lemmas of the turn: each summary describes the disks that a crash can leave.

The model and the theorem are in :mod:`ballotproof.proofs.impl.raft_turn.host`.
"""

# mypy: disable-error-code="name-defined, no-any-return, valid-type, attr-defined"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from random import Random

from ....spec.lang import Model, Proof, invariant
from ....spec.lang.protocol import methods_of
from ..side_by_side import seeds
from .host import RaftHost, Server, agree_up_to, only_lacks_own_entries, position, rules

__all__ = ["TURN_PROOF", "RaftHostProof"]


class RaftHostProof(RaftHost):
    """The host with its lemmas."""

    @invariant
    def steps_ordered(self) -> bool:
        """The marks are steps, and a running sync covers the finished ones.

        Holds because each mark is set to an existing step, and only one sync runs at a time.
        """
        count, syncing = len(self.states), self.syncing
        return (
            0 <= self.synced < count
            and 0 <= self.seen < count
            and (syncing is None) == (self.turn.syncing is None)
            and (syncing is None or self.synced <= syncing < count)
            and self.applied >= 0
        )

    @invariant
    def states_formed(self) -> bool:
        """Each state's commit index is in its log.

        Holds because each step requires it.
        """
        return all(is_formed(self.states[k]) for k in range(len(self.states)))

    @invariant
    def syncing_recorded(self) -> bool:
        """The state of a running sync is that of its last step.

        Holds because both are set at once, and steps are only appended.
        """
        step, s = self.syncing, self.turn.syncing
        return step is None or s is None or s == self.states[step]

    def summarises(self, u: rules.Unsynced, first: int) -> bool:
        return all(
            agree_up_to(self.states[k].log, self.core().log, u.intact)
            and (not u.only_appends or only_lacks_own_entries(self.states[k], self.core()))
            for k in range(first, len(self.states))
        )

    @invariant
    def waiting_summarised(self) -> bool:
        """``waiting`` describes each disk that a crash can leave once the running sync has ended.

        Holds because it starts empty with that sync, and each record is added to it.
        """
        step = self.syncing
        return step is None or self.summarises(self.turn.waiting, step)

    @invariant
    def unsynced_summarised(self) -> bool:
        """``unsynced`` describes each disk that a crash can leave now.

        Holds because each record is added to it, and by `waiting_summarised` when a sync ends.
        """
        return self.summarises(self.turn.unsynced, self.synced)

    @invariant
    def commits_certain(self) -> bool:
        """What is announced, synced or known was committed by a lasting step.

        Holds because each comes from a step that has been seen, or from the disk.
        """
        stable = self.states[self.synced]
        return (
            self.turn.announced <= self.certain
            and 0 <= stable.commit <= self.certain
            and position(stable, stable.commit) in self.known
            and all(x.index <= self.certain for x in self.known)
        )

    @invariant
    def replayed_known(self) -> bool:
        """The log is replayed only up to a known entry.

        Holds because every hint is one.
        """
        replayed = self.turn.replayed
        return replayed.index <= self.applied and (replayed.index <= 0 or replayed in self.known)

    @invariant
    def names_used(self) -> bool:
        """The next name is new to the network.

        Holds because names grow, also across restarts.
        """
        return (
            all(name <= self.turn.question for name in self.asked)
            and all(name in self.asked for name, _ in self.told)
            and all(needed <= self.certain for _, needed in self.questions)
        )

    @invariant
    def replies_fresh(self) -> bool:
        """A reply covers what the reads of its question must see.

        Holds because it was sent after they had arrived, by `names_used`.
        """
        return all(
            needed <= index
            for name, needed in self.questions
            for other, index in self.told
            if name == other
        )


def is_formed(s: Server) -> bool:
    return 0 <= s.log.base <= s.commit <= s.log.last_index


@seeds(32)
def hosts_follow_the_model(chance: Random) -> None:
    from .storms import Storm  # noqa: PLC0415  # the hosts are slow to load

    Storm(chance).run()


BASIC = ("steps_ordered", "states_formed")
NEEDS = {
    "steps_ordered": (),
    "states_formed": (),
    "syncing_recorded": (),
    "waiting_summarised": (),
    "unsynced_summarised": ("waiting_summarised",),
    "commits_certain": (),
    "replayed_known": ("stable_is_synced",),
    "names_used": (),
    "replies_fresh": ("names_used",),
    "crash_is_a_restart": ("unsynced_summarised", "commits_certain", "stable_is_synced"),
    "stable_is_synced": ("syncing_recorded",),
    "applies_committed": ("commits_certain", "replayed_known"),
    "applies_stored": ("unsynced_summarised", "replayed_known", "stable_is_synced"),
    "any state/hints_true": ("commits_certain", "replayed_known", "stable_is_synced"),
    "reads_fresh": ("replies_fresh",),
    "hints_true/defined": ("stable_is_synced",),
    **{f"{x}/defined": ("stable_is_synced",) for x in methods_of(RaftHost, "action")},
}

ENTRY, OTHER = (0, 1), (1, 2)
RECORDS = {
    (0, 0, None, (), None, 0, True),
    (0, None, 0, (ENTRY,), None, 0, True),
    (0, None, 1, (ENTRY,), None, 0, True),
    (1, None, 0, (OTHER,), None, 0, True),
    (0, None, None, ((0, 0), ENTRY), 1, 1, True),
}
"""A vote, two entries, an entry of a new term that replaces them, and a compaction."""

TURN_PROOF = Proof(
    name="turn",
    protocol=RaftHostProof,
    of=RaftHost,
    instances=[
        Model(
            name="two entries",
            protocol=RaftHostProof,
            constants={"any_records": RECORDS, "any_numbers": {0, 1, 2}},
        )
    ],
    contract_tests=(hosts_follow_the_model,),
    triggers="reads",
    lemmas={name: (*BASIC, *more) for name, more in NEEDS.items()},
    slow=True,
)
