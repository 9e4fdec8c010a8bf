"""An action that is enabled in every second state, and never taken, is weakly fair only."""

import pytest

from .checking import check_module, traces_of

MODULE = r"""---- MODULE Blink ----
VARIABLE x
Flip == x' = (IF x = "on" THEN "off" ELSE "on")
Leave == x = "on" /\ x' = "gone"
Spec == x = "off" /\ [][Flip]_x /\ WF_x(Flip)
Weak == WF_x(Leave)
Strong == SF_x(Leave)
====
"""


@pytest.mark.critical
def test_strong_fairness_is_violated_where_weak_fairness_holds(tmp_path):
    (tmp_path / "Blink.cfg").write_text("SPECIFICATION Spec PROPERTIES Weak Strong", "utf-8")
    (file := tmp_path / "Blink.tla").write_text(MODULE, "utf-8")
    assert [*traces_of(check_module(file))] == ["Strong"]
