"""Go through a finished run again, and try what else could have happened after each of its steps.

The server that took the step gets a late or repeated message, a rival's request for its vote, an order or a timeout.
It gets each of them as it is, and also after a restart. Each surprise happens in a fork, and is judged as usual.

Trying them all would take too long, and most are alike. So we describe a surprise by the comparisons that a handler
could make, and a server by a few traits. A surprise is skipped if its like has already met each of these traits.
"""

from collections.abc import Collection, Hashable, Iterator, Sequence

from raft_lab.check.directed_runs.ledger import Ledger
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.check.directed_runs.trial import Trial
from raft_lab.raft import Message, State
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply
from raft_lab.raft.state import OWN_FIELDS, Candidate, Leader
from raft_lab.sim.actions import Deliver

_Description = tuple[Hashable, ...]
_LEFTOVERS = {"votes", "next_index", "match_index"}  # almost every page keeps these from an earlier role
_LONG_LOG = 8  # from this length on, one more entry is no reason to try again
_FAR = 5  # terms or entries
_MOST_TIMEOUTS = 3  # that a rival may need to reach a term


class Surprises:
    """Tries surprises on one page, and remembers which kinds have been judged.

    Args:
        handled: the classes of the messages that the page handles. The engine needs no surprises.
    """

    def __init__(self, handled: Collection[type]) -> None:
        self._handled = handled
        self._judged: dict[_Description, set[Hashable]] = {}

    def note(self, steps: Sequence[ServerStep]) -> None:
        """Record the messages of a run that has passed, so that no surprise repeats them."""
        for step in steps:
            if step.message and type(step.message) in self._handled:
                self._is_new(_kind_of(step.message, step.old, step.ledger), _traits(step.old))

    def try_along(self, run: Trial, steps: Sequence[ServerStep]) -> None:
        """Lead a new cluster through these steps, with surprises after each. Raise `Broken` at a mistake."""
        visited = set()
        for step in steps:
            run.follow(step)
            state, noted = step.new, frozenset(step.changed_own_fields - _LEFTOVERS)
            place = (step.key, _traits(state), min(state.log.last_index, _LONG_LOG), noted)
            if place not in visited and state.id not in run.world.crashed:
                visited.add(place)
                self._try_messages(run, state, step.ledger)
                if AppendEntriesReply in self._handled:
                    self._try_orders_and_timers(run, state)

    def _try_messages(self, run: Trial, state: State, ledger: Ledger) -> None:
        name, general = state.id, _traits(state)
        traits = {peer: general + _memory(run, state, peer) for peer in run.names}
        late = [m for m in run.sent if m.dst == name and type(m) in self._handled]
        for message in (*late, *_possible_requests(run, state)):
            kind = _kind_of(message, state, ledger)
            if self._is_new(kind, traits[message.src]):
                _deliver(run.fork(), message)
            has_own_vote = message.term == state.current_term and state.voted_for == name
            if self._is_new(kind, (("restarted", has_own_vote),)):
                _deliver(run.fork().reboot(name), message)

    def _try_orders_and_timers(self, run: Trial, state: State) -> None:
        """Also let each peer be the only one that answers, in clusters in which that must not be enough."""
        name, role = state.id, type(state.role)
        if self._is_new(("order or timer", role), _traits(state) + _memory(run, state, name)):
            for fork in (run.fork(), run.fork().reboot(name)):
                fork.order(name).send_heartbeats(name).timeout(name)
        for peer in run.others(name) if len(run.names) > 3 else ():
            if run[peer].current_term <= state.current_term and run[peer].log == state.log:
                relation = (peer == state.leader_id, peer == state.voted_for)
                if self._is_new(("one answer", role), (relation, *_memory(run, state, peer))):
                    run.fork().order(name).timeout(name).ask_latest(name, peer)

    def _is_new(self, kind: _Description, traits: _Description) -> bool:
        """Return whether this kind of surprise has yet to meet one of these traits, and record that it does now."""
        judged = self._judged.setdefault(kind, set())
        if judged.issuperset(traits):
            return False
        judged.update(traits)
        return True


