"""The lemmas that some features of Raft add. `prove` gives them to each variant."""
