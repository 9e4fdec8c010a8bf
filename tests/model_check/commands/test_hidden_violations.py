"""A violation is not hidden by an expectation, an inherited model or the choice of one model."""

from pathlib import Path

import pytest

from ballotproof import Sort, check
from ballotproof.model_check.discovery.discover import find_models

from .test_nothing_dropped import run, write

BASE = """
from ballotproof import *

class Node(Sort): ...

class Base(Protocol):
    seen: Set[Node]

    def init(self) -> None:
        self.seen = Set()

    def limit(self) -> int:
        return 9

    @action
    def see(self, n: Node) -> None:
        self.seen.add(n)

    @invariant
    def few(self) -> bool:
        return len(self.seen) < self.limit()
"""
VARIANT = "class Variant(Base):\n    pass\n"


def method(kind: str, name: str, formula: str = "len(self.seen) > 7") -> str:
    return f"    @{kind}\n    def {name}(self) -> bool:\n        return {formula}\n"


def models(*each: str) -> str:
    made = (f"Model(name='m{i}', sizes={{Node: 2}}, protocol={x})" for i, x in enumerate(each))
    return f"MODELS = [{', '.join(made)}]\n"


def variant_of(folder: Path, base: str, body: str) -> Path:
    imports = f"from ballotproof import *\nimport {write(folder, base).stem} as base\n"
    return write(folder, f"{imports}class Variant(base.Base):\n{body}", "_variant")


@pytest.mark.parametrize(
    ("command", "kind"),
    [("check", "invariant"), ("simulate", "invariant"), ("check", "eventually")],
)
def test_keep_going_shows_violations_beside_the_expected_one(
    tmp_path: Path, command: str, kind: str
) -> None:
    text = BASE + method("invariant", "known", "len(self.seen) < 1") + method(kind, "other")
    file = write(tmp_path, text + models("Base, expect=Violated('known')"))
    result = run(command, file, "--keep-going")
    assert result.exit_code == 0
    assert "other" in result.output


@pytest.mark.parametrize(
    ("kind", "code"), [("invariant", 12), ("reachable", 12), ("eventually", 13)]
)
def test_inherited_models_check_a_new_property(tmp_path: Path, kind: str, code: int) -> None:
    file = variant_of(tmp_path, BASE + models("Base, properties=['few']"), method(kind, "new"))
    assert run("check", file).exit_code == code


def test_new_liveness_goes_to_the_model_that_checks_liveness(tmp_path: Path) -> None:
    listed = models("Base, properties=['few']", "Base, properties=['old']")
    base = BASE + method("eventually", "old") + listed
    found = find_models(str(variant_of(tmp_path, base, method("eventually", "new"))))
    assert [f.model.properties for f in found] == [("few",), ("old", "new")]


def test_copied_models_warn_of_a_new_property(tmp_path: Path) -> None:
    body = method("invariant", "new") + "from dataclasses import replace\n"
    body += "MODELS = [replace(m, protocol=Variant) for m in base.MODELS]"
    file = variant_of(tmp_path, BASE + models("Base, properties=['few']"), body)
    assert "no model of Variant selects new" in run("ci", file).output
    assert run("ci", file).exit_code == 15


def test_helper_override_without_models_is_checked(tmp_path: Path) -> None:
    body = "    def limit(self) -> int:\n        return 1\n"
    variant_of(tmp_path, BASE + models("Base"), body).rename(tmp_path / "lone_variant.py")
    result = run("ci", tmp_path, "--strict")
    assert (result.exit_code, "lone_variant.py/m0: few violated" in result.output) == (12, True)


@pytest.mark.parametrize("command", ["check", "ci --jobs 1", "compare --no-proof --jobs 1"])
def test_unlisted_and_slow_models_are_reported(tmp_path: Path, command: str) -> None:
    listed = "Model(name='lost', protocol=Base)\n" + models(
        "Variant", "Variant", "Variant, slow=True"
    )
    said = run(*command.split(), write(tmp_path, BASE + VARIANT + listed)).output
    assert "not added to MODELS" in said
    assert "--all" in said


@pytest.mark.parametrize(
    "text",
    [
        VARIANT + method("invariant", "new") + models("Base", "Variant"),
        method("assumption", "small", "len(Node) < 3")
        + method("invariant", "two", "len(self.seen) < 3")
        + models("Base", "Base, assume=False"),
    ],
    ids=["protocol", "assume"],
)
def test_further_instances_keep_the_second_model(tmp_path: Path, text: str) -> None:
    assert run("check", write(tmp_path, BASE + text), "--effort", "2").exit_code == 12


def test_compare_starts_with_a_shared_violation(tmp_path: Path) -> None:
    file = write(tmp_path, BASE + method("invariant", "many") + VARIANT + models("Variant"))
    result = run("compare", file, "--no-proof")
    assert (result.exit_code, result.stdout.splitlines()[1]) == (0, "But both violate many.")


def test_size_of_an_unrelated_sort_is_reported(tmp_path: Path) -> None:
    class Other(Sort): ...

    (found,) = find_models(str(write(tmp_path, BASE + models("Base"))))
    with pytest.warns(UserWarning, match="Base has no sort Other; it has Node"):
        check(found.model, {Other: 3})


def test_repeated_instance_option_is_reported(tmp_path: Path) -> None:
    file = write(tmp_path, BASE + models("Base"))
    said = run("check", file, "--network", "set", "--network", "bag").output
    assert "--network set is replaced by bag" in said


GHOSTS = """
class Lemmas(Base):
    moved: bool

    def init(self) -> None:
        super().init()
        self.moved = False

    @action
    def see(self, n: Node) -> None:
        super().see(n)
        self.moved = True

class Variant(Base):
    @action
    def see(self, n: Node) -> None:
        self.seen = Set()

class Both(Variant, Lemmas): ...

instance = Model(name="m", protocol=Both, sizes={Node: 2})
PROOFS = [Proof(name="p", protocol=Both, of=Variant, instances=[instance])]
"""


@pytest.mark.parametrize("command", ["prove", "ci"])
def test_variant_is_put_behind_the_lemmas(tmp_path: Path, command: str) -> None:
    base = BASE.replace("len(self.seen) < self.limit()", "all(n not in self.seen for n in Node)")
    result = run(command, write(tmp_path, base + GHOSTS))
    assert "proved for every size" in result.output
