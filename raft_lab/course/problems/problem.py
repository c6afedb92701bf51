"""A practice question as plain data. The widget and the printed sheet both draw it."""

from typing import Literal

from raft_lab.base.values import Value
from raft_lab.sim.given_logs.terms import Terms
from raft_lab.view.questions import Question


class LogRow(Value):
    """One server's log in a picture.

    Attributes:
        name: the server's name.
        log: the terms of its entries.
        leads: whether to draw it as the leader.
        note: a few words beside the log, such as "refuses", or "".
        detail: a second line below them, such as "its last term, 4, is higher", or "".
        sign: whether the note has a tick ("yes"), a cross ("no"), or neither.
        marked: the indexes of the entries to highlight.
        torn: the indexes of the entries that are about to be deleted.
        commit_index: how many entries to draw as committed.
        is_down: whether the server has crashed.
        match_index: how many entries it has confirmed to the leader, if the question is about that.
    """

    name: str
    log: Terms
    leads: bool = False
    note: str = ""
    detail: str = ""
    sign: Literal["yes", "no", ""] = ""
    marked: tuple[int, ...] = ()
    torn: tuple[int, ...] = ()
    commit_index: int = 0
    is_down: bool = False
    match_index: int = 0


class DrawnRequest(Value):
    """An AppendEntries in a picture. Its entries belong in the columns after `prev_log_index`."""

    term: int
    prev_log_index: int
    prev_log_term: int
    entries: Terms


class Slide(Value):
    """A picture of some logs.

    Attributes:
        rows: the logs. A practice question has at most five, with at most seven entries each.
        headline: what the picture shows, in one short sentence, or "".
        remark: one or two more sentences, or "".
        column: the index to frame in all logs, or 0.
        request: the message to draw above the logs, or None.
        legend: a few words on what the frames mean, or "".
    """

    rows: tuple[LogRow, ...]
    headline: str = ""
    remark: str = ""
    column: int = 0
    request: DrawnRequest | None = None
    legend: str = ""


class Problem(Value):
    """A question about some logs, with everything that explains its answer.

    Attributes:
        question: the question and its options, of which exactly one is right.
        given: the assumptions. Without them, the question is ambiguous.
        shown: the picture that the question is about.
        misconceptions: for each option, the mistaken belief that leads to it; "" for the right one.
        run: the pictures that show the answer, in order. The last one sums it up.
        proof: the sentences that prove "safe" or "impossible", if the answer says so.
        history: how the logs arose, with a picture for each leader. It is empty if `run` shows that, or no run can.
        option_logs: if the options are logs, the log of each.
        option_labels: if the options are logs, the word in front of each.
    """

    question: Question
    given: str
    shown: Slide
    misconceptions: tuple[str, ...]
    run: tuple[Slide, ...]
    proof: tuple[str, ...] = ()
    history: tuple[Slide, ...] = ()
    option_logs: tuple[Terms, ...] = ()
    option_labels: tuple[str, ...] = ()

    @property
    def answer(self) -> int:
        """The number of the right option, counted from 0."""
        return [option.right for option in self.question.options].index(True)

    @property
    def has_falling_option(self) -> bool:
        """Whether an option is a log whose terms fall. A student can dismiss that on sight."""
        return any(list(log) != sorted(log) for log in self.option_logs)
