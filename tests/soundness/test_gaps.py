"""Exit code 0 means that everything was checked, and held. The inputs are model-written."""

import json
import re
import shutil
from pathlib import Path

import pytest

from ballotproof import check_history, verify
from ballotproof.model_check.discovery.discover import find_models, import_file
from ballotproof.model_check.frontend.diagnostics.uncalled_methods import list_unmarked_properties

from ..docs.command import run_here

FILES = Path(__file__).parents[1] / "data" / "gaps"


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_EFFORT", "0.05")
    return shutil.copytree(FILES, tmp_path / "files")


def run(folder, line, file="", edits=(), more=""):
    if file:
        text = (folder / file).read_text("utf-8")
        for old, new in edits:
            assert old in text
            text = text.replace(old, new)
        (folder / file).write_text(text + more, "utf-8")
    code, said = run_here(line.split(), folder)
    return code, " ".join(said.split())


@pytest.mark.parametrize(
    ("line", "code", "expected"),
    [
        ("check unselected.py", 15, "no model of Lock selects holder_is_inside"),
        ("check no_property.py", 15, "no property is stated"),
        ("check dead_action.py", 15, "gap: enter was never enabled"),
        ("check shared_list.py", 65, "may now share"),
        ("check larger_quorum.py", 12, "somebody_is_spare violated"),
        ("check after_constant.py", 65, "decai() overrides nothing"),
        ("check loose_contract.py", 65, "no attribute of a node class"),
        ("check owner.py", 65, "does not compare Move.to"),
        ("check Unfair.tla", 15, "no behaviour is fair"),
        ("check swap.py", 12, "applies_only_submitted violated"),
        ("check learner.py", 12, "applies_in_order violated"),
        ("check eager.py", 12, "applies_in_order violated"),
        ("check control.py", 12, "applies_in_order violated"),
        ("check order_unproved.py", 15, "order was not checked"),
        ("prove order_unproved.py", 15, "is not proved"),
        ("prove swap.py", 12, "violates applies_only_submitted"),
        ("prove auto.py --auto", 12, "violates bounded"),
        ("prove wraps.py", 15, "no proof covers counts_up"),
        ("conform double_grant.ndjson", 12, "this cannot be explained"),
        ("conform two_chosen.ndjson", 12, "is violated"),
        ("linearize by_client.ndjson", 15, "`time` decreases"),
    ],
)
def test_an_input_that_once_passed_fails(line, code, expected, folder):
    found, said = run(folder, line)
    assert (found, expected in said) == (code, True), said


@pytest.mark.parametrize("command", ["check", "ci"])
@pytest.mark.parametrize(
    ("entry", "code"), [("Lock.holder_is_inside", 0), ("Unguarded.holder_is_inside", 15)]
)
def test_a_waiver_names_one_entry_and_is_listed(command, entry, code, folder):
    waiver = f'WAIVED = {{"{entry}": "it is a draft"}}'
    found, said = run(folder, f"{command} unselected.py", "unselected.py", more=waiver)
    assert (found, f"waived: {entry}: it is a draft" in said) == (code, code == 0), said


@pytest.mark.parametrize(("candidates", "code"), [([], 15), (["bounded"], 0)])
def test_inference_drops_an_invariant_only_if_it_is_a_candidate(candidates, code, folder):
    edits = [("@lemma", "@invariant"), ("import Model,", "import Model, Proof,")]
    proof = f'PROOFS = [Proof(name="p", protocol=L, of=Counter, candidates={candidates})]'
    found, said = run(folder, "prove auto.py --auto", "auto.py", edits, proof)
    assert (found, "the invariant bounded is not proved" in said) == (code, code == 15), said


