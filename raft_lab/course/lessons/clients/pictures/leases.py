"""Let the reader look for the fault that makes a leader's lease unsafe. This works without a kernel."""

from raft_lab.raft import Server
from raft_lab.view.widget import Picture

_SHORTEST_ELECTION_TIMEOUT_MS = 150


def lease_picture() -> Picture:
    """Show a leader's lease and its followers' promise on one time axis, with a slider for each of three faults."""
    lease_ms = Server.lease_us // 1000
    promise_ms = _SHORTEST_ELECTION_TIMEOUT_MS  # how long a follower refuses to vote after a heartbeat
    question = f"Which fault makes a lease of {lease_ms} ms outlast a promise of {promise_ms} ms?"
    text = f"{question} Late replies, a clock that is slow, or a clock that is set ahead?"
    return Picture(
        "course/lessons/clients/static/lease/lease.js", {"lease_ms": lease_ms, "promise_ms": promise_ms}, text
    )
