"""The lab in a real JupyterLab: the browser and the kernel always agree."""

from __future__ import annotations

import base64
import json
import zlib
from collections.abc import Callable
from typing import Any

import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.notebook import Notebook, close_notebooks, waiting_cell
from sim.told import About

pytestmark = pytest.mark.browser

CLUSTER = "from raft_lab import Cluster\ncluster = Cluster(5, seed=7)"
LAB = "cluster.lab()"
CLOSE_FIGURES_AFTER_EACH_MESSAGE = """
figures = []
get_ipython().events.register("post_execute", figures.clear)
"""
"""This is what matplotlib does with the figures that are open."""
SLOW_SCRIPTS = """
const create = URL.createObjectURL;
URL.createObjectURL = (blob) => {
  if (blob.type !== "text/javascript") return create(blob);
  const slow = `export { default } from "${create(blob)}"; await new Promise((go) => setTimeout(go, 5000));`;
  return create(new Blob([slow], { type: blob.type }));
};
"""
"""Every script of a widget takes five seconds to load, as on a busy machine."""
LOSE_AN_ANSWER = """
answer = lab.send
def lose(content):
    lab.send = answer
lab.send = lose
"""
SWAP_A_HANDLER = """
from raft_lab import Server
class Mine(Server):
    def on_request_vote(self, m):
        pass
cluster.swap(Mine)
"""

OpenNotebook = Callable[..., Notebook]


def test_the_kernel_and_the_file_agree_with_the_picture_and_a_closed_lab_is_silent(open_notebook: OpenNotebook) -> None:
    notebook = open_notebook("from raft_lab import Cluster\ncluster = Cluster(3, seed=7)", LAB)
    lab = notebook.lab()
    assert (lab.step, lab.leaders()) == (0, [])

    leader = lab.press_step_until_a_leader_shows()

    assert notebook.value("cluster.leader") == leader
    assert notebook.value("cluster.now.id") == lab.step
    terms = {name: notebook.value(f"cluster[{name!r}].current_term") for name in notebook.value("cluster.servers")}
    for name, term in terms.items():
        expect(lab.server(name)).to_have_attribute("data-term", str(term))

    last = lab.step
    lab.press("Back")
    lab.expect_step(last - 1)
    notebook.await_in_kernel(f"cluster.now.id == {last - 1}")
    lab.press("Forward")
    notebook.await_in_kernel(f"cluster.now.id == {last}")
    assert notebook.errors() == []

    notebook.await_in_file(lambda saved: steps_in(saved) == (list(range(last + 1)), last))

    lab.press_step()
    close_notebooks(notebook.page)
    # This timer ends after the lab's own. If the lab still sends its request, the fixture `page` reports the error.
    notebook.page.evaluate("new Promise((resolve) => setTimeout(resolve, 1000))")


def test_code_in_a_cell_moves_the_picture_and_swaps_a_handler(open_notebook: OpenNotebook) -> None:
    notebook = open_notebook(CLUSTER, LAB)
    lab = notebook.lab()

    notebook.kernel("cluster.step(3)")
    lab.expect_step(3)
    notebook.kernel("cluster.crash('S4')")
    lab.expect_step(4)
    expect(lab.server("S4")).to_have_attribute("data-crashed", "true")
    notebook.kernel("cluster.goto(1)")
    lab.expect_step(1)
    expect(lab.server("S4")).not_to_have_attribute("data-crashed", "true")

    notebook.kernel(SWAP_A_HANDLER)
    lab.expect_step(5)
    expect(lab.root.locator(".rl-modified")).to_have_text("running your code")
    lab.press("More")
    expect(lab.root.locator(".rl-sentence")).to_have_text(About("").new_handlers(handlers="Mine").text)
    assert lab.press_step() == 6


