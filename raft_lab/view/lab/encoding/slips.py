"""Log entries and snapshots as the slips that the picture shows, and the orders of the shop among them."""

import zlib
from collections.abc import Mapping

from raft_lab.base.words import counted
from raft_lab.raft import Command, Configuration, Entry, Log, Noop, Server, Snapshot
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.shop.orders import UNKNOWN_TICKET, Order, order_of, owners
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.encoding.answers import content_by_key
from raft_lab.view.payload import Json, cut

OPEN_SESSION = "open a session"
SOLD = "sold"  # the outcome of an order that has got its seat
MAX_LINE_CHARS = 60  # no slip has room for more
MAX_KEYS_IN_SNAPSHOT = 4  # how many seats or keys a snapshot's slip names

_MAX_ENTRIES_SEARCHED = 20  # how many entries before an order are searched for its first try
_SHORT_OUTCOMES = {UNKNOWN_TICKET: "refused"}  # a slip has room for one word
_ENTRY_KINDS: dict[type, str] = {Noop: "no-op", Configuration: "configuration"}  # all other entries are commands


def opens_session(command: Command) -> bool:
    """Return whether a command only opens a session. The state machine then ignores its operation."""
    return bool(command.client) and command.seq == 0


def client_name(session: str) -> str:
    """Return the name of a session's client. Kubernetes' first API server has the session "apiserver -1"."""
    return shortened(session.replace(" -", " "))


def order_in(command: object, behaviour: Behaviour) -> Order | None:
    """Return the customer's order in the value of an entry, if these servers understand it as one."""
    if not isinstance(command, Command) or opens_session(command):
        return None
    order = order_of(command.op)
    traits = ServerTraits(behaviour)
    if order is None or traits.is_read_from_logs:
        return None
    if order.kind == "set":
        return order if traits.has_machine_of(Server) else None
    return order if traits.sells_tickets else None


def is_retry(log: Log, index: int) -> bool:
    """Return whether an entry repeats a command that has the same session and number, earlier in this log."""
    command = log.entry(index).value if log.first_index <= index <= log.last_index else None
    if not isinstance(command, Command) or not command.client:
        return False
    earlier = (log.entry(other).value for other in range(max(log.first_index, index - _MAX_ENTRIES_SEARCHED), index))
    return any(
        isinstance(other, Command) and (other.client, other.seq) == (command.client, command.seq) for other in earlier
    )


def encode_entry(entry: Entry, behaviour: Behaviour, outcome: str = "") -> Json:
    """Return an entry as JSON. `outcome` says what came of an order that the server has applied."""
    value = entry.value
    encoded: Json = {"term": entry.term, "text": cut(str(value)), "kind": _ENTRY_KINDS.get(type(value), "command")}
    if isinstance(value, Command):
        lines = (
            ("new session", client_name(value.client)) if opens_session(value) else words_of(behaviour).slip(value.op)
        )
        encoded["lines"] = [shortened(line) for line in lines]
    if order := order_in(value, behaviour):
        encoded["customer"] = shortened(order.customer)
        if order.kind == "show":
            encoded["noun"] = "ticket check"
    if ServerTraits(behaviour).rewrites_terms:  # the term does not tell which entry it is, and the text may be cut
        encoded["identity"] = f"{zlib.crc32(repr(value).encode()):08x}"
    if outcome:
        encoded["outcome"] = _SHORT_OUTCOMES.get(outcome, outcome)
    return encoded


def encode_snapshot(snapshot: Snapshot, behaviour: Behaviour) -> Json:
    """Return a snapshot as JSON. "contents" has ever shorter ways to say what is in it, if that is known."""
    encoded: Json = {
        "index": snapshot.last_included_index,
        "term": snapshot.last_included_term,
        "configuration": str(snapshot.configuration),
    }
    if snapshot.last_included_index == 0 or ServerTraits(behaviour).is_read_from_logs:
        return encoded
    data = snapshot.machine.data
    if ServerTraits(behaviour).sells_tickets and isinstance(data, Mapping):
        contents = _sold_seats(owners(data))
    else:
        contents = _keys_and_values(data)
    if contents:
        encoded["contents"] = [cut(line) for line in contents]
    return encoded


def _sold_seats(owner_by_seat: Mapping[str, str]) -> list[str]:
    if not owner_by_seat:
        return ["no seats"]
    count = f"{counted(len(owner_by_seat), 'seat')} sold"
    if len(owner_by_seat) > MAX_KEYS_IN_SNAPSHOT:
        return [count]
    seats = sorted(owner_by_seat, key=lambda seat: (len(seat), seat))  # 7 comes before 14
    in_full = ", ".join(f"seat {seat}: {owner_by_seat[seat]}" for seat in seats)
    in_short = ", ".join(f"{seat}: {owner_by_seat[seat]}" for seat in seats)
    return [in_full, in_short, count]


def _keys_and_values(data: object) -> list[str]:
    content = content_by_key(data, MAX_KEYS_IN_SNAPSHOT + 1)  # one more, to find out whether there are more
    pairs = [f"{key} = {value}" if key else value for key, value in content.items()]
    lines = []
    for count in range(min(len(pairs), MAX_KEYS_IN_SNAPSHOT), 0, -1):
        named = ", ".join(pairs[:count])
        lines.append(named if count == len(pairs) else f"{named}, …")
    return lines


def shortened(line: str) -> str:
    """Cut a line that is too long for the picture."""
    return line if len(line) <= MAX_LINE_CHARS else f"{line[: MAX_LINE_CHARS - 1]}…"
