"""Say what a program sent in a step: its answer to a request, its other messages, and its answers to clients."""

import json
from collections.abc import Iterator

from raft_lab.raft import Applied, Message, messages as rpc
from raft_lab.raft.state import Rejected
from raft_lab.sim import World, actions
from raft_lab.sim.external import REFUSED
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.wording import shortened
from raft_lab.tools.programs.lines import requests
from raft_lab.tools.programs.lines.fields import Fields
from raft_lab.tools.programs.narration import wire
from raft_lab.tools.programs.narration.events import cargo_of
from raft_lab.tools.programs.narration.phrases import Phrase, listed

_RULE_OF_REQUEST = {  # by the kind of request, the fact whose rule says how to answer it
    "RequestVote": "votes_again",
    "PreVote": "would_vote",
    "AppendEntries": "log_too_short",
    "InstallSnapshot": "needs_no_snapshot",
}
_MAX_OUTPUTS_LISTED = 4  # how many different messages, and how many answers to clients, a sentence lists


def outputs(step: ServerStep) -> list[Phrase]:
    """Return what the server sent."""
    reply = reply_of(step)
    others = [message for message in step.done.sent if message is not reply]
    return [
        *_answer(step, reply),
        *_at_most_a_few(list(_messages(step.done.world, others)), "sends more messages"),
        *_silence(step),
        *_at_most_a_few(list(_to_clients(step)), "answers more clients"),
    ]


def _at_most_a_few(phrases: list[Phrase], the_rest: str) -> list[Phrase]:
    if len(phrases) <= _MAX_OUTPUTS_LISTED:
        return phrases
    return [*phrases[: _MAX_OUTPUTS_LISTED - 1], Phrase("receives", the_rest)]


# To servers


def _reads_a_request(step: ServerStep) -> bool:
    return type(step.message).__name__ in _RULE_OF_REQUEST


def reply_of(step: ServerStep) -> Message | None:
    """Return the server's reply to the request that it has read, or None."""
    if step.message is None or not _reads_a_request(step):
        return None
    replies = (sent for sent in step.done.sent if sent.dst == step.message.src and isinstance(sent, rpc.ANSWERS))
    return next(replies, None)


def _answer(step: ServerStep, reply: Message | None) -> Iterator[Phrase]:
    if reply is None:
        return
    agrees = wire.agrees(reply)
    is_outdated = step.message is not None and step.message.term < step.old.current_term
    kind = "refuses_old_term" if is_outdated else _RULE_OF_REQUEST[type(step.message).__name__]
    numbers = wire.quoted_numbers(reply)
    if reply.term != step.new.current_term and not isinstance(reply, rpc.PreVoteReply):
        numbers.insert(0, f"term {reply.term}")
    detail = f" ({', '.join(numbers)})" if numbers else ""
    if agrees is not None:
        yield Phrase(kind, f"answers {'yes' if agrees else 'no'}", detail)
    else:
        yield Phrase(kind, f"answers{wire.lacking_yes(reply)}", detail)


def _messages(world: World, sent: list[Message]) -> Iterator[Phrase]:
    """Yield one phrase for all messages that have the same description."""
    receivers: dict[Phrase, set[str]] = {}
    for message in sent:
        receivers.setdefault(_sending(world, message), set()).add(message.dst)
    for phrase, servers in receivers.items():
        yield phrase._replace(text=f"{phrase.text} to {listed(servers)}")


def _sending(world: World, message: Message) -> Phrase:
    match message:
        case rpc.RequestVote() if message.term != world.servers[message.src].current_term:
            return Phrase("campaigns", f"sends a vote request for term {message.term}")
        case rpc.RequestVote():
            return Phrase("campaigns", "sends a vote request")
        case rpc.PreVote():
            return Phrase("asks_first", f"sends a pre-vote request for term {message.term}")
        case rpc.AppendEntries():
            return Phrase("sends_heartbeats", f"sends {cargo_of(world, message)}")
        case rpc.InstallSnapshot():
            return Phrase("needs_no_snapshot", "sends a snapshot")
    return Phrase("receives", f"sends “{shortened(str(wire.body_of(message)['type']))}”")


def _silence(step: ServerStep) -> Iterator[Phrase]:
    """Say that the server has sent nothing, where Raft usually sends something."""
    if step.message is not None and _reads_a_request(step):
        if all(sent.dst != step.message.src for sent in step.done.sent):
            yield Phrase("receives", "sends no answer")
    elif isinstance(step.action, actions.Timeout | actions.Heartbeat) and not step.done.sent:
        yield Phrase("receives", "sends nothing to the other servers")


# To clients


def _to_clients(step: ServerStep) -> Iterator[Phrase]:
    for answer in step.done.answers:
        if isinstance(answer, Rejected):
            yield Phrase("leader_refuses_command", "refuses", f': "{answer.reason}"' if answer.reason else "")
        elif isinstance(answer, Applied):
            request = _request_of(step.done.world, answer.command.client)
            is_obvious = isinstance(step.action, actions.Propose) and step.action.op == request
            to_request = f' (to "{shortened(request)}")' if request and not is_obvious else ""
            if answer.reply == REFUSED:
                promise = ", which promises that this attempt has no effect"
                yield Phrase("leader_refuses_command", "sends a client an error", f"{promise}{to_request}")
            else:
                yield Phrase("receives", f'answers a client: "{shortened(str(answer.reply))}"', to_request)


def _request_of(world: World, client: str) -> str:
    """Return the command that a client has sent, or '' if no server has read one. See `Program.client_of`."""
    _, _, asked = client.partition("-")
    inputs = world.servers[asked].extra["program"] if asked in world.servers else None
    while inputs is not None:
        if client in inputs.line and (line := json.loads(inputs.line))["src"] == client:
            kind = line["body"]["type"]
            return requests.command_in(Fields(line["body"]), kind) if kind in requests.REQUESTS else ""
        inputs = inputs.before
    return ""
