r"""Translate a TLA+ module into a typed Python specification: the ``ballotproof import`` command.

What the constructs of a module become:

- a constant set of model values; a set of such sets → a ``Sort``; a ``QuorumOf`` or ``SubsetOf``
- strings or model values that one variable or field can hold; PlusCal processes with names and
  numbers → an ``Enum``
- records told apart by a field ``type``, ``mtype``, ``kind``, ``tag``, ``t`` or ``op`` → a
  ``@record`` each
- one model value or string among values of another kind → ``None``
- other values of several kinds in one place → a union of records such as ``SomeInt``
- a function of a fixed set of names, as a variable → a ``Map``
- a function of a range; any other function → a tuple; a set of pairs
- a bag that changes by single elements, also as in Ongaro's ``raft.tla`` → a ``Bag``
- ``CHOOSE`` → ``min``; ``the`` where one value fits; else the first in the order that ``check``
  uses
- ``RECURSIVE``, a recursive function; a fold → ``@recursive(depth=...)``; a loop; ``sum`` where it
  is one
- ``Assert`` in an action → an invariant
- ``[]P``, ``[][A]_v``, ``<>P``, ``[]<>P``, ``<>[]P``, ``P ~> Q``, also under ``\A`` → the property
  of that form
- ``P => []Q``, ``P => <>[]Q`` → a property of a subclass that starts in ``P``, with its own model
- ``Other!Spec`` → a second class and ``@refines``; else an invariant and a step invariant
- ``WF_v(A)``, ``SF_v(A)`` in the specification → ``fairness=[...]`` of the model

What a fact of the configuration implies for every instance that a proof covers:

- a constant is an element or a subset of a sort → it stays one
- a model value is outside a sort → it stays outside
- two sets of model values are disjoint → they stay disjoint
- a definition becomes a sort → it has a value of the same type
- ``CHOOSE`` ranges over strings → it takes them in TLC's order for this configuration
"""
