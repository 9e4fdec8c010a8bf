"""Random walks of the cores are explained. `tests/impl/mutants.py` has walks that are not."""

from ballotproof.impl.refine.walks import build_walked_clusters, validate_walks


def test_walks_are_explained():
    for name, cluster in build_walked_clusters():
        taken = validate_walks(cluster, range(5))
        assert taken["advance_commit" if name.startswith("raft") else "accept"], cluster.model.name
