"""Name many things in one sentence, without making it too long to read."""

from collections.abc import Sequence


def listed(names: Sequence[str], most: int) -> str:
    """Join the first `most` names, and count the others: `ada, ben and 3 more`."""
    first = ", ".join(names[:most])
    return f"{first} and {len(names) - most} more" if len(names) > most else first
