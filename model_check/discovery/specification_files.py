"""Find the specification files of a project, in Python and TLA+, without running them.

Commands, ``ci``, the language server and the pytest plugin all use this module. pytest loads it for
every project, so it imports nothing else of ballotproof.
"""

from __future__ import annotations

import ast
import glob
import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from pathlib import Path

__all__ = [
    "explain_skipped_files",
    "explain_unpaired_tla_files",
    "files_with_unchecked_models",
    "files_without_models",
    "find_specifications",
    "has_lemmas",
    "has_matching_cfg_file",
    "has_models",
    "has_models_without_import",
    "imports_ballotproof",
    "is_protocol_file_without_models",
    "is_specification",
    "is_toolbox_copy",
    "list_project_files",
    "local_imports",
]

TLA_IMPORT = re.compile(r"\b(?:EXTENDS|INSTANCE)\s+(\w+(?:\s*,\s*\w+)*)")
TLA_CONFIG = re.compile(r"^-{4,} *CONFIG ", re.MULTILINE)
OURS = re.compile(r"^\s*(?:from\s+|import\s+(?:.*,\s*)?)ballotproof\b", re.MULTILINE)
LISTS = re.compile(
    r"^[ \t]*(?:MODELS|PROOFS)(?:\s*(?::[^=\n]*)?\+?=|\.(?:append|extend|insert)\()", re.MULTILINE
)
PROTOCOL = re.compile(
    r"^class \w+\((?:\w+\.)?Protocol\):|^    @(?:\w+\.)?(?:action|invariant)$", re.MULTILINE
)
LEMMA = re.compile(r"^[ \t]+@(?:\w+\.)?lemma\b", re.MULTILINE)
PROTOCOL_ARGUMENT = re.compile(r"\bprotocol\s*=")
SHIPPED = re.compile(r"ballotproof\.spec\.(?!lang)")
BASE = re.compile(r"^class \w+\((\w+)", re.MULTILINE)
ANY_BASE = re.compile(r"^class \w+\((?:\w+\.)*(\w+)", re.MULTILINE)
BASES = re.compile(r"^class (\w+)\(([^)]*)\)", re.MULTILINE)
CLUSTER = re.compile(r"Cluster\[|^class \w+\([^)]*(?:Cluster|Progress)\b", re.MULTILINE)
PLAIN_CLASS = re.compile(r"^(?!@).*\nclass \w+\(", re.MULTILINE)
"""A class without the decorator of a record, which may extend a message of a base."""
ROLE = re.compile(r"Cluster\[(\w+)")
NODE_BASES = "ballotproof.spec.nodes"
TEST_FILE = re.compile(r"test_.*|.*_test|conftest")
STRINGS = re.compile(r"('{3}|\"{3}).*?\1", re.DOTALL)
IMPORT = re.compile(
    r"^[ \t]*(?:from[ \t]+(\.*)([\w.]*)[ \t]+)?import[ \t]+(\([^)]*|[^#;\n]*)", re.MULTILINE
)


def is_specification(file: Path) -> bool:
    """Whether a file in a project is checked: Python with models or lemmas, a variant of node code
    that is no helper of another file, or a configured TLA+ module."""
    if file.suffix == ".tla":
        return has_matching_cfg_file(file)
    if file.suffix != ".py":
        return False
    return (
        has_models(file) or has_lemmas(file) or (_is_short_variant(file) and not _is_helper(file))
    )


def _is_short_variant(file: Path) -> bool:
    """Whether a file has neither models nor a cluster, and extends a node class that is shipped, or
    for which a neighbour has models."""
    text = _source_without_strings(file)
    if TEST_FILE.fullmatch(file.stem) or CLUSTER.search(text) or not BASES.search(text):
        return False
    if defines_model_list(file):
        return False
    waiting = {x for _, bases in BASES.findall(text) for x in re.findall(r"\w+", bases)}
    for source in chain([text], (_source_without_strings(x) for _, x in local_imports(file))):
        for name, bases in reversed(BASES.findall(source)):
            waiting.update(re.findall(r"\w+", bases) if name in waiting else ())
        for _, home, names in IMPORT.findall(source):
            if NODE_BASES in (home or names):
                if "*" in names or not waiting.isdisjoint(re.findall(r"\w+", names)):
                    return bool(PLAIN_CLASS.search(text))
        if LISTS.search(source) and not waiting.isdisjoint(ROLE.findall(source)):
            return True
    return False


