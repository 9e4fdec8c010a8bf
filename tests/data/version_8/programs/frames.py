"""A host of paxos.Node that decodes messages as paxos.Message, and so has flow control.

It writes the frames that its nodes send to frames.txt. If that file exists, it reads them instead.
"""
from collections import deque
from pathlib import Path

import msgspec

from ballotproof import paxos

file, decode = Path("frames.txt"), msgspec.json.Decoder(paxos.Message).decode
nodes = {n: paxos.Node(n, voters=(1, 2, 3)) for n in (1, 2, 3)}
frames, chosen = [], []


def settle(first, effects, lost=()):
    mail = deque((first, x) for x in effects)
    while mail:
        sender, x = mail.popleft()
        if isinstance(x, paxos.Send) and x.to not in lost:
            frames.append(msgspec.json.encode(x.message))
            mail += ((x.to, y) for y in nodes[x.to].receive(sender, decode(frames[-1])))
        elif isinstance(x, paxos.Deliver):
            chosen.append((sender, x.value))


settle(1, nodes[1].timeout(paxos.Timer.ELECTION))
settle(1, nodes[1].propose(b"x"))
settle(1, nodes[1].propose(b"y"), lost=(2, 3))
for _ in range(5):
    settle(1, nodes[1].timeout(paxos.Timer.HEARTBEAT))
print(sorted(map(repr, chosen)))
if not file.exists():
    file.write_bytes(b"\n".join(frames) + b"\n")
stored = file.read_bytes().splitlines()
print(sorted({type(decode(x)).__name__ for x in stored}))
print(all(msgspec.json.encode(decode(x)) == x for x in stored))
