"""How to strike out a clause that is no switch of a cluster: in a client's line of code, or in a part of a system."""

from typing import NamedTuple


class Line(NamedTuple):
    """An expression in a client's code, with the `whole` rule and with the clause `struck`.

    Both are text, because the card shows them. `ClauseScript.line` runs that text, so the card cannot show other code
    than the code that did the harm. Neither may be a line of a task's solution. `where` comes before them on the
    card. Give it if the reader has this code, or can type it in. If it `starts_the_pods`, the card shows
    the code that opens their lab instead.
    """

    whole: str
    struck: str
    where: str = "In a client’s code, as a sketch:"
    starts_the_pods: bool = False


class Part(NamedTuple):
    """A class that the reader does not write, with the `whole` rule and with the clause `struck`.

    `note` tells the reader where the clause lives, in one sentence.
    """

    whole: type
    struck: type
    note: str
