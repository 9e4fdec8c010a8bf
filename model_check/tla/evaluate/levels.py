"""Level analysis: whether an expression depends on nothing, a state, a step or a behaviour.

**Source** "Specifying Systems", section 17.2, which calls these levels constant, state, action and
temporal.
"""

from __future__ import annotations

from .. import operator_table as ops
from .. import syntax as s
from ..errors import TlaError
from ..model.modules import RootModule
from ..model.names import (
    BuiltInOperator,
    CachedExpression,
    Constant,
    DefinedOperator,
    FormalParameter,
    LocalBinding,
    Meaning,
    Scope,
    Substitution,
    Variable,
)
from ..syntax.traversal import bound_names, children, select_part, selectable_subexpressions

__all__ = [
    "DRAWN",
    "ENABLES",
    "LOCAL",
    "NEXT",
    "NOW",
    "PARAMETER",
    "PRIMED",
    "REGISTER",
    "SHIFTS",
    "TEMPORAL",
    "LevelAnalysis",
    "count_uses",
    "has_forward_reference",
    "is_lazy_in",
    "is_strict_in",
]  # fmt: skip

NOW, NEXT, TEMPORAL, PARAMETER, PRIMED, LOCAL, ENABLES, DRAWN = 1, 2, 4, 8, 16, 32, 64, 128
"""Bit flags for what an expression depends on: the current state, the next state, a behaviour, a
parameter, a primed parameter, a name of the enclosing Python code, ENABLED or action composition,
and randomness."""
SHIFTS = 256
"""The flag of an expression that may read a parameter in a state other than the current one or the
next: it composes actions, or primes a parameter under ENABLED."""
REGISTER = 512
"""The flag of an expression that uses a register in a model that writes one. As in TLC, it is
evaluated when its value is first needed, since an earlier moment could give another result."""

MANY_USES = 100


def primed_level(level: int) -> int:
    """Return the level that an expression has when it is primed."""
    moved = (NEXT if level & NOW else 0) | (PRIMED if level & PARAMETER else 0)
    return level & ~(NOW | PARAMETER) | moved


