"""The reasons why a file is not read."""

from typing import NamedTuple

Place = tuple[str, ...]
"""Where a file is: the parts of its path, followed by those of its path within each archive."""

SPECIAL_FILE = "it is a device, a socket or a pipe"


class Gap(NamedTuple):
    """A file or a part of it that was not read. The other attributes are those of `Unread`."""

    place: Place
    reason: str
    advice: str = ""
    is_harmless: bool = False


class Obstacle(Exception):
    """A file cannot be read. The caller knows its place, and turns this into a `Gap`."""

    def __init__(self, reason: str, advice: str = "", is_harmless: bool = False) -> None:
        super().__init__(reason)
        self._why = (reason, advice, is_harmless)

    def at(self, place: Place) -> Gap:
        return Gap(place, *self._why)


def obstacle_for(error: OSError) -> Obstacle:
    """Return an error of the operating system as an obstacle."""
    return Obstacle(f'the system answered "{error.strerror or error}"')
