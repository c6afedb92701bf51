"""Prepare a small world by hand, let one thing happen in it, and return what the reader is told.

A log is written as `"1:- 1:a 2:Ben"`. Each word is an entry: its term, a colon, and its content.

    -             a no-op
    a, set_x_1    a command, with _ for a space
    Ben           the standard machine's order "set seat14 Ben"
    session       the command that opens a session
    {12}+3        a configuration with the voters S1 and S2, and the learner S3
    {123}{145}    a joint configuration: the old voters, and then the new ones

`explain` runs the real handlers. `as_if` is for wrong handlers: the test itself says what the server does.
"""

import re
from dataclasses import replace

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Command, Configuration, Entry, Log, Machine, Noop, Server, Snapshot, State
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, Envelope
from raft_lab.raft.state import Candidate, Disk, Follower, Leader, PreCandidate, Progress
from raft_lab.sim.actions import Crash, Deliver
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.narration.narrator import narrate
from raft_lab.sim.world import Transition, World
from sim.caption_reading import misnamed

# Logs


def servers(digits):
    """Return S1 and S3 for "13"."""
    return frozenset(f"S{digit}" for digit in digits)


_FIRST_MEMBERS = Configuration(servers("123"))  # `world` replaces them if it has another size


def _content(word):
    if members := re.fullmatch(r"(?:\{(\d+)\})?\{(\d+)\}(?:\+(\d+))?", word):
        old, voters, learners = map(servers, members.groups(""))
        return Configuration(voters, old, learners)
    if word == "-":
        return Noop()
    if word == "session":
        return Command("open", client="ada", seq=0)
    return Command(f"set seat14 {word}" if word.istitle() else word.replace("_", " "))


def entries(text):
    return tuple(Entry(int(term), _content(word)) for term, word in (entry.split(":") for entry in text.split()))


def log_of(text, snapshot=0, members=_FIRST_MEMBERS):
    """Return a log with these entries. A snapshot replaces the first `snapshot` of them."""
    log = Log(Snapshot(members), entries(text))
    return log.compact(Snapshot(log.configuration_at(snapshot), snapshot, log.term(snapshot)))


# Servers


def _state(role, name, term, log="", *, commit=0, snapshot=0, written=None, voted_for=None, **fields):
    """`written` is the log on a slow disk that has not finished writing."""
    disk = None if written is None else Disk(term, voted_for, log_of(written, snapshot))
    commit = max(commit, snapshot)
    return State(name, term, voted_for, log_of(log, snapshot), commit, commit, role=role, disk=disk, **fields)


def follower(name, term, log="", *, of=None, in_touch=False, **fields):
    return _state(Follower(of, in_touch), name, term, log, **fields)


def candidate(name, term, log="", *, votes="", **fields):
    """`votes` are those that it has besides its own."""
    return _state(Candidate(servers(votes) | {name}), name, term, log, voted_for=name, **fields)


def pre_candidate(name, term, log="", *, votes="", **fields):
    return _state(PreCandidate(servers(votes) | {name}), name, term, log, **fields)


def leader(name, term, log="", *, match=None, next_index=None, transferee=None, reads=(), **fields):
    """`match` says how far some followers have confirmed the log. The others have confirmed nothing."""
    progress = {peer: Progress(index + 1, index) for peer, index in (match or {}).items()}
    for peer, index in (next_index or {}).items():
        progress[peer] = Progress(index, (match or {}).get(peer, 0))
    role = Leader(progress, round=len(reads), reads=reads, transferee=transferee)
    return _state(role, name, term, log, voted_for=name, **fields)


def _among(log, members):
    if log.snapshot.configuration != _FIRST_MEMBERS:
        return log
    return Log(replace(log.snapshot, configuration=members), log.after(0))


def _completed(state, members, server):
    log, role = _among(state.log, members), state.role
    if state.is_leader:
        peers = [name for name in log.configuration.members if name != state.id]
        role = replace(role, progress=dict.fromkeys(peers, Progress(1)) | dict(role.progress))
    disk = state.disk and replace(state.disk, log=_among(state.disk.log, members))
    extra = FrozenMap({**server.durable, **server.volatile, **state.extra})
    return replace(state, log=log, role=role, disk=disk, extra=extra)


