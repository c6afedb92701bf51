"""A download can be loaded at another computer. That loses no work there, and a wrong file changes nothing."""

import json

import pytest

from browser.driver import Axe, expect
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.record import Record
from website.reader import Bench, download, expect_to_see, points_shown, solve

pytestmark = pytest.mark.browser

LESSON = "07-kubernetes"
FENCE = GRADED["may-write"]
QUESTION = "#l7-token-ask .rl-choices"
HTML = "<img src=x onerror=alert(1)>"


@pytest.fixture
def page(open_page, server):
    """The lesson's page in a new browser, which gets no Python."""
    server.refused.append("python/")
    return open_page(f"{LESSON}.html")


@pytest.fixture
def notebook(live_site):
    return json.loads((live_site / "files" / f"{LESSON}.ipynb").read_bytes())


def with_answer(notebook, source, outputs=()):
    answer = {"source": source, "outputs": list(outputs)}
    return {**notebook, "cells": [cell | answer if cell["id"] == FENCE.cell else cell for cell in notebook["cells"]]}


def recorded(share, more=""):
    html = Record(FENCE.name, "answer", share=share).html() + more
    return [{"output_type": "display_data", "data": {"text/html": [html]}, "metadata": {}}]


def load(page, content, name="work.ipynb"):
    """Load a notebook, or the bytes of a file. Return what the page says about it."""
    with page.expect_file_chooser() as chooser:
        page.get_by_role("button", name="Load my work", exact=True).press("Enter")
    buffer = content if isinstance(content, bytes) else json.dumps(content).encode()
    chooser.value.set_files({"name": name, "mimeType": "application/octet-stream", "buffer": buffer})
    status = page.locator("#my-work .loaded")
    expect(status).to_contain_text(name)
    return status.inner_text()


def stored(page):
    """Return the work in the browser, without the results, which Python makes again."""
    items = page.evaluate("({ ...localStorage })")
    return {
        key: json.loads(text)
        for key, text in items.items()
        if key.startswith("raft-lab-work") and " result " not in key
    }


def test_another_browser_gets_the_code_the_points_the_ticks_and_the_guesses(open_page, tmp_path):
    home = open_page(f"{LESSON}.html")
    home.locator(f"{QUESTION} label:has(input)").first.click()
    bench = solve(home, FENCE.name)
    bench.write("return False  # newer than the answer that has passed")
    work, source = stored(home), bench.field.input_value()
    assert {key.split()[2] for key in work} == {"draft", "earned", "file", "guess"}
    file = download(home, tmp_path, "ada")
    home.close()

    away = open_page(f"{LESSON}.html")
    load(away, file.read_bytes())
    assert stored(away) == work
    expect(Bench(away, FENCE.cell).field).to_have_value(source)
    expect(away.locator(f"{QUESTION} input").first).to_be_checked()
    expect_to_see(away, "l7-map", f"Lesson 07: {FENCE.points:g} of")
    assert "nothing that this browser lacks" in load(away, file.read_bytes(), "again.ipynb")


def test_one_download_brings_the_work_of_all_lessons_into_any_lesson(open_page, page, notebook, tmp_path):
    notebook["cells"][0]["metadata"]["raft_lab_files"] = {"my_raft/ticks/lesson_07_may_write.py": "answer = max"}
    load(page, with_answer(notebook, "my fence", recorded(1)))
    page.goto(page.url.replace(LESSON, "12-sell-seat-14-twice"))
    page.get_by_label("Your written answer 1 of 2").fill("Two majorities share a server.")
    file = download(page, tmp_path, "ada")

    away = open_page(f"{LESSON}.html")
    load(away, file.read_bytes())
    assert stored(away) == stored(page)
    expect(Bench(away, FENCE.cell).field).to_have_value("my fence")


def test_a_conflict_shows_the_lines_that_differ_and_says_which_version_is_in_use(page, notebook):
    above = "".join(f"# hint {number}\n" for number in range(30))
    Bench(page, FENCE.cell).field.fill(f"{above}mine\nsame\nend")
    assert "has kept its own" in load(page, with_answer(notebook, f"{above}theirs\nsame\nend"))
    assert page.locator("#my-work .conflicts pre").inner_text() == "…\n# hint 29\ntheirs\nsame\n…"

    page.get_by_role("button", name="Use this version").click()
    expect(page.locator("#my-work .loaded")).not_to_contain_text("has kept its own")


