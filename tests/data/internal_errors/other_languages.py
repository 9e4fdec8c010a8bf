"""Every name is in another language. The Hindi and Thai ones have combining marks."""

from enum import Enum

from ballotproof import *
from ballotproof import Cluster, Node


class नोड(Sort): ...


class Кворум(QuorumOf[नोड]): ...


class Färbung(Enum):
    GRÜN = 1
    สีแดง = 2


@record
class संदेश:
    प्रेषक: नोड
    色: Färbung


class Протокол(Protocol):
    सीमा: int
    भेजा: Set[संदेश]

    def init(self) -> None:
        self.सीमा = 0
        self.भेजा = Set()

    def है_हरा(self, ข้อความ: संदेश) -> bool:
        return ข้อความ.色 == Färbung.GRÜN

    @action
    def भेजें(self, कौन: नोड) -> None:
        require(self.सीमा < 2)
        नया = संदेश(कौन, Färbung.GRÜN)
        self.भेजा.add(नया)
        self.सीमा += 1

    @invariant
    def सभी_हरे(self) -> bool:
        return all(self.है_हरा(ม) for ม in self.भेजा) and all(any(True for ผู้ in ग) for ग in Кворум)

    @step_invariant
    def croît(self, après) -> bool:
        return self.सीमा <= après.सीमा


class गूँज(Node[नोड, संदेश, bool]):
    सुना: frozenset[नोड] = frozenset()

    def on_request(self, request: bool) -> None:
        self.broadcast(संदेश(self.me, Färbung.GRÜN))

    def on_message(self, sender: नोड, message: संदेश) -> None:
        self.याद_रखें(message.प्रेषक)
        self.output(message.色 != Färbung.สีแดง)

    def याद_रखें(self, कौन: नोड) -> None:
        self.सुना |= {कौन}


class समूह(Cluster[गूँज]):
    @invariant
    def 一致性_सही(self) -> bool:
        return all(ผล for _, ผล in self.outputs)

    @constraint
    def छोटा(self) -> bool:
        return len(self.outputs) < 3


MODELS = [
    Model(name="大", protocol=Протокол, sizes={नोड: 2}, deadlock=False),
    Model(name="दो", protocol=समूह, sizes={नोड: 2}),
]
