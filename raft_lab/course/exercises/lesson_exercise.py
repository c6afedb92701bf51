"""The course's own exercises on handlers, which give most right answers their ✓ without searching.

If an answer does exactly what Raft does in every situation, searches only repeat Raft's own runs. That needs
situations that reach every part of the rule. We test ours with mutants and with nearly right answers. An
instructor's `Exercise` has no such tests, so it always searches.
"""

import functools
from dataclasses import dataclass

from raft_lab.base.errors import HandlerError
from raft_lab.check.compare.differences import Difference, compare_in, stepped
from raft_lab.check.compare.purity import refuse_impure
from raft_lab.check.compare.situations.drawn import possible_in, sample_runs
from raft_lab.check.compare.situations.runs import PlannedRun
from raft_lab.check.compare.situations.situation import Situation, kind_of, size
from raft_lab.check.compare.situations.small import handmade_situations
from raft_lab.check.compare.situations.topics import Topic, topics_of
from raft_lab.course.exercises.check_modes import is_brief
from raft_lab.course.exercises.exercise import Exercise, Mistake
from raft_lab.course.exercises.own_methods import replaces_only
from raft_lab.course.exercises.verdict import SITUATIONS, Verdict
from raft_lab.raft import Server
from raft_lab.raft.state import Candidate, Follower

_SAMPLE = 25  # about how many situations from runs are used to check that an answer is pure
_AS_EASY = 3  # the smallest few drawn situations are as easy to read as any, and a draft often fails one
_SMALLEST, _STRIDE = 60, 10  # a brief check tries the 60 smallest situations, and then every 10th


@dataclass(eq=False)
class LessonExercise(Exercise):
    """An exercise in which students write the methods that are missing from `base`. See `Exercise` for its fields.

    Attributes:
        cases: further situations, which this task needs and the drawn ones can lack.

    Example:
        >>> from raft_lab.course import TALLY
        >>> class Counts(TALLY.base):
        ...     pass
        >>> TALLY.check(Counts)
        ✗ Counts has no on_request_vote_reply yet. Please write one.
    """

    cases: tuple[Situation, ...] = ()

    def _judge(self, answer: type[Server], seed: int) -> Verdict:
        """Compare the answer with Raft. Search only if it makes other choices, or does more than it was asked to."""
        if not self._keeps_to_the_task(answer):
            return super()._judge(answer, seed)
        try:
            refuse_impure(answer, self._sample_for_purity(answer))
        except HandlerError:  # `set(self.id)` depends on the server's name, but to say so would hide the mistake
            if found := self._vote_of_a_stranger(answer):
                return self._failed(Mistake(SITUATIONS, found.tried, found))
            raise
        handmade = filter(self._is_fair, (*_handmade(self.kinds, self.taught), *self.cases))
        situations = sorted([*(drawn.situation for drawn in self._drawn(answer, seed)), *handmade], key=size)
        if is_brief():
            situations[_SMALLEST:] = situations[_SMALLEST::_STRIDE]
        difference, is_exact = compare_in(situations, answer)
        if difference is not None and not difference.is_habit:
            return self._explained(answer, seed, difference)
        if is_exact or is_brief():
            return self._passed(situations, habit=difference)
        if (failure := self._failure_in_short_runs(answer)) is not None:
            return failure
        return self._passed(situations, "many short runs", difference)

    def _vote_of_a_stranger(self, answer: type[Server]) -> Difference | None:
        """Return the first difference, if a candidate there counts something that is not the name of a server."""
        found = compare_in(filter(self._is_fair, self._usual_sample()), answer).difference
        if not (found and found.step and found.about == "role"):
            return None
        state = stepped(answer, found.step).state
        votes = state.role.votes if isinstance(state.role, Candidate) else frozenset()
        return found if votes.difference(state.configuration.members) else None

    def _easiest_to_read(self, answer: type[Server], found: Difference) -> Difference:
        """Return a difference in the small situations, unless it is larger. Finding these takes a second."""
        small = None if 0 < found.tried <= _AS_EASY else self.compared(answer)
        if small is None or small.is_habit or (small.step and found.step and size(small.step) > size(found.step)):
            return found
        return small

    def _keeps_to_the_task(self, answer: type[Server]) -> bool:
        """Return whether an answer changes only the missing methods, and handles only what has been taught."""
        return replaces_only(self.missing, answer, self.base) and self._topics_for(answer) == self.taught

    def _sample_for_purity(self, answer: type[Server]) -> list[Situation] | None:
        """Return the situations that are enough for `refuse_impure`, or None if it must try every kind of event."""
        return self._usual_sample() if replaces_only(self.missing, answer, self.base) else None

    def _usual_sample(self) -> list[Situation]:
        """Return the sample for an answer that changes only the missing methods."""
        kinds = tuple(kind for kind in self.kinds if kind != "Crash")
        return _sample_from(sample_runs(), kinds, self.taught)


class BasicExercise(LessonExercise):
    """An exercise on a handler in which our own server also provides for a cluster of one, or for leader stickiness.

    Figure 2 has neither, so the check leaves them out. In a lab, the engine's layers provide for them.
    """

    def _is_fair(self, situation: Situation) -> bool:
        role = situation.state.role
        is_sticky = isinstance(role, Follower) and role.in_touch
        return len(situation.state.configuration.voters) > 1 and not is_sticky


@functools.lru_cache(maxsize=32)
def _sample_from(runs: tuple[PlannedRun, ...], kinds: tuple[str, ...], taught: frozenset[Topic]) -> list[Situation]:
    """Choose situations only once. If a handler damages one of them, there are new `runs`, and so a new sample."""
    from_runs = [drawn.situation for run in runs for drawn in possible_in(run, kinds)]
    fitting = [situation for situation in from_runs if topics_of(situation) <= taught]
    return [*_handmade(kinds, taught), *fitting[:: max(1, len(fitting) // _SAMPLE)]]


def _handmade(kinds: tuple[str, ...], taught: frozenset[Topic]) -> list[Situation]:
    return [one for one in handmade_situations() if kind_of(one) in kinds and topics_of(one) <= taught]