class LevelAnalysis:
    """Computes and memoises the levels of expressions in their scopes."""

    def __init__(self, root: RootModule) -> None:
        self.root = root
        self.known: dict[tuple[int, int], int] = {}
        self.kept: list[object] = []  # keeps objects alive, so that no id is reused
        self.defined: dict[int, int] = {}
        self.open: dict[
            int, DefinedOperator
        ] = {}  # the definitions being analysed, and those inside them
        self.unfinished: set[int] = set()  # those whose level is only a first estimate
        self.circular = False
        self.instances: dict[tuple[int, int, int], Scope] = {}
        self.parameters: dict[tuple[int, ...], Scope] = {}
        self.uses: dict[int, dict[str, int]] = {}

    def count_uses(self, e: s.Expr, name: str) -> int:
        """Like :func:`count_uses`, with one walk for all names of an expression."""
        if id(e) not in self.uses:
            self.uses[id(e)] = _count_free_names(e)
            self.kept.append(e)
        return self.uses[id(e)].get(name, 0)

    def level_of(self, e: s.Expr, scope: Scope) -> int:
        key = (id(e), id(scope))
        found = self.known.get(key)
        if found is None:
            found = self.known[key] = self._compute_level(e, scope)
            self.kept += (e, scope)
        return found

    def _compute_level(self, e: s.Expr, scope: Scope) -> int:
        match e:
            case s.Apply():
                return self._application_level(e, scope)
            case s.Number() | s.String():
                return 0
            case s.FieldAccess():
                return self.level_of(e.record, scope)
            case s.FunctionApplication():
                level = self.level_of(e.function, scope)
                for arg in e.args:
                    level |= self.level_of(arg, scope)
                return level
            case s.Subexpression():
                return self.level_of(*self.resolve_subexpression(e, scope))
            case s.SubscriptedAction(action, subscript):
                inner = self.level_of(action, scope) | self.level_of(subscript, scope)
                return inner | primed_level(self.level_of(subscript, scope))
            case s.Lambda(names, body):
                level = self.level_of(
                    body, self.scope_inside_operator(e, scope, dict.fromkeys(names, 0))
                )
                return self.level_of(body, self.scope_inside_binder(e, scope)) | level & (
                    PRIMED | SHIFTS
                )
            case s.Fairness():
                return TEMPORAL | NOW
            case s.Quantified("\\AA" | "\\EE"):
                return TEMPORAL
            case _:
                pass
        level = 0
        for child, inside in self.scoped_children(e, scope):
            level |= self.level_of(child, inside)
        return level

    def scoped_children(self, e: s.Expr, scope: Scope) -> list[tuple[s.Expr, Scope]]:
        """List the direct subexpressions with their scopes. A LET has only its body, since its
        definitions are evaluated where they are used."""
        if isinstance(e, s.Let):
            return [(e.body, self.let_scope(e.definitions, scope))]
        inside = self.scope_inside_binder(e, scope)
        return [(x, inside if is_inside else scope) for x, is_inside in children(e)]

    def scope_inside_binder(self, e: s.Expr, scope: Scope) -> Scope:
        """Return the scope inside a binder. Every call returns the same object."""
        names = bound_names(e)
        if not names:
            return scope
        key = (id(e), id(scope), 0)
        if key not in self.instances:
            self.instances[key] = scope.child_scope({n: FormalParameter(-1) for n in names})
        return self.instances[key]

    def let_scope(self, definitions: tuple[s.Definition, ...], scope: Scope) -> Scope:
        key = (id(definitions), id(scope), 1)
        if key not in self.instances:
            self.instances[key] = made = Scope({}, scope)
            made.names.update({d.name: DefinedOperator(d, made) for d in definitions})
            self.kept.append(definitions)
        return self.instances[key]

    def _application_level(self, e: s.Apply, scope: Scope) -> int:
        level = 0
        for arg in e.args:
            level |= self.level_of(arg, scope)
        meaning, _ = self.resolve_name(e, scope)
        if meaning is None:
            match e.name:
                case "'" | "UNCHANGED" if not e.args:  # it is the argument of another operator
                    return PRIMED
                case "'":
                    return primed_level(level)
                case "UNCHANGED":
                    return level | primed_level(level)
                case "ENABLED":
                    hidden = level & ~(NEXT | PRIMED | PARAMETER) | (
                        SHIFTS if level & PRIMED else 0
                    )
                    for name, home in scope.variable_owners.items():  # it evaluates substitutes
                        hidden |= self.level_of_resolved_name(home.names[name]) & LOCAL
                    return (
                        hidden | NOW | ENABLES | (PARAMETER if level & (PRIMED | PARAMETER) else 0)
                    )
                case "\\cdot":
                    return level | NEXT | ENABLES | SHIFTS
                case _:
                    pass
            return level | TEMPORAL if ops.facts_of(e.name).level == ops.TEMPORAL else level
        own = self.level_of_resolved_name(meaning)
        if isinstance(meaning, BuiltInOperator) and meaning.name == "TLCEvalDefinition":
            own |= NOW
        if not e.args:  # then any parameters are those of the enclosing definition
            return own
        if (
            isinstance(meaning, DefinedOperator)
            and own & ENABLES
            and not own & (NEXT | PRIMED | TEMPORAL)
        ):
            # An action that is only given to ENABLED does not make the result an action.
            pairs = zip(meaning.definition.parameters, e.args, strict=False)
            counted = [a for p, a in pairs if p.at not in self.root.facts.without_level]
            if not any(self.level_of(a, scope) & NEXT for a in counted):
                level &= ~NEXT
        is_given_prime = isinstance(
            meaning, DefinedOperator
        ) and self.has_operator_argument_that_primes(meaning, e.args, scope)
        if own & PRIMED or is_given_prime:
            level |= primed_level(level)
        if is_given_prime and own & (NOW | ENABLES) == NOW:  # it may be applied to a variable
            level |= NEXT
        # Unless the operator uses a parameter of an enclosing definition, PRIMED refers to its own
        # parameters.
        return (own if own & PARAMETER else own & ~PRIMED) | level

    def has_operator_argument_that_primes(
        self, defined: DefinedOperator, args: tuple[s.Expr, ...], scope: Scope
    ) -> bool:
        """Whether a definition is given an operator that primes its arguments."""
        pairs = zip(defined.definition.parameters, args, strict=False)
        return any(p.arity and self.level_of(arg, scope) & PRIMED for p, arg in pairs)

    def is_built_in_range_operator(self, e: s.Apply, scope: Scope) -> bool:
        """Whether this is ``a..b`` of Naturals. A module may define its own ``..`` instead."""
        return e.name == ".." and self.resolve_name(e, scope)[0] is None

    def level_of_resolved_name(self, meaning: Meaning) -> int:
        """Return the level of a name without its arguments. PRIMED means that it primes a
        parameter, and PARAMETER that it uses a parameter of an enclosing definition."""
        match meaning:
            case Variable():
                return NOW
            case Constant():
                return 0
            case BuiltInOperator(name) if ops.has(name, ops.RANDOM):
                return DRAWN
            case BuiltInOperator(name) if ops.has(name, ops.READS_REGISTER | ops.WRITES_REGISTER):
                is_written = not self.root.facts.used.isdisjoint(
                    ops.names_with(ops.WRITES_REGISTER)
                )
                return LOCAL | (REGISTER if is_written else 0)
            case BuiltInOperator():
                return LOCAL if ops.has(meaning.name, ops.IMPURE) else 0
            case Substitution(expression, scope):
                return self.level_of(expression, scope)
            case FormalParameter(arity):
                return 0 if arity < 0 else PARAMETER
            case LocalBinding():
                return LOCAL | meaning.level
            case CachedExpression(_, expression, scope):
                return LOCAL | self.level_of(expression, scope)
            case DefinedOperator():
                return self.definition_level(meaning)

    def definition_level(self, defined: DefinedOperator) -> int:
        key = id(defined)
        if key in self.defined:
            self.circular = self.circular or key in self.unfinished
            return self.defined[key]
        self.defined[key] = 0
        self.kept.append(defined)
        self.open[key] = defined
        self.unfinished.add(key)
        self.defined[key] = self._compute_definition_level(defined)
        self.unfinished.remove(key)
        if key == next(iter(self.open)):
            self._iterate_to_fixpoint()
        return self.defined[key]

    def _iterate_to_fixpoint(self) -> None:
        """Recompute the levels of mutually recursive definitions, which start out as constant."""
        changed = self.circular
        while changed:
            changed = False
            self.known = {}
            for key, defined in list(self.open.items()):
                found = self.defined[key] | self._compute_definition_level(defined)
                changed = changed or found != self.defined[key]
                self.defined[key] = found
        self.open, self.circular = {}, False

    def _compute_definition_level(self, defined: DefinedOperator) -> int:
        definition = defined.definition
        if isinstance(definition.body, s.Instance):
            return 0
        arities = {p.name: p.arity for p in definition.parameters}
        if definition.function:
            arities[definition.name] = -1
        scope = self.scope_inside_operator(definition, defined.scope, arities)
        level = self.level_of(definition.body, scope)
        if level & (PARAMETER | PRIMED):
            outer = 0
            if defined.scope.module is None or defined.scope.context:
                rigid = self.scope_inside_operator(
                    definition, defined.scope, dict.fromkeys(arities, -1)
                )
                outer = self.level_of(definition.body, rigid) & (PARAMETER | PRIMED)
            level = level & ~PARAMETER | (PARAMETER if outer else 0)
        # As in TLC, a constant of a module is drawn once.
        return 0 if level == DRAWN and not arities and scope.module is not None else level

    def scope_inside_operator(self, owner: s.Node, scope: Scope, arities: dict[str, int]) -> Scope:
        """Return the scope inside an operator. Every call returns the same object; otherwise its
        definitions would be new in each round of the fixpoint iteration."""
        if not arities:
            return scope
        key = (id(owner), id(scope), *arities.values())
        if key not in self.parameters:
            self.parameters[key] = scope.child_scope(
                {n: FormalParameter(a) for n, a in arities.items()}
            )
            self.kept.append(owner)
        return self.parameters[key]

    # --------------------------------------------------------------------------- finding
    def resolve_name(self, e: s.Apply, scope: Scope) -> tuple[Meaning | None, Scope]:
        """Resolve an operator's name, also through instances. The meaning is None if built in."""
        caller = scope
        for name, args in e.path:
            scope = self.instance_scope(scope.find(name), name, args, caller, e)
        found = scope.find(e.name)
        # No scope lists the infix operators of Naturals; the semantic analysis has checked those.
        if found is None and e.path and e.name.isidentifier():
            raise TlaError(
                f"{e.path[-1][0]} has no {e.name}",
                "see what the module of the instance defines; LOCAL definitions are not visible",
                e.at,
                "TLA104",
            )
        if e.path:
            self.root.replacements.refuse_use_with_instance_arguments(found, e)
        if found is None or isinstance(found, (FormalParameter, LocalBinding, CachedExpression)):
            return found, scope
        return self.root.apply_replacement(found), scope

    def instance_scope(
        self, meaning: Meaning | None, name: str, args: tuple[s.Expr, ...], scope: Scope, e: s.Apply
    ) -> Scope:
        """Return the scope of an instance with these arguments, which were written in ``scope``."""
        if meaning is not None:
            meaning = self.root.apply_replacement(meaning)
        if not isinstance(meaning, DefinedOperator) or not isinstance(
            meaning.definition.body, s.Instance
        ):
            raise TlaError(
                f"{name} is not an instance of a module",
                f"write `{name} == INSTANCE Module`",
                e.at,
                "TLA104",
            )
        parameters = meaning.definition.parameters
        key = (id(meaning), id(args) if args else 0, id(scope) if args else 0)
        if key not in self.instances:
            self.kept += (args, scope, meaning)
            given = {p.name: Substitution(a, scope) for p, a in zip(parameters, args, strict=True)}
            around = meaning.scope.child_scope(given) if given else meaning.scope
            found = self.root.instantiate(meaning.definition.body, around)
            self.instances[key] = Scope(found, None, s.Module(name))
        return self.instances[key]

    def resolve_subexpression(self, e: s.Subexpression, scope: Scope) -> tuple[s.Expr, Scope]:
        """Return the subexpression that a reference such as ``Inv!2`` denotes. It is part of the
        module's text, whatever the configuration replaces ``Inv`` by."""
        meaning = self.resolve_name(e.whole, scope)[1].find(e.whole.name)
        if not isinstance(meaning, DefinedOperator) or isinstance(
            meaning.definition.body, s.Instance
        ):
            what = f"the parts of {e.whole.name} cannot be named here"
            raise TlaError(what, "name a definition of a module", e.at, "TLA104")
        body, inside = meaning.definition.body, meaning.scope
        names = [p.name for p in meaning.definition.parameters]
        if len(names) != len(e.whole.args):
            what = f"{e.whole.name} takes {len(names)} arguments, not {len(e.whole.args)}"
            raise TlaError(what, "give one for each parameter", e.at, "TLA106")
        if names:
            given = dict(zip(names, e.whole.args, strict=True))
            inside = inside.child_scope({n: Substitution(a, scope) for n, a in given.items()})
        for step in e.steps:
            body = select_part(e, step, selectable_subexpressions(body))
        return body, inside