@pytest.mark.nightly
def test_widgets_whose_scripts_load_slowly_still_hear_the_kernel(own_page: Page, open_notebook: OpenNotebook) -> None:
    own_page.add_init_script(SLOW_SCRIPTS)
    notebook = open_notebook(
        CLUSTER,
        "lab = cluster.lab()\nlab.ask('which server wins?')\nlab",
        "from raft_lab.view.questions import Option, Question\n"
        "from raft_lab.view.quiz import Quiz\n"
        "Quiz(Question('What now?', (Option('Crash S1', True, 'Yes.', lambda c: c.crash('S1')),)), cluster)",
    )
    lab = notebook.lab()

    expect(lab.root).to_contain_text("Which server will become leader next?")
    lab.press("More")
    assert lab.press_step() == 1
    notebook.kernel("cluster.step()")
    lab.expect_step(2)

    own_page.get_by_text("Crash S1", exact=True).click()
    own_page.get_by_role("button", name="See it happen").click()
    expect(own_page.get_by_text("Look at the lab above.")).to_be_visible()
    lab.expect_step(3)


@pytest.mark.nightly
def test_a_lab_asks_again_if_an_answer_was_lost(own_page: Page, open_notebook: OpenNotebook) -> None:
    notebook = open_notebook(CLUSTER, "lab = cluster.lab()\nlab")
    lab = notebook.lab()
    lab.press_step()
    notebook.kernel(LOSE_AN_ANSWER)

    lab.choose("S2", "Crash")
    lab.expect_step(2)
    assert lab.press_step() == 3
    assert notebook.value("[len(cluster.tape), sorted(cluster.world.crashed)]") == [4, ["S2"]]


def test_a_click_waits_for_a_running_cell_and_leaves_its_figure_open(
    open_notebook: OpenNotebook, jupyter: Jupyter
) -> None:
    notebook = open_notebook(CLUSTER + CLOSE_FIGURES_AFTER_EACH_MESSAGE, LAB)
    lab = notebook.lab()
    lab.press_step()
    before = lab.press_step()
    wait = waiting_cell("os.path.exists('end-the-cell')")
    notebook.start_in_kernel(f"import os\nfigures.append(1)\n{wait}\nprint(figures, cluster.now.id)")

    lab.press("Step")
    expect(lab.root.locator(".rl-silent")).to_contain_text("the lab goes on when it ends", timeout=20_000)
    (jupyter.root / "end-the-cell").touch()

    assert notebook.finish_in_kernel() == f"it came\n[1] {before}"
    notebook.await_in_kernel(f"cluster.now.id == {before + 1}")
    lab.expect_step(before + 1)
    expect(lab.root.locator(".rl-silent")).to_be_empty()


@pytest.mark.nightly
def test_the_code_so_far_becomes_a_cell_that_leads_here_again(open_notebook: OpenNotebook) -> None:
    notebook = open_notebook(CLUSTER, LAB)
    lab = notebook.lab()
    lab.press_step()
    lab.choose("S2", "Crash")
    lab.expect_step(2)

    lab.press("More")
    lab.root.get_by_text("Code so far").click()
    lab.press("Insert as a cell")
    expect(lab.root.page.locator(".cm-content:focus")).to_contain_text("cluster.crash('S2')")

    code = "cluster = Cluster(5, seed=7)\ncluster.step()\ncluster.crash('S2')"
    notebook.await_in_file(lambda saved: code in ["".join(cell["source"]) for cell in saved["cells"]])


@pytest.mark.nightly
def test_quick_steps_are_shown_ahead_and_the_kernel_arrives_at_the_same(open_notebook: OpenNotebook) -> None:
    notebook = open_notebook(CLUSTER, LAB)
    lab = notebook.lab()
    lab.press_step()
    for _ in range(6):
        lab.press("Step")
    lab.expect_step(7)
    notebook.await_in_kernel("(cluster.now.id, len(cluster.tape)) == (7, 8)")
    assert lab.root.locator(".rl-headline").inner_text() == notebook.value("cluster.now.sentence.headline")
    lab.press("More")
    assert lab.root.locator(".rl-sentence").inner_text() == notebook.value("cluster.now.sentence.text")


def steps_in(saved: dict[str, Any]) -> tuple[list[int], int]:
    """Return the ids of the steps and the cursor of the only lab in a saved notebook."""
    models = saved["metadata"]["widgets"]["application/vnd.jupyter.widget-state+json"]["state"].values()
    [tape] = [model["state"]["tape"] for model in models if "tape" in model["state"]]
    chunks = [json.loads(zlib.decompress(base64.b64decode(chunk))) for chunk in tape["packed"]]
    return [step["id"] for chunk in chunks for step in chunk], tape["cursor"]
