"""One function of LLVM assembly, written as text while it is made.

A value is the text by which instructions name it. What was computed on every way to an instruction
is not computed again, and a local gets memory only if it is used where its value depends on the
way. So there is little left for LLVM to tidy, which is what takes its time.

**Source** the LLVM Language Reference.
"""

from __future__ import annotations

from collections.abc import Iterable

__all__ = ["Assembly"]


class Assembly:
    """The instructions of a function of so many words, in the order of its text."""

    def __init__(self, parameters: list[str]) -> None:
        self.block = "entry"
        self.open = True  # whether the next instruction can be reached
        self.called: dict[str, None] = {}  # other functions of the program
        self._lines: list[str | tuple[str, str]] = []  # a pair is an assignment to a local
        self._known: dict[str, str] = {}  # the values of instructions and of locals
        self._learnt: list[str] = []
        self._in_memory: dict[str, None] = {}
        self._entered: set[str] = set()
        self._renewed: dict[str, int] = {}
        self._labels = 0
        self._parameters = ", ".join(f"i64 %a{i}" for i in range(len(parameters)))
        for i, name in enumerate(parameters):
            self.assign(name, f"%a{i}")

    def text(self, name: str, linkage: str, attributes: str) -> str:
        made = [
            f"define {linkage} i64 @{name}({self._parameters}) nounwind {attributes} {{\nentry:"
        ]
        made += [f"%.{x} = alloca i64\nstore i64 0, ptr %.{x}" for x in self._in_memory]
        for line in self._lines:
            if isinstance(line, str):
                made.append(line)
            elif line[0] in self._in_memory:
                made.append(f"store i64 {line[1]}, ptr %.{line[0]}")
        return "\n".join([*made, "}"])

    # ------------------------------------------------------------------------ instructions
    def do(self, instruction: str) -> None:
        self._lines.append(instruction)

    def anew(self, instruction: str) -> str:
        """The value of an instruction that may have another one each time."""
        value = f"%v{len(self._lines)}"
        self._lines.append(f"{value} = {instruction}")
        return value

    def pure(self, instruction: str) -> str:
        """The value of an instruction that depends on its operands alone."""
        value = self._known.get(instruction)
        if value is None:
            value = self._known[instruction] = self.anew(instruction)
            self._learnt.append(instruction)
        return value

    # ------------------------------------------------------------------------------ locals
    def assign(self, name: str, value: str) -> None:
        self._lines.append((name, value))
        self._known[name] = value
        self._learnt.append(name)

    def renew(self, name: str) -> None:
        """A local is 0 at the start of a round. Said of an inner loop, it replaces the outer."""
        if name in self._renewed:
            self._lines[self._renewed[name]] = ""
        self._renewed[name] = len(self._lines)
        self._lines.append((name, "0"))

    def local(self, name: str) -> str:
        value = self._known.get(name)
        if value is None:
            self._in_memory[name] = None
            value = self._known[name] = self.anew(f"load i64, ptr %.{name}")
            self._learnt.append(name)
        return value

    def forget(self, names: Iterable[str]) -> None:
        for name in names:
            self._known.pop(name, None)

    # -------------------------------------------------------------------------------- ways
    def mark(self) -> int:
        """What follows is not done on every way: see :meth:`back_to`."""
        return len(self._learnt)

    def back_to(self, mark: int) -> None:
        """Forget all that was computed or assigned since a mark."""
        self.forget(self._learnt[mark:])
        del self._learnt[mark:]

    def label(self) -> str:
        self._labels += 1
        return f"b{self._labels}"

    def begin(self, label: str) -> bool:
        """Go on in a block, if anything leads there."""
        self.block, self.open = label, label in self._entered
        if self.open:
            self._lines.append(f"{label}:")
        return self.open

    def end(self, instruction: str, *labels: str) -> None:
        if self.open:
            self._lines.append(instruction)
            self._entered.update(labels)
            self.open = False

    def jump(self, label: str) -> None:
        self.end(f"br label %{label}", label)

    def fork(self, truth: str, then: str, orelse: str) -> None:
        if truth in ("true", "false"):
            self.jump(then if truth == "true" else orelse)
        else:
            self.end(f"br i1 {truth}, label %{then}, label %{orelse}", then, orelse)
