"""Whatever an instructor has done in the originals, `assign` and `site` hand out only her text."""

import copy
import json
import shutil

import pytest

from course.student import copy_lessons
from grading.term_files import succeed
from lessons.using import cell_in, editing, reword, solve
from raft_lab import RaftLabError
from raft_lab.course.copies import edited, shipped
from raft_lab.course.copies.notebook_files import STILL, code_cell, markdown_cell, source_of
from raft_lab.course.copies.unused import notebook_to_hand_out, notebooks_to_hand_out, unused
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.website import publishing

LESSON = "01-leader-election.ipynb"
SECRET = "her_answer = 42"
OUTPUT = {"output_type": "stream", "name": "stdout", "text": SECRET}


@pytest.fixture
def originals(tmp_path, monkeypatch):
    (tmp_path / "raft_lab").mkdir()
    (tmp_path / "pyproject.toml").touch()
    lessons = copy_lessons(tmp_path / "lessons", "00", "01")
    in_git = {file.name: file.read_bytes() for file in lessons.glob("*.ipynb")}
    monkeypatch.setattr("raft_lab.course.copies.unused.committed_content", lambda _, name: in_git[name])
    return lessons


def exercise(notebook):
    return cell_in(notebook, "l1-tally-answer")


USES = {
    "typed over the marks": lambda book: exercise(book).update(source=SECRET),
    "run": lambda book: exercise(book).update(outputs=[OUTPUT], execution_count=3),
    "marked by a merge": lambda book: exercise(book).update(outputs=[OUTPUT | {"metadata": {STILL: True}}]),
    "turned into text": lambda book: exercise(book).update(source=SECRET, cell_type="markdown"),
    "cut and pasted": lambda book: exercise(book).update(source=SECRET, id="pasted"),
    "tagged": lambda book: exercise(book).update(source=SECRET, metadata={"tags": ["hand-out"]}),
    "duplicated": lambda book: book["cells"].append(exercise(book) | {"id": "copy", "source": SECRET}),
    "duplicated above": lambda book: book["cells"].insert(0, exercise(book) | {"id": "copy", "source": SECRET}),
    "deleted": lambda book: book["cells"].remove(exercise(book)),
    "a scratch cell": lambda book: book["cells"].insert(3, code_cell("scratch", SECRET, {})),
    "a changed experiment": lambda book: cell_in(book, "l1-experiment-chart").update(source=SECRET),
    "saved labs": lambda book: book["metadata"].update(widgets={"state": SECRET}, raft_lab_place="l1-map"),
    "her own kernel": lambda book: book["metadata"]["kernelspec"].update(name="hers"),
}


@pytest.mark.parametrize("use", USES.values(), ids=USES)
def test_no_use_leaves_a_trace(originals, use):
    with editing(originals / LESSON) as notebook:
        as_shipped = copy.deepcopy(notebook)
        use(notebook)
    assert notebook_to_hand_out(originals / LESSON, print) == as_shipped


@pytest.mark.slow
def test_her_text_and_her_tagged_code_are_handed_out_and_she_hears_of_the_rest(originals, tmp_path):
    reword(originals / LESSON, "Welcome.")
    with editing(originals / LESSON) as notebook:
        tagged = code_cell("demo", "print('demo')", {"tags": ["hand-out"]}) | {"outputs": [OUTPUT]}
        notebook["cells"] += [markdown_cell("due", "Due on Monday."), tagged, code_cell("scratch", SECRET, {})]
    remarks = []

    assign(originals, tmp_path / "hw", ["01"], say=remarks.append)

    for file in (tmp_path / "hw").rglob(LESSON):
        text = file.read_text(encoding="utf-8")
        assert [part in text for part in ("Welcome.", "Due on Monday.", "print('demo')")] == [True] * 3
        assert SECRET not in text
    left_out, text, code = remarks
    assert f"do not get your code “{SECRET}”" in left_out
    assert "Due on Monday." in text
    assert "print('demo')" in code


