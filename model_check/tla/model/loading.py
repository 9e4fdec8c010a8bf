"""Load a TLA+ module with its configuration: constants, initial states, steps and properties."""

from __future__ import annotations

from collections.abc import Sequence
from copy import copy
from dataclasses import field, replace
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from ...explore.search import SimulationSettings
from .. import syntax as s
from ..errors import TlaError, unsupported_construct_error
from ..evaluate.community.io_modules import FILES_READ
from ..evaluate.expressions import ExpressionCompiler
from ..evaluate.lazy_functions import LazyFunctionChecker
from ..evaluate.levels import (
    ENABLES,
    NEXT,
    NOW,
    TEMPORAL,
    LevelAnalysis,
)
from ..evaluate.registers import reset_registers
from ..evaluate.tlc_order import TlcOrder
from ..evaluate.values import ModelValue
from ..syntax.comments import ALGORITHM, lacks_translation
from ..tlc_compat.dynamic_scope import DynamicScopeChecker
from ..tlc_compat.tlc_intern_order import words_in_entries, words_in_tlc_order
from .config import (
    Configuration,
    ConstantAssignment,
    extract_embedded_configuration,
    keep_alignment,
    read_configuration,
)
from .constant_binding import ConstantBinder, arity, canonical_operator_name
from .module_lookup import read_file
from .modules import RootModule
from .names import (
    DefinedOperator,
    LocalBinding,
    Meaning,
    Scope,
    Substitution,
)

__all__ = ["Fairness", "Model", "NamedFormula", "bare_action_error", "load", "select_properties"]

Formula = tuple[s.Expr, Scope]


@dataclass(frozen=True, slots=True)
class NamedFormula:
    """A formula that the configuration names, such as an invariant or a constraint."""

    name: str
    formula: s.Expr
    scope: Scope
    at: Span


@dataclass(frozen=True, slots=True)
class Fairness:
    """``WF_subscript(action)`` or, if ``strong``, ``SF``."""

    strong: bool
    action: s.Expr
    subscript: s.Expr
    scope: Scope


@dataclass(slots=True)
class Model:
    """A module bound to its configuration. Without ``next`` it has only assumptions to check."""

    root: RootModule
    configuration: Configuration
    initial: list[Formula] = field(default_factory=list)
    next: Formula | None = None
    subscript: Formula | None = None
    fairness: list[Fairness] = field(default_factory=list)
    behaviours: list[Formula] = field(default_factory=list)
    invariants: list[NamedFormula] = field(default_factory=list)
    properties: list[NamedFormula] = field(default_factory=list)
    constraints: list[NamedFormula] = field(default_factory=list)
    action_constraints: list[NamedFormula] = field(default_factory=list)
    symmetry: list[NamedFormula] = field(default_factory=list)
    view: NamedFormula | None = None
    alias: NamedFormula | None = None
    postconditions: list[NamedFormula] = field(default_factory=list)
    possible: list[NamedFormula] = field(
        default_factory=list
    )  # each must be true of some state or step
    levels: LevelAnalysis | None = None  # the level analysis, with its cache
    unused: tuple[str, ...] = ()  # constants of that file which the module does not have


def load(
    path: Path,
    configuration: Path | None = None,
    constants: tuple[str, ...] = (),
    libraries: tuple[Path, ...] = (),
    *,
    deadlock: bool | None = None,
    walks: SimulationSettings | None = None,
) -> Model:
    """Read a module and its configuration, which defaults to the .cfg of the same name.

    A configured expression can read ``deadlock`` and ``walks`` through ``TLCGet("config")``.
    """
    ModelValue.restart_numbering()
    FILES_READ.clear()
    config = load_configuration(path, configuration)
    config.constants = [replace(x, name=canonical_operator_name(x.name)) for x in config.constants]
    config.constants = apply_overrides(config.constants, constants)
    advice = f"translate it first: java -cp tla2tools.jar pcal.trans {path.name}"
    try:
        root = RootModule(path, {given.name for given in config.constants}, libraries)
    except TlaError as error:
        if error.code == "TLA105" and lacks_translation(read_file(path)):  # a name is undefined
            error.advised(f"the PlusCal algorithm has no translation; {advice}")
        raise
    if not root.variables and ALGORITHM.search(read_file(path)):
        raise TlaError("the PlusCal algorithm has no translation", advice, root.module.at, "TLA112")
    TlcOrder.current = root.order = TlcOrder(words_in_tlc_order(root, config.constants))
    reset_registers(deadlock=config.deadlock if deadlock is None else deadlock, walks=walks)
    unused = ConstantBinder(root).bind(config.constants)
    return replace(ModelBuilder(root, config).build_model(), unused=unused)


