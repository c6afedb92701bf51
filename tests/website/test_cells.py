"""What a page knows about its cells, and what their outputs say there."""

import ast
import re
import sys
from pathlib import Path

import nbformat
import pytest

from compatibility.releases import release
from raft_lab import Cluster, Timing
from raft_lab.base.browser import PAGE_VARIABLE
from raft_lab.course import scenes, sweep
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.declarations.nbgrader_cells import with_nbgrader_cells
from raft_lab.tools.website.content.cells import READ_PROGRESS, RUN_AN_ANSWER, cell_on_page, check_recorded_cells
from raft_lab.tools.website.content.wording import worded_for_page
from raft_lab.tools.website.errors import CannotPublish
from raft_lab.view.charts import bars
from website.live import LESSONS


def described(cells):
    return {cell.id: cell_on_page(cell, cells) for cell in cells if cell.cell_type == "code"}


def lesson(number):
    return nbformat.read(next(LESSONS.glob(f"{number}-*.ipynb")), as_version=4)


@pytest.fixture
def on_a_page(monkeypatch):
    monkeypatch.setenv(PAGE_VARIABLE, "1")
    for library in ("pandas", "plotly", "plotly.graph_objects"):
        monkeypatch.setitem(sys.modules, library, None)


@pytest.mark.slow
def test_a_cell_knows_which_cells_it_continues():
    cells = described(lesson("01").cells) | described(lesson("06").cells) | described(lesson("07").cells)
    assert cells["l1-build-lab"].continues == ("l1-build-answer", "l1-first-lab")
    assert set(cells["l7-fence-lab"].continues) == {"l7-demo-page", "l7-fence-answer"}
    assert cells["l6-lock-lab"].continues == ("l6-first-page",)  # although two exercises above it import `Put`, too
    assert cells["l1-build-answer"].continues == ()


@pytest.mark.slow
def test_a_cell_of_an_earlier_edition_names_what_it_continues_and_knows_whose_variables_it_replaces():
    cells = described(nbformat.read(release("c3f801fa") / "lessons" / "06-etcd.ipynb", as_version=4).cells)
    assert cells["l6-first-put"].continues == ("l6-first-page",)
    assert cells["l6-kill-run"].overwrites == ("l6-first-page",)


@pytest.mark.slow
def test_every_scene_that_uses_the_readers_work_is_listed():
    modules = [
        ast.parse(path.read_text(encoding="utf-8"))
        for name in dir(scenes)
        for file in [Path(getattr(scenes, name).__file__)]
        for path in (file.parent.glob("*.py") if file.stem == "__init__" else [file])
    ]
    functions = {node.name: ast.unparse(node) for tree in modules for node in tree.body if hasattr(node, "name")}
    uses = {name: re.search(r"\bmy_(?:shop|answer)\((\w+)", source) for name, source in functions.items()}
    reading = re.compile(r"\b(passed_answer|written_answer|achieved|rehearse)\(")
    readers = {name for name, source in functions.items() if reading.search(source)}

    latest = {name: use[1] for name, use in uses.items() if use}
    assert latest | {"noors_last_try": "REQUEST_VOTE"} == RUN_AN_ANSWER
    assert readers | {"course_map", "rule_card", "my_lab"} == READ_PROGRESS.keys()


@pytest.mark.slow
def test_a_students_copy_hides_the_cells_for_nbgrader_and_has_one_anchor_for_each_task():
    copy = nbformat.from_dict(with_nbgrader_cells(lesson("02"), "02-log-replication"))
    for cell in copy.cells:
        cell.source = "".join(cell.source)
    copy.cells[[cell.id for cell in copy.cells].index("l2-build-points")].metadata.nbgrader.points = 12
    cells = described(copy.cells)

    tasks = [task.name for task in GRADED.values() if task.lesson == "02-log-replication"]
    assert sorted(cell.anchor for cell in cells.values() if cell.anchor) == sorted(f"exercise-{name}" for name in tasks)
    assert sum(cell.kind == "hidden" for cell in cells.values()) == 2 * len(tasks)
    assert cells["l2-build-answer"].task.points == 12
    assert "import FIGURE_8_RUN" in cells["l2-figure-8-run-in-answer"].setup
    instruction = next(cell for cell in copy.cells if cell.id == "l2-figure-8-run-in-task")
    assert not re.search("cell|notebook", worded_for_page(instruction, "02"))


@pytest.mark.slow
@pytest.mark.usefixtures("on_a_page")
def test_a_sweep_shows_its_table_and_its_chart_without_pandas_and_plotly():
    results = sweep({"<usual>": Timing(), "equal": Timing(election_timeout_ms=(150, 150))}, trials=3)
    chart = results.figure._repr_html_()

    assert "<td>&lt;usual&gt;</td><td>3 of 3</td>" in results._repr_html_()
    assert chart.count("<circle") == 3
    assert "equal (none finished)" in chart
    assert "<usual>" not in chart


@pytest.mark.usefixtures("on_a_page")
def test_the_timeline_and_the_bars_draw_their_values_without_plotly():
    cluster = Cluster(3)
    cluster.run_until(leader=True)
    cluster.run(100)
    rows = [{"seat": 1, "server": "S1", "entries": 5}, {"seat": 2, "server": "S1", "entries": 1}]

    assert f"<title>{cluster.leader}: leader in term 1" in cluster.timeline()._repr_html_()
    drawn = bars(rows, x="seat", y="entries", group="server")._repr_html_()
    assert re.findall(r'height="([\d.]+)" fill="[#\w]+"><title>', drawn) == ["220.0", "44.0"]
    assert "<svg" in bars([], x="seat", y="entries", group="server")._repr_html_()


def test_a_cell_of_an_ordinary_notebook_continues_the_cells_whose_names_it_uses():
    sources = {
        "star": "from raft_lab.course import *",
        "import": "from raft_lab import Cluster",
        "make": "shop = Cluster(3)",
        "other": "print(Cluster(5))",
        "change": "shop.step()",
        "show": "shop.lab()",
        "scene": "review('09-backup')",
    }
    cells = described([nbformat.v4.new_code_cell(source, id=name) for name, source in sources.items()])
    assert {name: cell.continues for name, cell in cells.items() if cell.continues} == {
        "make": ("import",),
        "other": ("import",),
        "change": ("make",),
        "show": ("make", "change"),
        "scene": ("star",),
    }


def test_a_cell_that_runs_on_the_page_cannot_continue_one_that_needs_the_notebook():
    new_cell = nbformat.v4.new_code_cell
    cells = [
        new_cell("from raft_lab import Cluster", id="import"),
        new_cell("from raft_lab import Cluster\nshop = Cluster(3)", metadata={"tags": ["needs-notebook"]}),
        new_cell("Cluster(5)", id="other"),
    ]
    check_recorded_cells(cells, "mine.ipynb")
    assert described(cells)["other"].continues == ("import",)
    with pytest.raises(CannotPublish, match="the cell show takes `shop` from a cell with the tag needs-notebook"):
        check_recorded_cells([*cells, new_cell("shop.lab()", id="show")], "mine.ipynb")
