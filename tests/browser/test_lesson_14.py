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
    says = panel.get_by_role("log")

    def press(label: str) -> str:
        button = panel.locator(".rl-tour-button", has_text=label)
        name = button.inner_text(timeout=TAKEOVER_MS).split()[-1]
        button.click()
        return name

    press("Run kubectl")
    expect(says).to_contain_text("configmap/seat-14 created")
    press("Find it")
    expect(panel.locator(".cp-found")).to_contain_text("on S1, S2, S3, puts /registry/configmaps/default/seat-14")
    await_fit(panel, REAL)
    crashed = press("Crash S")
    killed = press("Kill scheduler")
    press("Ask kubectl")
    expect(says).to_contain_text("owner: Ben", timeout=TAKEOVER_MS)

    expect(panel).to_contain_text("Seat 14 is still sold.")
    [successor] = {"scheduler-a", "scheduler-b"} - {killed}
    expect(panel.get_by_role("group", name=successor)).to_contain_text("leads")
    expect(panel.get_by_role("group", name=crashed)).to_contain_text("crashed")
    assert lesson.value("len(k8s.cluster.violations)") == 0


def kill_the_kernel(lesson: Lesson) -> None:
    kernel = psutil.Process(lesson.value("__import__('os').getpid()"))
    programs = [child for child in kernel.children(recursive=True) if child.name().startswith("kube-")]
    assert sorted(program.name() for program in programs) == ["kube-apiserver", "kube-scheduler"]
    kernel.kill()
    wait_until(lambda: not any(program.is_running() for program in programs), "the end of Kubernetes")

    # JupyterLab reports an error if a notebook is closed while it connects to the new kernel.
    dialog = lesson.page.get_by_role("dialog").filter(has_text="Kernel Restarting")
    dialog.get_by_role("button").last.click()
    assert lesson.value("1 + 1") == 2
