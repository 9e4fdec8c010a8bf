"""Events run in order of time, then of scheduling, up to a deadline or a condition."""

from ballotproof.impl.host.simulator.event_loop import EventLoop


class Recorder(EventLoop[str]):
    def __init__(self) -> None:
        super().__init__()
        self.seen: list[tuple[int, str]] = []
        for time, event in [(5, "z"), (5, "a"), (2, "first"), (6, "late")]:
            self.schedule(time, event)

    def dispatch(self, event_id: int, event: str) -> None:
        self.seen.append((self.time, event))
        if event == "z":
            self.schedule(self.time, "follow-up")


def test_events_run_in_order_up_to_and_including_the_deadline() -> None:
    loop = Recorder()
    assert not loop.process_events(5)
    assert loop.seen == [(2, "first"), (5, "z"), (5, "a"), (5, "follow-up")]
    assert not loop.process_events(100)
    assert (loop.time, loop.seen[-1]) == (6, (6, "late"))


def test_the_condition_is_checked_before_each_event_and_after_the_last() -> None:
    loop = Recorder()
    assert loop.process_events(100, lambda: True)
    assert loop.seen == []
    assert loop.process_events(6, lambda: len(loop.seen) == 5)
