"""The rooms of `model_check` stand along one road."""

import re
from functools import cache
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

import pytest

from .test_imports import PACKAGE, imports

# From what reads a specification to what answers a person; a room imports only what stands before.
ROAD = (
    "text_files",
    "json_keys",
    "ir",
    "induction.message_absence",  # an analysis of the IR alone
    "explore",
    "frontend",
    "passes",
    "backends",
    "backends.fol",
    "backends.z3",
    "tla",
    "tla_model",
    "system_loading",
    "answers",
    "validation",
    "native.kernels",
    "native.machine",
    "native.lower",
    "native.program",
    "native.search",
    "tla.native",
    "coverage",
    "blind_spots",
    "search_plan",
    "languages",
    "check",
    "cache_keys",
    "trace_inclusion",
    "compare",
    "compare_tla",
    "unaltered_variant_warning",
    "bound",
    "sweep",
    "native",
    "observed",
    "induction",
    "validation.proofs",
    "prove",
    "infer",
    "convert",
    "tla.replay_module",
    "commands",
    # Documented addresses of what lives in a room.
    "cli",
    "expectation",
    "space_time",
    "history",
)


def room_of(module: str) -> str:
    """The longest name on the road that holds a module, given without `model_check.`."""
    return max((r for r in ROAD if f"{module}.".startswith(f"{r}.")), key=len, default="")


@cache
def arrows() -> dict[str, set[str]]:
    """Each module of `model_check`, and which others it imports, be it for types alone."""
    root = PACKAGE / "model_check"
    files = {
        ".".join(path.relative_to(root).with_suffix("").parts): path for path in root.rglob("*.py")
    }
    names = {name.removesuffix(".__init__") for name in files}
    found = {}
    for name, path in files.items():
        text = path.read_text(encoding="utf-8")
        package = name.endswith("__init__")
        module = name.removesuffix(".__init__")
        taken = set()
        for _, target in imports(text, f"model_check.{module}", package=package):
            inside = target.removeprefix("model_check.")
            if inside == target:
                continue
            taken.add(inside if inside in names else inside.rpartition(".")[0])
        found[module] = taken - {module, ""}
    return found


def test_each_module_has_a_room() -> None:
    assert [name for name in arrows() if name != "__init__" and not room_of(name)] == []


def test_rooms_import_only_what_stands_before_them() -> None:
    place = {room: i for i, room in enumerate(ROAD)}
    back = [
        f"{module} imports {target}"
        for module, targets in arrows().items()
        for target in sorted(targets)
        if module != "__init__" and place[room_of(target)] > place[room_of(module)]
    ]
    assert back == []


def test_the_road_is_all_there() -> None:
    root = PACKAGE / "model_check"
    paths = [Path(root, *room.split(".")) for room in ROAD]
    assert [p for p in paths if not p.exists() and not p.with_suffix(".py").exists()] == []


def test_no_modules_need_each_other() -> None:
    try:
        TopologicalSorter(arrows()).prepare()
    except CycleError as error:
        pytest.fail(" imports ".join(error.args[1]))


def test_long_files_say_why() -> None:
    """A file of more than 700 lines has its reason in its first ten."""
    unexplained = []
    for path in (p for room in PACKAGE.iterdir() if room.is_dir() for p in room.rglob("*.py")):
        text = path.read_text(encoding="utf-8")
        head = "\n".join(text.splitlines()[:10])
        if text.count("\n") > 700 and not re.search(r"\bfile\b.*\blong\b", head):
            unexplained.append(path.relative_to(PACKAGE))
    assert unexplained == []
