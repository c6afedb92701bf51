"""Why a cluster makes no progress: its present step may prove that no server can exchange messages with a quorum."""

from collections.abc import Collection
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.raft import Candidate, Configuration, Leader, State, messages as rpc
from raft_lab.sim.tape import Step

_NEVER_US = 10**18


def why_stuck(step: Step) -> str:
    """Return why nothing will be committed until somebody changes something, or '' if that is not certain."""
    world, timing = step.world, step.schedule.timing
    up = {name: state for name, state in world.servers.items() if not world.standstill(name)}
    leader = max((state for state in up.values() if state.is_leader), key=lambda s: s.current_term, default=None)
    longest_us = max((timing.lasts(name, timing.election_timeout_us[1]) for name in up), default=0)
    behaviour: Any = world.behaviour
    off = getattr(behaviour, "rules_off", ())
    is_raft = getattr(behaviour, "promises", True) and "separate majorities" not in off
    if off or not (isinstance(behaviour, type) and is_all_ours(behaviour)):  # then only a missing majority is certain
        is_raft = is_raft and not any(state.configuration.has_quorum(up) for state in up.values())
    if not is_raft or _may_go_on(step, up, _NEVER_US - 1 if leader else longest_us):
        return ""
    if leader:
        return why_waiting(step, leader)
    ranks = {name: (state.log.last_term, state.log.last_index) for name, state in (up or world.servers).items()}
    best = [world.servers[name] for name, rank in ranks.items() if rank == max(ranks.values())]
    if not best[0].configuration.has_quorum(up):
        return f"An election needs {_missing(step, best[0].configuration, up)}."
    trips_us = ({peer: -_trip_us(step, state.id, peer) for peer in world.servers} for state in best)
    trip_us = -max(best[0].configuration.quorum_min(trips.__getitem__) for trips in trips_us)
    if trip_us == _NEVER_US:
        return "No server with the latest entries can exchange messages with a majority, so none can win an election."
    trip, timeout = f"{trip_us / 1000:g} ms", f"{longest_us / 1000:g} ms"
    return f"The round trip ({trip}) is longer than the longest election timeout ({timeout}), so votes come too late."


def why_waiting(step: Step, leader: State) -> str:
    """Return what keeps a leader from committing its next entry, or '' if it can exchange messages with a quorum."""
    log, progress = leader.log, leader.role.progress if isinstance(leader.role, Leader) else {}
    later = range(leader.commit_index + 1, log.last_index + 1)
    entry = next((index for index in later if log.term(index) == leader.current_term), 0)
    stored = {peer for peer in progress if entry and progress[peer].match_index >= entry}
    reached = stored | {peer for peer in leader.configuration.members if _trip_us(step, leader.id, peer) < _NEVER_US}
    if leader.configuration.has_quorum(reached):
        return ""
    missing = _missing(step, leader.configuration, reached, leader.id)
    return f"Entry {entry} waits for {missing}." if entry else f"New entries will need {missing}."


def _missing(step: Step, configuration: Configuration, reached: Collection[str], leader: str = "") -> str:
    """Name the servers that a majority needs besides `reached`, and say what keeps them away."""
    from raft_lab.base.words import names  # most runs need no words

    halves = [half for half in (configuration.old, configuration.voters) if half]
    half = next(half for half in halves if len(half.intersection(reached)) <= len(half) // 2)
    absent, count = sorted(half.difference(reached)), len(half) // 2 + 1 - len(half.intersection(reached))
    some = "" if count == len(absent) else "one of " if count == 1 else f"{count} of "
    down, paused = step.world.crashed, step.world.paused
    why = {"down" if name in down else "paused" if name in paused else f"cut off from {leader}" for name in absent}
    return f"{some}{names(absent)}, which {'is' if len(absent) == 1 else 'are'} {' or '.join(sorted(why))}"


def _may_go_on(step: Step, up: dict[str, State], patience_us: int) -> bool:
    """Return whether a server may win an election or commit something before somebody changes something.

    Answers count if they take at most `patience_us`, arrived earlier, or are on their way.
    """
    world, coming = step.world, _coming(step)
    ranks = {name: (state.log.last_term, state.log.last_index) for name, state in world.servers.items()}

    def may(server: State) -> bool:
        leaders = {s.id: s for s in up.values() if s.is_leader and _one_way_us(step, s.id, server.id) < _NEVER_US}

        def confirms(peer: str) -> int:
            """Return how much of the server's log the peer may confirm. A vote confirms all of it."""
            in_time = _trip_us(step, server.id, peer) <= patience_us or (server.id, peer) in coming
            if in_time and (leaders or ranks[server.id] >= ranks[peer]):
                return _NEVER_US
            match server.role:
                case Leader(progress) if peer in progress:
                    return progress[peer].match_index
                case Candidate(votes) if peer in votes:
                    return _NEVER_US
            return 0

        configurations = {server.configuration, *(leader.configuration for leader in leaders.values())}
        if any(c.quorum_min(confirms) > world.ghosts.committed.last_index for c in configurations):
            return True
        news = [m for m in world.network if isinstance(m, rpc.AppendEntries | rpc.InstallSnapshot)]
        return any(m.dst == server.id and m.src not in leaders and world.blocked(m) is None for m in news)

    return any(map(may, up.values()))


def _coming(step: Step) -> set[tuple[str, str]]:
    """Return pairs of a server and a peer whose vote or confirmation may still arrive in time."""
    found = set[tuple[str, str]]()
    for flight in step.schedule.flights:
        message, due_us, server, peer = flight.message, flight.due_us, flight.message.dst, flight.message.src
        in_time = isinstance(message, rpc.AppendEntriesReply | rpc.InstallSnapshotReply)
        if isinstance(message, rpc.RequestVote):
            server, peer, due_us = peer, server, due_us + _one_way_us(step, server, peer, is_answer=True)
        if isinstance(message, rpc.RequestVote | rpc.RequestVoteReply):
            timer = step.schedule.timers.get((server, "election"))
            is_current = message.term == step.world.servers[server].current_term
            in_time = is_current and timer is not None and due_us <= timer.due_us
        if in_time and step.world.blocked(message) is None:
            found.add((server, peer))
    return found


def _trip_us(step: Step, one: str, other: str) -> int:
    """Return the shortest time from a request to its answer."""
    there_us, back_us = _one_way_us(step, one, other), _one_way_us(step, other, one, is_answer=True)
    return 0 if one == other else min(_NEVER_US, there_us + back_us)


def _one_way_us(step: Step, src: str, dst: str, is_answer: bool = False) -> int:
    world, timing = step.world, step.schedule.timing
    if dst not in world.servers or world.standstill(dst) or (src, dst) in world.cuts:
        return _NEVER_US
    usual_us = (timing.answer_us if is_answer and timing.answer_us else timing.latency_us)[0]
    return step.schedule.latency_us(src, dst) or usual_us
