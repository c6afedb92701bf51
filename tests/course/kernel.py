"""A student's kernel inside the test's process, and the notebook that JupyterLab would save."""

import json
import sys

from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

from raft_lab.course.exercises.record import records_in


class Kernel:
    """Runs cells with IPython, and keeps what they display."""

    def __enter__(self):
        self.main = sys.modules["__main__"]
        InteractiveShell.clear_instance()
        self.shell = InteractiveShell.instance(config=Config({"HistoryManager": {"enabled": False}}))
        self.shell.display_formatter.ipython_display_formatter.enabled = False  # a lab for each verdict would take time
        self.shell.display_formatter.active_types = ["text/plain", "text/html"]
        self.shell.display_pub.publish = lambda data, *_, **__: self.displayed.append(data)
        self.shell.displayhook.write_format_data = lambda data, *_: self.displayed.append(data)
        self.displayed = []
        return self

    def __exit__(self, *_):
        sys.modules["__main__"] = self.main
        InteractiveShell.clear_instance()

    def run(self, source: str, id: str = "mine") -> dict:
        """Run a cell, and return it with its output."""
        before = len(self.displayed)
        self.error = self.shell.run_cell(source, store_history=True).error_in_exec
        outputs = [{"output_type": "display_data", "data": data, "metadata": {}} for data in self.displayed[before:]]
        cell = {"cell_type": "code", "id": id, "metadata": {}, "execution_count": 1}
        return cell | {"source": source, "outputs": outputs}

    @property
    def records(self):
        return list(records_in(json.dumps(self.displayed)))

    @property
    def text(self) -> str:
        """All that the student has read."""
        return "\n".join(data["text/plain"] for data in self.displayed)