def test_inference_drops_no_invariant_of_a_mixin(folder):
    mixin = "class Mixin(Protocol):\n    n: int\n    level: int"
    edits = [("@lemma", "@invariant"), ("import Model,", "import Model, Proof,")]
    edits.append(("class L(Counter):", mixin))
    proof = 'class L(Mixin, Counter): ...\nPROOFS = [Proof(name="p", protocol=L, of=Counter)]'
    code, said = run(folder, "prove auto.py --auto", "auto.py", edits, proof)
    assert (code, "the invariant bounded is not proved" in said) == (15, True), said


def test_a_waiver_needs_a_reason(folder):
    waiver = 'WAIVED = ["Lock.enter"]'
    code, said = run(folder, "check dead_action.py", "dead_action.py", more=waiver)
    assert (code, "WAIVED needs a reason" in said) == (64, True), said


def test_json_tells_gaps_from_notes(folder):
    (model,) = json.loads(run(folder, "check dead_action.py --json")[1])["models"]
    kinds = [(x["kind"], x["entry"]) for x in model["warnings"]]
    assert (model["exit_code"], kinds) == (15, [("gap", "Lock.enter"), ("note", None)])


def test_an_action_that_another_model_takes_is_only_a_note(folder):
    edits = [("require(self.inside[n])", "require(self.inside[n] and len(Node) > 2)")]
    assert run(folder, "check lock.py", "lock.py", edits)[0] == 15
    larger = 'MODELS += [Model(name="three", protocol=Lock, sizes={Node: 3})]'
    code, said = run(folder, "ci lock.py", "lock.py", more=larger)
    assert (code, "note: leave was never enabled" in said) == (0, True), said
    assert run(folder, "ci lock.py --strict")[0] == 15


SHARED = """
import abc
class Shared({}):
    {}
    def is_free(self) -> bool:
        return len(Node) > 0
class Careful(Shared):
    def is_free(self) -> bool:
        return not any(self.inside[m] for m in Node)
"""


@pytest.mark.parametrize(
    ("bases", "mark", "code"),
    [
        ("Lock", "", 12),
        ("Lock, abc.ABC", "", 0),
        ("Lock, metaclass=abc.ABCMeta", "", 0),
        ("Lock", "@abc.abstractmethod", 0),
    ],
)
def test_a_base_is_checked_unless_it_is_abstract(bases, mark, code, folder):
    found, said = run(folder, "check lock.py --details", "lock.py", more=SHARED.format(bases, mark))
    assert (found, "Careful/two: holds" in said) == (code, True), said


def test_the_contract_is_checked_on_a_network_that_is_not_sampled(folder):
    network = 'Command: 2}, network=BagNetwork(4), constants={"eager": True}'
    edits = [('Command: 2}, constants={"eager": True}', network)]
    edits.append(("import Const,", "import BagNetwork, Const,"))
    code, said = run(folder, "check eager.py", "eager.py", edits)
    assert (code, "applies_in_order violated" in said) == (12, True), said


def test_the_python_api_fails_on_a_gap(folder):
    with pytest.raises(AssertionError, match="gap: enter was never enabled"):
        verify(import_file(folder / "dead_action.py").MODELS[0])
    assert check_history(folder / "by_client.ndjson").exit_code == 15


FLAGGED = """
from ballotproof import Const
class Flagged(Lock):
    is_fast = Const[bool]()
class Hasty(Flagged):
    def is_free(self) -> bool:
        return self.is_fast or super().is_free()
MODELS += [
    Model(name=name, protocol=cls, sizes={Node: 2}, constants={"is_fast": name == "fast"})
    for name, cls in [("slow", Flagged), ("fast", Flagged), ("slow", Hasty)]
]
"""


@pytest.mark.parametrize(
    ("waiver", "code", "expected"),
    [
        ("", 12, "this is the model `fast` of Flagged, which Hasty inherits"),
        ('WAIVED = {"Hasty.models.fast": "not fast"}', 0, "waived: Hasty.models.fast: not fast"),
    ],
    ids=["inherited", "waived"],
)
def test_only_a_waiver_leaves_out_an_inherited_model(waiver, code, expected, folder):
    found, said = run(folder, "check lock.py", "lock.py", more=FLAGGED + waiver)
    assert (found, expected in said) == (code, True), said


