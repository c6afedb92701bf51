"""JupyterLab's stop button changes no run. `tests/laws/test_interrupts.py` has the repeatable cases."""

import pytest

from browser.driver import expect

pytestmark = [pytest.mark.browser, pytest.mark.nightly]

PRESSES = 2
SET_UP = """\
from raft_lab import Electors
pods, undisturbed = Electors(3), Electors(3)
presses = 0
def facts(pods):
    return repr(pods), pods.leases, pods.guarded.writes, len(pods.network.calls)"""
RUN_UNTIL_STOPPED = """\
try:
    print("running", presses, flush=True)
    pods.run(seconds=3600)
except KeyboardInterrupt:
    presses += 1
    print("stopped", presses)"""


def test_pods_go_on_as_if_nobody_had_pressed_stop(open_notebook):
    notebook = open_notebook(SET_UP, "")
    page = notebook.page
    editor, output = page.locator(".jp-Cell .cm-content").nth(1), page.locator(".jp-Cell-outputArea").nth(1)
    editor.fill(RUN_UNTIL_STOPPED)

    for presses in range(PRESSES):
        editor.press("Control+Enter")
        expect(output).to_contain_text(f"running {presses}")
        page.locator("[data-command='notebook:interrupt-kernel']").first.click()
        expect(output).to_contain_text(f"stopped {presses + 1}")

    notebook.kernel("pods.run(seconds=30)\nundisturbed.run(ms=pods.time_ms - undisturbed.time_ms)")
    assert notebook.value("facts(pods) == facts(undisturbed)")
