"""The command: measure, print, and write the table that the documentation includes."""

from __future__ import annotations

import argparse
import platform
import sys
import time
from collections.abc import Sequence
from pathlib import Path

from . import __doc__ as purpose
from .process import Failed
from .proving.proofs import mypyvy_folder
from .rows import ROWS, Row, Settings

TABLE = Path(__file__).resolve().parents[1] / "docs" / "reference" / "measured.inc"
MADE_BY = "Made by `python -m benchmarks "


def processor() -> str:
    """Its name, as far as the system tells."""
    try:
        for line in Path("/proc/cpuinfo").read_text(encoding="utf-8").splitlines():
            if line.startswith("model name"):
                return line.split(":", 1)[1].strip()
    except OSError:
        pass
    return platform.processor() or platform.machine()


def write(name: str, rows: Sequence[Row], repeats: int) -> None:
    """Replace the table of one measurement; the others stay, each with what made it."""
    system = f"{platform.system()}, {processor()}, Python {platform.python_version()}"
    options = "" if repeats == Settings.repeats else f" --repeats {repeats}"
    lines = [f"{name}{options}` on {system}:", "", "| what | measured |", "| --- | --- |"]
    for row in rows:
        note = f" ({row.note})" if row.note else ""
        lines.append(f"| {row.what}{note} | {row.figure} |")
    before = TABLE.read_text(encoding="utf-8").split(MADE_BY)[1:] if TABLE.exists() else []
    tables = {table.split()[0].rstrip("`"): table.strip() for table in before}
    tables[name] = "\n".join(lines)
    text = "\n".join(f"{MADE_BY}{tables[x]}\n" for x in ROWS if x in tables)
    TABLE.write_text(text, encoding="utf-8")


def main(arguments: Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m benchmarks", description=purpose)
    parser.add_argument("row", nargs="*", help=f"what to measure: {', '.join(ROWS)}; all of it")
    parser.add_argument("--repeats", type=int, default=Settings.repeats)
    parser.add_argument("--tlc", type=float, default=Settings.tlc_s, metavar="SECONDS",
                        help="what TLC gets for each rate; it reports once a minute")  # fmt: skip
    parser.add_argument(
        "--seeds",
        type=int,
        default=Settings.seeds,
        metavar="N",
        help="with how many other seeds conditions are proved",
    )
    parser.add_argument(
        "--mypyvy",
        metavar="FOLDER",
        help="a checkout of it, to be measured beside; BALLOTPROOF_MYPYVY names one too",
    )
    parser.add_argument("--examples", type=Path, metavar="FOLDER", help="of tlaplus/Examples")
    parser.add_argument("--checkouts", type=Path, metavar="FOLDER", help="of real models")
    parser.add_argument("--tlc-class-path", metavar="JARS", help="of a current TLC, for those")
    parser.add_argument("--duoai", type=Path, metavar="FOLDER", help="a built checkout of it")
    parser.add_argument("--write", action="store_true", help=f"update {TABLE.name} of the docs")
    given = parser.parse_args(arguments)
    unknown = [x for x in given.row if x not in ROWS]
    if unknown:
        parser.error(f"there is no row {', '.join(unknown)}; there are {', '.join(ROWS)}")
    try:
        mypyvy = mypyvy_folder(given.mypyvy)
        settings = Settings(
            given.repeats,
            given.tlc,
            given.seeds,
            mypyvy,
            given.examples,
            given.checkouts,
            given.tlc_class_path,
            given.duoai,
        )
        for name in given.row or ROWS:
            start_s = time.monotonic()
            rows = list[Row]()
            for row in ROWS[name](settings):
                rows.append(row)
                bar = f"   [at least {row.bar}]" if row.bar else ""
                note = f"   ({row.note})" if row.note else ""
                print(f"{row.what}: {row.figure}{bar}{note}", flush=True)
            if given.write:
                write(name, rows, given.repeats)
            print(f"  {name} took {time.monotonic() - start_s:.0f} s", file=sys.stderr, flush=True)
    except Failed as failure:
        print(f"benchmarks: {failure}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