HISTORY = [
    ("    def init(self) -> None:\n", "    last: Node | None\n\n    def init(self) -> None:\n"),
    ("fill(Node, False)\n", "fill(Node, False)\n        self.last = None\n"),
]
WRITTEN = [*HISTORY, ("[n] = True\n", "[n] = True\n        self.last = n\n")]
CLEAR = "self.inside = fill(Node, False)"


@pytest.mark.parametrize(
    ("method", "edits", "label"),
    [
        ("def extra(self) -> bool: return any(self.inside[m] for m in Node)", [], "note"),
        (f"def extra(self) -> None: {CLEAR}", [], "note"),
        (f"def extra(self, n: Node) -> None: require(self.inside[n]); {CLEAR}", [], "gap"),
        ("def extra(self, n: Node) -> None: self.last = n", HISTORY, "gap"),
        ("def extra(self) -> bool: return self.last is None", WRITTEN, "gap"),
        ("pass\nclass More(Lock):\n    def extra(self) -> bool: return False", [], "gap"),
    ],
    ids=["test", "mutator", "guard", "only writer", "only reader", "only member"],
)
def test_an_uncalled_method_is_a_gap_if_the_code_shows_it(method, edits, label, folder):
    edits = [*edits, ("\n\nMODELS", f"    {method}\nMODELS")]
    code, said = run(folder, "check lock.py", "lock.py", edits)
    assert re.search(rf"{label}: \S+ extra\(\) is never called", said), said
    assert code == (15 if label == "gap" else 0)


@pytest.mark.parametrize(("name", "code"), [("restore", 15), ("restor", 65)])
def test_an_override_of_an_absent_feature_is_a_gap_and_no_misspelling(name, code, tmp_path):
    (tmp_path / "mine.py").write_text(
        "from ballotproof.spec.nodes.features import PreVote\n\n\nclass Mine(PreVote):\n"
        f"    def {name}(self) -> None:\n        super().{name}()\n",
        "utf-8",
    )
    found, said = run(tmp_path, "check mine.py --effort 0.01")
    assert (found, "add the feature that calls it" in said) == (code, code == 15), said


BARGING = """
from ballotproof import AssumptionFails, Violated, assumption, reachable
class Claiming(Lock):
    @{kind}
    def claim(self) -> bool:
        return {claim}
class Barging(Claiming):
    @action
    def barge(self, n: Node) -> None:
        self.inside[n] = True
def model(cls, **more):
    return Model(name=f"m{{len(MODELS)}}", protocol=cls, sizes={{Node: 2}}, **more)
"""
NOBODY_INSIDE = "invariant", "not any(self.inside[n] for n in Node)"
ALL_INSIDE = "reachable", "all(self.inside[n] for n in Node)"
NOT_ALL_INSIDE = "invariant", "not all(self.inside[n] for n in Node)"
ONLY_MUTEX = 'model(Claiming, properties=["one_inside"])'
CONTROL = 'model(Barging, properties=["one_inside"], expect=Violated("one_inside"))'


@pytest.mark.parametrize(
    ("claim", "models", "code", "expected"),
    [
        (
            NOBODY_INSIDE,
            [ONLY_MUTEX, 'model(Barging, expect=Violated("claim"))'],
            15,
            "no model of Claiming selects claim",
        ),
        (
            ALL_INSIDE,
            [ONLY_MUTEX, CONTROL, 'model(Barging, properties=["claim"])'],
            15,
            "no model of Claiming selects claim",
        ),
        (ALL_INSIDE, [CONTROL, 'model(Barging, properties=["claim"])'], 12, "Claiming/two"),
        (
            ("reachable", "any(self.inside[n] for n in Node)"),
            ["model(Claiming)", 'model(Barging, properties=["claim"])'],
            15,
            "no model of Barging selects one_inside",
        ),
        (NOT_ALL_INSIDE, ["model(Claiming)", CONTROL], 0, "No unexpected bug found"),
    ],
    ids=["control", "reachable", "base", "heir", "correct"],
)
def test_a_further_action_makes_another_protocol(claim, models, code, expected, folder):
    more = BARGING.format(kind=claim[0], claim=claim[1])
    more += "".join(f"MODELS.append({x})\n" for x in models)
    found, said = run(folder, "check lock.py", "lock.py", more=more)
    assert (found, expected in said) == (code, True), said


