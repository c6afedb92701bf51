"""A widget that puts a student's solution into its cell's output, where the grader finds it.

The record reaches the output in two ways, because neither works everywhere. JupyterLab writes the widget's still
picture into the file at every save, even after the page was reloaded, and the record is a part of that picture. Other
editors do not, but they let the kernel update an invisible output of the cell.
"""

from IPython.display import DisplayHandle

from raft_lab.view.widget import Widget


class RecordKeeper(Widget):
    """Adds a record to a lab or a game. It must be the first base class. A subclass defines `_record_html`."""

    _invisible_output: DisplayHandle | None = None

    def _record_html(self) -> str:
        """Return the record, or '' if there is nothing to record."""
        raise NotImplementedError

    def _add_invisible_output(self) -> None:
        """Give the cell that is running an output with the record."""
        self._invisible_output = DisplayHandle()  # type: ignore[no-untyped-call]
        self._invisible_output.display(self._as_output(), raw=True)  # type: ignore[no-untyped-call]

    def _update_invisible_output(self) -> None:
        """Put the present record into that output, if there is one."""
        if self._invisible_output is not None:
            self._invisible_output.update(self._as_output(), raw=True)  # type: ignore[no-untyped-call]

    def _as_output(self) -> dict[str, str]:
        return {"text/html": self._record_html(), "text/plain": ""}

    def _redraw(self) -> None:
        with self.hold_sync():  # the browser must never have a picture without the record
            super()._redraw()
            self.still = {**self.still, "text/html": self.still["text/html"] + self._record_html()}
