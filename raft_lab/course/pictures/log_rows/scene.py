"""What `course/pictures/static/log_rows/` draws: a shot for each position of the handle, without and with the rule."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass

from raft_lab import Cluster
from raft_lab.course.pictures.handle import Side, Tone
from raft_lab.sim import World
from raft_lab.view.lab.encoding.slips import encode_entry
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

SEAT = 14


@dataclass(frozen=True)
class Shot:
    """One state of the picture.

    Attributes:
        headline: what happened.
        reason: why.
        parts: what to draw, by the names in the script's `types.d.ts`.
        world: the moment whose logs are drawn.
        run: the whole run, which may go on after that moment.
        tone: the sign that this shot leaves on the rail.
    """

    headline: str
    reason: str
    parts: Json
    world: World
    run: Cluster
    tone: Tone = "calm"


@dataclass(frozen=True)
class Page:
    """One step of the story before the handle appears, with its instruction and the label of its button."""

    task: str
    shot: Shot
    then: str


@dataclass(frozen=True)
class Stretch:
    """A part of the rail on which an entry of this term reaches one server after another."""

    words: str
    term: int
    servers: Sequence[str]


@dataclass(frozen=True)
class Rail:
    """The words around the handle.

    Attributes:
        label: what the handle moves.
        positions: what each position means.
        start: the handle's first position.
        stretches: if there are any, they are drawn between the positions, in place of the positions' words.
    """

    label: str
    positions: list[str]
    start: int = 0
    stretches: Sequence[Stretch] = ()


def rows_picture(
    title: str, rail: Rail, *sides: Side[Shot], goal: Tone = "harm", story: Sequence[Page] = ()
) -> Picture:
    """Return the widget of a scene. Its attribute `shots` has the shots of each side, with their runs."""
    data = asdict(rail) | {
        "title": title,
        "goal": goal,
        "invitation": "Try Raft’s rule",
        "story": [{"task": page.task, "then": page.then, "run": _encode(page.shot, "")} for page in story],
        "sides": [side.encode(_encode, rail.positions) for side in sides],
    }
    lines = [title, *(page.shot.headline for page in story)]
    for side in sides:
        for position, shot in zip(rail.positions, side.runs, strict=True):
            lines.append(f"{side.label}: {rail.label} {position}. {shot.headline}")
    return Picture(
        "course/pictures/static/log_rows/log_rows.js", data, "\n".join(lines), shots=[side.runs for side in sides]
    )


def _encode(shot: Shot, position: str) -> Json:
    ending = {"tone": shot.tone, "headline": shot.headline, "reason": shot.reason}
    return {"handle": position, "ending": ending} | shot.parts


def rows_of(world: World, roles: Mapping[str, str]) -> list[Json]:
    """Describe each server with its log. An entry is drawn as committed if that server knows it to be."""
    return [
        {
            "name": name,
            "role": roles.get(name, ""),
            "entries": [encode_entry(entry, world.behaviour) for _, entry in state.log],
            "commit_index": state.commit_index,
        }
        for name, state in world.servers.items()
    ]


def ticket_holders(world: World) -> list[str]:
    """Return the customers who have a ticket for seat 14."""
    return sorted(ticket.customer for ticket in world.customers.tickets() if ticket.seat == str(SEAT))
