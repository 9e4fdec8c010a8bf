"""The text log of `run` is bounded, and its reader follows a rotation."""

import subprocess
import sys

from ballotproof.impl.host.live.text_log import LogReader

WRITER = """
import logging, pathlib, sys
from ballotproof.impl.host.live import text_log
text_log.MOST_BYTES = 1000
text_log.log_with_rotation(pathlib.Path(sys.argv[1]))
for n in range(1000):
    logging.info("s1 outputs %d", n)
sys.exit("Error: the end")
"""


def test_two_files_keep_the_latest_lines_and_the_error(tmp_path):
    log = tmp_path / "s1.log"
    with log.open("ab") as out:
        subprocess.run([sys.executable, "-c", WRITER, log], stdout=out, stderr=out, check=False)
    assert {x.name: x.stat().st_size < 1100 for x in tmp_path.iterdir()} == {
        "s1.log": True,
        "s1.log.1": True,
    }
    assert log.read_text().endswith("s1 outputs 999\nError: the end\n")


def test_each_new_line_is_read_once(tmp_path):
    log = tmp_path / "s1.log"
    log.write_text("old\n")
    reader = LogReader(log)
    log.write_text("old\none\ntw")
    assert reader.read_lines() == ["one\n"]
    log.write_text("old\none\ntwo\n")
    log.rename(tmp_path / "s1.log.1")
    assert reader.read_lines() == []
    log.write_text("a longer third line\n")
    assert reader.read_lines() == ["two\n", "a longer third line\n"]
    assert reader.read_lines() == []
