"""The full notebook, in JupyterLite."""

from __future__ import annotations

import contextlib
import json
import shutil
import tomllib
from functools import partial
from importlib import metadata
from pathlib import Path

import pytest

from browser.driver import Axe, expect
from raft_lab import RaftLabError
from raft_lab.tools.website import publishing
from raft_lab.tools.website.offline import write_service_worker
from raft_lab.tools.website.publishing import publish
from raft_lab.tools.website.python import pyodide
from website.lessons import CELLS, count_pythons, open_notebook, run_lesson
from website.live import CACHE, LESSONS, serving
from website.pyodide import assemble

pytestmark = pytest.mark.external
LESSON = "00-start-here"
ADD_A_CELL = """([index, source]) => {
  jupyterapp.shell.currentWidget.content.model.sharedModel.insertCell(index, { cell_type: "code", source });
}"""
SAVE_THREE_TIMES = "() => Promise.all([1, 2, 3].map(() => jupyterapp.shell.currentWidget.context.save())).then(() => 0)"
READ_FILE = "(path) => jupyterapp.serviceManager.contents.get(path, { content: true }).then((file) => file.content)"
WRITE_NOTEBOOK = """([path, content]) => {
  return jupyterapp.serviceManager.contents.save(path, { type: "notebook", format: "json", content }).then(() => 0);
}"""
WORK_ON_A_PAGE = """(items) => {
  for (const [name, item] of items) localStorage.setItem(`raft-lab-work-1 /raft/ ${name}`, JSON.stringify(item));
}"""
TABLE_AND_ANSWER = """\
from raft_lab import Cluster
from raft_lab.course import MAY_WRITE

record = MAY_WRITE.check(lambda seen, token: (token >= (seen or 0), max(seen or 0, token))).record
assert record.program and not record.warning, record
display(Cluster(3).tables.servers, Cluster(3).lab())"""


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory, pytestconfig: pytest.Config) -> Path:
    """A whole site. Except with `--every-case`, it reuses the Python that was compiled for other sites."""
    cache = None if pytestconfig.getoption("--every-case") else CACHE
    folder = tmp_path_factory.mktemp("site")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(publishing, "write_live_pages", partial(publishing.write_live_pages, cache=cache))
        publish(LESSONS, folder / "site", ["00", "12"], assemble(folder / "pyodide"), "ada/course")
    return folder / "site"


def open_without_python(page, server, place=LESSON):
    """Open the notebook behind a firewall. It can be read and edited, and starts much sooner."""
    server.refused = ["pyodide.mjs"]
    page.goto("about:blank")
    page.goto(f"{server.address}notebook.html#{place}")
    page.get_by_role("status").filter(has_text="Python could not be downloaded").wait_for()
    page.get_by_role("button", name="Reset this lesson").wait_for()
    return page.frames[1]


def corrected(site: Path, folder: Path) -> Path:
    """Return a copy of the site in which the lesson has another first cell."""
    shutil.copytree(site, folder)
    file = folder / "files" / f"{LESSON}.ipynb"
    lesson = json.loads(file.read_bytes())
    lesson["cells"][0]["source"] = "# Corrected"
    file.write_text(json.dumps(lesson))
    write_service_worker(folder)
    return folder


