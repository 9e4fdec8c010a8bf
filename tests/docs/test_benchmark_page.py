"""The page of benchmarks shows every stored table once, and its chart follows the figures."""

from __future__ import annotations

import re
import sys

from benchmarks.row import Settings

from .pages import DOCS

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from benchmark_tables import (
    DEFAULT_REPEATS,
    MEASURED,
    Table,
    join_tables,
    read_tables,
    render_chart,
)

ROWS = """| what | measured |
| --- | --- |
| a <b> | 10 times (9-11) in wall time |
| c (TLC estimated) | 500 times in wall time |
| d | 0.5 times (0.5-0.5) in wall time |
| median of 3 | 10 times in wall time |
"""


def test_no_table_is_lost_or_shown_twice():
    assert len(read_tables()) == MEASURED.read_text(encoding="utf-8").count("Made by")
    page = (DOCS / "reference" / "evidence.md").read_text(encoding="utf-8")
    named = " ".join(re.findall(r"\{measured\} (.*)", page)).replace("+", " ").split()
    assert len(named) == len(set(named))
    assert page.count("{measured}\n") == 1


def test_a_table_says_how_many_runs_made_it():
    once = Table("python -m benchmarks x --repeats 1", "Linux", ROWS).render()
    assert "One run of" in once
    assert ("(9-11)" in once, "(0.5-0.5)" in once) == (True, False)
    assert "Median of 3 runs" in Table("python -m benchmarks x", "Linux", ROWS).render()
    assert Settings.repeats == DEFAULT_REPEATS


def test_the_chart_plots_measured_models_on_a_logarithmic_axis():
    chart = render_chart({"peer": Table("", "", ROWS).list_speedups()})
    dots = re.findall(r'class="dot" style="left:(.*?)%" title="(.*?):', chart)
    assert dots == [("66.7", "a &lt;b&gt;"), ("23.3", "d")]  # the axis runs from 0.1 to 100


def test_figures_of_one_form_get_a_column_each():
    row = "| owner+name: M | 8 times in CPU time: 1.74 s, TLC 15 s; 30,907 states |\n"
    rendered = Table("", "", f"| what | measured |\n| --- | --- |\n{row}").render()
    assert rendered.endswith("| owner/name: M | 8 | 1.74 | 15 | 30,907 |\n")


def test_joined_tables_name_their_peers():
    rows = (
        "| what | measured |\n| --- | --- |\n| M | 8 times in CPU time: 1 s, {} 8 s; 9 states |\n"
    )
    tables = [Table(f"python -m benchmarks {x}", "Linux", rows.format(x)) for x in ("TLC", "Spin")]
    rendered = join_tables(tables).render()
    assert "`python -m benchmarks TLC Spin` on Linux:" in rendered
    assert rendered.endswith("| M | 8 | 1 | TLC | 8 | 9 |\n| M | 8 | 1 | Spin | 8 | 9 |\n")


def test_each_written_table_says_whether_its_inputs_were_used_in_development():
    page = (DOCS / "reference" / "evidence.md").read_text(encoding="utf-8")
    headings = re.findall(r"(?m)^(\|.*)\n\| ---", page)
    assert headings
    assert [x for x in headings if "| used in development |" not in x] == []


def test_the_mark_of_a_tuned_input_becomes_a_column():
    marked = ROWS.replace("| d |", "| d (tuned on a relative) |")
    lines = Table("", "", marked).render().splitlines()[3:]
    assert lines[0] == "| what | used in development | measured |"
    assert [x.split(" | ")[:2] for x in lines[3:]] == [
        ["| c (TLC estimated)", "no"],
        ["| d", "yes"],
        ["| median of 3", ""],
    ]
