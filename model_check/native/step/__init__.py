"""One step of a cluster of node code, compiled to native code.

:mod:`..lower` packs a whole state into bounded lanes, which suits a complete search of a small
instance. Here every value is one word, and compound values are interned in a heap (hash-consing).
So terms and logs need no bounds, and sizes and constants are parameters at run time: one
compilation serves every instance of a protocol.

* :mod:`.layout` is the map of the memory, and says how each sort is represented.
* :mod:`.heap` and :mod:`.host` are kernels: the operations on values, and on the network.
  :mod:`.interpreted_heap` has faster forms of some for a browser.
* :mod:`.program` lowers a cluster's IR, with :mod:`.own_actions`, :mod:`.statements` and
  :mod:`.expressions`.
* :mod:`.words` converts values, and :mod:`.linking` loads the code.
* :mod:`.compiled_node` calls one handler at a time, through the kernel :mod:`.single_calls`.

The compiled step is not trusted: :mod:`...rounds.comparison` repeats its runs in Python, and
:mod:`...nodes.compiled_calls` its calls.
"""
