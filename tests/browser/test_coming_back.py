"""What our extension does in a plain JupyterLab, and what it must not do. `journeys/` has whole days."""

import shutil

import nbformat
import pytest

from browser.driver import expect
from browser.key_steps import follow_key_steps
from browser.notebook import LAPTOP, Notebook, write_notebook
from browser.practising import decide
from lessons.cells import LESSONS, TOUR
from lessons.using import cell_in, editing
from view.fit import await_output_at_lower_edge

pytestmark = pytest.mark.browser

IMPORTS = "from raft_lab.course.scenes import incident, kubernetes, start"
SHIFT = "from raft_lab import course\n(shift := course.practice('joint'))"


def test_guesses_a_run_and_a_shift_outlive_a_reload(open_notebook):
    notebook = open_notebook(IMPORTS, "(lab := start.two_servers_vote())", "incident.the_mailer_reconnects()", SHIFT)
    notebook.cell("cell-1").get_by_role("radio", name="As soon as").check()
    notebook.cell("cell-2").get_by_role("radio").first.check()
    notebook.cell("cell-1").get_by_role("button", name="Find out").click()
    follow_key_steps(notebook.cell("cell-1"))
    expect(notebook.cell("cell-1")).to_contain_text("Not quite.")
    last = notebook.lab().step
    shift = notebook.cell("cell-3").locator(".shift")
    decide(shift, lambda: notebook.value("shift.data"), is_right=True)
    notebook.save()

    notebook.reload()

    expect(notebook.cell("cell-1")).to_contain_text("Not quite.")
    notebook.lab().expect_step(last)
    notebook.lab().root.press("Home")
    notebook.await_in_kernel(f"lab.cluster.now.id < {last}")
    expect(notebook.cell("cell-2").get_by_role("radio").first).to_be_checked()
    shift = notebook.cell("cell-3").locator(".shift")
    decide(shift, lambda: notebook.value("shift.data"), is_right=True)
    expect(shift).to_contain_text("2 of 6 traps passed")


SAVE_DURING_A_SAVE = """() => {
  const { context } = jupyterapp.shell.currentWidget;
  const { contents } = jupyterapp.serviceManager;
  contents.save = async (...what) => {
    delete contents.save;
    const answer = await contents.save(...what);
    context.model.setMetadata("seat", 15);
    context.save();
    await new Promise((arrive) => setTimeout(arrive, 500)); // the file is written, but the answer is slow
    return answer;
  };
  context.fileChanged.connect(() => context.saves = (context.saves ?? 0) + 1);
  context.model.setMetadata("seat", 14);
  context.save();
}"""
NEW_VIEW_DURING_A_SAVE = """() => {
  const { context } = jupyterapp.shell.currentWidget;
  const { contents } = jupyterapp.serviceManager;
  contents.save = async (...what) => {
    delete contents.save;
    context.save();
    await jupyterapp.commands.execute("docmanager:clone");
    await new Promise((arrive) => setTimeout(arrive, 500)); // the server is slow
    context.model.setMetadata("seat", 15);
    context.save().then(() => window.isSaved = true);
    return contents.save(...what);
  };
  context.save();
}"""


@pytest.mark.nightly
def test_a_save_during_another_one_is_no_conflict(page, jupyter):
    file = write_notebook(jupyter.scratch, IMPORTS)
    Notebook(page, jupyter, file)

    page.evaluate(SAVE_DURING_A_SAVE)

    page.wait_for_function("jupyterapp.shell.currentWidget.context.saves >= 2 || document.querySelector('.jp-Dialog')")
    assert page.locator(".jp-Dialog").all_inner_texts() == []
    assert nbformat.read(file, as_version=4).metadata.seat == 15


@pytest.mark.nightly
def test_saving_goes_on_if_a_second_view_opens_during_a_save(page, jupyter):
    file = write_notebook(jupyter.scratch, IMPORTS)
    Notebook(page, jupyter, file)

    page.evaluate(NEW_VIEW_DURING_A_SAVE)

    page.wait_for_function("window.isSaved")
    assert nbformat.read(file, as_version=4).metadata.seat == 15


@pytest.mark.nightly
def test_a_real_conflict_is_asked_about_again_after_cancel(page, jupyter):
    file = write_notebook(jupyter.scratch, IMPORTS)
    notebook = Notebook(page, jupyter, file)
    notebook.save()
    write_notebook(file, IMPORTS, "'from another window'")
    save = "jupyterapp.shell.currentWidget.context.save()"

    for button, cells_in_file in (("Cancel", 2), ("Overwrite", 1)):
        page.evaluate(f"() => {{ window.saves = Promise.allSettled([{save}, {save}]); }}")
        page.locator(".jp-Dialog").get_by_text(button, exact=True).click()
        page.evaluate("saves.then(() => null)")
        assert len(nbformat.read(file, as_version=4).cells) == cells_in_file


@pytest.mark.nightly
def test_a_cell_that_ran_before_any_lab_was_drawn_comes_into_view(page, jupyter):
    """In a reopened lesson, a quick reader runs a cell while the saved labs are still loading."""
    place_for_a_lab = f"{IMPORTS}\nimport ipywidgets\nbox = ipywidgets.VBox(layout=dict(height='700px'))\nbox"
    file = write_notebook(jupyter.scratch, place_for_a_lab, "print(*range(15), sep='\\n')", "pass")
    notebook = Notebook(page, jupyter, file)
    page.set_viewport_size(LAPTOP)
    notebook.run_cell("cell-0")
    cell = notebook.cell("cell-1")
    page.evaluate("jupyterapp.commands.execute('notebook:run-cell-and-select-next')")

    notebook.kernel("box.children = [start.shop()]")

    page.locator(".raft-lab[data-settled]").wait_for()
    await_output_at_lower_edge(cell)


