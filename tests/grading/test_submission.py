"""What was handed in is read as data, whatever it is."""

import io
import json
import stat
import tarfile
import time
import zipfile

import pytest

from grading import handed_in
from raft_lab import RaftLabError
from raft_lab.tools.grading.submissions.folders import Folders
from raft_lab.tools.grading.submissions.notebooks import read_notebook
from raft_lab.tools.grading.submissions.submission import submissions

pytestmark = pytest.mark.slow

LESSONS = ["01-leader-election", "02-log-replication"]
EMPTY = handed_in.notebook([])


def test_each_folder_is_a_student(tmp_path):
    handed_in.hand_in(tmp_path, "alice", {"request-vote": "x = 1"})
    handed_in.hand_in(tmp_path, "bob", {"request-vote": "x = 2", "has-quorum": "x = 3"})
    alice, bob = submissions(tmp_path)
    assert (alice.student, bob.student) == ("alice", "bob")
    assert [n.name for n in bob.notebooks] == ["01-leader-election.ipynb", "04-membership-changes.ipynb"]
    assert alice.notebooks[0].cells[1].source == "x = 1"
    assert alice.digest() != bob.digest()


def test_folders_within_a_students_folder_are_theirs_as_nbgrader_has_it(tmp_path):
    handed_in.hand_in(tmp_path, "alice/lesson-1", {"request-vote": "x = 1"})
    (alice,) = submissions(tmp_path)
    assert alice.student == "alice"
    assert alice.notebooks[0].name == "lesson-1/01-leader-election.ipynb"


@pytest.mark.parametrize(
    ("name", "student"),
    [
        ("alice.ipynb", "alice"),
        ("alice_01-leader-election.ipynb", "alice"),
        ("smithjohn_4711_0815_01-leader-election (1).ipynb", "smithjohn_4711"),
    ],
)
def test_a_notebook_that_lies_there_alone_is_a_student_too(tmp_path, name, student):
    (tmp_path / name).write_text(EMPTY)
    assert [one.student for one in submissions(tmp_path, LESSONS)] == [student]


def test_outputs_make_no_difference(tmp_path):
    cells = handed_in.cells("request-vote", "x = 1")
    (tmp_path / "a.ipynb").write_text(handed_in.notebook(cells))
    (before,) = submissions(tmp_path)
    cells[0]["outputs"] = [{"output_type": "stream", "name": "stdout", "text": "much"}]
    (tmp_path / "a.ipynb").write_text(handed_in.notebook(cells))
    (after,) = submissions(tmp_path)
    assert before.digest() == after.digest()


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("", "it is empty"),
        (EMPTY[:-20], "was the upload cut short?"),
        ("[1, 2]", "no list of cells"),
        ('{"worksheets": []}', "no list of cells"),
        ('{"cells": 3}', "no list of cells"),
        ('{"cells": [{"cell_type": "code", "source": 7}]}', "the source of one of its cells is not text"),
        ("[" * 100_000, "not a valid Jupyter notebook"),
        (EMPTY.replace("[]", "[],"), "was it edited by hand?"),
        (EMPTY.replace("[]", "\n<<<<<<< HEAD\n[]\n=======\n[]\n>>>>>>> main\n"), "a merge conflict, <<<<<<< (line 2)"),
        ("%PDF-1.7", "it is a PDF; hand in the notebook itself (.ipynb)"),
        ("<!DOCTYPE html><p>Please log in", "it is a web page without code"),
        (b"\xff\xfe\x00", "it is not text in UTF-8"),
        ("9" * 10_000, "not a valid Jupyter notebook"),
    ],
    ids=[
        "empty",
        "cut",
        "list",
        "old",
        "cells",
        "source",
        "nested",
        "comma",
        "merge",
        "pdf",
        "login",
        "binary",
        "number",
    ],
)
def test_what_is_no_notebook_is_told(tmp_path, text, why):
    path = tmp_path / "x.ipynb"
    path.write_bytes(text if isinstance(text, bytes) else text.encode())
    read = read_notebook(path)
    assert why in read.trouble
    assert read.cells == ()


def test_a_notebook_of_200_mb_is_not_even_read(tmp_path):
    path = tmp_path / "x.ipynb"
    with path.open("wb") as file:
        file.truncate(200_000_000)
    assert read_notebook(path).trouble == "it is larger than 64 MiB"


def test_a_flood_of_code_is_refused(tmp_path):
    path = tmp_path / "x.ipynb"
    path.write_text(handed_in.notebook([handed_in.cell("a", "x = 1\n" * 100_000)]))
    assert "more than 400,000 characters of code" in read_notebook(path).trouble


