"""Further tests of an answer, for the exercises whose own model also holds for a wrong one.

Each text follows the reader's file, and its model "exam" must hold too. static/words.js has a mark
of the same name, which says what the answer lacks.
"""

EXAMS = {
    "handOver": """
from ballotproof import reachable

class Exam(Lease):
    @reachable
    def lock_changes_hands(self) -> bool:
        until = self.mine_until
        return all(until[c] > 0 for c in Client) and any(until[c] > self.now for c in Client)

MODELS.append(Model(name="exam", protocol=Exam, sizes={Client: 2}))
""",
    "goodKeys": """
class Exam(OneKey):
    @reachable
    def key_returns_twice(self) -> bool:
        return any(self.sold[o] and self.number[o] == 4 for o in Office)

MODELS.append(Model(name="exam", protocol=Exam, sizes={Office: 2}))
""",
    "splitVote": """
from ballotproof import reachable

class Exam(Votes):
    @reachable
    def votes_split(self) -> bool:
        return all(any(c in self.votes[s] for s in Server) for c in Server)

MODELS.append(Model(name="exam", protocol=Exam, sizes={Server: 3}))
""",
    "moreOffices": """
MODELS.append(Model(name="exam", protocol=AnyStart, sizes={Office: 5}))
""",
}
