"""Read the messages that a program sends to other servers as the lab's own messages.

Names may be spelled in many ways. A missing field is 0, because Go leaves such fields out. Messages only serve to
explain a run: the checks judge states and answers. The receiver reads the line exactly as the sender wrote it.
"""

import functools
import re
from dataclasses import field
from typing import Any

from raft_lab.base.values import LATER_BUT_HASHED
from raft_lab.base.words import printable
from raft_lab.raft import Message, Snapshot, State, messages as rpc
from raft_lab.sim.recording import RecordedMessage
from raft_lab.tools.programs.lines.etcd_messages import in_our_words, is_from_etcd
from raft_lab.tools.programs.lines.fields import Fields, plain_spelling, to_json
from raft_lab.tools.programs.lines.states import Configurations, configurations_in, entries_of
from raft_lab.tools.programs.processes.process import JsonMessage
from raft_lab.tools.replay.readers.json_lines import NAMES

_REQUESTS = (rpc.RequestVote, rpc.AppendEntries, rpc.InstallSnapshot)
REPLIES = (rpc.RequestVoteReply, rpc.AppendEntriesReply, rpc.InstallSnapshotReply)


def _with_line(kind: Any) -> Any:
    """Return a subclass of a kind of messages that has the same name and one more field, `line`."""
    # This is a `class` statement with the field `line: str = ""`, written as a call because the name varies.
    metaclass = type(kind)
    class_body: dict[str, Any] = {
        "__annotations__": {"line": str},
        "line": "",
        "__repr__": lambda message: message.line,
        "__hash__": lambda message: hash(message.line),  # much quicker than hashing all entries
    }
    if kind is RecordedMessage:  # it may be a snapshot, whose members only the sender's log tells us
        class_body["__annotations__"] = {"line": str, "configurations": Configurations}
        class_body["configurations"] = field(default=(), metadata=LATER_BUT_HASHED)
    if kind in REPLIES:  # `request_term` is 0 unless the request has a later term than the reply; see `term_of`
        class_body["__annotations__"] = {"line": str, "request_term": int}
        class_body["request_term"] = field(default=0, metadata=LATER_BUT_HASHED)
    return metaclass(kind.__name__, (kind,), class_body)


KINDS: dict[str, Any] = {kind.__name__: _with_line(kind) for kind in (*rpc.MESSAGE_TYPES, RecordedMessage)}
"""For each kind of message, a subclass that also has the line that its receiver will read."""

_REQUEST_NAMES = {  # how programs name Raft's requests, in plain spelling
    "PreVote": "(request)?prevote",
    "RequestVote": "(request)?vote",
    "AppendEntries": "append(entry|entries)?",
    "InstallSnapshot": "(install)?snapshot",
}
SPELLINGS = {  # by the name that a field has on the students' page
    "term": NAMES["term"],
    "last_log_index": "lastlogindex lastindex",
    "last_log_term": "lastlogterm lastterm",
    "prev_log_index": "prevlogindex previndex prev",
    "prev_log_term": "prevlogterm prevterm",
    "entries": "entries",
    "leader_commit": f"leadercommit {NAMES['commit']}",
    "success": "votegranted granted success ok accepted",
    "match_index": "matchindex match",
}
_REQUEST_SUFFIX = "(args|req|request|rpc)?"
_REPLY_SUFFIX = re.compile("(res|resp|response|reply|result|ok|ack)$")
_UNKNOWN = RecordedMessage.__name__  # the kind of all other messages, such as forwarded requests


