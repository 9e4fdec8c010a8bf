"""Translation validation: before a green result, compare the translation with plain Python.

Plain Python defines what a specification means. Every engine runs a translation of it: generated
Python, native code, a circuit, or first-order formulas. Instead of trusting the translators, each
run compares its own translation with plain Python on a sample of its own states. A disagreement
ends the run with exit code 70, unless it is about node code: ``check`` then falls back on plain
Python, and ``prove`` refuses the line.

- ``check``, ``simulate`` and ``compare`` take an initial state, the deepest, one for each action
  and each branch that was reached, and random or permuted others. They compare initial states,
  steps, properties and constraints; in native code also each state's set of successors, its number
  of steps per action, and the graph for liveness. Unless the model is tiny, properties and
  constraints are also compared on recombinations of these states, where they are often false.
- These, ``bound`` and ``prove`` compare steps and safety properties on up to 48 boundary states,
  whose integers are at or next to the specification's literals and constants. There are none if
  ``/`` could round, and none in native code or circuits.
- ``bound`` compares the circuit's states, enabled steps and properties on 16 behaviours of the
  requested length.
- ``prove`` and ``prove --bounded`` compare the encoded axioms, initial states, actions, invariants
  and goals on a state for each action, and on reachable and arbitrary well-typed states.
  ``prove`` also compares a step for each branch (:mod:`..induction.validation.branches`).
- ``prove Foo.tla`` also compares the import with the evaluator, with up to 44 other assignments of
  the constants, some chosen to reach guarded parts. A warning names the lines that none executes.
- A TLA+ module in native code is compared with the evaluator on its initial states, the deepest,
  one for each action, and random others.

Native code records the branches of ``if``, ``match`` and conditional expressions. It does not
record the operands of ``and`` and ``or``, or branches in comprehensions, on constants or in the
memoised expressions of node code. For those, the validator looks through 1,000 states for one that
takes each branch, and may find none. It does the same for all branches in ``simulate``, with
``--cluster``, and for the part of a search before a ``resume``.

**Source** A. Pnueli, M. Siegel and E. Singerman, "Translation Validation" (TACAS 1998). They prove
each translation correct; we test it, so states outside the sample remain trusted.
"""
