"""written.html shows each written answer as it was written, and a student can make it run and fetch nothing."""

import base64
import json
import re
import threading
from html import escape
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from grading.term_files import RIGHT, lines_of, raft_lab, succeed
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.classroom.tables import as_csv
from raft_lab.tools.grading.submissions.forms import code_cells
from raft_lab.tools.grading.submissions.written_cells import MAX_ANSWER_CHARS, PLACEHOLDER, answer_cell_of
from raft_lab.tools.grading.written.answers import AnswerId
from raft_lab.tools.grading.written.markup import as_safe_html
from raft_lab.tools.grading.written.questions import named_questions, our_question
from systems import needs_a_sandbox

LESSON = "07-kubernetes.ipynb"
ANSWER = answer_cell_of("why-07")
PNG = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="
IN_PAGE = f'<img src="data:image/png;base64,{PNG}"'
SVG = '<svg xmlns="http://www.w3.org/2000/svg" width="40" height="40">{}</svg>'


def answer_cell(text, attachments):
    return {"cell_type": "markdown", "id": ANSWER, "source": text, "attachments": attachments}


def read(*cells):
    return code_cells(LESSON, json.dumps({"cells": cells}).encode())[-1]


def shown(*cells):
    return as_safe_html(read(*cells).as_written)


@pytest.mark.parametrize(
    ("text", "name"),
    [
        ("![log](attachment:image.png)", "image.png"),
        ("![log](attachment:my%20log%20(1).png)", "my log (1).png"),
        ("![log][1]\n\n[1]: attachment:image.png", "image.png"),
        ("See <img width=300 src='attachment:image.png'>", "image.png"),
        ('<center>\n<img src="attachment:image.png"/>\n</center>', "image.png"),
        (f"![log](data:image/png;base64,{PNG})", "unused.png"),
    ],
)
def test_a_picture_is_shown_however_it_was_put_in(text, name):
    assert IN_PAGE in shown(answer_cell(text, {name: {"image/png": [PNG[:40] + "\n", PNG[40:]]}}))


@pytest.mark.parametrize("attachments", [None, [], {"a.png": 1}, {"a.png": {"text/html": PNG}}, {"b.png": {}}])
def test_a_picture_that_the_notebook_lacks_is_named(attachments):
    html = shown(answer_cell("![](attachment:a.png)", attachments))
    assert "<img" not in html
    assert re.search("<mark>.*attachment:a.png.</mark>", html)


@pytest.mark.parametrize(
    "typed",
    ["self.__init__ and a*b*c", "# no heading\n1. x\n1. y", "<term> &lt;b&gt; $a_1$ \\*", "    a\n\n\n[b](c) <br>"],
)
def test_an_answer_is_shown_as_it_was_typed(typed):
    assert as_safe_html(typed) == escape(typed)


def test_a_line_that_looks_like_the_address_of_a_link_is_shown():
    assert "[1]: term\n[2]: vote" in as_safe_html("My conditions:\n\n[1]: term\n[2]: vote")
    assert "<img" in as_safe_html("![][logs]\n\n[logs]: <data:image/png;base64,AAAA>")


def test_the_cell_in_which_the_site_keeps_progress_is_no_part_of_an_answer():
    answer = answer_cell("One vote.", {})
    progress = {"cell_type": "markdown", "source": "## Your progress on the site", "metadata": {"raft_lab_ticks": []}}
    assert shown(answer, progress) == shown(answer)


def test_two_cells_can_give_their_pictures_the_same_name():
    first = answer_cell("![](attachment:image.png)", {"image.png": {"image/png": "AAAA"}})
    second = answer_cell("![](attachment:image.png)", {"image.png": {"image/png": "BBBB"}})
    assert re.findall(r"base64,(\w+)", shown(first, second)) == ["AAAA", "BBBB"]


def test_a_short_answer_cannot_make_a_huge_page():
    large = {"a.png": {"image/png": "A" * 100_000}}
    assert len(shown(answer_cell("![](attachment:a.png) ![](picture:0) " * 200 + "The end.", large))) < 200_000
    assert shown(answer_cell("![](attachment:a.png) The end.", large)).endswith("The end.")
    assert "goes on in the notebook" in as_safe_html("x" * (MAX_ANSWER_CHARS + 1))


@pytest.mark.parametrize(
    "piece", ["> ", "- ", "*a ", "**_", "[", "![", "[a](", "<img ", "$", "`", "|a|\n|-|\n", "\ud800"]
)
def test_odd_markup_is_still_shown(piece):
    assert as_safe_html(piece * 3_000 + " x").encode()


