"""A replicated, sharded key-value store that speaks etcd's JSON API, without any I/O.

A request goes from :mod:`.gateway` to the :mod:`.replica` of its Raft group, through the log, and
into that group's :mod:`.state_machine` on every server. :mod:`.node` holds the replicas of one
server. It is the only interface for a host, which is either ``impl/host/cluster`` with sockets and
a disk, or a simulation.
"""
