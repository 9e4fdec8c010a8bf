"""Run any specification as a step program (``native/step``), and compare it with the interpreter.

The product compiles only clusters in this way, but their handlers may have any construct of the IR.
"""

from collections import deque

from ballotproof.model_check.native.step import layout as at
from ballotproof.model_check.native.step.linking import Kernel, Machine
from ballotproof.model_check.native.step.program import lower_cluster
from ballotproof.model_check.native.step.words import Words
from ballotproof.model_check.native.step.writer import ParameterKind
from ballotproof.spec.lang.errors import SpecError, Unsupported

from .two_engines import same

ENTRY_POINTS = """
def take(event):
    return take_step(event)

def ask(question, number):
    return query(question, number)

def judge():
    return judge_state()
"""
KERNEL = Kernel(ENTRY_POINTS, ("take", "ask", "judge"), at.allocator.end)


class StepEngine:
    """States are those of the codec, with one value for each field. None stands for an error."""

    def __init__(self, spec, interpreter, *, is_native=False):
        self.spec, self.codec, self.program = spec, interpreter.codec, lower_cluster(spec, ())
        self.machine = Machine(
            KERNEL, self.program.source, values=1 << 15, heap_words=1 << 18, is_native=is_native
        )
        self.words, self.values = self.machine.words, Words(self.codec, self.machine)
        self.words[at.JUDGES_AGAIN] = True
        bound = [
            x.kind is ParameterKind.IS_SELECTED or self.values.of_universe(x)
            for x in self.program.parameters
        ]
        self.machine.write(at.PARAMETERS, bound)

    def _call(self, state, name, *arguments):
        self.words[at.STATUS] = 0
        fields = zip(self.spec.fields, state, strict=True)
        self.machine.write(at.FIELDS, [self.values.encode(f.sort, x) for f, x in fields])
        result = self.machine.call(name, *arguments)
        if self.words[at.STATUS] in (at.BEYOND, at.FULL):
            raise Unsupported("a value is too large")
        return result, self.words[at.STATUS]

    def _decode(self, declarations, words):
        return tuple(
            self.values.decode(x.sort, y) for x, y in zip(declarations, words, strict=False)
        )

    def successors(self, state):
        found = set()
        for number, action in enumerate(self.program.own_actions):
            steps, status = self._call(state, "ask", at.OWN, number)
            if status:
                return None
            for step in self.machine.items(steps):
                event = step << at.PAYLOAD_SHIFT | at.OWN << at.ACTION_SHIFT
                if (status := self._call(state, "take", event)[1]) == at.ERROR:
                    return None
                if not status:
                    arguments = self._decode(action.parameters, self.machine.items(step)[1:])
                    target = self._decode(self.spec.fields, self.words[at.FIELDS :])
                    found.add((action.name, arguments, target))
        return found

    def broken_invariant(self, state):
        status = self._call(state, "judge")[1]
        if status == at.VIOLATED:
            return self.spec.properties[self.words[at.BROKEN]].name
        return None if status else ""


def compare_steps(spec, interpreter, states, *, is_native=False):
    """Compare the steps and invariants of the first states, and return the number of steps.

    Where the interpreter reports an error, nothing is compared: it also reports those that only
    another order of a set would raise. **Errors** Disagreement, Unsupported.
    """
    engine, fields = StepEngine(spec, interpreter, is_native=is_native), interpreter.cells
    try:
        waiting, steps = deque(interpreter.initial()[:3]), 0
    except SpecError:
        return 0
    seen = {*waiting}
    for _ in range(states):
        if not waiting:
            break
        state = waiting.popleft()
        try:
            successors, broken = interpreter.successors(state), interpreter.broken_invariants(state)
        except SpecError:
            continue
        own = tuple(fields.cells_to_fields(state))
        expected = {(a, x, tuple(fields.cells_to_fields(y))) for a, x, y in successors}
        same("compiled steps", expected, engine.successors(own))
        same("compiled invariants", next(iter(broken), ""), engine.broken_invariant(own))
        steps += len(expected)
        waiting += dict.fromkeys(x.target for x in successors if x.target not in seen)
        seen.update(waiting)
    return steps
