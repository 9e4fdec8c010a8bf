"""Check that the ghost state of a proof does not change the behaviour of its protocol.

Ghost fields are the fields that the proof's extension of the protocol adds. Erasing them must leave
every action as it was, and nothing that remains may depend on them. Each behaviour of the protocol
is then the projection of a behaviour of the extension, so what holds for the extension holds for
the protocol.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping

from ....spec.lang.classes import replace
from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ....spec.lang.linearization import follows_linearization_points
from ....spec.lang.proof import Proof
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import Sort, UnionSort

__all__ = [
    "check_only_ghost_state_added",
    "erase_ghosts",
    "forget_iteration_orders",
    "ghost_fields",
    "is_alpha_equivalent_property",
]

Block = tuple[n.Stmt, ...]
Stays = Callable[[n.Stmt], bool]


def ghost_fields(of: n.Spec, extended: n.Spec) -> frozenset[str]:
    """Return the names of the fields that the extension adds."""
    return frozenset(f.name for f in extended.fields) - {f.name for f in of.fields}


def forget_iteration_orders(spec: n.Spec) -> n.Spec:
    """Replace ``frozenset(T)`` by ``T``. They differ only in which elements a quantifier or a loop
    may skip, and the first-order encoding proves that no element raises an error."""

    def forget(e: n.Expr) -> n.Expr:
        e = walk.map_children(forget, e)
        if isinstance(e, n.WholeSort | n.SubsetMembers) and e.as_set:
            return replace(e, as_set=False)
        return e

    return walk.map_spec_expressions(forget, spec)


def check_only_ghost_state_added(proof: Proof, of: n.Spec, extended: n.Spec) -> None:
    """Check that an extension adds only ghost state. Both specifications have helpers inlined.

    Actions must be equal once the assignments to ghost fields are erased, up to the names of
    locals. An action that the extension adds may write ghost fields only. The protocol's properties
    and assumptions must be unchanged, and no assumption may be added.

    **Errors** SpecError (BP80x) at the first difference.
    """
    ghosts = ghost_fields(of, extended)
    _check_original_fields_kept(proof, of, extended)
    old = {a.name: a for a in of.actions}
    new = {a.name: a for a in extended.actions}
    for name, action in old.items():
        if name not in new:
            at = proof.at("protocol")
            raise Diagnostic.GHOST_CHANGES_ACTION.error(at, action=name, protocol=of.name)
        _check_action_same_modulo_ghosts(action, new[name], ghosts, of)
    _check_action_same_modulo_ghosts(of.init, extended.init, ghosts, of)
    for name, action in new.items():
        if name not in old:
            written = walk.fields_written(erase_ghosts(action.body, ghosts))
            if written:
                raise Diagnostic.PROOF_ACTION_ADDED.error(
                    _span_of_first_assignment(action.body, written) or action.span,
                    name=name,
                    protocol=of.name,
                    field=min(written),
                )
    _check_original_properties_kept(proof, of, extended)


def _check_original_fields_kept(proof: Proof, of: n.Spec, extended: n.Spec) -> None:
    given = {f.name: f for f in extended.fields}
    for f in of.fields:
        if f.name not in given or (given[f.name].sort, given[f.name].network) != (
            f.sort,
            f.network,
        ):
            span = given[f.name].span if f.name in given else proof.at("protocol")
            raise Diagnostic.PROOF_FIELD.error(span, name=f.name, protocol=of.name)


def _check_original_properties_kept(proof: Proof, of: n.Spec, extended: n.Spec) -> None:
    """Check that the extension keeps the protocol's properties and adds no assumption."""
    claims = (
        n.PropertyKind.INVARIANT, n.PropertyKind.STEP_INVARIANT, n.PropertyKind.ASSUMPTION,
    )  # fmt: skip
    new = {p.name: p for p in extended.properties if p.kind in claims}
    old = {p.name: p for p in of.properties if p.kind in claims}
    for name, p in old.items():
        if name not in new:
            raise Diagnostic.PROOF_CLAIM.error(proof.at("protocol"), name=name, protocol=of.name)
        if name == "linearizable" and follows_linearization_points(proof.protocol, proof.of):
            continue  # the witness implies it
        if not is_alpha_equivalent_property(p, new[name]):
            raise Diagnostic.PROOF_CLAIM.error(new[name].span, name=name, protocol=of.name)
    for name, p in new.items():
        if p.kind is n.PropertyKind.ASSUMPTION and name not in old:
            raise Diagnostic.PROOF_ASSUMPTION.error(p.span, name=name, protocol=of.name)


def is_alpha_equivalent_property(a: n.Property, b: n.Property) -> bool:
    """Return whether two properties are equal up to the names of their locals."""
    own = {x.name: x.name for x in a.parameters}
    bodies = [_alpha_normalise(p.body, own) for p in (a, b)]
    return (a.kind, a.parameters, bodies[0]) == (b.kind, b.parameters, bodies[1])


def _check_action_same_modulo_ghosts(
    old: n.Action, new: n.Action, ghosts: frozenset[str], of: n.Spec
) -> None:
    needed = _unused_fallible_expressions(old.body)
    body = erase_ghosts(new.body, ghosts, needed)
    for e in walk.subexpressions(body):
        if isinstance(e, n.Field) and e.name in ghosts:
            raise Diagnostic.GHOST_READ.error(e.span, name=e.name, action=new.name)
    # Parameters keep their names, which no local may take.
    own = {p.name: p.name for p in old.parameters}
    heads = [[(p.name, _in_one_order(p.sort), p.drawn) for p in a.parameters] for a in (old, new)]
    original = erase_ghosts(old.body, ghosts, needed)
    if heads[0] != heads[1] or (
        body != original and _alpha_normalise(body, own) != _alpha_normalise(original, own)
    ):
        raise Diagnostic.GHOST_CHANGES_ACTION.error(new.span, action=new.name, protocol=of.name)


