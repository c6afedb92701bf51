"""What a relative of Raft leaves out, and why. Raft itself leaves out nothing.

A class lists these things in a mapping called `leaves_out`. Each key is the name of a rule, or one of the
constants below. Each value is the reason that users see when they ask for that thing.
"""

SNAPSHOTS = "snapshots"
CHANGES_OF_MEMBERS = "changes of members"
STRONG_READS = "strong reads"
TRANSFERS = "leadership transfers"
RAFTS_HANDLERS = "Raft's handlers"  # the clauses of lessons 01 to 03 change these


def why_left_out(server: object, name: str) -> str:
    """Return why the class `server`, or one of its base classes, leaves out the thing with this `name`, or ''."""
    for cls in getattr(server, "__mro__", ()):
        left_out = vars(cls).get("leaves_out")
        if isinstance(left_out, dict) and name in left_out:
            return str(left_out[name])
    return ""