@pytest.mark.parametrize(
    ("member", "edit"),
    [
        ("@action\n    def barge(self, n: Node) -> None: self.inside[n] = True", "one_inside"),
        ("@invariant\n    def few(self) -> bool: return len(Node) < 2", "few"),
    ],
    ids=["action", "property"],
)
def test_a_control_does_not_check_its_base(member, edit, folder):
    control = f"from ballotproof import Violated\nclass Control(Lock):\n    {member}\nMODELS"
    edits = [("MODELS", control), ("protocol=Lock", f"protocol=Control, expect=Violated({edit!r})")]
    code, said = run(folder, "check lock.py", "lock.py", edits)
    assert (code, "no model checks Lock" in said) == (15, True), said
    assert "the exit code is 0" not in said


def test_a_model_with_a_false_assumption_checks_no_class(folder):
    large = "    @assumption\n    def large(self) -> bool: return len(Node) > 2\nMODELS"
    edits = [("\n\nMODELS", large), ("import Map,", "import AssumptionFails, assumption, Map,")]
    edits.append(("protocol=Lock", 'protocol=Lock, expect=AssumptionFails("large")'))
    code, said = run(folder, "check lock.py", "lock.py", edits)
    assert (code, "no model checks Lock" in said) == (15, True), said
    assert "the exit code is 0" not in said


@pytest.mark.parametrize(("name", "code"), [("most", 12), ("mots", 65), ("colour", 0)])
def test_a_misspelt_attribute_is_refused(name, code, folder):
    test = "not any(self.inside[m] for m in Node)"
    edits = [(test, "sum(self.inside[m] for m in Node) < self.most\n    most = 1")]
    more = f"class Wide(Lock):\n    {name} = 2\n"
    found, said = run(folder, "check lock.py", "lock.py", edits, more)
    assert (found, "write `most` to override" in said) == (code, code == 65), said


@pytest.mark.parametrize(("name", "code"), [("force", 15), ("_force", 0)])
def test_no_other_file_excuses_a_step_without_its_decorator(name, code, folder):
    other = f"import lock\nclass Other(lock.Lock):\n    def use(self, n): self.{name}(n)\n"
    (folder / "other.py").write_text(other, "utf-8")
    force = f"    def {name}(self, n: Node) -> None: require(self.inside[n]); {CLEAR}\nMODELS"
    found, said = run(folder, "check lock.py", "lock.py", [("\n\nMODELS", force)])
    assert (found, "call it `_force`" in said) == (code, code == 15), said


@pytest.mark.parametrize(
    ("name", "test", "code"),
    [
        ("stays_empty", "not any(self.inside[m] for m in Node)", 15),
        ("is_empty", "not any(self.inside[m] for m in Node)", 0),
        ("taken", "any(self.inside[m] for m in Node)", 0),
        ("few", "sum(self.inside[m] for m in Node) < 2", 0),
    ],
    ids=["false later", "named as a helper", "false at first", "always true"],
)
def test_a_forgotten_invariant_is_a_gap_if_a_step_breaks_it(name, test, code, folder):
    method = f"    def {name}(self) -> bool: return {test}\nMODELS"
    found, said = run(folder, "check lock.py", "lock.py", [("\n\nMODELS", method)])
    assert (found, said.count(f"{name}() is never called")) == (code, 1), said
    assert ("is false after 1 step" in said) == (code == 15)


