"""Apply the rewrites of this package in their order."""

from __future__ import annotations

import ast
import copy
import inspect
from collections.abc import Callable, Sequence, Set
from functools import partial
from typing import Any

from ....spec.lang.nodes.default_dicts import list_default_dicts
from ....spec.lang.resolution import resolve_name
from ....spec.lang.source import method_ast
from ....spec.lang.syntax_trees import names_in
from .callables import call_chosen_functions, copy_higher_order_helpers
from .counting import count_by_while
from .default_dicts import remove_default_dicts
from .exceptions import Succeeds, remove_try
from .generators import flatten_comprehensions, return_list
from .grouping import fold_grouping
from .heaps import expand_heap_operations
from .iterators import count_quorums, list_iterators
from .lazy_values import inline_lazy_values
from .library_calls import expand_library_calls, has_usual_builtins
from .list_building import fold_list_building
from .local_functions import inline_local_functions
from .loop_exits import declare_results_of_loops, remove_else_of_while
from .merges import rewrite_merges
from .operands import choose_operands, list_unordered_tuples
from .refusals import CHAINS, EFFECTS, OPERANDS, RECURSION, TUPLES, Refusal, refused_with
from .sequencing import sequence_effects, split_chained_assignments
from .signatures import remove_vague_annotations
from .tail_calls import remove_tail_calls
from .variables import (
    Function,
    Versions,
    is_noted_stricter,
    rename_bound_variables,
    split_into_webs,
)

__all__ = ["is_stricter", "normalise"]


def normalise(
    method: Callable[..., Any], refusals: Set[Refusal], owners: Sequence[type], *, is_node: bool
) -> Function:
    """Return the normal form of a method. Each node keeps the position of its source.
    Only node code gets new loops, since plain Python takes over there if one runs too long.
    ``owners`` are the records that have this method."""

    def find_method(name: str) -> Any:
        first, *others = [inspect.getattr_static(x, name, None) for x in owners] or [None]
        return first if all(x is first for x in others) else None

    find = partial(resolve_name, method) if method.__qualname__ == method.__name__ else find_method
    is_final = find(method.__name__) is method
    refused = partial(refused_with, refusals, method.__code__.co_filename)
    tree, versions = copy.deepcopy(method_ast(method)), Versions()
    # Plain Python finds the domain of an action's parameter by its name.
    is_step = hasattr(method, "__kind__") or method.__name__ == "init"
    has_owner = "." in method.__qualname__ and "staticmethod" not in names_in(*tree.decorator_list)
    fixed = [x.arg for x in tree.args.args[: None if is_step else has_owner]]
    if not is_step:
        if len(fixed) == has_owner and not (tree.args.kwonlyargs or tree.args.defaults):
            tree.args.args += [tree.args.vararg] if tree.args.vararg else []
            tree.args.vararg = None
        tree.args.args += tree.args.kwonlyargs
        tree.args.kwonlyargs, tree.args.kw_defaults = [], []
        return_list(tree, method, versions)
        remove_vague_annotations(tree, method)
        if is_node and is_final and any(map(refused(*RECURSION), ast.walk(tree))):
            remove_tail_calls(tree, is_method=has_owner)
    copy_higher_order_helpers(tree, method, find_method, versions)
    remove_try(tree, method, fixed[0] if fixed else None)
    call_chosen_functions(tree, method, fixed[0] if fixed else None, versions)
    split_chained_assignments(tree, refused(*CHAINS))
    rename_bound_variables(tree, versions)
    if is_node:
        count_by_while(tree, method, versions)
        if has_usual_builtins(method):
            expand_heap_operations(tree, method, versions)
    sequence_effects(tree, refused(*EFFECTS), versions)
    choose_operands(tree, refused(*OPERANDS))
    if has_usual_builtins(method):
        list_unordered_tuples(tree, refused(*TUPLES))
        list_iterators(tree, method, versions)
    expand_library_calls(tree, method, versions)
    flatten_comprehensions(tree)
    inline_local_functions(tree, versions)
    remove_else_of_while(tree, versions)
    split_into_webs(tree, versions, fixed)
    inline_lazy_values(tree, method)
    flatten_comprehensions(tree)  # a generator may now be the source of another
    if has_usual_builtins(method):
        count_quorums(tree, method, versions)
        if is_node:
            rewrite_merges(tree, refused(*TUPLES), versions)
        fold_grouping(tree, method, versions)
        fields = {
            f"{owner}.{k}": x for owner in fixed[:1] for k, x in list_default_dicts(owners).items()
        }
        members = (x for owner in owners for base in owner.__mro__ for x in vars(base).items())
        properties = {name for name, x in members if isinstance(x, property)}
        if remove_default_dicts(tree, method, fields, properties, versions):
            fold_grouping(tree, method, versions)
            sequence_effects(tree, refused(*EFFECTS), versions)
    if fold_list_building(tree, method):
        split_into_webs(tree, versions, fixed)
    if not is_step:
        declare_results_of_loops(tree, versions)
    return ast.fix_missing_locations(tree)


def is_stricter(tree: Function, method: Callable[..., Any]) -> bool:
    """Return whether a normal form may fail where its method does not: a new ``while`` has a limit
    on its rounds, and a former ``try`` catches only the error of its own lookup."""
    new, old = (
        sum(isinstance(x, ast.While | Succeeds) for x in ast.walk(whole))
        for whole in (tree, method_ast(method))
    )
    return new > old or is_noted_stricter(tree)
