r"""Compile actions into successor functions, and Init into an enumerator of initial states.

As in TLC, a conjunction is evaluated from left to right. The first conjunct of the form ``x' = e``
assigns ``x'``, and ``x' \in S`` assigns each element in turn. Every other conjunct is a guard. The
code after a disjunction is generated once, as a continuation that each branch calls.

**Source** "Specifying Systems", section 14.2.6, for the order of evaluation.
"""

from __future__ import annotations

import ast
from collections.abc import Callable
from dataclasses import field, replace

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from .. import syntax as s
from ..errors import EvaluationError, TlaError
from ..names import Computed, Defined, Local, Meaning, Scope, Substituted, Variable
from .binders import compile_bounds
from .expressions import Expressions, simple
from .frames import Frame, Parts, Whole
from .levels import NEXT, NOW, mentions, strict

__all__ = ["Label", "Steps"]

MOST_LOOPS = 12
"""Python allows only twenty nested blocks."""


@dataclass(frozen=True, slots=True)
class Label:
    """An action's name, the names of its parameters, and the location of its definition."""

    name: str
    parameters: tuple[str, ...]
    at: Span = field(default=s.NOWHERE, compare=False)


@dataclass(frozen=True, slots=True)
class _Place:
    """The action being compiled and the current loop depth. ``head`` is true as long as the formula
    has only chosen between actions."""

    name: str
    arguments: tuple[tuple[str, str], ...] = ()
    head: bool = True
    loops: int = 0
    at: Span = s.NOWHERE


@dataclass(eq=False, slots=True)
class _Then:
    """Generates the code that follows, given the variables assigned so far. A ``small``
    continuation may be duplicated."""

    make: Callable[[Frame, _Place], list[ast.stmt]]
    small: bool = False


@dataclass(eq=False, slots=True)
class _Mode:
    """What is being compiled: initial states, successors, or an ENABLED test."""

    initial: bool = False
    enabled: bool = False
    labels: list[Label] = field(default_factory=list)
    detailed: bool = False
    partial: bool = False


def unassigned(name: str, action: str) -> None:
    raise EvaluationError(
        f"{action} does not say what {name} is",
        f"add `{name} = ...` to it" + (f", or `UNCHANGED {name[:-1]}`" if name[-1] == "'" else ""),
    )


def moved(scope: Scope, to: dict[Scope, Scope]) -> Scope:
    """Copy a scope and the arguments in it, replacing the enclosing module scopes."""
    if scope not in to and scope.module is None and scope.outer is not None:
        made = to[scope] = moved(scope.outer, to).inside(scope.names)
        for name, meaning in scope.names.items():
            if isinstance(meaning, Substituted):
                made.names[name] = Substituted(meaning.expression, moved(meaning.scope, to))
            elif isinstance(meaning, Defined):
                made.names[name] = Defined(meaning.definition, moved(meaning.scope, to))
    return to.get(scope, scope)


