"""Find the programs of a release: hosts, variants, examples, projects and public tests."""

import ast
import re
from pathlib import Path
from typing import NamedTuple

from ..compatibility.public_names import PACKAGES

HERE = Path(__file__).parent
KEPT = HERE.parent / "data" / "old_programs"
"""Programs that were written for a release, and that a later one once broke."""
BLOCK = re.compile(r"(?ms)^```python\n(.*?)^```")
HOSTS_A_CORE = re.compile(r"\bNode\(")
NEEDS_A_NETWORK = re.compile(
    r"\b(?:socket|subprocess|Replica|LocalCluster|connect|Client)\b|\w:\d{4}\b|https?://"
)
"""Such programs depend on timing, or name machines that do not exist."""
EXTENDS_A_BASE = re.compile(r"(?m)^from ballotproof\.spec\.nodes\b")
KINDS_OF_NEW = (
    "",
    "--node",
    "--base nodes.raft",
    "--base nodes.multi_paxos",
    "--base paxos.single_decree",
)
NO_PROGRAMS = {"data", "docs", "packaging", "compatibility"}
"""The tests in these folders are about the repository."""


class Case(NamedTuple):
    """``file`` is relative to the release's tree. For a project, it has the options of ``new``."""

    kind: str
    file: str
    text: str = ""
    """What identifies it. A program that several releases have is run once."""

    @property
    def must_pass(self):
        """Whether it is one of ``KEPT``. These also show that the runner itself works."""
        return any((release / self.file).exists() for release in KEPT.iterdir() if self.file)

    @property
    def name(self):
        return f"{self.kind} {self.file}".strip()


def list_cases(tree, release):
    """Yield the cases of a release, whose files are in ``tree``. Hosts become files there."""

    def read(kind, patterns, is_wanted):
        for file in sorted({x for pattern in patterns for x in tree.glob(pattern)}):
            if is_wanted(text := file.read_text("utf-8", "replace")):
                yield Case(kind, file.relative_to(tree).as_posix(), text)

    for page in sorted(tree.glob("docs/how_to/*.md")):
        blocks = [x for x in BLOCK.findall(page.read_text("utf-8")) if "ballotproof" in x]
        for number, text in enumerate(blocks):
            if HOSTS_A_CORE.search(text) and not NEEDS_A_NETWORK.search(text):
                (tree / "hosts").mkdir(exist_ok=True)
                (tree / "hosts" / f"{page.stem}_{number}.py").write_text(text, "utf-8")
    for file in (KEPT / release).glob("*/*.py"):
        (tree / file.parent.name).mkdir(exist_ok=True)
        (tree / file.parent.name / file.name).write_bytes(file.read_bytes())
    yield from read("host", ["hosts/*.py"], bool)
    everywhere = [
        "variants/*.py",
        "docs/**/*.py",
        "tests/data/**/*.py",
        "benchmarks/proving/**/*.py",
    ]
    yield from read("variant", everywhere, EXTENDS_A_BASE.search)
    examples = ["src/ballotproof/examples/*.py", "docs/how_to/**/*.py"]
    yield from read("example", examples, lambda text: "\nMODELS" in text)
    yield from (Case("project", x, release) for x in KINDS_OF_NEW)
    if (KEPT / release / "project").is_dir():
        yield Case("project", "project/", release)
    for file in sorted(tree.glob("tests/**/test_*.py")):
        if NO_PROGRAMS.isdisjoint(file.relative_to(tree).parts) and (
            texts := read_if_public(file, tree)
        ):
            yield Case("tests", file.relative_to(tree).as_posix(), "".join(texts))


def is_public_module(name):
    inner = name.removeprefix("ballotproof").lstrip(".")
    if inner.startswith("spec.lang.") or "._" in name:
        return False
    return not inner or any(f"{inner}.".startswith(f"{x}.") for x in PACKAGES)


def read_if_public(test, tree):
    """Return the texts of a test file and its helpers, if they use only public names."""
    below_root = [x for x in test.parents if x.is_relative_to(tree / "tests") and x.name != "tests"]
    files = [test, *(x for folder in below_root if (x := folder / "conftest.py").exists())]
    texts = []
    for file in files:  # the list grows during iteration
        texts.append(text := file.read_text("utf-8"))
        nodes = list(ast.walk(ast.parse(text)))
        if NEEDS_A_NETWORK.search(text) or any(map(_reads_private_attribute, nodes)):
            return None
        for module, name in _list_imports(nodes, file.relative_to(tree).parts[:-1]):
            if module.partition(".")[0] == "ballotproof":
                is_module = module == "ballotproof" and name in ("impl", "model_check")
                is_public = is_public_module(module) or is_public_module(f"{module}.{name}")
                if name.startswith("_") or is_module or not is_public:
                    return None
            for path in (module, f"{module}.{name}"):
                helper = tree / f"{path.replace('.', '/')}.py"
                if helper.is_file() and helper not in files:
                    files.append(helper)
    return texts if any("ballotproof" in x for x in texts) else None


def _reads_private_attribute(node):
    match node:
        case ast.Attribute(ast.Name("self")):
            return False
        case ast.Attribute(attr=name):
            return name.startswith("_") and not name.startswith("__")
    return False


def _list_imports(nodes, package):
    for node in nodes:
        if isinstance(node, ast.Import):
            yield from ((x.name, "") for x in node.names)
        elif isinstance(node, ast.ImportFrom):
            above = package[: len(package) + 1 - node.level] if node.level else ()
            module = ".".join([*above, *filter(None, [node.module])])
            yield from ((module, x.name) for x in node.names)