def test_a_loop_invariant_is_no_forgotten_invariant():
    found = find_models(str(FILES.parent / "as_python" / "loop_invariants.py"))
    assert [[*list_unmarked_properties(x.model.protocol)] for x in found[:1]] == [[]]


def test_a_proof_does_not_overlook_a_forgotten_invariant(folder):
    method = "    def empty(self) -> bool: return not any(self.inside[m] for m in Node)\nMODELS"
    code, said = run(folder, "prove lock.py", "lock.py", [("\n\nMODELS", method)])
    assert (code, "is false after 1 step" in said) == (15, True), said
    waiver = 'WAIVED = {"Lock.empty": "a test calls it"}'
    assert run(folder, "prove lock.py", "lock.py", more=waiver)[0] == 0


@pytest.mark.parametrize(("order", "code"), [((0, 1, 2), 0), ((0, 2, 1), 15)])
def test_a_log_whose_clock_contradicts_its_order_gets_no_pass(order, code, folder):
    steps = ("enter", "n1"), ("leave", "n1"), ("enter", "n2")
    lines = [json.dumps({"step": steps[i][0], "with": {"n": steps[i][1]}, "at": i}) for i in order]
    (folder / "log.ndjson").write_text("\n".join(['{"spec": "lock.py"}', *lines, ""]), "utf-8")
    found, said = run(folder, "conform log.ndjson")
    assert (found, "log.ndjson:4: `at` decreases" in said) == (code, code == 15), said


@pytest.mark.parametrize(("state", "code"), [("{}", 15), ('{"inside": {"n1": false}}', 0)])
def test_a_log_that_says_nothing_gets_no_pass(state, code, folder):
    (folder / "log.ndjson").write_text(f'{{"spec": "lock.py"}}\n{{"state": {state}}}\n', "utf-8")
    found, said = run(folder, "conform log.ndjson")
    assert (found, "the log has no step and no state" in said) == (code, code == 15), said


COUNTER = """
from ballotproof import *
class Counter(Protocol):
    n: int
    {constant}
    def init(self) -> None: self.n = 0
    @action
    def step(self) -> None: self.n = (self.n + 1) % (4 if self.is_fast else 2)
    @invariant
    def small(self) -> bool: return self.n < 2
    @invariant
    def not_three(self) -> bool: return self.n != 3
    @invariant
    def natural(self) -> bool: return self.n >= 0
"""
FLAGGED_COUNTER = COUNTER.format(constant="is_fast = Const[bool]()")
FAST_COUNTER = COUNTER.format(constant="is_fast = True")


@pytest.mark.parametrize(("other", "code"), [("'is_fast': True", 15), ("'is_fast': False", 0)])
def test_an_invariant_is_owed_in_each_setting(other, code, folder):
    models = (
        "MODELS = [Model(name='all', protocol=Counter, constants={'is_fast': False}),"
        f"Model(name='few', protocol=Counter, constants={{{other}}}, properties=['natural'])]"
    )
    (folder / "count.py").write_text(FLAGGED_COUNTER + models, "utf-8")
    found, said = run(folder, "check count.py")
    is_reported = "no model with the setting of `few` selects small" in said
    assert (found, is_reported) == (code, code == 15), said