def count_uses(e: s.Expr, name: str) -> int:
    """Count the uses of a name. A use that may be evaluated repeatedly counts as many."""
    return _count_free_names(e).get(name, 0)


def _count_free_names(whole: s.Expr) -> dict[str, int]:
    counts: dict[str, int] = {}
    waiting: list[tuple[s.Expr, int, tuple[str, ...]]] = [(whole, 1, ())]
    for e, weight, bound in waiting:  # grows while it is read
        if isinstance(e, s.Apply):
            if not e.path and e.name not in bound:
                counts[e.name] = counts.get(e.name, 0) + weight
            waiting += [(arg, weight, bound) for arg in e.args]
            for instance, given in e.path:
                counts[instance] = counts.get(instance, 0) + (instance not in bound)
                waiting += [(arg, MANY_USES, bound) for arg in given]
        elif isinstance(e, s.Subexpression):
            waiting.append((e.whole, weight, bound))
        else:
            names = bound_names(e)
            inner = MANY_USES if names or isinstance(e, s.Let) else weight
            for x, is_inside in children(e):
                waiting.append((x, inner, bound + names) if is_inside else (x, weight, bound))
    return counts


def has_forward_reference(e: s.Let) -> bool:
    """Whether a definition of a LET may use a later one, which RECURSIVE has declared."""
    later = {declared.name for declared in e.recursive}
    for definition in e.definitions:
        later.discard(definition.name)
        body = definition.body
        if any(isinstance(body, s.Instance) or count_uses(body, name) for name in later):
            return True
    return False


def is_lazy_in(definition: s.Definition, parameter: s.Parameter) -> bool:
    """Whether a parameter is a value that a call may not need."""
    assert not isinstance(definition.body, s.Instance)
    return not parameter.arity and not is_strict_in(definition.body, parameter.name)


def is_strict_in(e: s.Expr, name: str) -> bool:
    """Whether evaluating an expression always needs the value of ``name`` (strictness analysis)."""
    match e:
        case s.Apply(found, args, path):
            if found == name and not path:
                return True
            if ops.has(found, ops.SHORT_CIRCUIT):
                return is_strict_in(args[0], name)
            return ops.has(found, ops.STRICT) and any(is_strict_in(a, name) for a in args)
        case s.If(test, then, orelse):
            return is_strict_in(test, name) or (
                is_strict_in(then, name) and is_strict_in(orelse, name)
            )
        case s.Case(arms):
            return is_strict_in(arms[0][0], name)
        case s.Let(_, body):
            return is_strict_in(body, name)
        case s.Subexpression() | s.Lambda():
            return False
        case _:
            pass
    return any(is_strict_in(c, name) for c, inside in children(e) if not inside)
