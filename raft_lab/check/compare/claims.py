"""List what a handler must do to be Raft: one claim for each thing that a step changes or sends.

| about | what must be true |
|---|---|
| vote | a request for a vote gets one reply, granted or refused as the rule says |
| term and vote | current_term and voted_for are those of Raft |
| role | so is the role, with the votes that a candidate counts |
| log | so is the log, with its snapshot |
| commit | so are commit_index and last_applied |
| state machine | it is the result of the applied entries |
| answer | entries and snapshots get one reply, with success as the rule says, and a true match_index |
| progress | a leader's match_index is that of Raft, and its next_index makes sense |
| campaign | a candidate asks each other voter, and names the end of its own log |
| sending | messages agree with the sender's log, term and commit_index |
| disk | a vote, a campaign or an acknowledgement waits until the state behind it is on disk |
| heartbeat | a new leader, and each heartbeat, reaches every other member |
| clients | the same requests are accepted, refused, applied and read |
| reads | a read waits for a round of heartbeats that begins after it, and a reply names its round |
| timer | the election timer restarts on hearing the leader, granting a vote and campaigning, and only then |
| notes | the fields that serve transfers, leases and learners are those of Raft |

The claims are checked in this order. Each is a function in `state_claims.py` or `message_claims.py`, which returns
None if the claim holds. Raft leaves many choices, and each function's docstring lists those that it allows.
`allowances.py` has the choices that affect a whole step, and `designs.py` those that affect a whole class.
"""

from collections.abc import Callable

from raft_lab.check.compare import message_claims, state_claims
from raft_lab.check.compare.case import Case, Contrast

CLAIMS: dict[str, Callable[[Case], Contrast | None]] = {
    "vote": message_claims.vote,
    "term and vote": state_claims.term_and_vote,
    "role": state_claims.role,
    "log": state_claims.log,
    "commit": state_claims.commit,
    "state machine": state_claims.state_machine,
    "answer": message_claims.answer,
    "progress": state_claims.progress,
    "campaign": message_claims.campaign,
    "sending": message_claims.sending,
    "disk": message_claims.disk,
    "heartbeat": message_claims.heartbeat,
    "clients": message_claims.clients,
    "reads": message_claims.reads,
    "timer": state_claims.timer,
    "notes": state_claims.notes,
}

LATE = ("reads", "timer", "notes")
"""These claims matter less. They are reported only if no other claim fails in any situation.

A failure with `Contrast.is_habit` comes after even these. An exercise makes only a remark about it.
"""