LIMITED = """
from ballotproof import *
class P(Sort): ...
@record
class Tick: ...
class Counter(Protocol):
    n: int
    up: Volatile[Map[P, bool]]
    net: Network[Tick]
    {name} = Const[int]()
    def init(self) -> None: self.n = 0; self.up = fill(P, True); self.net = Network()
    @action
    def send(self) -> None: require(self.n == 0); self.n = 1; self.net.send(Tick())
    @action
    def step(self, m: Tick) -> None: require({guard}); self.net.receive(m); self.n += 1
    @constraint
    def short(self) -> bool: return self.n < {bound}
    @invariant
    def natural(self) -> bool: return self.n >= 0
    @invariant
    def small(self) -> bool: return self.n < 9
SAME = dict(protocol=Counter, sizes={{P: 1}})
MODELS = [
    Model(name="all", **SAME, constants=dict({name}=3), {first}),
    Model(name="few", **SAME, constants=dict({name}={value}), properties=["natural"], {second}),
]
"""
BAG = "network=BagNetwork(1)"
SETTINGS = {
    "higher limit": ({"value": 4}, 15),
    "limit in a premise": ({"guard": "implies(1 < self.most, self.n < 3)", "value": 2}, 15),
    "more restarts": ({"first": "restarts=1", "second": "restarts=2"}, 15),
    "lower limit": ({"value": 2}, 0),
    "no limit": ({"value": 2, "guard": "self.n != self.most"}, 15),
    "named as a bound": ({"value": 4, "name": "max_n", "guard": "self.n < self.max_n"}, 0),
    "in a constraint": ({"value": 4, "guard": "self.n > 0", "bound": "self.most"}, 0),
    "set": ({"first": BAG}, 15),
    "bag": ({"second": BAG}, 0),
    "lossy": ({"first": BAG, "second": "network=BagNetwork(1, loses=True)"}, 15),
    "restarts": ({"second": "restarts=1"}, 15),
    "no restarts": ({"first": "restarts=1"}, 0),
}


@pytest.mark.parametrize(("changes", "code"), SETTINGS.values(), ids=SETTINGS)
def test_a_setting_has_the_parameters_and_faults_but_no_bounds(changes, code, folder):
    usual = {"name": "most", "guard": "self.n < self.most", "bound": 5, "value": 3}
    text = LIMITED.format(**{**usual, "first": "", "second": "", **changes})
    (folder / "count.py").write_text(text, "utf-8")
    found, said = run(folder, "check count.py")
    is_reported = "no model with the setting of `few` selects small" in said
    assert (found, is_reported) == (code, code == 15), said


@pytest.mark.parametrize(("selected", "code"), [(["small"], 15), (None, 0)])
def test_a_known_bug_owes_a_property_that_no_model_selects(selected, code, folder):
    model = f"Model(name='m', protocol=Counter, properties={selected}, expect=Violated('small'))"
    (folder / "count.py").write_text(f"{FAST_COUNTER}MODELS = [{model}]", "utf-8")
    found, said = run(folder, "check count.py")
    assert (found, "no model of Counter selects natural" in said) == (code, code == 15), said


@pytest.mark.parametrize("command", ["check", "ci"])
@pytest.mark.parametrize(
    ("own", "other", "code", "expected"),
    [
        ("properties=['natural']", "slow=True", 15, "no model of Counter selects small"),
        (None, "expect=Violated('small')", 12, "as-given"),
    ],
    ids=["slow", "control"],
)
def test_an_importer_hides_no_failure(command, own, other, code, expected, tmp_path):
    models = "MODELS = [Model(name='m', protocol=Counter, {})]".format
    (tmp_path / "count.py").write_text(FAST_COUNTER + (models(own) if own else ""), "utf-8")
    imports = "from ballotproof import Model, Violated\nfrom count import Counter\n"
    (tmp_path / "other.py").write_text(imports + models(other), "utf-8")
    found, said = run(tmp_path, f"{command} .")
    assert (found, expected in said) == (code, True), said


