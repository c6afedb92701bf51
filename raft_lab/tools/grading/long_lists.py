"""Name many things in one sentence, without making it too long to read."""

from collections.abc import Sequence


def listed(names: Sequence[str], max_names: int) -> str:
    """Join the first `max_names` names, and count the others: `ada, ben and 3 more`."""
    first = ", ".join(names[:max_names])
    return f"{first} and {len(names) - max_names} more" if len(names) > max_names else first
