"""The public surface does not grow by accident, since a name that is released must be kept.

A module, function, class or constant of a public package is either in a release's `names.txt`, or
the manual documents it. The fields and methods of a public class belong to that class.
"""

import re

from .public_names import listing
from .samples import DATA, VERSIONS

ROOT = DATA.parents[1]
ADVICE = (
    "Leave each name out of `__all__`, move it to an internal module (see `proofs.INTERNAL`), "
    "or document it in docs/, as code, on a page that also names its module."
)


def names_in(lines):
    module = ""
    for line in lines:
        if line.startswith(" "):
            yield module, re.match(r" *(\w+)", line)[1]
        else:
            module = line


def code_words(page):
    """Return the words in a page's code spans, code blocks and sources of quotes."""
    code = re.findall(r"```.*?```|`[^`\n]+`|<!-- from .*?-->", page, re.DOTALL)
    return set(re.findall(r"\w+", " ".join(code)))


def undocumented(now, released, pages):
    words = [code_words(page) for page in pages]
    for module, name in sorted(set(now) - set(released)):
        is_language = module in {"ballotproof", "ballotproof.spec.lang"}
        needed = {name} if is_language else {name, module.rpartition(".")[2]}
        if name in {"MODELS", "PROOFS", "COMPANIONS"}:  # declarations that the commands find
            continue
        if not any(needed <= page for page in words):
            yield f"{module}.{name}"


def test_a_new_public_name_is_documented():
    released = "".join((DATA / v / "names.txt").read_text(encoding="utf-8") for v in VERSIONS)
    files = [x for x in (ROOT / "docs").rglob("*.md") if "_build" not in x.parts]
    pages = [x.read_text(encoding="utf-8") for x in (ROOT / "README.md", *files)]
    found = list(undocumented(names_in(listing(ROOT)), names_in(released.splitlines()), pages))
    assert not found, "\n".join([ADVICE, *found])


def test_what_counts_as_documented():
    now = names_in(["ballotproof.impl.core", "  Old(a)", "  Told", "  Prose", "  Elsewhere: x"])
    pages = ["`impl.core` has `Told()`. Prose is no code.", "`Elsewhere`"]
    assert list(undocumented(now, [("ballotproof.impl.core", "Old")], pages)) == [
        "ballotproof.impl.core.Elsewhere",
        "ballotproof.impl.core.Prose",
    ]
