"""A page for each protocol of the gallery, written from its two files into docs/gallery.

The files are parsed and not imported, since they import each other as a reader's files do.
"""

from __future__ import annotations

import ast
import re
import textwrap
from collections.abc import Iterator
from pathlib import Path

from markup import code, fold, one_line, plural, put, sentence, wanted
from sphinx.application import Sphinx

DOCS = Path(__file__).resolve().parents[1]
SOURCES, OUTPUT = DOCS / "how_to" / "gallery", DOCS / "gallery"

TITLE = re.compile(r"Why (.+?) is safe: (.+)")
"""The first sentence of a file of lemmas: the protocol's name, and the heart of the argument."""


def lemma_decorator(method: ast.FunctionDef) -> ast.expr | None:
    found = (x for x in method.decorator_list if re.match(r"lemma\b", ast.unparse(x)))
    return next(found, None)


def prose(docstring: str) -> str:
    """End the bold labels with a full stop, as the catalogue does."""
    return re.sub(r"(?m)^(\*\*[\w ]+)\*\*", r"\1.**", docstring)


def source_of(method: ast.FunctionDef, text: str) -> str:
    first = min([method.lineno, *(x.lineno for x in method.decorator_list)])
    return textwrap.dedent("\n".join(text.splitlines()[first - 1 : method.end_lineno]))


def describe_reason(lemma: ast.FunctionDef) -> str:
    """Say what the decorator tells the prover about the argument."""
    decorator = lemma_decorator(lemma)
    keywords = decorator.keywords if isinstance(decorator, ast.Call) else []
    given = {x.arg: x.value for x in keywords}
    said = []
    if isinstance(cited := given.get("follows_from"), ast.List):
        names = ", ".join(f"`{ast.unparse(x).strip(chr(39))}`" for x in cited.elts)
        said.append(f"from {names}")
    if "induction" in given:
        said.append("by induction")
    return f" It follows {', '.join(said)}." if said else ""


def page_parts(name: str) -> Iterator[str]:
    files = SOURCES / f"{name}.py", SOURCES / f"{name}_lemmas.py"
    protocol, proof = (file.read_text(encoding="utf-8") for file in files)
    tree = ast.parse(proof)
    headline, _, argument = (ast.get_docstring(tree) or "").partition("\n\n")
    if not (title := TITLE.fullmatch(one_line(headline))):
        raise ValueError(f"{files[1]} must begin with: Why PROTOCOL is safe: REASON.")
    methods = [x for x in ast.walk(tree) if isinstance(x, ast.FunctionDef)]
    lemmas = [x for x in methods if lemma_decorator(x)]
    downloads = [f"{{download}}`{x.name} </how_to/gallery/{x.name}>`" for x in files]

    yield f"# {sentence(title[1])}"
    yield f"{{.lead}}\n{sentence(title[2])}"
    yield "{.facts}\n" + " · ".join([*downloads, f"`ballotproof prove {files[1].name}`"])
    yield prose(ast.get_docstring(ast.parse(protocol)) or "")
    yield "## The argument"
    yield prose(argument)
    yield f"The proof has {plural(len(lemmas), 'lemma')}."
    for lemma in lemmas:
        claim = one_line(ast.get_docstring(lemma) or "")
        yield f"**{lemma.name}** &ensp; {claim}{describe_reason(lemma)}"
        yield fold("Python", code(source_of(lemma, proof)))
    yield "The lemmas use helpers, which stand above them in their file."
    yield fold(f"All of `{files[1].name}`", code(proof))
    yield "## The protocol"
    yield code(protocol.split('"""', 2)[2].strip())


def pages() -> dict[Path, str]:
    """Every generated file with its text."""
    names = [x.stem.removesuffix("_lemmas") for x in sorted(SOURCES.glob("*_lemmas.py"))]
    return {OUTPUT / f"{name}.md": "\n\n".join(page_parts(name)) + "\n" for name in names}


def write(app: Sphinx) -> None:
    if wanted(app):
        put(OUTPUT, pages())


def setup(app: Sphinx) -> dict[str, bool]:
    app.connect("builder-inited", write)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
