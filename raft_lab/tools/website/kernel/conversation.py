"""Carry out the page's requests. The type `PythonRequest` in `static/types.d.ts` describes them."""

import contextlib
import json
from collections.abc import Callable
from pathlib import Path

from raft_lab.tools.website.kernel import stand_ins
from raft_lab.tools.website.kernel.display import display
from raft_lab.tools.website.kernel.files import Folder
from raft_lab.tools.website.kernel.page import PAGE
from raft_lab.tools.website.kernel.widgets import OPEN
from raft_lab.view.payload import Json, error_text

_MAX_REFUSAL_CHARS = 400  # a link's author must not be able to fill the page with a message


class Conversation:
    """The worker's side of the conversation with a page.

    Args:
        role: "cells" or "links". It decides what the text of a request to run something means.
        post: sends a text to the page.
    """

    def __init__(self, role: str, post: Callable[[str], object]) -> None:
        stand_ins.install()
        PAGE.post = post
        self._run_text = _runner_of_cells() if role == "cells" else _show_link
        self._folder = Folder(Path.cwd())
        PAGE.changed_files = self._folder.changes

    def receive(self, text: str) -> None:
        """Carry out a request, which is given as JSON. The page learns of changed files, and then of the end."""
        request = json.loads(text)
        result: Json = {}
        try:
            with PAGE.muted() if request.get("is_repeated") else contextlib.nullcontext():
                result = self._carry_out(request)
        finally:
            PAGE.tell_of_files()
            PAGE.tell(done=request["number"], **result)

    def _carry_out(self, request: Json) -> Json:
        match request:
            case {"do": "run", "number": int(number), "text": str(text)}:
                with PAGE.running(number):
                    return {"ok": self._run_text(text, request.get("cell", ""))}
            case {"do": "send", "widget": str(widget), "message": message} if widget in OPEN:
                OPEN[widget]._handle_custom_msg(message, [])
            case {"do": "set", "widget": str(widget), "state": dict(state)} if widget in OPEN:
                OPEN[widget].set_state(state)
            case {"do": "fill", "files": dict(files)}:
                self._folder.fill(files)
        return {"ok": True}


def _runner_of_cells() -> Callable[[str, str], bool]:
    from raft_lab.tools.website.kernel.cells import run_cell  # a worker that gets links never imports this

    return run_cell


def _show_link(text: str, _cell: str) -> bool:
    """Show the run that a link describes, or why it cannot be opened. Return whether it could."""
    from raft_lab.sim.saved.share import BadLink
    from raft_lab.tools.website.kernel.links import open_link  # it imports widgets, so the stand-ins come first

    try:
        display(open_link(text))
    except Exception as error:
        text = error_text(error)[:_MAX_REFUSAL_CHARS]
        why = error.why[:_MAX_REFUSAL_CHARS] if isinstance(error, BadLink) else text
        PAGE.add_output({"output_type": "error", "ename": type(error).__name__, "evalue": why, "traceback": [text]})
        return False
    return True
