"""Let running servers keep the definitions with which they started, even if the page's cell runs again.

A page's methods look names such as `Role` up in the notebook. After the cell has run again, they would compare the old
`Role.LEADER` in their fields with the new one. So as soon as the page or one of its classes is defined again, the
servers go on with a copy of the page that sees the earlier values. Until then, they run the student's own class. A
function or constant that is repaired in another cell therefore counts at once, as anywhere in Python.
"""

from collections.abc import Callable

from raft_lab.base.errors import HandlerError
from raft_lab.guard.student_code import student_code
from raft_lab.one_page.copying import Copier, Snapshot
from raft_lab.one_page.mistakes import TEXTS, PageMistake
from raft_lab.one_page.page import MESSAGES, Page, instructions_of


class Definitions:
    """The values that a page's global names had when `as_server` was called."""

    def __init__(self, page: Page) -> None:
        self._page = page
        self._kept: Page | None = None
        namespaces = {id(names): names for names in page.namespaces.values()}
        self._snapshots = [Snapshot(names, names.copy()) for names in namespaces.values()]
        instructions = (each for code in page.namespaces for each in instructions_of(code))
        # If a page assigns a global variable itself, the checks must go on seeing that mistake.
        assigned = {each.argval for each in instructions if each.opname == "STORE_GLOBAL"}
        distinct = {
            (id(binding.namespace), binding.name): binding
            for binding in student_code(page.cls).bindings
            if id(binding.namespace) in namespaces and binding.name not in assigned
        }
        self._bindings = tuple(distinct.values())
        own_name = page.cls.__name__
        of_the_page = [(names, own_name, names.get(own_name)) for names in namespaces.values()]
        watched = [*self._bindings, *of_the_page]
        self._classes = [(names, name, value) for names, name, value in watched if isinstance(value, type)]

    def are_current(self) -> bool:
        """Return whether the notebook still has these definitions, and the servers still run the original class."""
        return self._kept is None and not self._changed_namespaces()

    def running_page(self) -> Page:
        """Return the page that the next step will run: the original or its copy."""
        return self.run(lambda page: page)

    def run[Result](self, step: Callable[[Page], Result]) -> Result:
        """Call `step` with a page that has these definitions.

        The cell may run in the middle of another thread's step. A step only returns a new state, so it is repeated.
        """
        if self._can_run_the_original():
            try:
                result = step(self._page)
                if self._can_run_the_original():
                    return result
            except HandlerError:
                if self._can_run_the_original():
                    raise
        if self._kept is None:
            self._kept = self._copy_of_page()
        return step(self._kept)

    def _can_run_the_original(self) -> bool:
        has_its_classes = all(names.get(name) is value for names, name, value in self._classes)
        return self._kept is None and (has_its_classes or self.are_current())

    def _changed_namespaces(self) -> list[int]:
        return [id(names) for names, name, value in self._bindings if names.get(name) is not value]

    def _copy_of_page(self) -> Page:
        changed = self._changed_namespaces()
        copier = Copier(snapshot for snapshot in self._snapshots if id(snapshot.live) in changed)
        try:
            for name in ("Entry", *MESSAGES):
                copier.copy_global(name)
            return Page(copier.copy_of(self._page.cls), copier.copy_of(self._page.constants))
        except (PageMistake, Exception) as error:  # for example, a library's base class refuses to be extended again
            raise HandlerError(TEXTS["defined again"].format(name=self._page.cls.__name__)) from error
