"""The same moves against the whole of Raft, and the step at which the missing rule makes the two runs part."""

from dataclasses import replace
from typing import NamedTuple

from raft_lab.game.level import Level
from raft_lab.game.moves import MoveRefused
from raft_lab.game.notation import Choice
from raft_lab.game.play import Made, Play, check_play
from raft_lab.raft import State
from raft_lab.raft.state import Leader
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
        turning_point: the step from which the two runs differ for good, or None if they end alike. If they differ
            during a detour, and are alike again after it, that detour does not count.

    Raises:
        MoveRefused: the level has no rematch, because one of its prepared moves needs the flaw.
        TypeError: `attempt` is not a `Play`.

    Example:
        >>> from raft_lab.game import LEVELS, Play, Rematch
        >>> rematch = Rematch(Play(LEVELS[3], LEVELS[3].solution))
        >>> rematch.moves[-1].refusal
        'S2 is not in charge, so it serves no customers.'
        >>> rematch.play.harms
        []
    """

    def __init__(self, attempt: Play) -> None:
        check_play(attempt)
        self.play = _start_with_all_rules(attempt.level)
        self.moves = [self._repeat(made.choice) for made in attempt.made]
        self.turning_point = self._lasting_difference(attempt)

    def _repeat(self, choice: Choice) -> Repeated:
        try:
            return Repeated(choice, self.play.make(str(choice)))
        except MoveRefused as refusal:
            if choice.pause is None:
                return Repeated(choice, None, str(refusal))
        # With the rule, the messages may settle before the pause.
        return self._repeat(Choice(choice.move))._replace(choice=choice)

    def _lasting_difference(self, attempt: Play) -> TurningPoint | None:
        # Raft and a backup differ in every single step, so only the outcomes of their moves can be compared.
        is_raft = not has_backup(attempt.level.board.server)
        summary = _position if is_raft else _leaders_and_tickets
        found = None
        for number, (without, repeated) in enumerate(zip(attempt.made, self.moves, strict=True)):
            with_rule = repeated.made
            if with_rule is None:
                continue
            if summary(with_rule) == summary(without):
                found = None
            elif found is None:
                steps = _first_differing_steps(with_rule, without) if is_raft else (with_rule.end, without.end)
                found = TurningPoint(number, *steps)
        return found


def _start_with_all_rules(level: Level) -> Play:
    """Return a new attempt at a level whose flaw is mended."""
    mended = replace(level, board=level.board.with_all_rules, par=None, solution="")
    try:
        return Play(mended)
    except MoveRefused as refusal:
        raise MoveRefused(
            "This level has no rematch, because its prepared moves need the flaw, and a rematch has all rules on. "
            f"{refusal} To get a rematch, end `prepared` before that move."
        ) from None


def _first_differing_steps(with_rule: Made, without: Made) -> tuple[Step, Step]:
    """Return the first steps of a move after which the servers, their messages or their answers differ."""

    def effect(step: Step) -> tuple[object, ...]:
        servers = [_essentials(state) for state in step.world.servers.values()]
        return servers, step.transition.sent, step.transition.answers

    pairs = zip(with_rule.steps, without.steps, strict=False)
    return next(((one, other) for one, other in pairs if effect(one) != effect(other)), (with_rule.end, without.end))


def _position(made: Made) -> tuple[object, ...]:
    """Return the servers, the customers and the messages in flight after a move."""
    at = made.position
    return [_essentials(state) for state in at.states], at.customers, [message.value for message in at.flying]


def _leaders_and_tickets(made: Made) -> tuple[object, ...]:
    return [state.is_leader for state in made.position.states], made.position.customers.tickets()


def _essentials(state: State) -> tuple[object, ...]:
    """Return a state without bookkeeping, such as the leader that a follower last heard from."""
    reads = state.role.reads if isinstance(state.role, Leader) else ()
    return type(state.role), state.current_term, state.voted_for, state.log, state.commit_index, state.machine, reads
