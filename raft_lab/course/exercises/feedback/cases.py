"""Make small runs of an answer for the workbench, where no search has found one."""

from collections.abc import Iterable, Iterator
from dataclasses import asdict, replace
from itertools import islice

from raft_lab import Cluster, Server
from raft_lab.base.values import FrozenMap
from raft_lab.check.compare.situations.drawn import Drawn
from raft_lab.check.compare.situations.situation import Crash, Situation
from raft_lab.check.counterexample import played
from raft_lab.raft import Log, State
from raft_lab.raft.messages import AppendEntriesReply
from raft_lab.raft.state import Follower, Leader, Receive
from raft_lab.sim import Action, World, actions
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.why.steps import trace_of

_MAX_SERVERS = 5
_CANDIDATES = 12  # situations from which the one for a right answer is chosen
_AFTERWARDS = 10  # steps


def run_of_case(situation: Situation, server: type[Server], drawn: Iterable[Drawn] = ()) -> Cluster | None:
    """Return a run whose only step is this situation, or None if no cluster can take that step.

    If the situation is among the `drawn` ones, the other servers are those of its run.
    """
    state, event = situation.state, situation.event
    world = next((one.world() for one in drawn if one.situation == situation), None)
    if world is None or (isinstance(event, Receive) and event.message not in world.network):
        # The invariants would take the missing servers and the missing history for mistakes.
        server = type(server.__name__, (server,), {"promises": frozenset(), "__module__": server.__module__})
        servers = FrozenMap({each.id: each for each in (state, *_known_followers(situation))})
        world = World(servers, Ghosts(Log(state.log.snapshot)).observe(state, server))
    if not state.extra:
        state = replace(state, extra=server.initial(state.id, state.log).extra)
    # An equal state or message is not enough: only the situation's own numbers show a comparison with `is`.
    world = replace(world, servers=world.servers.with_item(state.id, state), network=FrozenMap(), behaviour=server)
    world = world.plus([event.message] if isinstance(event, Receive) else [])
    action = _action_for(situation)
    if action is None or action.refusal(world):
        return None
    return played(Cluster.at(world, now_us=situation.now), [action])


def _known_followers(situation: Situation) -> Iterator[State]:
    """Yield a leader's followers, with the entries that are confirmed or committed. Nothing is known of other logs."""
    leader = situation.state
    if not isinstance(leader.role, Leader):
        return
    message = situation.event.message if isinstance(situation.event, Receive) else None
    for name, progress in leader.role.progress.items():
        stored = max(progress.match_index, leader.commit_index)
        if message and message.src == name:
            if not (isinstance(message, AppendEntriesReply) and message.success):
                continue
            if message.term != leader.current_term:
                continue
            stored = max(stored, message.match_index)
        log = leader.log.truncate(stored + 1) if stored < leader.log.last_index else leader.log
        yield replace(leader, id=name, voted_for=None, log=log, role=Follower(leader.id))


def can_happen(situation: Situation) -> bool:
    """Return whether a lab lets a server meet this event. It refuses a needless snapshot, for example."""
    action = _action_for(situation)
    return not (isinstance(action, actions.OnServer) and action.refused_by(situation.state))


def _action_for(situation: Situation) -> Action | None:
    name, event = situation.state.id, situation.event
    if isinstance(event, Receive):
        return actions.Deliver(event.message)
    if isinstance(event, Crash):
        return actions.Crash(name)
    kinds = (kind for kind in actions.OnServer.__subclasses__() if vars(kind).get("causes") is type(event))
    return next((kind(name, *asdict(event).values()) for kind in kinds), None)


def run_at_work(answer: type[Server], drawn: list[Drawn]) -> Cluster | None:
    """Return a short run from the small situation in which most of the answer's lines run. It is at that step."""
    small = [one for one in drawn if len(one.run.start.servers) <= _MAX_SERVERS or one is drawn[0]]
    sample = islice(small, 0, None, max(1, len(small) // (2 * _CANDIDATES)))
    runs = filter(None, (run_of_case(one.situation, answer, [one]) for one in islice(sample, _CANDIDATES)))
    cluster = max(runs, key=_worth_of, default=None)
    if cluster is not None:
        first = cluster.now
        cluster.step(_AFTERWARDS)
        cluster.goto(first)
    return cluster


def _worth_of(cluster: Cluster) -> tuple[bool, int]:
    """Return whether a case has several servers, and how many of the student's lines run in it."""
    start, visits = cluster.tape.start.world, trace_of(cluster.now).visits
    lines = {(visit.call.function, visit.number) for visit in visits if visit.call.function.is_students}
    return len(start.servers) > 1, len(lines)
