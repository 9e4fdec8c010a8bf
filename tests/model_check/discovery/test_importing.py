"""A file is imported as it stands, and neither changes another nor is taken for one."""

import sys
import sysconfig
from pathlib import Path

import pytest

from ballotproof.model_check.discovery import copied_bases, importing
from ballotproof.model_check.discovery.discover import import_file
from ballotproof.model_check.discovery.import_advice import advise_on_loading
from ballotproof.model_check.discovery.import_effects import recorded_import_effects
from ballotproof.spec import broken
from ballotproof.spec.lang.errors import SpecError, UsageError

pytestmark = [pytest.mark.critical, pytest.mark.usefixtures("unchanged_imports")]


@pytest.fixture
def load(tmp_path):
    """Write the files, and import the last one."""

    def run(files):
        for name, text in files.items():
            (file := tmp_path / name).parent.mkdir(exist_ok=True)
            file.write_text(text, "utf-8")
        return import_file(file)

    yield run
    importing._targets.clear()


SHARED = """
from ballotproof import Model, Protocol, Sort
class Id(Sort): pass
class P(Protocol): pass
LIMIT, TABLE = 1, {"a": [1]}
MODELS = [Model(name="m", protocol=P, constants={"k": 1})]
"""


@pytest.mark.parametrize(
    ("change", "name"),
    [
        ("shared.LIMIT = 2", "LIMIT"),
        ("shared.TABLE['a'].append(2)", "TABLE"),
        ("shared.P.flag = 1", "P.flag"),
        ("shared.MODELS[0].constants['k'] = 2", "MODELS"),
    ],
)
def test_a_file_may_not_change_a_module_that_another_uses(change, name, load):
    load({"shared.py": SHARED, "victim.py": "import shared"})
    with pytest.raises(UsageError, match=rf"culprit.py assigns shared\.{name}, which would"):
        load({"culprit.py": f"import shared\n{change}"})


def test_only_the_users_own_imports_and_changes_are_recorded(load):
    text = "import json, shared, library\nshared.Id.note = library.cache['k'] = shared.json = json"
    sys.modules["library"] = type("Stand", (), {"cache": {}})  # it is no module
    module = load({"shared.py": f"import json{SHARED}", "user.py": text})
    effects = recorded_import_effects(module)
    assert ([x.__name__ for x in effects.imports], effects.changes) == (["shared"], {})
    assert list(effects.expected_files) == ["shared"]


def test_a_module_of_an_earlier_folder_is_not_taken_for_an_installed_one(load, tmp_path):
    load({"first/common.py": "", "first/one.py": "import common"})
    (tmp_path / "installed").mkdir()
    (tmp_path / "installed/common.py").write_text("", "utf-8")
    sys.path.append(str(tmp_path / "installed"))
    with pytest.raises(UsageError, match="are both imported as common"):
        load({"second/two.py": "import common"})


def test_a_file_is_loaded_again_only_after_an_edit(load):
    first = load({"again.py": "x = 1"})
    assert load({"again.py": "x = 1"}) is first
    assert load({"again.py": "x = 2"}).x == 2


def test_a_very_long_file_is_refused(load, monkeypatch):
    monkeypatch.setattr(importing, "MOST_LINES", 2)
    with pytest.raises(UsageError, match="2 lines at most"):
        load({"long.py": "\n" * 3})


def test_a_bug_of_a_feature_is_imported_as_a_users_file():
    folder = Path(broken.__file__).resolve().parent
    assert importing.dotted_module_name(next(folder.glob("features/[!_]*.py"))) is None
    assert importing.dotted_module_name(folder / "x.py") == "ballotproof.spec.broken.x"


def test_an_error_outside_the_users_code_gets_no_advice():
    assert advise_on_loading(NameError(name="Raft"), None) is None


def test_a_value_error_is_not_taken_for_a_syntax_error(load):
    with pytest.raises(SpecError, match="ValueError: no"):
        load({"raises.py": "raise ValueError('no')"})


def test_a_companion_and_what_it_imports_get_the_copy_of_a_base(load):
    base = "class Base: pass\nLIMIT = {}\nCOMPANIONS = {{Base: {{}}}}"
    copy = load({"copied.py": base.format(2)})
    companion = load(
        {
            "original.py": base.format(1),
            "middle.py": "from original import Base\nclass Middle(Base): pass",
            "companion.py": "from original import LIMIT\nfrom middle import Middle",
        }
    )
    made = copied_bases.rebind_to_copy(companion, sys.modules["original"], copy)
    assert (made.LIMIT, made.Middle.__base__) == (2, copy.Base)
    homes = [copied_bases.find_lasting_home(x.__name__, "LIMIT") for x in (made, companion)]
    assert homes == ["copied", "companion"]


def test_the_checker_gets_a_standard_module_that_a_users_file_shadows(load):
    load({"colorsys.py": "", "neighbour.py": ""})
    found = importing._LocalImportFinder.find_spec("colorsys")
    assert Path(found.origin).parent == Path(sysconfig.get_path("stdlib"))


def test_a_neighbour_is_loaded_uncached_in_a_new_process(load, monkeypatch):
    others = [x for x in sys.meta_path if x is not importing._LocalImportFinder]
    monkeypatch.setattr(sys, "meta_path", others)
    module = load({"second.py": "", "first.py": "import second"})
    assert isinstance(module.second.__loader__, importing._UncachedLoader)


def test_a_folder_with_a_dot_in_its_name_is_no_package(tmp_path):
    folder = tmp_path / "raft-0.1"
    folder.mkdir()
    (folder / "__init__.py").touch()
    (folder / "in_dotted_folder.py").write_text("NAME = 'found'\n", "utf-8")
    assert import_file(folder / "in_dotted_folder.py").NAME == "found"
