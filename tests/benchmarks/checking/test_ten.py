"""What is made of a run of TLC that was stopped."""

import pytest

from benchmarks.checking import ten
from benchmarks.process import Failed, Took

SAID = """Progress(2) at 2020-01-01 10:00:03: 500 states generated, 9 distinct states found
Progress(9) at 2020-01-01 10:01:03: 60,500 states generated, 99 distinct states found
"""
MINE, STOPPED = Took("", 2, 4, 0), Took(SAID, 66, 132, 0)


@pytest.mark.parametrize(("generated", "seconds"), [(100, 1000), (150, 1000), (50, 500), (1, 66)])
def test_an_estimate_favours_tlc_and_says_that_it_is_one(generated, seconds):
    pair = ten.paired("it", 7, 1_100_000, MINE, STOPPED, 66)
    race = ten.estimated("it", pair, lambda: ten.Pair(5, 100, MINE, MINE, generated))
    assert race.theirs.wall_s == pytest.approx(seconds)
    assert race.row().note.startswith("TLC estimated")


def test_other_states_stop_the_comparison():
    ended = Took("No error has been found\n20 states generated, 8 distinct states found", 1, 1, 0)
    assert ten.paired("it", 8, 19, MINE, ended, 66).generated == 20
    with pytest.raises(Failed, match="ours has 7 states"):
        ten.paired("it", 7, 19, MINE, ended, 66)
