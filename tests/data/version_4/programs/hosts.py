"""Host three servers of each core, and print what they deliver."""
from ballotproof.impl.core import Deliver, Receive, Send, TimerExpired
from ballotproof.impl.paxos import single_decree
from ballotproof.impl.paxos.multi import server as multi, step as multi_step
from ballotproof.impl.raft import requests, step as raft_step
from ballotproof.impl.raft.config import Config
from ballotproof.impl.raft.configuration import Configuration
from ballotproof.impl.raft.records import Durable
from ballotproof.impl.raft.restart import recovered
from ballotproof.impl.raft.server import Role, Timer

ALL = (0, 1, 2)


def host(step, servers, inputs):
    delivered = []
    for first in inputs:
        queue = [(0, first)]
        for n, given in queue:
            servers[n], effects = step(servers[n], given)
            queue += [(e.to, Receive(n, e.message)) for e in effects if isinstance(e, Send)]
            delivered += [(n, e.value) for e in effects if isinstance(e, Deliver)]
    return delivered


def raft_by_stages(s, given):
    after, effects = raft_step.handle_input(s, given)
    if after.role is Role.LEADER:
        after, more = raft_step.advance_membership_transfer_and_reads(s, after)
        effects += more
    result = raft_step.finish_step(s, after, effects)
    assert result == raft_step.step(s, given)
    return result


def multi_by_stages(s, given):
    after, effects = multi_step.handle_input(s, given)
    result = multi_step.finish_step(s, after, effects=effects)
    assert result == multi_step.step(s, given)
    return result


servers = [recovered(n, Configuration(ALL), Durable(), Config())[0] for n in ALL]
for n in (1, 2):  # after a start, a server waits for a leader before it votes
    servers[n] = raft_step.step(servers[n], TimerExpired(Timer.ELECTION))[0]
inputs = TimerExpired(Timer.ELECTION), TimerExpired(Timer.ELECTION), requests.Propose(b"x"), TimerExpired(Timer.HEARTBEAT)
out = host(raft_by_stages, servers, inputs)
print(sorted((n, x.index, x.entry.payload) for n, x in out if isinstance(x, requests.Applied)))

servers = [multi.recover(n, multi.initial_durable_state(ALL), multi.Options())[0] for n in ALL]
inputs = TimerExpired(multi.Timer.ELECTION), multi.Propose(b"x"), TimerExpired(multi.Timer.HEARTBEAT)
out = host(multi_by_stages, servers, inputs)
print(sorted((n, x.slot, x.entry.command) for n, x in out if isinstance(x, multi.SlotChosen)))

servers = [single_decree.recover(n, ALL, single_decree.Durable()) for n in ALL]
print(sorted(host(single_decree.step, servers, [single_decree.Propose(b"x")])))
