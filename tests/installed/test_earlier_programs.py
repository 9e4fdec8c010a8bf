"""Earlier forms of calls rest on Python's lookup of attributes, which differs between versions."""

import json

from ..compatibility.samples import DATA

PROGRAMS = DATA / "version_4" / "programs"


def test_a_host_of_an_earlier_release_gives_its_recorded_result(shell):
    shell.write("hosts.py", (PROGRAMS / "hosts.py").read_text(encoding="utf-8"))
    recorded = json.loads((PROGRAMS / "results.json").read_bytes())["python hosts.py"]
    assert shell.run("python hosts.py").splitlines() == recorded["output"]
