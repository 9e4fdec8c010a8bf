"""Installed as a user would, from each form of the package, the README's first example works.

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
import zipfile
from pathlib import Path

import pytest

from ..docs.pages import blocks
from .test_layout import ROOT, SOURCES, checkout_only, modules


def succeeded(*command: str | Path, cwd: Path) -> str:
    """What a command prints, which must not fail."""
    environment = {k: v for k, v in os.environ.items() if k not in {"PYTHONPATH", "PYTHONHOME"}}
    run = subprocess.run(
        command, cwd=cwd, capture_output=True, text=True, check=False, env=environment
    )
    assert run.returncode == 0, run.stdout + run.stderr
    return run.stdout


@pytest.fixture(scope="module")
def forms(tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    """What pip is given: a wheel, a source distribution, the address of a repository."""
    copy = tmp_path_factory.mktemp("repository")
    for name in SOURCES:
        source = ROOT / name
        if source.is_dir():
            junk = shutil.ignore_patterns("__pycache__", "_build", "node_modules", ".*")
            shutil.copytree(source, copy / name, symlinks=True, ignore=junk)
        else:
            shutil.copy(source, copy / name)
    succeeded(sys.executable, "-m", "build", "--no-isolation", "--outdir", copy / "dist", cwd=copy)
    (wheel,) = (copy / "dist").glob("*.whl")
    (source,) = (copy / "dist").glob("*.tar.gz")
    found = {"wheel": str(wheel), "source distribution": str(source)}
    if shutil.which("git"):
        known = ["-c", "user.name=test", "-c", "user.email=test@example.invalid"]
        succeeded("git", "init", "-q", cwd=copy)
        succeeded("git", "add", *SOURCES, cwd=copy)
        succeeded("git", *known, "commit", "-q", "-m", "all", cwd=copy)
        found["repository"] = f"git+{copy.as_uri()}"
    return found


@checkout_only
def test_the_distributions_hold_every_module(forms: dict[str, str]) -> None:
    distributions = Path(forms["wheel"]).parent
    expected = modules(distributions.parent / "src" / "ballotproof")

    (wheel,) = distributions.glob("*.whl")
    with zipfile.ZipFile(wheel) as archive:
        held = {name for name in archive.namelist() if ".dist-info/" not in name}
    assert {name.removeprefix("ballotproof/") for name in held} == expected

    (source,) = distributions.glob("*.tar.gz")
    with tarfile.open(source) as archive:
        names = {member.name.partition("/")[2]: member for member in archive.getmembers()}
    assert {name for name in expected if f"src/ballotproof/{name}" not in names} == set()
    assert not any(member.issym() for member in names.values())
    assert names.keys() >= {"LICENSE", "README.md", "pyproject.toml"}


@checkout_only
@pytest.mark.parametrize("form", ["wheel", "source distribution", "repository"])
def test_the_first_example_finds_its_bug(form: str, forms: dict[str, str], tmp_path: Path) -> None:
    if form not in forms:
        pytest.skip("git is not installed")
    home = tmp_path / "environment"
    venv.create(home, with_pip=False)
    paths = sysconfig.get_paths(vars={"base": str(home), "platbase": str(home)})
    libraries = sysconfig.get_path("purelib")
    (Path(paths["purelib"]) / "libraries.pth").write_text(f"{libraries}\n", encoding="utf-8")
    options = ["--no-deps", "--no-index", "--no-build-isolation", "--ignore-installed", "--quiet"]
    pip = [sys.executable, "-m", "pip", "--disable-pip-version-check"]
    python = Path(paths["scripts"]) / Path(sys.executable).name
    succeeded(
        *pip, "--python", python, "install", "--no-compile", *options, forms[form], cwd=tmp_path
    )

    where = succeeded(python, "-c", "import ballotproof; print(ballotproof.__file__)", cwd=tmp_path)
    assert Path(where.strip()).is_relative_to(home)

    lease = next(b.text for b in blocks(ROOT / "README.md") if b.language == "python")
    folder = tmp_path / "anywhere"
    folder.mkdir()
    (folder / "lease.py").write_text(lease, encoding="utf-8")
    ballotproof = Path(paths["scripts"]) / "ballotproof"
    run = subprocess.run(
        [ballotproof, "check", "lease.py", "--size", "Client=2"],
        cwd=folder,
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 12, run.stdout + run.stderr
    assert "one_holder is false after 4 steps" in run.stdout

    shown = succeeded(ballotproof, "check", "examples.attempts::OneRound", cwd=folder)
    assert "nothing can happen any more after 3 steps" in shown
