"""Installed as a user would, from each form of the package, the example of a lock works.

Nothing is downloaded: a new environment sees the libraries of this one, and not this checkout.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import sysconfig
import tarfile
import venv
from pathlib import Path

import pytest

from ..docs.first_examples import LEASE
from .test_layout import ROOT, SOURCES, checkout_only, modules

HAS_KERNELS = """
from ballotproof.model_check.build_kernels import list_kernels, prebuilt
print(all(prebuilt.find_object(digest) for digest, _ in list_kernels()))
"""


def succeeded(*command: str | Path, cwd: Path) -> str:
    """What a command prints, which must not fail."""
    environment = {k: v for k, v in os.environ.items() if k not in {"PYTHONPATH", "PYTHONHOME"}}
    run = subprocess.run(
        command, cwd=cwd, capture_output=True, text=True, check=False, env=environment
    )
    assert run.returncode == 0, run.stdout + run.stderr
    return run.stdout


@pytest.fixture(scope="module")
def forms(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    """Make each form of the sources that a user may give to pip. All but the source distribution
    have this tree's compiled kernels, so that only one installation has to build them."""
    if not shutil.which("git"):
        pytest.skip("git is not installed")
    folder = tmp_path_factory.mktemp("forms")
    copy, clone, archive = folder / "repository", folder / "clone", folder / "archive.zip"
    copy.mkdir()
    for name in {*SOURCES} - {"tests", "docs"}:
        source = ROOT / name
        if source.is_dir():
            junk = shutil.ignore_patterns("__pycache__", ".*")
            shutil.copytree(source, copy / name, symlinks=True, ignore=junk)
        else:
            shutil.copy(source, copy / name)
    known = ["-c", "user.name=test", "-c", "user.email=test@example.invalid"]
    succeeded("git", "init", "-q", cwd=copy)
    succeeded("git", "add", ".", cwd=copy)
    succeeded("git", *known, "commit", "-q", "-m", "all", cwd=copy)
    succeeded("git", "clone", "-q", "-c", "core.symlinks=false", copy, clone, cwd=folder)
    assert (clone / "src" / "ballotproof" / "spec").is_file()
    succeeded("git", "archive", "-o", archive, "HEAD", cwd=copy)
    succeeded(sys.executable, "-m", "build", "--no-isolation", "--sdist", "-o", folder, cwd=copy)
    (distribution,) = folder.glob("*.tar.gz")
    return {
        "repository": copy,
        "clone without links": clone,
        "zip archive": archive,
        "source distribution": distribution,
    }


@checkout_only
def test_the_source_distribution_has_no_links(forms: dict[str, Path]) -> None:
    with tarfile.open(forms["source distribution"]) as archive:
        names = {member.name.partition("/")[2]: member for member in archive.getmembers()}
    assert not any(member.issym() for member in names.values())
    assert not any(name.endswith(".kernel") for name in names)
    assert names.keys() >= {"LICENSE", "README.md", "pyproject.toml"}


@checkout_only
@pytest.mark.parametrize(
    ("form", "editable"),
    [
        pytest.param("repository", False, marks=pytest.mark.slow),
        ("clone without links", False),
        pytest.param("zip archive", False, marks=pytest.mark.slow),
        ("source distribution", False),
        pytest.param("repository", True, marks=pytest.mark.slow),
        pytest.param("clone without links", True, marks=pytest.mark.slow),
    ],
)
def test_the_installation_is_complete_and_the_first_example_finds_its_bug(
    form: str, editable: bool, forms: dict[str, Path], tmp_path: Path
) -> None:
    home = tmp_path / "environment"
    venv.create(home, with_pip=False)
    paths = sysconfig.get_paths(vars={"base": str(home), "platbase": str(home)})
    libraries = sysconfig.get_path("purelib")
    (Path(paths["purelib"]) / "libraries.pth").write_text(f"{libraries}\n", encoding="utf-8")
    options = ["--no-deps", "--no-index", "--no-build-isolation", "--ignore-installed", "--quiet"]
    pip = [sys.executable, "-m", "pip", "--disable-pip-version-check"]
    python = Path(paths["scripts"]) / Path(sys.executable).name
    options += ["--no-compile", *["--editable"] * editable]
    succeeded(*pip, "--python", python, "install", *options, forms[form], cwd=tmp_path)

    where = succeeded(python, "-c", "import ballotproof; print(ballotproof.__file__)", cwd=tmp_path)
    package = Path(where.strip()).parent
    assert package.is_relative_to(forms[form] if editable else home)
    if not editable:
        assert modules(package) == modules(forms["repository"] / "src" / "ballotproof")
    assert succeeded(python, "-c", HAS_KERNELS, cwd=tmp_path) == "True\n"

    folder = tmp_path / "anywhere"
    folder.mkdir()
    (folder / "lease.py").write_text(LEASE, encoding="utf-8")
    ballotproof = Path(paths["scripts"]) / "ballotproof"
    run = subprocess.run(
        [ballotproof, "check", "lease.py", "--size", "Client=2"],
        cwd=folder,
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 12, run.stdout + run.stderr
    assert "one_holder violated in 4 steps" in run.stdout

    if form in {"zip archive", "source distribution"}:
        return  # the same files as from the repository
    assert "single_decree" in succeeded(ballotproof, "list", "paxos", cwd=folder)
    shown = succeeded(ballotproof, "check", "examples.attempts::OneRound", cwd=folder)
    assert "nothing can happen any more after 3 steps" in shown