def test_running_all_below_goes_on_after_it_has_fetched_a_variable(page, jupyter):
    file = write_notebook(jupyter.scratch, IMPORTS, "seat = 14", "seat + 1", "seat + 2")
    with editing(file) as lesson:
        lesson["cells"][1]["id"] = "l1-seat"
    notebook = Notebook(page, jupyter, file)
    notebook.cell("cell-2")
    page.evaluate("() => { jupyterapp.commands.execute('notebook:run-all-below'); }")
    expect(page.locator(".jp-OutputArea-output")).to_have_text(["15", "16"])


def test_a_link_to_a_heading_wins_over_the_place_where_the_reader_stopped(page, jupyter):
    with editing(write_notebook(jupyter.root / "half-done.ipynb", IMPORTS, *["pass\n" * 60] * 4)) as lesson:
        lesson["metadata"]["raft_lab_place"] = "cell-1"
        lesson["cells"].append(nbformat.v4.new_markdown_cell("## Far down"))
    link = "from IPython.display import Markdown\nMarkdown('[Go on](half-done.ipynb#Far-down)')"
    Notebook(page, jupyter, write_notebook(jupyter.scratch, link)).run_all()
    page.get_by_role("link", name="Go on").click()
    expect(page.get_by_role("heading", name="Far down")).to_be_in_viewport()

    Notebook(page, jupyter, jupyter.root / "half-done.ipynb")  # opened again, without the link
    expect(page.locator(".jp-Cell.jp-mod-active")).to_have_attribute("data-windowed-list-index", "1")


HOLD_IDLE_WORK = """() => {
  const [usual, held] = [requestIdleCallback, []];
  window.requestIdleCallback = (work) => held.push(work);
  window.becomeIdle = () => {
    window.requestIdleCallback = usual;
    held.forEach((work) => usual(work));
  };
}"""


def test_a_busy_browser_reopens_a_lesson_where_the_reader_stopped(page, jupyter):
    Notebook(page, jupyter, write_notebook(jupyter.scratch, "pass"))
    page.set_viewport_size(LAPTOP)
    cells = [f"cell_{number} = 0" + "\npass" * 20 for number in range(1, 12)]
    with editing(write_notebook(jupyter.root / "half-done.ipynb", IMPORTS, *cells)) as lesson:
        lesson["metadata"]["raft_lab_place"] = "cell-10"
    page.evaluate(HOLD_IDLE_WORK)

    page.evaluate("void jupyterapp.commands.execute('docmanager:open', { path: 'half-done.ipynb' })")

    place = page.get_by_text("cell_10 = 0")
    try:
        expect(place).to_be_in_viewport()
    finally:
        page.evaluate("becomeIdle()")
    expect(page.locator(".jp-Cell:visible .cm-line:first-child")).to_have_text(
        [IMPORTS, *(cell.splitlines()[0] for cell in cells)]
    )
    expect(place).to_be_in_viewport()


def test_typing_on_does_not_overwrite_what_another_window_has_saved(page, jupyter):
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, IMPORTS))
    notebook.cell("cell-0").locator(".cm-content").click()
    write_notebook(notebook.path, IMPORTS, "from_the_other_window = True")
    page.evaluate("() => { window.saving = jupyterapp.shell.currentWidget.context.save().catch(() => {}); }")
    expect(page.locator(".jp-Dialog button:focus")).to_be_visible()

    page.keyboard.press("Space")

    page.evaluate("window.saving")
    assert "from_the_other_window" in notebook.path.read_text(encoding="utf-8")


def test_other_notebooks_are_left_alone_and_their_errors_and_warnings_are_noticed(page, jupyter):
    cells = "import math", "import sys\nprint('careful', file=sys.stderr)\nmath.pi"
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, *cells))
    notebook.run_cell("cell-1")
    warning, error = notebook.errors()
    assert warning == "careful\n"
    assert "NameError" in error
    assert set(notebook.save()["metadata"]) == {"kernelspec", "language_info"}


@pytest.mark.parametrize(("added", "is_trusted"), [({}, True), ({"text/html": "<script>0</script>"}, False)])
def test_jupyter_signs_a_tour_only_if_its_stills_are_plain_pictures(page, jupyter, added, is_trusted):
    file = shutil.copy(TOUR, jupyter.scratch)
    with editing(file) as tour:
        cell_in(tour, "tour-game-run")["outputs"][0]["data"].update(added)
    notebook = Notebook(page, jupyter, file)
    expect(notebook.cell("start-backup-lab").get_by_role("img", name="Click the scissors")).to_be_visible()

    notebook.save()

    reopened = jupyter.ask(f"/api/contents/{file.name}")["content"]
    assert cell_in(reopened, "tour-game-run")["metadata"]["trusted"] is is_trusted


@pytest.mark.nightly
@pytest.mark.at_night(0)
@pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.stem)
def test_every_cell_can_be_the_first(page, jupyter, lesson):
    (jupyter.root / lesson.stem).mkdir()
    notebook = Notebook(page, jupyter, shutil.copy(lesson, jupyter.root / lesson.stem / lesson.name))
    for cell in reversed(nbformat.read(lesson, as_version=4).cells):
        is_only_a_comment = all(line.startswith("#") for line in cell.source.splitlines())
        if cell.cell_type == "code" and not is_only_a_comment:
            notebook.kernel(
                "%reset -f\n__import__('raft_lab.course.progress.answers').course.progress.answers.memory.clear()"
            )
            notebook.run_cell(cell.id)
            expect(notebook.cell(cell.id).locator(".jp-OutputArea-output:visible").first).to_be_visible()
            assert notebook.errors() == [], cell.id
