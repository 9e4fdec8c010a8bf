"""Each rule of the certificate checker rejects a forgery.

Method: a small valid proof is written out here, so no solver runs. Each forgery breaks one rule,
and must get that rule's complaint. The last test finds the rules in the checker's source, so a new
rule fails it until it has a forgery.
"""

from __future__ import annotations

import hashlib
import json
import re

import pytest

from ballotproof.model_check.induction.certificates import checker

from .helpers import list_rules, strike_rules

pytestmark = pytest.mark.critical

TERMS = [
    ["and", None],
    ["apply", "on"],
    ["apply", "on'"],
    ["number", 0],
    ["number", 1],
    ["<=", None, 4, 5],
    ["variable", [0, "Bool"]],
    ["parameter", [0, "Bool"]],
    ["forall", 7],
    ["=", None, 4, 5],
]
TRUE, ON, NEXT_ON, ZERO, ONE, ZERO_AT_MOST_ONE, VARIABLE, PARAMETER, FORALL, ZERO_IS_ONE, NEW = (
    range(1, 12)
)
ABSENT = object()


def refute(*steps):
    """The negated goal and these steps contradict each other by unit propagation."""
    steps = [["assume", "negated goal"], *steps]
    return {"terms": [], "steps": [*steps, ["resolve", [], list(range(len(steps)))]]}


def certify(kind, action, name, step=("meaning", TRUE, 0)):
    return {"obligation": [kind, action, name], "refutations": [refute(step)]}


def define_action(transition, after):
    case = {"guard": TRUE, "transition": transition, "after": {"lit": after}}
    return {"defined": TRUE, "cases": [case]}


LAMP = {
    "system": {
        "theorem": {"class": "Lamp", "sources": {}, "assumptions": [], "not_proved": []},
        "proof": "lamp",
        "goals": ["lit"],
        "scope": "every size",
        "sorts": {},
        "functions": {"on": ["Bool"], "on'": ["Bool"], "count": ["Int"], "spare": ["Bool"]},
        "state": {"on": "on'"},
        "axioms": {},
        "invariants": {"lit": {"holds": ON, "defined": TRUE}},
        "step_invariants": [],
        "steps": {},
        "initial": define_action({"on": NEXT_ON}, TRUE),
        "actions": {"wait": define_action({}, ON)},
        "terms": TERMS,
        "unlinked": [],
    },
    "certificate": {
        "start": certify("definedness of initial states", "", ""),
        "lit": certify("definedness", "", "lit"),
        "wait": certify("definedness", "wait", ""),
        "initiation": certify("initiation", "", "lit")
        | {"links": {"initial/0/lit": refute(["assume", "transition on"])}},
        "consecution": certify("consecution", "wait", "lit", ["assume", "invariant lit"]),
    },
    "entry": {},
    "manifest": {},
}
"""A lamp is switched on, and stays on. ``entry`` and ``manifest`` override what is computed."""


def write_lamp(folder, edits):
    """Write the proof with correct hashes. An edit is a dotted path with its new value."""
    proof = json.loads(json.dumps(LAMP))
    for path, value in edits.items():
        *parents, key = (int(x) if x.isdigit() else x for x in path.split("."))
        part = proof
        for parent in parents:
            part = part[parent]
        part[key] = value
        if value is ABSENT:
            del part[key]
    proof["certificate"] = list(proof["certificate"].values())
    entry = {"proof": "lamp", "files": "lamp"}
    for kind in ("system", "certificate"):
        content = json.dumps(proof[kind]).replace(" again", "").encode()
        (folder / f"lamp.{kind}.json").write_bytes(content)
        entry[kind] = hashlib.sha256(content).hexdigest()
    manifest = {"format": checker.FORMAT, "proofs": [entry | proof["entry"]], **proof["manifest"]}
    (folder / "manifest.json").write_text(json.dumps(manifest), encoding="utf-8")


def check_lamp(folder, edits):
    """Check the edited proof after the true one, from which it may inherit."""
    write_lamp(folder, edits)
    for entry in checker.read_manifest(folder):
        checker.check_entry(folder, entry, {"the true lamp": checker.System(LAMP["system"])})


def with_terms(*rows):
    return {"certificate.consecution.refutations.0.terms": rows}


def with_step(*step):
    """Add a step to a refutation that is complete without it, so that only this step can fail."""
    steps = [["assume", "negated goal"], ["assume", "invariant lit"], step, ["resolve", [], [0, 1]]]
    return {"certificate.consecution.refutations.0.steps": steps}


