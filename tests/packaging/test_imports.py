"""Imports point along the road, never back, and are relative inside the four folders.

The rule is read off the syntax, so an import inside a function or under TYPE_CHECKING counts too.
"""

import ast
from collections.abc import Iterator
from functools import cache
from graphlib import TopologicalSorter
from pathlib import Path

import pytest

PACKAGE = Path(__file__).resolve().parents[2] / "src" / "ballotproof"
ROOMS = ("impl", "model_check", "proofs", "spec")

CORES = {"impl.core", "impl.detector", "impl.paxos", "impl.paxos_flow", "impl.raft"}
HOSTS = CORES | {
    "impl.register_sessions",
    "impl.address",
    "impl.cluster",
    "impl.embedded",
    "impl.host",
}

# What a part may import of ours; the longest name that fits a module decides.
ALLOWED = {
    "spec": {"spec"},
    "spec.lang": {"spec.lang"},
    "model_check": {"model_check", "spec"},
    "model_check.runs.variant_checks.recovery": {"model_check", "spec", "impl.refine.recovery"},
    "model_check.runs.compare_costs": {"model_check", "spec", "impl.refine.recovery"},
    "proofs": {"proofs", "model_check", "spec"},
    "proofs.impl": {"proofs", "spec", "impl.core", "impl.paxos", "impl.raft", "impl.testing"},
    "proofs.impl.raft_turn.storms": CORES | {"proofs", "impl.cluster"},  # tests the real host
    "proofs.impl.raft_turn.monitor": CORES | {"proofs", "impl.cluster"},
    "proofs.impl.hosts": HOSTS | {"proofs", "spec"},
    "proofs.impl.searches.run_search": CORES | {"proofs", "impl.host.simulator.minimise"},
    "impl": CORES,
    "impl.cluster": CORES | {"impl.register_sessions", "impl.address", "impl.cluster"},
    "impl.embedded": CORES | {"impl.address", "impl.cluster", "impl.embedded"},
    "impl.host": HOSTS,
    "impl.host.live": HOSTS | {"impl.refine"},  # for traces
    "impl.host.nodes": HOSTS | {"model_check", "spec"},
    "impl.host.transport": {"impl.address", "impl.core", "impl.host.transport"},
    "impl.refine": {"impl", "model_check", "spec"},
}

USERS_FILES = {"spec.broken.features"}
"""These have absolute imports, like a user's files, since a reader copies them from the lessons."""


def within(module: str, part: str) -> bool:
    """Whether a dotted name is that part or lies in it."""
    return module == part or module.startswith(part + ".")


def allowed_in(module: str) -> set[str]:
    """The parts that this module may import."""
    return ALLOWED[max((part for part in ALLOWED if within(module, part)), key=len)]


@cache
def import_statements(source: str) -> list[ast.stmt]:
    def inside(node: ast.AST) -> Iterator[ast.stmt]:
        if isinstance(node, ast.Import | ast.ImportFrom):
            yield node
        for block in ("body", "handlers", "cases", "orelse", "finalbody"):
            for child in getattr(node, block, ()):
                yield from inside(child)

    return list(inside(ast.parse(source)))


def imports(source: str, module: str, *, package: bool) -> Iterator[tuple[int, str]]:
    """Line and name of all that a module imports of ours, without the leading `ballotproof.`.

    A name that a `from` takes is part of the answer, as it may be a module. An absolute import
    is answered as `absolute NAME`.
    """
    here = ["ballotproof", *module.split(".")]
    for node in import_statements(source):
        match node:
            case ast.Import(names=names):
                found = [(0, alias.name) for alias in names]
            case ast.ImportFrom(module=base, names=names, level=level):
                found = [(level, f"{base}.{alias.name}".removeprefix("None.")) for alias in names]
            case _:
                continue
        for level, name in found:
            if level:
                above = here[: len(here) - level + package]
                yield node.lineno, ".".join([*above, name]).removeprefix("ballotproof.")
            elif name.split(".")[0] in {"ballotproof", *ROOMS}:
                yield node.lineno, f"absolute {name}"


def violations(source: str, module: str, *, package: bool = False) -> list[str]:
    """The imports that point back, each as `line: name`."""
    rooms = allowed_in(module)
    return [
        f"{line}: {name}"
        for line, name in imports(source, module, package=package)
        if name.split(".")[0] in ROOMS or name.startswith("absolute ")
        if not any(within(name, room) for room in rooms)
    ]


