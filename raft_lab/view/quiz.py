"""Show prediction questions, and explain the chosen answer. This works without a kernel, and records nothing."""

from typing import Any

import traitlets

from raft_lab.base.errors import RaftLabError
from raft_lab.sim import Cluster
from raft_lab.view.assets import Script
from raft_lab.view.questions import Question
from raft_lab.view.request_numbers import RequestNumbers
from raft_lab.view.widget import Widget


class Quiz(Widget):
    """A question on screen, with its possible answers. `raft_lab.course.ask` makes one for a lesson's question.

    Args:
        question: the question to ask.
        cluster: the cluster on which "See it happen" shows an answer, and so in all of its labs. Without a cluster,
            there is no such button.
        waits_for_chart: whether a guess stays unmarked until the reader has seen the next chart in the notebook.

    Attributes:
        question: the text of the question.
        answers: the possible answers, as JSON for the browser.
        chosen: the number of the reader's answer, counted from 0, or -1 if there is none yet. A marked one is final.
        waits_for_chart: whether the chart has yet to decide the guess.
    """

    _esm = Script("quiz/quiz.js")

    question = traitlets.Unicode().tag(sync=True)
    answers: Any = traitlets.List().tag(sync=True)
    chosen = traitlets.Int(-1).tag(sync=True)
    waits_for_chart = traitlets.Bool().tag(sync=True)

    def __init__(self, question: Question, cluster: Cluster | None = None, *, waits_for_chart: bool = False) -> None:
        super().__init__(question=question.text, answers=question.encode_options(can_run=cluster is not None))
        self.waits_for_chart = waits_for_chart
        self._question = question
        self._cluster = cluster
        self._numbers = RequestNumbers()
        self.on_msg(self._receive)

    def _receive(self, _widget: object, request: object, _buffers: object) -> None:
        match self._numbers.read(request):
            case {"do": "run", "answer": int(number)}:
                self._show_answer(number)

    def _show_answer(self, number: int) -> None:
        """Show on the cluster what an answer leads to."""
        run = self._question.run_of(number)
        if self._cluster is None or run is None:
            return
        text = "Look at the lab above. Back and Forward walk through the run."
        try:
            with self._cluster.lock:
                run(self._cluster)
        except RaftLabError as error:
            text = str(error)
        self.send(self._numbers.stamped({"type": "said", "text": text}))

    def _draw(self) -> dict[str, str]:
        return {"text/plain": "\n".join([self.question, *(f"  ( ) {answer['text']}" for answer in self.answers)])}
