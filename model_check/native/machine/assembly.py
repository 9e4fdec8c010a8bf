"""Build one function of LLVM assembly as text, with value numbering.

A value is the text by which instructions refer to it. An expression that was computed on every path
to an instruction is not computed again, and a local gets a stack slot only if it is used where its
value depends on the path. This leaves little for LLVM to clean up, which is what takes its time.

**Source** the LLVM Language Reference.
"""

from __future__ import annotations

from collections.abc import Iterable

__all__ = ["FunctionBuilder"]


class FunctionBuilder:
    """The instructions of one LLVM function with 64-bit parameters, in textual order."""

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
            self.assign_local(name, f"%a{i}")

    def text(self, name: str, linkage: str, attributes: str) -> str:
        """Return the finished function definition."""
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
    def emit_void_instruction(self, instruction: str) -> None:
        """Emit an instruction that has no result."""
        self._lines.append(instruction)

    def emit_impure(self, instruction: str) -> str:
        """Emit an instruction whose result may differ each time, and return that result."""
        value = f"%v{len(self._lines)}"
        self._lines.append(f"{value} = {instruction}")
        return value

    def emit_pure(self, instruction: str) -> str:
        """Return the result of an instruction that depends only on its operands, reusing an earlier
        one."""
        value = self._known.get(instruction)
        if value is None:
            value = self._known[instruction] = self.emit_impure(instruction)
            self._learnt.append(instruction)
        return value

    # ------------------------------------------------------------------------------ locals
    def assign_local(self, name: str, value: str) -> None:
        self._lines.append((name, value))
        self._known[name] = value
        self._learnt.append(name)

    def zero_local_at_loop_start(self, name: str) -> None:
        """Set a local to 0 at the start of a loop iteration. A reset in an inner loop replaces one
        in the outer loop."""
        if name in self._renewed:
            self._lines[self._renewed[name]] = ""
        self._renewed[name] = len(self._lines)
        self._lines.append((name, "0"))

    def read_local(self, name: str) -> str:
        value = self._known.get(name)
        if value is None:
            self._in_memory[name] = None
            value = self._known[name] = self.emit_impure(f"load i64, ptr %.{name}")
            self._learnt.append(name)
        return value

    def invalidate_cached_locals(self, names: Iterable[str]) -> None:
        for name in names:
            self._known.pop(name, None)

    # ------------------------------------------------------------------------ control flow
    def begin_scope(self) -> int:
        """Start code that is not executed on every path, and return a mark for
        :meth:`end_scope`."""
        return len(self._learnt)

    def end_scope(self, mark: int) -> None:
        """Forget all values that were computed or assigned since the mark."""
        self.invalidate_cached_locals(self._learnt[mark:])
        del self._learnt[mark:]

    def new_label(self) -> str:
        self._labels += 1
        return f"b{self._labels}"

    def begin_block(self, label: str) -> bool:
        """Continue in a new basic block, and return whether anything branches to it."""
        self.block, self.open = label, label in self._entered
        if self.open:
            self._lines.append(f"{label}:")
        return self.open

    def terminate_block(self, instruction: str, *labels: str) -> None:
        if self.open:
            self._lines.append(instruction)
            self._entered.update(labels)
            self.open = False

    def jump(self, label: str) -> None:
        self.terminate_block(f"br label %{label}", label)

    def branch_if(self, truth: str, then: str, orelse: str) -> None:
        if truth in ("true", "false"):
            self.jump(then if truth == "true" else orelse)
        else:
            self.terminate_block(f"br i1 {truth}, label %{then}, label %{orelse}", then, orelse)
