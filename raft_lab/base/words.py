"""Small pieces of English that messages in all folders need."""

from collections.abc import Sequence


def names(servers: Sequence[str]) -> str:
    """Join names: `S1`, `S1 and S2`, `S1, S2 and S3`."""
    if len(servers) <= 1:
        return "".join(servers)
    return f"{', '.join(servers[:-1])} and {servers[-1]}"


def inflected(count: float, singular: str, plural: str = "") -> str:
    """Return the words that agree with a count: `step` or `steps`, `is` or `are`. The default plural adds an s."""
    if count == 1:
        return singular
    return plural or f"{singular}s"


def counted(count: int, singular: str, plural: str = "") -> str:
    """Return a count with the words that agree with it: `1 copy`, `2 copies`, `1,000 steps`."""
    return f"{count:,} {inflected(count, singular, plural)}"


def in_points(points: float) -> str:
    """Return a number of points with its unit: `1 point`, `2.5 points`."""
    return f"{points:g} {inflected(points, 'point')}"


def printable(text: str) -> str:
    """Replace control characters, and characters that cannot be printed."""
    if text.isprintable():
        return text
    return "".join(char if char.isprintable() else "\ufffd" for char in text)


def exact_seconds(us: int) -> str:
    """Return a time in seconds without rounding it, such as "15" or "14.999999"."""
    seconds, fraction = divmod(us, 1_000_000)
    return f"{seconds:,}.{fraction:06}".rstrip("0").removesuffix(".")


def with_full_stop(text: str) -> str:
    """Return a text that ends like a sentence."""
    return text if text.endswith((".", "?", "!")) else f"{text}."
