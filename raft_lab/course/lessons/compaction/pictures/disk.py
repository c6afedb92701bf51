"""The picture of one server's memory and disk. Its script is in `static/disk/`."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from raft_lab.raft import Command, Server, State
from raft_lab.sim import World
from raft_lab.sim.shop.orders import owners
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.encoding.slips import encode_entry, order_in
from raft_lab.view.payload import Json
from raft_lab.view.questions import Question
from raft_lab.view.widget import Picture


@dataclass(frozen=True)
class Moment:
    """A step of a real run, with the words that go with it.

    Attributes:
        world: the cluster at that step.
        headline: what has happened.
        reason: why, or what follows from it.
        instruction: what the reader should do next. A story with a question needs none.
        button: the label of the button that does it.
        flow: whether the server has copied its memory into the snapshot, or loaded it from there.
        note: words for the place after the log's last entry.
        stamp: the name of a disaster.
    """

    world: World
    headline: str
    reason: str
    instruction: str = ""
    button: str = ""
    flow: Literal["", "copy", "load"] = ""
    note: str = ""
    stamp: str = ""


@dataclass(frozen=True)
class DiskStory:
    """What happens to one server's memory and disk.

    Attributes:
        title: the story's name.
        server: the server that is drawn.
        behaviour: its class. Unless that is a shop, all commands must have the form "set x 1".
        columns: for each seat or variable, the index of the entry above which it is drawn.
        runs: one run or, if the reader can drag the cut, one for each place of it, from 0 on. They are equally long,
            and have their snapshot from the second moment on.
        too_far: what to tell a reader who drags the cut beyond its last place.
    """

    title: str
    server: str
    behaviour: type[Server]
    columns: Mapping[str, int]
    runs: Sequence[Sequence[Moment]]
    too_far: str = ""


def disk_picture(story: DiskStory, question: Question | None = None, *, shows_vote: bool = True) -> Picture:
    """Return the picture of a story.

    Args:
        story: the story.
        question: a question that the story's last moment answers.
        shows_vote: whether the disk shows the term and the vote. They are the answer to a graded task.
    """
    data: Json = {
        "title": story.title,
        "server": story.server,
        "has_seats": ServerTraits(story.behaviour).sells_tickets,
        "shows_vote": shows_vote,
        "columns": dict(story.columns),
        "last_index": story.runs[-1][-1].world.servers[story.server].log.last_index,
        "runs": [[_encode_moment(story, moment) for moment in run] for run in story.runs],
        "too_far": story.too_far,
    }
    first = story.runs[-1][0]
    lines = [story.title, first.headline, first.reason]
    if question:
        data["question"] = {"text": question.text, "answers": question.encode_options(can_run=False)}
        lines.append(question.text)
    return Picture("course/lessons/compaction/static/disk/disk.js", data, "\n".join(lines))


def _encode_moment(story: DiskStory, moment: Moment) -> Json:
    state = moment.world.servers[story.server]
    log, snapshot = state.log, state.log.snapshot
    memory = {"last_applied": state.last_applied, "table": _table(story, state.machine.data)}
    return {
        **{name: words for name, words in vars(moment).items() if name != "world"},
        "memory": None if story.server in moment.world.crashed else memory,
        "term": state.current_term,
        "voted_for": state.voted_for,
        "snapshot": {
            "index": snapshot.last_included_index,
            "term": snapshot.last_included_term,
            "table": _table(story, snapshot.machine.data),
        },
        "slips": [_encode_slip(story, state, index) for index in range(log.first_index, log.last_index + 1)],
    }


def _table(story: DiskStory, data: Mapping[str, str]) -> dict[str, str]:
    """Return the owner of each seat, or the value of each variable."""
    return owners(data) if ServerTraits(story.behaviour).sells_tickets else dict(data)


def _encode_slip(story: DiskStory, state: State, index: int) -> Json:
    """Return an entry. "fills" names the seat or the variable in which its result can still be seen."""
    entry = state.log.entry(index)
    slip = {**encode_entry(entry, story.behaviour), "index": index}
    if index > state.last_applied or not isinstance(entry.value, Command):
        return slip
    table = _table(story, state.machine.data)
    order = order_in(entry.value, story.behaviour)
    if order is None:
        _, variable, value = str(entry.value.op).split()
        return {**slip, "fills": variable} if table[variable] == value else slip
    has_the_seat = table.get(str(order.seat)) == order.customer
    if order.kind == "show":
        return {**slip, "outcome": "valid" if has_the_seat else "refused"}
    if has_the_seat:
        return {**slip, "outcome": "sold", "fills": str(order.seat)}
    return {**slip, "outcome": "too late"}