def apply_overrides(
    entries: list[ConstantAssignment], overrides: Sequence[str]
) -> list[ConstantAssignment]:
    """Apply overrides such as ``N = 3``. They come last, as checkpoints record them, unless that
    orders names otherwise than editing the .cfg would, since CHOOSE follows that order."""
    edited = appended = entries
    for text in overrides:
        name, _, value = map(str.strip, text.partition("="))
        value = keep_alignment(text.rstrip().removesuffix(value), value)
        new = ConstantAssignment(name, value, False, s.NOWHERE)
        appended = [*(x for x in appended if x.name != name or x.module), new]
        edited = [*dict.fromkeys(x if x.name != name or x.module else new for x in (*edited, new))]
    wanted, found = ([*dict.fromkeys(words_in_entries(each))] for each in (edited, appended))
    return appended if found == wanted else edited


def load_configuration(module: Path, given: Path | None) -> Configuration:
    """Read a .cfg, or the CONFIG section of a .tla file. Without either, nothing is configured."""
    beside = module.with_suffix(".cfg")
    file = given or (beside if beside.is_file() or not module.is_file() else module)
    if given is None and not file.is_file():
        return Configuration()
    text: str | None = read_file(file)
    if file.suffix.lower() == ".tla":
        text = extract_embedded_configuration(text or "", file.stem)
    if text is None and given is not None:
        advice = f"name a .cfg, or add a section from `---- CONFIG {file.stem} ----` to `====`"
        raise TlaError(f"{file.name} contains no configuration", advice, code="TLA110")
    return read_configuration(text or "", str(file))


def look_up_formula(model: Model, name: str) -> NamedFormula:
    """Look up a definition of the module by name. **Errors** TlaError if there is none."""
    builder = ModelBuilder(model.root, model.configuration)
    claim = builder.look_up(name)
    DynamicScopeChecker(builder.levels).check(claim.formula, claim.scope)
    LazyFunctionChecker(builder.levels).check(claim.formula, claim.scope)
    return claim


def select_properties(
    model: Model, names: Sequence[str], as_invariants: Sequence[str] = ()
) -> None:
    """Check only these definitions, whether the configuration names them or not.

    A state predicate under PROPERTY applies to initial states, unless it is in ``as_invariants``.
    **Errors** TlaError if the module does not define one.
    """
    known = {c.name: c for c in (*model.invariants, *model.properties)}
    wanted = [known.get(name) or look_up_formula(model, name) for name in names]
    properties = {c.name for c in model.properties} - {*as_invariants}
    model.properties = [
        c for c in wanted if c.name in properties or is_action_or_temporal(model, c)
    ]
    invariants = {c.name for c in model.invariants}  # a name may be in both sections
    model.invariants = [c for c in wanted if c.name in invariants or c not in model.properties]


def is_action_or_temporal(model: Model, claim: NamedFormula) -> bool:
    """Whether a formula is an action or a temporal formula, and not a state predicate."""
    return bool(
        ExpressionCompiler(model.root).levels.level_of(claim.formula, claim.scope)
        & (NEXT | TEMPORAL)
    )


