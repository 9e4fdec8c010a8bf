"""The formula of a fact means what its Python does, and a wrong fact is explained."""

import pytest

from ballotproof.spec.lang.errors import UsageError

from .attempts import attempt, write

VARIANT = """
class Mine(Raft):
    def may_commit(self, index: int) -> bool:
        return self.current_term == self.term_at(index)
"""
# Each true formula, and a false one that differs from it in one operation.
PAIRS = [
    ("len(node.log) >= 0", "len(node.log) > 0"),
    ("0 <= node.commit_index <= len(node.log)", "0 <= node.commit_index < len(node.log)"),
    ("max(node.commit_index, 1) >= 1", "min(node.commit_index, 1) >= 1"),
    ("node.commit_index // 2 <= node.commit_index", "node.commit_index * 2 <= node.commit_index"),
    ("node.current_term % 2 < 2", "node.current_term % 2 < 1"),
    ("-node.commit_index <= 0", "node.commit_index - 1 <= -1"),
    ("len(node.log[:1]) <= 1", "len(node.log[:1]) == 1"),
    ("len(node.log[1:]) <= len(node.log)", "len(node.log[1:]) == len(node.log)"),
    ("len(node.log[-1:]) <= 1", "len(node.log[-2:]) <= 1"),
    ("len(node.log[: -1 - len(node.log)]) == 0", "len(node.log[: -1 - node.commit_index]) == 0"),
    ("node.log[: len(node.log)] == node.log", "node.log[:-1] == node.log"),
    (
        "not node.log or node.log[-1] == node.log[len(node.log) - 1]",
        "not node.log or node.log[-1] == node.log[0]",
    ),
    ("all(x.term == x.term for x in node.log)", "any(x.term == x.term for x in node.log)"),
    ("node.me in node.votes | {node.me}", "node.me in node.votes & {node.me}"),
    ("node.me not in node.votes - {node.me}", "node.me not in node.votes"),
    ("node.votes <= frozenset(Id)", "frozenset(Id) <= node.votes"),
    ("node.votes - {node.me} <= node.votes", "node.votes - {node.me} < node.votes"),
    ("node.voted_for is None or node.voted_for in Id", "node.voted_for in (None, node.me)"),
    (
        "node.me in node.match_index or node.match_index.get(node.me, 7) == 7",
        "node.match_index.get(node.me, 7) == 7",
    ),
    ("(node.current_term, 0) < (node.current_term, 1)", "(node.current_term, 0) < (1, 0)"),
    ("(1 if node.log else 0) <= len(node.log)", "(0 if node.log else 1) <= len(node.log)"),
    ("not node.commit_index or node.commit_index > 0", "not node.commit_index"),
    ("not node.votes or any(s in node.votes for s in Id)", "not node.votes"),
    ("(len(node.match_index) == 0) == (not node.match_index)", "len(node.match_index) == 0"),
    ("(len(node.votes) > 0) == bool(node.votes)", "(len(node.votes) != 0) == (not node.votes)"),
    ("(1 > len(node.match_index)) == ({} == node.match_index)", "1 <= len(node.match_index)"),
    ("node.match_index != {} or node.me not in node.match_index", "node.match_index == {}"),
    ("node.role != Role.LEADER or h.leads(node.me)", "node.role == Role.LEADER or h.total() == 0"),
    ("node.commit_index <= h.total()", "node.commit_index == h.total()"),
]


def state_facts(prefix, formulas):
    return "".join(
        f"\n@fact\ndef {prefix}_{i}(h: History, node: Mine) -> bool:\n    return {x}\n"
        for i, x in enumerate(formulas)
    )


@pytest.mark.critical
def test_the_solver_and_python_agree_on_each_fact(tmp_path):
    true, false = zip(*PAIRS, strict=True)
    file = write(tmp_path, VARIANT + state_facts("true", true) + state_facts("false", false))
    is_proved, proof = attempt(file, samples=False)
    own = {k: x for k, x in proof.facts.items() if k.startswith(("true_", "false_"))}
    wrong = {x for x in own if x.startswith("false_")}
    assert is_proved
    assert own.keys() - proof.result.alive == wrong
    del proof.sampler.find_violations
    assert proof.sampler.find_violations([*own.values()], 12).keys() == wrong


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("def f(h, node):\n    return True", "do not say what it is about; write `"),
        ("def f(h: History, node: int):\n    return True", "do not say what it is about"),
        ("def f(h: History, node: Mine):\n    return node.nothing > 0", "nothing"),
        ("def f(h: History, node: Mine):\n    return (len(node.log) or 1) > 1", "comparison"),
        ("def f(h: History, node: Mine):\n    return len() > 0", "len with these arguments"),
        ("def f(h: History, node: Mine):\n    return len({1, 2}) < 3", "only with 0"),
        ("def f(h: History, node: Mine):\n    return str(node.me) != ''", "str"),
        ("def f(h: History, node: Mine):\n    raise Exception", "this statement"),
        ("def f(h: History, node: Mine):\n    return f(h, node)", "recursive"),
        ("def f(h: History, node: Mine):\n    return 3 not in node.votes", "do not fit"),
        ("def f(h: History, node: Mine):\n    return node.role != 'leader'", "type Role"),
        ("def f(h: History, node: Mine):\n    return isinstance(node.current_term, int)", "record"),
        ("def f(h: History, node: 'Role.Nobody'):\n    return True", "do not say what it is about"),
        ("def f(h: History, node: Mine):\n    if node.log:\n        return True", "on each path"),
        ("def f(h: History, node: Mine):\n    return len(node.log)", "True or False"),
        (
            "def f(h: History, node: Mine):\n    return getattr(node, 'term_at', 0) > 0",
            "do not fit",
        ),
        (
            "def f(h: History, node: Mine):\n    return max(1 for _ in (1,) if node.log) > 0",
            "empty",
        ),
        (
            "def f(h: History, node: Mine):\n    return node.log[0] == node.log[0]",
            "raises an error in a run of the code",
        ),
    ],
)
def test_a_fact_that_cannot_be_used_is_refused_with_its_place(text, message, tmp_path):
    file = write(tmp_path, f"{VARIANT}\n@fact\n{text}\n")
    with pytest.raises(UsageError, match=rf"{file.name}:\d+.*{message}"):
        attempt(file)


def test_a_fact_inside_a_class_is_refused(tmp_path):
    file = write(tmp_path, f"{VARIANT}\n    @fact\n    def f(self):\n        return True\n")
    with pytest.raises(UsageError, match=rf"{file.name}:\d+: the fact f is a method; move it"):
        attempt(file)
