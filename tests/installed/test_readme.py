"""The README's example and the first check, with the installed package."""

from ..docs.first_examples import LEASE, LEASE_TEST, VARIANT


def test_the_package_is_the_installed_one(shell):
    said = shell.run("python -c 'import ballotproof; print(ballotproof.__file__)'")
    assert "site-packages" in said
    shell.install("pytest")
    assert "ballotproof-" in shell.run("pytest", code=5)  # its header names the plugin


def test_nothing_optional_is_installed(shell):
    for name in ("cvc5", "hypothesis", "pysat", "pytest", "tree_sitter", "trustme", "uvloop"):
        assert "False" in shell.run(
            f"python -c 'import importlib.util as u; print(bool(u.find_spec(\"{name}\")))'"
        )


def test_its_change_of_raft_is_refuted(shell):
    shell.write("my_raft.py", VARIANT)
    assert "state_machine_safety violated" in shell.run("ballotproof check my_raft.py", code=12)


def test_the_lock_of_the_first_check_is_refuted_repaired_and_proved(shell):
    check = "ballotproof check lease.py --size Client=2"
    shell.run("ballotproof example lease --save")
    assert "one_holder violated in 4 steps" in shell.run(check, code=12)
    shell.write("lease.py", LEASE)
    shell.write("test_lease.py", LEASE_TEST)
    shell.install("pytest")
    assert "grant(c2)" in shell.run("pytest test_lease.py", code=1)
    shell.write("lease.py", LEASE.replace("+ 3", "+ 2 "))  # another size, for Python's cache
    assert "133 states" in shell.run(check)
    assert "proved for every size" in shell.run("ballotproof prove lease.py")
    assert "1 passed" in shell.run("pytest test_lease.py")
    assert "no model checks Lease" in shell.run("pytest", code=1)