def test_the_pages_and_the_notebook_use_the_same_pyodide():
    from jupyterlite_pyodide_kernel import constants

    assert f"{constants.PYODIDE_CDN_URL}/" == pyodide.CDN
    project = tomllib.loads((LESSONS.parent / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    pin = f"jupyterlite-pyodide-kernel[lock]=={metadata.version('jupyterlite-pyodide-kernel')}"
    assert pin in project["optional-dependencies"]["site"]


def test_what_cannot_be_published_is_said_at_once(tmp_path):
    with pytest.raises(RaftLabError, match="there is no lesson '77'; there are 00, 01"):
        publish(LESSONS, tmp_path / "site", ["77"])
    with pytest.raises(RaftLabError, match="YOU/YOUR-FORK"):
        publish(LESSONS, tmp_path / "site", repository="https://github.com/ada/course")
    with pytest.raises(RaftLabError, match=r"has no pyodide-lock\.json"):
        publish(LESSONS, tmp_path / "site", pyodide=tmp_path)
    (tmp_path / "notes.txt").write_text("mine")
    with pytest.raises(RaftLabError, match="is not empty"):
        publish(LESSONS, tmp_path)
    assert [path.name for path in tmp_path.iterdir()] == ["notes.txt"]


def ask_for_an_unknown_lesson(page, server):
    page.goto(f"{server.address}notebook.html#../<b>%")
    expect(page.get_by_text("This site has no lesson")).to_be_visible()
    expect(page.locator("#lessons a")).to_have_count(2)
    assert Axe().run(page).response["violations"] == []
    assert not [path for path, _ in server.sent if path.startswith("lab/")]


def keep_work_through_a_correction_and_reset_it(page, server, site, tmp_path):
    cells = json.loads((site / "files" / f"{LESSON}.ipynb").read_bytes())["cells"]
    code_cell = next(cell["id"] for cell in cells if cell["cell_type"] == "code")
    tick = "my_raft/ticks/lesson_00_seat.json"
    page.goto(f"{server.address}{LESSON}.html")
    draft = {"source": "from_the_page", "original": ""}
    page.evaluate(WORK_ON_A_PAGE, [[f"draft {LESSON} {code_cell}", draft], [f"file {tick}", {"text": "{}"}]])

    notebook = open_without_python(page, server, f"{LESSON}/tour-game-run")
    expect(notebook.locator(".jp-Cell.jp-mod-active", has_text="raft_lab.play(3)")).to_be_in_viewport()
    expect(page.get_by_role("status")).to_contain_text("Your answers from the lesson's page are filled in")
    assert notebook.evaluate(READ_FILE, tick) == "{}"
    notebook.evaluate(SAVE_THREE_TIMES)  # a dialog would keep this waiting
    notebook.evaluate(ADD_A_CELL, [1, "typed_last"])
    page.get_by_role("link", name="Back to the lesson").click()
    expect(page.get_by_text("Your copy of that notebook is saved")).to_be_visible(timeout=60_000)

    server.sites["/raft/"] = corrected(site, tmp_path / "corrected")
    notebook = open_without_python(page, server)
    expect(page.get_by_role("status")).to_contain_text("Your saved work is here, in 1 cell.")
    assert notebook.locator(".jp-Notebook").bounding_box()["height"] > 400
    with page.expect_download() as download:
        page.get_by_role("button", name="Download my work").click()
    sources = ["".join(cell["source"]) for cell in json.loads(download.value.path().read_bytes())["cells"]]
    assert sources[:2] == ["# Corrected", "typed_last"]
    assert "from_the_page" in sources

    page.once("dialog", lambda dialog: dialog.accept())
    page.get_by_role("button", name="Reset this lesson").click()
    page.get_by_role("status").filter(has_text="The lesson was reset").wait_for()
    assert "typed_last" not in [cell["source"] for cell in notebook.evaluate(CELLS)]
    assert "typed_last" in str(notebook.evaluate(READ_FILE, f"{LESSON} (before reset 1).ipynb"))


def open_work_from_plain_jupyterlite_beside_another_site(page, server, site):
    server.sites["/other/"] = site
    for address in (server.address.replace("/raft/", "/other/"), server.address):
        page.goto(address)
        page.locator("html[data-kept-pages]").wait_for()
    page.goto(f"{server.address}lab/index.html")
    page.locator(".jp-Launcher").wait_for()
    earlier = json.loads((site / "files" / f"{LESSON}.ipynb").read_bytes())
    earlier["cells"] = [earlier["cells"][0] | {"source": "# My own notes"}]
    page.evaluate(WRITE_NOTEBOOK, [f"{LESSON}.ipynb", earlier])
    notebook = open_without_python(page, server)
    expect(page.get_by_role("status")).to_contain_text("your saved copy of an earlier version")
    expect(notebook.locator(".jp-Cell")).to_have_text(["My own notes"], use_inner_text=True)
    assert page.evaluate("navigator.serviceWorker.getRegistrations().then((all) => all.length)") == 2


def run_a_cell_and_then_another_lesson_offline(page, server):
    pythons = count_pythons(page)
    notebook = open_notebook(page, server.address, LESSON)
    notebook.evaluate(ADD_A_CELL, [0, TABLE_AND_ANSWER])
    notebook.evaluate("() => { jupyterapp.shell.currentWidget.content.activeCellIndex = 0; }")
    notebook.evaluate("() => jupyterapp.commands.execute('notebook:run-cell').then(() => 0)")
    assert notebook.evaluate(CELLS)[0] == {"source": TABLE_AND_ANSWER, "ran": True, "error": ""}

    page.locator("html[data-kept-notebook][data-kept-pages]").wait_for(state="attached")
    server.dropped = [""]
    page.context.new_cdp_session(page).send("Network.clearBrowserCache")
    other = "12-sell-seat-14-twice"
    with page.expect_event("load"):
        page.frames[1].evaluate(
            f"() => void jupyterapp.commands.execute('docmanager:open', {{ path: '{other}.ipynb' }})"
        )
    assert page.url.endswith(f"#{other}")
    cells = run_lesson(page, server.address, other)
    assert [cell for cell in cells if cell["error"] or not cell["ran"]] == []
    assert max(pythons) == 1


@contextlib.contextmanager
def new_visit(browser, site):
    """Yield a page in a new profile, and a new server."""
    with serving(site) as server, browser.new_context() as context:
        context.set_default_timeout(120_000)
        yield context.new_page(), server


@pytest.mark.nightly
def test_the_full_notebook_keeps_work_and_runs_lessons_with_one_python(browser, site, tmp_path):
    """This is one test, because otherwise each worker would build the site."""
    with new_visit(browser, site) as (page, server):
        ask_for_an_unknown_lesson(page, server)
        keep_work_through_a_correction_and_reset_it(page, server, site, tmp_path)
    with new_visit(browser, site) as (page, server):
        open_work_from_plain_jupyterlite_beside_another_site(page, server, site)
    with new_visit(browser, site) as (page, server):
        run_a_cell_and_then_another_lesson_offline(page, server)