def test_a_source_in_lines_is_put_together(tmp_path):
    path = tmp_path / "x.ipynb"
    path.write_text(json.dumps({"cells": [{"cell_type": "code", "id": "a", "source": ["x = 1\n", "y = 2"]}]}))
    assert read_notebook(path).cells[0].source == "x = 1\ny = 2"


def test_a_folder_that_is_not_there_or_empty_is_told(tmp_path):
    with pytest.raises(RaftLabError, match="is not a folder"):
        submissions(tmp_path / "nowhere")
    with pytest.raises(RaftLabError, match="there is nothing to grade"):
        submissions(tmp_path)


# --- Every common form -------------------------------------------------------------------------------

CODE = 'größe = "x < 1"\n\ndef f():\n    return größe'
SAVED = handed_in.notebook([handed_in.cell("a", "import re"), handed_in.cell("b", CODE)])
TEXT = json.dumps(json.loads(SAVED), ensure_ascii=False)  # as Jupyter writes it
SCRIPT = "#!/usr/bin/env python\n# coding: utf-8\n\n# In[1]:\n\n\nimport re\n\n\n# In[ ]:\n\n\n" + CODE
PERCENT = f'# ---\n# jupyter: ...\n# ---\n\n# %%\nimport re\n\n# %% nbgrader={{"grade_id": "b"}}\n{CODE}\n'
INPUT = '<div class="jp-Cell" id="cell-id={}"><div class="highlight hl-ipython3"><pre><span></span>{}\n</pre></div>'
PAGE = (
    "<!DOCTYPE html><div class='highlight'><pre>in a text</pre></div>"
    + INPUT.format("a", '<span class="kn">import</span> re')
    + "<pre>what it printed</pre>"
    + INPUT.format("b", CODE.replace("<", "&lt;"))
)


def zipped(files):
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as made:
        for name, data in files.items():
            made.writestr(name, data)
    return archive.getvalue()


def tarred(files, mode="w:gz"):
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode=mode) as made:
        for name, data in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(data)
            made.addfile(member, io.BytesIO(data))
    return archive.getvalue()


FORMS = {
    "homework.IPYNB": SAVED.encode(),
    "homework.ipynb.txt": SAVED.encode(),
    "homework.ipynb.json": SAVED.encode(),
    "bom.ipynb": TEXT.encode("utf-8-sig"),
    "nbconvert.py": SCRIPT.encode(),
    "jupytext.py": PERCENT.encode(),
    "homework.html": PAGE.encode(),
    "homework.zip": zipped({"lesson/homework.ipynb": SAVED}),
    "homework.tar": tarred({"homework.ipynb": SAVED.encode()}, "w"),
    "homework.tar.gz": tarred({"./homework.ipynb": SAVED.encode()}),
    "homework.tar.xz": tarred({"homework.ipynb": SAVED.encode()}, "w:xz"),
}


@pytest.mark.parametrize(("name", "data"), FORMS.items(), ids=FORMS)
@pytest.mark.parametrize("place", ["{}", "alice/{}"], ids=["alone", "in a folder"])
def test_homework_is_read_in_every_common_form(tmp_path, name, data, place):
    file = tmp_path / place.format(name)
    file.parent.mkdir(exist_ok=True)
    file.write_bytes(data)
    (only,) = submissions(tmp_path)
    assert only.student == ("alice" if "/" in place else name.partition(".")[0])
    (read,) = only.notebooks
    assert read.trouble == ""
    assert [cell.source for cell in read.cells if cell.source.strip("#! /\n")][-2:] == ["import re", CODE]


@pytest.mark.parametrize("name", ["homework.ipynb", "homework.ipynb.txt", "other.json"])
@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-le", "cp1252"])
def test_another_encoding_is_named_even_beside_a_readable_notebook(tmp_path, name, encoding):
    (tmp_path / "alice").mkdir()
    (tmp_path / "alice" / name).write_bytes(TEXT.encode(encoding))
    (tmp_path / "alice" / "other.ipynb").write_bytes(SAVED.encode())
    (alice,) = submissions(tmp_path)
    assert [file.name for file in alice.notebooks if "not text in UTF-8" in file.trouble] == [name]


OLD = {"nbformat": 3, "worksheets": [{"cells": [{"cell_type": "code", "input": [CODE], "language": "python"}]}]}


@pytest.mark.parametrize(
    ("name", "data"),
    [
        ("renamed.txt", SAVED.encode()),
        ("old line ends.py", f"# %%\n{CODE}".replace("\n", "\r").encode()),
        pytest.param("a.tar.xz", tarred({"a.ipynb": SAVED.encode()}, "w:xz") + b"\r\n", id="trailing bytes"),
        ("format 3.ipynb", json.dumps(OLD).encode()),
        ("zip in zip.zip", zipped({"hw/inner.zip": zipped({"homework.ipynb": SAVED})})),
    ],
)
def test_rare_forms_are_read_and_notes_beside_them_are_ignored(tmp_path, name, data):
    (tmp_path / "alice").mkdir()
    (tmp_path / "alice" / name).write_bytes(data)
    (tmp_path / "alice" / "notes.txt").write_text("Done!")
    (alice,) = submissions(tmp_path)
    assert [(one.cells[-1].source, one.trouble) for one in alice.notebooks] == [(CODE, "")]


