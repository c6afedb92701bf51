"""What a click costs in a real JupyterLab, counted in messages. `benchmarks.click_latency` measures the time."""

from collections.abc import Callable

import pytest

from browser.driver import Page, expect
from browser.notebook import Notebook

pytestmark = pytest.mark.browser

CLICKS = 3
# The still picture for the saved notebook is requested by a timer, and not by a click.
RECORD_MESSAGES = """() => {
  const notebook = [...jupyterapp.shell.widgets("main")].find((widget) => widget.sessionContext);
  window.messages = [];
  notebook.sessionContext.session.kernel.anyMessage.connect((_, { msg, direction }) => {
    if (msg.header.msg_type !== "comm_msg") return;
    const { method, content, state } = msg.content.data;
    const isForStillPicture = content?.do === "draw" || state?.still;
    if (!isForStillPicture) messages.push(`${direction} ${content?.do ?? content?.type ?? method}`);
  });
}"""


@pytest.mark.nightly
def test_a_click_sends_one_message_and_gets_one_answer(own_page: Page, open_notebook: Callable[..., Notebook]) -> None:
    notebook = open_notebook("from raft_lab import Cluster\ncluster = Cluster(5, seed=7)", "cluster.lab()")
    lab = notebook.lab()
    lab.press_step()  # after this answer, the lab's greeting is answered too
    notebook.page.evaluate(RECORD_MESSAGES)

    for _ in range(CLICKS):
        lab.press_step()
    lab.press("Next event")
    expect(lab.root).not_to_have_attribute("data-asking", "true")

    notebook.await_in_kernel(f"cluster.now.id == {lab.step}")
    assert notebook.page.evaluate("messages") == ["send step", "recv steps"] * CLICKS + ["send run", "recv steps"]
