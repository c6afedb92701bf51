"""What the game shows after each request: a film of one or more scenes, and the words below it."""

from typing import NamedTuple

from raft_lab.base.words import counted
from raft_lab.game.level import Level
from raft_lab.game.play import Play
from raft_lab.game.rematch import Rematch
from raft_lab.game.story import tell
from raft_lab.sim.shop.orders import FREE
from raft_lab.view.game import scenes
from raft_lab.view.game.controls import words_for
from raft_lab.view.payload import Json

MAX_MOVES_IN_FILM = 12  # a rematch or a replay skips the moves before these

_SAYINGS = {
    "session de-duplication": "I know this order. I will not charge for it again.",
    "read-index round": "Am I still the leader? I must ask the others first.",
    "election restriction": "No vote from me. Your records are behind mine.",
    "disk before answer": "What I have confirmed is on my disk.",
}
"""What a server says at the turning point of a level for visitors, by the rule that makes the difference."""


class Act(NamedTuple):
    """One answer to the player.

    Attributes:
        phase: "playing", "won", "turning point", "rematch over", "ending" or "watching". A safe change is "judged".
        film: the scenes to play. The last one stays.
        headline: what has happened, in one sentence.
        text: more about it.
        winning_move: after a win, what has happened in the last move.
    """

    phase: str
    film: list[Json]
    headline: str
    text: str
    winning_move: str = ""


def after_move(play: Play, *, is_new: bool = False) -> Act:
    """Return the present position. If the last move `is_new`, the film shows all of its hops."""
    level = play.level
    if not play.made:
        return Act("playing", [scenes.still(level, play.step)], "Your move.", level.words.start or _about_par(level))
    first, *others = tell(play, play.made[-1])
    film = scenes.film(level, play.made[-1]) if is_new else [scenes.still(level, play.step)]
    film = [{**scene, "words": first} for scene in film]
    if not play.won:
        for scene in film:
            scene["frame"].pop("disaster", None)  # a harm that is not the goal would look like a win
        return Act("playing", film, first, " ".join(others))
    for visit in play.position.customers.all_visits():
        if visit.after_sale and visit.answer == FREE:
            film[-1]["saying"] = {"server": visit.server, "text": f"I told {visit.order.customer}: “It is free!”"}
    story = " ".join([first, *others])
    if disaster := film[-1]["frame"].get("disaster"):
        return Act("won", film, disaster["headline"], level.words.moral or disaster["reason"], story)
    return Act("won", film, "You have reached the goal.", level.words.moral, story)


def _about_par(level: Level) -> str:
    if level.par is None:
        return "You can undo any move."
    return f"The shortest win takes {counted(level.par, 'move')}. You can undo any move."


def ending(play: Play) -> Act:
    """Return the end of the level that cannot be won."""
    survived = f"After your {counted(len(play.made), 'move')}, no customer has been cheated. " if play.made else ""
    return Act("ending", [scenes.still(play.level, play.step)], "Raft wins.", survived + play.level.words.moral)


def replay(win: Play) -> Act:
    """Return another player's win, from its beginning to its end."""
    numbers = range(len(win.made))[-MAX_MOVES_IN_FILM:]
    film = [{**scenes.still(win.level, win.made[numbers.start].start), "move": numbers.start - 1, "words": ""}]
    for number in numbers:
        made = win.made[number]
        words = f"Move {number + 1}: {tell(win, made)[0]}"
        film += [{**scene, "move": number, "words": words} for scene in scenes.film(win.level, made)]
    return Act("watching", film, f"Your friend won in {counted(len(win.made), 'move')}.", win.level.words.moral)


def demonstration(play: Play) -> Act:
    """Return the latest move of a win that the game shows by itself. The player only watches it."""
    return after_move(play, is_new=True)._replace(phase="watching")


def until_turning_point(rematch: Rematch, missing_rule: str) -> Act:
    """Return the rematch from its beginning to the end of the move in which the rule makes a difference."""
    play, point = rematch.play, rematch.turning_point
    if point is None:
        return until_end(rematch)
    film = _film_of_moves(rematch, range(point.move + 1))
    if point.step.action and point.step.action.actor:
        film[-1]["focus"] = {"server": point.step.action.actor}
        if saying := _SAYINGS.get(missing_rule):
            film[-1]["saying"] = {"server": point.step.action.actor, "text": saying}
    phase = "rematch over" if point.move == len(rematch.moves) - 1 else "turning point"
    return Act(phase, film, play.level.words.remedy, " ".join(_told(rematch, point.move)))


def until_end(rematch: Rematch) -> Act:
    """Return the rematch from its turning point to its end."""
    first = rematch.turning_point.move + 1 if rematch.turning_point else 0
    film = _film_of_moves(rematch, range(first, len(rematch.moves)))
    headline, *others = _told(rematch, len(rematch.moves) - 1)
    return Act("rematch over", film, headline, " ".join(others))


def _told(rematch: Rematch, number: int) -> list[str]:
    choice, made, refusal = rematch.moves[number]
    return tell(rematch.play, made) if made else [f"“{words_for(choice)}” is not possible now.", refusal]


def _film_of_moves(rematch: Rematch, numbers: range) -> list[Json]:
    """Return the scene before some moves of a rematch, and then theirs. An impossible move gets one, too."""
    level = rematch.play.level
    numbers = numbers[-MAX_MOVES_IN_FILM:]
    earlier = [repeated.made for repeated in rematch.moves[: numbers.start] if repeated.made]
    so_far = [*rematch.play.prepared, *earlier]
    step = so_far[-1].end if so_far else rematch.play.cluster.tape.start
    film = [{**scenes.still(level, step), "move": numbers.start - 1, "words": ""}]
    for number in numbers:
        made = rematch.moves[number].made
        step = made.end if made else step
        words = f"Move {number + 1}: {_told(rematch, number)[0]}"
        of_move = scenes.film(level, made) if made else [scenes.still(level, step)]
        film += [{**scene, "move": number, "words": words} for scene in of_move]
    return film
