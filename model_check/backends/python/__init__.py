"""Generate the Python source that the interpreter runs: one function per action and property.

The source is meant to be read (``ballotproof show --python``): locals keep their names, and each
statement follows a comment with its line of the specification. These optimisations preserve the
meaning:

- sorts are numbered, so sizes, quorums, constants and keys of maps are literals;
- parameters are bound by loops, each opened just before the first statement that mentions it, so
  that a guard on the first parameter is tested before the second is enumerated;
- a state is a tuple of cells (:mod:`..state_layout`), and a statement makes a new version of a
  cell, so that nothing has to be undone between two choices.

**Order of evaluation** is that of the IR, from left to right and lazily: what a guard protects is
evaluated only if the guard holds, so generated code fails in the states in which Python does.

:mod:`.tables` has what the functions share, :mod:`.module_builder` emits the functions, and
:mod:`.function_builder` holds the state of emitting one. :mod:`.statements` emits statements, and
:mod:`.conditions` guards and property results. Each IR expression becomes one Python expression, in
:mod:`.value_expressions` or :mod:`.collections`.
"""

from .module_builder import GeneratedFunction, GeneratedModule, emit_module

__all__ = ["GeneratedFunction", "GeneratedModule", "emit_module"]
