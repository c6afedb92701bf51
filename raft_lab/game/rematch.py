"""The same moves against the whole of Raft, and the step at which the missing rule first makes a difference."""

from dataclasses import replace
from typing import NamedTuple

from raft_lab.game.moves import MoveRefused
from raft_lab.game.notation import Choice
from raft_lab.game.play import Made, Play
from raft_lab.raft import State
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.tape import Step


class Repeated(NamedTuple):
    """One of the player's moves in a rematch.

    Attributes:
        choice: the move as the player made it.
        made: what it does with all rules on, or None if it is not possible then.
        refusal: why it is not possible, or ''.
    """

    choice: Choice
    made: Made | None
    refusal: str = ""


class TurningPoint(NamedTuple):
    """Where the two runs part.

    Attributes:
        move: the place of the move in `Rematch.moves`, from 0.
        step: the step with the rule.
        step_without: the step without it.
    """

    move: int
    step: Step
    step_without: Step


class Rematch:
    """The moves of an attempt, made again with all rules on. Moves that are no longer possible are left out.

    Args:
        attempt: the attempt, which is usually won. It does not change.

    Attributes:
        play: the new run.
        moves: what became of each move.
        turning_point: the first step at which the rule makes a difference, or None if it never does.

    Example:
        >>> from raft_lab.game import LEVELS, Play, Rematch
        >>> rematch = Rematch(Play(LEVELS[3], LEVELS[3].solution))
        >>> rematch.moves[-1].refusal
        'S2 is not in charge, so it serves no customers.'
        >>> rematch.play.harms
        []
    """

    def __init__(self, attempt: Play) -> None:
        level = attempt.level
        self.play = Play(replace(level, board=level.board.with_all_rules, par=None, solution=""))
        self.moves = [self._repeat(made.choice) for made in attempt.made]
        self.turning_point = self._first_difference(attempt)

    def _repeat(self, choice: Choice) -> Repeated:
        try:
            return Repeated(choice, self.play.make(str(choice)))
        except MoveRefused as refusal:
            if choice.pause is None:
                return Repeated(choice, None, str(refusal))
        # With the rule, the messages may settle before the pause.
        return self._repeat(Choice(choice.move))._replace(choice=choice)

    def _first_difference(self, attempt: Play) -> TurningPoint | None:
        differing = _outcomes_differ if has_backup(attempt.level.board.server) else _first_differing_steps
        for number, (without, repeated) in enumerate(zip(attempt.made, self.moves, strict=True)):
            if repeated.made and (steps := differing(repeated.made, without)):
                return TurningPoint(number, *steps)
        return None


def _first_differing_steps(with_rule: Made, without: Made) -> tuple[Step, Step] | None:
    """Return the first steps of a move after which the servers, their messages or their answers differ."""

    def effect(step: Step) -> tuple[object, ...]:
        servers = [_essentials(state) for state in step.world.servers.values()]
        return servers, step.transition.sent, step.transition.answers

    pairs = zip(with_rule.steps, without.steps, strict=False)
    return next(((one, other) for one, other in pairs if effect(one) != effect(other)), None)


def _essentials(state: State) -> tuple[object, ...]:
    """Return a state without bookkeeping, such as the leader that a follower last heard from."""
    return type(state.role), state.current_term, state.voted_for, state.log, state.commit_index, state.machine


def _outcomes_differ(with_raft: Made, without: Made) -> tuple[Step, Step] | None:
    """Return the ends of a move if its leaders or tickets differ. Raft and a backup differ in every single step."""

    def outcome(made: Made) -> tuple[object, ...]:
        return [state.is_leader for state in made.position.states], made.position.customers.tickets()

    return (with_raft.end, without.end) if outcome(with_raft) != outcome(without) else None
