"""In a lesson that has not run, a laptop's screen never has both a question and its answer.

These tests read no words. Any text above a code cell may ask, and so may its picture. Any text below it may answer.
A rule's card is a part of the text around it, like a quotation. So is the map at the end of a first part.
"""

import base64
import re
import shutil

import nbformat
import pytest

from browser.driver import expect
from browser.notebook import LAPTOP, Notebook
from lessons.cells import COURSE, TOUR, code_cells
from lessons.stills import QUESTION_ENDS_AT
from view.fit import await_output_at_lower_edge
from view.gallery import NOTEBOOK_ON_A_LAPTOP

pytestmark = pytest.mark.browser

# Return the visible height, and for each text below code, how far it is from the last thing that may ask for it.
MEASURE = """async (questionEndsAt) => {
  const notebook = jupyterapp.shell.currentWidget.content;
  const painted = () => new Promise(requestAnimationFrame);
  const isDrawn = (part) => part?.checkVisibility({ contentVisibilityAuto: true }) && part.complete !== false;
  const distances = {};
  let sinceQuestion = 0;
  for (const [number, cell] of notebook.widgets.entries()) {
    const isText = cell.model.type === "markdown";
    const [still] = cell.model.outputs?.toJSON() ?? [];
    const selector = isText ? ".jp-RenderedMarkdown > *" : still ? ".jp-RenderedImage > img" : ".cm-line";
    while (!isDrawn(cell.node.querySelector(selector))) { // JupyterLab draws only the cells that are in view
      await notebook.scrollToItem(number, "start").catch(() => {});
      await painted();
    }

    const parts = [...cell.node.querySelectorAll(selector)];
    const [whole, first, last] = [cell.node, parts[0], parts.at(-1)].map((part) => part.getBoundingClientRect());
    if (isText) {
      const above = notebook.widgets[number - 1]?.model;
      const isBelowCode = above?.type === "code" && !/^course[.](rule|course_map)[(]/m.test(above.sharedModel.source);
      if (isBelowCode) distances[cell.model.id] = Math.round(sinceQuestion + first.top - whole.top);
      sinceQuestion = whole.bottom - last.bottom;
    } else if (still?.metadata[questionEndsAt]) {
      const scale = first.height / parts[0].naturalHeight;
      sinceQuestion = whole.bottom - first.top - still.metadata[questionEndsAt] * scale;
    } else {
      sinceQuestion += whole.height;
    }
  }
  return [notebook.outerNode.clientHeight, distances];
}"""


def opened(lesson, page, jupyter):
    page.set_viewport_size(LAPTOP)
    return Notebook(page, jupyter, shutil.copy(lesson, jupyter.scratch))


def size_of(png):
    """Return the width and the height of a picture."""
    header = base64.b64decode(png)
    return int.from_bytes(header[16:20]), int.from_bytes(header[20:24])


def least_distances(lesson):
    """Calculate what `MEASURE` finds at least, with the measures of JupyterLab in `still_room.js`."""
    distances, since_question, is_below_code = {}, 0, False
    for cell in nbformat.read(lesson, as_version=4).cells:
        if cell.cell_type == "markdown":
            if is_below_code:
                distances[cell.id] = since_question
            since_question, is_below_code = 0, False
            continue
        is_below_code = not re.search(r"^course\.(rule|course_map)\(", cell.source, re.MULTILINE)
        height = sum(size_of(still.data["image/png"])[1] for still in cell.outputs)
        if question_ends_at := cell.outputs and cell.outputs[0].metadata.get(QUESTION_ENDS_AT):
            since_question = height - question_ends_at + 10
        else:
            since_question += 17 * len(cell.source.splitlines()) + height + 30
    return distances


@pytest.mark.parametrize("lesson", [TOUR, *COURSE], ids=lambda lesson: lesson.stem)
def test_each_answer_is_a_screen_away_from_its_question(lesson):
    distances = least_distances(lesson)
    assert distances
    assert {text: distance for text, distance in distances.items() if distance < NOTEBOOK_ON_A_LAPTOP["height"]} == {}


@pytest.mark.parametrize("lesson", COURSE, ids=lambda lesson: lesson.stem)
def test_a_lesson_opens_with_a_picture(lesson):
    title = nbformat.read(lesson, as_version=4).cells[0]
    assert size_of(title.attachments["opening.png"]["image/png"])[0] == 570
    assert len(re.search(r"!\[(.*?)\]\(attachment:opening", title.source)[1].split()) > 10


def test_jupyterlab_shows_the_opening_picture_and_keeps_the_calculated_distances(page, jupyter):
    opened(COURSE[0], page, jupyter)
    picture = page.locator(".jp-RenderedMarkdown img:visible").first
    expect(picture).to_be_in_viewport(ratio=1)
    expect(picture).to_have_js_property("naturalWidth", 570)

    screen, distances = page.evaluate(MEASURE, QUESTION_ENDS_AT)

    calculated = least_distances(COURSE[0])
    assert screen <= NOTEBOOK_ON_A_LAPTOP["height"]
    assert distances.keys() == calculated.keys()
    assert {text: distance for text, distance in distances.items() if distance < calculated[text]} == {}


def test_a_click_wakes_a_picture_and_keeps_what_follows_out_of_sight_or_checks_a_task(page, jupyter):
    notebook = opened(COURSE[0], page, jupyter)
    low_picture = notebook.cell("l1-experiment-guess")

    low_picture.get_by_role("img", name="A still picture").click()

    expect(low_picture.get_by_role("radio").first).to_be_visible(timeout=60_000)
    await_output_at_lower_edge(low_picture)

    task = notebook.cell(next(cell.id for cell in code_cells(COURSE[0]) if "nbgrader" in cell.metadata))

    task.get_by_role("img", name="A still picture").click()

    expect(task).to_contain_text("is still empty", timeout=60_000)
    assert notebook.errors() == []