def _is_helper(variant: Path) -> bool:
    """Whether another file of the project imports a variant, and decides how it is checked."""
    variant = variant.resolve()
    roots = (x for x in variant.parents if (x / "pyproject.toml").is_file() or x == Path.cwd())
    root = next(roots, None)
    for other in list_project_files(str(root)) if root else variant.parent.glob("*.py"):
        text = _source_without_strings(other)
        if other == variant or variant.stem not in text:
            continue
        if any(variant.stem in re.findall(r"\w+", " ".join(x)) for x in IMPORT.findall(text)):
            if _decides_on_checks(other, text, variant):
                return True
    return False


def _decides_on_checks(importer: Path, text: str, variant: Path) -> bool:
    """Whether a file that imports a variant gives it a cluster, models, a test or a subclass, or
    offers it to the users of a package. The variant's own test and its saved proof count only with
    a cluster. A program that merely uses the variant must not turn its checks off."""
    if "Cluster[" in text:
        return True
    if importer.stem == f"test_{variant.stem}" or "cluster_for(" in text:
        return False
    extended = {x for _, bases in BASES.findall(text) for x in re.findall(r"\w+", bases)}
    return (
        bool(TEST_FILE.fullmatch(importer.stem) or CLUSTER.search(text))
        or importer.stem == "__init__"
        or defines_model_list(importer)
        or any(name in extended for name, _ in BASES.findall(_source_without_strings(variant)))
    )


def is_toolbox_copy(file: Path) -> bool:
    """Whether a file is one of the old copies that the TLA+ Toolbox keeps."""
    return ".toolbox/" in file.as_posix()


def has_models(file: Path) -> bool:
    """Whether a file uses ballotproof and defines a list ``MODELS`` or ``PROOFS``."""
    return defines_model_list(file) and imports_ballotproof(file)


def has_lemmas(file: Path) -> bool:
    """Whether a file that is no test has a class with a ``@lemma``, or extends a neighbour's."""
    text = _source_without_strings(file)
    if TEST_FILE.fullmatch(file.stem) or not BASES.search(text):
        return False
    waiting = {name for name, _ in BASES.findall(text)}
    for source in chain([text], (_source_without_strings(x) for _, x in local_imports(file))):
        for definition in reversed(re.split(r"(?m)^(?=class )", source)):
            if (head := BASES.match(definition)) and head[1] in waiting:
                if LEMMA.search(definition):
                    return imports_ballotproof(file)
                waiting.update(re.findall(r"\w+", head[2]))
    return False


def has_models_without_import(file: Path) -> bool:
    """Whether a file lists models of a protocol, but is skipped because neither it nor a local
    module imports ballotproof. It probably takes ``Model`` from an installed package."""
    return (
        defines_model_list(file)
        and bool(PROTOCOL_ARGUMENT.search(_source_without_strings(file)))
        and not imports_ballotproof(file)
    )


def has_matching_cfg_file(module: Path) -> bool:
    """Whether a TLA+ module has a .cfg file of the same name."""
    return module.with_suffix(".cfg").is_file()


def defines_model_list(file: Path) -> bool:
    """Whether a file defines ``MODELS`` or ``PROOFS``; unrelated projects use these names too."""
    text = _source_without_strings(file)
    if LISTS.search(text):
        return True
    if "MODELS" not in text and "PROOFS" not in text:
        return False
    try:  # any other form of assignment
        nodes = list(ast.walk(ast.parse(file.read_bytes())))
    except (SyntaxError, ValueError, RecursionError):
        return False
    names = {x.id for x in nodes if isinstance(x, ast.Name) and isinstance(x.ctx, ast.Store)}
    aliases = {x.asname for x in nodes if isinstance(x, ast.alias)}
    return any(x in names or x in aliases for x in ("MODELS", "PROOFS"))


def is_protocol_file_without_models(file: Path) -> bool:
    """Whether a file defines a protocol but neither list."""
    text = _source_without_strings(file)
    shipped = " ".join(names for _, home, names in IMPORT.findall(text) if SHIPPED.match(home))
    varies = set(BASE.findall(text)) & set(re.findall(r"\w+", shipped))
    return (
        bool(varies or PROTOCOL.search(text) or _extends_local_protocol(file, text))
        and not (defines_model_list(file) or has_lemmas(file))
        and imports_ballotproof(file)
    )