@pytest.mark.parametrize(
    ("tags", "mark", "arrives"),
    [([], "YOUR CODE", False), (["hand-out"], "YOUR CODE", True), (["hand-out"], "CODE", False)],
)
def test_a_translated_comment_is_no_answer(originals, tags, mark, arrives):
    with editing(originals / LESSON) as notebook:
        cell = exercise(notebook)
        cell["source"] = source_of(cell).replace("YOUR CODE", mark) + "  # Stimmt's?"
        cell["metadata"]["tags"] = tags
    remarks = []
    assert ("Stimmt's?" in source_of(exercise(notebook_to_hand_out(originals / LESSON, remarks.append)))) == arrives
    assert ["your comments in tally" in remark for remark in remarks] == ([] if arrives else [True])


@pytest.mark.slow
@pytest.mark.parametrize(("is_inside", "is_this_version"), [(True, True), (True, False), (False, True)])
def test_a_checkouts_edits_are_handed_out_or_named(originals, tmp_path, monkeypatch, is_inside, is_this_version):
    reword(originals / LESSON, "Willkommen.")
    if is_this_version:
        shutil.copytree(shipped.FILE.parent, tmp_path / "raft_lab/course/copies")
    monkeypatch.chdir(tmp_path if is_inside else tmp_path.parent)
    monkeypatch.setattr(edited, "_installed_from", lambda: tmp_path)

    said = succeed("assign", tmp_path / "hw", "--lessons", "01")

    arrives = "Willkommen." in (tmp_path / "hw/students" / LESSON).read_text(encoding="utf-8")
    assert arrives == (is_inside and is_this_version)
    assert ("Students get the installed lessons" in said) != arrives


def test_the_checkout_from_which_pip_has_installed_is_found(originals, tmp_path, monkeypatch):
    record = tmp_path / "site-packages/raft_lab-1.7.0.dist-info/direct_url.json"
    record.parent.mkdir(parents=True)
    record.write_text(json.dumps({"url": originals.parent.as_uri(), "dir_info": {}}), encoding="utf-8")
    monkeypatch.setattr(edited, "PACKAGE", tmp_path / "site-packages/raft_lab")
    assert edited._installed_from() == originals.parent


def test_the_tour_keeps_its_other_stills_and_gets_its_line_to_repair_back(originals):
    tour = json.loads((originals / "00-start-here.ipynb").read_bytes())
    cell_in(tour, "tour-rule-lab").update(source=SECRET, outputs=[OUTPUT])
    still = {"output_type": "display_data", "data": {"image/png": ""}, "metadata": {STILL: True}}
    cell_in(tour, "tour-sale-lab").update(outputs=[still])
    tour = unused(tour, "00-start-here")
    assert "repair this line" in source_of(cell_in(tour, "tour-rule-lab"))
    assert (cell_in(tour, "tour-rule-lab")["outputs"], cell_in(tour, "tour-sale-lab")["outputs"]) == ([], [still])


@pytest.mark.slow
def test_duplicates_and_scratch_notebooks_stay_behind(originals, tmp_path):
    for name in ("01-leader-election-Copy1", "01-solutions", "Untitled", "15-gossip"):
        shutil.copy(originals / LESSON, originals / f"{name}.ipynb")
    chosen = notebooks_to_hand_out(originals, print)
    assert [file.stem for file in chosen] == ["00-start-here", "01-leader-election", "15-gossip"]
    assert {file.name for file in assign(originals, tmp_path / "hw", ["01"])} == {LESSON}


@pytest.mark.slow
def test_her_picture_goes_with_her_text(originals, tmp_path):
    reword(originals / LESSON, "![Our campus](images/campus.png)")
    (originals / "images").mkdir()
    (originals / "images" / "campus.png").write_bytes(b"\x89PNG")
    assign(originals, tmp_path / "hw", ["01"])
    assert (tmp_path / "hw" / "students" / "images" / "campus.png").read_bytes() == b"\x89PNG"


@pytest.mark.slow
def test_the_site_gets_the_drafts_and_refuses_other_solved_notebooks(originals, tmp_path):
    as_shipped = json.loads((originals / LESSON).read_bytes())
    solve(originals / LESSON, "up-to-date")

    publishing._copy_lessons(originals, [originals / LESSON], tmp_path / "files")
    assert json.loads((tmp_path / "files" / LESSON).read_bytes())["cells"] == as_shipped["cells"]

    elsewhere = shutil.copytree(originals, tmp_path / "students")
    with pytest.raises(RaftLabError, match="has answers that passed"):
        publishing._copy_lessons(elsewhere, [elsewhere / LESSON], tmp_path / "other files")
