"""The first commands of "Write the argument", taken from the page, without optional solvers."""

import re

from ..docs.pages import DOCS

GUIDE = DOCS / "how_to"


def test_the_search_leaves_a_file_to_start_from(shell):
    shell.write("dependencies.py", (GUIDE / "argument/dependencies.py").read_text("utf-8"))
    commands = re.findall(
        r"(?m)^ballotproof prove dependencies.*", (GUIDE / "prove.md").read_text("utf-8")
    )
    # The verdict depends on how far this machine gets within the time limit.
    said = [shell.run(f'{x}; echo "exit $?"') for x in commands[:2]]
    assert [re.findall(r"exit (\d+)", x)[-1] in ("0", "14", "20") for x in said] == [True, True], (
        said
    )
    assert "Dependencies" in shell.read("dependencies_proof.py")
