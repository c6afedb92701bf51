"""The reasons why a file is not read, or not read to its end."""

from typing import NamedTuple

Place = tuple[str, ...]
"""Where a file is: the parts of its path, followed by those of its path within each archive."""

SPECIAL_FILE = "it is a device, a socket or a pipe"


class Obstacle(Exception):
    """Reading cannot go on. The data that came before can be trusted.

    Attributes:
        reason: what is wrong with the file, such as "it is cut short".
        advice: a sentence on what the user can do, or ''.
        is_harmless: whether the file cannot contain anything that matters.
    """

    def __init__(self, reason: str, advice: str = "", is_harmless: bool = False) -> None:
        super().__init__(reason)
        self.reason = reason
        self.advice = advice
        self.is_harmless = is_harmless

    @property
    def detail(self) -> str:
        """The words of the library that found the damage, or else the reason."""
        return str(self.__cause__ or self.reason)

    def at(self, place: Place) -> "Gap":
        """Return the gap that this obstacle leaves in a file."""
        return Gap(place, self.reason, self.advice, self.is_harmless)


class CutShort(Obstacle):
    """Packed data ends too early."""

    def __init__(self) -> None:
        super().__init__("it is cut short", "Copy it again.")


class Corrupt(Obstacle):
    """Packed data has changed. Its lines must not be used: they can look right and have wrong numbers."""

    def __init__(self) -> None:
        super().__init__(
            "its compressed data is damaged, so none of its lines can be trusted",
            "Copy it again, or unpack it yourself and check the result.",
        )


class TrailingData(Obstacle):
    """The compressed data is complete, but something else follows it."""

    def __init__(self) -> None:
        super().__init__("other data follows its compressed part", "Pass the files without joining them.")


class ListingTooLong(Obstacle):
    """A header or the list of an archive's files is too long to be loaded."""

    def __init__(self) -> None:
        super().__init__("its list of files is too long")


class Gap(NamedTuple):
    """A file that was not read to its end: its place, and the attributes of its `Obstacle`."""

    place: Place
    reason: str
    advice: str = ""
    is_harmless: bool = False


def obstacle_for(error: OSError) -> Obstacle:
    """Return an error of the operating system as an obstacle."""
    return Obstacle(f'the system answered "{error.strerror or error}"')
