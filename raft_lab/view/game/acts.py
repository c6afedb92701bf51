"""What the game shows after each request: a film of one or more scenes, and the words below it."""

from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from raft_lab.game.play import Made, Play
from raft_lab.game.rematch import Rematch
from raft_lab.game.story import tell
from raft_lab.sim import Step
from raft_lab.view.game import scenes
from raft_lab.view.payload import Json

MOST_MOVES_IN_FILM = 12  # a rematch skips the moves before these


class Act(NamedTuple):
    """One answer to the player.

    Attributes:
        phase: "playing", "won", "turning point", "rematch over" or "ending".
        film: the scenes to play. The last one stays.
        headline: what has happened, in one sentence.
        text: more about it.
    """

    phase: str
    film: list[Json]
    headline: str
    text: str


def after_move(play: Play, *, is_new: bool = False) -> Act:
    """Return the present position. If the last move `is_new`, the film shows all of its hops."""
    level = play.level
    film = scenes.film(level, play.made[-1].hops) if is_new else []
    film = film or [scenes.still(level, play.step)]
    if not play.made:
        return Act("playing", film, "Your move.", level.words.start)
    first, *others = tell(play, play.made[-1])
    if not play.won:
        return Act("playing", film, first, " ".join(others))
    if disaster := film[-1]["frame"].get("disaster"):
        return Act("won", film, disaster["headline"], level.words.moral or disaster["reason"])
    return Act("won", film, "You have reached the goal.", level.words.moral or " ".join([first, *others]))


def ending(play: Play) -> Act:
    """Return the end of the level that cannot be won, with an account of what the shop has survived."""
    kinds = Counter(made.choice.move.kind for made in play.made)
    attacks = [
        _counted(kinds["tear"], "tear"),
        _counted(kinds["cut"], "cut cable"),
        _counted(kinds["timer"], "timer"),
        _counted(kinds["restart"], "restart"),
        _counted(kinds["late"], "late message"),
    ]
    account = ", ".join(filter(None, attacks))
    survived = f"The shop has survived {account}. " if account else ""
    text = f"{survived}No customer was cheated. {play.level.words.moral}"
    return Act("ending", [scenes.still(play.level, play.step)], "Raft wins.", text)


def _counted(count: int, noun: str) -> str:
    if count == 0:
        return ""
    return f"1 {noun}" if count == 1 else f"{count} {noun}s"


def until_turning_point(rematch: Rematch) -> Act:
    """Return the rematch from its beginning to the step at which the rule makes a difference."""
    play, point = rematch.play, rematch.turning_point
    if point is None:
        return until_end(rematch)
    made = rematch.moves[point.move].made
    assert made is not None
    film = _film_of_moves(rematch, range(point.move), opens_with_still=True)
    before, _ = _divided(made, point.step)
    film += _labelled(scenes.film(play.level, before), point.move, f"{made.choice}")
    assert point.step.action is not None
    film[-1]["focus"] = {"server": point.step.action.actor}
    return Act("turning point", film, play.level.words.remedy, " ".join(tell(play, made)))


def until_end(rematch: Rematch) -> Act:
    """Return the rematch from its turning point to its end."""
    play, point = rematch.play, rematch.turning_point
    if point is None:
        film = _film_of_moves(rematch, range(len(rematch.moves)), opens_with_still=True)
    else:
        made = rematch.moves[point.move].made
        assert made is not None
        _, after = _divided(made, point.step)
        film = [scenes.still(play.level, point.step), *scenes.film(play.level, after)]
        film = _labelled(film, point.move, f"{made.choice}")
        film += _film_of_moves(rematch, range(point.move + 1, len(rematch.moves)), opens_with_still=False)
    last = rematch.moves[-1]
    if last.made is None:
        text = f"Your last move, “{last.choice}”, is not possible now. {last.refusal}"
    else:
        text = " ".join(tell(play, last.made))
    headline = play.harms[0].reason if play.harms else "The same moves, and no customer is cheated."
    return Act("rematch over", film, headline, text)


def _film_of_moves(rematch: Rematch, numbers: range, *, opens_with_still: bool) -> list[Json]:
    """Return the scenes of some moves of a rematch. A move that is not possible gets a scene that says why."""
    level = rematch.play.level
    numbers = numbers[-MOST_MOVES_IN_FILM:]
    earlier = [repeated.made for repeated in rematch.moves[: numbers.start] if repeated.made]
    so_far = [*rematch.play.prepared, *earlier]
    step = so_far[-1].end if so_far else rematch.play.cluster.tape.start
    film = [scenes.still(level, step)] if opens_with_still else []
    for number in numbers:
        choice, made, refusal = rematch.moves[number]
        step = made.end if made else step
        of_move = scenes.film(level, made.hops) if made else []
        words = f"{choice}" if made else f"{choice}. Not possible: {refusal}"
        film += _labelled(of_move or [scenes.still(level, step)], number, words)
    return film


def _labelled(film: list[Json], number: int, words: str) -> list[Json]:
    return [{**scene, "move": number, "words": f"Move {number + 1}: {words}"} for scene in film]


def _divided(made: Made, last: Step) -> tuple[list[Sequence[Step]], list[Sequence[Step]]]:
    """Return the hops of a move up to a step, and those after it. The step's own hop has a part in each."""
    before: list[Sequence[Step]] = [[step for step in hop if step.id <= last.id] for hop in made.hops]
    after: list[Sequence[Step]] = [[step for step in hop if step.id > last.id] for hop in made.hops]
    return before, after
