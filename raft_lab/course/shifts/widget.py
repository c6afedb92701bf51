"""Show a shift. The browser marks each decision at once. Python counts it, and deals the next one meanwhile."""

from collections.abc import Sequence
from typing import Any

import traitlets

from raft_lab.course.problems.dice import opening_seed
from raft_lab.course.progress import outline
from raft_lab.course.progress.journal import Journal
from raft_lab.course.progress.widget import ProgressWidget
from raft_lab.course.shifts import still
from raft_lab.course.shifts.dealing import Dealer, Decision
from raft_lab.course.shifts.encoding import encode_decision
from raft_lab.course.shifts.role import Role
from raft_lab.view.assets import Script
from raft_lab.view.request_numbers import RequestNumbers


class Shift(ProgressWidget):
    """The decisions of one role, until each of its traps is passed. `practice` makes this widget.

    Without a seed, it counts as the reader's progress, and goes on where the reader has left it. With several roles,
    it is only a short review. Neither a review nor a second round is saved.

    Attributes:
        data: the open decision and the reader's standing, as JSON for the browser.
    """

    _esm = Script("course/shifts/static/shift.js")

    data: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, roles: Sequence[Role[Any]], seed: int | None) -> None:
        super().__init__()
        self._dealer = Dealer(roles, opening_seed() if seed is None else seed)
        self._role = roles[0]
        self._ids = {name: trap.id for name, (_, trap) in self._dealer.cards.items()}
        goal = outline.goal(self._role.lesson, f"shift-{self._role.name}")
        self._journal = Journal(goal, is_saved=seed is None and not self._dealer.is_review)
        self._decision: Decision[Any] | None = None
        self._number = 0
        self._numbers = RequestNumbers()
        self._catch_up()
        self._keep([self._journal], is_personal=seed is None)
        self.on_msg(self._receive)

    def _receive(self, _widget: object, request: object, _buffers: object) -> None:
        match self._numbers.read(request):
            case {"do": "hello"}:
                pass
            case {"do": "decide", "number": int(number), "option": int(option)}:
                self._count(number, option)
            case {"do": "again"}:
                if self._dealer.traps.are_passed:
                    self._dealer.begin_again()
            case _:
                return
        self._publish()
        self.send(self._numbers.stamped({"type": "heard"}))
        self._deal()

    def _catch_up(self) -> None:
        """The open decision stays, because its answer may be on its way."""
        if self._dealer.is_first_round:
            self._dealer.traps.read_from(self._journal, self._ids)
        self._deal()

    def _count(self, number: int, option: int) -> None:
        """Count a decision, unless it was made already, perhaps in another window."""
        decision = self._decision
        if decision and number == self._number and 0 <= option < len(decision.options):
            self._decision = None
            self._dealer.record(decision.trap.name, is_right=decision.is_right(decision.options[option]))
            if self._dealer.is_first_round:
                self._dealer.traps.write_to(self._journal, self._ids)
                self._note_journals()

    def _deal(self) -> None:
        if self._decision is None and not self._dealer.traps.are_passed:
            self._decision = self._dealer.deal()
            self._number += 1
        self._publish()

    def _publish(self) -> None:
        dealer, decision = self._dealer, None
        if self._decision:
            owed = dealer.traps.owed[self._decision.trap.name]
            decision = {"number": self._number, "owed": owed, **encode_decision(self._decision)}
        self.data = {
            "title": "Earlier shifts" if dealer.is_review else f"Your shift as {self._role.title}",
            "lessons": [{"trap": trap.name, "lesson": trap.lesson} for _, trap in dealer.cards.values()],
            "passed": sum(not count for count in dealer.traps.owed.values()),
            "half_passed": dealer.traps.half_passed,
            "farewell": "You have earned its tick on the map of the course." if self._journal.is_saved else "",
            "decision": decision,
        }

    def _draw(self) -> dict[str, str]:
        if decision := self._decision:
            return still.mimebundle(decision)
        title, passed, traps = self.data["title"], self.data["passed"], len(self._dealer.cards)
        return {"text/plain": f"{title}: you have passed {passed} of {traps} traps."}
