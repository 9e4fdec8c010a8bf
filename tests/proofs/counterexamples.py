"""For how many planted bugs of the cores does `prove` find a run, once their proof has failed?

    python -m tests.proofs.counterexamples [NAME ...]

The proofs are not run. The changed module and function stand for the names of the open obligations.
"""

import re
import subprocess
import sys
import tempfile
import time
from contextlib import contextmanager
from importlib import import_module
from pathlib import Path

from ballotproof.model_check.runs.proving.core_search import CoreSearch
from ballotproof.model_check.support.time_limit import Deadline

from ..impl.mutants import MUTANTS, SUBTLE, Mutant, changed, forget, text_of

SEARCHES = "ballotproof.proofs.impl.searches.after_failure"
PROTOCOLS = {
    "raft.sessions": "Hosts",
    "raft": "RaftCore",
    "paxos.multi": "MultiPaxosCore",
    "paxos.single_decree": "PaxosCore",
}

OUTSIDE_THE_THEOREM = {
    "raft-vote-never-reset", "raft-match-regress", "raft-commit-on-nack",
    "impl-snapshot-probe-stuck", "impl-oversize-append", "impl-joint-auto-leave",
    "raft-order-before-caught-up", "prevote-lower-term-reply-dropped", "impl-prevote-contact",
    "impl-wrong-nack-index", "impl-wiped-disk-rejoin",
}  # fmt: skip
"""They harm only progress, the size of a message, or a server that has lost its disk."""

BUGS = {
    x.name: x
    for x in (*MUTANTS, *SUBTLE)
    if x.module.startswith(tuple(PROTOCOLS)) and x.name not in OUTSIDE_THE_THEOREM
}


@contextmanager
def loaded(mutant):
    """Give a search of the core with this bug, and its focus."""
    text = text_of(mutant.module)[1]
    functions = re.findall(r"def (\w+)", text[: text.index(mutant.old) + len(mutant.old)])
    name = next(x for prefix, x in PROTOCOLS.items() if mutant.module.startswith(prefix))
    finder = changed(mutant)
    with tempfile.TemporaryDirectory() as folder:
        finder.path = Path(folder, finder.path.name)
        finder.path.write_text(finder.text, encoding="utf-8")
        forget()
        sys.meta_path.insert(0, finder)
        try:
            search = CoreSearch(None, Deadline())
            search.searches = import_module(SEARCHES)._NAMED[name]
            yield search, [mutant.module, *functions[-1:]]
        finally:
            sys.meta_path.remove(finder)
            forget()


def print_violation(module, old, new):
    """Print what a random run of a core breaks after an edit: a property, or a rule."""
    with loaded(Mutant("edit", module, old, new, "", "")) as (search, focus):
        run = search.searches.find_random_run(" ".join(focus), 100_000)
    print(run and run.violated)


def find_violation(module, old, new):
    """The core is loaded again, which needs a process of its own."""
    program = f"from {__name__} import print_violation; print_violation{module, old, new}"
    command = [sys.executable, "-c", program]
    return subprocess.check_output(command, cwd=Path(__file__).parents[2], text=True).strip()


def main():
    names, found = sys.argv[1:] or list(BUGS), 0
    for name in names:
        before = time.process_time()
        with loaded(BUGS[name]) as (search, focus):
            search.search(focus)
        run = search.run
        found += run is not None
        said = "no run" if run is None else f"{run.violated} in {len(run.steps)} steps"
        how = " (node code)" * (run is not None and run.setting.startswith("the model"))
        print(f"{name:52} {time.process_time() - before:5.1f} s  {said}{how}", flush=True)
    print(f"{found} of {len(names)} bugs have a run")


if __name__ == "__main__":
    main()
