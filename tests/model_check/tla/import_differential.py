"""Compare the import's raw translation with the TLA+ evaluator on random modules.

    python -m tests.model_check.tla.import_differential {modules,expressions} FIRST_SEED COUNT

The import's own comparison is left out, because it would hide a wrong rule. Initial states,
successors and properties are compared on reachable and on arbitrary states, and with other values
of the general constants. Where the evaluator has a value, the import must have the same or raise an
error. Where the evaluator fails, the import must fail or have declared a condition.
"""

import argparse
import gc
import random
import re
import sys
import tempfile
import traceback
from collections import Counter, defaultdict
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from itertools import islice, product
from pathlib import Path

from ballotproof.model_check.backends.codec import Codec
from ballotproof.model_check.convert.from_tla.admissible_configurations import (
    format_changed_constants,
    with_constants_rebound,
)
from ballotproof.model_check.convert.from_tla.comparison import (
    TranslationRejected,
    load_models_from_generated_text,
)
from ballotproof.model_check.convert.from_tla.configurations import ConfigurationGenerator
from ballotproof.model_check.convert.from_tla.correspondence import (
    Correspondence,
    ImportedInstance,
    UnmappableValueError,
)
from ballotproof.model_check.convert.from_tla.module import MOST_ATTEMPTS, _ModuleTranslator
from ballotproof.model_check.convert.from_tla.types import (
    RetryTranslation,
    short_error_message,
)
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.induction.validation.random_states import RandomStateGenerator
from ballotproof.model_check.tla import syntax as s
from ballotproof.model_check.tla.errors import TlaError
from ballotproof.model_check.tla.evaluate.evaluator import Evaluator
from ballotproof.model_check.tla.evaluate.values import show
from ballotproof.model_check.tla.evaluate.work_budget import (
    BudgetExceeded,
    limit_work,
)
from ballotproof.model_check.tla.large_stack import run_on_large_stack
from ballotproof.model_check.tla.model.loading import load
from ballotproof.model_check.tla.system import TlaState, TlaSystem, as_tla_state
from ballotproof.model_check.validation.reference import PythonReference
from ballotproof.spec.lang.errors import SpecError

from ..native.tla.test_native import put
from .import_expressions import (
    Result,
    compare_values,
    declares_lost_errors,
    is_error_of_evaluator_only,
    lessons_for,
)
from .typed_modules import VALUES, ModuleDrawer, Node, render_module

STATES, MOST_STATES, MOST_CALLS = 24, 300, 1_500
"""In one configuration: the compared states, the size of a compared set, and the calls."""
EXPRESSIONS = 50
FAULTS = ("wrong value", "lost error", "crash")


class DisagreementError(Exception):
    """The arguments are those of a :class:`Result`."""


class LosslessInstance(ImportedInstance):
    """An arbitrary state may have a set such as {1, TRUE}, which the evaluator cannot hold."""

    def _to_tla_collection(self, x, form):
        made = super()._to_tla_collection(x, form)
        if form.kind == "set" and len(made) < len(x):
            raise UnmappableValueError("two elements of a set stand for equal values")
        return made


def translate(machine: Evaluator, seed: int) -> tuple[str, Correspondence]:
    lessons = lessons_for(seed)
    for _ in range(MOST_ATTEMPTS):
        writer = _ModuleTranslator(machine, lessons, for_proof=False)
        with suppress(RetryTranslation), machine.translating_errors():
            writer.translate_to_fixpoint()
            text = writer.module_text()
            return text, writer.make_correspondence()
    raise TlaError("the types could not be inferred", "")


def initial_states(module: TlaSystem) -> set[TlaState]:
    found = set()

    def add(state) -> None:
        found.add(as_tla_state(state))
        if len(found) > MOST_STATES:
            raise BudgetExceeded

    module.for_each_initial(add)
    return found


def make_system(machine: Evaluator) -> TlaSystem:
    with machine.translating_errors():
        return TlaSystem(machine, symmetry=False, view=False, reports_all=True)


