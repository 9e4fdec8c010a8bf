"""Build hook: compile the kernels that no model changes, so that no check waits for them.

A failure here fails no installation. The package then compiles them when it first needs them.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

PREBUILT = "model_check/native/machine/objects"


class KernelBuildHook(BuildHookInterface[Any]):
    """Adds the objects to a wheel. An editable installation keeps them in the source tree."""

    _scratch: str | None = None

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        folder = in_tree = Path(self.root, PREBUILT)
        if version != "editable":
            self._scratch = tempfile.mkdtemp(prefix="ballotproof-kernels-")
            folder = Path(self._scratch)
            build_data["force_include"][self._scratch] = f"ballotproof/{PREBUILT}"
            if in_tree.is_dir():  # those that are current are not compiled again
                shutil.copytree(in_tree, folder, dirs_exist_ok=True)
        # pip's isolated environment is found through PYTHONPATH, so that has to stay.
        paths = filter(None, (str(Path(self.root, "src")), os.environ.get("PYTHONPATH")))
        command = [sys.executable, "-B", "-m", "ballotproof.model_check.build_kernels", str(folder)]
        environment = {**os.environ, "PYTHONPATH": os.pathsep.join(paths)}
        if subprocess.run(command, env=environment, check=False).returncode:
            self.app.display_warning("The kernels were not built; checks will compile them.")

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        if self._scratch is not None:
            shutil.rmtree(self._scratch, ignore_errors=True)
