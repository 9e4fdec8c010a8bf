"""The states of an abstract machine as symbols, and the definitions of its history as formulas.

A proof assumes these definitions, so they must exclude no step. That holds by construction:

- Each function is defined once, from functions that are defined before it. A cycle is refused.
- ``last``, ``first`` and ``some`` say only what some value meets.
- A recorded function has one symbol for all states, with its later values from the start. A step
  constrains only the values whose condition it makes true, and the theorem shows that each
  condition stays true (:meth:`Machine.list_lasting_conditions`). Within a definition, a value that
  is not recorded yet reads as a constant. So no value depends on itself or on a later one.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import Any, NamedTuple, get_args, get_type_hints

from ....spec.lang.errors import InternalError
from ....spec.machine.language import Declaration, Kind, State, declaration_of, members_of
from ...backends.fol import terms as t
from ...backends.fol.terms import Function, Term
from .interpreter import Interpreter, Primitive, bind
from .operations import Choice
from .values import Family, Maybe, Members, Object, Symbolic, UnreadableError, choose, unspecified
from .vocabulary import PAYLOAD, Shape

BEFORE, AFTER = "before", "after"


@dataclass(frozen=True)
class MachineState:
    """The state before or after a step. Only ``with_step`` can it be asked for `before` and `me`.
    It ``is_causal`` within a definition."""

    machine: Machine
    time: str
    with_step: bool = False
    is_causal: bool = False

    def find_attribute(self, name: str, after: type[Any] | None = None) -> Symbolic:
        machine = self.machine
        if name in ("before", "me") and self.with_step:
            return machine.me if name == "me" else replace(self, time=BEFORE, with_step=False)
        if (found := declaration_of(getattr(machine.cls, name))) and found.kind is not Kind.RULE:
            return Primitive(partial(machine.apply, self, name))
        return bind(machine.cls, name, self, after)


class _Signature(NamedTuple):
    declaration: Declaration
    parameters: tuple[Shape, ...]
    result: Shape

    def list_arguments(self) -> tuple[list[Family], list[Term]]:
        families = [x.list_all("x") for x in self.parameters]
        return families, [x for f in families for x in f.binders]


class Machine:
    """Encodes the class ``cls``. ``parameters`` is the view that defines its parameters, if any.

    ``in_state`` has the definitions that hold within each state, and ``in_step`` those that relate
    two states, each under the symbols that it defines.
    """

    def __init__(self, cls: type[State], interpreter: Interpreter, parameters: Symbolic = None):
        self.cls, self.interpreter, self._parameters = cls, interpreter, parameters
        self._vocabulary = vocabulary = interpreter.vocabulary
        self.me = t.apply_function(Function("me", (), vocabulary.sets.of))
        self.before, self.after = MachineState(self, BEFORE), MachineState(self, AFTER)
        self.step = MachineState(self, AFTER, with_step=True)
        self.in_state: dict[Function, list[Term]] = {}
        self.in_step: dict[Function, list[Term]] = {}
        self.frames: dict[Function, list[Term]] = {}
        """Those of ``in_step`` which say that the other servers stay as they are."""
        self.sufficient: dict[Function, list[Term]] = {}
        """For a predicate of ``in_state``, the half of its definition that says when it holds."""
        self.names: dict[Function, str] = {}
        """The method of each symbol."""
        self._symbols: dict[tuple[str, str], str | None] = {}  # None while it is being defined
        self._changing: set[Function] = set()
        self._prophetic: set[Function] = set()  # these depend on what is not recorded yet
        self._signature_of = cache(self._read_signature)

    def _read_signature(self, name: str) -> _Signature:
        declaration = declaration_of(getattr(self.cls, name))
        assert declaration is not None
        *given, result = get_type_hints(declaration.body, include_extras=True).values()
        if declaration.kind is Kind.DOMAIN:
            (result,) = get_args(result)
        shape_of = self._vocabulary.shape_of
        return _Signature(declaration, tuple(map(shape_of, given)), shape_of(result))

    def holds(self, state: MachineState, name: str, *arguments: Symbolic) -> Term:
        """Return the formula of a method."""
        return self.interpreter.holds(state.find_attribute(name), *arguments)

    def apply(self, state: MachineState, name: str, *arguments: Symbolic) -> Symbolic:
        """Return the value of a declared function."""
        declaration, parameters, result = self._signature_of(name)
        if declaration.kind is Kind.DOMAIN:
            return Members(lambda _: t.TRUE, lambda: [result.list_all("x")])
        if len(arguments) != len(parameters):
            raise UnreadableError(f"`{name}` without its {len(parameters)} arguments")
        flat = [x for shape, y in zip(parameters, arguments, strict=True) for x in shape.flatten(y)]
        parts = result.apply(self._symbol_of(name, state.time), flat)
        value = result.build(parts)
        if not state.is_causal:
            return value
        if declaration.when is not None:
            is_recorded = self.interpreter.holds(declaration.when, state, *arguments)
            return choose(is_recorded, value, result.build([*map(unspecified, parts)]))
        if parts[0].function in self._prophetic:
            raise UnreadableError(f"`{name}` here, since it depends on the future")
        return value

    def _symbol_of(self, name: str, time: str) -> str:
        kind = self._signature_of(name).declaration.kind
        key = name, time if kind in (Kind.OBSERVED, Kind.VARIABLE, Kind.DERIVED) else ""
        if key not in self._symbols:
            self._symbols[key] = None
            try:
                self._symbols[key] = self._define(*key)
            except UnreadableError:
                del self._symbols[key]
                raise
        if (symbol := self._symbols[key]) is None:
            if kind is Kind.RECORDED and time == BEFORE:  # what was recorded in earlier steps
                return f"history.{name}"
            raise InternalError(f"the definition of {name} depends on itself")
        return symbol

    def _define(self, name: str, time: str) -> str:
        """Add the axioms of a function, and return the name of its symbols."""
        signature = self._signature_of(name)
        (kind, body, when), result = vars(signature.declaration).values(), signature.result
        families, xs = signature.list_arguments()
        arguments, call = [f.value for f in families], self.interpreter.call
        causal = replace(self.step, is_causal=True)
        value, guard, is_in_step = None, t.TRUE, kind not in (Kind.DERIVED, Kind.PARAMETER)
        match kind:
            case Kind.OBSERVED if time == AFTER:
                value = self.apply(self.before, name, *arguments)
                guard = t.negate(t.equal(xs[0], self.me))
            case Kind.VARIABLE if time == AFTER:
                value = call(body, causal, *arguments)
            case Kind.RECORDED:
                was, now = (
                    self.interpreter.holds(when, x, *arguments)
                    for x in (causal.find_attribute("before"), causal)
                )
                value, guard = call(body, causal, *arguments), t.conjunction((t.negate(was), now))
            case Kind.DERIVED:
                value = call(body, MachineState(self, time), *arguments)
            case Kind.PARAMETER if self._parameters is not None:
                value = self._read_view(self._parameters, name, arguments)
            case _:
                pass
        is_defined = value is not None or kind is Kind.RECORDED
        trial = _state_law(result, result.apply("trial", xs), value) if is_defined else t.TRUE
        used = {*t.function_symbols_in(trial)}
        is_changing = bool(time) and (kind is not Kind.DERIVED or bool(used & self._changing))
        symbol = "tag." + name if kind is Kind.TAG else f"history.{name}" + f".{time}" * is_changing
        parts = result.apply(symbol, xs)
        functions = [x.function for x in parts if x.function is not None]
        if functions[0] in self.names:
            return symbol
        self.names |= dict.fromkeys(functions, name)
        self._changing.update(functions if is_changing else ())
        if kind is Kind.RECORDED or (not is_in_step and used & self._prophetic):
            self._prophetic.update(functions)
        tags = t.conjunction(x for f in families for x in f.tags)
        for f, part in zip(functions, parts, strict=True):
            self._vocabulary.axioms[f] = [t.forall(xs, t.TRUE, tags, [(part,)])]
        if is_defined:
            old = result.apply(self._symbol_of(name, BEFORE), xs) if is_in_step and time else ()
            patterns = [(x,) for x in (*parts, *old)]
            law = t.forall(xs, t.TRUE, t.implies(guard, _state_law(result, parts, value)), patterns)
            (self.in_step if is_in_step else self.in_state).update({f: [law] for f in functions})
            if not is_in_step and result.sorts == (t.BOOL,) and not isinstance(value, Choice):
                half = t.implies(*result.flatten(value), *parts)
                self.sufficient[functions[0]] = [t.forall(xs, t.TRUE, half, patterns)]
            self.frames.update({f: [law] for f in functions if kind is Kind.OBSERVED})
        return symbol

    def observe(self, view: type[Any], *given: Symbolic) -> Iterator[Term]:
        """Yield the definitions of what is observed of ``me`` after a step. The fields of the view
        are the history before it, and the ``given`` values."""
        instance = self.interpreter.call(view, replace(self.before, is_causal=True), *given)
        for name in members_of(self.cls, Kind.OBSERVED):
            signature = self._signature_of(name)
            _, *rest = signature.list_arguments()[0]
            arguments, xs = [f.value for f in rest], [x for f in rest for x in f.binders]
            parts = signature.result.apply(self._symbol_of(name, AFTER), [self.me, *xs])
            law = _state_law(signature.result, parts, self._read_view(instance, name, arguments))
            yield t.forall(xs, t.TRUE, law, [tuple(x for f in rest for x in f.tags)])

    def _read_view(self, view: Object, name: str, arguments: Sequence[Symbolic]) -> Symbolic:
        """Return the value of a view's method. It must be a plain value of the function's type:
        a proof assumes the law of a ``Choice``, which no value of that type might meet."""
        value = self.interpreter.call(self.interpreter.read_attribute(view, name), *arguments)
        method = f"the method `{name}` of the view"
        if value is None and self._signature_of(name).result.sorts == (PAYLOAD,):
            return None  # the view leaves this parameter open
        if isinstance(value, Choice):
            raise UnreadableError(f"`last`, `first` or `some` in {method}")
        try:
            parts = self._signature_of(name).result.flatten(value)
        except AttributeError:
            raise UnreadableError(f"{method}, which returns a value of the wrong type") from None
        self._vocabulary.check_members(parts, method)
        return value

    def describe_first_state(self) -> Iterator[Term]:
        """Yield the formulas that the state ``before`` is the first."""
        for kind in (Kind.OBSERVED, Kind.VARIABLE):
            for name in members_of(self.cls, kind):
                signature = self._signature_of(name)
                xs = signature.list_arguments()[1]
                part, *_ = parts = signature.result.apply(self._symbol_of(name, BEFORE), xs)
                value = signature.result.build(parts)
                if isinstance(value, Maybe) or (value is part and part.sort in (t.INT, t.BOOL)):
                    zero = t.FALSE if part.sort == t.BOOL else t.int_literal(0)
                    yield t.forall(xs, t.TRUE, t.equal(part, zero), [(part,)])

    def list_lasting_conditions(self) -> Iterator[tuple[str, Term]]:
        """Yield, for each recorded function, the formula that a step keeps its condition true."""
        for name in members_of(self.cls, Kind.RECORDED):
            signature = self._signature_of(name)
            families, xs = signature.list_arguments()
            when, arguments = signature.declaration.when, [f.value for f in families]
            was, now = (
                self.interpreter.holds(when, x, *arguments) for x in (self.before, self.after)
            )
            yield name, t.forall(xs, was, now)


def _state_law(shape: Shape, parts: Sequence[Term], value: Symbolic) -> Term:
    """Return the formula that the parts of a function's value are those of its definition."""
    if isinstance(value, Choice):
        return value.law(shape.build(parts))
    return t.conjunction(map(_equate, parts, shape.flatten(value)))


def _equate(symbol: Term, value: Term) -> Term:
    """A quantifier gets one polarity in each half, so that the solver can Skolemise it."""
    if symbol.sort == t.BOOL and any(x.binders for x in t.subterms(value)):
        return t.conjunction((t.implies(symbol, value), t.implies(value, symbol)))
    return t.equal(symbol, value)
