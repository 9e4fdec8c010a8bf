"""The recorded processor time of each test, with its child processes, in seconds.

Every run of a level appends to `.pytest_cache/durations.log`, and `make durations` moves that into
`durations.txt`. The file has the mean of each function's cases, for each speed that its markers
give them, and a line of its own for each long case::

    tests/spec/test_models.py
      test_yields_what_it_says slow 3.1
      test_yields_what_it_says[raft.deployed/2-servers] 14
      test_random_models sample 0.2
      test_in_a_browser quick ?

The speed `sample` is that of a test while it draws fewer inputs, in `make test`. A question mark
stands for a test that is not new, but has not been measured.
"""

from collections import defaultdict
from math import sqrt
from pathlib import Path
from statistics import fmean

RECORD = Path(__file__).with_name("durations.txt")
LOG = Path(__file__).resolve().parents[2] / ".pytest_cache" / "durations.log"

ESTIMATES_S = {"sample": 1.0, "quick": 1.0, "slow": 20.0, "nightly": 60.0}
"""For a case whose function has no record."""
LONG_S = 2.0
"""A case that takes this long has a line of its own."""


def read_table(file):
    """Return the indented lines of a file, each after the name of the test file above it."""
    lines, above = [], ""
    for line in file.read_text("utf-8").splitlines():
        if line.startswith("  "):
            lines.append(f"{above}::{line[2:]}")
        else:
            above = line
    return lines


def write_table(file, lines):
    by_file = defaultdict(list)
    for line in sorted(lines):
        name, _, rest = line.partition("::")
        by_file[name].append(f"  {rest}\n")
    file.write_text("".join(f"{k}\n{''.join(x)}" for k, x in by_file.items()), "utf-8")


def function_of(nodeid):
    return nodeid.partition("[")[0]


class Durations:
    def __init__(self, file=RECORD):
        rows = (x.rpartition(" ") for x in read_table(file))
        self.seconds = {key: None if value == "?" else float(value) for key, _, value in rows}
        self.functions = {function_of(x).partition(" ")[0] for x in self.seconds}

    def is_new(self, nodeid):
        return function_of(nodeid) not in self.functions

    def estimate(self, nodeid, speed, siblings=1):
        """Return the time of the case, or else that of its siblings, or else that of its marker.
        A function with many cases is often slow because of their number alone."""
        own = None if speed == "sample" else self.seconds.get(nodeid)
        known = (own, self.seconds.get(f"{function_of(nodeid)} {speed}"))
        guess = ESTIMATES_S[speed]
        if speed == "slow":
            guess = max(LONG_S, guess / sqrt(siblings))
        return next((x for x in known if x is not None), guess)

    def update(self, measured):
        """Take in the speed and the seconds of some cases, by their ids."""
        siblings = defaultdict(list)
        for nodeid, (speed, seconds) in measured.items():
            siblings[f"{function_of(nodeid)} {speed}"].append(seconds)
            if speed == "sample":
                continue
            self.seconds.pop(nodeid, None)
            if seconds >= LONG_S and nodeid != function_of(nodeid):
                self.seconds[nodeid] = seconds
        for key, values in siblings.items():
            old, new = self.seconds.get(key), fmean(values)
            if old is None or not old / 1.5 - 0.05 < new < old * 1.5 + 0.05:  # else it is noise
                self.seconds[key] = new

    def write(self, file=RECORD):
        def show(seconds):
            return "?" if seconds is None else f"{round(seconds, 2 if seconds < 1 else 1):g}"

        write_table(file, (f"{key} {show(x)}" for key, x in self.seconds.items()))


def log_duration(nodeid, speed, seconds):
    LOG.parent.mkdir(exist_ok=True)
    with LOG.open("a", encoding="utf-8") as file:
        file.write(f"{seconds:.3f} {speed} {nodeid}\n")


def main():
    if not LOG.exists():
        raise SystemExit(f"{LOG} does not exist; run `make test` or another level first")
    rows = [x.split(" ", 2) for x in LOG.read_text("utf-8").splitlines()]
    durations = Durations()
    # The first run of a case counts, since later ones find the caches warm.
    for speed in ESTIMATES_S:
        durations.update({x[2]: (speed, float(x[0])) for x in reversed(rows) if x[1] == speed})
    for key in list(durations.seconds):
        if not (LOG.parents[1] / key.partition("::")[0]).exists():
            del durations.seconds[key]
    durations.write()
    LOG.unlink()


if __name__ == "__main__":
    main()