def test_pictures_do_not_change_the_hashes_that_saved_tables_have():
    cell = read(answer_cell("![](attachment:a.png)", {"a.png": {"image/png": PNG}}))
    assert repr(cell) == (
        f"Cell(names=('{ANSWER}', 'text'), source='# \"[The notebook has a picture here.]\"', "
        "shown='', records=(), answers='')"
    )


def hand_in(folder, file, text, attachments=None):
    notebook = json.loads((folder / "students" / LESSON).read_text(encoding="utf-8"))
    changed = {GRADED["may-write"].cell: {"source": RIGHT["may-write"]}, ANSWER: answer_cell(text, attachments or {})}
    cells = [cell | changed.get(cell["id"], {}) for cell in notebook["cells"]]
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps(notebook | {"cells": cells}), encoding="utf-8")


@pytest.fixture
def folder(tmp_path):
    succeed("assign", tmp_path / "hw", "--exercises", "may-write", "--written")
    return tmp_path / "hw"


@pytest.mark.slow
@needs_a_sandbox
def test_the_page_has_each_line_of_the_table_beside_the_model_answer(folder, tmp_path):
    drawn = "![log](attachment:image.png)"
    hand_in(folder, tmp_path / "in/ada" / LESSON, drawn, {"image.png": {"image/png": PNG}})
    hand_in(folder, tmp_path / "in/ben" / LESSON, "A **fence**.\n\n| pod | token |\n|---|---|\n| A | 7 |")
    hand_in(folder, tmp_path / "in/cleo" / LESSON, PLACEHOLDER)
    (tmp_path / "in/cleo/drawing.png").write_bytes(base64.b64decode(PNG))

    assert f"Read {folder / 'written.html'}" in succeed("grade", folder, tmp_path / "in")

    page = (folder / "written.html").read_text(encoding="utf-8")
    lines = [(line["student"], line["id"]) for line in lines_of(folder / "written.csv")]
    assert re.findall(r"<header><b>(\w+)</b> <code>(\w+)", page) == lines
    assert len(lines) == 2
    assert our_question(named_questions([""], [LESSON])["why-07"]).answer[:20] in page
    assert all(part in page for part in (IN_PAGE, "**fence**", "| A | 7 |"))
    assert re.search("<b>cleo</b> has no answer.*drawing.png", page)
    assert "drawing.png" in (folder / "reports/index.html").read_text(encoding="utf-8")

    hand_in(folder, tmp_path / "again/ada" / LESSON, drawn, {"image.png": {"image/png": "BBBB"}})
    succeed("grade", folder, tmp_path / "again")  # the first download now comes from the cache
    pictures = re.findall(r'base64,([^"]+)', (folder / "written.html").read_text(encoding="utf-8"))
    assert sorted(pictures) == ["BBBB", PNG]


def give_points(folder, points):
    """Give these points to all answers that have none, and grade again."""
    lines = [line | {"points": line["points"] or points} for line in lines_of(folder / "written.csv")]
    (folder / "written.csv").write_text(as_csv([list(lines[0]), *(line.values() for line in lines)]), encoding="utf-8")
    succeed("grade", folder)


def drawing(content):
    return "![log](attachment:a.png)", {"a.png": {"image/png": content}}


@pytest.mark.slow
@needs_a_sandbox
@pytest.mark.parametrize(
    ("first", "second"),
    [(drawing(PNG), drawing("BBBB")), (["x" * MAX_ANSWER_CHARS + " No."], ["x" * MAX_ANSWER_CHARS + " Yes."])],
    ids=["picture", "end"],
)
def test_an_answer_needs_new_points_if_only_its_picture_or_its_end_changes(folder, tmp_path, first, second):
    hand_in(folder, tmp_path / "in/ada" / LESSON, *first)
    succeed("grade", folder, tmp_path / "in")
    give_points(folder, "1")
    [marked] = lines_of(folder / "written.csv")

    hand_in(folder, tmp_path / "again/ada" / LESSON, *second)
    assert "1 grade waits" in succeed("grade", folder, tmp_path / "again")
    old, new = lines_of(folder / "written.csv")
    assert (old["id"], old["points"], new["points"]) == (marked["id"], "1", "")

    give_points(folder, "3")
    assert lines_of(folder / "grades.csv")[0]["why-07"] == "3"
    assert "[version" not in (folder / "reports/ada.html").read_text(encoding="utf-8")