class Comparison:
    """Compares in one configuration. ``values`` counts the results that both sides have."""

    def __init__(self, of, instance, python, module, place: str) -> None:
        self.of, self.instance, self.python, self.module = of, instance, python, module
        self.place, self.values, self.like = place, 0, ()
        self.skipped = Counter[str]()

    def to_tla(self, state) -> TlaState:
        fields = self.python.decode_state_for_display(state)
        return TlaState(self.instance.to_tla_state(fields, self.like))

    def require_same(self, what: str, theirs: Callable, ours: Callable, *states: TlaState) -> bool:
        """Return whether both have a value. **Errors** DisagreementError."""

        def disagreement(kind: str, text: str) -> DisagreementError:
            where = " to ".join(show(x.values) for x in states)
            return DisagreementError(kind, f"{what} {where} {self.place}: {text}")

        try:
            expected = theirs()
        except TlaError as error:
            if declares_lost_errors(self.of.t):
                self.skipped["declared errors"] += 1
                return False
            # TLC tells a function on an empty constant from <<>>, and lets it take any key.
            is_empty_map = "= {}" in self.place and error.message.startswith(
                "<<>> cannot be changed"
            )
            if is_empty_map or is_error_of_evaluator_only(error):
                self.skipped["errors that TLC lacks"] += 1
                return False
            raise disagreement("lost error", error.message) from None
        try:
            found = ours()
        except UnmappableValueError as error:
            raise disagreement("wrong value", str(error)) from None
        if found != expected:
            if isinstance(found, set):
                only = (found - expected, expected - found)
                found, expected = (sorted(show(x.values) for x in xs)[:2] for xs in only)
            raise disagreement("wrong value", f"{found} instead of {expected}")
        self.values += 1
        return True

    def compare_property(self, claim: str, broken: Callable, *states) -> None:
        marked = [name for name, x in self.of.marked.items() if x.claim == claim]
        ours = [self.python.holds(name, *states) for name in marked]
        # The conjuncts of a property may be methods of their own.
        first = next((x for x in ours if x is not True), True)
        if claim in self.of.omitted or isinstance(first, SpecError):
            self.skipped["properties that fail or are omitted"] += 1
        else:
            mapped = [*map(self.to_tla, states)]
            self.require_same(claim, lambda: claim not in broken(*mapped), lambda: first, *mapped)

    def compare_state(self, state) -> list:
        """Return the successors."""
        python, module, source = self.python, self.module, self.to_tla(state)
        self.compare_property("Inv", module.broken_invariants, state)
        steps = [python.action_steps(x, state) for x in python.spec.actions]
        targets = list(dict.fromkeys(y for x in steps for y in x.targets.values()))
        if targets[MOST_STATES:] or any(x.tried is not None for x in steps):
            self.skipped["steps that fail or are too many"] += 1
            return []
        if not self.require_same(
            "Next",
            lambda: {as_tla_state(x) for _, _, x in module.successor_tuples(source)},
            lambda: set(map(self.to_tla, targets)),
            source,
        ):
            return []
        for target in targets[:2]:
            self.compare_property("Steps", module.broken_step_invariants, state, target)
        return targets

    def run(self, chance: random.Random) -> None:
        def expected() -> set[TlaState]:
            if not (found := initial_states(self.module)):
                raise BudgetExceeded  # nothing shows the domains of the maps
            self.like = next(iter(found)).values
            # The import may lack the states of a dependent choice, and its own comparison says so.
            if self.of.t.narrowing.has_dependent_choice:
                return found & set(map(self.to_tla, known))
            return found

        known, is_complete = self.python.initial_states(MOST_STATES)
        if not is_complete or (self.of.t.narrowing.has_dependent_choice and not known):
            return
        if not self.require_same("Init", expected, lambda: set(map(self.to_tla, known))):
            return
        mutator, seen = RandomStateGenerator(self.python.codec, chance), set()
        for turn in range(STATES):
            state = mutator.mutate_state(chance.choice(known), 4 * (turn % 2))
            state = (turn % 3, *state[1:])  # pc
            if state not in seen and self.python.calls < MOST_CALLS:
                seen.add(state)
                with suppress(UnmappableValueError, SpecError):
                    known += self.compare_state(state)[:3]
                    target = mutator.mutate_state(chance.choice([state, *known[-1:]]), 2)
                    if target != state:
                        self.compare_property(
                            "Steps", self.module.broken_step_invariants, state, target
                        )


def compare_import(
    text: str, of: Correspondence, module: TlaSystem, chance: random.Random
) -> Result:
    """Compare for the configured constants and for others."""
    others = ConfigurationGenerator(
        of.configured, of.general, of.t.types.sorts.values(), [], chance
    )
    small = (
        x
        for x in others.vary_several_constants_randomly()
        if len(x["Proc"]) < 5 and x.get("N", 0) < 4 and x != of.configured
    )
    values, skipped = 0, Counter[str]()
    with load_models_from_generated_text(text) as (template, *_):
        spec = read(template.protocol, template)
        for constants in (dict(of.configured), *islice(small, 1)):
            with with_constants_rebound(of, constants) as machine, suppress(SpecError, TlaError):
                instance = LosslessInstance(of, template, machine)
                if instance.satisfies_set_conditions:
                    model = instance.build_python_model()
                    python = PythonReference(model, Codec(spec, model))
                    place = str(format_changed_constants(of, constants))
                    module = module if constants == of.configured else make_system(machine)
                    comparison = Comparison(of, instance, python, module, place)
                    with suppress(BudgetExceeded):
                        comparison.run(chance)
                    values += comparison.values
                    skipped += comparison.skipped
    return Result("agrees" if values else "not compared", "", values, skipped)


