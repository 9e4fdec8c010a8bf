"""Prints the lowest version of each package that pyproject.toml allows, as constraints for pip."""

from __future__ import annotations

import re
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def lowest() -> dict[str, str]:
    """Each package with its lowest version. Every requirement is written ``name>=version``; one
    for a single platform may add an upper bound."""
    text = (ROOT / "pyproject.toml").read_text(encoding="utf-8")
    settings = tomllib.loads(text)
    project = settings["project"]
    required = [*settings["build-system"]["requires"], *project["dependencies"]]
    required += [line for extra in project["optional-dependencies"].values() for line in extra]
    found: dict[str, str] = {}
    for line in required:
        match = re.fullmatch(r"([\w-]+)>=([\w.]+)(?:(?:,<[\w.]+)?; .+)?", line)
        assert match is not None, f"pyproject.toml: {line} is not written name>=version"
        name, version = match.groups()
        assert found.setdefault(name, version) == version, f"{name} has two lowest versions"
    return found


if __name__ == "__main__":
    for name, version in lowest().items():
        print(f"{name}=={version}")
