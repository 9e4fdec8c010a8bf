"""The text that is compiled is exactly the code that the linters and type checkers read."""

import ast
from pathlib import Path

import pytest

from ballotproof.model_check.native import kernels

FOLDER = Path(kernels.__file__).parent
NOT_KERNELS = {
    "__init__",
    "intrinsics",
    "address_intrinsics",
    "decoupled_layout",
    "local_steps_layout",
}
MODULES = sorted({path.stem for path in FOLDER.glob("*.py")} - NOT_KERNELS)


@pytest.mark.parametrize("module", MODULES)
def test_the_text_is_the_functions_of_the_module(module: str) -> None:
    body = ast.parse((FOLDER / f"{module}.py").read_text(encoding="utf-8")).body
    functions = [s for s in body if isinstance(s, ast.FunctionDef)]
    header = [s for s in body if not isinstance(s, ast.FunctionDef)]
    # Anything else, such as a constant, would be missing from the program.
    assert {type(s) for s in header} <= {ast.Expr, ast.ImportFrom, ast.If}
    compiled = ast.parse(kernels.join_kernel_sources(module)).body
    assert compiled
    assert list(map(ast.dump, compiled)) == list(map(ast.dump, functions))
