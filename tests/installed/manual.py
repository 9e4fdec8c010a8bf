"""The commands of the README and the guides, and what a page says about them only in prose.

Each table names a command by its beginning. A command that no table names runs in CI, and must
print what its page shows, or else exit with 0.
"""

import re
import shlex
from pathlib import Path

from ..docs.pages import DOCS, ROOT, Session, blocks, sessions

PAGES = {"README": ROOT / "README.md"} | {x.stem: x for x in sorted(DOCS.glob("how_to/*.md"))}

CANNOT_RUN = {
    "python3 -m venv": "`make test-wheel` installs the package in this way",
    "make ": "it needs the checkout; the whole suite runs what these targets do",
    "ballotproof replay bug.itf.json --protocol repaired.py": "the file is the reader's own",
    "ballotproof prove my_lemmas.py": "the file is the reader's own",
    "ballotproof run mine.py --id s1 --data s1": "it needs three machines",
    "ballotproof check single_decree --size Ballot=5 --engine native --cluster": "it needs Ray "
    "on several machines",
    "ballotproof serve --config ballotproof-cluster/node4.toml": "the reader writes this file; "
    "tests/impl/host/cluster/test_runbooks.py does so",
}

SLOW = (
    "ballotproof check caspaxos.py",
    "ballotproof check single_decree --size Ballot=4",
    "ballotproof compare my_raft.py",
    "ballotproof compare nodes.features.lease_reads",
    "ballotproof prove caspaxos_lemmas.py",
    "ballotproof prove my_raft.py",
    "ballotproof prove viewstamped.py",
    "ballotproof check my_raft.py --effort",
)
"""Only `make test-wheel-versions` runs these. No quicker command needs what they write."""
SLOW_PAGES = {"case_study", "features", "nodes", "operate"}

EXIT_CODES = {
    "ballotproof check broken.features.": {12},
    "ballotproof check my_raft.py": {12},
    "ballotproof replay bug.itf.json": {12},
    "pytest --tb=short test_voter.py": {1},
    # How far these get within their time limit depends on the machine.
    "ballotproof check caspaxos.py --time": {0, 20},
    "ballotproof prove dependencies": {0, 14, 20},
}

READY = {
    "ask watch": '"created":true',
    "ballotproof explore": "Ctrl+C ends it",
    "ballotproof run mine.py --id": "listens on",
    "ballotproof run": "is running",
    "ballotproof serve --config": "listening",
    "ballotproof serve": "The cluster is ready",
}
"""A command that runs until Ctrl-C, and what it prints when it is ready."""

AFTER_A_STOP = (
    "ballotproof cluster backup diverged.backup",
    "ballotproof cluster backup offline.backup",
    "ballotproof cluster conform",
    "ballotproof cluster inspect",
    "ballotproof conform traced",
    "ballotproof run mine.py --id",
    "ballotproof run mine.py --nodes 3 --trace",
    "ballotproof serve --nodes 3 --trace",
    "sed -i.old 's/^s3",
)
"""Before these, the page has the reader stop the servers."""

NEEDS = {
    "cluster": ("[cluster]", "etcd3gw"),
    "gallery": ("[live]",),
    "hypothesis": ("hypothesis", "pytest"),
    "import": ("[tla]",),
    "library": ("pysyncobj==0.3.17",),
    "operate": ("[cluster]",),
    "run": ("[live]",),
    "shard": ("[cluster]",),
    "tla": ("[tla]",),
}
"""What a page has its reader install."""

WITH_A_CLUSTER = {"operate", "shard"}
"""Their reader has started the cluster of cluster.md, and has written its first key."""
WITH_THE_VARIANT = {"check", "counterexamples"}
"""Their reader has saved the README's `my_raft.py`."""


def look_up(table, command, default=None):
    return next((table[x] for x in table if command.startswith(x)), default)


def is_complete(command):
    if ending := re.search(r"<<'(\w+)'", command):
        return command.endswith(f"\n{ending[1]}")
    try:
        shlex.split(command, comments=True)
    except ValueError:  # an open quote, or a final backslash
        return False
    return True


def split_commands(text):
    r"""Yield each command of a script with the index of its first line.

    >>> list(split_commands("a \\\n b\n\n# why\nc 'x\ny'  # it's\nd <<'END'\ne\nEND\n"))
    [(0, 'a \\\n b'), (4, "c 'x\ny'  # it's"), (6, "d <<'END'\ne\nEND")]
    """
    lines, start = text.splitlines(), 0
    for end in range(1, len(lines) + 1):
        if is_complete(command := "\n".join(lines[start:end])):
            if command.strip() and not command.startswith("#"):
                yield start, command
            start = end
    assert start == len(lines), f"this command does not end: {lines[start]}"


def list_commands(page: Path) -> list[Session]:
    """Return the commands in their order. Those of `sh` blocks have no output."""
    scripts = (x for x in blocks(page) if x.language == "sh")
    typed = [Session(page, x, "", y.line + n) for y in scripts for n, x in split_commands(y.text)]
    return sorted([*typed, *sessions(page)], key=lambda x: x.line)


def list_given_files(page: Path) -> list[Path]:
    """Return the files that a page offers to download, or quotes and then names in a command."""
    text, commands = page.read_text("utf-8"), str([x.command for x in list_commands(page)])
    offered = re.findall(r"\{download\}`(?:[^`<]*<)?([^`>]+)", text)
    quoted = [ROOT / x for x in re.findall(r"<!-- from ([^\s:]+)", text)]
    files = [page.parent / x for x in offered] + [x for x in quoted if x.name in commands]
    if page.stem == "import":  # "the module of" another guide
        files += list_given_files(PAGES["tla"])
    written = re.findall(r"--write ([\w.]+)", commands)
    return [x for x in files if x.name not in written]
