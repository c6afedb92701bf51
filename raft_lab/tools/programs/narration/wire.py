"""Find out what a program's message really says. The lab's messages cannot tell a missing field from a 0."""

import json
from typing import Any

from raft_lab.raft import Message, messages as rpc
from raft_lab.sim.narration.wording import shortened
from raft_lab.sim.recording import RecordedMessage
from raft_lab.tools.programs.lines.etcd_messages import in_our_words, meaningful_part
from raft_lab.tools.programs.lines.fields import Fields, plain_spelling
from raft_lab.tools.programs.lines.protocol import SPELLINGS

_TYPES_OF_THE_PAGE = ("requestvote", "requestvoteres", "appendentries", "appendentriesres")
_NOT_QUOTED = {"term", "msgid", "inreplyto"}
_MAX_NUMBERS_QUOTED = 3  # how many numbers of a reply a sentence shows
_MAX_NAME_CHARS = 30


def body_of(message: Message) -> dict[str, Any]:
    """Return the body of the line that the receiver of a message reads."""
    body: dict[str, Any] = json.loads(getattr(message, "line", ""))["body"]
    return body


def _fields(message: Message) -> Fields:
    return Fields(in_our_words(body_of(message), None))


def has(message: Message, field: str) -> bool:
    """Return whether a message has this field of the students' page, in any spelling."""
    return _fields(message).has(SPELLINGS[field])


def is_known(message: Message, field: str) -> bool:
    """Return whether a message has this field, or has no other that could mean the same. Then it is 0 or empty."""
    if has(message, field):
        return True
    known_names = {*" ".join(SPELLINGS.values()).split(), *_NOT_QUOTED}
    others = [value for name, value in body_of(message).items() if plain_spelling(name) not in known_names]
    similar_types = (list, dict) if field == "entries" else (int, dict)
    return not any(type(value) in similar_types for value in others)


def missing_fields(message: Message) -> list[str]:
    """Return the fields that the students' page lists for a request, but that it lacks."""
    expected: tuple[str, ...] = ()
    match message:
        case rpc.RequestVote() | rpc.PreVote():
            expected = ("last_log_index", "last_log_term")
        case rpc.AppendEntries():
            expected = ("prev_log_index", "prev_log_term", "entries", "leader_commit")
        case RecordedMessage() if plain_spelling(message.name) in _TYPES_OF_THE_PAGE:
            expected = ("term",)
    return [field for field in expected if not has(message, field)]


def agrees(reply: Message) -> bool | None:
    """Return whether a reply says yes or no, or None if we cannot read that. Go can leave out a `false`."""
    if not isinstance(reply, rpc.RequestVoteReply | rpc.PreVoteReply | rpc.AppendEntriesReply):
        return None
    fields = _fields(reply)
    has_boolean = any(isinstance(fields.values.get(name), bool) for name in SPELLINGS["success"].split())
    if not has_boolean and fields.get("votegranted success", -1) not in (0, 1):
        return None
    return reply.success if isinstance(reply, rpc.AppendEntriesReply) else reply.vote_granted


def lacking_yes(reply: Message) -> str:
    """Return ` without "success"` or ` without "vote_granted"` if a reply needs that field and lacks it, or ''."""
    if isinstance(reply, rpc.InstallSnapshotReply) or has(reply, "success"):
        return ""
    return ' without "success"' if isinstance(reply, rpc.AppendEntriesReply) else ' without "vote_granted"'


def claimed_index(reply: Message) -> int:
    """Return the `match_index` that a reply has, or 0."""
    return _fields(reply).get(SPELLINGS["match_index"], 0)


def quoted_numbers(reply: Message) -> list[str]:
    """Return the first numbers of a reply besides its term, under the program's own names: `"match_index": 3`."""
    numbers = {name: value for name, value in meaningful_part(body_of(reply)).items() if type(value) is int}
    telling = [name for name in numbers if plain_spelling(name) not in _NOT_QUOTED and len(name) <= _MAX_NAME_CHARS]
    return [f"{json.dumps(name)}: {shortened(str(numbers[name]))}" for name in telling[:_MAX_NUMBERS_QUOTED]]
