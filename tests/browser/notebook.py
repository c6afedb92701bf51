"""Drive a notebook in JupyterLab, and read the labs in it."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import nbformat

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter

LAPTOP = {"width": 1366, "height": 650}
"""What a screen of 1366 x 768 pixels leaves a page."""

# `panel` is the notebook in front, with its session started and its kernel at rest.
_PANEL = """
  const app = window.jupyterapp;
  await app.restored;
  let panel;
  const pause = () => new Promise((done) => setTimeout(done, 50));
  const windows = () => [app.shell.currentWidget, ...app.shell.widgets('main')];
  while (!(panel = windows().find((w) => w?.sessionContext && !w.isDisposed && w.content?.widgets))) await pause();
  await panel.revealed;
  await panel.sessionContext.ready;
  const idle = async () => { while (panel.sessionContext.session?.kernel?.status !== 'idle') await pause(); };
"""
# If a notebook is closed while its kernel starts, ipywidgets throws an error, which can fail the next test.
_CLOSE = """async () => {
  for (const panel of [...(window.jupyterapp?.shell.widgets("main") ?? [])]) {
    const started = panel.sessionContext?.ready.then(() => panel.sessionContext.session?.kernel?.info);
    await Promise.race([started, new Promise((giveUp) => setTimeout(giveUp, 30_000))]);
    panel.dispose();
  }
}"""
_SWITCH = "(path) => window.jupyterapp.commands.execute('docmanager:open', { path }).then(() => null)"
# JupyterLab draws cells when the browser is idle, or else one every three seconds. At times, Chromium stops reporting
# that a page is idle. A lesson would then take minutes to appear.
_LIMIT_WAITS_FOR_IDLENESS = """() => {
  window.whenIdle ??= requestIdleCallback.bind(window);
  window.requestIdleCallback = (work) => whenIdle(work, { timeout: 100 });
}"""
_OPEN = f"async () => {{ {_PANEL} await idle(); }}"
_RUN = f"async (code) => {{ {_PANEL} window.running = app.commands.execute(code); }}"
# The toolbar's button runs a cell as soon as it is pressed. So nothing, such as a saved lab, can come in between.
_PRESS_RUN = f"""async () => {{ {_PANEL}
  document.body.dispatchEvent(new PointerEvent("pointerdown", {{ bubbles: true }}));
  window.running = app.commands.execute("notebook:run-cell-and-select-next");
}}"""
_IDLE = f"async () => {{ {_PANEL} await window.running; await idle(); }}"
_SAVE = f"""async () => {{ {_PANEL}
  const stuck = () => new Error(`still saving, with the dialog: ${{document.querySelector(".jp-Dialog")?.innerText}}`);
  await Promise.race([panel.context.save(), new Promise((_, fail) => setTimeout(() => fail(stuck()), 120_000))]);
}}"""
_OUTPUTS_WITH_ERRORS = f"""async () => {{ {_PANEL}
  const outputs = panel.content.widgets.flatMap((cell) => cell.model.outputs?.toJSON() ?? []);
  return outputs.filter((output) => output.output_type === "error" || output.name === "stderr");
}}"""
_SHOW = f"""async (id) => {{ {_PANEL}
  const number = panel.content.widgets.findIndex((cell) => cell.model.id === id);
  panel.content.activeCellIndex = number;
  await panel.content.widgets[number].ready; // JupyterLab silently drops a scroll to a cell that takes long to appear
  // A lab that has just appeared can ask for a scroll of its own, which cancels this one.
  const scroll = () => panel.content.scrollToItem(number, "start");
  await scroll().catch(scroll);
  return [panel.id, number];
}}"""
_CODE_CELLS = f"""async () => {{ {_PANEL}
  return panel.content.widgets.filter((cell) => cell.model.type === "code").map((cell) => cell.model.id);
}}"""
_COUNT_OUR_WIDGETS = f"""async (id) => {{ {_PANEL}
  const outputs = panel.content.widgets.find((cell) => cell.model.id === id).model.outputs.toJSON();
  return outputs.filter(({{ data }}) => data?.["application/vnd.jupyter.widget-view+json"] && data["text/html"]).length;
}}"""
_SOURCE = f"""async (id) => {{ {_PANEL}
  return panel.content.widgets.find((cell) => cell.model.id === id).model.sharedModel.getSource();
}}"""
_REWRITE = f"""async ([id, source]) => {{ {_PANEL}
  panel.content.widgets.find((cell) => cell.model.id === id).model.sharedModel.setSource(source);
}}"""
_START = f"""async (code) => {{ {_PANEL}
  const cell = (window.cell = {{ said: "" }});
  const future = panel.sessionContext.session.kernel.requestExecute({{ code, store_history: false }});
  cell.done = future.done;
  await new Promise((begun) => {{
    future.onIOPub = ({{ header, content }}) => {{
      if (header.msg_type === "execute_input") begun();
      if (header.msg_type === "stream") cell.said += content.text;
      if (header.msg_type === "execute_result") cell.said += content.data["text/plain"];
      if (header.msg_type === "error") cell.said += content.traceback.join("\\n");
    }};
  }});
}}"""
_FINISH = """async () => {
  const { content } = await window.cell.done;
  return { status: content.status, said: window.cell.said.trim() };
}"""


def write_notebook(path: Path, *cells: str) -> Path:
    """Write a notebook with these code cells."""
    book = nbformat.v4.new_notebook(metadata={"kernelspec": {"name": "python3", "display_name": "Python 3"}})
    book.cells = [nbformat.v4.new_code_cell(cell, id=f"cell-{number}") for number, cell in enumerate(cells)]
    path.parent.mkdir(parents=True, exist_ok=True)
    nbformat.write(book, path)
    return path


def close_notebooks(page: Page) -> None:
    """Close all notebooks without saving them. JupyterLab stays open."""
    page.evaluate(_CLOSE)


def waiting_cell(condition: str) -> str:
    """Return code that waits until `condition` is true, and fails if that takes too long."""
    return (
        "import time\n"
        "patience = time.monotonic() + 30\n"
        f"while not ({condition}):\n"
        f"    assert time.monotonic() < patience, {condition!r} + ' did not come about'\n"
        "    time.sleep(0.01)\n"
        "print('it came')"
    )


class Notebook:
    """A notebook on the screen, with a live kernel."""

    def __init__(self, page: Page, jupyter: Jupyter, path: Path, app: str = "lab/tree") -> None:
        self.page = page
        self.jupyter = jupyter
        self.path = path
        place = path.relative_to(jupyter.root).as_posix()
        if app == "lab/tree" and page.url.startswith(f"{jupyter.url}/lab"):
            close_notebooks(page)
            page.evaluate(_SWITCH, place)
        else:
            page.goto(f"{jupyter.url}/{app}/{place}?reset")
        self.await_session()

    def await_session(self) -> None:
        """Wait until the notebook is open and its kernel is idle."""
        self.page.wait_for_function("() => window.jupyterapp")
        self.page.evaluate(_LIMIT_WAITS_FOR_IDLENESS)
        self.page.evaluate(_OPEN)

    def run_all(self) -> None:
        """Run every cell and wait for the last one."""
        self.start_all()
        self.await_idle()

    def run_one_by_one(self) -> Iterator[tuple[str, Locator, Locator | None]]:
        """Run each cell as Shift+Enter does. Yield its id, the cell, and its first widget of ours, if it has one."""
        for cell_id in self.page.evaluate(_CODE_CELLS):
            cell = self.cell(cell_id)
            self.page.evaluate(_PRESS_RUN)
            self.await_idle()
            widget = None
            if self.page.evaluate(_COUNT_OUR_WIDGETS, cell_id):
                widget = cell.locator(".raft-lab[data-settled]:has(> .rl-sheet:visible)").first
                widget.wait_for()
            yield cell_id, cell, widget

    def start_all(self) -> None:
        """Run every cell without waiting."""
        self.page.evaluate(_RUN, "notebook:run-all-cells")

    def await_idle(self) -> None:
        """Wait until the kernel is idle."""
        self.page.evaluate(_IDLE)

    def cell(self, id: str) -> Locator:
        """Scroll to a cell and return it."""
        panel, number = self.page.evaluate(_SHOW, id)
        # For a CSS selector, Playwright would visit every element of a long lesson, to look for shadow roots.
        return self.page.locator(f'//div[@id="{panel}"]//div[@data-windowed-list-index="{number}"]')

    def source(self, id: str) -> str:
        """Return the source of a cell."""
        return self.page.evaluate(_SOURCE, id)

    def rewrite(self, id: str, source: str) -> None:
        """Replace the source of a cell, run it, and wait for the end."""
        self.cell(id)
        self.page.evaluate(_REWRITE, [id, source])
        self.run_cell(id)

    def run_cell(self, id: str) -> None:
        """Run one cell and wait for the end."""
        self.cell(id)
        self.page.evaluate(_RUN, "notebook:run-cell")
        self.await_idle()

    def kernel(self, code: str) -> str:
        """Run `code` in the kernel, outside of the notebook, and return what it prints."""
        self.start_in_kernel(code)
        return self.finish_in_kernel()

    def start_in_kernel(self, code: str) -> None:
        """Start `code` in the kernel without waiting for its end."""
        self.page.evaluate(_START, code)

    def finish_in_kernel(self) -> str:
        """Wait for the code that was started, and return what it printed."""
        answer: dict[str, str] = self.page.evaluate(_FINISH)
        assert answer["status"] == "ok", answer["said"]
        return answer["said"]

    def value(self, expression: str) -> Any:
        """Return the value of an expression in the kernel. It must fit into JSON."""
        return json.loads(self.kernel(f"import json\nprint(json.dumps({expression}))"))

    def await_in_kernel(self, condition: str) -> None:
        """Wait until an expression is true in the kernel. In between, the kernel is idle and can answer the browser."""
        for _ in range(200):
            if self.value(condition):
                return
            self.page.wait_for_timeout(50)
        raise AssertionError(f"asked 200 times, and it is still not so: {condition}")

    def save(self) -> dict[str, Any]:
        """Save the notebook and return the content of the file."""
        self.page.evaluate(_SAVE)
        saved: dict[str, Any] = json.loads(self.path.read_text(encoding="utf-8"))
        return saved

    def await_in_file(self, is_so: Callable[[dict[str, Any]], bool]) -> None:
        """Save again until the file is as expected, because the browser adds new steps with a delay."""
        for _ in range(100):
            if is_so(self.save()):
                return
            self.page.wait_for_timeout(100)
        raise AssertionError(f"after 100 times the saved {self.path.name} is still not as wanted")

    def reload(self) -> None:
        """Load the page again. The kernel goes on."""
        self.page.reload()
        self.await_session()

    def reopen(self) -> Notebook:
        """Close the notebook without saving, and open its file with a kernel that knows nothing."""
        close_notebooks(self.page)
        self.jupyter.reset_kernels()
        return Notebook(self.page, self.jupyter, self.path)

    def errors(self) -> list[str]:
        """Return every output that is an error or was written to stderr."""
        outputs = self.page.evaluate(_OUTPUTS_WITH_ERRORS)
        return ["\n".join(output.get("traceback", [])) or "".join(output.get("text", [])) for output in outputs]

    def lab(self, number: int = 0) -> LabOnScreen:
        """Return the `number`th lab on the page."""
        lab = LabOnScreen(self.page.locator(".raft-lab[data-step]").nth(number))
        expect(lab.root).to_be_visible(timeout=60_000)
        return lab


class LabOnScreen:
    """A lab on the page. This waits until it has drawn its first step, so that no test reads an empty lab."""

    def __init__(self, root: Locator) -> None:
        expect(root).to_have_attribute("data-step", re.compile(r"\d"), timeout=60_000)
        self.root = root

    @property
    def step(self) -> int:
        """Return the number of the step on screen."""
        return int(self.root.get_attribute("data-step"))

    def expect_step(self, number: int) -> None:
        """Wait until this step is on screen."""
        expect(self.root).to_have_attribute("data-step", str(number))

    def press(self, name: str) -> None:
        """Press the button with this name. Press "More" before, if the lab hides it."""
        button = self.root.get_by_role("button", name=name, exact=True)
        more = self.root.get_by_role("button", name="More", exact=True)
        button.or_(more).first.wait_for()  # a part that has just been opened takes a moment
        if not button.is_visible():
            more.click()
        button.click()

    def press_step(self) -> int:
        """Press Step, wait until the lab shows the new step, and return its number."""
        before = self.step
        self.press("Step")
        expect(self.root).not_to_have_attribute("data-step", str(before))
        expect(self.root).not_to_have_attribute("data-asking", "true")  # the kernel has done it too
        return self.step

    def press_step_until_a_leader_shows(self, at_most: int = 100) -> str:
        """Press "Step" until there is a leader, and return its name."""
        for _ in range(at_most):
            self.press_step()
            if leaders := self.leaders():
                return leaders[0]
        raise AssertionError(f"no leader on screen after {at_most} steps")

    def leaders(self) -> list[str]:
        """Return the running servers that the lab shows as leaders."""
        found: list[str] = self.root.locator('[data-server][data-role="leader"]:not([data-crashed])').evaluate_all(
            "nodes => nodes.map((node) => node.dataset.server)"
        )
        return found

    def server(self, name: str) -> Locator:
        """Return a server's card on the stage."""
        return self.root.locator(f'[data-server="{name}"]')

    def choose(self, server: str, action: str) -> None:
        """Choose an action in a server's menu. Open the rest of the menu before, if the action is there."""
        self.server(server).click()
        item = self.root.get_by_role("menuitem", name=action, exact=True)
        expect(self.root.get_by_role("menuitem").first).to_be_visible()
        if not item.is_visible():
            self.root.get_by_role("menuitem", name="More…").click()
        item.click()
