"""A class of servers whose steps a program makes: each event becomes a line, and the program's lines an outcome."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any, ClassVar, NamedTuple, cast

from raft_lab.base.errors import FailureKind, HandlerError, RaftLabError
from raft_lab.base.values import FrozenMap
from raft_lab.base.words import printable
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.external import FuzzableProgram
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.raft import Command, Configuration, Log, Message, Snapshot, state as events
from raft_lab.raft.state import MEMBERS_IN_USE, Accepted, Applied, Event, Follower, Outcome, Rejected, State
from raft_lab.sim import Action, Transition, Violation, World
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.wording import Sentence
from raft_lab.sim.recording import COMMIT_RULE, MAJORITY, recorded
from raft_lab.tools.programs.checks.duties import neglected_duties
from raft_lab.tools.programs.checks.members import broken_rules_of_members, with_members_in_use
from raft_lab.tools.programs.checks.votes import ONE_VOTE, VOTES_STAY, broken_rules_of_votes, with_mark_on_vote
from raft_lab.tools.programs.level_mixes import levels_for
from raft_lab.tools.programs.lines import requests
from raft_lab.tools.programs.lines.clients import ProgramRecorder
from raft_lab.tools.programs.lines.fields import Fields, to_json
from raft_lab.tools.programs.lines.protocol import message_of
from raft_lab.tools.programs.lines.states import state_again, state_of, with_waiting_snapshots
from raft_lab.tools.programs.narration.steps import explain
from raft_lab.tools.programs.processes.input_history import InputHistory, Runner, failure
from raft_lab.tools.programs.processes.process import LAB, Failed, JsonMessage
from raft_lab.tools.programs.reporting.reports import describe_run

# The verbs of the actions that no program supports, and of those that need an optional feature
_UNSUPPORTED = {"read", "transfer_leadership", "swap", "check_quorum", "silence", "write_disk", "instruct", "learners"}
_FEATURES: dict[str, set[str]] = {"snapshots": {"compact"}, "members": {"boot", "reconfigure"}, "retries": set()}

_OF_RECORDINGS = recorded(knows_logs=True, majorities=(MAJORITY, COMMIT_RULE)).promises
_PROMISES = (_OF_RECORDINGS - {ONE_VOTE, VOTES_STAY}) | {  # `checks/votes.py` checks those two
    "Role Moves",
    "One Change at a Time",
    "Configurations Overlap",
    "Own Commit Before Change",
}
_LINE_TYPES = {
    events.ElectionTimeout: "election_timeout",
    events.HeartbeatTimeout: "heartbeat",
    events.Compact: "compact",
}
_EMPTY_LOG = Log(Snapshot(Configuration(frozenset({"S1", "S2", "S3"}))))  # for a first trial of a program
_RESET_TIMER = "resettimer resetelectiontimer timerreset reset"  # the spellings of this field of `done`
_CLIENT_NAME = re.compile(r"c\d+-.+")  # see `Program.client_of`
_ONLY_THESE_COMMANDS = "a program's clients can ask for set KEY VALUE, get KEY and cas KEY OLD NEW"
_NO_SESSIONS = 'a program takes requests only without a session, unless its `done` says "supports": ["retries"]'
_NO_OPENING = "a program's clients need not open their sessions, so begin with seq=1"
_ONLY_THESE_CHANGES = "a program adds or removes one voter at a time, keeps at least two, and has no learners"


class _Step(NamedTuple):
    """A step of a program.

    Attributes:
        old: the state before it.
        received: the message that the program has read, or None if it has read another kind of line.
        last: the `done` that it has written.
        done: the fields of that `done`.
        outcome: what it has done.
    """

    old: State
    received: Message | None
    last: JsonMessage
    done: Fields
    outcome: Outcome


# While a run is shortened, most steps have been made before. The key is the program and the digest of the new history,
# because hashing a whole state would slow down every step.
_KNOWN_STEPS: dict[tuple[type, str], _Step] = {}
_MAX_KNOWN_STEPS = 4000


class Program(FuzzableProgram):
    """Servers that are processes. Of `Server`, they use only which timers run and what a crash leaves.

    Attributes:
        runner: what starts the processes. It is None in a saved run that was opened without its program.
        supports: the optional features that the program says it has: "snapshots", "members" and "retries".
        starts_empty: whether it starts with term 0 and no entries. Otherwise, it must be asked for its first state.
        lacks: the verbs of the actions that it does not support.
        promises: the names of the invariants that can be checked with what a program reports.
        durable: the one extra field of its state, "program", which is the server's `InputHistory`.
        recorder: the class that records what its clients ask and hear.
    """

    runner: ClassVar[Runner | None] = None
    supports: ClassVar[frozenset[str]] = frozenset()
    starts_empty: ClassVar[bool] = True
    lacks: ClassVar[frozenset[str]] = frozenset(_UNSUPPORTED)
    promises: ClassVar[frozenset[str]] = _PROMISES
    durable: ClassVar[dict[str, Any]] = {"program": None}
    recorder: ClassVar[type[ProgramRecorder]] = ProgramRecorder

    def __init_subclass__(cls) -> None:
        if "switched_from" in vars(cls):  # `with_rules` and `without` make such subclasses
            raise RaftLabError("a program has its own rules, which the lab cannot turn on or off")
        super().__init_subclass__()

    @classmethod
    def of(cls, runner: Runner | None, name: str) -> "type[Program]":
        """Return a class for one program. Start it once, to see whether it works and what it supports."""
        server = cast("type[Program]", type(name, (cls,), {"runner": runner}))
        if runner is not None:
            server.supports = server._try_to_start()
            for feature in _FEATURES.keys() - server.supports:
                server.lacks |= _FEATURES[feature]
        return server

    @classmethod
    def _try_to_start(cls) -> frozenset[str]:
        """Let the program read an `init`, check its first state, and return the features that it supports."""
        first = cls.initial("S1", _EMPTY_LOG)
        inputs = _input_history_of(first)
        state = cls._outcome_of(first, inputs).state
        if state.log.last_index or state.current_term or state.commit_index:
            cls.starts_empty = False
            cls._check_other_start()
        done = cls._written(inputs)[-1]
        claimed = str(Fields(done["body"]).get("supports", [])).lower()
        # The first letters are enough, so that "snapshot" and "membership" count, too.
        return frozenset(feature for feature in _FEATURES if feature[:6] in claimed)

    @classmethod
    def _check_other_start(cls) -> None:
        """Check a program that starts with a term, entries or a snapshot. All servers must agree on them."""
        states = [cls.initial(name, _EMPTY_LOG) for name in _EMPTY_LOG.configuration.members]
        first = states[0]
        for state in states:
            if state.commit_index != state.log.last_index:
                problem = f"commit index {state.commit_index}, although its log ends at index {state.log.last_index}"
            elif state.configuration != _EMPTY_LOG.configuration:
                problem = f'the members {state.configuration}, which are not those of "node_ids"'
            elif state.voted_for is not None or not isinstance(state.role, Follower):
                problem = "a vote, or another role than follower"
            elif (state.current_term, state.log) != (first.current_term, first.log):
                problem = f"another term or log than {first.id}"
            else:
                continue
            advice = "Begin with term 0, commit index 0 and no entries"
            raise failure(_input_history_of(state), f"started on an empty disk with {problem}. {advice}")

    @classmethod
    def start_over(cls) -> None:
        """End the program's processes and forget its steps, so that the next run does not depend on earlier ones."""
        _KNOWN_STEPS.clear()
        if cls.runner is not None:
            cls.runner.start_over()

    # Steps

    @classmethod
    def initial(cls, id: str, log: Log, current_term: int = 0, voted_for: str | None = None) -> State:
        if log.last_index or current_term or voted_for:
            raise RaftLabError("a program starts with an empty disk, so the lab cannot give it a log")
        body = {"type": "init", "msg_id": 1, "node_id": id, "node_ids": log.configuration.members, "clock": "lab"}
        inputs = InputHistory(None, _line(LAB, id, body))
        empty = State(id, 0, None, log, extra=FrozenMap(program=inputs))
        return empty if cls.starts_empty else cls._outcome_of(empty, inputs).state

    @classmethod
    def crashed(cls, state: State) -> State:
        """Return what a crash leaves. Until the program restarts, we assume the same members and the same vote."""
        return replace(super().crashed(state), extra=state.extra)

    @classmethod
    def client_of(cls, state: State) -> str:
        """Return the name of the client that sends the next request to this server. Each copy has a new one."""
        return f"c{_input_history_of(state).length}-{state.id}"

    @classmethod
    def step(cls, state: State, event: Event, now: int = 0) -> Outcome:  # noqa: ARG003
        """Let the program read the event."""
        inputs = _input_history_of(state)
        match event:
            case events.Receive(message):  # a program's messages carry their own line; see `protocol.KINDS`
                return cls._outcome_of(state, InputHistory(inputs, getattr(message, "line", "")), message)
            case events.Restart():  # a new process reads the same `init` as the first one
                return cls._outcome_of(state, InputHistory(inputs, inputs.first.line))
            case events.ClientRequest():
                return cls._take_command(state, event)
            case events.ChangeConfiguration(voters, learners):
                changed = voters ^ state.configuration.voters
                if learners or len(changed) != 1 or len(voters) < 2:
                    return _refused(state, _ONLY_THESE_CHANGES)
                return cls._ask(state, {"type": "change_members", "members": sorted(voters)})
        line = _line(LAB, state.id, {"type": _LINE_TYPES[type(event)], "msg_id": 1})
        return cls._outcome_of(state, InputHistory(inputs, line))

    @classmethod
    def _take_command(cls, state: State, command: events.ClientRequest) -> Outcome:
        """Turn a client's command into a request for the program, or refuse it if the protocol has none for it."""
        request = requests.request_of(command.op)
        if request is None:
            return _refused(state, _ONLY_THESE_COMMANDS)
        if not command.client:
            return cls._ask(state, request)
        if "retries" not in cls.supports:
            return _refused(state, _NO_SESSIONS)
        if command.seq == 0:
            return _refused(state, _NO_OPENING)
        return cls._ask(state, {**request, "client_id": command.client, "sequence": command.seq})

    @classmethod
    def _ask(cls, state: State, request: dict[str, Any]) -> Outcome:
        """Let the program read a client's request, and work out whether it has accepted or refused it.

        A leader whose log grows has accepted it. A program that writes a definite error, and nothing else, has refused
        it. In all other cases, such as when it forwards the request, the client does not know yet.
        """
        client = cls.client_of(state)
        inputs = InputHistory(_input_history_of(state), _line(client, state.id, {**request, "msg_id": 1}))
        outcome = cls._outcome_of(state, inputs)
        new = outcome.state
        if new.is_leader and new.log.last_index > state.log.last_index:
            return replace(outcome, answers=(Accepted(new.log.last_index, new.current_term), *outcome.answers))
        *sent, _done = cls._written(inputs)
        did_nothing_else = [written["dest"] for written in sent] == [client]
        if did_nothing_else and requests.is_refusal(sent[0]["body"]):
            reason = printable(str(sent[0]["body"].get("text", "")))[:200]
            return replace(outcome, answers=(Rejected(new.leader_id, reason),))
        return outcome

    @classmethod
    def _written(cls, inputs: InputHistory) -> list[JsonMessage]:
        if cls.runner is None:
            raise HandlerError(f"to go on, give this run its program: Cluster.load(path, {cls.__name__})")
        return cls.runner.written(inputs)

    @classmethod
    def _outcome_of(cls, old: State, inputs: InputHistory, received: Message | None = None) -> Outcome:
        """Return what the program does after the latest line of `inputs`. That line may be a `received` message."""
        known = _KNOWN_STEPS.get((cls, inputs.digest))
        if known is not None and (known.old, known.received) == (old, received):
            return known.outcome
        step = cls._read_step(old, inputs, received)
        if len(_KNOWN_STEPS) >= _MAX_KNOWN_STEPS:
            _KNOWN_STEPS.clear()
        _KNOWN_STEPS[cls, inputs.digest] = step
        return step.outcome

    @classmethod
    def _read_step(cls, old: State, inputs: InputHistory, received: Message | None) -> _Step:
        *sent, last = cls._written(inputs)
        # Half of all steps end with the same `done` as the server's step before, which need not be read again.
        before = _KNOWN_STEPS.get((cls, inputs.before.digest)) if inputs.before else None
        if before is not None and before.last is last and before.outcome.state is old:
            done, read_state = before.done, state_again
        else:
            done, read_state = Fields(last["body"]), state_of
        to_clients = [written for written in sent if _CLIENT_NAME.fullmatch(written["dest"])]
        to_servers = [written for written in sent if written not in to_clients and written["dest"] != LAB]
        try:
            new = read_state(done, old, received, extra=FrozenMap(program=inputs))
            new = with_waiting_snapshots(old, with_members_in_use(new, done), received)
            for written in to_servers:
                cls._check_receiver(written["dest"], old)
        except Failed as failed:
            raise failure(inputs, str(failed)) from None
        messages = tuple(message_of(written, new, received) for written in to_servers)
        new = with_mark_on_vote(old, new, received, messages)
        outcome = Outcome(new, messages, _resets_timer(done), tuple(_answers_in(to_clients)))
        return _Step(old, received, last, done, outcome)

    @classmethod
    def _check_receiver(cls, receiver: str, sender: State) -> None:
        if receiver == sender.id:
            raise Failed("sent a message to itself. Leave this server out when you send to all")
        may_be_a_new_server = "members" in cls.supports and receiver.isprintable()
        if not may_be_a_new_server and receiver not in sender.configuration.members:
            raise Failed(f"sent a message to {receiver[:50]!r}, but the servers are {sender.configuration}")

    # What the checks need

    def apply(self, data: Any, op: Any) -> tuple[Any, Any]:
        """Return what a request must do to the data, and its result. Programs' answers are compared with this."""
        match requests.request_of(op):
            case {"type": "write", "key": key, "value": value}:
                return data.with_item(key, value), requests.OK
            case {"type": "read", "key": key} if key in data:
                return data, data[key]
            case {"type": "cas", "key": key, "from": expected, "to": value} if key in data:
                if data[key] != expected:
                    return data, requests.ANOTHER_VALUE
                return data.with_item(key, value), requests.OK
        return data, requests.NO_VALUE  # the key does not exist

    @classmethod
    def broken_by(cls, before: World, action: Action, done: Transition) -> Iterator[Violation]:
        """Yield the rules of Figure 2 that a step broke, and that the engine keeps for our own servers."""
        yield from neglected_duties(before, action, done)
        yield from broken_rules_of_votes(before, action, done)
        yield from broken_rules_of_members(before, action, done)

    @classmethod
    def reports_the_same(cls, old: State, new: State) -> bool:
        return new.log is old.log and _report_in(new) == _report_in(old)

    @classmethod
    def supported_mixes(cls) -> Sequence[Mix]:
        return [level.mix for level in levels_for(cls.supports)]

    @classmethod
    def is_hang(cls, violation: Violation) -> bool:
        return violation.failure_kind in (FailureKind.TIMED_OUT, FailureKind.FLOOD)

    @classmethod
    def explain(cls, step: ServerStep) -> Sentence:
        return explain(step)

    @classmethod
    def describe_run(cls, run: Counterexample) -> str:
        return describe_run(run)


def _input_history_of(state: State) -> InputHistory:
    inputs: InputHistory = state.extra["program"]
    return inputs


def _report_in(state: State) -> tuple[object, ...]:
    """Return what a program reports besides its log."""
    return state.current_term, state.voted_for, state.commit_index, state.role, state.extra.get(MEMBERS_IN_USE)


def _line(src: str, dest: str, body: dict[str, Any]) -> str:
    return to_json({"src": src, "dest": dest, "body": body})


def _refused(state: State, reason: str) -> Outcome:
    """Return the outcome of a request that the lab refuses without asking the program."""
    return Outcome(state, answers=(Rejected(state.id, reason),))


def _resets_timer(done: Fields) -> bool:
    """Return whether a `done` asks to reset the election timer: with `true`, or as in C, with a number other than 0."""
    return done.get(_RESET_TIMER, False) or done.get(_RESET_TIMER, 0) != 0


def _answers_in(to_clients: list[JsonMessage]) -> Iterator[Applied]:
    for written in to_clients:
        result = requests.result_of(written["body"])
        if result is not None:  # a program's answer names only the client, and not the entry or its command
            yield Applied(0, Command("", written["dest"]), result)
