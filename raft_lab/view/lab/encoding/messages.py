"""Messages in flight, as JSON for the browser."""

import json
from typing import Any, NamedTuple

from raft_lab.base.errors import without_python
from raft_lab.base.values import NEVER
from raft_lab.one_page.freezing import in_words
from raft_lab.one_page.messages import EXTENDED
from raft_lab.raft import Command, Snapshot, messages as rpc
from raft_lab.raft.own_messages import USUAL_KINDS, added_fields, is_own
from raft_lab.sim import World
from raft_lab.sim.flights import Flight
from raft_lab.sim.narration.wording import fields_text
from raft_lab.sim.recording import RecordedMessage
from raft_lab.view.lab.client_requests.proposed_again import carried_by
from raft_lab.view.lab.encoding.slips import encode_entry
from raft_lab.view.payload import Json, cut

_MAX_ITEMS = 5  # how many items of a field, such as the entries of an AppendEntries, are shown
_HEADER = ("src", "dst", "term")  # the fields that every message has


class Description(NamedTuple):
    """A message in words.

    Attributes:
        label: the one or two words beside the message in the picture.
        text: the text after `S1 → S2` in a list of messages.
    """

    label: str
    text: str


def flight_id(flight: Flight) -> str:
    """Return the browser's name for one copy of a message."""
    return f"m{flight.serial}"


def encode_flight(flight: Flight, world: World) -> Json:
    """Return everything about a message in flight."""
    message = flight.message
    kind = type(message).__name__
    is_usual = not is_own(message)  # we cannot know whether an own message is a reply, or says yes
    description = describe(message)
    return {
        "kind": kind,
        "src": message.src,
        "dst": message.dst,
        "term": message.term,
        "reply": is_usual and isinstance(message, rpc.ANSWERS),
        "ok": not is_usual or _is_positive(message),
        "heartbeat": is_usual and isinstance(message, rpc.AppendEntries) and not message.entries,
        "label": description.label,
        "text": description.text,
        "fields": {name: _field_text(value) for name, value in _fields(message).items() if name not in _HEADER},
        "sent_us": flight.sent_us,
        "due_us": flight.due_us,
        "held": flight.held,
        "can": {  # why each action is impossible now, or "" if it is possible
            "deliver": without_python(world.blocked(message)),
            "delay": "this message is held; release it first" if flight.held else "",
        },
        **(_encode_cargo(message, world) if is_usual else {}),
    }


def _encode_cargo(message: rpc.Message, world: World) -> Json:
    """Return the entries that a message carries as "cargo", if there are any."""
    if not isinstance(message, rpc.AppendEntries | rpc.VoteWithEntries) or not message.entries:
        return {}
    entries = list(carried_by(message).items())
    first_index, _ = entries[0]
    commands = [(index, entry) for index, entry in entries if isinstance(entry.value, Command)]
    main_index, main = (commands or entries)[-1]
    encoded = encode_entry(main, world.behaviour)
    return {"cargo": {"first_index": first_index, "count": len(entries), "main": encoded, "main_index": main_index}}


def _is_positive(message: rpc.Message) -> bool:
    """Return False for a reply that refuses a vote or entries, and True for all other messages."""
    if hasattr(message, "vote_granted"):
        return message.vote_granted
    return getattr(message, "success", True)


def _fields(message: rpc.Message) -> Json:
    """Return the fields of a message. If a program sent it, return them as the program wrote them."""
    if is_own(message):
        return added_fields(message)
    if line := getattr(message, "line", ""):
        body: Json = json.loads(line)["body"]
        return body
    fields = {name: getattr(message, name) for name in message.__dataclass_fields__}
    if type(message) in EXTENDED.values():
        del fields["extra"]
    return fields | further_fields(message)


def further_fields(message: rpc.Message) -> dict[str, str]:
    """Return the fields that a page or a subclass has added to one of Raft's messages, with their values in words."""
    if type(message).__name__ not in USUAL_KINDS or hasattr(message, "line"):
        return {}
    added = added_fields(message)
    if type(message) in EXTENDED.values():
        return {name: in_words(value) for name, value in added["extra"] if name != "entries"}
    return {name: repr(value) for name, value in added.items()}


def _field_text(value: Any) -> str:
    if value == NEVER:
        return "never"
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, Snapshot):
        return f"up to entry {value.last_included_index} (term {value.last_included_term})"
    if not isinstance(value, tuple):
        return cut(str(value))
    first_items = ", ".join(cut(str(item)) for item in value[:_MAX_ITEMS])
    if len(value) > _MAX_ITEMS:
        return f"{first_items} and {len(value) - _MAX_ITEMS} more"
    return first_items or "none"


def describe(message: rpc.Message) -> Description:
    """Describe a message for the picture and for lists."""
    if is_own(message):
        kind = type(message).__name__
        return Description(cut(kind), f"{kind}{fields_text(message)}, term {message.term}")
    return _describe_usual(message)


def _describe_usual(message: rpc.Message) -> Description:
    term = message.term
    match message:
        case rpc.RequestVote(last_log_index=0):
            return Description("vote?", f"vote? term {term}, empty log")
        case rpc.RequestVote(last_log_index=last_index, last_log_term=last_term):
            return Description("vote?", f"vote? term {term}, log ends with {last_index} of term {last_term}")
        case rpc.PreVote():
            return Description("would you?", f"pre-vote? for term {term}")
        case rpc.PreVoteReply():
            vote = "yes" if message.vote_granted else "no"
            return Description(vote, f"pre-vote {vote}, term {term}")
        case rpc.RequestVoteReply():
            return _vote(message)
        case rpc.AppendEntries() if not message.entries:
            return Description("beat", f"heartbeat, term {term}, committed {message.leader_commit}")
        case rpc.AppendEntries():
            label = _entries_label(message)
            return Description(label, f"{label}, term {term}, committed {message.leader_commit}")
        case rpc.AppendEntriesReply(success=False):
            return Description("no", f"refused, term {term}")
        case rpc.AppendEntriesReply() | rpc.InstallSnapshotReply():
            return _confirmation(message)
        case rpc.InstallSnapshot():
            last_index = message.snapshot.last_included_index
            return Description(f"snapshot {last_index}", f"snapshot up to {last_index}, term {term}")
        case rpc.TimeoutNow():
            return Description("take over", f"take over, term {term}")
        case rpc.ReadIndex():
            return Description("read?", f"read?, term {term}")
        case RecordedMessage():
            return Description(cut(message.name), message.name)


def _vote(reply: rpc.RequestVoteReply) -> Description:
    vote = "yes" if reply.vote_granted else "no"
    text = f"{vote}, term {reply.term}"
    if isinstance(reply, rpc.VoteWithEntries):
        text += f", with {_whole_log(len(reply.entries))}"
    return Description(vote, text)


def _whole_log(length: int) -> str:
    if length == 0:
        return "an empty log"
    return "entry 1" if length == 1 else f"entries 1–{length}"


def _confirmation(reply: rpc.AppendEntriesReply | rpc.InstallSnapshotReply) -> Description:
    if hasattr(reply, "line"):  # only a program's own fields say what it confirms
        return Description("ok", f"reply, term {reply.term}")
    return Description(f"ok {reply.match_index}", f"matches up to {reply.match_index}, term {reply.term}")


def _entries_label(message: rpc.AppendEntries) -> str:
    if message.term == 0 and len(message.entries) == 1:  # from `sim.copies.Copy`, which has no terms or indexes
        return cut(str(message.entries[0].value))
    first = message.prev_log_index + 1
    last = message.prev_log_index + len(message.entries)
    return f"append {first}" if first == last else f"append {first}–{last}"
