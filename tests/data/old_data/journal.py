"""The node class of the generated folders of `run`. The samples name its types: do not edit."""
import zlib

from ballotproof import Cluster, Durable, Node, Sort, record


class Id(Sort): ...


@record
class Append:
    text: str
    count: int


class Journal(Node[Id, bool]):
    lines: Durable[list[str]] = []
    counts: Durable[dict[str, int]] = {}

    def on_request(self, request: Append) -> None:
        for _ in range(request.count):
            self.lines.append(request.text)
        if request.count:
            self.counts[request.text[:8]] = len(self.lines)
        self.output(zlib.crc32(repr((list(self.lines), sorted(self.counts.items()))).encode()))


class Journals(Cluster[Journal]):
    def requests(self, node: Id) -> frozenset[Append]:
        return frozenset({Append("a", 1)})
