"""The game's answers to a visitor's first requests, recorded so that these need not wait for Python.

The recording is a graph. Its nodes are the positions of a game, and each edge is a request with the very answer that
a `GameSession` gives. It has the beginning of each level. In level 0, it also has every shortest win with its rematch,
and each single step aside. `static/game_model.js` follows the graph, and lets Python take over where it ends.
"""

import functools
import json
from collections import deque

from raft_lab.game import LEVELS, Play
from raft_lab.view.game.session import GameSession
from raft_lab.view.payload import Json

_FIRST_LEVEL = LEVELS[0]


@functools.cache
def recorded_answers() -> Json:
    """Return the recording as the type `GameRecording` in `static/game/types.d.ts` describes it."""
    on_the_way = _beginnings_of_shortest_wins()
    start = GameSession().state()
    positions: dict[str, Json] = {}
    paths: deque[tuple[list[Json], Json]] = deque([([], start)])  # the requests that lead to a state, and that state
    shared = _SharedParts()
    while paths:
        path, state = paths.popleft()
        name = _name_of(state)
        if name in positions:
            continue
        positions[name] = {}
        for request in _likely_requests(state, on_the_way):
            answer = _last_answer([*path, request])
            positions[name][_key_of(request)] = _step_to(answer, shared)
            paths.append(([*path, request], answer))
    return {"start": _step_to(start, shared), "positions": positions, "parts": shared.parts}


def _beginnings_of_shortest_wins() -> set[str]:
    """Return each line of the first level from which the player can still win at par."""
    lines: set[str] = set()
    play = Play(_FIRST_LEVEL)

    def can_win() -> bool:
        is_on_the_way = play.won
        for move in play.possible if len(play.made) != _FIRST_LEVEL.par and not play.obstacle else ():
            play.make(move)
            is_on_the_way |= can_win()
            play.undo()
        if is_on_the_way:
            lines.add(play.line)
        return is_on_the_way

    can_win()
    return lines


def _likely_requests(state: Json, on_the_way: set[str]) -> list[Json]:
    if state["level"]["number"] != _FIRST_LEVEL.number:
        return []
    requests: list[Json] = [{"do": "start again"}]
    if state["may_open_map"]:
        requests += [{"do": "open", "level": level.number} for level in LEVELS]
    if state["phase"] == "turning point":
        return [*requests, {"do": "finish rematch"}]
    if state["phase"] != "playing":
        return [*requests, {"do": "rematch"}]
    if _line_of(state) in on_the_way:
        requests += [{"do": "move", "move": move["text"]} for move in state["moves"]]
    return [*requests, {"do": "undo"}]


def _step_to(state: Json, shared: "_SharedParts") -> Json:
    return {"next": _name_of(state), "answer": shared.refer_to(state)}


def _last_answer(requests: list[Json]) -> Json:
    session = GameSession()
    answers = [session.answer(request) for request in requests]
    return {**answers[-1], "serial": 0}  # it depends on the path


def _line_of(state: Json) -> str:
    return ", ".join(move["text"] for move in state["line"])


def _name_of(state: Json) -> str:
    """Name a position by all that decides the answers in it."""
    if state["may_open_map"]:
        return "start"
    return f"level {state['level']['number']}, {state['phase']}: {_line_of(state)}"


def _key_of(request: Json) -> str:
    return " ".join(str(value) for value in request.values())


class _SharedParts:
    """The values of all answers' fields, each only once. Most answers differ from another in only a few fields."""

    def __init__(self) -> None:
        self.parts: list[object] = []
        self._places: dict[str, int] = {}

    def refer_to(self, answer: Json) -> dict[str, int]:
        """Return an answer in which each field has the place of its value in `parts`."""
        return {field: self._place_of(value) for field, value in answer.items()}

    def _place_of(self, value: object) -> int:
        text = json.dumps(value)
        if text not in self._places:
            self._places[text] = len(self.parts)
            self.parts.append(value)
        return self._places[text]