def test_bringing_back_an_answer_can_be_undone(page, notebook):
    load(page, with_answer(notebook, "passed", recorded(1)))
    field = Bench(page, FENCE.cell).field
    field.fill("newer")
    page.get_by_role("button", name="Bring it back").click()
    expect(field).to_have_value("passed")
    page.get_by_role("button", name="Undo", exact=True).click()
    expect(field).to_have_value("newer")


def test_a_written_answer_comes_along_but_no_placeholder(open_page, server, tmp_path):
    server.refused.append("python/")
    home, away = (open_page("12-sell-seat-14-twice.html") for _ in range(2))
    home.get_by_label("Your written answer 1 of 2").fill("Two majorities\nshare a server.")
    load(away, download(home, tmp_path, "ada").read_bytes())
    assert stored(away) == stored(home)


def test_the_browser_keeps_its_own_answer_and_points_until_the_reader_chooses(page, notebook):
    load(page, with_answer(notebook, "first", recorded(1)))
    field = Bench(page, FENCE.cell).field
    field.fill("newer")

    assert "1 answer differs" in load(page, with_answer(notebook, "older", recorded(0.5)), "older.ipynb")
    expect(field).to_have_value("newer")
    assert points_shown(page)[FENCE.name] == FENCE.points
    assert Axe().run(page, context="#my-work").response["violations"] == []

    page.get_by_role("button", name="Use this version").click()
    expect(field).to_have_value("older")
    load(page, notebook, "untouched.ipynb")
    page.get_by_role("button", name="Go back to this version").click()
    expect(field).to_have_value("newer")


def test_a_wrong_file_is_refused_with_its_cause_and_changes_nothing(page, notebook, live_site):
    answered = with_answer(notebook, "answer")
    damaged = [{"data": {"text/html": '<span hidden data-raft-lab-record-1="abc"></span>'}}]
    files = [
        (b"", "is empty"),
        (b"%PDF-1.7\xff", "not a Jupyter notebook"),
        (b"null", "not a Jupyter notebook"),
        ({"cells": [None]}, "damaged"),
        (json.dumps(answered, sort_keys=True).encode()[:-50], "its end is missing"),
        ((live_site / "files" / "01-leader-election.ipynb").read_bytes(), "belongs to “01 · Leader election”"),
        (b" " * 30_000_001, "has 31 MB"),
        (with_answer(notebook, "#" * 100_001), "more than 100,000 characters"),
        (with_answer(notebook, "answer", damaged), "points is damaged"),
    ]
    for number, (content, cause) in enumerate(files):
        assert cause in load(page, content, f"file-{number}")
    assert stored(page) == {}


@pytest.mark.parametrize("folders", [("my_raft", "my_raft/ticks"), ("my_raft/ticks", "my_raft")])
def test_an_answer_stays_if_the_file_has_another_under_the_path_of_another_version(page, notebook, folders):
    paths = [f"{folder}/lesson_07_may_write.py" for folder in folders]
    for number, path in enumerate(paths):
        notebook["cells"][0]["metadata"]["raft_lab_files"] = {path: f"answer = {number}"}
        load(page, notebook, f"work-{number}.ipynb")
    assert [key.split()[-1] for key in stored(page)] == paths[:1]


def test_a_files_text_stays_text_and_it_can_add_only_progress(page, notebook):
    Bench(page, FENCE.cell).field.fill("mine")
    files = {"checks_homework.py": "", "my_raft/../this-lesson.txt": "", "my_raft/lesson_07_fence.py": None}
    notebook["cells"][0]["metadata"] |= {"raft_lab_files": files, "raft_lab_guesses": {"a": 7, "b": [{}]}}
    load(page, with_answer(notebook, HTML, recorded(1, HTML)), HTML)
    expect(page.locator("#my-work .conflicts pre")).to_have_text(HTML)
    assert {key.split()[2] for key in stored(page)} == {"draft", "earned"}

    assert HTML in load(page, {"cells": [{"cell_type": "markdown", "source": f"# {HTML}"}]}, "other.ipynb")
    expect(page.locator("img[src=x]")).to_have_count(0)
