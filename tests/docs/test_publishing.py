"""A visitor can install the package from the site, find a way through it, and cite it."""

from __future__ import annotations

import re

import pytest
import yaml
from playwright.sync_api import expect

from ballotproof import __version__

from .browser import build_site, static
from .pages import DOCS, ROOT

WHEEL = "ballotproof-9-py3-none-any.whl"


@pytest.fixture
def wheel(tmp_path):
    (tmp_path / WHEEL).write_bytes(b"the wheel")
    return tmp_path / WHEEL


def test_a_site_without_an_address_offers_its_wheel_wherever_it_is_served(tab, wheel, tmp_path):
    build_site(tmp_path / "site", "index.md", chinese=True, playground=False, wheel=wheel)
    with static(tmp_path) as address:
        for language in ("", "zh_CN/"):
            tab.goto(f"{address}/site/{language}")
            expect(tab.locator(".install pre")).to_have_text(f"pip install {address}/site/{WHEEL}")
        assert tab.request.get(f"{address}/site/{WHEEL}").body() == b"the wheel"
        assert tab.request.get(tab.locator("link[rel~=icon]").evaluate("(x) => x.href")).ok


def test_the_addresses_come_from_the_settings(wheel, tmp_path):
    addresses = {
        "site_url": "https://pages.example/bp/",
        "repository_url": "https://git.example/bp",
    }
    build_site(tmp_path / "site", "index.md", playground=False, wheel=wheel, **addresses)
    page = (tmp_path / "site" / "index.html").read_text(encoding="utf-8")
    assert f"pip install https://pages.example/bp/{WHEEL}" in re.sub("<.*?>", "", page)
    assert 'href="https://git.example/bp"' in page
    assert '"og:image" content="https://pages.example/bp/_static/playground.png"' in page


def test_the_sidebar_is_short():
    """A new guide belongs on a page of docs/topics."""
    _, _, tables = (DOCS / "index.md").read_text(encoding="utf-8").partition("```{toctree}")
    assert 0 < len(re.findall(r"(?m)^\w", tables)) <= 25


def test_the_citation_is_of_this_version():
    assert yaml.safe_load((ROOT / "CITATION.cff").read_bytes())["version"] == __version__
