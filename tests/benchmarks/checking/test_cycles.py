"""The profile of a search names functions that exist."""

from pathlib import Path

from ballotproof.model_check.native.kernels import __path__ as kernel_folders
from benchmarks.checking.cycles import PARTS


def test_every_function_of_a_part_is_a_kernel():
    (folder,) = kernel_folders
    source = "".join(file.read_text(encoding="utf-8") for file in Path(folder).glob("*.py*"))
    names = [name for part in PARTS.values() for name in part.split("|") if "*" not in name]
    assert len(names) > 10
    assert [name for name in names if f"def {name}(" not in source] == []
