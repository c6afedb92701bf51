"""What a role provides: its situations, the reader's options, Raft's decision, and the traps."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import dataclass
from typing import ClassVar, Literal, NamedTuple

from raft_lab.course.problems.dice import Dice
from raft_lab.course.shifts.sight import Sight


class Option(NamedTuple):
    """Something that the reader can decide.

    Attributes:
        result: what comes of it. Options with equal results are equally right.
        label: the words on its button, such as "Vote".
        deed: the same as a sentence, such as "You voted for S1."
        button: the number of that button, from 0.
        place: how many entries are to the left of the role's `tool`, or None if the option does not depend on it.
        is_roundabout: whether Raft would reach this result in another way, so that it is not shown as Raft's decision.
    """

    result: Hashable
    label: str
    deed: str
    button: int = 0
    place: int | None = None
    is_roundabout: bool = False


class Consequence(NamedTuple):
    """What follows from a wrong decision.

    Attributes:
        words: who can be harmed, and how. If the decision only causes a delay, they begin with "Safe, but". If it
            breaks a rule and happens to cheat nobody here, they begin with "Wrong", which nobody reads as praise.
        clause: the name of the broken clause, if its strip shows such a consequence; otherwise "".
    """

    words: str
    clause: str = ""


@dataclass(frozen=True, kw_only=True)
class Trap[Situation: Hashable]:
    """A kind of situation in which a false belief leads to a wrong decision.

    Attributes:
        id: its key in saved progress, so it must never change. No other trap of any role has it.
        name: what the reader calls it, in a few words.
        belief: the false belief, as a sentence.
        believer: returns what someone with this belief decides, as the `result` of an option.
        lesson: what is true instead, in one or two sentences.
        fits: returns whether a situation is of this kind, given that the believer decides wrongly in it.
        clause: the name of the clause in whose run the reader first meets this trap, if that is possible, or "".
        overlaps: the ids of traps whose believers may decide the same, because no situation tells them from this one.
    """

    id: str
    name: str
    belief: str
    believer: Callable[[Situation], Hashable]
    lesson: str
    fits: Callable[[Situation], bool] = lambda _: True
    clause: str = ""
    overlaps: tuple[str, ...] = ()


class Role[Situation: Hashable](ABC):
    """A job that the reader can do for a shift.

    Attributes:
        name: its name for `practice`.
        title: its name for the reader, such as "a voter".
        lesson: the number of the lesson that has its tick.
        arrival: the headline and the reason below a decision that is still open.
        tool: what the reader can move along the log: "scissors", a "handle", or nothing.
        traps: what the reader must pass.
    """

    name: ClassVar[str]
    title: ClassVar[str]
    lesson: ClassVar[int]
    arrival: ClassVar[tuple[str, str]]
    tool: ClassVar[Literal["scissors", "handle", ""]] = ""
    traps: Sequence[Trap[Situation]]

    @abstractmethod
    def situations(self, dice: Dice) -> Iterator[Situation]:
        """Play one random run, and yield its situations that are small and plain enough to ask about."""

    @abstractmethod
    def decide(self, situation: Situation, /) -> Hashable:
        """Return the `result` of what the engine does."""

    @abstractmethod
    def sight(self, situation: Situation, /) -> Sight:
        """Return what the reader sees."""

    @abstractmethod
    def question(self, situation: Situation, /) -> str:
        """Return the question above the options."""

    @abstractmethod
    def options(self, situation: Situation, /) -> list[Option]:
        """Return all that the reader can decide. The tool begins at the `place` of the first option."""

    @abstractmethod
    def consequence(self, situation: Situation, wrong: Option, /) -> Consequence:
        """Return what follows from a wrong option, as far as the reader can know."""

    @abstractmethod
    def reason(self, situation: Situation, /) -> str:
        """Say why the engine decides as it does."""

    def first_meeting(self, trap: Trap[Situation]) -> "Meeting[Situation] | None":
        """Return where the run of a trap's clause goes wrong, if that is a decision of this role."""
        return None

    def culprit(self, clause: str) -> str:
        """Return the server that first goes wrong in the run of a clause, or "" if none can be named."""
        return ""

    def tests(self, trap: Trap[Situation], situation: Situation) -> bool:
        """Return whether the trap's belief leads to a wrong decision here, and no other trap's belief to the same."""
        return self.misleads(trap, situation) and not any(self.rivals(trap, situation))

    def misleads(self, trap: Trap[Situation], situation: Situation) -> bool:
        """Return whether the trap's belief leads to a wrong decision here."""
        return trap.fits(situation) and trap.believer(situation) != self.decide(situation)

    def rivals(self, trap: Trap[Situation], situation: Situation) -> Iterator[str]:
        """Yield the ids of the traps whose other beliefs lead to the same decision, apart from its `overlaps`."""
        mistake = trap.believer(situation)
        others = (other for other in self.traps if other.belief != trap.belief and other.id not in trap.overlaps)
        return (other.id for other in others if other.believer(situation) == mistake)


@dataclass(frozen=True)
class Meeting[Situation: Hashable]:
    """The first wrong decision in the run of a clause, and whether it is the only one."""

    situation: Situation
    is_only_mistake: bool
