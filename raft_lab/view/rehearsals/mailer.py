"""A picture of a watch that outlives a restore.

A `Lab` shows one cluster, and this picture needs two. `static/rehearsals/mailer.js` describes its storyboard.
"""

from typing import Any

import traitlets

from raft_lab.view.assets import Script
from raft_lab.view.payload import Json
from raft_lab.view.questions import Question
from raft_lab.view.rehearsals.styles import INCIDENT_STYLE
from raft_lab.view.widget import Widget


class Mailer(Widget):
    """The sales of an old and a restored cluster, by revision, and which of them the mailer hears about.

    Args:
        storyboard: the sales of the old cluster, a plain restore, and one that bumps the revision.
        question: what to ask before the plain restore plays.

    Attributes:
        storyboard: the storyboard, as JSON for the browser.
        question: the question and its answers, as JSON for the browser.
    """

    _esm = Script("rehearsals/mailer.js")
    _css = INCIDENT_STYLE

    storyboard: Any = traitlets.Dict().tag(sync=True)
    question: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, storyboard: Json, *, question: Question) -> None:
        asked = {"text": question.text, "answers": question.encode_options(can_run=False)}
        super().__init__(storyboard=storyboard, question=asked)

    def _draw(self) -> dict[str, str]:
        frames = self.storyboard["plain"]["frames"]
        return {"text/plain": "\n".join(f"{frame['headline']} {frame['reason']}" for frame in frames)}
