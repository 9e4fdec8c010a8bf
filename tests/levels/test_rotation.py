"""Random inputs depend on the commit alone, and the printed seed repeats them."""

from . import rotation
from .rotation import rotate


def test_each_commit_has_its_own_seeds_and_prints_how_to_repeat_them(monkeypatch, capsys):
    monkeypatch.delenv("BALLOTPROOF_SEED", raising=False)
    commits = iter("aabc")
    monkeypatch.setattr(rotation, "git", lambda *_, root: next(commits))
    first, again, later = (rotate(range(5, 50)) for _ in range(3))
    assert (len(first), first == again, set(first) & set(later)) == (45, True, set())
    monkeypatch.setenv(*capsys.readouterr().out.split()[0].split("="))
    assert rotate(range(5, 50)) == first


def test_an_archive_without_git_has_seeds_too(tmp_path):
    assert rotate(range(3), tmp_path / "none") == rotate(range(3), tmp_path / "other")
