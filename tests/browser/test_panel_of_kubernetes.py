"""Real Kubernetes runs on Raft on one page, behind its panel in JupyterLab, and ends with the kernel."""

import psutil
import pytest

import needs
from browser.driver import expect
from browser.notebook import Notebook
from course.answer_cells import solved
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.own_raft.sections import OF_THE_RAFT
from serve.clusters import wait_until
from view.fit import await_fit

pytestmark = pytest.mark.browser

TAKEOVER_MS = 120_000  # the Lease lasts 15 s
START = """\
from raft_lab import as_server, one_page
from raft_lab.kv import KVServer
from raft_lab.tools import serve

k8s = serve.real_kubernetes(as_server(one_page.Raft, KVServer))
k8s"""


def test_a_student_plays_the_panel_and_then_kills_the_kernel(open_notebook) -> None:
    needs.program("kube-apiserver")
    notebook = open_notebook(START)
    play_real_kubernetes(notebook)
    assert notebook.errors() == []
    kill_the_kernel(notebook)


@pytest.mark.nightly
def test_kubernetes_also_runs_on_the_raft_of_lessons_01_to_05(open_notebook) -> None:
    needs.program("kube-apiserver")
    answers = [solved(GRADED[section.task]) for section in OF_THE_RAFT]
    start = "from raft_lab import course\nfrom raft_lab.tools import serve\n"
    start += "k8s = serve.real_kubernetes(course.my_etcd())\nk8s"
    notebook = open_notebook("\n".join([*answers, start]))
    assert notebook.value("list(k8s.cluster.world.behaviour.borrowed)") == ["change"]
    play_real_kubernetes(notebook)
    kill_the_kernel(notebook)


def play_real_kubernetes(notebook: Notebook) -> None:
    panel = notebook.cell("cell-0").locator(".rl-control-plane")

    def press(label: str) -> None:
        panel.locator(".rl-main", has_text=label).click(timeout=TAKEOVER_MS)

    for label in ("Crash S", "Order for Ben", "Cut the power", "Order for Cleo"):
        press(label)
    expect(panel).to_contain_text("Kubernetes refuses Cleo", timeout=TAKEOVER_MS)
    expect(panel.locator(".st-terminal").first).to_contain_text("created")
    expect(panel.locator(".rl-ticket")).to_have_count(1)

    schedulers = panel.locator(".cp-scheduler")
    schedulers.filter(has_text="leads").get_by_role("button", name="Kill").click()
    expect(schedulers.filter(has_text="killed")).to_have_count(1)
    press("Ask kubectl")
    expect(panel).to_contain_text("The owner is Ben.", timeout=TAKEOVER_MS)
    await_fit(panel)

    panel.get_by_role("textbox", name="kubectl").fill("get configmaps --watch")
    panel.get_by_role("textbox", name="kubectl").press("Enter")
    expect(panel.get_by_role("log")).to_contain_text("seat-14")
    panel.get_by_role("button", name="Stop the command").click()
    expect(panel.get_by_role("button", name="Run", exact=True)).to_be_visible()

    press("Play again")  # it comes when the other scheduler has taken over
    expect(schedulers.filter(has_text="leads")).to_have_count(1)
    expect(panel.locator(".rl-ticket")).to_have_count(0)
    assert notebook.value("len(k8s.cluster.violations)") == 0


def kill_the_kernel(notebook: Notebook) -> None:
    kernel = psutil.Process(notebook.value("__import__('os').getpid()"))
    programs = [child for child in kernel.children(recursive=True) if child.name().startswith("kube-")]
    names = sorted(program.name() for program in programs)
    assert names == ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]
    kernel.kill()
    wait_until(lambda: not any(program.is_running() for program in programs), "the end of Kubernetes")

    # JupyterLab reports an error if a notebook is closed while it connects to the new kernel.
    dialog = notebook.page.get_by_role("dialog").filter(has_text="Kernel Restarting")
    dialog.get_by_role("button").last.click()
    assert notebook.value("1 + 1") == 2
