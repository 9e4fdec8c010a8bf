"""Remove the refused statements from methods, so that a later stage can look at the others."""

from __future__ import annotations

import ast
import copy

from ....spec.lang.errors import SpecError
from ....spec.lang.source import method_ast
from ....spec.lang.syntax_trees import locate
from ..annotations import AnnotationTranslator
from ..normal_form.variables import blocks_in

__all__ = ["remove_refused_statements"]


def remove_refused_statements(found: AnnotationTranslator, errors: SpecError) -> bool:
    """Change the normal forms of the methods that have failed. Return whether any has changed."""
    places = [x for e in errors.each for x in (e.span, *e.again) if x is not None]
    is_changed = False
    for method in found.failed_methods:
        tree = found.normal_forms.setdefault(method, copy.deepcopy(method_ast(method)))
        for line in {x.line for x in places if x.file == method.__code__.co_filename}:
            around = [
                (block, s)
                for block in blocks_in(tree)
                for s in block
                if s.lineno <= line <= (s.end_lineno or s.lineno)
                and not isinstance(s, ast.Pass | ast.Raise)
            ]
            for block, s in around[-1:]:
                has_return = any(isinstance(x, ast.Return) for x in ast.walk(s))
                fail = ast.Raise(ast.Name("AssertionError", ast.Load()), None)
                block[block.index(s)] = locate(fail if has_return else ast.Pass(), s)
                is_changed = True
    return is_changed