def test_a_sibling_does_not_excuse_a_missing_handler(tmp_path):
    (tmp_path / "ping.py").write_text(
        "from ballotproof import *\n"
        "class Id(Sort): ...\n"
        "@record\nclass Ping: ...\n"
        "class Pinger(Node[Id, Ping]):\n"
        "    is_reached: Durable[bool] = False\n"
        "    def on_start(self) -> None: self.broadcast(Ping())\n"
        "    def handle_message(self, sender: Id, message: Ping) -> None: self.is_reached = True\n"
        "class Pingers(Cluster[Pinger]):\n"
        "    @invariant\n"
        "    def alone(self) -> bool: return not any(self.nodes[i].is_reached for i in Id)\n"
        "MODELS = [Model(name='two', protocol=Pingers, sizes={Id: 2})]\n",
        "utf-8",
    )
    (tmp_path / "other.py").write_text("import ping\nping.Pinger.handle_message\n", "utf-8")
    code, said = run(tmp_path, "check ping.py --no-grow")
    assert (code, "handle_message() is never called" in said) == (15, True), said


def test_an_ignored_key_of_a_log_is_a_note(folder):
    line = '{"step": "enter", "with": {"n": "n1"}, "time": 1, "host": "a"}'
    (folder / "log.ndjson").write_text(f'{{"spec": "lock.py"}}\n{line}\n', "utf-8")
    note = "these keys are ignored: host, time"
    code, said = run(folder, "conform log.ndjson")
    assert (code, said.count(f"note: {note}")) == (0, 1), said
    assert json.loads(run(folder, "conform log.ndjson --json")[1])["warnings"] == [note]


LOOSE = {
    "function": "@invariant\ndef small(state) -> bool: return state.n < 1\n",
    "class": "class small:\n    @invariant\n    def small(self) -> bool: return self.n < 1\n",
    "abstract_class": (
        "import abc\nclass small:\n    @invariant\n    def small(self) -> bool: return self.n < 1\n"
        "class Base(small, Protocol, abc.ABC): ...\n"
    ),
    "model": "small = Model(name='other', protocol=Flip)\n",
}


@pytest.mark.parametrize("kind", LOOSE)
def test_a_sibling_does_not_excuse_what_no_model_has(tmp_path, kind):
    (tmp_path / f"flip_{kind}.py").write_text(
        "from ballotproof import *\n"
        "class Flip(Protocol):\n"
        "    n: int\n"
        "    def init(self) -> None: self.n = 0\n"
        "    @action\n"
        "    def flip(self) -> None: self.n = 1 - self.n\n"
        "    @invariant\n"
        "    def bounded(self) -> bool: return self.n < 2\n"
        f"MODELS = [Model(name='one', protocol=Flip)]\n{LOOSE[kind]}",
        "utf-8",
    )
    use = "class Other(f.small, f.Flip): small = None" if "class" in kind else "f.small"
    (tmp_path / "other.py").write_text(f"import flip_{kind} as f\n{use}\n", "utf-8")
    code, said = run(tmp_path, "check .")
    assert (code, 'WAIVED = {"Flip.small"' in said) == (15, True), said


@pytest.mark.parametrize(
    ("limit", "guard", "other"),
    [("max_n", "self.n < 3", ""), ("most", "self.n < self.most", ", expect=Violated('small')")],
    ids=["only the property reads it", "a failure with a higher limit"],
)
def test_a_higher_constant_hides_no_failure(tmp_path, limit, guard, other):
    bound = "2" if other else f"self.{limit} + 1"
    (tmp_path / f"up_{limit}.py").write_text(
        "from ballotproof import *\n"
        "class Up(Protocol):\n"
        f"    n: int\n    {limit} = Const[int]()\n"
        "    def init(self) -> None: self.n = 0\n"
        f"    @action\n    def up(self) -> None: require({guard}); self.n += 1\n"
        f"    @invariant\n    def small(self) -> bool: return self.n < {bound}\n"
        "    @invariant\n    def natural(self) -> bool: return self.n >= 0\n"
        f"MODELS = [Model(name='all', protocol=Up, constants=dict({limit}=3){other}),\n"
        f"    Model(name='few', protocol=Up, constants=dict({limit}=2), properties=['natural'])]\n",
        "utf-8",
    )
    code, said = run(tmp_path, f"check up_{limit}.py")
    assert (code, "setting of `few` selects small" in said) == (15, True), said
