"""The commands of "Use it in CI", taken from the page, with the installed package."""

import json
import re
from xml.etree import ElementTree

from ..compatibility.samples import DATA
from ..docs.pages import DOCS, blocks, sessions

PAGE = DOCS / "how_to" / "ci.md"


def test_a_project_is_checked_as_the_guide_says(shell):
    text = PAGE.read_text(encoding="utf-8")
    shell.install("pytest", "[tla]")
    shell.sample_less()
    shell.write("pyproject.toml", next(x.text for x in blocks(PAGE) if x.language == "toml"))
    commands = {x.command.split()[1]: x.command for x in sessions(PAGE)}
    shell.run(commands["new"])
    shell.run("ballotproof new specs/my_vote --node")
    for name in ("Tank.tla", "Tank.cfg"):
        source = DATA / "version_6" / "specifications" / name
        shell.write(f"specs/{name}", source.read_text(encoding="utf-8"))

    ci, prove = commands["ci"], commands["prove"]
    said = shell.run(ci)
    assert all(x in said for x in ("my_lock.py", "my_vote.py", "Tank.tla")), said
    assert "proved for every size" in shell.run(prove)
    shell.run(f"{prove} --force")

    said = shell.run(re.search(r"(?m)^ +- (ballotproof ci .*)", text)[1])  # GitLab's job
    assert ("cached" in said, "my_lock_proof.py" in said) == (True, True), said
    cases = [*ElementTree.fromstring(shell.read("report.xml")).iter("testcase")]
    assert (len(cases), json.loads(shell.read("quality.json"))) == (4, [])
    shell.run(f"{ci} {re.search(r'options: (.*)', text)[1]}")  # GitHub's
    assert json.loads(shell.read("report.sarif"))["version"] == "2.1.0"

    for options in ("", "--slow-models -n 2"):
        assert "4 passed" in shell.run(f"pytest specs/ {options}")

    shell.run("cd specs && ballotproof example lease --save")
    shell.write("specs/two.py", TWO_CLIENTS)
    assert "one_holder" in shell.run(ci, code=12)


TWO_CLIENTS = """
from ballotproof import Model
from lease import Client, Lease

MODELS = [Model(name="two", protocol=Lease, sizes={Client: 2})]
"""
