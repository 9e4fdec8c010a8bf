"""Find the specification files of a project, in Python and TLA+, without running them.

Commands, ``ci``, the language server and the pytest plugin all use this module. pytest loads it for
every project, so it imports nothing else of ballotproof.
"""

from __future__ import annotations

import ast
import glob
import re
from collections.abc import Iterable, Iterator
from itertools import chain
from pathlib import Path

__all__ = [
    "files_in",
    "has_configuration",
    "has_models",
    "has_list",
    "is_ours",
    "lacks_models",
    "neighbours",
    "specifications",
]

OURS = re.compile(r"^\s*(?:from\s+|import\s+(?:.*,\s*)?)ballotproof\b", re.MULTILINE)
LISTS = re.compile(
    r"^[ \t]*(?:MODELS|PROOFS)(?:\s*(?::[^=\n]*)?\+?=|\.(?:append|extend|insert)\()", re.MULTILINE
)
PROTOCOL = re.compile(
    r"^class \w+\((?:\w+\.)?Protocol\):|^    @(?:\w+\.)?(?:action|invariant)$", re.MULTILINE
)
SHIPPED = re.compile(r"ballotproof\.spec\.(?!lang)")
BASE = re.compile(r"^class \w+\((\w+)", re.MULTILINE)
STRINGS = re.compile(r"('{3}|\"{3}).*?\1", re.DOTALL)
IMPORT = re.compile(
    r"^[ \t]*(?:from[ \t]+(\.*)([\w.]*)[ \t]+)?import[ \t]+(\([^)]*|[^#;\n]*)", re.MULTILINE
)


def has_models(file: Path) -> bool:
    """Whether a file uses ballotproof and defines a list ``MODELS`` or ``PROOFS``."""
    return has_list(file) and is_ours(file)


def has_configuration(module: Path) -> bool:
    """Whether a TLA+ module has a .cfg file of the same name."""
    return module.with_suffix(".cfg").is_file()


def has_list(file: Path) -> bool:
    """Whether a file defines ``MODELS`` or ``PROOFS``; unrelated projects use these names too."""
    return bool(LISTS.search(_text(file)))


def lacks_models(file: Path) -> bool:
    """Whether a file defines a protocol but neither list."""
    text = _text(file)
    shipped = " ".join(names for _, home, names in IMPORT.findall(text) if SHIPPED.match(home))
    varies = set(BASE.findall(text)) & set(re.findall(r"\w+", shipped))
    return bool(varies or PROTOCOL.search(text)) and not LISTS.search(text) and is_ours(file)


def is_ours(file: Path) -> bool:
    """Whether a file imports ballotproof, directly or through local modules."""
    return any(OURS.search(_text(f)) for f in chain([file], (f for _, f in neighbours(file))))


def neighbours(file: Path) -> Iterator[tuple[str, Path]]:
    """Yield the files of its folder or package that a file imports transitively, with their
    names."""
    waiting = [file.resolve()]
    root = waiting[0].parent
    while (root / "__init__.py").is_file() and root != root.parent:
        root = root.parent
    for one in waiting:  # grows while it is read
        package = one.relative_to(root).parts[:-1]
        for dots, module, names in IMPORT.findall(_text(one)):
            above = package[: len(package) + 1 - len(dots)] if dots else ()
            for name in ["", *re.findall(r"(?:^|[,(])\s*([\w.]+)", names)]:
                parts = [*above, *filter(None, f"{module}.{name}".split("."))]
                path = root.joinpath(*parts)
                for found in (path / "__init__.py", Path(f"{path}.py")) if parts else ():
                    if found.is_file() and found not in waiting:
                        waiting.append(found)
                        yield ".".join(parts), found


def _text(file: Path) -> str:
    """Read a file without its triple-quoted strings. A file in UTF-16 is recognised too, so that
    its encoding is reported and the file is not skipped."""
    try:
        text = file.read_text(encoding="utf-8-sig", errors="ignore").replace("\0", "")
    except OSError:
        return ""
    bare = STRINGS.sub("", text)
    if LISTS.search(text) and not LISTS.search(bare):  # in a string, or behind an unclosed one
        try:
            names = {node.id for node in ast.walk(ast.parse(text)) if isinstance(node, ast.Name)}
        except SyntaxError:
            return text
        return text if names & {"MODELS", "PROOFS"} else bare
    return bare if OURS.search(bare) else text


def files_in(name: str, suffix: str = ".py") -> list[Path]:
    """List the files of a folder or glob pattern, except for hidden folders, installed packages and
    the old copies that the TLA+ Toolbox keeps."""
    if Path(name).exists():
        name = glob.escape(name) + f"/**/*{suffix}" * Path(name).is_dir()
    found = sorted(map(Path, glob.glob(name, recursive=True)))
    found = [f for f in found if ".toolbox" in name or ".toolbox/" not in f.as_posix()]
    found = [f for f in found if not f.is_dir()]
    installed = set() if "site-packages" in name else {"site-packages"}
    return [f for f in found if f.suffix == suffix and installed.isdisjoint(f.parts)]


def specifications(named: Iterable[str], *, tla: bool = False) -> Iterator[Path]:
    """The specifications that files, folders and patterns name, each once; with ``tla``, also
    the TLA+ modules that have a configuration.

    **Errors** UsageError for a name that stands for none.
    """
    from ...spec.lang.errors import UsageError  # noqa: PLC0415  # see above

    met: set[Path] = set()
    for name in named:
        path = Path(name)
        found = [path] if path.is_file() else [f for f in files_in(name) if has_models(f)]
        modules = [f for f in files_in(name, ".tla") if has_configuration(f) and f not in found]
        if tla:
            found += modules
        if modules and not found:
            raise UsageError(f"{name} has TLA+ modules only; `ballotproof ci {name}` checks them")
        if not found:
            raise UsageError(
                f"{name}: there is no specification, a Python file with a list MODELS or PROOFS"
                + " or a .tla file with a .cfg of its name" * tla
            )
        yield from (f for f in found if f not in met)
        met.update(found)
