"""Recognize a program whose messages multiply, for example because its leader sends to all after each reply.

A flood is no mistake in itself. But if a run goes wrong, it is the likely cause, and it makes each repetition slow.
"""

from dataclasses import replace

from raft_lab.base.errors import FailureKind
from raft_lab.sim import Violation, World

_MANY_MESSAGES = 1000


def with_remark_on_flood(violation: Violation, world: World) -> Violation:
    """Return the violation. If very many messages are waiting to arrive in this world, add a remark about them."""
    waiting = sum(copies for message, copies in world.network.items() if not world.blocked(message))
    if waiting <= _MANY_MESSAGES:
        return violation
    reason = (
        f"{violation.reason} The program floods the network: in the end, {waiting:,} messages are in flight. "
        "Does each message cause several new ones?"
    )
    return replace(violation, reason=reason, failure_kind=violation.failure_kind or FailureKind.FLOOD)
