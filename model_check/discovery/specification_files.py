"""Find the specification files of a project, in Python and TLA+, without running them.

Commands, ``ci``, the language server and the pytest plugin all use this module. pytest loads it for
every project, so it imports nothing else of ballotproof.
"""

from __future__ import annotations

import ast
import glob
import re
import sys
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import chain
from pathlib import Path

__all__ = [
    "find_specifications",
    "has_lemmas",
    "has_matching_cfg_file",
    "has_models",
    "imports_ballotproof",
    "is_specification",
    "is_test",
    "is_toolbox_copy",
    "list_project_files",
    "local_imports",
]

OURS = re.compile(r"^\s*(?:from\s+|import\s+(?:.*,\s*)?)ballotproof\b", re.MULTILINE)
LISTS = ("MODELS", "PROOFS")
PROTOCOL_BASE = re.compile(
    r"ballotproof\.((spec\.lang\.(\w+\.)*)?(Protocol|Node|Cluster)|(spec\.(?!lang)|examples).+)"
)
LEMMA = re.compile(r"^[ \t]+@(?:\w+\.)?lemma\b", re.MULTILINE)
PROTOCOL_ARGUMENT = re.compile(r"\b(?:Model|Proof)\([^)]*\bprotocol\s*=")
CLASS = re.compile(r"^[ \t]*class \w+ *[(\[]|= *type\(.*,", re.MULTILINE)
TEST_FILE = re.compile(r"test_.*|.*_test")
TEST = re.compile(r"^[ \t]*(?:async )?def test", re.MULTILINE)
STRINGS = re.compile(r"('{3}|\"{3}).*?\1", re.DOTALL)
IMPORT = re.compile(
    r"^[ \t]*(?:from[ \t]+(\.*)([\w.]*)[ \t]+)?import[ \t]+(\([^)]*|[^#;\n]*)", re.MULTILINE
)


def is_specification(file: Path) -> bool:
    """Whether a file in a project is checked: Python with models, lemmas, a protocol or a node
    class, or a configured TLA+ module."""
    if file.suffix == ".tla":
        return has_matching_cfg_file(file)
    return file.suffix == ".py" and (has_models(file) or _defines_protocol(file))


def is_test(file: Path) -> bool:
    """Whether a file belongs to the tests. A lock may be called ``test_and_set.py`` too."""
    is_named = bool(TEST_FILE.fullmatch(file.stem))
    return file.stem == "conftest" or (is_named and bool(TEST.search(_read_code(file))))


def has_lemmas(file: Path) -> bool:
    """Whether a file that is no test has a class with a ``@lemma``, or extends a neighbour's."""
    texts = map(_read_code, chain([file], _list_imported(file)))
    return _defines_protocol(file, with_lemmas=True) and any(map(LEMMA.search, texts))


def _defines_protocol(file: Path, *, with_lemmas: bool = False) -> bool:
    """Whether a file that is no test may define a protocol or a node class. It follows the names
    of the bases through its imports. A file that cannot be parsed may define anything."""
    if is_test(file) or not CLASS.search(_read_code(file)) or not imports_ballotproof(file):
        return False
    if not (own := _list_nodes(file)):
        return True
    nodes = [*own, *(x for other in _list_imported(file) for x in _list_nodes(other))]
    origins: dict[str, list[str]] = {}
    for node in (x for x in nodes if isinstance(x, ast.Import | ast.ImportFrom)):
        home = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
        for x in (x for x in node.names if f"{home}{x.name}".startswith("ballotproof")):
            origins.setdefault(x.asname or x.name, []).append(home + x.name)
    known: set[str] = set()

    def is_protocol(base: ast.AST) -> bool:
        if not isinstance(base, ast.Name | ast.Attribute):
            parts = [base.value] if isinstance(base, ast.Subscript) else ast.iter_child_nodes(base)
            return any(map(is_protocol, parts))
        first, dot, rest = (dotted := ast.unparse(base)).partition(".")
        stars = [x.replace("*", first) for x in origins.get("*", ()) if not dot]
        homes = () if with_lemmas else origins.get(first, stars or [first])
        is_ours = any(PROTOCOL_BASE.fullmatch(x + dot + rest) for x in homes)
        return is_ours or dotted.rpartition(".")[2] in known

    def find_defined(node: ast.AST) -> str | None:
        match node:
            case ast.ClassDef(name, bases) if "record" not in map(ast.unparse, node.decorator_list):
                marks = (x for member in node.body for x in getattr(member, "decorator_list", ()))
                has_lemma = any(LEMMA.match(f" @{ast.unparse(x)}") for x in marks)
                return name if has_lemma or any(map(is_protocol, bases)) else None
            case ast.Call(ast.Name("type"), [name, bases, _]) if is_protocol(bases):
                return ast.unparse(name)
            case ast.FunctionDef(name):
                results = (x for x in ast.walk(node) if isinstance(x, ast.Return))
                return name if any(map(is_protocol, results)) else None
            case ast.alias(name, str(alias)) if name in known:
                return alias
            case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(ast.Name(name), _, value):
                return name if value and is_protocol(value) else None
            case _:
                return None

    while new := {*filter(None, map(find_defined, nodes))} - known:
        known |= new
    return any(find_defined(x) for x in own if isinstance(x, ast.ClassDef | ast.Call))


