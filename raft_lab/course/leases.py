"""Let the reader look for the fault that makes a leader's lease unsafe. This works without a kernel."""

import traitlets

from raft_lab.raft import Server
from raft_lab.view.assets import STATIC, Script, explorable_styles
from raft_lab.view.widget import Widget

_SHORTEST_ELECTION_TIMEOUT_MS = 150


class LeasePicture(Widget):
    """A leader's lease and its followers' promise on one time axis, with a slider for each of three faults.

    Attributes:
        lease_ms: how long the lease lasts by the leader's clock, counted from when it sent the heartbeat.
        promise_ms: how long a follower refuses to vote after it has heard the heartbeat.
    """

    _esm = Script("explorables/lease.js")
    _css = explorable_styles() + (STATIC / "explorables" / "lease.css").read_text(encoding="utf-8")
    lease_ms = traitlets.Int(Server.lease_us // 1000).tag(sync=True)
    promise_ms = traitlets.Int(_SHORTEST_ELECTION_TIMEOUT_MS).tag(sync=True)

    def _draw(self) -> dict[str, str]:
        question = f"Which fault makes a lease of {self.lease_ms} ms outlast a promise of {self.promise_ms} ms?"
        return {"text/plain": f"{question} Late replies, a clock that is slow, or a clock that is set ahead?"}
