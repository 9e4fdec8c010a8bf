"""Run the programs that were written for a release, and record their results.

``python -m tests.compatibility.programs VERSION CHECKOUT COMMAND...`` runs each command with the
release in CHECKOUT, and adds its result to that version's `programs/results.json`. A command is
``python FILE``, or the arguments of ``ballotproof``.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from .samples import DATA


def recorded(version):
    file = DATA / version / "programs" / "results.json"
    return json.loads(file.read_bytes()) if file.exists() else {}


def result_of(command, version, folder, environment=None):
    """Run a command in a copy of the version's programs, and return what must stay the same."""
    shutil.copytree(DATA / version / "programs", folder, dirs_exist_ok=True)
    first, *rest = command.split()
    if first == "prove":  # a cached obligation has another status
        rest.append("--no-cache")
    words = rest if first == "python" else ["-m", "ballotproof", first, *rest, "--json"]
    done = subprocess.run(
        [sys.executable, *words],
        cwd=folder,
        env=environment,
        capture_output=True,
        text=True,
        check=False,
    )
    print(done.stdout[:3000], done.stderr, file=sys.stderr)  # pytest shows it after a failure
    if first == "python":
        return {"exit_code": done.returncode, "output": done.stdout.splitlines()}
    return {"exit_code": done.returncode, "output": list(summary(json.loads(done.stdout), command))}


def summary(document, command):
    """Yield verdicts and open or proved obligations. States count only up to a number of steps,
    since a reduction or a corrected handler may change their total."""
    for model in document.get("models", ()):
        violated = [f"{x['name']} after {x['steps']} steps" for x in model["violations"]]
        states = [f"{model['states']} states"] if "--steps" in command and not violated else []
        yield ", ".join([model["slug"], model["verdict"], *violated, *states])
    for proof in document.get("proofs", ()):
        yield from (f"{x['name']}: {x['status']}" for x in proof["conditions"])


def record(version, checkout, *commands):
    environment = os.environ | {"PYTHONPATH": str(Path(checkout, "src").resolve())}
    for command in commands:
        with tempfile.TemporaryDirectory() as folder:
            results = recorded(version) | {
                command: result_of(command, version, folder, environment)
            }
        print(command, results[command])
        text = json.dumps(results, indent=1) + "\n"
        (DATA / version / "programs" / "results.json").write_text(text, encoding="utf-8")


if __name__ == "__main__":
    record(*sys.argv[1:])