@pytest.mark.slow
@needs_a_sandbox
def test_an_id_that_was_made_without_the_picture_stays_but_fits_no_second_picture(folder, tmp_path):
    old_id = AnswerId.of("why-07", "ada", "[The notebook has a picture here.]").in_table
    table = f"student,question,answer,points,comment,id\nada,why-07,,2,,{old_id}\n"
    (folder / "written.csv").write_text(table, encoding="utf-8")
    hand_in(folder, tmp_path / "in/ada" / LESSON, *drawing(PNG))
    succeed("grade", folder, tmp_path / "in")
    assert [line["id"] for line in lines_of(folder / "written.csv")] == [old_id]
    assert lines_of(folder / "grades.csv")[0]["why-07"] == "2"

    hand_in(folder, tmp_path / "again/ada" / LESSON, *drawing("BBBB"))
    assert "1 grade waits" in succeed("grade", folder, tmp_path / "again")
    assert [line["points"] for line in lines_of(folder / "written.csv")] == ["2", "", ""]


@pytest.fixture
def listener():
    """The address of a server, and the paths that it was asked for."""
    asked = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            asked.append(self.path)
            self.send_response(204)
            self.end_headers()

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        thread = threading.Thread(target=server.serve_forever)
        thread.start()
        yield f"http://127.0.0.1:{server.server_port}", asked
        server.shutdown()
        thread.join()


def active_html(address):
    return f"""<script>console.log("ran"); fetch("{address}/script")</script>

<img src="{address}/img" onerror="console.log('ran')"> <iframe src="{address}/frame"></iframe>

<link rel="stylesheet" href="{address}/link"><style>@import "{address}/import";</style>

<svg onload="console.log('ran')"><image href="{address}/inline-svg"/></svg>"""


@needs_a_sandbox
def test_an_answer_runs_nothing_and_fetches_nothing(folder, tmp_path, browser, listener):
    address, asked = listener
    script = f'<script>console.log("ran"); fetch("{address}/svg-script")</script>'
    svg = SVG.format(f'{script}<image href="{address}/svg-image" width="9" height="9"/>')
    paragraphs = [
        "![](attachment:a.svg) ![](attachment:b.png) ![](attachment:c.png)",
        f"![remote]({address}/picture) [a link]({address}/click) <{address}/auto> [run](javascript:console.log('ran'))",
        f'<meta http-equiv="refresh" content="0; url={address}/refresh"><a href="{address}/a">click</a>',
        f'$<img src="{address}/math">$ `<img src="{address}/code">`\n\n```"><img src="{address}/info">\n```',
        active_html(address),
    ]
    pasted = {"a.svg": {"image/svg+xml": svg}, "b.png": {"image/png": PNG}}
    pasted["c.png"] = {"image/png;base64,A\"onerror=\"console.log('ran')": PNG}
    hand_in(folder, tmp_path / "in/eve" / LESSON, "\n\n".join(paragraphs), pasted)
    succeed("grade", folder, tmp_path / "in")
    html = (folder / "written.html").read_text(encoding="utf-8")
    policy = re.search(r'<meta http-equiv="Content-Security-Policy".*>', html)[0]
    unescaped = html.replace("</main>", f"{active_html(address)}</main>")

    def opened(text):
        """Return the page, and whether it has run or fetched anything."""
        (tmp_path / "page.html").write_text(text, encoding="utf-8")
        page, said = browser.new_page(), []
        page.on("console", lambda message: said.append(message.text))
        page.goto((tmp_path / "page.html").as_uri(), wait_until="networkidle")
        return page, ("ran" in said, bool(asked))

    page, effects = opened(html.replace(policy, ""))  # each of the two defences is enough
    assert effects == (False, False)
    assert page.locator(".answer :is([href], [onerror], script, iframe, meta, link, style, svg)").count() == 0
    assert opened(unescaped)[1] == (False, False)

    page, effects = opened(html)
    assert effects == (False, False)
    assert page.locator(".answer img").evaluate_all("all => all.map(one => one.naturalWidth)")[:2] == [40, 1]
    assert opened(unescaped.replace(policy, ""))[1] == (True, True)  # without both, this test would notice


@pytest.mark.slow
@needs_a_sandbox
def test_a_note_on_the_page_is_never_lost(folder, tmp_path):
    hand_in(folder, tmp_path / "in/ada" / LESSON, "A fence.")
    succeed("grade", folder, tmp_path / "in")
    with (folder / "written.html").open("a", encoding="utf-8") as page:
        page.write("<p>Ask Ada.</p>")
    assert "written.html" in raft_lab("grade", folder).text
    assert (folder / "written.html").read_text(encoding="utf-8").endswith("<p>Ask Ada.</p>")
