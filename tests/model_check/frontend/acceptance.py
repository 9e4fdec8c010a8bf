"""The table of what the front end accepts: `tests/golden/front_end.txt`.

It has a section for each source of inputs. A row has an input or its name, and on the next line
its refusal or the digest of its IR. Other tests compare the accepted inputs with plain Python.
"""

import hashlib
import re
import warnings

from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir.show import show
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.reflection_cache import caching_reflection

from ...agree.two_engines import loaded
from ..golden import GOLDEN

TABLE = GOLDEN / "front_end.txt"
TEMPORARY_FILE = re.compile(r"(\S*/)?drawn_\d+(\.py[:\d]*)?")


def describe(error):
    text = error.message + (f"; {error.advice}" if error.advice else "")
    return " ".join(TEMPORARY_FILE.sub("FILE", text).split())


def read_text(text):
    """Return the refusal of a module's only model, or the digest of its IR."""
    try:
        with (
            warnings.catch_warnings(action="ignore", category=SyntaxWarning),
            loaded(text) as (model,),
            caching_reflection(),
        ):
            shown = show(read(model.protocol, model))
    except SpecError as error:
        return f"{error.code} {describe(error)}"
    return f"IR {hashlib.sha256(TEMPORARY_FILE.sub('FILE', shown).encode()).hexdigest()[:12]}"


def read_table():
    """Return the outcome of each input, by section."""
    sections = re.findall(r"(?m)^## (.*)\n((?:.+\n  .*\n)*)", TABLE.read_text("utf-8"))
    return {name: dict(re.findall(r"(.+)\n  (.*)\n", rows)) for name, rows in sections}


def write_table(table):
    lines = ["# `UPDATE_GOLDEN=1 pytest -m '' tests/model_check/frontend` writes this file."]
    for name, rows in sorted(table.items()):
        lines += ["", f"## {name}", *(f"{key}\n  {x}" for key, x in rows.items())]
    TABLE.write_text("\n".join(lines) + "\n", "utf-8")


def count_rows(section):
    """Return how many inputs of a section are refused, and how many are accepted."""
    outcomes = read_table()[section].values()
    accepted = sum(x.startswith("IR ") for x in outcomes)
    return len(outcomes) - accepted, accepted
