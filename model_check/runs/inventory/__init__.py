"""The inventory of a user's file, against which every verdict is checked.

:mod:`.items` lists what the user wrote, by plain introspection. It must not ask discovery, the
cluster model or the contract's binding, since it is there to notice what they have lost.
:mod:`.coverage` lists what the models and proofs of a command really have, and ``judge`` warns of
each item that neither they nor a stage have covered.
"""
