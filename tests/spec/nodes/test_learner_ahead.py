"""A limit of `raft_members`: a new voter may be in a later term than its leader."""

import pytest

from ballotproof import Cluster, Model
from ballotproof.scenarios import Scenario
from ballotproof.spec.nodes.features import CheckQuorum
from ballotproof.spec.nodes.raft import Command, Id, RequestVote, Submit
from ballotproof.spec.nodes.raft_members import AddServer, MembersCluster, RaftMembers, RemoveServer


class Checked(CheckQuorum, RaftMembers): ...


class CheckedCluster(MembersCluster, Cluster[Checked]): ...


@pytest.mark.parametrize(("cluster", "commits"), [(MembersCluster, False), (CheckedCluster, True)])
def test_only_a_leader_that_checks_its_quorum_gets_past_such_a_voter(cluster, commits):
    sizes, constants = {Id: 3, Command: 1}, {"max_term": 9, "max_log": 20}
    with Scenario(Model(name="m", protocol=cluster, sizes=sizes, constants=constants)) as run:
        s1, s2, s3 = run.ids
        (command,) = Command
        run.timeout(s2, "timer")
        run.exchange(s1, s2)
        for removed in (s3, s3, s1):  # the first request only commits a no-op
            run.request(s2, RemoveServer(removed))
            run.exchange(s1, s2)
        run.timeout(s2, "timer")
        run.exchange(s1, s2)
        run.timeout(s3, "timer")  # it has not heard of its removal, and stays down after this
        run.timeout(s3, "timer")
        run.deliver(s3, s1, RequestVote, term=2)
        run.request(s2, AddServer(s1))
        assert (run.nodes[s2].voters(), run.nodes[s2].commit_index) == ({s1, s2}, 3)
        for _ in range(4):
            if cluster is CheckedCluster and run.nodes[s2].heard:
                run.timeout(s2, "quorum")
            run.timeout(s1, "timer")
            run.timeout(s2, "timer")
            run.exchange(s1, s2)
            run.request(s2, Submit(command))
            run.exchange(s1, s2)
        assert (run.nodes[s2].commit_index > 3) == commits
