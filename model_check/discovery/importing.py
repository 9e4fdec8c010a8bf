"""Import a user's specification file as it stands now, and turn any failure into a diagnostic."""

from __future__ import annotations

import importlib
import importlib.util
import linecache
import re
import sys
import zlib
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, nullcontext, redirect_stdout
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import decode_source
from pathlib import Path
from types import CodeType, ModuleType
from typing import ClassVar
from weakref import WeakSet

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import (
    BallotproofError,
    Span,
    SpecError,
    UsageError,
    shown_path,
)
from ..support.user_code import is_bug_of_feature
from .import_effects import (
    imported_modules,
    is_importing_user_module,
    is_user_module,
    recorded_import_effects,
    recording_effects,
)

__all__ = [
    "IMPORT_OBSERVERS", "PROOFS", "SPEC", "CrossFileInterferenceError", "dotted_module_name",
    "diverting_prints_of_imports", "import_by_name", "import_by_path", "import_with_diagnostics",
    "refuse_cross_file_interference", "refuse_module_name_clash",
]  # fmt: skip

SPEC = __name__.rpartition(".model_check.")[0] + ".spec"
"""The package of the shipped specifications, ``ballotproof.spec``."""

PROOFS = __name__.rpartition(".model_check.")[0] + ".proofs"
"""The package of the shipped proofs, ``ballotproof.proofs``."""
PROVED_BY_RULES = ("nodes.features", "nodes.raft_members", "nodes.raft_snapshots")
"""How the names begin of the shipped protocols that are proved without lemmas."""


def refuse_module_name_clash(name: str, file: Path) -> None:
    """Python imports one module per name, so a second file would be checked as the first."""
    other = getattr(sys.modules.get(name), "__file__", None)
    if other is not None and Path(other).resolve() != file.resolve():
        raise UsageError(
            f"{shown_path(str(file))} and {shown_path(other)} are both imported as {name}, and "
            "Python takes one for the other; rename one of them"
        )


class CrossFileInterferenceError(UsageError):
    """One file has changed the meaning of another, so no verdict of this process is reliable."""


_targets: WeakSet[ModuleType] = WeakSet()


def refuse_cross_file_interference(target: ModuleType) -> None:
    """Refuse a target that has imported another target's file in place of its own, or that shares
    a module with another target if only one of them changes it, or if one may read it before the
    change. **Errors** UsageError."""
    for module in imported_modules(target):
        for name, file in recorded_import_effects(module).expected_files.items():
            refuse_module_name_clash(name, file)
    for other in list(_targets):
        _refuse_changes_to_shared_modules(target, other)
        _refuse_changes_to_shared_modules(other, target)
    _targets.add(target)


def _refuse_changes_to_shared_modules(target: ModuleType, affected: ModuleType) -> None:
    used = imported_modules(affected)
    are_loaded = all(sys.modules.get(x.__name__) is x for x in (target, affected))
    for module in imported_modules(target):
        variables = recorded_import_effects(module).variables
        if variables and are_loaded and module not in used:
            if any(map(_may_read_environment, filter(is_user_module, used))):
                culprit, victim = (shown_path(str(x.__file__)) for x in (module, affected))
                raise CrossFileInterferenceError(
                    f"{culprit} changes the environment variable {variables[0]}, which may "
                    f"also change {victim}; use a Const, or check each file with its own command"
                )
        for changed, name in recorded_import_effects(module).changes.items():
            if changed in used and module not in used[: used.index(changed)]:
                culprit, victim = (shown_path(str(x.__file__)) for x in (module, affected))
                raise CrossFileInterferenceError(
                    f"{culprit} assigns {changed.__name__}.{name}, which would also change "
                    f"{victim}; use a Const or a subclass, or check each file with its own command"
                )


def _may_read_environment(module: ModuleType) -> bool:
    return bool(re.search(rb"environ|getenv|expandvars", Path(str(module.__file__)).read_bytes()))


def dotted_module_name(path: Path) -> str | None:
    """Return the name under which a file in a package is imported.

    Shipped packages come first, because the repository's folders are reached through links. For any
    other folder with an ``__init__.py``, the parent is added to the path.
    """
    if is_bug_of_feature(path):
        return None
    for package in (SPEC, PROOFS):
        ours = Path(next(iter(importlib.import_module(package).__path__))).resolve()
        if path.is_relative_to(ours):
            return ".".join([package, *path.relative_to(ours).with_suffix("").parts])
    parts = [path.stem]
    folder = path.parent
    while (folder / "__init__.py").is_file() and "." not in folder.name:  # or it is no package
        parts.insert(0, folder.name)
        folder = folder.parent
    if len(parts) == 1:
        return None
    _add_to_sys_path(folder)
    return ".".join(parts)


MOST_LINES = 100_000
"""A longer file is refused, because reading it would take minutes."""