def message_of(written: JsonMessage, sender: State, received: Message | None) -> Any:
    """Return a message to another server as one of the lab's. The `sender` may just have `received` one."""
    body = in_our_words(written["body"], received)
    fields = Fields(body)
    line = to_json({**written, "src": written["src"] or sender.id})
    kind = _kind_of(body, fields)
    if kind == "AppendEntriesReply" and isinstance(received, rpc.InstallSnapshot) and is_from_etcd(written["body"]):
        kind = "InstallSnapshotReply"  # etcd answers both with the same type
    if kind == _UNKNOWN:
        no_term = 0
        name = printable(body["type"])[:60]
        return KINDS[kind](sender.id, written["dest"], no_term, name, line, configurations_in(sender.log))
    if kind.endswith("Reply"):
        content = _reply_content(kind, _says_yes(body, fields), sender, received)
    else:
        content = _request_content(kind, fields, sender)
    term = fields.get(NAMES["term"], 0)
    if isinstance(received, _REQUESTS) and received.term > term:
        is_its_reply = issubclass(KINDS[kind], REPLIES) and written["dest"] == received.src
        if is_its_reply:
            content["request_term"] = received.term
    return KINDS[kind](sender.id, written["dest"], term, **content, line=line)


def _kind_of(body: dict[str, Any], fields: Fields) -> str:
    """Return the lab's kind for a program's message."""
    if not fields.has(NAMES["term"]):  # every message of Raft has a term
        return _UNKNOWN
    kind = _kind_named(body["type"])
    if fields.get("prevote isprevote pre", False):  # some programs mark a pre-vote with a flag, not with its own type
        return kind.replace("RequestVote", "PreVote")
    return kind


@functools.lru_cache(maxsize=1000)
def _kind_named(name: str) -> str:
    """Return the lab's kind for the type of a program's message: "append_entries_res" is an AppendEntriesReply."""
    plain_name = plain_spelling(name)
    request = _REPLY_SUFFIX.sub("", plain_name)
    is_reply = request != plain_name
    for kind, pattern in _REQUEST_NAMES.items():
        if re.fullmatch(pattern + _REQUEST_SUFFIX, request):
            return f"{kind}Reply" if is_reply else kind
    return _UNKNOWN


def _request_content(kind: str, fields: Fields, sender: State) -> dict[str, object]:
    if kind == "InstallSnapshot":
        return {"snapshot": _snapshot_sent(fields, sender)}
    if kind == "AppendEntries":
        return {
            "prev_log_index": fields.get(SPELLINGS["prev_log_index"], 0),
            "prev_log_term": fields.get(SPELLINGS["prev_log_term"], 0),
            "entries": tuple(entries_of(fields.get("entries", []))),
            "leader_commit": fields.get(SPELLINGS["leader_commit"], 0),
        }
    return {
        "last_log_index": fields.get(SPELLINGS["last_log_index"], 0),
        "last_log_term": fields.get(SPELLINGS["last_log_term"], 0),
    }


def _snapshot_sent(fields: Fields, sender: State) -> Snapshot:
    """Return the sender's snapshot, or a later one that it has made only for this message."""
    log = sender.log
    index = fields.get("lastincludedindex", 0)
    if log.first_index <= index <= min(sender.commit_index, log.last_index):
        return Snapshot(log.configuration_at(index), index, log.term(index))
    return log.snapshot


def _says_yes(body: dict[str, Any], fields: Fields) -> bool:
    """Return whether a reply agrees. If it has none of the usual fields for that, any `true` in it counts."""
    has_any_true = any(value is True for value in body.values())
    says_one = fields.get("votegranted success", 0) == 1  # as in C
    return says_one or fields.get(SPELLINGS["success"], has_any_true)


def _reply_content(kind: str, agrees: bool, sender: State, request: Message | None) -> dict[str, object]:
    """Return the fields of a reply. In Figure 2, a reply has no indexes, so they are taken from its request."""
    if kind == "InstallSnapshotReply":
        snapshot = request.snapshot if isinstance(request, rpc.InstallSnapshot) else sender.log.snapshot
        # A server that has refused the snapshot has not committed it, and so confirms less.
        return {"match_index": min(snapshot.last_included_index, sender.commit_index)}
    if kind == "AppendEntriesReply":
        if not isinstance(request, rpc.AppendEntries):
            return {"success": agrees, "match_index": 0, "prev_log_index": 0}
        match_index = request.prev_log_index + len(request.entries) if agrees else 0
        return {"success": agrees, "match_index": match_index, "prev_log_index": request.prev_log_index}
    return {"vote_granted": agrees}