@pytest.mark.parametrize("room", ROOMS)
def test_imports_point_along_the_road(room: str) -> None:
    back = []
    for path in sorted((PACKAGE / room).rglob("*.py")):
        parts = path.relative_to(PACKAGE).with_suffix("").parts
        package = parts[-1] == "__init__"
        module = ".".join(parts[:-1] if package else parts)
        source = path.read_text(encoding="utf-8")
        if any(within(module, x) for x in USERS_FILES):
            source = source.replace("from ballotproof.", "from " + "." * len(parts))
        found = violations(source, module, package=package)
        back += [f"{path.relative_to(PACKAGE)}:{violation}" for violation in found]
    assert back == []


def read_modules(*places: str) -> Iterator[tuple[str, str]]:
    """Yield the name and the text of each module in these folders; "" is the package itself."""
    for place in places:
        for path in (PACKAGE / place).rglob("*.py") if place else PACKAGE.glob("*.py"):
            parts = path.relative_to(PACKAGE).with_suffix("").parts
            yield ".".join(parts), path.read_text(encoding="utf-8")


def test_only_commands_and_workloads_import_from_the_rest_of_src() -> None:
    above = {name.partition(".")[0] for name, _ in read_modules("", "lab", "examples")}
    assert {"api", "lab", "examples"} <= above
    back = {
        (module, name.partition(".")[0])
        for module, source in read_modules(*ROOMS)
        for _, name in imports(source, module, package=False)
        if name.partition(".")[0] in above
    }
    assert back == {
        ("model_check.commands.group", "cluster_commands"),
        ("model_check.commands.group", "impl_commands"),
        ("impl.refine.cluster.checked_workload", "api"),
        ("impl.refine.cluster.local_read_workload", "api"),
    }


def test_no_modules_import_each_other() -> None:
    """Except inside `spec.lang`, where `Protocol`, `Node` and `Cluster` refer to each other."""
    sources = dict(read_modules("", "lab", "examples", *ROOMS))
    graph = {module: set() for module in sources}
    for module, source in sources.items():
        if within(module, "spec.lang"):
            continue
        for _, imported in imports(source, module, package=False):
            name = imported.removeprefix("absolute ballotproof.")
            graph[module].add(name if name in sources else name.rpartition(".")[0])
    order = list(TopologicalSorter(graph).static_order())  # raises CycleError
    assert order.index("impl.cluster.health") < order.index("impl.cluster.node")
    assert order.index("lab.grader") < order.index("lab.stage") < order.index("lab.raft")


@pytest.mark.parametrize(
    ("module", "source", "expected"),
    [
        ("spec.lang.values", "from .protocol import Protocol", []),
        ("spec.lang.values", "from ..consensus import Consensus", ["1: spec.consensus.Consensus"]),
        ("spec.paxos.fast", "from ..lang import Map\nimport re", []),
        ("spec.voting", "from ..model_check import verdict", ["1: model_check.verdict"]),
        ("spec.voting", "def f():\n    from .. import proofs", ["2: proofs"]),
        ("model_check.cli", "from ..spec.lang.model import Model", []),
        ("model_check.cli", "from .. import __version__", []),
        ("model_check.cli", "from ..impl.core import Core", ["1: impl.core.Core"]),
        ("proofs.induct", "from ..model_check.ir.nodes import Expr", []),
        ("proofs.induct", "from ..impl import core", ["1: impl.core"]),
        ("impl.raft.election", "from ..core import Core", []),
        ("impl.raft.election", "from ...spec.raft import election", ["1: spec.raft.election"]),
        ("impl.cluster.node", "from ..host import live", ["1: impl.host.live"]),
        ("impl.refine.election", "from ...spec.raft import election", []),
        ("impl.core", "import ballotproof.impl", ["1: absolute ballotproof.impl"]),
        ("impl.core", "from spec import lang", ["1: absolute spec.lang"]),
    ],
)
def test_the_rule_itself(module: str, source: str, expected: list[str]) -> None:
    assert violations(source, module) == expected


def test_a_package_counts_its_own_folder() -> None:
    assert violations("from .lang import Map", "spec", package=True) == []
    assert violations("from ..impl import Core", "spec", package=True) == ["1: impl.Core"]