class Steps:
    """Compiles actions and initial predicates into Python functions."""

    def __init__(self, expressions: Expressions) -> None:
        self.x = expressions
        self.code = expressions.code
        self.variables = expressions.root.variables
        self.mode = _Mode()
        self.seen: dict[int, tuple[Scope, list[tuple[Variable, Substituted]]] | None] = {}
        expressions.enabled = self.is_enabled
        expressions.globals["unassigned"] = unassigned

    # --------------------------------------------------------------------------- functions
    def initial(self, e: s.Expr, scope: Scope) -> str:
        """Compile a function that calls its argument with each initial state; return its name."""
        self.mode = _Mode(initial=True)
        frame = Frame(Parts(len(self.variables), ""))
        place = _Place("Init", head=False)
        body = self.act(e, scope, frame, place, _Then(self.emit, small=True))
        made = self.code.fresh("initial")
        self.x.define(self.code.define(made, ["add"], body))
        return made

    def successors(
        self, e: s.Expr, scope: Scope, *, detailed: bool = False, partial: bool = False
    ) -> tuple[str, list[Label]]:
        """Compile a function that lists a state's steps. Return its name and the action labels.

        A step consists of its action's number, its arguments if ``detailed``, and the next state.
        If ``partial``, it is only the next state, with None for unassigned variables.
        """
        self.mode = _Mode(detailed=detailed, partial=partial)
        now = self.code.state("now")
        frame = Frame(Whole(now), Parts(len(self.variables)))
        body = self.act(e, scope, frame, _Place("Next"), _Then(self.emit, small=True))
        return self.function("steps", [now], body), self.mode.labels

    def function(self, name: str, parameters: list[str], body: list[ast.stmt]) -> str:
        code, made = self.code, self.code.fresh(name)
        whole = [
            code.assign("found", ast.List([], ast.Load(), **code.where)),
            code.assign(
                "add", ast.Attribute(code.name("found"), "append", ast.Load(), **code.where)
            ),
            *body,
            code.give(code.name("found")),
        ]
        self.x.define(code.define(made, parameters, whole))
        return made

    def emit(self, frame: Frame, place: _Place) -> list[ast.stmt]:
        """Generate the code that outputs a state, after all conjuncts have been compiled."""
        code, mode = self.code, self.mode
        if mode.enabled:
            return [code.give(code.constant(True))]
        parts = frame.now if mode.initial else frame.then
        assert isinstance(parts, Parts)
        if mode.partial:
            return [code.do(code.call("add", parts.all(code, open_ended=True)))]
        missing = [v for v in self.variables if v.index not in parts.codes]
        if missing:
            name = code.constant(missing[0].name + parts.prime)
            return [code.do(code.call("unassigned", name, code.constant(place.name)))]
        if mode.initial:
            return [code.do(code.call("add", parts.all(code)))]
        names = place.arguments if mode.detailed else ()
        label = Label(place.name, tuple(name for name, _ in names), place.at)
        if label not in mode.labels:
            mode.labels.append(label)
        items = [code.constant(mode.labels.index(label)), parts.all(code)]
        if mode.detailed:
            items.insert(1, code.tuple([code.name(c) for _, c in place.arguments]))
        return [code.do(code.call("add", code.tuple(items)))]

    def is_enabled(self, e: s.Expr, scope: Scope, frame: Frame) -> ast.expr:
        """Compile ``ENABLED e`` to a function that tests whether a step exists."""
        before, self.mode = self.mode, _Mode(enabled=True)
        code, variables, now = self.code, self.variables, frame.now
        body: list[ast.stmt] = []
        seen = self.own(scope)
        if seen is not None and now is not None:
            self.refuse_aliases(e, scope, [v.name for v, _ in seen[1]])
            scope, more = seen
            values = [self.x.expression(m.expression, m.scope, frame) for _, m in more]
            self.variables = [*variables, *(v for v, _ in more)]
            whole = code.binary(now.all(code), ast.Add(), code.tuple(values))
            now = Whole(code.state("seen"), now.ahead)
            body.append(code.assign(now.code, whole))
        inner = Frame(now, Parts(len(self.variables), ahead=None))
        body += self.act(
            e, scope, inner, _Place("ENABLED", head=False), _Then(self.emit, small=True)
        )
        self.mode, self.variables = before, variables
        body.append(code.give(code.constant(False)))
        tree = code.define("it", [], body)
        names = self.x.free(tree, ["it"])
        made = code.fresh("enabled")
        self.x.define(code.define(made, names, body))
        self.x.globals.setdefault(made, None)
        return code.call(made, *[code.name(n) for n in names])

    def refuse_aliases(self, e: s.Expr, scope: Scope, replaced: list[str]) -> None:
        """Reject a case in which TLC departs from TLA+.

        If WITH substitutes one variable for two, TLC keeps them apart under ENABLED, except in an
        action that the module has passed as an argument or defined by LET.
        """
        home = scope.home
        aliases = [n for n in replaced if self.variable(s.Apply(n), home, primed=False)]
        for name in scope.known() if aliases else ():
            meaning = scope.find(name)
            if (
                isinstance(meaning, Substituted)
                and name not in home.declared
                and meaning.scope.home is home
                and self.x.levels.of_meaning(meaning) & NEXT
                and mentions(e, name)
            ):
                raise TlaError(
                    f"TLC departs from TLA+ on ENABLED of the action {name}, as the INSTANCE "
                    f"substitutes the same variable for {aliases[0]} and for another",
                    "apply ENABLED to the action itself or to a definition of the module, "
                    "and not to a parameter or a LET definition",
                    e.at,
                    "TLA200",
                )

    def own(self, scope: Scope) -> tuple[Scope, list[tuple[Variable, Substituted]]] | None:
        """Return the scope of an instance in which fresh variables replace the substituted
        expressions, or None if there are none.

        ENABLED is evaluated in the instantiated module alone: the expression substituted for ``x``
        need not be able to take the value that the action gives ``x'``. **Source** "Specifying
        Systems", 17.8.
        """
        at: Scope | None = scope
        while at is not None and at.module is None:
            at = at.outer
        if at is None or at.module is None:
            return None
        if id(at) not in self.seen:
            self.seen[id(at)] = self.by_itself(at, at.module)
        made = self.seen[id(at)]
        return None if made is None else (moved(scope, {at: made[0]}), made[1])

    def by_itself(
        self, scope: Scope, module: s.Module
    ) -> tuple[Scope, list[tuple[Variable, Substituted]]] | None:
        given: dict[str, Meaning] = {name: scope.names[name] for name in scope.declared}
        found: list[tuple[Variable, Substituted]] = []
        taken: list[Variable | None] = [None]
        for name, meaning in sorted(given.items()):
            if isinstance(meaning, Substituted) and name in scope.variables:
                variable = self.variable(s.Apply(name), scope, primed=False)
                if variable in taken:
                    index = len(self.variables) + len(found)
                    found.append((Variable(name, index, module.at), meaning))
                taken.append(variable)
        if not found:
            return None
        given.update({v.name: v for v, _ in found})
        root = self.x.root
        return root.elaborate(module, given, {}, root.around(scope), dict(scope.context)), found

    # ----------------------------------------------------------------------------- actions
    def act(
        self, e: s.Expr, scope: Scope, frame: Frame, place: _Place, then: _Then
    ) -> list[ast.stmt]:
        """Generate code for the steps that an action allows, each followed by ``then``."""
        before = self.code.stand(e.at)
        try:
            changes = NOW if self.mode.initial else NEXT
            if self.x.levels.of(e, scope) & changes:
                return self.change(e, scope, frame, place, then)
            return self.test(e, scope, frame, place, then)
        finally:
            self.code.where = before

    def test(
        self, e: s.Expr, scope: Scope, frame: Frame, place: _Place, then: _Then
    ) -> list[ast.stmt]:
        """Generate code that continues only if an expression is true."""
        # One test per conjunct, for exact error locations.
        if isinstance(e, s.Apply) and e.name == "/\\" and not e.path:
            return self.conjunction(e.args, scope, frame, place, then)
        code = self.x.truth(e, scope, frame)
        if isinstance(code, ast.Constant) and code.value is True:
            return then.make(frame, place)
        return [self.code.when(code, then.make(frame, place))]

    def change(
        self, e: s.Expr, scope: Scope, frame: Frame, place: _Place, then: _Then
    ) -> list[ast.stmt]:
        match e:
            case s.Apply():
                meaning, _ = self.x.levels.find(e, scope)
                if meaning is not None:
                    return self.meant(meaning, e, scope, frame, place, then)
                return self.built_in(e, scope, frame, place, then)
            case s.Part():
                return self.act(*self.x.levels.part(e, scope), frame, place, then)
            case s.Quantified("\\E"):
                return self.exists(e, scope, frame, place, then)
            case s.Quantified("\\A"):
                return self.for_all(e, scope, frame, place, then)
            case s.If(test, yes, no):
                return self.branches([(test, yes)], no, scope, frame, place, then)
            case s.Case(arms, other):
                return self.branches(list(arms), other, scope, frame, place, then)
            case s.Let():
                inside, values = self.x.bindings(e, scope, frame)
                return [
                    *(self.code.assign(name, value) for name, value in values),
                    *self.act(e.body, inside, frame, place, then),
                ]
            case s.Box(action, subscript, angle):
                stays = s.Apply("UNCHANGED", (subscript,), at=e.at)
                if angle:
                    changed = s.Apply("~", (stays,), at=e.at)
                    return self.conjunction((action, changed), scope, frame, place, then)
                return self.disjunction((action, stays), scope, frame, place, then)
            case _:
                pass
        return self.test(e, scope, frame, place, then)

    def built_in(
        self, e: s.Apply, scope: Scope, frame: Frame, place: _Place, then: _Then
    ) -> list[ast.stmt]:
        match e.name, e.args:
            case "/\\", args:
                return self.conjunction(args, scope, frame, place, then)
            case "\\/", args:
                return self.disjunction(args, scope, frame, place, then)
            case "=" | "\\in", (left, right):
                return self.assigned(e, left, right, scope, frame, place, then)
            case "UNCHANGED", (of,):
                return self.unchanged(of, scope, frame, place, then)
            case "=>", (left, right):
                true = s.Apply("TRUE", at=e.at)
                return self.branches([(left, right)], true, scope, frame, place, then)
            case "\\cdot", (first, second):
                return self.composed(first, second, scope, frame, place, then)
            case _:
                pass
        return self.test(e, scope, frame, place, then)

    def conjunction(
        self, parts: tuple[s.Expr, ...], scope: Scope, frame: Frame, place: _Place, then: _Then
    ) -> list[ast.stmt]:
        place = replace(place, head=False)

        def rest(i: int) -> _Then:
            if i == len(parts):
                return then
            return _Then(lambda f, p: self.act(parts[i], scope, f, p, rest(i + 1)))

        return rest(0).make(frame, place)

    def disjunction(
        self, parts: tuple[s.Expr, ...], scope: Scope, frame: Frame, place: _Place, then: _Then
    ) -> list[ast.stmt]:
        def all_of(after: _Then) -> list[ast.stmt]:
            return [c for p in parts for c in self.act(p, scope, frame, place, after)]

        return self.shared(all_of, frame, place, then)

    def branches(
        self,
        arms: list[tuple[s.Expr, s.Expr]],
        other: s.Expr | None,
        scope: Scope,
        frame: Frame,
        place: _Place,
        then: _Then,
    ) -> list[ast.stmt]:
        """Compile ``IF`` and ``CASE``, which take the first arm whose test is true."""
        place = replace(place, head=False)

        def all_of(after: _Then) -> list[ast.stmt]:
            if other is None:
                found = [self.code.do(self.code.call("no_case"))]
            else:
                found = self.act(other, scope, frame, place, after)
            for test, action in reversed(arms):
                code = self.x.truth(test, scope, frame)
                found = [self.code.when(code, self.act(action, scope, frame, place, after), found)]
            return found

        return self.shared(all_of, frame, place, then)

    def shared(
        self,
        make: Callable[[_Then], list[ast.stmt]],
        frame: Frame,
        place: _Place,
        then: _Then,
    ) -> list[ast.stmt]:
        """Generate branches that share their continuation. It becomes one function for each set of
        variables that the branches assign."""
        if then.small:
            return make(then)
        code, found = self.code, dict[tuple[int, ...], tuple[str, Frame]]()
        known = set(self.target(frame).codes)

        def call(after: Frame, _: _Place) -> list[ast.stmt]:
            codes = self.target(after).codes
            new = tuple(sorted(codes.keys() - known))
            if new not in found:
                parts = self.target(frame)
                for i in new:
                    parts = parts.with_(i, code.fresh(self.variables[i].name))
                found[new] = code.fresh("then"), self.retarget(frame, parts)
            called = code.call(found[new][0], *[code.name(codes[i]) for i in new])
            if self.mode.enabled:
                return [code.when(called, [code.give(code.constant(True))])]
            return [code.do(called)]

        body = make(_Then(call, small=True))
        place = replace(place, head=False, loops=0)
        functions = []
        for new, (name, inside) in found.items():
            parts = self.target(inside)
            after = (
                self.retarget(inside, replace(parts, branched=True)) if len(found) > 1 else inside
            )
            parameters = [parts.codes[i] for i in new]
            functions.append(code.define(name, parameters, then.make(after, place)))
        return [*functions, *body]

    def target(self, frame: Frame) -> Parts:
        """Return the state that is being assigned."""
        parts = frame.now if self.mode.initial else frame.then
        assert isinstance(parts, Parts)
        return parts

    def retarget(self, frame: Frame, parts: Parts) -> Frame:
        return Frame(parts) if self.mode.initial else Frame(frame.now, parts)

    # -------------------------------------------------------------------------- assignments
    def variable(self, e: s.Expr, scope: Scope, *, primed: bool) -> Variable | None:
        """Return the variable that an expression denotes, if any: ``x'`` in a step, ``x`` in
        Init."""
        if not isinstance(e, s.Apply):
            return None
        if primed and e.name == "'" and not e.path:
            return self.variable(e.args[0], scope, primed=False)
        if e.args:
            return None
        match self.x.levels.find(e, scope)[0]:
            case Variable() as found if not primed:
                return found
            case Substituted(expression, inside) | Computed(_, expression, inside):
                return self.variable(expression, inside, primed=primed)
            case _:
                pass
        return None

    def assigned(
        self,
        e: s.Apply,
        left: s.Expr,
        right: s.Expr,
        scope: Scope,
        frame: Frame,
        place: _Place,
        then: _Then,
    ) -> list[ast.stmt]:
        r"""Compile ``x' = e`` or ``x' \in S``: an assignment if x' has no value yet, else a
        guard."""
        code, parts = self.code, self.target(frame)
        variable = self.variable(left, scope, primed=not self.mode.initial)
        if e.name == "=" and (variable is None or variable.index in parts.codes):
            other = self.variable(right, scope, primed=not self.mode.initial)
            if other is not None and other.index not in parts.codes:
                variable, right = other, left
        if variable is None or variable.index in parts.codes:
            return self.test(e, scope, frame, place, then)
        name = code.fresh(variable.name)
        inner = self.retarget(frame, parts.with_(variable.index, name))
        value = self.x.expression(right, scope, frame)
        place = replace(place, head=False)
        if e.name == "=":
            return [code.assign(name, value), *then.make(inner, place)]
        value = code.call("each", value)
        return self.loop([(code.store(name), value)], place, lambda p: then.make(inner, p))

    def loop(
        self,
        targets: list[tuple[ast.expr, ast.expr]],
        place: _Place,
        make: Callable[[_Place], list[ast.stmt]],
    ) -> list[ast.stmt]:
        """Generate nested loops. Deep nests move into a function, because Python limits the
        depth."""
        loops = place.loops + len(targets)
        deep = loops > MOST_LOOPS
        inner = replace(place, loops=0 if deep else loops)
        body = make(inner)
        code = self.code
        if deep:
            name = code.fresh("inside")
            called = code.call(name)
            call = (
                code.when(called, [code.give(code.constant(True))])
                if self.mode.enabled
                else code.do(called)
            )
            body = [code.define(name, [], body), call]
        for target, over in reversed(targets):
            body = [code.loop(target, over, body)]
        return body

    def unchanged(
        self, of: s.Expr, scope: Scope, frame: Frame, place: _Place, then: _Then
    ) -> list[ast.stmt]:
        """Compile ``UNCHANGED``, one variable at a time."""
        if isinstance(of, s.TupleLiteral):
            parts = tuple(s.Apply("UNCHANGED", (i,), at=i.at) for i in of.items)
            return self.conjunction(parts, scope, frame, place, then)
        if isinstance(of, s.Apply) and not of.args:
            match self.x.levels.find(of, scope)[0]:
                case Defined(definition, inside) if not isinstance(definition.body, s.Instance):
                    return self.unchanged(definition.body, inside, frame, place, then)
                case Substituted(expression, inside):
                    return self.unchanged(expression, inside, frame, place, then)
                case Variable():
                    now = s.Apply("'", (of,), at=of.at)
                    same = s.Apply("=", (now, of), at=of.at)
                    return self.assigned(same, now, of, scope, frame, place, then)
                case _:
                    pass
        return self.test(s.Apply("UNCHANGED", (of,), at=of.at), scope, frame, place, then)

    # ------------------------------------------------------------------- names and choices
    def meant(
        self,
        meaning: Meaning,
        e: s.Apply,
        scope: Scope,
        frame: Frame,
        place: _Place,
        then: _Then,
    ) -> list[ast.stmt]:
        """Compile the action that a name denotes."""
        match meaning:
            case Substituted(expression, inside) if not e.args:
                return self.act(expression, inside, frame, place, then)
            case Substituted(s.Lambda(names, body), inside):
                given = {n: Substituted(a, scope) for n, a in zip(names, e.args, strict=True)}
                return self.act(body, inside.inside(given), frame, place, then)
            case Substituted(s.Apply(name, _, path), inside):
                given = {f"{i}": Substituted(a, scope) for i, a in enumerate(e.args)}
                applied = s.Apply(name, tuple(s.Apply(n, at=e.at) for n in given), path, at=e.at)
                return self.act(applied, inside.inside(given), frame, place, then)
            case Defined(definition, around) if not isinstance(definition.body, s.Instance):
                if len(definition.parameters) != len(e.args):
                    raise self.x.arity(definition.name, len(definition.parameters), len(e.args), e)
                found, chosen, values = self.arguments(definition, e, scope, frame, place)
                if place.head:
                    place = _Place(definition.name, chosen, True, place.loops, definition.at)
                inside = around.inside(found) if found else around
                return [*values, *self.act(definition.body, inside, frame, place, then)]
            case Computed(_, expression, inside):
                return self.act(expression, inside, frame, place, then)
            case _:
                pass
        return self.test(e, scope, frame, place, then)

    def arguments(
        self, definition: s.Definition, e: s.Apply, scope: Scope, frame: Frame, place: _Place
    ) -> tuple[dict[str, Meaning], tuple[tuple[str, str], ...], list[ast.stmt]]:
        """Bind an action's parameters. Return their meanings, the names of their values, and the
        code that computes them."""
        found: dict[str, Meaning] = {}
        names: list[tuple[str, str]] = []
        values: list[ast.stmt] = []
        assert not isinstance(definition.body, s.Instance)
        for parameter, arg in zip(definition.parameters, e.args, strict=True):
            name = parameter.name
            level = self.x.levels.of(arg, scope)
            if parameter.arity or level & NEXT or (self.mode.initial and level & NOW):
                found[name] = Substituted(arg, scope)
                continue
            value = self.x.argument((arg, scope), frame)
            shown = place.head and self.mode.detailed
            if isinstance(value, ast.Name) and not level & NOW:
                found[name] = Substituted(arg, scope)
                names.append((name, value.id))
            elif (simple(value) and not shown) or (
                not shown and mentions(definition.body, name) <= 1
            ):
                found[name] = Substituted(arg, scope)
            else:
                code = self.code.fresh(name)
                if not simple(value) and not strict(definition.body, name):
                    value = self.code.call("attempt", self.code.function([], value))
                values.append(self.code.assign(code, value))
                found[name] = Computed(code, arg, scope, frame.now)
                names.append((name, code))
        return found, tuple(names), values

    def exists(
        self, e: s.Quantified, scope: Scope, frame: Frame, place: _Place, then: _Then
    ) -> list[ast.stmt]:
        r"""Compile ``\E`` to a loop, which gives one step for each choice."""
        over, inside = compile_bounds(self.x, e.bounds, scope, frame, e)
        if place.head:
            chosen = [(n, m.code) for n, m in inside.names.items() if isinstance(m, Local)]
            place = replace(place, arguments=(*place.arguments, *chosen))
        return self.loop(over, place, lambda p: self.act(e.body, inside, frame, p, then))

    def for_all(
        self, e: s.Quantified, scope: Scope, frame: Frame, place: _Place, then: _Then
    ) -> list[ast.stmt]:
        r"""Compile ``\A``. Over a constant set it can assign variables, as one conjunct per
        element."""
        bound = e.bounds[0]
        known = None if bound.domain is None else self.x.known(bound.domain, scope)
        unmade = len(self.target(frame).codes) < len(self.variables)
        single = len(e.bounds) == len(bound.names) == 1 and not bound.tuple
        if known is None or not single or not unmade:
            return self.test(e, scope, frame, place, then)
        parts: list[s.Expr] = []
        names: dict[str, Meaning] = {}
        for value in known[0]:
            name = self.x.hold(value, bound.names[0])
            names[name] = Local(name)
            binding = s.Definition(bound.names[0], (), s.Apply(name, at=e.at), at=e.at)
            parts.append(s.Let((binding,), e.body, at=e.at))
        return self.conjunction(tuple(parts), scope.inside(names), frame, place, then)

    def composed(
        self,
        first: s.Expr,
        second: s.Expr,
        scope: Scope,
        frame: Frame,
        place: _Place,
        then: _Then,
    ) -> list[ast.stmt]:
        r"""Compile ``A \cdot B``: a step of ``A`` followed by a step of ``B``, as one step."""
        code = self.code

        def resume(f: Frame, p: _Place) -> list[ast.stmt]:
            return then.make(Frame(frame.now, f.then), p)

        def halfway(f: Frame, p: _Place) -> list[ast.stmt]:
            between = code.state("between")
            rest = self.act(
                second, scope, Frame(Whole(between, None), frame.then), p, _Then(resume, then.small)
            )
            return [code.assign(between, self.target(f).all(code)), *rest]

        start = Frame(frame.now, Parts(len(self.variables), ahead=None))
        return self.act(first, scope, start, replace(place, head=False), _Then(halfway))
