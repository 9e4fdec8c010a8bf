"""Record the words of TLC's standard and community modules, which decide its order of strings.

``python -m benchmarks.tlc_words tla2tools.jar CommunityModules.jar`` rewrites the file that
``model_check/tla/tlc_intern_order.py`` reads.
"""

from __future__ import annotations

import json
import sys
from pathlib import PurePosixPath
from zipfile import ZipFile

from ballotproof.model_check.tla.tlc_intern_order import WORDS, read_identifiers_and_strings

FOLDERS = (".", "tla2sany/StandardModules")


def main(jars: list[str]) -> None:
    modules: dict[str, list[str]] = {}
    for jar in jars:
        with ZipFile(jar) as archive:
            for path in map(PurePosixPath, archive.namelist()):
                if (
                    path.suffix == ".tla"
                    and str(path.parent) in FOLDERS
                    and "_proofs" not in path.stem
                ):
                    words = read_identifiers_and_strings(
                        archive.read(str(path)).decode(), path.stem
                    )
                    lists = ["|".join(x for x in each if "|" not in x) for each in words]
                    modules.setdefault(path.stem, lists)
    lines = (f'"{name}": {json.dumps(modules[name])}' for name in sorted(modules))
    WORDS.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1:])
