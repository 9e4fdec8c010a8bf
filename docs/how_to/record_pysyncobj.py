import random
import sys

from pysyncobj import SyncObj, SyncObjConf, node, syncobj, transport

from ballotproof import Recorder

UNSEEN = ["timeout", "become_leader", "client_request", "advance_commit"]
log = Recorder(sys.stdout, "raft.libraries", sizes={"Server": 3, "Term": 9}, unseen=UNSEEN)
queue, tick, isolated = [], 0, None
syncobj.monotonicTime = lambda: tick / 20  # simulated time


class Server(transport.Transport):
    def __init__(self, name, others):
        super().__init__(None, None, None)
        self.name, conf = name, SyncObjConf(autoTick=False)
        self.raft = SyncObj(name, others, conf, nodeClass=node.Node, transport=self)
        for other in others:
            self._onNodeConnected(node.Node(other))

    def state(self):  # PySyncObj's log begins with a dummy entry, so its indices are one higher
        x = self.raft.getStatus()
        indices = {"commit": x["commit_idx"] - 1, "log": {"length": x["log_len"] - 1}}
        return {"term": f"t{x['raft_term']}", **indices}

    def send(self, peer, message):
        ends, state = {"s": self.name, "r": peer.id}, self.state()
        m, steps = {"source": self.name, "dest": peer.id, "term": state["term"]}, []
        if message["type"] == "request_vote":
            log.record(self.name, "request_vote", ends, **state)
            steps = [("handle_request_vote", m)]
        elif message["type"] == "response_vote":
            steps = [("handle_vote", m | {"granted": True})]
        elif message["type"] == "append_entries":  # the specification sends one entry at a time
            empty, m["commit"] = not message["entries"], state["commit"]
            for n, _ in enumerate(message["entries"] or [None], message["prevLogIdx"] - 1):
                log.record(self.name, "replicate", ends | {"n": n, "empty": empty}, **state)
                part = {"prev_index": n, "entry": None if empty else {}}
                steps.append(("handle_append_entries", m | part))
        elif message["type"] == "next_node_idx" and message["success"]:
            steps = [("handle_append_reply", m | {"match": message["next_node_idx"] - 2})]
        if isolated not in ends.values():
            queue.append((servers[peer.id], node.Node(self.name), message, steps))


random.seed(1)
names = ["s1", "s2", "s3"]
servers = {s: Server(s, [r for r in names if r != s]) for s in names}
for tick in range(120):
    server = servers[names[tick % 3]]
    isolated = str(server.raft._getLeader()) if tick == 40 else isolated if tick < 90 else None
    server.raft.doTick()
    while queue:
        server, sender, message, steps = queue.pop(0)
        for step, m in steps:
            log.record(server.name, step, {"m": m})
        server._onMessageReceived(sender, message)
        log.record(server.name, **server.state())
