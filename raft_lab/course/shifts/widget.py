"""Show a shift. The browser marks each decision at once. Python counts it, and deals the next one meanwhile."""

from collections.abc import Sequence
from typing import Any

import traitlets

from raft_lab.base.browser import on_a_page
from raft_lab.course.problems.dice import opening_seed
from raft_lab.course.progress import answers, earning, outline
from raft_lab.course.shifts import still
from raft_lab.course.shifts.dealing import Dealer, Decision
from raft_lab.course.shifts.encoding import encode_decision
from raft_lab.course.shifts.role import Role
from raft_lab.view.assets import Script
from raft_lab.view.request_numbers import RequestNumbers
from raft_lab.view.widget import Widget


class Shift(Widget):
    """The decisions of one role, until each of its traps is passed. `practice` makes this widget.

    Without a seed, it counts as the reader's progress, and goes on where the reader has left it. With several roles,
    it is only a short review.

    Attributes:
        data: the open decision and the reader's standing, as JSON for the browser.
    """

    _esm = Script("pictures/shift/shift.js")

    data: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, roles: Sequence[Role[Any]], seed: int | None) -> None:
        super().__init__()
        self._dealer = Dealer(roles, opening_seed() if seed is None else seed)
        self._role = roles[0]
        self._goal = f"shift-{self._role.name}"
        self._earns_tick = seed is None and not self._dealer.is_review
        # On the site, a widget must open as it was recorded. So seed and progress wait for the browser's "hello".
        self._awaits_seed = seed is None and on_a_page()
        self._decision: Decision[Any] | None = None
        self._number = 0
        self._numbers = RequestNumbers()
        if not self._awaits_seed:
            self._read_progress()
        self._deal()
        self.on_msg(self._receive)

    def _receive(self, _widget: object, request: object, _buffers: object) -> None:
        match self._numbers.read(request):
            case {"do": "hello", "seed": int(seed)}:
                self._greet(seed)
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

    def _greet(self, seed: int) -> None:
        if not self._awaits_seed:
            return
        self._awaits_seed = False
        self._dealer.reseed(seed)
        self._read_progress()
        if self._decision and self._dealer.traps.owed[self._decision.trap.name] != 1:  # the reader has met it before
            self._decision = None

    def _read_progress(self) -> None:
        if not self._earns_tick:
            return
        lesson, goal = self._role.lesson, self._goal
        is_finished = earning.has_reached(lesson, goal)
        for trap in self._role.traps:
            if is_finished or earning.has_reached(lesson, goal, part=f"passed {trap.name}"):
                self._record(trap.name, is_right=True)
            elif earning.has_reached(lesson, goal, part=f"missed {trap.name}"):
                self._record(trap.name, is_right=False)

    def _count(self, number: int, option: int) -> None:
        """Count a decision, unless it was made already, perhaps in another window."""
        decision = self._decision
        if decision and number == self._number and 0 <= option < len(decision.options):
            self._decision = None
            self._record(decision.trap.name, is_right=decision.is_right(decision.options[option]))

    def _record(self, trap: str, *, is_right: bool) -> None:
        """Count a trap, and keep that in the reader's folder, and in this widget for a download."""
        self._dealer.record(trap, is_right=is_right)
        if self._earns_tick:
            fate = "missed" if self._dealer.traps.owed[trap] else "passed"
            earning.give_tick(self, self._role.lesson, self._goal, part=f"{fate} {trap}")
            if self._dealer.traps.are_passed:
                earning.give_tick(self, self._role.lesson, self._goal)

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
            "farewell": self._farewell(),
            "decision": decision,
        }

    def _farewell(self) -> str:
        if not self._earns_tick:
            return ""
        problem = answers.memory.unsaved.get(outline.goal(self._role.lesson, self._goal).key)
        if problem:
            return f"Save this notebook to keep your tick, because {problem}."
        return "You have earned its tick on the map of the course."

    def _draw(self) -> dict[str, str]:
        if decision := self._decision:
            return still.mimebundle(decision)
        title, passed, traps = self.data["title"], self.data["passed"], len(self._dealer.cards)
        return {"text/plain": f"{title}: you have passed {passed} of {traps} traps."}
