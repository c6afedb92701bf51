"""A picture in which the reader decides which of two workers makes its next call, and tries to sell a seat twice."""

import json

from raft_lab.base.errors import RaftLabError
from raft_lab.course.lessons.etcd.pictures.rehearsals.office import CRASH, FREEZE, Office, OfficeMove, Rehearsal, Worker
from raft_lab.course.lessons.etcd.pictures.rehearsals.words import words_of
from raft_lab.course.lessons.etcd.pictures.rehearsals.workers import Sell
from raft_lab.kv.protocol.keys import shown
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

MAX_STATES = 5000
_FAULT_WORDS = {CRASH: "crashed", FREEZE: "frozen"}


def box_office_picture(sell: Sell, *, fault: str = "") -> Picture:
    """Ben and Cleo both want seat 14, and each has a worker that runs `sell`. You choose whose call comes next.

    The calls go to the store that the lab's etcd members use. Raft is left out: it only puts requests in an order, and
    here you do that. The picture knows every possible order, so it can tell whether any of them sells a seat twice.

    Args:
        sell: the workers' function. It gets a `KV`, the hall and the customer's name. The hall has the methods
            `is_free(seat)` and `print_ticket(seat, customer)`.
        fault: what you can do, once, to a worker whose key is in etcd: "crash", "freeze", or "" for nothing.

    Returns:
        The picture. Its `frames` are all states that can arise, and the last one is the beginning. Its `solution`
        has the numbers of the moves on a shortest way to a double sale, or is None if there is none.

    Raises:
        ValueError: if there is no such fault.
        RaftLabError: if `sell` does not end, uses a watch, or has too many possible runs.

    Example:
        >>> from raft_lab.course.lessons.etcd.pictures.rehearsals.box_office import box_office_picture
        >>> def sell(store, hall, customer):
        ...     if hall.is_free(14):
        ...         hall.print_ticket(14, customer)
        >>> len(box_office_picture(sell).solution)
        4
    """
    if fault not in ("", CRASH, FREEZE):
        raise ValueError(f'fault is "crash", "freeze" or "", not {fault!r}')
    explored = _Frames(Rehearsal(sell, fault))
    explored.add(Office())
    data = {"frames": explored.frames, "solution": _way_to_double_sale(explored.frames), "fault": fault}
    text = "Ben and Cleo both want seat 14. Can their two workers sell it twice?"
    return Picture("course/lessons/etcd/static/box_office/box_office.js", data, text)


class _Frames:
    """The frames of all states of a rehearsal. States that look alike from there on share one frame."""

    def __init__(self, rehearsal: Rehearsal) -> None:
        self.frames: list[Json] = []  # each comes after those to which its moves lead
        self._rehearsal = rehearsal
        self._by_office: dict[object, int] = {}
        self._by_content: dict[str, int] = {}

    def add(self, office: Office) -> int:
        """Add the frames of an office and of all that can follow it. Return the position of its own frame."""
        if office.identity in self._by_office:
            return self._by_office[office.identity]
        if len(self._by_office) > MAX_STATES:
            raise RaftLabError("These workers can run in too many orders to try them all. Let them make fewer calls.")
        moves = [self._encode_move(move, office) for move in self._rehearsal.moves(office)]
        frame = {**_encode_office(office, self._rehearsal), "moves": moves}
        position = self._by_content.setdefault(json.dumps(frame), len(self.frames))
        if position == len(self.frames):
            self.frames.append(frame)
        self._by_office[office.identity] = position
        return position

    def _encode_move(self, move: OfficeMove, before: Office) -> Json:
        words = words_of(move, before)._asdict()
        return {"kind": move.kind, "customer": move.customer, "to": self.add(move.after), **words}


def _way_to_double_sale(frames: list[Json]) -> list[int] | None:
    """Return the numbers of the moves on a shortest way from the last frame to a double sale, or None."""
    ways: dict[int, list[int]] = {}  # by the position of a frame
    for position, frame in enumerate(frames):
        onward = [[number, *ways[move["to"]]] for number, move in enumerate(frame["moves"]) if move["to"] in ways]
        if frame["sold_twice"]:
            ways[position] = []
        elif onward:
            ways[position] = min(onward, key=len)
    return ways.get(len(frames) - 1)


def _encode_office(office: Office, rehearsal: Rehearsal) -> Json:
    unrenewed = {lease for worker in office.workers if worker.fault for lease in worker.leases}
    keys = []
    for kv in office.store.keys:
        note = f"create_revision {kv.create_revision} · mod_revision {kv.mod_revision}"
        if kv.lease:
            renewal = "nobody renews it" if kv.lease in unrenewed else "running"
            note = f"lease of {office.store.leases[kv.lease].ttl} s: {renewal}"
        keys.append({"text": f"{shown(kv.key)} = {shown(kv.value)}", "note": note})
    return {
        "workers": [_encode_worker(worker, office, rehearsal) for worker in office.workers],
        "revision": office.store.revision,
        "keys": keys,
        "sold_twice": "" if office.seat_sold_twice is None else str(office.seat_sold_twice),
    }


def _encode_worker(worker: Worker, office: Office, rehearsal: Rehearsal) -> Json:
    if worker.fault:
        state = _FAULT_WORDS[worker.fault]
    elif rehearsal.next_call(worker).request is None:
        state = "done"
    else:
        state = "waits" if rehearsal.is_waiting(worker, office) else "runs"
    seats = [str(ticket.seat) for ticket in office.tickets if ticket.customer == worker.customer]
    return {"customer": worker.customer, "state": state, "ticket": seats[-1] if seats else ""}