def is_toolbox_copy(file: Path) -> bool:
    """Whether a file is one of the old copies that the TLA+ Toolbox keeps."""
    return ".toolbox/" in file.as_posix()


def has_models(file: Path) -> bool:
    """Whether a file defines a list ``MODELS`` or ``PROOFS`` of ours; unrelated projects use these
    names too. It may take ``Model`` from an installed package."""
    text = _read_text(file)
    if not any(x in text for x in LISTS):
        return False
    if not (imports_ballotproof(file) or PROTOCOL_ARGUMENT.search(_read_code(file))):
        return False
    nodes = _list_nodes(file)
    return not nodes or any(_find_changed_name(x) in LISTS for x in nodes)


def _find_changed_name(node: ast.AST) -> str | None:
    match node:
        case ast.Name(name, ast.Store()) | ast.alias(_, name):
            return name
        case ast.Attribute(ast.Name(name), "append" | "extend" | "insert"):
            return name
        case _:
            return None


def has_matching_cfg_file(module: Path) -> bool:
    """Whether a TLA+ module has a .cfg file of the same name."""
    return module.with_suffix(".cfg").is_file()


def imports_ballotproof(file: Path) -> bool:
    """Whether a file imports ballotproof, directly or through the user's modules."""
    return any(OURS.search(_read_code(x)) for x in chain([file], _list_imported(file)))


def _list_imported(file: Path) -> Iterator[Path]:
    """Yield the user's files that a file may import: also from a folder above it in the working
    directory, or from one on ``sys.path`` that is no part of Python's installation."""
    above = [x for x in file.resolve().parents if x.is_relative_to(Path.cwd())]
    listed = (Path(x).resolve() for x in sys.path if "-packages" not in x)
    others = [*above, *(x for x in listed if not (x / "os.py").is_file())]
    return (path for _, path in local_imports(file, others))


def local_imports(file: Path, others: Sequence[Path] = ()) -> Iterator[tuple[str, Path]]:
    """Yield the files of its folder or package, or of ``others``, that a file imports transitively,
    with their names."""
    root = file.resolve().parent
    while (root / "__init__.py").is_file() and root != root.parent:
        root = root.parent
    waiting, homes = [file.resolve()], {file.resolve(): root}
    for one in waiting:  # grows while it is read
        package = one.relative_to(homes[one]).parts[:-1]
        for dots, module, names in IMPORT.findall(_read_code(one)):
            above = package[: len(package) + 1 - len(dots)] if dots else ()
            for name in ["", *re.findall(r"(?:^|[,(])\s*([\w.]+)", names)]:
                parts = [*above, *filter(None, f"{module}.{name}".split("."))]
                is_near = dots or parts[:1] == ["ballotproof"]
                for folder in [homes[one], *(() if is_near else others)] if parts else ():
                    path = folder.joinpath(*parts)
                    for found in (path / "__init__.py", Path(f"{path}.py")):
                        if found not in homes and found.is_file():
                            waiting.append(found)
                            homes[found] = folder
                            yield ".".join(parts), found


def _read_text(file: Path) -> str:
    """A file in UTF-16 is recognised too, so that its check reports the encoding."""
    with suppress(OSError):
        return file.read_text(encoding="utf-8-sig", errors="ignore").replace("\0", "")
    return ""


def _read_code(file: Path) -> str:
    """Read a file without its triple-quoted strings, unless an unclosed one hides its imports."""
    bare = STRINGS.sub("", text := _read_text(file))
    return bare if OURS.search(bare) else text


def _list_nodes(file: Path) -> list[ast.AST]:
    """Return the nodes of a file's syntax tree; none if it cannot be parsed."""
    with suppress(OSError, SyntaxError, ValueError, RecursionError):
        return [*ast.walk(ast.parse(file.read_bytes()))]
    return []


def list_project_files(name: str, suffix: str = ".py") -> list[Path]:
    """List the files of a folder or glob pattern, except for hidden folders, installed packages and
    the old copies that the TLA+ Toolbox keeps."""
    pattern = glob.escape(name) if Path(name).exists() else name
    patterns = pattern, str(Path(pattern, "**", f"*{suffix}"))  # a pattern may match folders too
    found = sorted({Path(x) for one in patterns for x in glob.glob(one, recursive=True)})
    found = [f for f in found if ".toolbox" in name or not is_toolbox_copy(f)]
    found = [f for f in found if not f.is_dir()]
    installed = set() if "site-packages" in name else {"site-packages"}
    return [f for f in found if f.suffix == suffix and installed.isdisjoint(f.parts)]


def find_specifications(named: Iterable[str]) -> Iterator[Path]:
    """Yield each specification, in either language, that files, folders and patterns name.

    **Errors** UsageError for a name that matches none.
    """
    from ...spec.lang.errors import UsageError  # noqa: PLC0415  # see above

    seen: set[Path] = set()
    for name in named:
        path = Path(name)
        candidates = [*list_project_files(name), *list_project_files(name, ".tla")]
        found = [path] if path.is_file() else list(filter(is_specification, candidates))
        if not found:
            raise UsageError(
                f"{name}: there is no specification, a Python file with a protocol "
                "or a .tla file with a .cfg of its name"
            )
        yield from (f for f in found if f not in seen)
        seen.update(found)
