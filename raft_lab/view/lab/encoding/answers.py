"""Client requests and their answers, as JSON for the browser."""

from collections.abc import Mapping
from itertools import islice
from typing import Any

from raft_lab.raft import Log
from raft_lab.raft.state import Accepted, Answer, Applied, ReadDone, Rejected
from raft_lab.sim import Step, actions
from raft_lab.view.payload import MAX_TEXT_CHARS, Json, cut


def encode_client_traffic(step: Step) -> Json:
    """Return the client's request at this step as "ask", and what clients got as "answers", if there are any."""
    traffic: Json = {}
    if request := _encode_request(step.action):
        traffic["ask"] = request
    log = _log_of_actor(step)
    encoded = (_encode_answer(answer, log) for answer in step.transition.answers)
    if answers := [answer for answer in encoded if answer is not None]:
        traffic["answers"] = answers
    return traffic


def _log_of_actor(step: Step) -> Log | None:
    """Return the log of the server that acted at this step, or None if no server acted."""
    if step.action is None or step.action.actor not in step.world.servers:
        return None
    return step.world.servers[step.action.actor].log


def _encode_request(action: actions.Action | None) -> Json | None:
    match action:
        case actions.Propose(_, op):
            return {"kind": "propose", "what": cut(str(op))}
        case actions.Read(_, id, how):
            return {"kind": "read", "what": "read" if how == "read-index" else f"{how} read", "id": id}
    return None


def _encode_answer(answer: Answer, log: Log | None) -> Json | None:
    """Return an answer as JSON. Return None if an applied entry is not in `log`, the only place that has its term."""
    match answer:
        case Accepted(index, term):
            return {"kind": "accepted", "index": index, "term": term}
        case Rejected(_, reason):
            return {"kind": "rejected", "what": reason}
        case Applied(index, _, reply) if log and log.first_index <= index <= log.last_index:
            return {"kind": "applied", "index": index, "term": log.term(index), "what": cut(str(reply))}
        case ReadDone(id, index, content):
            return {"kind": "read", "id": id, "index": index, "what": content_in_one_line(content)}
    return None


def content_by_key(content: Any, max_keys: int | None = None) -> dict[str, str]:
    """Return the first keys of a state machine with their values. Content without keys gets the key ""."""
    if not isinstance(content, Mapping):
        # An etcd store is not a mapping, but it can list its keys with `shown`.
        content = content.shown(max_keys) if hasattr(content, "shown") else {"": content}
    return {str(key): str(value) for key, value in islice(content.items(), max_keys)}


def content_in_one_line(content: Any) -> str:
    """Return the content of a state machine as "x = 1, y = 2"."""
    by_key = content_by_key(content, max_keys=MAX_TEXT_CHARS)
    line = ", ".join(f"{key} = {value}" if key else value for key, value in by_key.items())
    return cut(line or "nothing")
