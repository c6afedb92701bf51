"""What the browser needs to know about a level and its moves, to show the right controls."""

from raft_lab.game.level import Level
from raft_lab.game.levels import LEVELS
from raft_lab.game.moves import Move, MoveRefused, names_in
from raft_lab.game.notation import Choice, line_of
from raft_lab.game.play import Play
from raft_lab.game.story import hop_names
from raft_lab.sim.switches.names import title_of
from raft_lab.view.payload import Json

IN_ORDER_OF_PLAY = sorted(LEVELS, key=lambda level: not level.is_for_visitors)
"""The levels for everyone, and then those for students."""


def is_ours(level: Level) -> bool:
    """Return whether a level is one of `LEVELS`. Only these have a map, hints, a rematch and best results."""
    return level in LEVELS


def words_for(move: Move | Choice) -> str:
    """Return a move as its button names it. `Play` reads these words, too."""
    return str(move).replace("tear", "cut off")


def encode_map() -> list[Json]:
    """Return all levels as the map shows them."""
    return [
        {
            "number": level.number,
            "title": level.words.title,
            "par": level.par,
            "is_for_visitors": level.is_for_visitors,
            "remedy": level.words.remedy,
        }
        for level in IN_ORDER_OF_PLAY
    ]


def encode_level(level: Level) -> Json:
    """Return all about a level that no move changes. Its solution and its hints stay in Python."""
    words, rule, board = level.words, level.missing_rule, level.board
    return {
        "number": level.number if is_ours(level) else None,
        "title": words.title,
        "flaw": words.flaw,
        "remedy": words.remedy,
        "goal": level.goal.text,
        "rule": rule and {"name": title_of(rule.name), "section": rule.section},
        "par": level.par,
        "is_for_visitors": level.is_for_visitors,
        "servers": list(board.servers),
        "customers": [order.customer for order in board.customers],
        "tools": list(board.tools),
        "pauses": board.pauses,
    }


def encode_moves(play: Play) -> list[Json]:
    """Return every move of the board, with the reason why it is not possible now, or ""."""
    return [
        {"text": str(move), "kind": move.kind, "names": names_in(move), "refusal": move.refusal(play.position) or ""}
        for move in play.referee.moves
    ]


def encode_pauses(play: Play) -> Json:
    """Return how many pauses are left, where the last move can pause, and after how many hops it does."""
    pauses: Json = {"left": play.position.pauses_left, "stops": [], "chosen": None}
    if not play.made or not play.level.board.pauses:
        return pauses
    move, chosen = play.made[-1].choice
    before = play.made[-2].position if len(play.made) > 1 else play.referee.start(play.level.prepared)
    earlier = [made.choice for made in play.made[:-1]]
    without_pause = play if chosen is None else Play(play.level, line_of([*earlier, Choice(move)]))
    for hops, name in enumerate(hop_names(without_pause.made[-1])):
        try:
            play.referee.after(before, Choice(move, hops))
        except MoveRefused:
            continue
        pauses["stops"].append({"hops": hops, "name": name})
    return {**pauses, "chosen": chosen}
