"""A clause is a part of a rule's text that could be left out, and for which the lesson gives a reason.

Most are struck out by a switch. The others are in a client's line of code, or in a part of a system.
"""

from dataclasses import dataclass
from typing import NamedTuple

from raft_lab.raft import Server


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


@dataclass(frozen=True, kw_only=True)
class ClauseText:
    """A clause's words, and how to strike it out.

    Attributes:
        name: what follows the rule's name in its switch, as in "Joint consensus: each list". Saved runs contain it, so
            it must never change. It has no comma, because a badge lists several switches.
        words: the clause as the rule's text has it.
        struck: how servers behave without it. This is a class whose methods come before those of the servers' own
            class, or the name of a switch in `RULES`. An optional one is left out to strike the clause. A
            clause that is no switch has a `Line` or a `Part`.
        protects: an invariant that a run can break without it, or ''.
        caveat: what else a user of its switch should know; see `Rule.caveat`.
        needs: the optional rules that are turned on when the clause is struck.
    """

    name: str
    words: str
    struck: type[Server] | str | Line | Part
    protects: str = ""
    caveat: str = ""
    needs: tuple[str, ...] = ()

    @property
    def is_switch(self) -> bool:
        """Whether `without` can strike it out."""
        return not isinstance(self.struck, Line | Part)
