"""The table of the kernel's parts fits its modules, and a new model compiles nothing."""

import re
from unittest.mock import patch

from ballotproof.model_check.native.machine import object_code, runtime
from ballotproof.model_check.native.tla.kernel_parts import NOT_INLINED, PART_OF
from ballotproof.model_check.native.tla.kernel_source import read_functions

from .test_native import checked, put


def test_every_node_has_a_part_and_every_listed_function_exists():
    defined = {re.sub(r"^apply_(\w+)_operator$", r"evaluate_\1_node", x) for x in read_functions()}
    nodes = {x for x in defined if re.fullmatch(r"evaluate_\w+_node", x)}
    assert nodes - PART_OF.keys() == {"evaluate_operator_node"}  # the template
    assert defined >= {*NOT_INLINED}


def test_states_of_every_width_share_one_store(tmp_path, monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    monkeypatch.setattr(runtime, "PATIENCE_S", 1.0)

    def count_states(width):
        names = [f"v{i}" for i in range(width)]
        steps = [" /\\ ".join(f"{y}' = {int(x == y)}" for y in names) for x in names]
        start, step = " /\\ ".join(f"{x} = 0" for x in names), ") \\/ (".join(steps)
        text = f"VARIABLES {', '.join(names)}\nInit == {start}\nNext == ({step})"
        return checked(put(tmp_path, text, "INIT Init NEXT Next"), "native")[0].evidence.states

    assert count_states(1) == 2
    with patch.object(object_code, "compile_assembly", side_effect=AssertionError):
        assert [count_states(width) for width in range(2, 20)] == [*range(3, 21)]