def _in_one_order(sort: Sort) -> Sort:
    """The bases of a proof may name the messages in another order than those of its nodes."""
    if isinstance(sort, UnionSort):
        return UnionSort(tuple(sorted(sort.records, key=lambda x: x.name)))
    return sort


def _unused_fallible_expressions(body: Block) -> tuple[n.Expr, ...]:
    """Return the expressions whose values are unused, but that may raise an error.

    The extension must evaluate them too, since definedness is proved only for the extension.
    """

    def evaluated_expressions(block: Block) -> list[n.Expr]:
        return [e for s in walk.statements_in(block) for e in walk.direct_expressions(s)]

    every = evaluated_expressions(body)
    lost = Counter(map(id, every)) - Counter(
        map(id, evaluated_expressions(erase_ghosts(body, frozenset())))
    )
    return tuple(e for e in every if id(e) in lost and walk.may_raise_error(e))


def _span_of_first_assignment(body: Block, fields: Iterable[str]) -> Span | None:
    wanted = set(fields)
    for s in walk.statements_in(body):
        if isinstance(s, n.Assign) and s.field in wanted:
            return s.span
    return None


# ------------------------------------------------------------------------------------ erasure
def erase_ghosts(body: Block, ghosts: frozenset[str], needed: Collection[n.Expr] = ()) -> Block:
    """Remove the assignments to ghost fields from a block, and the code that only served them.

    Statements that evaluate one of the ``needed`` expressions are kept.
    """
    places = {e.span for e in needed} - {n.NOWHERE}  # expanding a helper renames its locals

    def must_keep(s: n.Stmt) -> bool:
        return any(e in needed or e.span in places for e in walk.direct_expressions(s))

    while True:
        made = _without_unused_locals(
            _without_repeated_domain_guards(_without_ghost_assignments(body, ghosts, must_keep)),
            must_keep,
        )
        if made == body:
            return made
        body = made


def _without_ghost_assignments(body: Block, ghosts: frozenset[str], stays: Stays) -> Block:
    def filter_statement(s: n.Stmt) -> n.Stmt | None:
        match s:
            case n.Assign() if s.field in ghosts:
                return None
            case n.Branch(then=(), orelse=()) | n.Loop(body=()) if not stays(s):
                return None
            case _:
                return s

    return walk.rewrite_statements(filter_statement, body)


def _without_repeated_domain_guards(body: Block) -> Block:
    """Remove the guards that repeat how a parameter was drawn.

    An extension that reads the parameter first has to write ``require(m in ...)`` itself, and the
    original action then repeats it.
    """
    drawn: dict[str, n.Expr] = {}
    made: list[n.Stmt] = []
    for s in body:
        match s:
            case n.Choose():
                drawn[s.name] = s.domain
            case n.Require(condition=n.In(of=n.Var(name=name), collection=domain)):
                if name in drawn and _is_same_domain(drawn[name], domain):
                    continue
            case _:
                written = walk.fields_written((s,))
                given = {x.name for x in walk.statements_in((s,)) if isinstance(x, n.Let)}
                drawn = {
                    x: d
                    for x, d in drawn.items()
                    if not walk.fields_read(d) & written and not walk.variable_names(d) & given
                }
        made.append(s)
    return tuple(made)


def _is_same_domain(a: n.Expr, b: n.Expr) -> bool:
    """Each expansion of a helper, such as ``inbox``, gives its variables new names."""
    return a == b or _alpha_normalise((n.Return(a),)) == _alpha_normalise((n.Return(b),))


def _without_unused_locals(body: Block, stays: Stays) -> Block:
    """Remove the assignments to locals that are never read."""
    used = walk.variable_names(body)
    return walk.rewrite_statements(
        lambda s: None if isinstance(s, n.Let) and s.name not in used and not stays(s) else s, body
    )


def _alpha_normalise(body: Block, names: Mapping[str, str] | None = None) -> Block:
    """Rename all bound names of a block canonically, in order of appearance."""
    renaming = dict(names or {})
    for name in walk.bound_names(body):
        renaming.setdefault(name, f"local {len(renaming)}")

    def canonical_name(name: str) -> str:
        return renaming.get(name, name)

    def rename_in_expression(e: n.Expr) -> n.Expr:
        match e := walk.map_children(rename_in_expression, e):
            case n.Var() | n.LetIn():
                return replace(e, name=canonical_name(e.name))
            case n.Fold():
                generators = tuple(replace(g, name=canonical_name(g.name)) for g in e.generators)
                return replace(e, generators=generators)
            case n.MapComprehension():
                return replace(e, names=tuple(map(canonical_name, e.names)))
            case _:
                return e

    def rename_in_statement(s: n.Stmt) -> n.Stmt:
        if isinstance(s, n.Choose):
            return replace(s, name=canonical_name(s.name), sort=_in_one_order(s.sort))
        return replace(s, name=canonical_name(s.name)) if isinstance(s, n.Let | n.Loop) else s

    return walk.rewrite_statements(
        rename_in_statement, (walk.map_statement_expressions(rename_in_expression, s) for s in body)
    )
