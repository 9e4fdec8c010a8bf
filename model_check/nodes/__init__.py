"""The search of node code, on tables that are filled by calling the real handlers.

``values`` and ``handlers`` run plain Python and number its results. ``local_graph`` has the steps
of single nodes, and ``predicates`` the properties. ``system`` combines them into an ordinary
transition system, and ``search`` runs the reduced search of ``decoupled`` and ``quotient``.
"""
