"""Today's scripts read what a browser has kept for the site and the game of earlier releases."""

import json

import pytest

from compatibility.releases import release, releases_with
from compatibility.scripts import page_with_scripts
from lessons.cells import LESSONS

pytestmark = pytest.mark.browser

READ_GAME = """async (storage) => {
  Object.assign(localStorage, storage);
  const { Memory } = await import("./view/static/game/memory.js");
  const memory = new Memory({});
  return {
    best: [0, 1, 3].map((level) => memory.bestOf(level)),
    seen: ["send", "tear"].filter((tip) => memory.hasSeen(tip)),
  };
}"""
READ_WORK = """async (storage) => {
  localStorage.clear();
  Object.assign(localStorage, storage);
  const { readItems, ticksIn } = await import("./tools/website/static/workbook/store.js");
  const kinds = ["draft", "result", "earned", "guess", "file"];
  const items = kinds.map((kind) => [kind, Object.fromEntries(readItems(kind))]);
  return { items: Object.fromEntries(items), ticks: ticksIn("07").size };
}"""
UPDATE_COPY = """async (copy) => {
  const { freshCopy, updated } = await import("./tools/website/static/notebook/merge.js");
  const lesson = { metadata: {}, cells: copy.cells.map((cell) => ({ ...cell, source: "corrected" })) };
  return updated(copy, freshCopy(lesson), []).cells.map((cell) => cell.source);
}"""
UPDATE_EDITION = """async ([earlier, lesson, edited]) => {
  const { freshCopy, updated } = await import("./tools/website/static/notebook/merge.js");
  const copy = freshCopy(earlier);
  copy.cells.find(({ id }) => id === edited).source = "mine";
  return updated(copy, freshCopy(lesson), []).cells.map(({ source }) => [source].flat().join(""));
}"""

UPDATE_WITH_NOTES = """async ([earlier, lesson]) => {
  const { freshCopy, updated } = await import("./tools/website/static/notebook/merge.js");
  const copy = freshCopy(earlier);
  copy.cells = copy.cells.flatMap((cell) => [
    cell.metadata.nbgrader ? { ...cell, source: `answer in ${cell.id}` } : cell,
    { id: `note-${cell.id}`, source: `note on ${cell.id}` },
  ]);
  return updated(copy, freshCopy(lesson), []).cells.map(({ source }) => [source].flat().join(""));
}"""


@pytest.fixture(scope="module")
def page(browser):
    with page_with_scripts(browser) as page:
        yield page


@pytest.fixture(params=releases_with("saved/browser/*"))
def saved(request):
    """A function that reads one of the files that a release's scripts have stored."""
    return lambda name: json.loads((release(request.param) / "saved" / "browser" / name).read_bytes())


def test_the_game_remembers_best_results_and_tips(page, saved):
    assert page.evaluate(READ_GAME, saved("game.json")) == {"best": [4, None, 6], "seen": ["send"]}


def test_the_site_finds_every_item_of_a_readers_work(page, saved):
    storage, items = saved("site.json"), {}
    for key, text in storage.items():
        if key.startswith("raft-lab-work-1 "):
            _format, _site, kind, name = key.split(" ", 3)
            items.setdefault(kind, {})[name] = json.loads(text)
    assert page.evaluate(READ_WORK, storage) == {"items": items, "ticks": 1}


def test_a_copy_of_a_lesson_gets_corrections_and_keeps_the_readers_cell(page, saved):
    copy = saved("copy.ipynb")
    copy["cells"][1]["source"] = "mine"
    assert page.evaluate(UPDATE_COPY, copy) == ["corrected", "mine"]


@pytest.mark.parametrize("number", [1, 2, 3])
def test_a_copy_of_version_1_becomes_todays_lesson_and_keeps_the_readers_experiment(page, number):
    files = release("1.0.0") / "lessons" / LESSONS[number].name, LESSONS[number]
    earlier, lesson = (json.loads(file.read_bytes()) for file in files)
    sources = page.evaluate(UPDATE_EDITION, [earlier, lesson, f"l{number}-own-run"])
    sources.remove("mine")
    assert sources == ["".join(cell["source"]) for cell in lesson["cells"]]


@pytest.mark.parametrize("number", [1, 2])
def test_a_copy_in_one_part_gets_two_and_keeps_every_answer_and_note(page, number):
    files = release("0a8dc8af") / "originals" / LESSONS[number].name, LESSONS[number]
    earlier, lesson = (json.loads(file.read_bytes()) for file in files)
    sources = page.evaluate(UPDATE_WITH_NOTES, [earlier, lesson])

    for cell in earlier["cells"]:
        sources.remove(f"note on {cell['id']}")
    answered = {cell["id"] for cell in earlier["cells"] if "nbgrader" in cell["metadata"]}
    assert sources == [
        f"answer in {cell['id']}" if cell["id"] in answered else "".join(cell["source"]) for cell in lesson["cells"]
    ]
