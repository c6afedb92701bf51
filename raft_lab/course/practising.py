"""`practice` opens questions about logs, or a shift."""

from raft_lab.course.problems.kinds import KINDS
from raft_lab.course.problems.widget import Practice
from raft_lab.course.shifts.roles import ROLES, role_named
from raft_lab.course.shifts.widget import Shift


def practice(*kinds: str, seed: int | None = None) -> Practice | Shift:
    """Ask endless questions about logs, or let you do one server's job for a shift. Explain each answer.

    Each kind has some traps: cases in which a common false belief gives a wrong answer. Pass each of them to finish
    the kind, and to earn its tick. A missed trap comes back twice. You can keep going afterwards.

    Args:
        kinds: what to ask. "win" asks who can win an election, "append" what a log is after an AppendEntries,
            "commit" how far a leader may commit, "lost" which entries can still be lost, and "occur" whether some logs
            can occur. By default, these five take turns. Or name a shift, in which you see only what one server
            or client sees, and make its decisions: "voter", "follower", "leader", "snapshot", "joint", "read",
            "worker" or "pod". A shift goes on where you have left it. Several shifts give a review of three decisions.
        seed: a number that gives the same questions each time, such as for a lecture. These earn no ticks, and three
            right answers in a row finish a kind of question about logs.

    Raises:
        ValueError: if a kind is unknown, or if shifts are mixed with questions about logs.
        TypeError: if `seed` is not a whole number.

    Example:
        >>> from raft_lab.course import practice
        >>> questions = practice("append", "commit")
        >>> shift = practice("voter")
    """
    for kind in kinds:
        if not isinstance(kind, str) or kind not in (*KINDS, *ROLES):
            questions, shifts = (", ".join(map(repr, names)) for names in (KINDS, ROLES))
            raise ValueError(f"{kind!r} is not a kind of question; choose from {questions}, or the shifts {shifts}")
    if not isinstance(seed, int | None):
        raise TypeError(f"seed is a whole number, not {seed!r}")
    roles = [role_named(kind) for kind in dict.fromkeys(kinds) if kind in ROLES]
    if roles and any(kind in KINDS for kind in kinds):
        raise ValueError(f"a shift needs a cell of its own; write practice({roles[0].name!r})")
    return Shift(roles, seed) if roles else Practice(kinds or KINDS, seed)