def _possible_requests(run: Trial, voter: State) -> Iterator[RequestVote]:
    """Yield the requests that other servers would send if their timers ran out, for the terms around the voter's."""
    for name in run.others(voter.id):
        rival = run[name]
        for term in range(voter.current_term - 1, voter.current_term + 2):
            if 0 < term - rival.current_term <= _MOST_TIMEOUTS:
                yield RequestVote(name, voter.id, term, rival.log.last_index, rival.log.last_term)


def _deliver(run: Trial, message: Message) -> None:
    """Deliver a surprise. If the server remembers it, repeat it or go on, because the harm may only show later."""
    old = run[message.dst]
    if message in run.sent:
        run.do(Deliver(message))
    else:
        _campaign(run, message)
    if run.steps[-1].changed_own_fields - _LEFTOVERS:
        run.fork().do(run.steps[-1].action)
    new = run[old.id]
    if new.current_term == old.current_term and new != old:
        if isinstance(old.role, Candidate):
            run.ask_latest(old.id, *run.others(old.id))
        elif old.is_leader:
            run.order(old.id).ask_latest(old.id, *run.others(old.id))


def _campaign(run: Trial, request: Message) -> None:
    """Let a rival really send such a request, because a page may add its own fields. Then deliver it."""
    rival = run[request.src]
    if rival.is_leader:
        run.reboot(rival.id)
    run.timeout(*[rival.id] * (request.term - rival.current_term)).deliver_latest(rival.id, request.dst)


def _traits(state: State) -> _Description:
    """Describe a server without names and numbers."""
    log = state.log
    vote = {state.leader_id: "leader", state.id: "itself", None: "free"}.get(state.voted_for, "another")
    has_support = isinstance(state.role, Candidate) and len(state.role.votes) > 1
    return (
        (type(state.role), vote, state.leader_id is None, has_support),
        ("terms since its last entry", min(state.current_term - log.last_term, 2)),
        ("committed", state.commit_index == 0, state.commit_index == log.last_index),
    )


def _memory(run: Trial, state: State, peer: str) -> _Description:
    """Describe each field that the page has added by what it could mean: a flag, this peer, this term, or an index."""
    traits = []
    for name, value in state.extra.get(OWN_FIELDS, ()):
        if name not in _LEFTOVERS:
            committed = run.world.ghosts.committed
            index = min(value, state.log.last_index) if isinstance(value, int) else 0
            is_uncommitted = index > state.log.common_with(committed)
            traits.append((name, bool(value), repr(peer) in repr(value), value == state.current_term, is_uncommitted))
    return tuple(traits)


def _kind_of(m: Message, state: State, ledger: Ledger) -> _Description:
    """Describe a message by how it compares with its receiver's state."""
    log = state.log
    details: _Description = ()
    match m:
        case RequestVote():
            is_free = m.term > state.current_term or state.voted_for in (None, m.src)
            details = (is_free, _compare(m.last_log_term, log.last_term), _compare(m.last_log_index, log.last_index))
            if is_free and m.term >= state.current_term:
                details += (m.last_log_index == 0, abs(m.last_log_index - log.last_index) > _FAR)
        case RequestVoteReply():
            details = (m.vote_granted, isinstance(state.role, Candidate) and m.src in state.role.votes)
        case AppendEntries():
            reach = m.prev_log_index + len(m.entries)
            details = (log.matches(m.prev_log_index, m.prev_log_term), bool(m.entries), _compare(reach, log.last_index))
            if m.term >= state.current_term:
                is_overtaken = reach < ledger.confirmed.get((m.dst, m.term), 0)
                details += (is_overtaken, m.leader_commit > state.commit_index, m.leader_commit >= reach)
        case AppendEntriesReply() if isinstance(state.role, Leader):
            details = (m.success, _compare(m.match_index, log.last_index), m.match_index > state.commit_index)
        case AppendEntriesReply():
            details = (m.success,)
    return (type(m), _compare(m.term, state.current_term), *details)


def _compare(one: int, other: int) -> int:
    return (one > other) - (one < other)
