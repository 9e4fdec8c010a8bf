"""The replicated class of the generated objects. The samples' logs name its code: do not edit."""
from collections import deque
from dataclasses import dataclass
from enum import Enum

from ballotproof.raft import command, query


class Colour(Enum):
    RED = 1
    BLUE = 2


@dataclass
class Note:
    text: str
    colour: Colour
    weight: float = 0.5


class Notebook:
    def __init__(self):
        self.items = []
        self.table = {}
        self.members = set()
        self.queue = deque()
        self.text = ""
        self.notes = []

    @command
    def extend(self, items: list) -> int:
        self.items += items
        return len(self.items)

    @command
    def put(self, pairs: dict) -> int:
        self.table.update(pairs)
        return len(self.table)

    @command
    def join(self, members: list) -> None:
        self.members.update(members)
        self.queue.extend(members)

    @command
    def write(self, text: str) -> str:
        self.text = text
        return text

    @command
    def note(self, first: Note, count: int) -> None:
        self.notes += [Note(first.text, first.colour, n / 4) for n in range(count)]

    @command
    def take(self, key: object) -> object:
        return self.table.pop(key)

    @query
    def everything(self) -> list:
        return [self.items, self.table, sorted(self.members), self.queue, self.text, self.notes]
