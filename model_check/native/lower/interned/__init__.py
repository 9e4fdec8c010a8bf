"""A second lowering, for node code: values are numbers, and computations are table lookups.

A server's state has hundreds of lanes, and its ``step`` thousands of nodes, so compiling it takes
minutes. But millions of states of a cluster share a few thousand states of a server. So each value
is interned, and a state is a vector of identifiers: one *slot* for each field or entry of a map.
Native code has only the loops and branches of the actions. It looks up everything else in a memo
table by the identifiers of the operands, and calls the interpreter's code on a miss.

**Source** collapse compression as in Spin, and transition caching as in LTSmin.
"""