def result_of(compare: Callable[..., Result], *arguments) -> Result:
    try:
        with limit_work(5):
            return compare(*arguments)
    except TlaError as error:
        return Result("refused", short_error_message(error))
    except TranslationRejected as error:
        return Result("refused", error.reason)
    except BudgetExceeded:
        return Result("too large")
    except DisagreementError as error:
        return Result(*error.args)
    except Exception:
        return Result("crash", traceback.format_exc(-3))


def compare_module(folder: Path, seed: int, module: Node) -> Result:
    try:
        model = load(put(folder, *render_module(module)))
        if not initial_states(system := make_system(Evaluator(model))):
            return Result("invalid", "no initial state")
    except TlaError as error:
        return Result("invalid", error.message)
    text, of = translate(Evaluator(model), seed)
    return compare_import(text, of, system, random.Random(seed))


def compare_expressions(folder: Path, seed: int, values: Node, *parts: Node) -> list[Result]:
    lines = [x for i, part in enumerate(parts) for x in (f"\nE{i} == ", part)]
    try:
        model = load(put(folder, *render_module(Node("", (values, *lines)))))
    except TlaError as error:
        return [Result("invalid", error.message)] * len(parts)
    machine, known, results = Evaluator(model), defaultdict(dict), []
    for name, i in product(machine.names[1:], range(VALUES)):
        with suppress(TlaError):
            e = s.SetLiteral((s.Apply(f"Of_{name}{i}"),))
            known[name] |= {show(x): x for x in machine.evaluate_constant(e, model.root.scope)}
    for i, part in enumerate(parts):
        text = part.render(definitions := []) + str(definitions)
        used = {x: [*known[x].values()] or [0] for x in re.findall(r"\b(?:x[ipsb]?|y|z)\b", text)}
        results.append(result_of(compare_values, machine, f"E{i}", used, seed))
    return results


def shrink(compare: Callable[[Node], Result], node: Node, result: Result) -> tuple[Node, Result]:
    """Simplify a module or an expression for as long as it has the same kind of fault."""
    tried, position = set(), 0
    while True:
        size, candidates = len(render_module(node)[0]), list(enumerate(node.simplifications()))
        for i, candidate in candidates[position:] + candidates[:position]:
            if (text := render_module(candidate)[0]) not in tried and len(text) < size:
                tried.add(text)
                if (other := compare(candidate)).kind == result.kind:
                    node, result, position = candidate, other, i
                    break
        else:
            return node, result


def compare_seed(folder: Path, mode: str, seed: int) -> tuple[Callable, list[Node], list[Result]]:
    """Return a function that compares one case, the cases of this seed, and their results."""
    drawer = ModuleDrawer(seed)
    if mode == "modules":
        compare, module = partial(result_of, compare_module, folder, seed), drawer.module()
        return compare, [module], [compare(module)]
    compare = partial(compare_expressions, folder, seed, drawer.values())
    cases = [drawer.any_expression() for _ in range(EXPRESSIONS)]
    return lambda x: compare(x)[0], cases, compare(*cases)


def compare_seeds(folder: Path, mode: str, seeds: range, *, shrinking: bool = True) -> Counter[str]:
    """Print each fault. Count the cases of each kind, and the equal values. Call this on a large
    stack."""
    counts = Counter[str]()
    for seed in seeds:
        compare, cases, results = compare_seed(folder, mode, seed)
        for found in zip(cases, results, strict=True):
            counts.update({found[1].kind: 1, "values": found[1].values})
            counts.update(found[1].skipped)
            if found[1].kind in FAULTS:
                case, result = shrink(compare, *found) if shrinking else found
                print(f"seed {seed}: {result.kind}: {result.detail}")
                print(*render_module(case), sep="\n", flush=True)
        if seed % 50 == 49 or seed == seeds[-1]:
            print(f"up to seed {seed}: {dict(counts)}", flush=True)
    return counts


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("mode", choices=["modules", "expressions"])
    parser.add_argument("first", type=int)
    parser.add_argument("count", type=int)
    parser.add_argument("--no-shrink", action="store_true")
    given = parser.parse_args()
    gc.set_threshold(100_000)
    seeds = range(given.first, given.first + given.count)
    with tempfile.TemporaryDirectory() as folder:
        counts = run_on_large_stack(
            lambda: compare_seeds(Path(folder), given.mode, seeds, shrinking=not given.no_shrink)
        )
    return any(counts[kind] for kind in FAULTS)


if __name__ == "__main__":
    sys.exit(main())
