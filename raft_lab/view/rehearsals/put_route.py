"""A picture of the way that one put takes through etcd's members.

The simulator has no message in which a member forwards a request, so a `Lab` cannot show one. This picture plays a
storyboard instead. `static/rehearsals/put_route.js` describes its frames.
"""

from collections.abc import Sequence
from typing import Any

import traitlets

from raft_lab.view.assets import Script
from raft_lab.view.payload import Json
from raft_lab.view.questions import Question
from raft_lab.view.rehearsals.styles import REHEARSAL_STYLE
from raft_lab.view.widget import Widget


class PutRoute(Widget):
    """Ben's put on its way through three members, step by step, with a question that the last step answers.

    Args:
        frames: the steps of the storyboard.
        question: what to ask before the first step.

    Attributes:
        frames: the steps, as JSON for the browser.
        question: the question and its answers, as JSON for the browser.
    """

    _esm = Script("rehearsals/put_route.js")
    _css = REHEARSAL_STYLE

    frames: Any = traitlets.List().tag(sync=True)
    question: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, frames: Sequence[Json], *, question: Question) -> None:
        asked = {"text": question.text, "answers": question.encode_options(can_run=False)}
        super().__init__(frames=list(frames), question=asked)

    def _draw(self) -> dict[str, str]:
        return {"text/plain": "\n".join(f"{frame['headline']} {frame['reason']}" for frame in self.frames)}
