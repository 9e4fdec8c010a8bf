"""The README's commands and files, with the installed package."""

import re

from ..docs.first_examples import LEASE, LEASE_TEST, README, VARIANT
from ..docs.pages import texts


def test_the_package_is_the_installed_one(shell):
    said = shell.run("python -c 'import ballotproof; print(ballotproof.__file__)'")
    assert "site-packages" in said
    assert "ballotproof-" in shell.run("pytest", code=5)  # its header names the plugin


def test_its_first_command_passes(shell):
    (check,) = re.findall(r"(?m)^ballotproof [^#\n]*", texts(README, "sh")[0])
    shell.sample_less()
    assert "passed" in shell.run(check)


def test_its_change_of_raft_is_refuted(shell):
    shell.write("my_raft.py", VARIANT)
    assert "state_machine_safety violated" in shell.run("ballotproof check my_raft.py", code=12)


def test_the_lock_of_the_first_check_is_refuted_repaired_and_proved(shell):
    check = "ballotproof check lease.py --size Client=2"
    shell.run("ballotproof example lease --save")
    assert "one_holder is false after 4 steps" in shell.run(check, code=12)
    shell.write("lease.py", LEASE)
    shell.write("test_lease.py", LEASE_TEST)
    assert "grant(c2)" in shell.run("pytest", code=1)
    shell.write("lease.py", LEASE.replace("+ 3", "+ 2 "))  # another size, for Python's cache
    assert "133 states" in shell.run(check)
    assert "proved for every size" in shell.run("ballotproof prove lease.py")
    assert "1 passed" in shell.run("pytest")