def world(*states, size=3, outsiders="", server=Server, down="", paused="", cuts="", network=()):
    """Return a world with these servers. All others are empty followers, and the `outsiders` are no members.

    `cuts` lists broken links: "12 21" for both directions between S1 and S2.
    """
    members = Configuration(frozenset(f"S{number}" for number in range(1, size + 1)))
    given = {state.id: state for state in states}
    names = sorted(members.voters | servers(outsiders))
    all_states = {name: _completed(given.get(name) or follower(name, 0), members, server) for name in names}
    ghosts = Ghosts(Log(Snapshot(members, machine=Machine(server.first_data))))
    for name in given:
        ghosts = ghosts.observe(all_states[name], server)
    links = frozenset((f"S{src}", f"S{dst}") for src, dst in cuts.split())
    prepared = World(FrozenMap(all_states), ghosts, crashed=servers(down), cuts=links, paused=servers(paused))
    return replace(prepared, behaviour=server).plus(network)


# Messages


def append(src, dst, term, text="", *, after=(0, 0), commit=0, **fields):
    """`after` is the index and the term of the entry before those in `text`."""
    return AppendEntries(src, dst, term, *after, entries(text), commit, **fields)


def confirmation(src, dst, term, up_to, *, after=0, **fields):
    return AppendEntriesReply(src, dst, term, True, up_to, after, **fields)


def refusal(src, dst, term, *, after=0, lacks=0):
    return AppendEntriesReply(src, dst, term, False, prev_log_index=after, conflict_index=lacks)


# Steps. An `event` is an action, or a message that arrives.


def _as_action(before, event):
    return (before.plus([event]), Deliver(event)) if isinstance(event, Envelope) else (before, event)


def performed(before, event):
    """Return the world before a step of the real handlers, its action and its effect."""
    before, action = _as_action(before, event)
    assert action.refusal(before) is None
    return before, action, action.perform(before)


def pretended(before, event, *, sends=(), answers=(), resets_timer=False, log=None, snapshot=0, **fields):
    """Return the same for a server that sends and answers this, and changes only these fields of its state."""
    before, action = _as_action(before, event)
    after = before.minus(action.message) if isinstance(action, Deliver) else before
    old = before.servers[action.actor]
    if log is not None:
        fields["log"] = log_of(log, snapshot, old.log.snapshot.configuration)
    if "commit_index" in fields:
        fields.setdefault("last_applied", fields["commit_index"])
    if fields:
        after = after.with_state(replace(old, **fields))
    timer_reset = old.id if resets_timer else None
    return before, action, Transition(after.plus(sends), tuple(sends), timer_reset, tuple(answers))


def after(before, *events):
    """Return the world after these events."""
    for event in events:
        before = performed(before, event)[2].world
    return before


def _applying_late(before, after):
    """Return both worlds with servers that have not applied their last committed entry yet, where that is possible."""

    def late(state, at_least=0):
        return replace(state, last_applied=max(state.last_applied - 1, state.log.first_index - 1, at_least))

    olds, news = {name: late(state) for name, state in before.servers.items()}, {}
    for name, new in after.servers.items():
        old = before.servers.get(name)
        if old is None or new is old:
            news[name] = olds.get(name, new)
        else:
            news[name] = late(new, at_least=olds[name].last_applied + (new.last_applied > old.last_applied))
    return replace(before, servers=FrozenMap(olds)), replace(after, servers=FrozenMap(news))


def _told(before, action, done):
    """Explain a step. Our servers apply entries as soon as they commit them, but no word may rely on that."""
    sentence = narrate(before, action, done)
    assert not (wrong := misnamed(sentence, action)), f"The caption names a wrong server: {wrong}"
    if not isinstance(action, Crash) and any(state.last_applied for state in done.world.servers.values()):
        late_before, late_after = _applying_late(before, done.world)
        assert narrate(late_before, action, replace(done, world=late_after)) == sentence
    return sentence


def explain(before, event):
    return _told(*performed(before, event))


def as_if(before, event, **outcome):
    return _told(*pretended(before, event, **outcome))


def caption(sentence):
    return f"{sentence.headline} | {sentence.reason}"