def _extends_local_protocol(file: Path, text: str) -> bool:
    """Whether a file extends a class for which an imported sibling has a model."""
    bases = "|".join(ANY_BASE.findall(text))
    imported = {x for parts in IMPORT.findall(text) for x in re.findall(r"\w+", " ".join(parts))}
    return bool(bases) and any(
        re.search(rf"\bprotocol\s*=\s*(?:{bases})\b", _source_without_strings(other))
        and has_models(other)
        for other in map(file.with_stem, imported)
    )


def imports_ballotproof(file: Path) -> bool:
    """Whether a file imports ballotproof, directly or through local modules."""
    return any(
        OURS.search(_source_without_strings(f))
        for f in chain([file], (f for _, f in local_imports(file)))
    )


def local_imports(file: Path) -> Iterator[tuple[str, Path]]:
    """Yield the files of its folder or package that a file imports transitively, with their
    names."""
    waiting = [file.resolve()]
    root = waiting[0].parent
    while (root / "__init__.py").is_file() and root != root.parent:
        root = root.parent
    for one in waiting:  # grows while it is read
        package = one.relative_to(root).parts[:-1]
        for dots, module, names in IMPORT.findall(_source_without_strings(one)):
            above = package[: len(package) + 1 - len(dots)] if dots else ()
            for name in ["", *re.findall(r"(?:^|[,(])\s*([\w.]+)", names)]:
                parts = [*above, *filter(None, f"{module}.{name}".split("."))]
                path = root.joinpath(*parts)
                for found in (path / "__init__.py", Path(f"{path}.py")) if parts else ():
                    if found.is_file() and found not in waiting:
                        waiting.append(found)
                        yield ".".join(parts), found


def _source_without_strings(file: Path) -> str:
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
                f"{name}: there is no specification, a Python file with a list MODELS or PROOFS "
                "or a .tla file with a .cfg of its name"
            )
        yield from (f for f in found if f not in seen)
        seen.update(found)


def explain_skipped_files(named: Sequence[str], checked: Sequence[Path]) -> Iterator[str]:
    """Explain each file that looks like a specification, but is neither checked nor imported."""
    for file in (file for name in named for file in list_project_files(name)):
        if file not in checked and defines_model_list(file):
            yield f"{file} has MODELS or PROOFS and does not import ballotproof"
    for file in files_without_models(named, checked):
        yield f"{file} has a protocol and no MODELS"
    tla = [
        file for name in named for end in (".tla", ".cfg") for file in list_project_files(name, end)
    ]
    yield from explain_unpaired_tla_files(tla, checked)


def files_with_unchecked_models(named: Sequence[str], checked: Sequence[Path]) -> list[Path]:
    """Return the files whose models are skipped for lack of an import of ballotproof."""
    others = (file for name in named for file in list_project_files(name) if file not in checked)
    return list(filter(has_models_without_import, others))


def files_without_models(named: Sequence[str], checked: Sequence[Path]) -> list[Path]:
    """Return the files that define a protocol, but are neither checked nor imported."""
    others = [file for name in named for file in list_project_files(name) if file not in checked]
    python = [file for file in checked if file.suffix != ".tla"] if others else []
    imported = {path for file in python for _, path in local_imports(file)}
    return [
        file
        for file in others
        if is_protocol_file_without_models(file) and file.resolve() not in imported
    ]


def explain_unpaired_tla_files(files: Sequence[Path], checked: Sequence[Path]) -> Iterator[str]:
    """Explain each unused TLA+ module without a configuration, and each .cfg without a module."""
    modules = {
        file: file.read_text(encoding="utf-8", errors="ignore")
        for file in files
        if file.suffix == ".tla" and file.is_file()
    }
    used = {
        module.with_stem(name)
        for module, text in modules.items()
        for names in TLA_IMPORT.findall(text)
        for name in re.findall(r"\w+", names)
    }
    for module, text in modules.items():
        if module not in checked and (module not in used or TLA_CONFIG.search(text)):
            yield f"{module} has no {module.stem}.cfg"
    folders = {module.parent for module in modules}
    for file in files:
        if file.suffix == ".cfg" and file.parent in folders:
            if not file.with_suffix(".tla").is_file():
                yield f"{file} has no {file.stem}.tla"
