"""The core's ``step``, with uninterpreted functions for the stages that it calls.

``cluster.py`` has an action for each stage, where the prover reads it. Here the prover reads the
code between the stages. A server is only the *path* of the stages that made it, and what a stage
returns is an arbitrary function of that path. Each stage asserts the guard of its action.

So ``step`` can neither make a server nor change one. It sees only the few fields below, and the
effects are opaque. If it reads anything else, the proof is refused: move that code into a stage.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from msgspec import Struct

from ....impl.raft import membership, reads, server, step
from ....spec.lang.instantiation import instantiate
from .instance import core

__all__ = ["Outcomes", "is_composed", "may_follow_up"]

Role = core.Role
Effects = tuple[int, ...]
Outcome = tuple[Role, int, bool, int, int, Effects]
"""The role, the commit index, whether a transfer runs, two rounds of reads, and the effects."""
Outcomes = tuple[Outcome, ...]
"""The outcome of each path."""

BASE = 8
"""A path is a number with one digit for each stage."""
HANDLE, FOLLOW_UP, TRANSFER, CONFIRM, FINISH, STEP_DOWN, DELIVER, ANSWER = range(BASE)


class Rounds(Struct, frozen=True):
    round: int
    confirmed: int


class Request(Struct, frozen=True):
    """The input."""


class Path(Struct, frozen=True):
    """A server after some stages, with all the effects that they have returned."""

    outcomes: Outcomes
    path: int
    emitted: Effects
    is_running: bool
    has_led: bool

    def outcome(self, path: int) -> Outcome:
        nothing: Outcome = (Role.FOLLOWER, 0, False, 0, 0, ())
        return self.outcomes[path] if 0 <= path < len(self.outcomes) else nothing

    def effects_of(self, stage: int) -> Effects:
        return self.outcome(BASE * self.path + stage)[5]

    def then(self, stage: int) -> tuple[Path, Effects]:
        path, effects = BASE * self.path + stage, self.effects_of(stage)
        has_led = self.outcome(path)[0] is Role.LEADER if stage == HANDLE else self.has_led
        return Path(self.outcomes, path, self.emitted + effects, True, has_led), effects

    @property
    def role(self) -> Role:
        return self.outcome(self.path)[0]

    @property
    def commit(self) -> int:
        return self.outcome(self.path)[1]

    @property
    def transfer(self) -> Request | None:
        return Request() if self.outcome(self.path)[2] else None

    @property
    def reads(self) -> Rounds:
        return Rounds(self.outcome(self.path)[3], self.outcome(self.path)[4])


def may_follow_up(role_before: Role, commit_before: int, commit: int) -> bool:
    """The guard of `follow_up`: the leader is new, or has committed something in this step."""
    return role_before is not Role.LEADER or commit > commit_before


def handle_input(s: Path, given: Request) -> tuple[Path, Effects]:
    assert s.path == 1
    return s.then(HANDLE)


def follow_up(s: Path) -> tuple[Path, Effects]:
    assert s.is_running
    assert s.role is Role.LEADER
    assert may_follow_up(s.outcome(1)[0], s.outcome(1)[1], s.commit)
    return s.then(FOLLOW_UP)


def continue_transfer(before: Path, s: Path) -> tuple[Path, Effects]:
    assert before.path == 1
    assert s.is_running
    assert s.has_led
    return s.then(TRANSFER)


def confirm(s: Path) -> tuple[Path, Effects]:
    assert s.is_running
    assert s.role is Role.LEADER
    return s.then(CONFIRM)


def finish_step(before: Path, s: Path) -> tuple[Path, Effects, Effects, Effects, Effects]:
    assert before.path == 1
    assert s.is_running
    record, more = s.effects_of(FINISH), s.effects_of(STEP_DOWN)
    entries, answers = s.effects_of(DELIVER), s.effects_of(ANSWER)
    emitted = record + s.emitted + more + entries + answers
    return (
        Path(s.outcomes, BASE * s.path + FINISH, emitted, False, False),
        record,
        more,
        entries,
        answers,
    )


composed_step = instantiate(
    step,
    replacing={
        server: {"Server": Path, "Input": Request, "Effects": Effects, "Role": Role},
        membership: {"follow_up": follow_up},
        reads: {"confirm": confirm},
        step: {
            "handle_input": handle_input,
            "continue_transfer": continue_transfer,
            "finish_step": finish_step,
        },
    },
)[0].step


def is_composed(outcomes: Outcomes) -> bool:
    after, effects = composed_step(Path(outcomes, 1, (), False, False), Request())
    return after.path > 1 and not after.is_running and effects == after.emitted
