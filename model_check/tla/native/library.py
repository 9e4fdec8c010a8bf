"""The kernel as machine code. It is the same for all models: compiled once, then in the cache.

Optimising it takes a second, which a small model need not wait for: until some search turns out
long, it is compiled without that. What only packed states need is compiled when they first are.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from ctypes import CFUNCTYPE, c_int64
from functools import cache
from pathlib import Path
from typing import Any

from ...native.machine import object_code
from ...native.machine.cache import Cache, folder, key

__all__ = ["address", "function", "optimise", "packed_engine"]

KERNEL = Path(__file__).with_name("kernel")
FILES = [
    KERNEL / f"{name}.py"
    for name in (
        "threads", "values", "operators", "columns", "control", "loops", "recall", "steps", "batch",
        "graph", "walks",
    )
]  # fmt: skip
FOR_PACKED = [KERNEL / f"{name}.py" for name in ("codes", "direct", "groups", "seen", "packed")]
OTHERS = [KERNEL / "layout.py", KERNEL / "words.py"]
OTHERS += map(KERNEL.with_name, ("library.py", "instructions.py", "translation.py"))
CALLED = {
    "made": 3, "index_values": 2, "evaluate_constant": 2,
    "generate_steps": 3, "generate_initial_states": 2,
    "begin_batch": 1, "expand_batch": 5, "expand_rows": 5, "append_buffered": 3, "check_rows": 5,
    "add_edges": 5, "drop_outside_edges": 2, "mark_action": 6, "mark_state_atom": 5,
    "mark_step_atom": 5, "build_product": 3,
    "digest_records": 2, "draw_steps": 3, "take_drawn": 5, "note_first_visits": 3,
}  # fmt: skip
"""What Python calls or names, with the number of arguments."""
CALLED_PACKED = {
    "pack_rows": 5, "unpack_steps": 5, "unfold": 3, "parent_of": 2, "meaning": 3, "file_all": 3,
    "unstamp": 1, "touch": 2, "split": 2, "dash": 2, "flips": 6, "probe": 3, "unseen": 1,
}  # fmt: skip

_LOADED: dict[bool, Any] = {}
"""By whether it was compiled quickly."""


@cache
def address(name: str) -> int:
    found: int = (packed_engine() if name in CALLED_PACKED else engine()).get_function_address(name)
    assert found, name
    return found


@cache
def function(name: str) -> Callable[..., int]:
    return CFUNCTYPE(c_int64, *[c_int64] * (CALLED | CALLED_PACKED)[name])(address(name))


def engine() -> Any:
    """The best code that there is without waiting long."""
    if not _LOADED:
        code = Cache(folder()).get(name_of(quick=False))
        _LOADED[code is None] = (
            loaded(quick=True) if code is None else object_code.load_object(code)
        )
    return _LOADED[min(_LOADED)]


@cache
def packed_engine() -> Any:
    return loaded(quick=False, packed=True)


def optimise() -> None:
    """From now on, addresses are those of optimised code. The others stay valid."""
    if False not in _LOADED:
        _LOADED[False] = loaded(quick=False)
        address.cache_clear()
        function.cache_clear()


def text_of(files: Iterable[str | Path]) -> str:
    return "\n".join(Path(file).read_text(encoding="utf-8") for file in files)


def name_of(*, quick: bool, packed: bool = False) -> str:
    return key(
        [
            *object_code.toolchain_identity(),
            text_of(FILES + OTHERS + FOR_PACKED * packed),
            str(quick),
        ]
    )


def loaded(*, quick: bool, packed: bool = False) -> Any:
    kept, name = Cache(folder()), name_of(quick=quick, packed=packed)
    if (code := kept.get(name)) is not None:
        return object_code.load_object(code)
    from .translation import assembly  # noqa: PLC0415  # only the first time

    called = tuple(CALLED_PACKED if packed else CALLED)
    text = assembly(text_of(FILES + FOR_PACKED * packed), called, nodes=not packed)
    made, code = object_code.compile_and_load(text, quick=quick, inlined=True)
    kept.put(name, code)
    return made
