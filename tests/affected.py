"""A pytest plugin that keeps the tests which a change is likely to affect: `make test-changed`.

They are the tests that mirror or import a changed module, or a module that imports one, and the
critical tests if the product has changed. Nearly every test reaches every module through the
command line, so a longer chain of imports is not followed. CI runs everything.
"""

import re
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[1]
PRODUCT = ("spec", "impl", "proofs", "model_check", "src")
EVERYTHING = {"pyproject.toml", "constraints.txt", "tests/conftest.py"}
IMPORT = re.compile(r"^ *from (\.*)([\w.]*) import (\([^)]*\)|.*)", re.MULTILINE)


def list_imports(file, text):
    """Yield the paths that a file may import, without their suffixes."""
    for dots, module, names in IMPORT.findall(text):
        parts = [x for x in module.split(".") if x and x != "ballotproof"]
        base = Path(*file.parts[: -len(dots)], *parts)
        yield from (base / x for x in ("", "__init__", *re.findall(r"\w+", names)))


def find_affected(changed, sources, root=ROOT):
    """Return the files and folders of tests to run. All paths are relative to the root."""
    if EVERYTHING.intersection(x.as_posix() for x in changed):
        return {Path("tests")}
    imports = {x: {*list_imports(x, (root / x).read_text("latin-1"))} for x in sources}

    def find_importers(files):
        modules = {x.with_suffix("") for x in files}
        return {x for x in sources if imports[x] & modules}

    near = {*changed, *find_importers(changed)}
    near |= {x for x in find_importers(near) if x.parts[0] == "tests"}
    return {find_mirror(x, root) for x in near}


def find_mirror(file, root):
    if file.suffix == ".md":
        return Path("tests/docs")
    if file.parts[0] == "tests" and file.name.startswith("test_"):
        return file
    mirror = file if file.parts[0] == "tests" else "tests" / file
    folder = next(x for x in mirror.parents if any((root / x).rglob("test_*.py")))
    is_outside = folder == Path("tests") and file.parts[0] not in (*PRODUCT, "tests")
    return Path("tests/packaging") if is_outside else folder


def list_files(*arguments):
    done = subprocess.run(
        ["git", *arguments], cwd=ROOT, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise pytest.UsageError(f"{done.stderr.strip()}; name a commit, as in SINCE=main")
    return [Path(x) for x in done.stdout.splitlines()]


def pytest_addoption(parser):
    parser.addoption("--since", default="HEAD", help="the commit to compare the files with")


def pytest_collection_modifyitems(config, items):
    from .conftest import CRITICAL_FOLDERS  # noqa: PLC0415  # pytest has to load it first

    new = list_files("ls-files", "--others", "--exclude-standard")
    changed = [*new, *list_files("diff", "--name-only", config.getoption("since"), "--")]
    sources = [x for x in list_files("ls-files", "*.py") if (ROOT / x).is_file()]
    places = {*changed, *find_affected(changed, sources)}
    has_product = any(x.parts[0] in PRODUCT for x in changed)

    def is_kept(item):
        file = Path(item.nodeid.partition("::")[0].removeprefix("src/ballotproof/"))
        is_critical = item.get_closest_marker("critical") or item.nodeid.startswith(
            CRITICAL_FOLDERS
        )
        return (has_product and is_critical) or not places.isdisjoint((file, *file.parents))

    config.hook.pytest_deselected(items=[x for x in items if not is_kept(x)])
    items[:] = filter(is_kept, items)
