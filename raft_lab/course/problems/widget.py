"""Show endless practice. The browser marks each answer at once, and Python counts it and makes the next question."""

from collections.abc import Iterable
from dataclasses import asdict
from typing import Any

import traitlets

from raft_lab.course.problems import fallback
from raft_lab.course.problems.dice import opening_seed
from raft_lab.course.problems.drill import STREAK_TO_FINISH, Drill, Waiting
from raft_lab.course.problems.kinds import KINDS
from raft_lab.course.progress import outline
from raft_lab.course.progress.journal import Journal
from raft_lab.course.progress.widget import ProgressWidget
from raft_lab.view.assets import Script
from raft_lab.view.payload import Json
from raft_lab.view.request_numbers import RequestNumbers

_LESSON = 13  # it has the ticks, wherever they are earned
_READY_PER_KIND = 2  # the question on screen, and the next one


class Practice(ProgressWidget):
    """Endless questions about logs. `practice` makes this widget, and explains the arguments.

    Attributes:
        data: the progress and the unanswered questions of each kind, as JSON for the browser.
    """

    _esm = Script("course/problems/static/practice.js")

    data: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, kinds: Iterable[str], seed: int | None) -> None:
        super().__init__()
        is_personal = seed is None
        seed = opening_seed() if seed is None else seed
        self._drills = {kind: Drill(kind, seed, deals_traps=is_personal) for kind in kinds}
        self._journal_of = {
            kind: Journal(outline.goal(_LESSON, f"practice-{kind}"), is_saved=is_personal) for kind in self._drills
        }
        self._catch_up()
        self._keep(list(self._journal_of.values()), is_personal=is_personal)
        self._first = min(self._drills.values(), key=lambda drill: drill.is_finished)
        self._first.add_question()
        self._numbers = RequestNumbers()
        self._publish()
        self.on_msg(self._receive)

    def _receive(self, _widget: object, request: object, _buffers: object) -> None:
        match self._numbers.read(request):
            case {"do": "hello"}:
                pass
            case {"do": "answer", "kind": str(kind), "number": int(number), "option": int(option)}:
                self._count(kind, number, option)
            case _:
                return
        self._publish()
        self.send(self._numbers.stamped({"type": "heard"}))
        self._make_questions()

    def _catch_up(self) -> None:
        for kind, drill in self._drills.items():
            if drill.traps:
                drill.traps.read_from(self._journal_of[kind], _ids_of(kind))
                drill.is_finished = drill.traps.are_passed
        self._publish()

    def _count(self, kind: str, number: int, option: int) -> None:
        if drill := self._drills.get(kind):
            drill.answer(number, option)
            if drill.traps:
                drill.traps.write_to(self._journal_of[kind], _ids_of(kind))
                self._note_journals()

    def _make_questions(self) -> None:
        """Fill the queues while the student reads. Every kind gets its first question before any gets a second."""
        for wanted in range(1, _READY_PER_KIND + 1):
            for drill in self._drills.values():
                if len(drill.waiting) < wanted:
                    drill.add_question()
                    self._publish()

    def _publish(self) -> None:
        kinds = [_encode_drill(drill) for drill in self._drills.values()]
        self.data = {"kinds": kinds, "goal": STREAK_TO_FINISH, "earns_ticks": self.is_personal}

    def _draw(self) -> dict[str, str]:
        if not self._first.waiting:  # another thread of the kernel is still making the next question
            return {"text/plain": KINDS[self._first.kind].title}
        return fallback.mimebundle(self._first.waiting[0].problem)


def _ids_of(kind: str) -> dict[str, str]:
    return {belief: trap.id for belief, trap in KINDS[kind].traps.items()}


def _encode_drill(drill: Drill) -> Json:
    return {
        "name": drill.kind,
        "title": KINDS[drill.kind].title,
        "streak": drill.streak,
        "owed": sorted(drill.traps.owed.values()) if drill.traps else [],
        "half_passed": drill.traps.half_passed if drill.traps else 0,
        "is_finished": drill.is_finished,
        "has_just_finished": drill.has_just_finished,
        "waiting": [_encode_question(waiting) for waiting in drill.waiting],
    }


def _encode_question(waiting: Waiting) -> Json:
    problem = waiting.problem
    return {
        "number": waiting.number,
        "text": problem.question.text,
        "given": problem.given,
        "answers": problem.question.encode_options(can_run=False),
        "misconceptions": problem.misconceptions,
        "option_logs": problem.option_logs,
        "option_labels": problem.option_labels,
        "shown": asdict(problem.shown),
        "run": [asdict(slide) for slide in problem.run],
        "history": [asdict(slide) for slide in problem.history],
        "proof": problem.proof,
    }
