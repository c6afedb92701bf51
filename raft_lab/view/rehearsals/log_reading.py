"""A real log to search for a clue, beside a picture of what each member says about itself.

`static/rehearsals/log_reading.js` describes the fields of a case.
"""

from typing import Any

import traitlets

from raft_lab.view.assets import Script
from raft_lab.view.payload import Json
from raft_lab.view.questions import Question
from raft_lab.view.rehearsals.styles import INCIDENT_STYLE
from raft_lab.view.widget import Widget


class LogReading(Widget):
    """The lines of a log. Each explains itself when the reader clicks it, and the right one reveals the fault.

    Args:
        case: the task, the lines and the faults.
        question: what to ask once the reader has found the clue, or None.

    Attributes:
        case: the case, as JSON for the browser.
        question: the question and its answers, as JSON for the browser, or None.
    """

    _esm = Script("rehearsals/log_reading.js")
    _css = INCIDENT_STYLE

    case: Any = traitlets.Dict().tag(sync=True)
    question: Any = traitlets.Dict(allow_none=True).tag(sync=True)

    def __init__(self, case: Json, *, question: Question | None = None) -> None:
        asked = {"text": question.text, "answers": question.encode_options(can_run=False)} if question else None
        super().__init__(case=case, question=asked)

    def _draw(self) -> dict[str, str]:
        lines = (f"{line['writer']} | {line['time']} {line['text']}" for line in self.case["lines"])
        return {"text/plain": "\n".join(lines)}