INHERITING = {
    "system.inherits": {"proof": "parent", "system": "the true lamp", "invariants": ["lit"]},
    "system.refinement": {"mapping": []},
    **{f"certificate.{x}": ABSENT for x in ("lit", "initiation", "consecution")},
}
IN_FORMAT_1 = {"system.state": ABSENT, "manifest.format": checker.FORMAT_1}
MANY_VARIABLES = [["variable", [i, "Bool"]] for i in range(checker.MOST_FREE + 1)]
STEP = "does not follow"

NOT_AT, ORDER, ALL_BELOW, NOT_AT_AND_ON = NEW + 5, NEW + 7, NEW + 9, NEW + 10


def with_induction(**changes):
    low, high, at, below, is_not_less = range(NEW, NEW + 5)
    terms = [
        ["variable", [0, "Int"]],
        ["variable", [1, "Int"]],
        ["apply", "at", high],
        ["apply", "below", low],
        ["<=", None, high, low],
        ["forall", -at],
        ["and", None, at, -is_not_less, -below],
        ["forall", -(ORDER - 1)],
        ["and", None, -is_not_less, -below],
        ["forall", -(ALL_BELOW - 1)],
        ["and", None, NOT_AT, ON],
    ]
    rule = {"at": "at", "below": "below", "claim": NOT_AT, "order": ORDER}
    return {
        "system.terms": TERMS + terms,
        "system.functions.at": ["Int", "Bool"],
        "system.functions.below": ["Int", "Bool"],
        "system.induction": {"lit": rule | changes},
    }


# fmt: off
FORGERIES = {
    # Terms.
    "a fraction": ("not an integer", with_terms(["number", 0.5])),
    "one integer": ("a built-in sort", {"system.sorts.Int": ["count"]}),
    "one truth value": ("a built-in sort", {"system.sorts.Bool": ["spare"]}),
    "a foreign member": ("a member is not of Colour", {"system.sorts.Colour": ["count"]}),
    "too many variables": ("free variables", with_terms(
        *MANY_VARIABLES, ["and", None, *range(NEW, NEW + len(MANY_VARIABLES))])),
    "a quantified number": ("is not a formula", with_terms(["forall", ZERO])),
    "no argument": ("ill-sorted quantifier", with_terms(["forall", PARAMETER])),
    "a wrong argument": ("ill-sorted quantifier", with_terms(["forall", PARAMETER, ZERO])),
    "a negative parameter": ("ill-sorted quantifier", with_terms(
        ["parameter", [-1, "Bool"]], ["forall", NEW, TRUE])),
    "a witness for a constant": ("for no variable", with_terms(["witness", [VARIABLE, ON]])),
    "a number equals a formula": ("ill-sorted arguments", with_terms(["=", None, ZERO, ON])),
    # Refutations.
    "an instance of an atom": ("only a quantifier", with_step("instance", ON)),
    "an instance of another sort": ("ill-sorted instantiation", with_step(
        "instance", FORALL, ZERO)),
    "a negative weight": ("not a linear", with_step("linear", [-1, -ZERO_AT_MOST_ONE])),
    "a weighted disequality": ("not a linear", with_step("linear", [1, ZERO_IS_ONE])),
    "a sum of nothing": (STEP, with_step("linear", [0, -ZERO_AT_MOST_ONE])),
    "a sum with an unknown": (STEP, with_step("linear", [1, -(NEW + 1)])
        | with_terms(["apply", "count"], ["<=", None, ONE, NEW])),
    "a false equation": (STEP, with_step("equality", ZERO_IS_ONE)),
    "a resolvent without a conflict": (STEP, with_step("resolve", [], [0])),
    "a number in a clause": (STEP, with_step("resolve", [ZERO], [0, 1])),
    "an unknown rule": (STEP, with_step("obvious")),
    "an invariant before the start": ("may not be assumed", {
        "certificate.initiation.refutations.0": refute(["assume", "invariant lit"])}),
    "no steps": ("not a contradiction", {"certificate.consecution.refutations.0.steps": []}),
    # The system.
    "a stated witness": ("a witness in the system", {
        "system.terms": [*TERMS, ["witness", [VARIABLE, VARIABLE]]]}),
    "one name for two properties": ("the same name", {"system.step_invariants": ["lit"]}),
    "a nameless action": ("has no name", {"system.actions.": define_action({}, ON)}),
    "an unknown goal": ("a goal is not stated", {"system.goals": ["lit", "agreement"]}),
    "no goal": ("a goal is not stated", {"system.goals": []}),
    "an unknown premise": ("a goal is not stated", {"system.liveness": {"ends": ["decreases"]}}),
    "a free variable": ("not a closed formula", {"system.axioms.all": VARIABLE}),
    "a number as an axiom": ("not a closed formula", {"system.axioms.zero": ZERO}),
    "a symbol is its own copy": ("two roles", {"system.state.spare": "spare"}),
    "a copy of another sort": ("ill-sorted state", {"system.state.count": "spare"}),
    "a primed invariant": ("reads the next state", {
        "system.invariants.lit.holds": NEXT_ON, "system.actions.wait": define_action({}, NEXT_ON)}),
    "a false invariant without transitions": ("the invariant lit is false", IN_FORMAT_1 | {
        "system.invariants.lit.holds": -TRUE, "system.actions.wait": define_action({}, -TRUE)}),
    # Obligations.
    "switched off without a link": ("it has no certificate", {
        "system.actions.wait": define_action({"on": -NEXT_ON}, ON)}),
    "off at the start": ("the link initial/0/lit: step 2", {
        "system.initial": define_action({"on": -NEXT_ON}, TRUE)}),
    "an obligation twice": ("two certificates", {"certificate.twin": LAMP["certificate"]["lit"]}),
    "an obligation less": ("no certificate for", {"certificate.consecution": ABSENT}),
    "a case less": ("no certificate for", {"certificate.consecution.refutations": []}),
    "an action less": ("for no obligation", {"system.actions": {}}),
    "the goal as a lemma": ("circular use", {
        "certificate.consecution.refutations.0": refute(["assume", "after lit"])}),
    # Induction.
    "the claim as its own hypothesis": ("two predicates", with_induction(below="at")),
    "an axiom about the keys": ("are not new", with_induction() | {"system.axioms": {"x": NOT_AT}}),
    "a claim without a key": ("each key by itself", with_induction(claim=ON)),
    "a claim about some key": ("each key by itself", with_induction(claim=-NOT_AT)),
    "a conjunct without a key": ("each key by itself", with_induction(claim=NOT_AT_AND_ON)),
    "an order that gives every key": ("states no order", with_induction(order=ALL_BELOW)),
    # Inheritance.
    "no refinement": ("by no refinement", INHERITING | {"system.refinement": {}}),
    "an unverified parent": ("not verified before it", INHERITING | {
        "system.inherits": INHERITING["system.inherits"] | {"system": "another"}}),
    "another invariant than the parent's": ("is not that invariant", INHERITING | {
        "system.invariants.lit.holds": -ON}),
    # Files.
    "a key twice": ("a key twice", {"system.scope again": "one lamp"}),
    "another system": ("system.json has been altered", {"entry.system": "0" * 64}),
    "another certificate": ("certificate.json has been altered", {"entry.certificate": "0" * 64}),
    "another format": ("not in the format", {"manifest.format": "ballotproof certificates 99"}),
    "no proof": ("lists no proof", {"manifest.proofs": []}),
    "a nameless proof": ("lists no proof", {"entry.proof": "", "system.proof": ""}),
    "other files": ("but the directory has", {"entry.files": "./lamp"}),
    "a failed proof": ("the solver gave up", {"manifest.proofs": [
        {"proof": "torch", "failure": "the solver gave up"}, {"proof": "lamp", "files": "lamp"}]}),
    "another name": ("belongs to another proof", {"entry.proof": "raft"}),
    "no transitions": ("no transitions are stated", {"system.state": ABSENT}),
}
# fmt: on