def test_a_page_and_a_script_tell_which_cell_is_which(tmp_path):
    (tmp_path / "a.html").write_text(PAGE, encoding="utf-8")
    (tmp_path / "b.py").write_text(PERCENT, encoding="utf-8")
    assert [cell.names for cell in read_notebook(tmp_path / "a.html").cells] == [("a",), ("b",)]
    assert read_notebook(tmp_path / "b.py").cells[-1].names == ("b",)


def test_of_an_archive_only_ordinary_files_are_read(tmp_path):
    link = zipfile.ZipInfo("link.ipynb")
    link.external_attr = (stat.S_IFLNK | 0o777) << 16
    others = {".ipynb_checkpoints/d.ipynb": "", "__MACOSX/._e.ipynb": "", "README.md": "Hello", link: "/etc/passwd"}
    (tmp_path / "alice.zip").write_bytes(zipped({**others, "lesson\\right.ipynb": SAVED}))
    (alice,) = submissions(tmp_path)
    assert [(one.name, one.trouble) for one in alice.notebooks] == [("alice.zip/lesson/right.ipynb", "")]
    assert [path.name for path in tmp_path.iterdir()] == ["alice.zip"]


@pytest.mark.parametrize("path", ["/home/alice/a.ipynb", "../a.ipynb", "C:\\alice\\a.ipynb"])
def test_files_of_an_archive_are_read_wherever_it_would_put_them(tmp_path, path):
    (tmp_path / "alice.zip").write_bytes(zipped({path: SAVED}))
    (alice,) = submissions(tmp_path)
    assert [one.trouble for one in alice.notebooks] == [""]


def test_only_homework_counts_towards_the_limit(tmp_path):
    much = {f"data/{number}.csv": "1" for number in range(300)}
    (tmp_path / "alice.zip").write_bytes(zipped({**much, "homework.ipynb": SAVED}))
    (alice,) = submissions(tmp_path)
    assert [one.name for one in alice.notebooks] == ["alice.zip/homework.ipynb"]


def test_the_archive_of_a_whole_class_is_not_one_students(tmp_path):
    names = ("turingalan_1235_5679_01-leader-election.ipynb", "lovelaceada_1236_5680_01-leader-election.ipynb")
    (tmp_path / "submissions.zip").write_bytes(zipped(dict.fromkeys(names, SAVED)))
    (only,) = submissions(tmp_path)
    assert [one.trouble for one in only.notebooks] == ["it contains the homework of 2 students; unpack it"]


def test_a_link_out_of_a_students_folder_is_not_followed(tmp_path):
    (tmp_path / "solution.ipynb").write_text(SAVED)
    (tmp_path / "class" / "alice").mkdir(parents=True)
    (tmp_path / "class" / "alice" / "mine.ipynb").symlink_to(tmp_path / "solution.ipynb")
    (alice,) = submissions(tmp_path / "class")
    assert [one.trouble for one in alice.notebooks] == ["it is empty"]


def test_what_lies_beside_the_homework_is_no_student(tmp_path):
    (tmp_path / "alice.ipynb").write_text(SAVED)
    (tmp_path / "index.html").write_text("<h1>Downloaded submissions</h1>")
    (tmp_path / "syllabus.pdf").write_text("%PDF")
    for folder in ("grades.results", "reports", "01-leader-election", "__pycache__"):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / "01-leader-election.html").write_text("<pre>x</pre>")
    assert [one.student for one in submissions(tmp_path, LESSONS)] == ["alice"]
    assert [*Folders(tmp_path, LESSONS).others] == ["01-leader-election", "index.html", "syllabus.pdf"]


def test_an_answers_cell_counts_although_a_key_press_made_it_markdown(tmp_path):
    cell = handed_in.cell("a", "x = 1") | {"cell_type": "markdown", "metadata": {"nbgrader": {"solution": True}}}
    (tmp_path / "alice.ipynb").write_text(handed_in.notebook([cell]))
    assert [one.source for one in read_notebook(tmp_path / "alice.ipynb").cells] == ["x = 1"]


