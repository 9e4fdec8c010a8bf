"""The checker rejects what does not prove its claim.

Method: real certificates are altered, with their hashes updated so that only the logic can object;
and each side condition of a rule gets a small forged proof of something satisfiable.
"""

from __future__ import annotations

import ast
import copy
import json
import random
import shutil
import sys
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ballotproof.model_check.induction.certificates import checker
from ballotproof.model_check.induction.certificates.checker import (
    DAMAGE,
    Rejected,
    System,
    check_proof,
    check_refutation,
)

from .helpers import Oracle, certify, check, edit, example, read


@pytest.fixture(scope="module")
def originals(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("certificates")
    for protocol in ("Mutex", "Accounts"):
        assert certify(folder / protocol, example(protocol))[0] == 0
    return folder


@pytest.fixture
def mutex(originals: Path, tmp_path: Path) -> Path:
    return Path(shutil.copytree(originals / "Mutex", tmp_path / "copy"))


def rejected(directory: Path, capsys: pytest.CaptureFixture[str]) -> str:
    assert checker.main([str(directory)]) == 1
    text = capsys.readouterr().out
    assert ": verified" not in text
    return text


def test_the_checker_uses_the_standard_library_and_no_assertions() -> None:
    nodes = list(ast.walk(ast.parse(Path(checker.__file__).read_text(encoding="utf-8"))))
    modules = {a.name for x in nodes if isinstance(x, ast.Import) for a in x.names}
    modules |= {"." * x.level + str(x.module) for x in nodes if isinstance(x, ast.ImportFrom)}
    assert {name.partition(".")[0] for name in modules} <= sys.stdlib_module_names - {"pickle"}
    assert not any(isinstance(x, ast.Assert) for x in nodes)
    assert {x.id for x in nodes if isinstance(x, ast.Name)}.isdisjoint({"eval", "exec"})


# ------------------------------------------------------------------------------------------ files
@pytest.mark.critical
@pytest.mark.parametrize("pattern", ["manifest.json", "*.system.json", "*.certificate.json"])
@pytest.mark.parametrize("damage", ["delete", "truncate", "one digit", "binary"])
def test_a_damaged_file_fails_without_a_traceback(pattern: str, damage: str, mutex: Path) -> None:
    (file,) = mutex.glob(pattern)
    content = file.read_bytes()
    file.unlink()
    if damage != "delete":
        at = content.rindex(b"1")
        changed = {
            "truncate": content[: len(content) // 2],
            "one digit": content[:at] + b"2" + content[at + 1 :],
            "binary": b"\xff\x00[" * 9,
        }
        file.write_bytes(changed[damage])
    code, text = check(mutex)
    assert code == 1
    assert "NOT VERIFIED" in text


@pytest.mark.parametrize(
    "proofs", [[], None, 3, "a", [3], [{}], {"proof": 1}, "renamed", "twice", "outside"]
)
def test_an_altered_manifest_fails(
    proofs: Any, mutex: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    manifest = json.loads((mutex / "manifest.json").read_bytes())
    (entry,) = manifest["proofs"]
    edits = {
        "renamed": [{**entry, "proof": "raft"}],
        "twice": [entry, entry],
        "outside": [{**entry, "files": f"../copy/{entry['files']}"}],
    }
    manifest["proofs"] = edits.get(str(proofs), proofs)
    (mutex / "manifest.json").write_text(json.dumps(manifest), encoding="utf-8")
    rejected(mutex, capsys)


# ------------------------------------------------------------------------------------ obligations
def test_no_obligation_and_no_case_can_be_dropped(originals: Path) -> None:
    system, entries = (
        System(read(originals / "Mutex", "system")),
        read(originals / "Mutex", "certificate"),
    )
    assert len(entries) == 14
    check_proof(system, entries)
    for i, entry in enumerate(entries):
        for instead in ([], [{**entry, "refutations": []}]):
            with pytest.raises(Rejected, match="no certificate for"):
                check_proof(system, [*entries[:i], *instead, *entries[i + 1 :]])


def guard_removed(system: Any) -> None:
    system["actions"]["enter"]["cases"][0]["guard"] = 1


def goal_negated(system: Any) -> None:
    system["actions"]["enter"]["cases"][0]["after"]["inside_owns"] *= -1


def lemma_weakened(system: Any) -> None:
    system["invariants"]["inside_owns"]["holds"] = 1


@pytest.mark.parametrize(
    ("change", "said"),
    [
        (guard_removed, "consecution enter/inside_owns: step"),
        (goal_negated, "consecution enter/inside_owns: step"),
        (lemma_weakened, "does not follow"),
        (lambda s: s["actions"].update(more=s["actions"]["ask"]), "no certificate for definedness"),
        (lambda s: s["actions"].pop("ask"), "certificates for no obligation"),
        (lambda s: s["goals"].append("liveness"), "a goal is not stated"),
        (lambda s: s["step_invariants"].append("exclusion"), "two properties have the same name"),
    ],
)
def test_a_certificate_does_not_fit_another_system(
    change: Callable[[Any], None], said: str, mutex: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    edit(mutex, "system", change)
    assert said in rejected(mutex, capsys)


def test_every_step_of_a_certificate_is_needed(originals: Path) -> None:
    """Each step in turn is replaced by a valid one that says nothing."""
    system = System(read(originals / "Accounts", "system"))
    cases = dict(system.obligations())
    rules: Counter[str] = Counter()
    for entry in read(originals / "Accounts", "certificate"):
        (premises,), (refutation,) = cases[tuple(entry["obligation"])], entry["refutations"]
        steps = refutation["steps"]
        for i, step in enumerate(steps):
            if step != ["meaning", 1, 0]:
                rules[step[0]] += 1
                altered = {**refutation, "steps": [*steps[:i], ["meaning", 1, 0], *steps[i + 1 :]]}
                with pytest.raises(Rejected):
                    check_refutation(system, premises, altered)
    assert set(rules) >= {"assume", "instance", "witness", "meaning", "linear", "resolve"}


def false_invariants(*names: str) -> System:
    """Invariants that all are the same unknown proposition, and an action that makes it false."""

    def action(after: int) -> dict[str, Any]:
        return {"defined": 1, "cases": [{"guard": 1, "after": dict.fromkeys(names, after)}]}

    return System({
        "sorts": {}, "functions": {"p": ["Bool"]}, "terms": [["and", None], ["apply", "p"]],
        "axioms": {}, "goals": list(names), "step_invariants": [], "stuttering": {},
        "invariants": {name: {"holds": 2, "defined": 1} for name in names},
        "initial": action(2), "actions": {"go": action(-2)},
    })  # fmt: skip


def forged(system: System, premise: Callable[[str, str], str | None]) -> list[dict[str, Any]]:
    """A certificate that takes each goal from the premise chosen for its kind and property."""
    entries = []
    for (kind, action, name), _ in system.obligations():
        chosen = premise(kind, name)
        first: list[Any] = ["meaning", 1, 0] if "definedness" in kind else ["assume", chosen]
        steps = [first, ["assume", "negated goal"], ["resolve", [], [0, 1]]]
        if chosen is not None or "definedness" in kind:
            refutations = [{"terms": [], "steps": steps}]
            entries.append({"obligation": [kind, action, name], "refutations": refutations})
    return entries


OTHER = {"a": "b", "b": "a", "": ""}


@pytest.mark.parametrize(
    "premise",
    [
        lambda kind, x: None if kind == "implication" else f"after {x}",
        lambda kind, x: None if kind == "implication" else f"after {OTHER[x]}",
        lambda kind, x: f"invariant {x}" if kind == "implication" else None,
        lambda kind, x: f"invariant {OTHER[x]}" if kind == "implication" else None,
        lambda kind, x: {("a", True): "invariant b", ("b", False): "after a"}.get(
            (x, kind == "implication")
        ),
    ],
    ids=["itself after", "each other after", "implies itself", "imply each other", "mixed"],
)
def test_lemmas_may_not_support_each_other(premise: Callable[[str, str], str | None]) -> None:
    system = false_invariants("a", "b")
    with pytest.raises(Rejected, match="circular use of lemmas"):
        check_proof(system, forged(system, premise))


def test_initiation_may_not_assume_an_invariant() -> None:
    system = false_invariants("a")
    entries = forged(system, lambda kind, _: None if kind == "implication" else "invariant a")
    with pytest.raises(Rejected, match="initiation a: `invariant a` may not be assumed"):
        check_proof(system, entries)


# ------------------------------------------------------------------------------------------ rules
TERMS: list[list[Any]] = [
    ["and", None],  # 1
    ["variable", [0, "A"]],  # 2
    ["apply", "p", 2],  # 3: p(x)
    ["forall", 3],  # 4: all x. p(x)
    ["forall", -3],  # 5: all x. not p(x)
    ["apply", "b"],  # 6, of sort B
    ["apply", "n"],  # 7
    ["number", 0],  # 8
    ["<=", None, 7, 8],  # 9: n <= 0
    ["=", None, 7, 8],  # 10: n = 0
    ["mod", None, 7, 8],  # 11: n mod 0
    ["apply", "a"],  # 12
]
SIGNATURE = {"p": ["A", "Bool"], "a": ["A"], "b": ["B"], "n": ["Int"]}


def system_of(terms: list[list[Any]]) -> System:
    data = {"sorts": {"A": [], "B": []}, "functions": SIGNATURE, "terms": terms, "goals": ["s"]}
    return System({**data, "invariants": {}, "step_invariants": ["s"]})


def test_two_quantifiers_cannot_share_a_skolem_term() -> None:
    """Something is p and something is not. With one witness for both, that would be absurd."""
    steps = [
        ["assume", "some not"], ["assume", "some"], ["witness", 4], ["witness", 5],
        ["resolve", [-14], [0, 2]], ["resolve", [14], [1, 3]], ["resolve", [], [4, 5]],
    ]  # fmt: skip
    refutation = {"terms": [["witness", [3, 2]], ["apply", "p", 13]], "steps": steps}
    with pytest.raises(Rejected, match=r"step 5 \(resolve\)"):
        check_refutation(system_of(TERMS), {"some not": -4, "some": -5}, refutation)


def test_a_system_cannot_constrain_a_skolem_term() -> None:
    with pytest.raises(Rejected, match="a witness in the system"):
        system_of([*TERMS, ["witness", [3, 2]]])


def test_a_formula_of_the_system_has_no_free_variable() -> None:
    with pytest.raises(Rejected, match="not a closed formula"):
        system_of(TERMS).closed_formula(3)


@pytest.mark.parametrize(
    ("terms", "step", "said"),
    [
        ([], ["instance", 4, 6], "ill-sorted instantiation"),
        ([], ["instance", 4], "ill-sorted instantiation"),
        ([], ["instance", 4, 12, 12], "ill-sorted instantiation"),
        ([], ["instance", -4, 12], "is missing"),
        ([], ["instance", 9], "only a quantifier"),
        ([], ["witness", 4, 12], "too many values"),
        ([["=", None, 6, 12]], ["meaning", 1, 0], "ill-sorted arguments of ="),
        ([["apply", "p", 6]], ["meaning", 1, 0], "ill-sorted arguments of apply"),
        ([["and", None, 13]], ["meaning", 1, 0], "is missing"),
        ([["number", 0.5]], ["meaning", 1, 0], "not an integer"),
        ([["witness", [3, 6]]], ["meaning", 1, 0], "a witness for no variable"),
        (
            [["parameter", [0, "A"]], ["apply", "p", 13], ["forall", 14, 6]],
            ["meaning", 1, 0],
            "ill-sorted quantifier",
        ),
        ([], ["meaning", 11, 0], "out of range"),
        ([], ["linear", [-1, 9], [1, 9]], "not a linear constraint"),
        ([], ["linear", [1, 10], [-1, -10]], "not a linear constraint"),
        ([], ["linear", [0.5, 9], [0.5, -9]], "not an integer"),
        ([], ["linear", [1, 9]], "does not follow"),
        ([], ["linear"], "does not follow"),
        ([], ["equality", 10], "does not follow"),
        ([], ["equality"], "does not follow"),
        ([], ["resolve", [], []], "does not follow"),
        ([], ["resolve", [], [0]], "is missing"),
        ([], ["trust", 1], "does not follow"),
        ([], ["meaning", 1, 0], "the last step is not a contradiction"),
    ],
)
def test_the_side_conditions_of_the_rules(terms: list[Any], step: list[Any], said: str) -> None:
    with pytest.raises(DAMAGE) as caught:
        check_refutation(system_of(TERMS), {}, {"terms": terms, "steps": [step]})
    assert said in checker.describe_error(caught.value)


# ------------------------------------------------------------------------------------------- fuzz
def mutated(system: System, generator: random.Random) -> System:
    """The system with one number changed, or one argument replaced by another of its sort."""
    data, sort = copy.deepcopy(system.data), system.terms.sort
    at = generator.choice(
        [i for i, row in enumerate(data["terms"]) if row[2:] or row[0] == "number"]
    )
    row = data["terms"][at]
    if row[0] == "number":
        row[1] += generator.choice((-1, 1))
    else:
        i = generator.randrange(2, len(row))
        row[i] = generator.choice([x for x in range(-at, at + 1) if sort.get(x) == sort[row[i]]])
    return System(data)


def test_whatever_is_accepted_of_a_mutated_system_is_unsatisfiable(originals: Path) -> None:
    outcomes: Counter[str] = Counter()
    for seed in range(200):
        folder = originals / ("Mutex", "Accounts")[seed % 2]
        original = System(read(folder, "system"))
        try:
            system = mutated(original, random.Random(seed))
            cases = dict(system.obligations())
        except DAMAGE:
            continue
        oracle, unchanged = Oracle(system.terms), dict(original.obligations())
        for entry in read(folder, "certificate"):
            obligation = tuple(entry["obligation"])
            (premises,), (before,) = cases[obligation], unchanged[obligation]
            try:
                used = check_refutation(system, premises, entry["refutations"][0])
            except DAMAGE:
                outcomes["rejected"] += 1
                continue
            texts = [checker.Printer(system.terms).format(premises[x]) for x in used]
            if texts != [checker.Printer(original.terms).format(before[x]) for x in used]:
                answer = oracle.answer(premises[x] for x in used)
                assert answer == "unsat", f"seed {seed}, {obligation}"
                outcomes["confirmed"] += 1
    assert min(outcomes["rejected"], outcomes["confirmed"]) >= 20, outcomes


def test_converted_line_ends_are_no_damage_and_a_missing_file_is_named(mutex: Path, capsys) -> None:
    for file in mutex.iterdir():
        file.write_bytes(file.read_bytes().replace(b"\n", b"\r\n"))
    assert checker.main([str(mutex)]) == 0
    (mutex / "manifest.json").unlink()
    assert checker.main([str(mutex)]) == 1
    assert "manifest.json cannot be read" in capsys.readouterr().out


def test_a_missing_entry_is_named_in_words(mutex: Path) -> None:
    (mutex / "manifest.json").write_text("{}", encoding="utf-8")
    code, text = check(mutex)
    assert code == 1
    assert text.strip() == "NOT VERIFIED: a file is malformed: the entry 'format' is missing"