@pytest.mark.parametrize(
    "edits",
    [{}, INHERITING, IN_FORMAT_1, with_step("linear", [1, ZERO_AT_MOST_ONE]), with_induction()],
    ids=["plain", "inheriting", "format 1", "a further step", "an induction"],
)
def test_the_proofs_that_are_forged_from_are_accepted(edits, tmp_path):
    check_lamp(tmp_path, edits)


@pytest.mark.parametrize("name", FORGERIES)
def test_a_forgery_is_rejected_by_its_rule(name, tmp_path):
    complaint, edits = FORGERIES[name]
    with pytest.raises(checker.Rejected, match=re.escape(complaint)):
        check_lamp(tmp_path, edits)
    assert checker.main([str(tmp_path)]) == 1


def test_every_rule_has_a_forgery(tmp_path):
    rules = list_rules(is_local=False)
    assert len(rules) >= 40
    for _, edits in FORGERIES.values():
        with pytest.raises(checker.Rejected) as caught:
            check_lamp(tmp_path, edits)
        strike_rules(rules, caught.value)
    assert rules == {}


def test_a_step_invariant_of_a_local_proof_is_a_goal_of_every_step():
    def check(*goals):
        contexts = {i: {"kind": "step", "facts": {}, "goals": x} for i, x in enumerate(goals)}
        data = {"facts": {}, "goals": ["rises"], "contexts": contexts}
        checker.LocalSystem(data | {"terms": [], "sorts": {}, "functions": {}}).check_induction()

    check(["rises"], ["rises"])
    for goals in ((["rises"], []), ([], ["rises"])):
        with pytest.raises(checker.Rejected, match="a goal is not stated"):
            check(*goals)
