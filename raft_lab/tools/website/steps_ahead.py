"""Give each lab a second tape while a lesson is recorded. A page plays that one if its Python cannot be loaded.

The lab's own tape must end at the present step: later steps would give away the answers to its question.
"""

import ipywidgets
import traitlets

from raft_lab.view.lab.widget import Lab

STEPS_AHEAD = 60


def record_steps_ahead() -> None:
    """Let all new labs of this kernel send `_tape_with_steps_ahead`."""
    ipywidgets.Widget.on_widget_constructed(_add_tape)


def _add_tape(widget: ipywidgets.Widget) -> None:
    if isinstance(widget, Lab):
        tape = traitlets.Any().tag(sync=True, to_json=lambda _, lab: lab._session.tape(STEPS_AHEAD))
        widget.add_traits(_tape_with_steps_ahead=tape)
