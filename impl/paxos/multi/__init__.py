"""A Multi-Paxos implementation: a replicated log with a reconfigurable group of servers.

**Source** L. Lamport, "Paxos Made Simple" (2001), section 3, whose rules are cited as such; R. van
Renesse, D. Altinbuken, "Paxos Made Moderately Complex" (ACM Computing Surveys 47(3), 2015), for the
window. The specification is ``spec/paxos/reconfiguration.py``.

Each server is proposer, acceptor and learner. One of them is the leader: it has run phase 1 once
for all slots, so a command needs only phase 2. A server that hears from no leader for some time
polls the others, and starts its own ballot if a quorum has lost its leader too.

**Reconfiguration** A change of the group is an ordinary entry. Executed in slot *s*, it determines
who decides the slots from *s* + ``window`` on. So nobody may propose in a slot before all slots at
least ``window`` below it are executed, because its group is unknown until then.

**Stored state** An acceptor that knows the chosen entry of a slot keeps that entry and forgets its
vote there. It answers questions about such a slot with the chosen entry.
"""
