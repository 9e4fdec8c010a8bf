"""With the kernels built, a check compiles nothing but a Python model's own code."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ballotproof.model_check.build_kernels import list_kernels
from ballotproof.model_check.native.machine import prebuilt

ROOT = Path(__file__).parents[2]
WITHOUT_COMPILER = """
import sys
from pathlib import Path
from ballotproof.model_check.native.machine import object_code, prebuilt
prebuilt.FOLDER, cpu = Path(sys.argv.pop(1)), sys.argv.pop(1)
only = {cpu: prebuilt.list_processors()[cpu]}
prebuilt.list_processors = lambda: only
object_code.compile_assembly = None
from ballotproof.model_check.induction.inference.bit_parallel import load_kernels
from ballotproof.model_check.native.tla.kernel_loader import PART_OF, function_address
from ballotproof.model_check.native.search.fair_cycles import CompiledProgram, assemble_cycle_kernel
from ballotproof.model_check.cli import main
load_kernels()
CompiledProgram(assemble_cycle_kernel().source)  # as for a model in Python
assert all(map(function_address, PART_OF))
main()
"""
COUNTERS = r"""---- MODULE M ----
EXTENDS Naturals, Sequences
VARIABLES x, s
Init == x = [i \in 1..3 |-> 0] /\ s = <<>>
Next == \E i \in 1..3 : x' = [x EXCEPT ![i] = (@ + 1) % 9] /\ s' = Append(<<>>, i)
Spec == Init /\ [][Next]_<<x, s>> /\ WF_<<x, s>>(Next)
Moves == <>(s # <<>>)
====
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    made = tmp_path_factory.mktemp("objects")
    if prebuilt.FOLDER.is_dir():
        shutil.copytree(prebuilt.FOLDER, made, dirs_exist_ok=True)
    (made / "outdated.kernel").touch()
    subprocess.run([sys.executable, "-m", list_kernels.__module__, made], check=True)
    return made


def test_each_kernel_is_built_for_each_processor_and_nothing_else_stays(folder):
    assert len([*folder.iterdir()]) == len([*list_kernels()]) * len(prebuilt.list_processors())


@pytest.mark.parametrize("cpu", prebuilt.list_processors())
def test_checks_need_no_compiler_and_count_the_same_on_each_processor(folder, cpu, tmp_path):
    if not prebuilt._describe_host()[1].issuperset(prebuilt.list_processors()[cpu]):
        pytest.skip("this processor lacks a feature")

    def check(*arguments):
        command = [sys.executable, "-c", WITHOUT_COMPILER, folder, cpu, "check", "--json"]
        environment = os.environ | {"BALLOTPROOF_CACHE": "off"}
        done = subprocess.run(
            [*command, *arguments], stdout=subprocess.PIPE, env=environment, check=True
        )
        return json.loads(done.stdout)["models"][0]["states"]

    (tmp_path / "M.tla").write_text(COUNTERS)
    (tmp_path / "M.cfg").write_text("SPECIFICATION Spec PROPERTY Moves")
    assert check(tmp_path / "M.tla", "--engine=native") == 3 * 9**3 + 1
    (tmp_path / "M.cfg").write_text("SPECIFICATION Spec")
    for bits in ("64", "128"):
        assert check(tmp_path / "M.tla", "--hash-only", bits) == 3 * 9**3 + 1
    assert check(ROOT / "benchmarks/checking/models/node_classes/lean_paxos.py", "--size=Id=2") > 0