def import_by_path(path: Path) -> ModuleType:
    """Import a file by path, under its own name if that is free; it can import its neighbours."""
    _add_to_sys_path(path.parent)
    name = path.stem
    is_taken = name in sys.modules and getattr(sys.modules[name], "__file__", None) != str(path)
    if is_taken or name in sys.stdlib_module_names:
        name = f"{path.stem}_{zlib.crc32(str(path).encode()):08x}"
    text = path.read_bytes()
    if text.count(b"\n") > MOST_LINES:
        raise UsageError(
            f"{path}: a specification has {MOST_LINES:,} lines at most; if a program wrote it, "
            "let actions take parameters where it repeats them"
        )
    if name in sys.modules and getattr(sys.modules[name], "__text__", None) == text:
        return sys.modules[name]
    spec = importlib.util.spec_from_file_location(
        name, path, loader=_UncachedLoader(name, str(path))
    )
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    sys.modules[name] = module  # records and protocols look up their module while it is made
    try:
        spec.loader.exec_module(module)
    except BaseException:
        del sys.modules[name]
        raise
    return module


class _UncachedLoader(SourceFileLoader):
    """Compiles the current source. Python validates cached bytecode by whole seconds and file size,
    and so misses a quick edit of one character."""

    def get_code(self, fullname: str) -> CodeType:
        _refuse_undecodable(Path(self.path))  # Python overlooks a wrong byte in a comment
        code: CodeType = self.source_to_code(self.get_data(self.path), self.path)
        return code

    def exec_module(self, module: ModuleType) -> None:
        text = vars(module)["__text__"] = self.get_data(self.path)  # a target may be loaded already
        if not module.__package__ and (package := _find_package_of_copy(text)):
            module.__package__, module.__spec__ = package, None
        with recording_effects(module):
            super().exec_module(module)


def _refuse_undecodable(file: Path) -> None:
    """**Errors** BP705 unless a file is in UTF-8, or in the encoding that it names (PEP 263)."""
    data, encoding, at = file.read_bytes(), "utf-8", 0
    try:
        if b"\0" not in data:
            decode_source(data)
            return
        at = data.index(0)
        found = "it seems to be in UTF-16" if at < 4 else "it has a NUL byte"
    except (SyntaxError, UnicodeDecodeError) as error:
        found, cause = str(error), error.__context__ or error  # of a byte in the first two lines
        if isinstance(cause, UnicodeDecodeError):
            encoding, at = cause.encoding, data.find(cause.object) + cause.start
            found = f"it has the byte {data[at]:#04x}"
    lines = data.decode(errors="replace").replace("\0", "").splitlines(keepends=True)
    linecache.cache[str(file)] = len(data), file.stat().st_mtime, lines, str(file)  # to show it
    *above, before = data[:at].decode(errors="replace").split("\n")
    span = Span(str(file), len(above) + 1, len(before), len(above) + 1, len(before) + 1)
    raise Diagnostic.ENCODING.error(span, encoding=encoding.upper(), found=found) from None


def _find_package_of_copy(text: bytes) -> str | None:
    """If a loose file imports the language as our own files do, it is a copy of one. Return the
    package in which its relative imports resolve."""
    relative = re.findall(r"(?m)^from (\.+)(\w*)[\w.]* import \(?\s*(\w+)", text.decode("latin-1"))
    if not (levels := [dots for dots, module, _ in relative if module == "lang"]):
        return None
    root = Path(next(iter(importlib.import_module(SPEC).__path__)))
    depth = len(levels[0]) - 1
    neighbours = [
        "../" * (len(dots) - 1) + f"{module or name}.py"
        for dots, module, name in relative
        if len(dots) <= depth
    ]
    folders = (x.parent for x in sorted(root.glob("*/" * depth + "__init__.py")))
    fitting = (x for x in folders if all((x / file).is_file() for file in neighbours))
    return next((".".join([SPEC, *x.relative_to(root).parts]) for x in fitting), None)


_CHECKER = ("ballotproof.model_check.", "ballotproof.spec.lang.", "ballotproof.impl.refine.")
_INSTALLED = frozenset({"site-packages", "dist-packages"})


