"""The tests that a change is likely to affect, and the pytest plugin of `make test-changed`.

They are the tests that mirror or import a changed module, or a module that imports one. The plugin
adds the critical tests if the product has changed. Nearly every test reaches every module through
the command line, so a longer chain of imports is not followed.
"""

import re
import subprocess
from collections import defaultdict
from functools import cache
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[1]
PRODUCT = ("spec", "impl", "proofs", "model_check", "src")
EVERYTHING = {"pyproject.toml", "constraints.txt", "tests/conftest.py"}
IMPORT = re.compile(r"^ *from (\.*)([\w.]*) import (\([^)]*\)|.*)", re.MULTILINE)
PROTOCOL = re.compile(r'"(\w+(?:\.\w+)+)["/]')
"""A test may name a shipped protocol as a command does, such as `raft.election`."""

DIRECT, MIRRORED, INDIRECT, REMOTE = 1.0, 0.4, 0.2, 0.02
"""How close a test is to a changed file. It imports the file or is named after it; it is in the
folder that mirrors the file's; it tests an importer; the file is one that every test depends on."""


def list_imports(file, text):
    """Yield the paths that a file may import, without their suffixes."""
    for dots, module, names in IMPORT.findall(text):
        parts = [x for x in module.split(".") if x and x != "ballotproof"]
        base = Path(*file.parts[: -len(dots)], *parts)
        yield from (base / x for x in ("", "__init__", *re.findall(r"\w+", names)))
    if is_test(file):
        yield from (Path("spec", *x.split(".")) for x in PROTOCOL.findall(text))


def without_package(file):
    """`src/ballotproof/lab` is imported and mirrored like a folder at the top."""
    return Path(file.as_posix().removeprefix("src/ballotproof/"))


class ImportGraph:
    """The importers of each source file. All paths are relative to the root."""

    def __init__(self, sources, root=ROOT):
        self.root, self.importers = root, defaultdict(set)
        for file in sources:
            for module in list_imports(without_package(file), (root / file).read_text("latin-1")):
                self.importers[module].add(file)

    def find_importers(self, file):
        return self.importers[without_package(file).with_suffix("")]

    def find_affected(self, file):
        """Return the files and folders of tests to run after a change, each with its closeness."""
        if file.as_posix() in EVERYTHING:
            return {Path("tests"): REMOTE}
        importers = self.find_importers(file)
        tests = {x for y in importers for x in self.find_importers(y) if x.parts[0] == "tests"}
        found = {find_mirror(x, self.root): INDIRECT for x in (*importers, *tests)}
        folder = find_mirror(file, self.root)
        found[folder] = MIRRORED
        if Path("tests") in found:
            found[Path("tests")] = REMOTE
        direct = (without_package(file), folder / f"test_{file.name}", *filter(is_test, importers))
        return found | dict.fromkeys(direct, DIRECT)  # the file itself may have doctests


def is_test(file):
    return file.parts[0] == "tests" and file.name.startswith("test_")


@cache
def has_tests(folder):
    return any(folder.rglob("test_*.py"))


def find_mirror(file, root):
    if file.suffix == ".md":
        return Path("tests/docs")
    if is_test(file):
        return file
    mirror = file if file.parts[0] == "tests" else "tests" / without_package(file)
    folder = next(x for x in mirror.parents if has_tests(root / x))
    if folder != Path("tests"):
        return folder
    if file.parts[0] == "src":
        return Path("tests/front_door")
    return folder if file.parts[0] in (*PRODUCT, "tests") else Path("tests/packaging")


def places_of(nodeid):
    """The file of a test, and the folders above it."""
    file = without_package(Path(nodeid.partition("::")[0]))
    return file, *file.parents


def git(*arguments, root=ROOT):
    """Return what git prints. **Errors** UsageError, also without git or a repository."""
    try:
        done = subprocess.run(
            ["git", *arguments], cwd=root, capture_output=True, text=True, check=False
        )
    except OSError as error:
        raise pytest.UsageError(f"git cannot be started: {error}") from None
    if done.returncode:
        raise pytest.UsageError(f"{done.stderr.strip()}; name a commit, as in SINCE=main")
    return done.stdout


def list_changed(since, root=ROOT):
    new = git("ls-files", "--others", "--exclude-standard", root=root)
    changed = git("diff", "--name-only", "--relative", since, "--", root=root)
    return [Path(x) for x in (new + changed).splitlines()]


def list_sources(root=ROOT):
    files = git("ls-files", "*.py", root=root).splitlines()
    return [Path(x) for x in files if (root / x).is_file()]


def pytest_addoption(parser):
    parser.addoption("--since", default="HEAD", help="the commit to compare the files with")


def pytest_collection_modifyitems(config, items):
    from .conftest import is_critical  # noqa: PLC0415  # pytest has to load it first

    changed, graph = list_changed(config.getoption("since")), ImportGraph(list_sources())
    places = {x for file in changed for x in graph.find_affected(file)}
    has_product = any(x.parts[0] in PRODUCT for x in changed)

    def is_kept(item):
        return (has_product and is_critical(item)) or not places.isdisjoint(places_of(item.nodeid))

    config.hook.pytest_deselected(items=[x for x in items if not is_kept(x)])
    items[:] = filter(is_kept, items)
