"""What the drills, the shifts and "Safe or not?" have in common. The browser's half is `frame/progress.js`."""

from collections.abc import Sequence
from typing import Any

import traitlets

from raft_lab.course.progress import answers
from raft_lab.course.progress.journal import Journal
from raft_lab.view.widget import Widget


class ProgressWidget(Widget):
    """A widget that goes on where the reader has stopped.

    It reads its journals before each request, and then copies them into its state, which is saved with the notebook.

    Attributes:
        is_personal: whether it differs between readers. A web page then never shows it as it was recorded.
        unsaved: a warning that the progress could not be saved, or "".
    """

    is_personal = traitlets.Bool().tag(sync=True)
    unsaved = traitlets.Unicode().tag(sync=True)
    _journals: Sequence[Journal] = ()

    def _keep(self, journals: Sequence[Journal], *, is_personal: bool) -> None:
        """Begin to follow these journals."""
        self._journals = journals
        self.is_personal = is_personal
        self._note_journals()

    def _catch_up(self) -> None:
        """Take over what another tab has added to the journals, and show it."""
        raise NotImplementedError

    def _handle_custom_msg(self, content: Any, buffers: Any) -> None:
        known = sum(len(journal.keys) for journal in self._journals)
        for journal in self._journals:
            journal.read()
        if sum(len(journal.keys) for journal in self._journals) > known:
            self._catch_up()
        if content != {"do": "look"}:  # that only asks for the above
            super()._handle_custom_msg(content, buffers)
        self._note_journals()

    def _note_journals(self) -> None:
        keys = sorted(key for journal in self._journals if journal.is_saved for key in journal.keys)
        self._ticks = dict.fromkeys(keys, True)
        problem = next(filter(None, map(answers.memory.unsaved.get, keys)), "")
        self.unsaved = problem and f"Save this notebook to keep your progress, because {problem}."
