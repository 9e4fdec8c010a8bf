"""Apply the rewrites of this package in their order."""

from __future__ import annotations

import ast
import copy
from collections.abc import Callable
from typing import Any

from ....spec.lang.source import method_ast
from .grouping import fold_grouping
from .lazy_values import inline_lazy_values
from .library_calls import expand_library_calls, has_usual_builtins
from .list_building import fold_list_building
from .local_functions import inline_local_functions
from .loop_exits import declare_results_of_loops, remove_else_of_while
from .variables import Function, Versions, rename_bound_variables, split_into_webs

__all__ = ["normalise"]


def normalise(method: Callable[..., Any]) -> Function:
    """Return the normal form of a method. Each node keeps the position of its source."""
    tree, versions = copy.deepcopy(method_ast(method)), Versions()
    # Plain Python finds the domain of an action's parameter by its name.
    is_step = hasattr(method, "__kind__") or method.__name__ == "init"
    fixed = [x.arg for x in tree.args.args[: None if is_step else "." in method.__qualname__]]
    rename_bound_variables(tree, versions)
    expand_library_calls(tree, method, versions)
    inline_local_functions(tree, versions)
    remove_else_of_while(tree, versions)
    split_into_webs(tree, versions, fixed)
    inline_lazy_values(tree)
    if has_usual_builtins(method):
        fold_grouping(tree, method, versions)
    if fold_list_building(tree, method):
        split_into_webs(tree, versions, fixed)
    if not is_step:
        declare_results_of_loops(tree, versions)
    return ast.fix_missing_locations(tree)
