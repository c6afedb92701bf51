"""What all pictures with a handle share: the sides of the rule's switch, and the ways in which a run can end."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Literal

from raft_lab.view.payload import Json

type Tone = Literal["harm", "calm", "stuck", "saved"]
"""How a run ends: a promise is broken, nothing is at stake, nothing moves, or the rule has prevented the harm."""


@dataclass(frozen=True)
class Side[Run]:
    """One side of the switch, with a run for each position. In its `task`, *asterisks* make the action bold."""

    label: str
    task: str
    runs: Sequence[Run]

    def encode(self, encode_run: Callable[..., Json], *per_position: Sequence[str]) -> Json:
        """Return what `static/handle.js` reads. `encode_run` gets each run, and its item of each further sequence."""
        return {"label": self.label, "task": self.task, "runs": list(map(encode_run, self.runs, *per_position))}
