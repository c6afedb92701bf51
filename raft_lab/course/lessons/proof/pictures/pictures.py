"""The two widgets of lesson 13. They bring all runs and answers along, and need a kernel only to keep their ticks."""

import functools
from collections.abc import Sequence

from raft_lab.course.card.contents import contents as card_contents
from raft_lab.course.lessons.proof.pictures.contents import Trick, contents
from raft_lab.course.lessons.proof.pictures.moments import held_message, moment_at
from raft_lab.course.lessons.proof.pictures.scripts import TrickRun, play
from raft_lab.course.progress import answers, outline
from raft_lab.course.progress.earning import give_tick
from raft_lab.course.progress.saving import Achievement
from raft_lab.view.lab.encoding.frames import Recording, compress
from raft_lab.view.payload import Json
from raft_lab.view.request_numbers import RequestNumbers
from raft_lab.view.widget import Picture

_LESSON = 13
_PROOF_GOAL = "13-proof"
_SHUFFLED = ("vote", "winner", "witness", "suppose", "keeps")


class _Ticks:
    """The kernel's half of `static/proof/ticks.js`.

    Earlier ticks travel in a message, because a picture on the site must always open with the same data.
    """

    def __init__(self, goals: Sequence[str]) -> None:
        self._goals = goals
        self._numbers = RequestNumbers()

    def receive(self, picture: Picture, request: object, _buffers: object) -> None:
        """Give ticks for the goals that the browser reports, and answer with all that have one."""
        match self._numbers.read(request):
            case {"reached": list(reported)}:
                for goal in self._goals:
                    if goal in reported:
                        give_tick(picture, _LESSON, goal)
        reached = [goal for goal in self._goals if _has_tick(goal)]
        picture.send(self._numbers.stamped({"reached": reached}))


def tricks_picture() -> Picture:
    """Return the picture in which the student names the rule that stops each trick."""
    findings, tricks, _ = contents()
    data = {"rules": _rules(), "findings": [finding._asdict() for finding in findings], "tricks": _played_tricks()}
    titles = [f"{number}. {trick.title}" for number, trick in enumerate(tricks, start=1)]
    text = "\n".join(["Noor wants to elect S5 without Ben's order. Which rule stops each trick?", *titles])
    picture = Picture("course/lessons/proof/static/proof/tricks.js", data, text)
    picture.on_msg(_Ticks([finding.goal for finding in findings]).receive)
    return picture


def lines_picture() -> Picture:
    """Return the picture in which the student puts the proof together."""
    lines = {line.name: line for line in contents().lines}
    data = {
        "rules": _rules(),
        "lines": [line._asdict() for line in lines.values()],
        "shuffled": list(_SHUFFLED),
        "goal": _PROOF_GOAL,
    }
    claims = [f"- {lines[name].claim}" for name in _SHUFFLED]
    text = "\n".join(["Put these lines in order, and give each its rules.", *claims])
    picture = Picture("course/lessons/proof/static/proof/lines.js", data, text)
    picture.on_msg(_Ticks([_PROOF_GOAL]).receive)
    return picture


def _has_tick(goal: str) -> bool:
    return isinstance(answers.achieved(outline.goal(_LESSON, goal)), Achievement)


def _rules() -> list[Json]:
    return [
        {"number": rule.number, "role": rule.role, "name": rule.name, "short": rule.short}
        for rule in card_contents().rules
    ]


@functools.cache
def _played_tricks() -> list[Json]:
    return [trick._asdict() | _runs_of(trick) for trick in contents().tricks]


def _runs_of(trick: Trick) -> Json:
    with_rule = play(trick)
    without_rule = play(trick, switched_off=trick.switch)
    return {
        "start": moment_at(with_rule.start) | {"message": held_message(with_rule)},
        "on": _encoded(with_rule, trick),
        "off": _encoded(without_rule, trick),
    }


def _encoded(run: TrickRun, trick: Trick) -> Json:
    """Return the end of a run, and a tape that begins at the trick."""
    recording = Recording(run.cluster)
    recording.first = run.start.id
    first, *later = recording.steps()
    opening = first | {"headline": trick.before["headline"], "reason": trick.before["reason"]}
    tape = {"packed": [compress([opening, *later])], "cursor": run.start.id}
    return {"end": moment_at(run.cluster.now), "tape": tape}
