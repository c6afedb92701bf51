"""Translate the messages of etcd's Raft library into the names and fields of the lab's protocol.

The library has one struct for all messages, so the meaning of `index` and `logTerm` depends on the type.
"""

from typing import Any

from raft_lab.raft import Message
from raft_lab.tools.programs.lines.fields import Fields, plain_spelling

_TYPES = {
    "MsgPreVote": "pre_vote",
    "MsgPreVoteResp": "pre_vote_res",
    "MsgVote": "request_vote",
    "MsgVoteResp": "request_vote_res",
    "MsgApp": "append_entries",
    "MsgAppResp": "append_entries_res",
    "MsgHeartbeat": "append_entries",
    "MsgHeartbeatResp": "append_entries_res",
    "MsgSnap": "install_snapshot",
}


def is_from_etcd(body: dict[str, Any]) -> bool:
    """Return whether this is the body of one of etcd's messages. A program may also borrow only their names."""
    return body["type"] in _TYPES and Fields(body).has("logterm")


def meaningful_part(reply: dict[str, Any]) -> dict[str, Any]:
    """Return a reply without the numbers that say nothing. Each of etcd's replies has all fields of the struct."""
    if not is_from_etcd(reply):
        return reply
    return {name: value for name, value in reply.items() if value and plain_spelling(name) in ("index", "rejecthint")}


def in_our_words(body: dict[str, Any], received: Message | None) -> dict[str, Any]:
    """Return the body of one of etcd's messages as the lab would write it, and any other body unchanged."""
    if not is_from_etcd(body):
        return body
    fields = Fields(body)
    index, log_term = fields.get("index", 0), fields.get("logterm", 0)
    kind = _TYPES[body["type"]]
    ours: dict[str, Any] = {"type": kind, "term": fields.get("term", 0)}
    match kind:
        case "pre_vote" | "request_vote":
            ours |= {"last_log_index": index, "last_log_term": log_term}
        case "append_entries":
            ours |= {"prev_log_index": index, "prev_log_term": log_term}
            ours |= {"entries": fields.get("entries", []), "leader_commit": fields.get("commit", 0)}
        case "install_snapshot":
            ours["last_included_index"] = fields.get("metadataindex", 0)
        case _:
            # The answer to an outdated leader does not say `reject`. Its term says it.
            is_outdated = received is not None and received.term < ours["term"]
            ours["success"] = not (fields.get("reject", False) or is_outdated)
    return ours
