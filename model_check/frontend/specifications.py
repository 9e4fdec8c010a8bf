"""Which files of a project are specifications. It loads nothing of ours: pytest asks it."""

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
    """Whether a file uses ballotproof and has a list ``MODELS`` or ``PROOFS``. It is not run."""
    return has_list(file) and is_ours(file)


def has_configuration(module: Path) -> bool:
    """Whether a TLA+ module has a .cfg of its name."""
    return module.with_suffix(".cfg").is_file()


def has_list(file: Path) -> bool:
    """Whether a file has a list of such a name, which is usual in other fields too."""
    return bool(LISTS.search(_text(file)))


def lacks_models(file: Path) -> bool:
    """Whether a file has a protocol of ours, and neither list."""
    text = _text(file)
    shipped = " ".join(names for _, home, names in IMPORT.findall(text) if SHIPPED.match(home))
    varies = set(BASE.findall(text)) & set(re.findall(r"\w+", shipped))
    return bool(varies or PROTOCOL.search(text)) and not LISTS.search(text) and is_ours(file)


def is_ours(file: Path) -> bool:
    """Whether a file imports ballotproof, by itself or through its neighbours."""
    return any(OURS.search(_text(f)) for f in chain([file], (f for _, f in neighbours(file))))


def neighbours(file: Path) -> Iterator[tuple[str, Path]]:
    """The files of its folder or package that a file imports, at any remove, with their names."""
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
    """Without its long strings. A file in UTF-16 is recognised too, so that it is told what is
    wrong with it, and not passed over."""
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
    """The files of a folder or pattern, but for hidden folders, installed packages, and the old
    copies that the TLA+ Toolbox keeps."""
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
