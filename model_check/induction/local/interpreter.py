"""Read facts, rules and lemmas as formulas, by running their text on symbolic values.

They are functions without effects: assignments, ``if`` and ``return``, with ``all`` and ``any`` as
quantifiers. The front end cannot read them, since they speak of functions on all integers.

A mistake here cannot make a false property provable. Facts and lemmas only strengthen an induction,
and each is read in the same way as a hypothesis and as a goal. The properties come from the front
end. For that, the meaning of an expression must not depend on whether a value is known in advance:
a field that is a symbol in a hypothesis is a literal in the goal after it was assigned one.
"""

from __future__ import annotations

import ast
import builtins
import linecache
from collections import ChainMap
from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from types import FunctionType, ModuleType
from typing import Any, NamedTuple, Protocol, runtime_checkable

from ....spec.lang.errors import shown_path
from ....spec.lang.values import Const
from ....spec.machine import language
from ...backends.fol import terms as t
from ...backends.fol.terms import Term
from ...support.user_code import is_users_file
from .operations import Operations
from .values import (
    Family,
    Items,
    LogEntry,
    Maybe,
    Members,
    Object,
    Symbolic,
    Table,
    UnreadableError,
    choose,
    is_true,
    quantify,
    read_field,
    to_formula,
    to_term,
)
from .vocabulary import Vocabulary

Scope = ChainMap[str, Symbolic]

MOST_DEPTH = 40
"""A deeper chain of calls is taken for a recursion."""
MISFITS = AssertionError, AttributeError, LookupError, TypeError, ValueError
"""What an operation raises for wrong operands. Terms assert their sorts."""


class PlacedError(UnreadableError):
    """The same, with the file and the line."""


@runtime_checkable
class HasAttributes(Protocol):
    """A value that finds its own attributes, as a state of the machine does."""

    def find_attribute(self, name: str, after: type[Any] | None = None) -> Symbolic: ...


class Primitive(NamedTuple):
    """A function that takes symbolic values itself."""

    run: Callable[..., Symbolic]


class Closure(NamedTuple):
    """A function or a lambda, with the values of its names and its first arguments."""

    tree: ast.FunctionDef | ast.Lambda
    scope: Scope
    file: str
    bound: tuple[Symbolic, ...] = ()


class _Super(NamedTuple):
    instance: Symbolic
    after: type[Any]


@cache
def _index_functions(file: str) -> dict[int, ast.FunctionDef]:
    functions = ast.walk(ast.parse("".join(linecache.getlines(file))))
    return {
        min([f.lineno, *(x.lineno for x in f.decorator_list)]): f
        for f in functions
        if isinstance(f, ast.FunctionDef)
    }


@cache
def closure_of(function: Callable[..., Any]) -> Closure:
    """Return the text of a function. A lambda must be the argument of a decorator."""
    code = function.__code__
    tree: Any = _index_functions(code.co_filename).get(code.co_firstlineno)
    if tree is not None and code.co_name == "<lambda>":
        lambdas = (x for y in tree.decorator_list for x in ast.walk(y) if isinstance(x, ast.Lambda))
        tree = next(lambdas, None)
    if tree is None:
        raise UnreadableError(f"{function.__qualname__}, whose text is not available")
    cells = zip(code.co_freevars, function.__closure__ or (), strict=True)
    outer = {name: x.cell_contents for name, x in cells}
    return Closure(tree, ChainMap(outer, function.__globals__, vars(builtins)), code.co_filename)


def bind(cls: type[Any], name: str, instance: Symbolic, after: type[Any] | None = None) -> Any:
    """Return a member of a class, with a method bound to an instance. **Errors** LookupError."""
    classes = cls.__mro__[cls.__mro__.index(after) + 1 :] if after else cls.__mro__
    member = [vars(x)[name] for x in classes if name in vars(x)][0]  # noqa: RUF015  # or IndexError
    if isinstance(member, FunctionType):
        return closure_of(member)._replace(bound=(instance,))
    return member


