"""TLC as a test oracle: its answer for a module, our answer, and whether the two agree.

TLC runs with one worker. One JVM checks many modules, which is ten times faster than a JVM for
each. TLC was not written for that, so a disagreement is always confirmed in a JVM of its own.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import select
import subprocess
import tempfile
import time
import traceback
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Self

from ballotproof.model_check.answers.verdict import Holds, Unknown, headline, verdict_json_keyword
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.support.resources import Resources
from ballotproof.spec.lang.errors import SpecError, Unsupported, UsageError
from benchmarks.java import JAVA

__all__ = ["Answer", "Tlc", "agrees", "our_answer"]

DRIVER = Path(__file__).parents[1] / "peers" / "TlcBatch.java"
JVM_OPTIONS = (
    "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-XX:+DisableExplicitGC",
    "-Xmx1g", "-Xss16m", "-Dfile.encoding=UTF-8", "-Dtlc2.tool.impl.Tool.cdot=true",
    "-Dtlc2.tool.fp.FPSet.impl=tlc2.tool.fp.MemFPSet",
    "-Dtlc2.tool.queue.IStateQueue=MemStateQueue",
)  # fmt: skip
MODULES_PER_JVM = 1000  # TLC leaves a timer thread and some files behind for each
EXIT = re.compile(rb"\nTLC-EXIT (\d+)\n")
VIOLATION = re.compile(
    r"^Error: (?:Invariant|Action property|Property|Temporal propert|Postcondition)"
    r".*(?:violated|is false)|^Error: The invariant of \w+ is equal to FALSE",
    re.MULTILINE,
)

LIMIT = re.compile(
    "Overflow when computing|Temporal formulas containing actions must be of forms"
    "|exceeds the maximum supported size"
    "|Failed to recover the next state from its fingerprint"
)
"""TLC gives up on a model that has a meaning."""


@dataclass(frozen=True, slots=True)
class Answer:
    """``verdict`` is a verdict word, ``error``, ``timeout``, ``internal error``, ``unsupported``
    (by the chosen engine) or ``beyond TLC``.

    ``states`` and ``depth`` are set after a complete search that found no violation.
    """

    verdict: str
    states: int | None = None
    depth: int | None = None
    detail: str = ""


def agrees(ours: Answer, tlc: Answer) -> bool:
    """Whether we give TLC's answer. Where a constraint cuts a behaviour off, TLC says that liveness
    holds; our ``unknown`` with the same counts agrees with that."""
    verdict = "holds" if ours.verdict == "unknown" and ours.states is not None else ours.verdict
    if tlc.verdict == "beyond TLC":
        return verdict == "error"
    return (verdict, ours.states, ours.depth) == (tlc.verdict, tlc.states, tlc.depth)


def our_answer(
    module: Path,
    engine: Engine = Engine.AUTO,
    seconds: float | None = None,
    memory_bytes: int | None = None,
) -> Answer:
    """Check a module with the configuration beside it, on one thread."""
    try:
        verdict = check(
            TlaModel(module),
            engine=engine,
            limits=Limits(seconds=seconds),
            resources=Resources(threads=1, memory_bytes=memory_bytes),
        )
    except (SpecError, UsageError) as error:
        return Answer("error", detail=str(error)[:600])
    except Unsupported as error:
        return Answer("unsupported", detail=str(error))
    except Exception:
        return Answer("internal error", detail=traceback.format_exc()[-1500:])
    word, evidence = verdict_json_keyword(verdict), verdict.evidence
    if isinstance(verdict, Unknown) and verdict.why is StopReason.TIME:
        return Answer("timeout")
    if isinstance(verdict, Holds | Unknown):
        return Answer(word, evidence.states, evidence.depth or 0, headline(verdict))
    return Answer(word, detail=headline(verdict))


def parse_answer(output: str, exit_code: int) -> Answer:
    """Read the answer from what TLC has printed."""
    errors = output[max(0, output.find("Error")) :][:600]
    if "No error has been found" in output and not exit_code:
        counts = re.findall(r"(\d+) distinct states found, \d+ states left", output)
        depth = re.findall(r"state graph search is (\d+)", output)
        return Answer("holds", int(counts[-1]), int(depth[-1]) * bool(int(counts[-1])))
    if "Error: Deadlock reached" in output:
        return Answer("deadlock")
    if found := VIOLATION.search(output):
        return Answer("violated", detail=found[0])
    if re.search(r"Error: Assumption .* is false", output):
        return Answer("assumption false", detail=errors)
    return Answer("beyond TLC" if LIMIT.search(output) else "error", detail=errors)


class Tlc:
    """Runs TLC from ``class_path``, and keeps its answers in the folder ``cache``."""

    def __init__(self, class_path: str, cache: Path | None = None, seconds: float = 20) -> None:
        self.cache, self.seconds = cache, seconds
        self._scratch = tempfile.TemporaryDirectory(prefix="tlc-")
        self._class_path = os.pathsep.join([class_path, self._scratch.name])
        self._jvm: subprocess.Popen[bytes] | None = None
        self._runs = 0

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._stop_jvm()
        self._scratch.cleanup()

    def answer(self, module: Path, key: str, *, isolated: bool = False) -> Answer:
        """Return TLC's answer. ``key`` is a text that determines it, for the cache."""
        name = hashlib.sha256(f"{isolated} {key}".encode()).hexdigest()
        if self.cache is not None and (self.cache / name).is_file():
            return Answer(**json.loads((self.cache / name).read_text(encoding="utf-8")))
        if isolated:
            jvm = self._start_jvm(module.parent)
            answer = self._run(module, jvm)
            stop_process(jvm)
        else:
            if self._jvm is None or self._jvm.poll() is not None or self._runs >= MODULES_PER_JVM:
                self._stop_jvm()
                self._jvm, self._runs = self._start_jvm(module.parent), 0
            self._runs += 1
            answer = self._run(module, self._jvm)
        if self.cache is not None:
            self.cache.mkdir(parents=True, exist_ok=True)
            (self.cache / name).write_text(json.dumps(asdict(answer)), encoding="utf-8")
        return answer

    def _start_jvm(self, folder: Path) -> subprocess.Popen[bytes]:
        scratch = self._scratch.name
        if not Path(scratch, "TlcBatch.class").exists():
            subprocess.run(["javac", "-cp", self._class_path, "-d", scratch, DRIVER], check=True)
        options = [*JVM_OPTIONS, f"-Djava.io.tmpdir={scratch}", "-cp", self._class_path]
        return subprocess.Popen(
            [*JAVA, *options, "TlcBatch", tempfile.mkdtemp(dir=scratch)],
            cwd=folder,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            bufsize=0,
        )

    def _stop_jvm(self) -> None:
        if self._jvm is not None:
            stop_process(self._jvm)
        self._jvm = None

    def _run(self, module: Path, jvm: subprocess.Popen[bytes]) -> Answer:
        assert jvm.stdin is not None
        assert jvm.stdout is not None
        jvm.stdin.write(f"{module.resolve()}\n".encode())
        output, end = bytearray(), time.monotonic() + self.seconds
        while not (ended := EXIT.search(output[-100:])):
            left_s = end - time.monotonic()
            if left_s <= 0 or not select.select([jvm.stdout], [], [], left_s)[0]:
                stop_process(jvm)
                return Answer("timeout")
            if not (chunk := jvm.stdout.read(1 << 16)):
                return parse_answer(output.decode(errors="replace"), jvm.wait())
            output += chunk
        return parse_answer(output.decode(errors="replace"), int(ended[1]))


def stop_process(process: subprocess.Popen[bytes]) -> None:
    with process:
        process.kill()