def test_whatever_a_platform_names_after_a_student_is_told(tmp_path):
    (tmp_path / "turingalan_1235_5679_homework.md").write_text("My answer")
    (tmp_path / "lovelaceada_1236_text.html").write_text("<pre>x = 1</pre>")
    ada, alan = submissions(tmp_path, LESSONS)
    assert (ada.student, ada.notebooks[0].cells[0].source) == ("lovelaceada_1236", "x = 1")
    assert "hand in the notebook itself" in alan.notebooks[0].trouble


TOO_MUCH = {
    "many files.zip": lambda: zipped({f"{number}.ipynb": "" for number in range(2_001)}),
    "many files.tar": lambda: tarred({f"{number}.ipynb": b"" for number in range(2_001)}, "w"),
    "large.zip": lambda: zipped({"a.ipynb": bytes(65 * 2**20)}),
    "large.tar.gz": lambda: tarred({"a.ipynb": bytes(65 * 2**20)}),
}


@pytest.mark.sample(1)
@pytest.mark.parametrize("name", TOO_MUCH)
def test_an_archive_that_holds_too_much_is_refused_quickly(tmp_path, name):
    (tmp_path / name).write_bytes(TOO_MUCH[name]())
    began = time.process_time()
    trouble = read_notebook(tmp_path / name).trouble
    assert "the archive cannot be unpacked: more than" in trouble
    assert time.process_time() - began < 5


def test_a_tar_archive_that_is_cut_short_is_reported(tmp_path):
    (tmp_path / "alice.tar").write_bytes(tarred({"a.ipynb": SAVED.encode()}, "w")[:600])
    assert "the archive cannot be unpacked" in read_notebook(tmp_path / "alice.tar").trouble


def test_names_in_a_students_archive_may_be_unmarked_utf_8(tmp_path):
    (tmp_path / "alice.zip").write_bytes(zipped({"??bung.ipynb": SAVED}).replace(b"??bung", "Übung".encode()))
    assert read_notebook(tmp_path / "alice.zip").name == "alice.zip/Übung.ipynb"


def test_an_archive_that_needs_too_much_memory_does_not_stop_the_grading(tmp_path, monkeypatch):
    def run_out_of_memory(*_):
        raise MemoryError

    (tmp_path / "alice.zip").write_bytes(zipped({"a.ipynb": SAVED}))
    monkeypatch.setattr(zipfile.ZipExtFile, "read", run_out_of_memory)
    assert "it needs too much memory" in read_notebook(tmp_path / "alice.zip").trouble


def test_a_damaged_archive_is_told(tmp_path):
    (tmp_path / "alice.zip").write_bytes(zipped({"a.ipynb": SAVED})[:-30])
    assert "the archive cannot be unpacked" in read_notebook(tmp_path / "alice.zip").trouble


# --- What cannot be graded is told -------------------------------------------------------------------


def test_a_cell_with_marks_of_a_merge_conflict_is_told_and_the_others_are_read(tmp_path):
    torn = "<<<<<<< HEAD\nx = 1\n=======\nx = 2\n>>>>>>> main"
    (tmp_path / "a.ipynb").write_text(handed_in.notebook([handed_in.cell("a", "y = 1"), handed_in.cell("b", torn)]))
    read = read_notebook(tmp_path / "a.ipynb")
    assert read.trouble == "code cell 2 contains a merge conflict, <<<<<<<"
    assert len(read.cells) == 2


@pytest.mark.parametrize(
    ("files", "told"),
    [
        ({}, "it is empty"),
        ({"homework.pdf": "%PDF"}, "it is a PDF; hand in the notebook itself (.ipynb)"),
        ({"screen.png": "", ".hidden": ""}, "it is not a notebook; hand in the notebook itself (.ipynb)"),
        ({"01.ipynb": SAVED, "02.docx": ""}, "it is not a notebook; hand in the notebook itself (.ipynb)"),
        ({"01.ipynb": SAVED, "01.pdf": "%PDF", "plot.html": "<p>", "screen.png": ""}, ""),
    ],
    ids=["nothing", "a document", "a picture", "a document for another lesson", "copies and pictures"],
)
def test_files_that_nothing_can_be_graded_in_are_told(tmp_path, files, told):
    (tmp_path / "alice").mkdir()
    for name, text in files.items():
        (tmp_path / "alice" / name).write_text(text)
    (alice,) = submissions(tmp_path)
    assert "".join(one.trouble for one in alice.notebooks) == told


def test_a_file_that_does_not_say_whose_it_is_is_left_out_and_named(tmp_path):
    for name in (
        "01-leader-election (1).ipynb",
        "alice_01-leader-election.ipynb",
        "bob_02-log-replication.pdf",
        "list.csv",
    ):
        (tmp_path / name).write_text(EMPTY)
    assert [one.student for one in submissions(tmp_path, LESSONS)] == ["alice", "bob"]
    assert [*Folders(tmp_path, LESSONS).others] == ["01-leader-election (1).ipynb", "list.csv"]
