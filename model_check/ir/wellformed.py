"""The IR verifier: the invariants that each pass may assume and must preserve.

The front end has already reported all errors of the user, so a violation is a bug in ballotproof.
It raises InternalError with the node's text and source location.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import field
from enum import Enum
from typing import NoReturn, assert_never, cast

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import InternalError
from . import nodes as n
from .show import show_expr, show_stmt
from .sorts import (
    BOOL,
    INT,
    BagSort,
    ElementSort,
    EnumSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    TupleSort,
    UnionSort,
    is_ordered,
    is_subsort,
    record_alternatives,
)
from .walk import children, subexpressions

__all__ = ["LoweringStage", "always_returns", "check_wellformed"]
Leaf = n.Field | n.NextField | n.Constant | n.Literal | n.LeastElement | n.WholeSort


class LoweringStage(Enum):
    """How far a specification has been lowered by the passes."""

    READ = "read"  # the output of the front end
    EFFECTS_INLINED = "effects inlined"  # actions are flat: no EffectCall, no Return
    INLINED = "inlined"  # no Call either: helpers are gone, properties are one expression


def _containers_match(a: Sort, b: Sort, related: Callable[[Sort, Sort], bool]) -> bool:
    """Return whether both are options, sequences, sets or bags, with ``related`` elements."""
    for kind in (OptionSort, SeqSort, SetSort, BagSort):
        if isinstance(a, kind) and isinstance(b, kind):
            return related(a.of, b.of)
    return False


def check_wellformed(spec: n.Spec, stage: LoweringStage) -> None:
    """Check that ``spec`` satisfies the invariants of this stage.

    **Errors** InternalError, which names the node and its source location.
    """
    _Verifier(spec, stage).check_spec()


Scope = dict[str, Sort]


@dataclass
class _Verifier:
    spec: n.Spec
    stage: LoweringStage
    declared: dict[str, Sort] = field(default_factory=dict)
    after_allowed: bool = False
    reads_after: dict[str, bool] = field(default_factory=dict)

    # ------------------------------------------------------------------------------ errors
    def fail(self, node: n.Node, what: str) -> NoReturn:
        shown = _format_node(node)
        raise InternalError(f"{node.span}: {what}, in `{shown}` ({self.stage.value})")

    def require(self, condition: bool, node: n.Node, what: str) -> None:
        if not condition:
            self.fail(node, what)

    def require_sort(self, e: n.Expr, sort: Sort, node: n.Node) -> None:
        """Check that ``e`` has a subsort of ``sort``."""
        if not is_subsort(e.sort, sort):
            self.fail(node, f"expected {sort}, found {e.sort} of `{show_expr(e)}`")

    # ------------------------------------------------------------------------ declarations
    def check_spec(self) -> None:
        spec = self.spec
        self.declared = {f.name: f.sort for f in spec.fields}
        for kind, names in (
            ("field", [f.name for f in spec.fields]),
            ("action", [a.name for a in spec.actions]),
            ("function", [f.name for f in spec.functions]),
            ("property", [p.name for p in spec.properties]),
            ("record", [r.name for r in spec.records]),
        ):
            twice = {x for x in names if names.count(x) > 1}
            self.require(not twice, spec, f"{kind} {', '.join(sorted(twice))} declared twice")
        if self.stage is LoweringStage.EFFECTS_INLINED:
            effects = [f for f in spec.functions if f.result is None]
            self.require(not effects, spec, "helpers called for their effect were not inlined")
        elif self.stage is LoweringStage.INLINED:
            self.require(not spec.functions, spec, "helpers were not inlined")
        for action in (spec.init, *spec.actions):
            self.check_action(action)
        for function in spec.functions:
            self.check_function(function)
        for p in spec.properties:
            self.check_property(p)
        for r in spec.refinements:
            self.check_refinement(r)

    def check_action(self, a: n.Action) -> None:
        drawn = {p.name for p in a.parameters if p.drawn}
        chosen = [s.name for s in a.body if isinstance(s, n.Choose)]
        if self.stage is not LoweringStage.READ:
            self.require(
                sorted(chosen) == sorted(drawn), a, "not one Choose for each drawn parameter"
            )
        for p in a.parameters:
            if not p.drawn:
                self.require(_is_enumerable(p.sort), a, f"{p.name}: {p.sort} must be drawn")
        scope: Scope = {p.name: p.sort for p in a.parameters if not p.drawn}
        waiting = {p.name: p.sort for p in a.parameters if p.drawn}
        self.check_block(a.body, _BlockContext(scope, waiting, effects=True, result=None, top=True))

    def check_function(self, f: n.Function) -> None:
        scope: Scope = dict(f.parameters)
        effects = f.result is None
        self.after_allowed = True  # a helper may read the state after the step
        self.require(effects or not f.writes, f, "a helper with a value writes fields")
        waiting = dict(f.parameters) if effects else {}
        self.check_block(
            f.body, _BlockContext(scope, waiting, effects, f.result, top=True, helper=True)
        )
        self.after_allowed = False
        self.require(effects or always_returns(f.body), f, "may end without a value")

    def check_property(self, p: n.Property) -> None:
        self.after_allowed = p.kind is n.PropertyKind.STEP_INVARIANT
        if self.stage is LoweringStage.INLINED:
            one = len(p.body) == 1 and isinstance(p.body[0], n.Return)
            self.require(one, p, "not one Return")
        self.require(
            not p.parameters or p.kind in n.LIVENESS,
            p,
            "parameters on a property that is not a liveness property",
        )
        for x in p.parameters:
            self.require(
                _is_enumerable(x.sort) and not x.drawn,
                p,
                f"{x.name}: {x.sort} cannot be a parameter",
            )
        scope: Scope = {x.name: x.sort for x in p.parameters}
        self.check_block(p.body, _BlockContext(scope, {}, effects=False, result=p.result, top=True))
        self.require(always_returns(p.body), p, "may end without a value")
        self.after_allowed = False

    def check_refinement(self, r: n.Refinement) -> None:
        scope: Scope = {}
        for let in r.bindings:
            self.check_expression(let.value, scope)
            scope[let.name] = let.value.sort
        mapped = [name for name, _ in r.mapping]
        wanted = [f.name for f in r.abstract.fields]
        self.require(sorted(mapped) == sorted(wanted), r, "does not give every abstract field once")
        for name, value in r.mapping:
            self.check_expression(value, scope)
            self.require_sort(value, r.abstract.field(name).sort, r)
        if self.stage is LoweringStage.READ:
            check_wellformed(r.abstract, LoweringStage.READ)

    # -------------------------------------------------------------------------- statements
    def check_block(self, body: Iterable[n.Stmt], b: _BlockContext) -> None:
        for s in body:
            self.check_statement(s, b)

    def check_statement(self, s: n.Stmt, b: _BlockContext) -> None:
        match s:
            case n.Require():
                self.require(b.effects, s, "a guard in a property or helper with a value")
                self.check_expression(s.condition, b.scope)
                self.require_sort(s.condition, BOOL, s)
            case n.Choose():
                self.require(b.effects, s, "a choice in a property or helper with a value")
                self.check_choose(s, b)
            case n.Let():
                self.check_expression(s.value, b.scope)
                if s.name in b.scope:
                    self.require_sort(s.value, b.scope[s.name], s)
                else:
                    b.scope[s.name] = s.value.sort
            case n.Assign():
                self.require(b.effects, s, "a property or helper with a value changes the state")
                self.require(s.field in self.declared, s, f"no field {s.field}")
                self.check_expression(s.value, b.scope)
                self.require_sort(s.value, self.declared[s.field], s)
            case n.Branch():
                self.check_expression(s.test, b.scope)
                self.require_sort(s.test, BOOL, s)
                then, orelse = b.copy_for_nested_block(), b.copy_for_nested_block()
                self.check_block(s.then, then)
                self.check_block(s.orelse, orelse)
                for name, sort in _scope_after_branch(s, then.scope, orelse.scope).items():
                    b.scope.setdefault(name, sort)
            case n.Loop():
                self.check_expression(s.domain, b.scope)
                self.require_unbound(s.name, b.scope, s)
                self.require_element_sort(s.domain, s.sort, s)
                inner = b.copy_for_nested_block()
                inner.scope[s.name] = s.sort
                self.check_block(s.body, inner)
            case n.EffectCall():
                self.check_effect_call(s, b)
            case n.Return():
                self.check_return(s, b)
            case _:
                assert_never(s)

    def check_choose(self, s: n.Choose, b: _BlockContext) -> None:
        self.require(b.top, s, "a choice that is not at the top level")
        self.check_expression(s.domain, b.scope)
        element = self.element_sort(s.domain, s)
        self.require(
            is_subsort(s.sort, element) or is_subsort(element, s.sort),
            s,
            f"{element} is never {s.sort}",
        )
        if not b.helper:
            self.require(s.name in b.waiting, s, f"{s.name} is not drawn, or chosen already")
        b.waiting.pop(s.name, None)
        b.scope[s.name] = s.sort

    def check_effect_call(self, s: n.EffectCall, b: _BlockContext) -> None:
        self.require(self.stage is LoweringStage.READ, s, "a helper call was not inlined")
        self.require(b.effects, s, "a property or helper with a value performs a helper")
        f = self.function_named(s.function, s)
        self.require(f.result is None, s, f"{f.name} has a value")
        self.require(len(s.args) == len(f.parameters), s, "wrong number of arguments")
        chosen = {c.name for c in f.body if isinstance(c, n.Choose)} | self.forwarded_parameters(f)
        for e, (name, sort) in zip(s.args, f.parameters, strict=True):
            if isinstance(e, n.Var) and e.name in b.waiting and e.name not in b.scope:
                self.require(name in chosen, s, f"{e.name} is used before it is chosen")
                b.waiting.pop(e.name)
                b.scope[e.name] = e.sort
            else:
                self.check_expression(e, b.scope)
            self.require_sort(e, sort, s)

    def forwarded_parameters(self, f: n.Function) -> set[str]:
        """Return the parameters that a helper passes to another one, which may choose them."""
        return {
            e.name
            for s in f.body
            if isinstance(s, n.EffectCall)
            for e in s.args
            if isinstance(e, n.Var)
        }

    def check_return(self, s: n.Return, b: _BlockContext) -> None:
        if b.result is None:
            self.require(s.value is None, s, "a value is returned")
            self.require(self.stage is LoweringStage.READ, s, "a return in an action")
            return
        if s.value is None:
            self.fail(s, "no value is returned")
        self.check_expression(s.value, b.scope)
        self.require_sort(s.value, b.result, s)

    def function_named(self, name: str, node: n.Node) -> n.Function:
        found = [f for f in self.spec.functions if f.name == name]
        self.require(bool(found), node, f"no helper {name}")
        return found[0]

    # ------------------------------------------------------------------------- expressions
    def require_unbound(self, name: str, scope: Mapping[str, Sort], node: n.Node) -> None:
        self.require(name not in scope, node, f"{name} is bound already")

    def element_sort(self, domain: n.Expr, node: n.Node) -> Sort:
        """Return the sort of the elements of a finite domain."""
        match domain.sort:
            case SetSort() | BagSort() | SeqSort():
                return domain.sort.of
            case SubsetSort():
                return domain.sort.of
            case _:
                self.fail(node, f"{domain.sort} is not a domain")

    def require_element_sort(self, domain: n.Expr, sort: Sort, node: n.Node) -> None:
        found = self.element_sort(domain, node)
        self.require(is_subsort(found, sort), node, f"expected elements {sort}, found {found}")

    def check_expression(self, e: n.Expr, scope: Scope) -> None:
        """Check that each node has the sort that its parts imply, and that names are bound."""
        match e:
            case n.Fold():
                self.check_fold(e, scope)
            case n.MapComprehension():
                self.check_map_comprehension(e, scope)
            case n.LetIn():
                self.check_expression(e.value, scope)
                self.require_unbound(e.name, scope, e)
                self.check_expression(e.body, {**scope, e.name: e.value.sort})
                self.require_sort(e.body, e.sort, e)
            case n.Var():
                self.require(e.name in scope, e, f"{e.name} is not bound")
                # A record may be used as the union that a helper expects.
                bound = scope[e.name]
                self.require(is_subsort(bound, e.sort), e, f"{e.name} is of sort {bound}")
            case _ if isinstance(e, Leaf):
                self.check_leaf(e)
            case _:
                self.check_operation(e, scope)

    def check_fold(self, e: n.Fold, scope: Scope) -> None:
        inner = dict(scope)
        for g in e.generators:
            self.check_expression(g.domain, inner)
            self.require_unbound(g.name, inner, e)
            self.require_element_sort(g.domain, g.sort, e)
            inner[g.name] = g.sort
            if g.where is not None:
                self.check_expression(g.where, inner)
                self.require_sort(g.where, BOOL, e)
        self.check_expression(e.body, inner)
        if e.default is not None:
            self.check_expression(e.default, scope)
            self.require_sort(e.default, e.sort, e)
            self.require(e.op in (n.FoldOp.MIN, n.FoldOp.MAX), e, "a default that is never taken")
        match e.op:
            case n.FoldOp.ALL | n.FoldOp.ANY:
                self.require_sort(e.body, BOOL, e)
                self.require(e.sort == BOOL, e, "not a bool")
            case n.FoldOp.LOOP:
                self.require_sort(e.body, e.sort, e)
            case n.FoldOp.SUM:
                self.require_sort(e.body, INT, e)
                self.require(e.sort == INT, e, "not an int")
            case n.FoldOp.MIN | n.FoldOp.MAX:
                self.require_sort(e.body, e.sort, e)
                present = e.sort.of if isinstance(e.sort, OptionSort) else e.sort
                self.require(is_ordered(present), e, f"{e.sort} has no order")
            case n.FoldOp.SET | n.FoldOp.SEQ:
                wanted = SetSort if e.op is n.FoldOp.SET else SeqSort
                if not isinstance(e.sort, wanted):
                    self.fail(e, f"sort {e.sort}")
                self.require_sort(e.body, e.sort.of, e)
            case _:
                assert_never(e.op)

    def check_map_comprehension(self, e: n.MapComprehension, scope: Scope) -> None:
        if not isinstance(e.sort, MapSort):
            self.fail(e, f"sort {e.sort}")
        keys = _key_sorts(e.sort)
        self.require(len(keys) == len(e.names), e, "not one name for each part of the key")
        inner = dict(scope)
        for name, sort in zip(e.names, keys, strict=True):
            self.require_unbound(name, inner, e)
            inner[name] = sort
        self.check_expression(e.value, inner)
        self.require_sort(e.value, e.sort.value, e)

    def check_leaf(self, e: Leaf) -> None:
        match e:
            case n.Field() | n.NextField():
                self.require(e.name in self.declared, e, f"no field {e.name}")
                self.require(self.declared[e.name] == e.sort, e, f"is a {self.declared[e.name]}")
                if isinstance(e, n.NextField):
                    self.require(self.after_allowed, e, "no state after a step here")
            case n.Constant():
                self.require((e.name, e.sort) in self.spec.constants, e, f"no constant {e.name}")
            case n.Literal():
                self.check_literal(e)
            case n.LeastElement():
                self.require(e.sort.ordered, e, f"{e.sort} has no first element")
            case n.WholeSort():
                self.require(e.sort == SetSort(e.of), e, f"sort {e.sort}")
                self.require(_is_enumerable(e.of), e, f"{e.of} is not finite")
            case _:
                assert_never(e)

    def check_literal(self, e: n.Literal) -> None:
        match e.value:
            case None:
                self.require(isinstance(e.sort, OptionSort), e, f"None of sort {e.sort}")
            case bool():
                self.require(e.sort == BOOL, e, f"bool of sort {e.sort}")
            case int() if isinstance(e.sort, EnumSort):
                self.require(0 <= e.value < len(e.sort.members), e, "no such member")
            case int():
                self.require(e.sort == INT, e, f"int of sort {e.sort}")
            case _:
                assert_never(e.value)

    def check_operation(self, e: n.Expr, scope: Scope) -> None:
        for part in children(e):
            self.check_expression(part, scope)
        if isinstance(e, n.Call):
            self.check_call(e)
            return
        implied = self.check_operands_and_infer_sort(e)
        if implied is not None:
            self.require(is_subsort(implied, e.sort), e, f"sort {e.sort}, implied {implied}")

    def check_call(self, e: n.Call) -> None:
        self.require(self.stage is not LoweringStage.INLINED, e, "a helper call was not inlined")
        f = self.function_named(e.function, e)
        if f.result is None:
            self.fail(e, f"{f.name} has no value")
        self.require(len(e.args) == len(f.parameters), e, "wrong number of arguments")
        for a, (_, sort) in zip(e.args, f.parameters, strict=True):
            self.require_sort(a, sort, e)
        self.require(is_subsort(f.result, e.sort), e, f"sort {e.sort}, found {f.result}")
        self.require(
            self.after_allowed or not self.reads_next_state(f), e, "no state after a step here"
        )

    def reads_next_state(self, f: n.Function) -> bool:
        """Return whether a helper, or one it calls, reads the state after the step."""
        if f.name not in self.reads_after:
            self.reads_after[f.name] = False
            self.reads_after[f.name] = any(
                isinstance(e, n.NextField)
                or (
                    isinstance(e, n.Call)
                    and self.reads_next_state(self.function_named(e.function, e))
                )
                for e in subexpressions(f.body)
            )
        return self.reads_after[f.name]

    def check_operands_and_infer_sort(self, e: n.Expr) -> Sort | None:
        """Check the operands of an operation, and return the sort that they imply."""
        e = cast("n.AnyExpr", e)
        match e:
            case n.Record():
                self.require(len(e.args) == len(e.sort.fields), e, "wrong number of fields")
                for arg, (_, sort) in zip(e.args, e.sort.fields, strict=True):
                    self.require_sort(arg, sort, e)
                return e.sort
            case n.Attr():
                for record in self.require_record_expression(e.of, e):
                    found = record.field(e.name)
                    if found is None:
                        self.fail(e, f"{record} has no field {e.name}")
                    self.require(
                        is_subsort(found, e.sort) or _is_optional_of(found, e.sort), e, f"{found}"
                    )
                return e.sort
            case n.IsRecord():
                self.require(
                    e.record in self.require_record_expression(e.of, e), e, f"is never {e.record}"
                )
                return BOOL
            case n.Cast():
                known = self.require_record_expression(e.of, e)
                wanted = self.require_record_sort(e.sort, e)
                self.require(all(r in known for r in wanted), e, f"is never {e.sort}")
                return e.sort
            case n.Tuple():
                return TupleSort(tuple(x.sort for x in e.items))
            case n.TupleItem():
                if not isinstance(e.of.sort, TupleSort):
                    self.fail(e, f"{e.of.sort} is not a tuple")
                self.require(0 <= e.index < len(e.of.sort.items), e, "no such item")
                return e.of.sort.items[e.index]
            case n.Some():
                self.require(not isinstance(e.of.sort, OptionSort), e, "an option of an option")
                return OptionSort(e.of.sort)
            case n.Unwrap():
                return self.require_option(e.of, e)
            case n.IsNone():
                self.require_option(e.of, e)
                return BOOL
            case n.Not():
                self.require_sort(e.of, BOOL, e)
                return BOOL
            case n.And() | n.Or():
                for p in e.parts:
                    self.require_sort(p, BOOL, e)
                return BOOL
            case n.Implies():
                self.require_sort(e.left, BOOL, e)
                self.require_sort(e.right, BOOL, e)
                return BOOL
            case n.If():
                self.require_sort(e.test, BOOL, e)
                self.require_sort(e.then, e.sort, e)
                self.require_sort(e.orelse, e.sort, e)
                return e.sort
            case n.Eq():
                left, right = e.left.sort, e.right.sort
                self.require(_are_comparable(left, right), e, f"{left} is never {right}")
                return BOOL
            case n.Lt() | n.Le():
                self.require(e.left.sort == e.right.sort, e, f"{e.left.sort} and {e.right.sort}")
                self.require(is_ordered(e.left.sort), e, f"{e.left.sort} has no order")
                return BOOL
            case n.Add() | n.Sub() | n.Mul() | n.Div() | n.Mod():
                self.require_sort(e.left, INT, e)
                self.require_sort(e.right, INT, e)
                return INT
            case n.Min() | n.Max():
                self.require(e.left.sort == e.right.sort, e, f"{e.left.sort} and {e.right.sort}")
                self.require(is_ordered(e.left.sort), e, f"{e.left.sort} has no order")
                return e.left.sort
            case n.MapGet() | n.MapPut():
                return self.check_map_access(e)
            case n.ConstantMap():
                if not isinstance(e.sort, MapSort):
                    self.fail(e, f"sort {e.sort}")
                self.require_sort(e.value, e.sort.value, e)
                return e.sort
            case n.In():
                element = self.element_sort(e.collection, e)
                self.require(
                    _are_comparable(e.of.sort, element), e, f"{e.of.sort} is never {element}"
                )
                return BOOL
            case n.WithElement() | n.WithoutElement():
                if not isinstance(e.sort, SetSort | BagSort):
                    self.fail(e, f"sort {e.sort}")
                self.require(_are_comparable(e.element.sort, e.sort.of), e, f"{e.element.sort}")
                if isinstance(e, n.WithElement):
                    self.require_sort(e.element, e.sort.of, e)
                return e.collection.sort
            case n.BagCount():
                self.require(isinstance(e.bag.sort, BagSort), e, f"{e.bag.sort} is not a bag")
                return INT
            case n.UnionOf():
                self.require(isinstance(e.sort, SetSort), e, f"sort {e.sort}")
                self.require_sort(e.right, e.sort, e)
                return e.left.sort
            case n.Intersect() | n.SetMinus() | n.IsSubset():
                self.require(isinstance(e.left.sort, SetSort), e, f"{e.left.sort} is not a set")
                x, y = self.element_sort(e.left, e), self.element_sort(e.right, e)
                self.require(_are_comparable(x, y), e, f"{x} is never {y}")
                return BOOL if isinstance(e, n.IsSubset) else e.left.sort
            case n.SetOf() | n.Seq():
                if not isinstance(e.sort, SetSort | BagSort | SeqSort):
                    self.fail(e, f"sort {e.sort}")
                for item in e.items:
                    self.require_sort(item, e.sort.of, e)
                return e.sort
            case n.Size():
                self.element_sort(e.of, e)
                return INT
            case n.SeqItem():
                self.require_sort(e.index, INT, e)
                self.require(isinstance(e.of.sort, SeqSort), e, f"{e.of.sort} is not a sequence")
                return self.element_sort(e.of, e)
            case n.Slice():
                for bound in (e.low, e.high):
                    if bound is not None:
                        self.require_sort(bound, INT, e)
                self.require(isinstance(e.of.sort, SeqSort), e, f"{e.of.sort} is not a sequence")
                return e.of.sort
            case n.Concat():
                self.require(isinstance(e.sort, SeqSort), e, f"sort {e.sort}")
                self.require_sort(e.right, e.sort, e)
                return e.left.sort
            case n.Range():
                self.require_sort(e.low, INT, e)
                self.require_sort(e.high, INT, e)
                return SeqSort(INT)
            case n.SubsetMembers():
                if not isinstance(e.of.sort, SubsetSort):
                    self.fail(e, f"{e.of.sort} has no members")
                return SetSort(e.of.sort.of)
            case n.ClassFilter():
                self.require(
                    isinstance(e.collection.sort, SetSort | BagSort), e, "not a set or bag"
                )
                self.require(
                    _are_comparable(e.record, self.element_sort(e.collection, e)),
                    e,
                    f"never {e.record}",
                )
                return SetSort(e.record)
            case (
                n.Var() | n.Field() | n.NextField() | n.Constant() | n.Literal() | n.LeastElement()
                | n.WholeSort() | n.Fold() | n.MapComprehension() | n.LetIn() | n.Call()
            ):  # fmt: skip
                return e.sort
            case _:
                assert_never(e)

    def require_option(self, e: n.Expr, node: n.Node) -> Sort:
        if not isinstance(e.sort, OptionSort):
            self.fail(node, f"{e.sort} is never None")
        return e.sort.of

    def require_record_expression(self, e: n.Expr, node: n.Node) -> tuple[RecordSort, ...]:
        return self.require_record_sort(e.sort, node)

    def require_record_sort(self, sort: Sort, node: n.Node) -> tuple[RecordSort, ...]:
        return record_alternatives(sort) or self.fail(node, f"{sort} is not a record")

    def check_map_access(self, e: n.MapGet | n.MapPut) -> Sort:
        if not isinstance(e.of.sort, MapSort):
            self.fail(e, f"{e.of.sort} is not a map")
        self.require_sort(e.key, e.of.sort.key, e)
        if isinstance(e, n.MapGet):
            return e.of.sort.value
        self.require_sort(e.value, e.of.sort.value, e)
        return e.of.sort


@dataclass
class _BlockContext:
    """The context of a statement: its scope, the parameters still to choose, its allowed
    effects."""

    scope: Scope
    waiting: dict[str, Sort]
    effects: bool
    result: Sort | None
    top: bool = False
    helper: bool = False

    def copy_for_nested_block(self) -> _BlockContext:
        return _BlockContext(
            dict(self.scope), self.waiting, self.effects, self.result, False, self.helper
        )


# ------------------------------------------------------------------------------------- helpers
def always_returns(body: Iterable[n.Stmt]) -> bool:
    """Return whether every path through the block ends in a Return."""
    return any(
        isinstance(s, n.Return)
        or (isinstance(s, n.Branch) and always_returns(s.then) and always_returns(s.orelse))
        for s in body
    )


def _scope_after_branch(s: n.Branch, then: Scope, orelse: Scope) -> Scope:
    """Return the scope after a branch: what both sides define, or the side that does not return."""
    if always_returns(s.then):
        return orelse
    if always_returns(s.orelse):
        return then
    return {name: sort for name, sort in then.items() if orelse.get(name) == sort}


def _is_enumerable(sort: Sort) -> bool:
    """Return whether a sort is finite without bounds, so that its values can be enumerated."""
    match sort:
        case ElementSort() | SubsetSort() | EnumSort():
            return True
        case OptionSort():
            return _is_enumerable(sort.of)
        case _:
            return sort == BOOL


def _key_sorts(sort: MapSort) -> tuple[Sort, ...]:
    return sort.key.items if isinstance(sort.key, TupleSort) else (sort.key,)


def _is_optional_of(found: Sort, sort: Sort) -> bool:
    """Return whether ``sort`` is the optional form of a field that only some records make
    optional."""
    return isinstance(sort, OptionSort) and is_subsort(found, sort.of)


def _are_comparable(a: Sort, b: Sort) -> bool:
    """Return whether values of these sorts can be compared with ``==``. Records of different
    classes can; they are unequal in every engine."""
    match a, b:
        case ((RecordSort() | UnionSort()), (RecordSort() | UnionSort())):
            return True
        case TupleSort(), TupleSort():
            return len(a.items) == len(b.items) and all(map(_are_comparable, a.items, b.items))
        case MapSort(), MapSort():
            return a.key == b.key and _are_comparable(a.value, b.value)
        case _:
            return is_subsort(a, b) or is_subsort(b, a) or _containers_match(a, b, _are_comparable)


def _format_node(node: n.Node) -> str:
    match node:
        case (
            n.Require() | n.Choose() | n.Let() | n.Assign() | n.Branch() | n.Loop() | n.EffectCall()
            | n.Return()
        ):  # fmt: skip
            return show_stmt(node).split("\n")[0]
        case n.Spec() | n.Action() | n.Function() | n.Property() | n.Refinement():
            return node.name
        case n.FieldDecl() | n.Parameter() | n.Generator():
            return node.name
        case _:
            return show_expr(node)  # type: ignore[arg-type]  # all other nodes are expressions
