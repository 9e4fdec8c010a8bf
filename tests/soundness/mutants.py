"""Mutants of the front end: each reverts one soundness fix, in this process.

``MUTANTS[name]`` is a case file and a context manager. Inside the context, the front end translates
the file wrongly again, so tests can show that another defence catches the fault. Load the file
inside the context with :func:`load`, which never reuses a module.
"""

from __future__ import annotations

import ast
import dataclasses
import itertools
import sys
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from pathlib import Path
from types import ModuleType
from typing import Any, NamedTuple
from unittest.mock import patch

from ballotproof.model_check.frontend import annotations as sorts
from ballotproof.model_check.frontend import faults, helpers, loops, method, read, reading
from ballotproof.model_check.frontend.constructs import (
    assignments,
    branches,
    calls,
    displays,
    names,
    operators,
    patterns,
)
from ballotproof.spec.lang import resolution, source

__all__ = ["CASES", "MUTANTS", "Mutant", "load"]

CASES = Path(__file__).resolve().parent / "cases"
_numbers = itertools.count()


class Mutant(NamedTuple):
    case: Path
    reverted: Callable[[], AbstractContextManager[None]]


def load(case: Path) -> ModuleType:
    """Run a case file as a new module."""
    module = ModuleType(f"{case.stem}_{next(_numbers)}")
    module.__file__ = str(case)
    sys.modules[module.__name__] = module
    exec(compile(case.read_bytes(), str(case), "exec", dont_inherit=True), vars(module))
    return module


def _mutant(case: str, *patches: tuple[object, str, object]) -> tuple[str, Mutant]:
    @contextmanager
    def reverted() -> Iterator[None]:
        with ExitStack() as stack:
            for owner, name, replacement in patches:
                stack.enter_context(patch.object(owner, name, replacement))
            yield

    return case, Mutant(CASES / f"{case}.py", reverted)


def _giving(value: object) -> Callable[..., Any]:
    return lambda *_, **__: value


def _second(_: object, second: object) -> object:
    return second


def _key_by_name(d: method.Declared, function: Any, after: bool = False) -> str:
    return f"{function.__qualname__}{chr(39) * after}"


def _range_by_spelling(m: method.Method, func: ast.expr, scope: object) -> bool:
    return ast.unparse(func) == "range"


def _arguments_zipped(m: method.Method, cls: type, node: ast.Call) -> list[Any]:
    return list(zip([f.name for f in dataclasses.fields(cls)], node.args, strict=False))


def _parts_in_field_order(m: method.Method, pattern: ast.MatchClass) -> list[Any]:
    fields = [f.name for f in dataclasses.fields(m.glob(ast.unparse(pattern.cls)))]
    named = zip(pattern.kwd_attrs, pattern.kwd_patterns, strict=True)
    return [*zip(fields, pattern.patterns, strict=False), *named]


def _without_parameters(function: ast.FunctionDef) -> frozenset[str]:
    stored = (x for x in ast.walk(function) if isinstance(x, ast.Name))
    return frozenset(x.id for x in stored if isinstance(x.ctx, ast.Store))


_ANY_CLASS = (sorts, "check_value_class", _giving(None))
_ANY_PROTOCOL = (read, "check_protocol_class", _giving(None))
_DROPS_OPERANDS = (operators, "after_evaluating", _second)

MUTANTS: dict[str, Mutant] = dict(
    [
        _mutant("shared_set", (assignments, "live_alias", _giving(None))),
        _mutant("made_helpers", (helpers, "_key", _key_by_name)),
        _mutant("or_of_sets", (method.Method, "is_truth_only", _giving(False))),
        _mutant("truth_in_loop", (reading, "result_variables", _giving(()))),
        _mutant("named_field", (assignments, "_note_identity", _giving(None))),
        _mutant("inherited_hook", _ANY_CLASS),
        _mutant("own_range", (displays, "_is_range", _range_by_spelling)),
        _mutant("keyword_field", (patterns, "_parts", _parts_in_field_order)),
        _mutant("lost_index", _DROPS_OPERANDS),
        _mutant("extra_argument", (calls, "_positional", _arguments_zipped)),
        _mutant("captured_in_loop", (branches, "_captured", _giving(frozenset()))),
        _mutant("guard_in_loop", (loops, "_read_by_guards", _giving(frozenset()))),
        _mutant("called_node", (faults, "_apart_from", _second)),
        _mutant("early_return", (faults, "_may_return", _giving(False))),
        _mutant("early_initial_value", (faults, "_may_return", _giving(False))),
        _mutant("assigned_eq", _ANY_CLASS),
        _mutant("inherited_order", _ANY_CLASS),
        _mutant("init_only_field", _ANY_CLASS),
        _mutant("own_setattr", _ANY_PROTOCOL),
        _mutant("shared_constant", _ANY_PROTOCOL),
        _mutant("int_subclass", (names, "_is_literal", lambda x: isinstance(x, int))),
        _mutant("member_by_spelling", (patterns, "_member", lambda _, x: [f"member {x.attr}"])),
        _mutant("guard_binds_in_loop", (branches, "_captured_under_guard", _giving(set()))),
        _mutant("captured_field", (patterns, "_check_subject", _giving(None))),
        _mutant("field_twice_in_pattern", (patterns, "_check_fields", _giving(None))),
        _mutant("super_in_generator", (calls, "_super_problem", _giving(None))),
        _mutant("unbound_in_comprehension", (displays, "_unbound", lambda x, _: x.fork())),
        _mutant("parameter_hides_global", (resolution, "local_names", _without_parameters)),
        _mutant("dead_global", (helpers, "statements_in", _giving(()))),
        _mutant("other_text", (source, "_is_compiled_from", _giving(True))),
        _mutant("frozenset_in_set_field", (assignments, "_note_kind", _giving(None))),
        _mutant("set_as_argument", (calls, "_check_place", _giving(None))),
        _mutant("single_key", (calls, "_check_keys", _giving(None))),
        _mutant("lost_member", _DROPS_OPERANDS),
        _mutant("lost_part", (operators, "strict_test", _second)),
        _mutant("unhashable_element", (operators, "_check_container", _giving(None))),
        _mutant(
            "private_parameter",
            (helpers, "_check_name", _giving(None)),
            (reading, "_is_consequence", reading.follows),
        ),
    ]
)
"""With the interpreter, each of these gives a wrong "holds", except for three. ``guard_in_loop``
does so only with symmetry reduction; ``called_node`` and ``early_return`` are internal errors.

``other_text`` is the one that comparing with the Python engine cannot see: that engine compiles
the methods again from their text.
"""
