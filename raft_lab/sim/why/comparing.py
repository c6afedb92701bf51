"""Compare the outcome of one step with Raft's. Raft is asked only for its outcome, so none of its code can show.

The parts say where two outcomes differ. Whether that matters is decided by the claims of `check/compare/`, as in a
verdict, because Raft leaves many choices open.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import fields
from typing import TYPE_CHECKING, NamedTuple

from raft_lab.check.compare import departures
from raft_lab.raft import Message
from raft_lab.raft.own_messages import is_own
from raft_lab.sim.narration.key_steps.causes import usual_effect
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.why.origins import part_of
from raft_lab.sim.world import Transition

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step

SENT, TIMER, ANSWERS = "sent", "timer", "answers"
FIELDS = (
    *("current_term", "voted_for", "votes", "match_index", "log"),
    *("role", "leader_id", "commit_index", "last_applied", "machine", "next_index", "reads"),
)
"""The fields that are compared. The later ones often follow from the earlier."""
OF_A_ROLE = ("votes", "match_index", "next_index", "leader_id", "reads")
_NOT_ON_A_PAGE = ("reads", "conflict_index", "conflict_term", "round", "sent_at")


class Part(NamedTuple):
    """A part of an outcome: one of the `FIELDS`, the `TIMER`, the `ANSWERS`, or a field of a message that is `SENT`.

    Attributes:
        name: which of these it is.
        kind: the name of the message's class.
        recipient: where the message goes.
        place: how many such messages came before it.
        field: the message's field.
    """

    name: str
    kind: str = ""
    recipient: str = ""
    place: int = 0
    field: str = ""


class Difference(NamedTuple):
    """How an outcome differs from Raft's.

    Attributes:
        parts: those that are not the same.
        claims: the names of the claims that it breaks.
    """

    parts: frozenset[Part]
    claims: frozenset[str]


class Comparison:
    """A step beside what Raft does in its place.

    Attributes:
        step: the step.
        server: the name of the server that acts.
        own: how the step itself differs.
        deed: what the server does against the most important claim, as the end of a sentence; or ''.
        usual: Raft's effect.
        is_page: whether the server is a page, which may follow Figure 2 in its own way.
    """

    def __init__(self, step: "Step", usual: Transition) -> None:
        assert step.parent is not None
        assert step.action is not None
        self.step, self.server, self.usual = step, step.action.actor, usual
        self.is_page = ServerTraits(step.world.behaviour).is_page
        self._before, self._rafts = self._parts_of(Transition(step.parent.world)), self._parts_of(usual)
        self._own = self._parts_of(step.transition)
        self._is_free = self.is_page and bool(departures.broken_claims(step, usual, step.transition, is_free=True))
        broken = departures.broken_claims(step, usual, step.transition, is_free=self._is_free)
        self.deed = next(iter(broken.values()), "")
        self.own = Difference(self.differing_parts(step.transition), frozenset(broken))

    def differing_parts(self, effect: Transition) -> frozenset[Part]:
        """Return the parts of another effect of this step that are not Raft's."""
        parts = self._parts_of(effect)
        return frozenset(part for part in parts | self._rafts if parts.get(part) != self._rafts.get(part))

    def broken_claims(self, effect: Transition) -> frozenset[str]:
        """Return the names of the claims that another effect of this step breaks."""
        return frozenset(departures.broken_claims(self.step, self.usual, effect, is_free=self._is_free))

    def undone(self) -> list[Part]:
        """Return the parts that Raft changes or sends, and that the step leaves alone."""
        return in_order(part for part in self.own.parts if self._own.get(part) == self._before.get(part))

    def is_only_too_much(self) -> bool:
        """Return whether Raft leaves alone all the parts that differ."""
        return all(self._rafts.get(part) == self._before.get(part) for part in self.own.parts)

    def gaps(self) -> set[int]:
        """Return by how much the numbers in the step's outcome miss those in Raft's."""
        pairs = [(self._own.get(part), self._rafts.get(part)) for part in self.own.parts]
        return {usual - own for pair in pairs for own, usual in _numbers_in(*pair) if own != usual}

    def _parts_of(self, effect: Transition) -> dict[Part, object]:
        state = effect.world.servers[self.server]
        parts = {Part(name): part_of(state, name, with_own=False) for name in FIELDS if name != "machine"}
        parts |= {Part("machine"): state.machine, Part(TIMER): bool(effect.timer_reset), Part(ANSWERS): effect.answers}
        parts |= dict(_parts_of_messages([*effect.sent, *state.waiting]))
        if self.is_page:
            return {part: value for part, value in parts.items() if (part.field or part.name) not in _NOT_ON_A_PAGE}
        return parts

    def follows_from_the_role(self, part: Part) -> bool:
        """Return whether a part differs only because the server has another role than in Raft."""
        return part.name in OF_A_ROLE and Part("role") in self.own.parts


def _parts_of_messages(messages: Sequence[Message]) -> Iterator[tuple[Part, object]]:
    counts: Counter[tuple[str, str]] = Counter()
    for message in map(departures.without_added_fields, messages):
        if not is_own(message):
            route = type(message).__name__, message.dst
            for field in fields(message):
                yield Part(SENT, *route, counts[route], field.name), getattr(message, field.name)
            counts[route] += 1


def _numbers_in(own: object, usual: object) -> Iterator[tuple[int, int]]:
    """Yield the numbers at the same places in two values."""
    if type(own) is int and type(usual) is int:
        yield own, usual
    elif type(own) is type(usual) and isinstance(own, tuple | dict) and isinstance(usual, tuple | dict):
        both = (each.values() if isinstance(each, dict) else each for each in (own, usual))
        for pair in zip(*both, strict=False):
            yield from _numbers_in(*pair)
    elif type(own) is type(usual):
        for name in ("snapshot", "last_included_index", "last_included_term", "last_index", "index", "term"):
            one, other = getattr(own, name, None), getattr(usual, name, None)
            if one is not None and not callable(one):
                yield from _numbers_in(one, other)


def in_order(parts: Iterable[Part]) -> list[Part]:
    """Return some parts with the likely causes first."""
    order = (*FIELDS, TIMER, ANSWERS, SENT)
    return sorted(parts, key=lambda part: (order.index(part.name), part))


def comparison_of(step: "Step") -> Comparison | None:
    """Return a step beside Raft's, or None if the two are the same or cannot be compared."""
    usual = usual_effect(step)
    comparison = Comparison(step, usual) if usual else None
    return comparison if comparison and comparison.own.parts else None


def differing_steps(run: Sequence["Step"]) -> list["Step"]:
    """Return the steps that break a claim. Harmless habits come last."""
    return [step for step, _ in departures.differing_steps(run)]
