"""A `Tour` in the lab: what the browser gets, and what happens when the reader makes a move."""

from raft_lab.sim import ActionRefused, Cluster, Step
from raft_lab.view.lab import previews, telling
from raft_lab.view.lab.encoding.frames import Recording
from raft_lab.view.payload import Json
from raft_lab.view.tours import Detour, Move, Tour


def encoded(cluster: Cluster, tour: Tour, recording: Recording) -> Json:
    """Return a tour for the browser, with its preview. A move's "end" counts the preview's steps up to its last one.

    Raises:
        ActionRefused: if a move is impossible or takes no step, or if the cluster cannot be copied.
    """
    if not previews.can_rehearse(cluster):
        raise ActionRefused("a tour needs a cluster that is not live and has no clients")
    copy = Cluster.resume(cluster.world, cluster.schedule)
    moves: list[Json] = []
    for move in tour.moves:
        detours = [_encoded_detour(cluster, copy, detour, recording) for detour in move.detours]
        _play(copy, move)
        words = {"text": move.text, "label": move.label, "at": move.at, "watch": move.watch}
        moves.append({**words, "end": len(copy.now.path()) - 1, "detours": detours})
    steps = previews.continuation(cluster, copy)
    start = 0
    for encoded_move in moves:
        encoded_move["key_steps"] = telling.told_as_a_move(steps[start : encoded_move["end"]])
        start = encoded_move["end"]
    preview = previews.pack(steps, recording)
    return {"task": tour.task, "moves": moves, "ending": tour.ending, "route": preview, "at": cluster.now.id}


def _encoded_detour(cluster: Cluster, copy: Cluster, detour: Detour, recording: Recording) -> Json:
    """Return a detour whose preview begins at the copy's present step. The copy is there again afterwards."""
    fork = copy.now
    _play(copy, detour)
    steps = previews.continuation(cluster, copy)
    copy.goto(fork)
    own_steps = steps[len(fork.path()) - 1 :]
    route = previews.pack(own_steps, recording)
    return {
        "label": detour.label,
        "result": detour.result,
        "route": route,
        "key_steps": telling.told_as_a_move(own_steps),
    }


def _play(copy: Cluster, choice: Move | Detour) -> None:
    before = copy.now
    choice.run(copy)
    if copy.now is before:
        raise ActionRefused(f"the move {choice.label!r} does nothing")


def outcome_at(tour: Tour, step: Step) -> str:
    """Return the sentence that says that the tour's task is done after this step, or "" if it is not.

    Raises:
        TypeError: if the tour's function returns something else.
    """
    if tour.outcome is None:
        return ""
    sentence: object = tour.outcome(step.world)
    if not isinstance(sentence, str):
        raise TypeError(f'the outcome of a tour returns a sentence or "", not {sentence!r:.60}')
    return sentence


def take_detour(cluster: Cluster, tour: Tour, number: int, detour: int) -> None:
    """Take a detour in place of the move with this number. Both are counted from 0."""
    if not (0 <= number < len(tour.moves) and 0 <= detour < len(tour.moves[number].detours)):
        raise ActionRefused(f"this tour has no detour {detour} at move {number}")
    tour.moves[number].detours[detour].run(cluster)


def make_move(cluster: Cluster, tour: Tour, number: int) -> None:
    """Make the move with this number, counted from 0. The cluster is at the step at which the move before it ended."""
    if not 0 <= number < len(tour.moves):
        raise ActionRefused(f"this tour has no move {number}")
    tour.moves[number].run(cluster)


def notice_end(tour: Tour, request: Json, before: Step, after: Step) -> None:
    """Call the tour's `on_end` if a request was for its last move, or has led to its outcome in another way."""
    is_last_move = request["do"] == "move" and "detour" not in request and request["number"] == len(tour.moves) - 1
    is_newly_done = bool(outcome_at(tour, after)) and not outcome_at(tour, before)
    if tour.on_end is not None and (is_last_move or is_newly_done):
        tour.on_end()
