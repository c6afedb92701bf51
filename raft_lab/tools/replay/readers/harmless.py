"""Describe a warning that healthy servers write, too. A reader lists those of its program in `HARMLESS`."""

from typing import NamedTuple


class Harmless(NamedTuple):
    """A warning or error that does not stand in the way of an all-clear. Fatal lines are never harmless.

    Attributes:
        pattern: a regular expression that is searched in the line. If the line is JSON, it is searched in the message,
            followed by a space and the other fields as compact JSON. Keep it narrow: it hides what it matches.
        reason: why such a line is harmless.
    """

    pattern: str
    reason: str
