"""Pack the Python files of the playground into one archive. build.js runs this under Pyodide.

Compiling modules is most of a cold start, so those that a check imports are packed as bytecode,
which only Pyodide's own version of Python can write. All others are packed as source.
"""

import importlib
import json
import marshal
import sys
import sysconfig
import zipfile
from importlib.util import MAGIC_NUMBER, cache_from_source
from pathlib import Path

STDLIB, PACKAGES = (str(Path(sysconfig.get_path(name)).resolve()) for name in ("stdlib", "purelib"))

UNNEEDED = (
    "_pydatetime", "_pydecimal", "_pyio", "_pyrepl/", "_strptime", "argparse", "asyncio/",
    "bdb", "cProfile", "calendar", "cmd", "compileall", "concurrent/", "configparser",
    "ctypes/_aix", "ctypes/macholib/", "ctypes/util", "ctypes/wintypes",
    "dbm/", "doctest", "email/", "encodings/cp", "encodings/iso", "encodings/k",
    "encodings/mac", "fileinput", "ftplib", "gettext", "html/parser", "http/", "imaplib",
    "importlib/metadata", "ipaddress", "logging/", "mailbox", "mimetypes", "modulefinder",
    "multiprocessing/", "ntpath", "optparse", "pdb", "pickletools", "plistlib", "poplib", "profile",
    "pstats", "pydoc", "smtplib", "socketserver", "sqlite3/", "tarfile", "tomllib/", "trace.py",
    "tracemalloc", "unittest/", "urllib/r", "wave", "webbrowser", "wsgiref/", "xml/", "xmlrpc/",
    "zoneinfo/",
)  # fmt: skip
"""Parts of the standard library that are left out to save bytes, unless a check imports them."""

SPECIFICATIONS = (f"{PACKAGES}/ballotproof/spec/", f"{PACKAGES}/ballotproof/examples/")
"""These stay source: the checker reads them, and reports errors in them with their columns."""

READ_AND_RUN = tuple(
    f"{PACKAGES}/{start}"
    for start in ("ballotproof/spec/lang/", "ballotproof/impl/raft/", "ballotproof/impl/paxos/",
                  "ballotproof/impl/core.py", "ballotproof/impl/testing/", "book_hosts.py",
                  "ballotproof/model_check/native/")
)  # fmt: skip
"""These are needed both as source and as bytecode."""

UNCHECKED_HASH = (1).to_bytes(4, "little") + bytes(8)
"""The header of bytecode that is never compared with its source (PEP 552)."""

HOLDS = """
from ballotproof import Model
from ballotproof.spec.raft.election import Election, Server, Term
MODELS = [Model(name="tiny", protocol=Election, sizes={Server: 2, Term: 2})]
"""
"""A check that ends without a violation imports some more modules."""


def find_imported_files() -> set[str]:
    """Import the page's modules, run a check, and return the paths of all modules then loaded."""
    for file in Path(PACKAGES).glob("*.py"):
        importlib.import_module(file.stem)
    checker = sys.modules["page_checker"]
    checker.warm_up()
    answer = checker.check_source(HOLDS)
    assert answer["status"] == "holds", answer
    loaded = _list_loaded_files()
    for stage in ("recovery", "node_growth"):
        importlib.import_module(f"ballotproof.model_check.runs.variant_checks.{stage}")
    # These need more of the standard library. They stay source, since they read their kernels.
    return loaded | {file for file in _list_loaded_files() if not file.startswith(PACKAGES)}


def _list_loaded_files() -> set[str]:
    files = (getattr(module, "__file__", None) or "" for module in [*sys.modules.values()])
    return {file.replace(sys.path[1], STDLIB) for file in files if file.endswith(".py")}


def pack_library(output: str) -> None:
    """Write a line of JSON with the path and size of each file, and then their contents."""
    imported = find_imported_files()
    with zipfile.ZipFile(sys.path[1]) as stdlib:
        files = {
            f"{STDLIB}/{name}": stdlib.read(name)
            for name in stdlib.namelist()
            if not name.endswith("/")
            and (f"{STDLIB}/{name}" in imported or not name.startswith(UNNEEDED))
        }
    files |= {str(file): file.read_bytes() for file in Path(PACKAGES).rglob("*") if file.is_file()}
    for path in sorted(imported & files.keys()):
        if path.startswith(SPECIFICATIONS) and not path.startswith(READ_AND_RUN):
            continue
        # Docstrings and assertions are removed only from the standard library.
        optimize = 0 if path.startswith(PACKAGES) or "pyodide/" in path else 2
        code = compile(files[path], path, "exec", dont_inherit=True, optimize=optimize)
        bytecode = MAGIC_NUMBER + UNCHECKED_HASH + marshal.dumps(code)
        if path.startswith(READ_AND_RUN):
            files[cache_from_source(path)] = bytecode
        else:
            files[f"{path}c"] = bytecode
            del files[path]
    paths = sorted(files, key=lambda path: (Path(path).suffix, path))  # compresses best
    index = json.dumps([[path, len(files[path])] for path in paths]).encode()
    Path(output).write_bytes(b"".join([index, b"\n", *(files[path] for path in paths)]))