class _LocalImportFinder(PathFinder):
    """Finds the modules that a user's file imports from its own folder, and loads them uncached.

    The folder may also hold an environment, or the checker itself. These keep their bytecode, since
    compiling them would take longer than most checks.
    """

    folders: ClassVar[set[Path]] = set()

    @classmethod
    def find_spec(
        cls,
        fullname: str,
        path: Sequence[str] | None = None,
        target: ModuleType | None = None,
    ) -> ModuleSpec | None:
        if fullname in sys.stdlib_module_names and not is_importing_user_module():
            return cls._find_shadowed_module(fullname)
        if fullname.startswith(_CHECKER) or fullname.partition(".")[0] in sys.stdlib_module_names:
            return None
        spec = super().find_spec(fullname, path, target)
        if spec is None or type(spec.loader) is not SourceFileLoader or spec.origin is None:
            return None
        file = Path(spec.origin).resolve()
        ways = (file.relative_to(x).parts for x in file.parents if x in cls.folders)
        if not any(map(_INSTALLED.isdisjoint, ways)):
            return None
        spec.loader = _UncachedLoader(fullname, spec.origin)
        return spec

    @classmethod
    def _find_shadowed_module(cls, name: str) -> ModuleSpec | None:
        """Find a standard module that the checker imports late, if a user's file has its name."""
        if super().find_spec(name, [str(x) for x in cls.folders]) is None:
            return None
        return super().find_spec(
            name, [x for x in sys.path if Path(x).resolve() not in cls.folders]
        )


def _add_to_sys_path(folder: Path) -> None:
    """Make the files of a folder importable, before those of any other."""
    sys.path[:] = [str(folder), *(x for x in sys.path if x != str(folder))]
    _LocalImportFinder.folders.add(folder.resolve())
    if _LocalImportFinder not in sys.meta_path:
        sys.meta_path.insert(0, _LocalImportFinder)


IMPORT_OBSERVERS: list[Callable[[ModuleType], None]] = []
"""Each is told of every module that the checker asks for, even if it has been loaded before."""

_diverts_prints = False


@contextmanager
def diverting_prints_of_imports() -> Iterator[None]:
    """Send what imported files print to standard error, while a program reads standard output."""
    global _diverts_prints  # noqa: PLW0603  # threads and forked workers import too
    before, _diverts_prints = _diverts_prints, True
    try:
        yield
    finally:
        _diverts_prints = before


def import_with_diagnostics(load: Callable[[], ModuleType], path: Path | None = None) -> ModuleType:
    """Import a module, and turn any failure into a SpecError with its location."""
    try:
        with redirect_stdout(sys.stderr) if _diverts_prints else nullcontext():
            module = load()
    except (KeyboardInterrupt, BallotproofError) as error:
        if isinstance(error, SpecError) and error.span is None:
            error.span = _user_code_span(error)
        raise
    except (SyntaxError, ValueError) as error:  # ValueError of null bytes, up to Python 3.11
        if (file := Path(getattr(error, "filename", None) or str(path))).is_file():
            _refuse_undecodable(file)
        if not isinstance(error, SyntaxError):
            raise _wrap_exception_as_spec_error(error) from None
        line, column = error.lineno or 1, max(0, (error.offset or 1) - 1)
        span = Span(error.filename or str(path), line, column, line, column + 1)
        raise Diagnostic.NOT_PYTHON.error(span, error=error.msg) from None
    except ImportError as error:
        from .import_advice import advise_on_import  # noqa: PLC0415  # only for an error

        failure = Diagnostic.IMPORT_FAILS.error(at := _user_code_span(error), error=error)
        without_lemmas = tuple(f"{PROOFS}.{x}" for x in PROVED_BY_RULES)
        raise failure.advised(advise_on_import(error, at, without_lemmas)) from None
    except BaseException as error:  # SystemExit too: it is what the user's file does when imported
        raise _wrap_exception_as_spec_error(error) from None
    for observe in IMPORT_OBSERVERS:
        observe(module)
    return module


def import_by_name(name: str, path: Path | None = None) -> ModuleType:
    """Import a module, whose ``path`` may be known. **Errors** SpecError."""
    return import_with_diagnostics(lambda: importlib.import_module(name), path)


def _wrap_exception_as_spec_error(error: BaseException) -> SpecError:
    said = f"{type(error).__name__}: {error}"
    span = _user_code_span(error)
    from ..frontend.diagnostics.advice import advise_on_import_error  # noqa: PLC0415  # only for an error
    from .import_advice import advise_on_loading  # noqa: PLC0415  # as above

    return Diagnostic.LOADING_FAILS.error(span, error=said).advised(
        advise_on_loading(error, span) or advise_on_import_error(error, span)
    )


def _user_code_span(error: BaseException) -> Span | None:
    """The innermost traceback line that is in the user's own code."""
    ours = str(Path(__file__).resolve().parents[1])
    language = str(Path(importlib.import_module(SPEC + ".lang").__path__[0]).resolve())
    import sysconfig  # noqa: PLC0415  # only for an error

    python = [str(Path(sysconfig.get_path(x)).resolve()) for x in ("stdlib", "purelib")]
    found = None
    import traceback  # noqa: PLC0415  # only for an error

    for frame in traceback.extract_tb(error.__traceback__):
        file = str(Path(frame.filename).resolve())
        if file.startswith((ours, language, *python)) or frame.filename.startswith("<"):
            continue
        line, column = frame.lineno or 1, frame.colno or 0
        end = frame.end_colno or column + 1
        found = Span(frame.filename, line, column, frame.end_lineno or line, end)
    return found