# ------------------------------------------------------------------------------------ claims
class ModelBuilder:
    """Resolves the names in the configuration, and builds the model."""

    def __init__(self, root: RootModule, configuration: Configuration) -> None:
        self.root = root
        self.config = configuration
        self.model = Model(root, configuration)
        self.levels = self.model.levels = LevelAnalysis(root)

    def build_model(self) -> Model:
        config, model = self.config, self.model
        self.restore_bodies_of_constraints()
        if config.specification and (config.init or config.next):
            raise TlaError(
                "the configuration has both SPECIFICATION and INIT or NEXT",
                "keep either SPECIFICATION, or INIT and NEXT",
                config.places.get(config.specification),
                "TLA110",
            )
        if config.specification:
            claim = self.look_up(config.specification)
            self.split_into_init_next_fairness(claim.formula, claim.scope)
        if config.init:
            claim = self.look_up_state_predicate(config.init, "INIT")
            model.initial.append((claim.formula, claim.scope))
        if config.next:
            claim = self.look_up(config.next)
            model.next = claim.formula, claim.scope
        model.invariants = [self.look_up_state_predicate(n, "INVARIANT") for n in config.invariants]
        model.properties = [self.look_up(n) for n in config.properties]
        model.constraints = [
            self.look_up_state_predicate(n, "CONSTRAINT") for n in config.constraints
        ]
        model.action_constraints = [self.look_up(n) for n in config.action_constraints]
        model.symmetry = [self.look_up(n) for n in config.symmetry]
        for claim in model.symmetry:
            if self.levels.level_of(claim.formula, claim.scope) & (NOW | NEXT | TEMPORAL):
                what = f"the SYMMETRY {claim.name} uses a variable"
                advice = "write `Permutations(S)` for a constant set S of model values"
                raise TlaError(what, advice, config.places.get(claim.name), "TLA108")
        model.view = self.look_up(config.view) if config.view else None
        model.alias = self.look_up(config.alias) if config.alias else None
        model.possible = [self.look_up(n) for n in config.possible]
        model.postconditions = [self.look_up(n) for n in config.postconditions]
        for claim in model.postconditions:
            if self.levels.level_of(claim.formula, claim.scope) & (NOW | NEXT | TEMPORAL):
                what = f"the POSTCONDITION {claim.name} uses a variable"
                advice = "use only constants and TLCGet in it, or name it as an INVARIANT"
                raise TlaError(what, advice, config.places.get(claim.name), "TLA108")
        if len(self.root.library.read) > 1 or self.root.module.modules:
            self.check_dynamic_scope()
        self.check_lazy_functions()
        return model

    def restore_bodies_of_constraints(self) -> None:
        """TLC marks the body of a constraint C, which undoes ``C <- [M]D`` for every use of C."""
        root, replacements = self.root, self.root.replacements
        for name in (*self.config.constraints, *self.config.action_constraints):
            own = root.scope.find(name)
            if isinstance(own, DefinedOperator) and root.facts.levels.get(own.definition.at):
                origin = replacements.origins.get(id(own))
                if origin and origin.node not in replacements.nodes:
                    replacements.bodies.pop(origin.bodies[0], None)

    def check_lazy_functions(self) -> None:
        model, checker = self.model, LazyFunctionChecker(self.levels)
        claims = [*model.invariants, *model.properties, *model.possible, model.view]
        claims += [*model.constraints, *model.action_constraints]
        formulas = [*model.initial, model.next, *((c.formula, c.scope) for c in claims if c)]
        if model.properties:
            formulas += model.behaviours
            formulas += [(e, f.scope) for f in model.fairness for e in (f.action, f.subscript)]
        for formula in filter(None, formulas):
            checker.check(*formula)

    def check_dynamic_scope(self) -> None:
        """**Errors** TlaError if TLC gives a name in any formula another meaning."""
        model, checker = self.model, DynamicScopeChecker(self.levels)
        for claim in (*model.invariants, *model.constraints):
            checker.check_invariant(claim.formula, claim.scope)
        for formula in filter(None, [*model.initial[:1], model.next]):
            checker.check(*formula, assigns=True)
        formulas = model.initial[1:] + [(e, scope) for _, e, scope in self.root.assumptions]
        if model.properties:
            formulas += model.behaviours
            formulas += [(e, f.scope) for f in model.fairness for e in (f.action, f.subscript)]
        claims = [*model.properties, *model.postconditions, *model.possible]
        claims += [*model.action_constraints, *model.symmetry]
        formulas += [(c.formula, c.scope) for c in (*claims, model.view) if c]
        for formula in formulas:
            checker.check(*formula)

    def look_up_state_predicate(self, name: str, keyword: str) -> NamedFormula:
        """Look up a definition that must be a state predicate."""
        claim = self.look_up(name)
        level = self.levels.level_of(claim.formula, claim.scope)
        # TLC checks only the level of an invariant. The primes may all end up under ENABLED.
        if level & TEMPORAL or (level & NEXT and (keyword == "INVARIANT" or not level & ENABLES)):
            kind = "a temporal formula" if level & TEMPORAL else "an action"
            advice = "name a formula without primes and temporal operators"
            if keyword == "INVARIANT":
                advice = f"write `PROPERTY {name}`"
                advice += "" if level & TEMPORAL else ", with the action in the form `[][A]_vars`"
            elif keyword == "CONSTRAINT" and not level & TEMPORAL:
                advice = f"write `ACTION_CONSTRAINT {name}`"
            what = f"{keyword} needs a state predicate, and {name} is {kind}"
            raise TlaError(what, advice, self.config.places.get(name), "TLA108")
        return claim

    def look_up(self, name: str) -> NamedFormula:
        at = self.config.places.get(name, s.NOWHERE)
        *path, last = name.split("!")
        e = s.Apply(last, (), tuple((p, ()) for p in path), at=at)
        scope, replacements = self.root.scope, self.root.replacements
        if not path and (own := scope.find(last)) and (origin := replacements.origins.get(id(own))):
            if origin.node not in replacements.nodes:  # TLC ignores `name <- [Module]other` here
                scope = scope.child_scope({last: copy(own)})
        if isinstance(scope.find(name), DefinedOperator) and name not in replacements.names:
            self.root.library.refuse_name_of_java_operator(name, at)
        meaning, _ = self.levels.resolve_name(e, scope)
        if meaning is None:
            names = [n for n in self.root.scope.visible_names() if n.isidentifier()]
            close = [n for n in names if n.lower() == name.lower()] or get_close_matches(
                name, names
            )
            raise TlaError(
                f"{self.root.module.name} does not define {name}",
                f"did you mean {close[0]}?" if close else f"define {name} in the module",
                at,
                "TLA112",
            )
        if arity(meaning):
            what = f"the configuration names {name}, which takes arguments"
            advice = f"apply {name} in a definition without parameters, and name that"
            raise TlaError(what, advice, at, "TLA106")
        place = meaning.definition.at if isinstance(meaning, DefinedOperator) else at
        return NamedFormula(name, e, scope, place)

    def split_into_init_next_fairness(self, e: s.Expr, scope: Scope) -> None:
        """Split ``Init /\\ [][Next]_vars /\\ fairness`` into its conjuncts, and record them."""
        model = self.model
        level = self.levels.level_of(e, scope)
        if not level & (NEXT | TEMPORAL):
            model.initial.append((e, scope))
            return
        if not level & TEMPORAL:
            raise bare_action_error("SPECIFICATION", e)
        match e:
            case s.Apply("[]", (inner,)) if not (
                isinstance(inner, s.SubscriptedAction)
                or self.levels.level_of(inner, scope) & (NEXT | TEMPORAL)
            ):
                raise TlaError(
                    "a SPECIFICATION cannot restrict its states with `[]P`",
                    "name P as a CONSTRAINT, or add it to the initial predicate and the actions",
                    e.at,
                    "TLA108",
                )
            case s.Apply("/\\", args):
                for part in args:
                    self.split_into_init_next_fairness(part, scope)
                return
            case s.Apply("[]", (s.SubscriptedAction(action, subscript, False),)):
                if model.next is not None:
                    raise unsupported_construct_error(
                        "a specification with two `[][Next]_vars`",
                        "write one next-state action as the conjunction of both",
                        e.at,
                    )
                model.next, model.subscript = (action, scope), (subscript, scope)
                return
            case s.Fairness(strong, subscript, action):
                model.fairness.append(Fairness(strong, action, subscript, scope))
                return
            case s.Apply() if not e.args or e.path or scope.find(e.name):
                meaning, _ = self.levels.resolve_name(e, scope)
                unfolded = unfold_application(meaning, e, scope)
                if unfolded is not None:
                    self.split_into_init_next_fairness(*unfolded)
                    return
            case s.Let(definitions, body):
                inside = self.levels.let_scope(definitions, scope)
                self.split_into_init_next_fairness(body, inside)
                return
            case s.Subexpression():
                self.split_into_init_next_fairness(*self.levels.resolve_subexpression(e, scope))
                return
            case _:
                pass
        self.refuse_quantified_box_action(e, scope, set())
        model.behaviours.append((e, scope))

    def refuse_quantified_box_action(self, e: s.Expr, scope: Scope, seen: set[int]) -> None:
        """The search would ignore a conjunct ``\\A i \\in S : [][A]_v`` of the specification."""
        if not self.levels.level_of(e, scope) & TEMPORAL:
            return
        inner: list[Formula] = []
        match e:
            case s.Apply("[]", (s.SubscriptedAction(_, _, False),)):
                raise TlaError(
                    "a SPECIFICATION cannot restrict its steps with `[][A]_v` under a quantifier",
                    "add `\\A i \\in S : [A]_v` to the next-state action, "
                    "or name it as an ACTION_CONSTRAINT",
                    e.at,
                    "TLA108",
                )
            case s.Quantified("\\EE" | "\\AA" as kind):
                advice = "name the formula under the quantifier, with its variables declared"
                raise unsupported_construct_error(f"`{kind}` in a SPECIFICATION", advice, e.at)
            case s.Apply("/\\", args):
                inner = [(part, scope) for part in args]
            case s.Quantified("\\A", bounds, body):
                names = {name: LocalBinding(name) for bound in bounds for name in bound.names}
                inner = [(body, scope.child_scope(names))]
            case s.Let(definitions, body):
                inner = [(body, self.levels.let_scope(definitions, scope))]
            case s.Subexpression():
                inner = [self.levels.resolve_subexpression(e, scope)]
            case s.Apply():
                if unfolded := unfold_application(self.levels.resolve_name(e, scope)[0], e, scope):
                    inner = [unfolded]
            case _:
                pass
        for part, inside in inner:
            if id(part) not in seen:  # a definition may be recursive
                self.refuse_quantified_box_action(part, inside, seen | {id(part)})