class Interpreter:
    """Evaluates functions over one vocabulary. **Errors** UnreadableError."""

    def __init__(self, vocabulary: Vocabulary) -> None:
        self.vocabulary = vocabulary
        self.operations = Operations(vocabulary, self.call)
        self._files: list[str] = []

    def call(self, function: Symbolic, *arguments: Symbolic, **named: Symbolic) -> Symbolic:
        if isinstance(function, Primitive):
            return function.run(*arguments, **named)
        if not isinstance(function, Closure):
            if (primitive := self.operations.find_function(function)) is not None:
                try:
                    return primitive(*arguments, **named)
                except TypeError:
                    raise UnreadableError(f"{function.__name__} with these arguments") from None
            if not isinstance(function, FunctionType):
                raise UnreadableError(f"a call of {getattr(function, '__name__', 'this value')}")
            function = closure_of(function)
        tree, given = function.tree, (*function.bound, *arguments)
        names = [x.arg for x in tree.args.args]
        if len(given) + len(named) != len(names) or {*names[len(given) :]} != named.keys():
            raise UnreadableError(f"a call that does not give exactly {', '.join(names)}")
        if len(self._files) > MOST_DEPTH:
            raise UnreadableError("a recursive function")
        scope = function.scope.new_child(dict(zip(names, given, strict=False)) | named)
        if "__class__" in scope:
            scope["super"] = Primitive(partial(_Super, given[0], scope["__class__"]))
        self._files.append(function.file)
        try:
            if isinstance(tree, ast.Lambda):
                return self._evaluate(tree.body, scope)
            return self._execute(tree.body, scope)
        finally:
            self._files.pop()

    def holds(self, function: Symbolic, *arguments: Symbolic) -> Term:
        """Return the formula of a function that returns a bool."""
        result = self.call(function, *arguments)
        try:
            return to_formula(result)
        except UnreadableError:
            tree, _, file, _ = function if isinstance(function, Closure) else closure_of(function)
            raise PlacedError(
                f"{shown_path(file)}:{tree.lineno}: a fact must return True or False on each path"
            ) from None

    def _place(self, node: ast.stmt | ast.expr, error: UnreadableError) -> PlacedError:
        if isinstance(error, PlacedError):
            return error
        return PlacedError(
            f"{shown_path(self._files[-1])}:{node.lineno}: a fact cannot use {error}"
        )

    def _execute(self, block: Sequence[ast.stmt], scope: Scope) -> Symbolic:
        """Return the result of a block. Both branches of an ``if`` go on to the rest of it."""
        for i, statement in enumerate(block):
            try:
                match statement:
                    case ast.Expr(ast.Constant()) | ast.Pass():
                        pass
                    case ast.Assign([target], value) | ast.AnnAssign(
                        target, _, ast.expr() as value
                    ):
                        _assign(target, self._evaluate(value, scope), scope)
                    case ast.Return(ast.expr() as value):
                        return self._evaluate(value, scope)
                    case ast.If(test):
                        then, orelse = (
                            partial(self._execute, [*x, *block[i + 1 :]], scope.new_child())
                            for x in (statement.body, statement.orelse)
                        )
                        return self._branch(test, then, orelse, scope)
                    case _:
                        raise UnreadableError("this statement; write `all`, `any` or `if`")
            except UnreadableError as error:
                raise self._place(statement, error) from None
        return None

    def _test(self, e: ast.expr, scope: Scope) -> Term:
        return is_true(self._evaluate(e, scope))

    def _branch(
        self, test: ast.expr, then: Callable[[], Any], orelse: Callable[[], Any], scope: Scope
    ) -> Symbolic:
        condition = self._test(test, scope)
        if condition in (t.TRUE, t.FALSE):
            return then() if condition is t.TRUE else orelse()
        return choose(condition, then(), orelse())

    def _evaluate(self, e: ast.expr, scope: Scope) -> Symbolic:
        try:
            return self._evaluate_node(e, scope)
        except UnreadableError as error:
            raise self._place(e, error) from None
        except MISFITS:
            wrong = UnreadableError(f"`{ast.unparse(e)}`, whose types or arguments do not fit")
            raise self._place(e, wrong) from None

    def _evaluate_node(self, e: ast.expr, scope: Scope) -> Symbolic:
        value, operations = partial(self._evaluate, scope=scope), self.operations
        match e:
            case ast.Name(name):
                if name not in scope:
                    raise UnreadableError(f"`{name}`, which is not defined")
                return scope[name]
            case ast.Attribute(of, name):
                return self.read_attribute(value(of), name)
            case ast.Call():
                return self._evaluate_call(e, scope)
            case ast.Constant(constant):
                return constant
            case ast.Compare() if (formula := self._test_emptiness(e, scope)) is not None:
                return formula
            case ast.Compare(first, operators, others):
                operands = [value(x) for x in (first, *others)]
                return t.conjunction(map(operations.compare, operators, operands, operands[1:]))
            case ast.BoolOp(operator, parts):
                decisive = t.FALSE if isinstance(operator, ast.And) else t.TRUE
                made = [to_formula(value(parts[0]))]
                made += (to_formula(value(x)) for x in parts[1:] if decisive not in made)
                return t.conjunction(made) if decisive is t.FALSE else t.disjunction(made)
            case ast.UnaryOp(ast.Not(), operand):
                return t.negate(self._test(operand, scope))
            case ast.UnaryOp(ast.USub(), operand):
                return operations.compute(ast.Sub(), 0, value(operand))
            case ast.BinOp(left, operator, right):
                return operations.compute(operator, value(left), value(right))
            case ast.IfExp(test, then, orelse):
                return self._branch(test, partial(value, then), partial(value, orelse), scope)
            case ast.Tuple(items):
                return tuple(map(value, items))
            case ast.Set(items):
                return operations.make_set(tuple(map(value, items)))
            case ast.Subscript(of, ast.Slice(low, high, None)):
                return operations.cut(value(of), *(x and value(x) for x in (low, high)))
            case ast.Subscript(of, ast.UnaryOp(ast.USub(), ast.Constant(int(n))) as key) if n > 0:
                return operations.read_item(value(of), value(key), from_end=True)
            case ast.Subscript(of, key):
                return operations.read_item(value(of), value(key))
            case ast.Lambda():
                return Closure(e, scope, self._files[-1])
            case ast.GeneratorExp() | ast.SetComp():
                rows = [*self._generate(e.generators, scope, [], [])]
                families = [_nest(x, self._evaluate(e.elt, inner)) for x, _, inner in rows]
                return operations.set_of_families(families)
            case _:
                raise UnreadableError(f"`{ast.unparse(e)}`")

    def _test_emptiness(self, e: ast.Compare, scope: Scope) -> Term | None:
        """Read ``len(xs) < 1``, ``xs != {}`` and the like. Only a set of servers has a size."""
        for order in (1, -1):
            match [e.left, *e.comparators][::order], e.ops:
                case [ast.Call(ast.Name(f), [of]), ast.Constant(0 | 1 as n)], [op] if (
                    scope.get(f) is len
                ):
                    kinds: tuple[type, ...] = Members, Table
                case [of, ast.Dict([])], [ast.Eq() | ast.NotEq() as op]:
                    kinds, n = (Table,), 0
                case _:
                    continue
            none, one, more = (self.operations.compare(op, *(k, n)[::order]) for k in range(3))
            if one is more and isinstance(xs := self._evaluate(of, scope), kinds):
                return t.ite(is_true(xs), one, none)
        return None

    def _evaluate_call(self, e: ast.Call, scope: Scope) -> Symbolic:
        function = self._evaluate(e.func, scope)
        if function in (all, any) and e.args and isinstance(inner := e.args[0], ast.GeneratorExp):
            formulas = [
                quantify(x, to_formula(self._evaluate(inner.elt, own)), on, every=function is all)
                for x, on, own in self._generate(inner.generators, scope, [], [])
            ]
            return t.conjunction(formulas) if function is all else t.disjunction(formulas)
        named = {x.arg or "**": self._evaluate(x.value, scope) for x in e.keywords}
        arguments = [self._evaluate(x, scope) for x in e.args]
        try:
            return self.call(function, *arguments, **named)
        except PlacedError:
            is_shipped = isinstance(function, Closure) and not is_users_file(function.file)
            if is_shipped and is_users_file(self._files[-1]):  # its line would not help
                raise UnreadableError(f"`{ast.unparse(e)}`; read fields, or the history") from None
            raise

    def _generate(
        self,
        generators: Sequence[ast.comprehension],
        scope: Scope,
        outer: list[Family],
        patterns: list[t.Pattern],
    ) -> Iterator[tuple[list[Family], list[t.Pattern], Scope]]:
        """Yield each choice of a family for each ``for``, with the triggers and the names."""
        if not generators:
            yield outer, patterns, scope
            return
        first, *rest = generators
        for family in self.operations.list_families(self._evaluate(first.iter, scope)):
            inner, guards, own = scope.new_child(), [family.guard], [*patterns]
            _assign(first.target, family.value, inner)
            for test in first.ifs:
                if t.FALSE in guards:
                    break
                if isinstance(test, ast.Call) and self._is_trigger(test.func, inner):
                    own.append(tuple(_to_trigger(self._evaluate(x, inner)) for x in test.args))
                else:
                    guards.append(self._test(test, inner))
            if (guard := t.conjunction(guards)) is not t.FALSE:
                yield from self._generate(rest, inner, [*outer, family._replace(guard=guard)], own)

    def _is_trigger(self, function: ast.expr, scope: Scope) -> bool:
        return isinstance(function, ast.Name) and scope.get(function.id) is language.on

    def read_attribute(self, of: Symbolic, name: str) -> Symbolic:
        try:
            return self._read_attribute(of, name)
        except (LookupError, AttributeError):
            raise UnreadableError(f"`.{name}`, which this value does not have") from None

    def _read_attribute(self, of: Symbolic, name: str, after: type[Any] | None = None) -> Symbolic:
        match of:
            case Object():
                is_field = name in of.given or any(name in x for _, _, x in of.cases)
                if is_field and after is None:
                    lacking = (
                        self.vocabulary.classes.get(k) for k, _, x in of.cases if name not in x
                    )
                    if any(x and hasattr(x, name) for x in lacking):
                        raise UnreadableError(f"`.{name}`, which is a field of only some classes")
                    return read_field(of, name)
                member = bind(of.cls or object, name, of, after)
                if isinstance(member, Const):
                    return self.vocabulary.read_constant(name)
                return self.call(member.fget, of) if isinstance(member, property) else member
            case LogEntry():
                return self.vocabulary.read_entry(of, name)
            case Maybe():
                return self._read_attribute(of.unwrap(), name)
            case Table():
                return Primitive(partial(self.operations.dict_methods[name], of))
            case _Super():
                return self._read_attribute(of.instance, name, of.after)
            case type() | ModuleType():
                return getattr(of, name)
            case Term() | Members() | Items():
                raise LookupError(name)
            case HasAttributes():
                return of.find_attribute(name, after)
            case _:
                return getattr(of, name)


def _nest(families: Sequence[Family], value: Symbolic) -> Family:
    guard, binders = t.conjunction(x.guard for x in families), (x.binders for x in families)
    tags, pattern = (x.tags for x in families), (x.pattern or x.tags for x in families)
    return Family(value, guard, sum(binders, ()), sum(tags, ()), sum(pattern, ()))


def _to_trigger(x: Symbolic) -> Term:
    match x:
        case LogEntry():
            return x.payload
        case Maybe():
            return x.some
        case _:
            return to_term(x.name if isinstance(x, Members) else x)


def _assign(target: ast.expr, value: Symbolic, scope: Scope) -> None:
    match target, value:
        case ast.Name(name), _:
            scope[name] = value
        case ast.Tuple(targets), tuple() if len(targets) == len(value):
            for x, y in zip(targets, value, strict=True):
                _assign(x, y, scope)
        case _:
            raise UnreadableError(f"an assignment to `{ast.unparse(target)}`")
