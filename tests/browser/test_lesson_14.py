"""Lesson 14 in a real JupyterLab, as a student works through it."""

import psutil
import pytest

import needs
from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson
from course.pages import PLAIN
from raft_lab.course.lessons.answer_cells import between
from serve.clusters import wait_until
from view.fit import await_fit

pytestmark = pytest.mark.browser

ANSWER = "l14-raft-answer"
REAL = "l14-real-panel"
TAKEOVER_MS = 120_000  # the Lease lasts 15 s


def test_a_student_writes_raft_and_runs_kubernetes_on_it(page: Page, jupyter: Jupyter) -> None:
    needs.program("kube-apiserver")
    lesson = Lesson(page, jupyter, "14-your-raft")
    draft = lesson.source(ANSWER)
    expect(lesson.lab_in(ANSWER).root.get_by_role("img", name="Stage 1, the voter: failed")).to_be_visible()
    expect(lesson.cell("l14-compare-pages")).to_contain_text("stays closed")
    expect(lesson.cell(REAL)).to_contain_text("Finish all five stages")

    lesson.rewrite(ANSWER, between(draft, f"{PLAIN}\ndel Raft.on_client_request"))
    expect(lesson.cell(ANSWER)).to_contain_text("Next is stage 3, the leader.")

    lesson.rewrite(ANSWER, between(draft, PLAIN))
    lesson.run_cell("l14-night-lab")
    expect(lesson.lab_in("l14-night-lab").root).to_contain_text("on your code alone")
    lesson.run_cell("l14-compare-pages")
    for title in ("Your page", "Our page"):
        listing = lesson.cell("l14-compare-pages").get_by_role("region", name=title, exact=True)
        expect(listing).to_contain_text("class Raft")
    play_real_kubernetes(lesson)
    assert lesson.errors() == []
    kill_the_kernel(lesson)


def play_real_kubernetes(lesson: Lesson) -> None:
    lesson.run_cell(REAL)
    panel = lesson.cell(REAL).locator(".rl-control-plane")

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
    await_fit(panel, REAL)

    panel.get_by_role("textbox", name="kubectl").fill("get configmaps --watch")
    panel.get_by_role("textbox", name="kubectl").press("Enter")
    expect(panel.get_by_role("log")).to_contain_text("seat-14")
    panel.get_by_role("button", name="Stop the command").click()
    expect(panel.get_by_role("button", name="Run", exact=True)).to_be_visible()

    press("Play again")  # it comes when the other scheduler has taken over
    expect(schedulers.filter(has_text="leads")).to_have_count(1)
    expect(panel.locator(".rl-ticket")).to_have_count(0)
    assert lesson.value("len(k8s.cluster.violations)") == 0


def kill_the_kernel(lesson: Lesson) -> None:
    kernel = psutil.Process(lesson.value("__import__('os').getpid()"))
    programs = [child for child in kernel.children(recursive=True) if child.name().startswith("kube-")]
    names = sorted(program.name() for program in programs)
    assert names == ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]
    kernel.kill()
    wait_until(lambda: not any(program.is_running() for program in programs), "the end of Kubernetes")

    # JupyterLab reports an error if a notebook is closed while it connects to the new kernel.
    dialog = lesson.page.get_by_role("dialog").filter(has_text="Kernel Restarting")
    dialog.get_by_role("button").last.click()
    assert lesson.value("1 + 1") == 2
