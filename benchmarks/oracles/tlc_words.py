"""Record the words of TLC's standard and community modules, which decide its order of strings.

``python -m benchmarks.tlc_words tla2tools.jar CommunityModules.jar`` rewrites the file that
``model_check/tla/tlc_compat/tlc_intern_order.py`` reads, and the digests for ``java_overrides.py``.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Mapping
from pathlib import Path, PurePosixPath
from zipfile import ZipFile

from ballotproof.model_check.tla.evaluate.built_in_modules import MODULES
from ballotproof.model_check.tla.semantics.built_in_imports import WORDS
from ballotproof.model_check.tla.syntax.parse import parse
from ballotproof.model_check.tla.tlc_compat.java_overrides import DIGESTS, digest_of
from ballotproof.model_check.tla.tlc_compat.tlc_intern_order import read_identifiers_and_strings

FOLDERS = (".", "tla2sany/StandardModules")


def main(jars: list[str]) -> None:
    modules: dict[str, list[str]] = {}
    digests: dict[str, list[str]] = {}
    for jar in jars:
        with ZipFile(jar) as archive:
            for path in map(PurePosixPath, archive.namelist()):
                if (
                    path.suffix == ".tla"
                    and str(path.parent) in FOLDERS
                    and "_proofs" not in path.stem
                ):
                    text = archive.read(str(path)).decode()
                    if MODULES.get(path.stem):
                        module = parse(text, path.name)[0]
                        found = digest_of(module), *map(digest_of, module.definitions)
                        digests.setdefault(path.stem, []).extend(found)
                    words = read_identifiers_and_strings(text, path.stem)
                    lists = ["|".join(x for x in each if "|" not in x) for each in words]
                    modules.setdefault(path.stem, lists)
    write_table(WORDS, modules)
    write_table(DIGESTS, {name: " ".join(dict.fromkeys(x)) for name, x in digests.items()})


def write_table(file: Path, modules: Mapping[str, object]) -> None:
    lines = (f'"{name}": {json.dumps(modules[name])}' for name in sorted(modules))
    file.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1:])
