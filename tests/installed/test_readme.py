"""The README's commands and files, with the installed package."""

import re

from ..docs.pages import ROOT, agrees, blocks, sessions

README = ROOT / "README.md"


def test_the_package_is_the_installed_one(shell):
    said = shell.run("python -c 'import ballotproof; print(ballotproof.__file__)'")
    assert "site-packages" in said
    assert "ballotproof-" in shell.run("pytest", code=5)  # its header names the plugin


def test_its_change_of_raft_is_refuted(shell):
    script = next(x.text for x in blocks(README) if x.language == "sh")
    new, check = re.findall(r"(?m)^ballotproof [^#\n]*", script)
    shell.run(new)
    text, count = re.subn(r"return \(m\.last_log_term.*", "return True", shell.read("my_raft.py"))
    shell.write("my_raft.py", text)
    assert count == 1
    assert "state_machine_safety violated" in shell.run(check, code=12)


def test_its_lock_is_refuted_repaired_and_proved(shell):
    (session,) = sessions(README)
    shell.run("ballotproof example lease --save")
    assert agrees(session.output, shell.run(session.command, code=12))
    lease, test = (x.text for x in blocks(README) if x.language == "python")
    shell.write("lease.py", lease)
    shell.write("test_lease.py", test)
    assert "grant(c2)" in shell.run("pytest", code=1)
    shell.write("lease.py", lease.replace("+ 3", "+ 2 "))  # another size, for Python's cache
    assert "133 states" in shell.run(session.command)
    assert "proved for every size" in shell.run("ballotproof prove lease.py")
    assert "1 passed" in shell.run("pytest")
