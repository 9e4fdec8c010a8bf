"""The page "What you trust" gives the true size of each part."""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def test_the_sizes_are_within_a_tenth():
    page = (ROOT / "docs" / "reference" / "trust.md").read_text(encoding="utf-8")
    stated = re.findall(r"^\| `([\w/.]+)` \| ([\d,]+) \|", page, re.MULTILINE)
    assert len(stated) == 14
    for part, lines in stated:
        files = [ROOT / part] if part.endswith(".py") else (ROOT / part).rglob("*.py")
        size = sum(len(file.read_bytes().splitlines()) for file in files)
        assert abs(size - int(lines.replace(",", ""))) <= size / 10, f"{part} has {size:,} lines"


def test_the_size_of_the_certificate_checker_is_within_twenty_lines():
    checker = "model_check/induction/certificates/checker.py"
    page = (ROOT / "docs/reference/trust.md").read_text("utf-8")
    (stated,) = re.findall(rf"`{checker}` \| ([\d,]+) \|", page)
    assert abs(len((ROOT / checker).read_bytes().splitlines()) - int(stated.replace(",", ""))) <= 20


def test_the_sizes_of_the_trusted_models_are_within_twenty_lines():
    page = (ROOT / "docs/reference/core.md").read_text("utf-8")
    rows = re.findall(r"\| `(\w+)/`: (.*) \| ([\d,]+) \|", page)
    assert len(rows) == 3
    for folder, names, lines in rows:
        files = (ROOT / "proofs/impl" / folder / x for x in re.findall(r"[\w.]+", names))
        size = sum(len(file.read_bytes().splitlines()) for file in files)
        assert abs(size - int(lines.replace(",", ""))) <= 20


def test_the_changelog_is_ordered_by_version():
    text = (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
    versions = [tuple(map(int, x.split("."))) for x in re.findall(r"(?m)^## (\d\S+)", text)]
    assert versions == sorted(set(versions), reverse=True)
