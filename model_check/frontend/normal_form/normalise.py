"""Apply the rewrites of this package in their order."""

from __future__ import annotations

import ast
import copy
from collections.abc import Callable, Set
from functools import partial
from typing import Any

from ....spec.lang.source import method_ast
from ....spec.lang.syntax_trees import names_in
from .counting import count_by_while
from .exceptions import Succeeds, remove_try
from .generators import flatten_comprehensions, return_list
from .grouping import fold_grouping
from .lazy_values import inline_lazy_values
from .library_calls import expand_library_calls, has_usual_builtins
from .list_building import fold_list_building
from .local_functions import inline_local_functions
from .loop_exits import declare_results_of_loops, remove_else_of_while
from .operands import choose_operands, list_unordered_tuples
from .refusals import EFFECTS, OPERANDS, RECURSION, TUPLES, Refusal, refused_with
from .sequencing import sequence_effects
from .tail_calls import remove_tail_calls
from .variables import Function, Versions, rename_bound_variables, split_into_webs

__all__ = ["is_stricter", "normalise"]


def normalise(
    method: Callable[..., Any], refusals: Set[Refusal], *, is_node: bool, is_final: bool
) -> Function:
    """Return the normal form of a method. Each node keeps the position of its source.
    Only node code gets new loops, since plain Python takes over there if one runs too long.
    ``is_final`` says that a call of the method's name in its own body calls this method."""
    refused = partial(refused_with, refusals, method.__code__.co_filename)
    tree, versions = copy.deepcopy(method_ast(method)), Versions()
    # Plain Python finds the domain of an action's parameter by its name.
    is_step = hasattr(method, "__kind__") or method.__name__ == "init"
    has_owner = "." in method.__qualname__ and "staticmethod" not in names_in(*tree.decorator_list)
    fixed = [x.arg for x in tree.args.args[: None if is_step else has_owner]]
    if not is_step:
        tree.args.args += tree.args.kwonlyargs
        tree.args.kwonlyargs, tree.args.kw_defaults = [], []
        return_list(tree, method, versions)
        if is_node and is_final and any(map(refused(*RECURSION), ast.walk(tree))):
            remove_tail_calls(tree, is_method=has_owner)
    remove_try(tree, method, fixed[0] if fixed else None)
    rename_bound_variables(tree, versions)
    if is_node:
        count_by_while(tree, method, versions)
    sequence_effects(tree, refused(*EFFECTS), versions)
    choose_operands(tree, refused(*OPERANDS))
    if has_usual_builtins(method):
        list_unordered_tuples(tree, refused(*TUPLES))
    expand_library_calls(tree, method, versions)
    flatten_comprehensions(tree)
    inline_local_functions(tree, versions)
    remove_else_of_while(tree, versions)
    split_into_webs(tree, versions, fixed)
    inline_lazy_values(tree)
    flatten_comprehensions(tree)  # a generator may now be the source of another
    if has_usual_builtins(method):
        fold_grouping(tree, method, versions)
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
    return new > old
