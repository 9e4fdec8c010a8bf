"""The sign and the text of each handler in `conditions.txt`, by the name of its rewrite."""

import re
from pathlib import Path

TEXT = Path(__file__).with_name("conditions.txt").read_text("utf-8").replace("\\t", "\t")
CASES = {
    name: [(x[0], x[2:]) for x in lines.splitlines()]
    for name, lines in re.findall(r"(?m)^\[(\w+)\]\n((?:[+-] .*\n)+)", TEXT)
}
