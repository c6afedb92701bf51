"""Everything in the check that touches the student's class. In the grader, this part runs in another process."""

from typing import Any

from raft_lab.course.capstone.lines import lines_run
from raft_lab.course.capstone.stages import CRASH, names_up_to
from raft_lab.one_page.host import as_server
from raft_lab.raft import Event, Server, State
from raft_lab.sim.shop.server import Shop


class PageAnswer:
    """A student's page, as the check sees it. Apart from `server`, all methods return plain values.

    Args:
        page: what the student has given to `check`.
    """

    def __init__(self, page: Any) -> None:
        self._page = page
        self._servers: dict[tuple[int, int], type[Server]] = {}

    def refusal(self) -> str:
        """Return why the page cannot be checked, or ''."""
        if not isinstance(self._page, type):
            return "Give check() your class itself, as in YOUR_RAFT.check(Raft)."
        return ""

    def defines(self) -> tuple[str, ...]:
        """Return the names that the stages need and the page has."""
        return tuple(name for name in names_up_to(CRASH) if hasattr(self._page, name))

    def server(self, stage: int, entries_per_message: int) -> type[Server]:
        """Return a shop that runs the page up to this stage. The engine plays the later stages."""
        key = (stage, entries_per_message)
        if key not in self._servers:
            server = as_server(self._page, Shop)
            server.max_entries_per_message = entries_per_message
            self._servers[key] = server
        return self._servers[key]

    def lines(self, stage: int, entries_per_message: int, state: State, event: Event) -> tuple[tuple[Any, ...], ...]:
        """Return the fields of each `Line` that runs when such a `server` handles an event."""
        server = self.server(stage, entries_per_message)
        return tuple(tuple(line) for line in lines_run(self._page, lambda: server.step(state, event)))