def bare_action_error(keyword: str, e: s.Expr) -> TlaError:
    """Return the error for an action in the place of a temporal formula."""
    return TlaError(
        f"this part of a {keyword} is an action, and no temporal formula",
        "write it in the form `[][A]_vars`",
        e.at,
        "TLA108",
    )


def unfold_application(meaning: Any, e: s.Apply, scope: Scope) -> Formula | None:
    """Return the body of the applied definition, in a scope that binds its arguments."""
    if isinstance(meaning, Substitution) and not e.args:
        return meaning.expression, meaning.scope
    if isinstance(meaning, Substitution):  # an operator that was passed as an argument
        values = [Substitution(a, scope) for a in e.args]
        match meaning.expression:
            case s.Lambda(parameters, body):
                return body, meaning.scope.child_scope(dict(zip(parameters, values, strict=True)))
            case s.Apply() as operator:
                numbered = {f"{i}": value for i, value in enumerate(values)}
                applied = replace(operator, args=tuple(s.Apply(n, at=e.at) for n in numbered))
                return applied, meaning.scope.child_scope(numbered)
            case _:
                return None
    if not isinstance(meaning, DefinedOperator) or isinstance(meaning.definition.body, s.Instance):
        return None
    definition = meaning.definition
    names = [p.name for p in definition.parameters]
    if not names:
        return definition.body, meaning.scope  # type: ignore[return-value]  # no Instance: see above
    if not e.args:  # it is the argument of another operator
        return None
    given: dict[str, Meaning] = {
        n: Substitution(a, scope) for n, a in zip(names, e.args, strict=True)
    }
    return definition.body, meaning.scope.child_scope(given)  # type: ignore[return-value]  # likewise
