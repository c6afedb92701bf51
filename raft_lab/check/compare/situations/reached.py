"""Find the situations that servers get into: search briefly from many starting points, and note what happens there."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace

from raft_lab.base.errors import HandlerError
from raft_lab.check.compare.situations.situation import Crash, Situation
from raft_lab.check.search.moves import Bounds
from raft_lab.check.search.raft_system import Local, RaftSystem
from raft_lab.check.search.search import Search, Stop
from raft_lab.check.search.system import Bag
from raft_lab.raft import AppendEntries, Server, state as raft
from raft_lab.sim import ActionRefused, Cluster, World, scenarios
from raft_lab.sim.invariants.promised import without_users_invariants
from raft_lab.sim.scenarios import Director
from raft_lab.sim.switches.switching import with_rules

STATES = 250  # how many states of the cluster to search from each starting point


def _new_cluster(servers: int, *rules: str) -> Callable[[type[Server]], Cluster]:
    """Return a function that starts a new cluster, with these optional rules on."""
    return lambda server: Cluster(servers, server=with_rules(server, *rules))


def _with_leader(*rules: str) -> Callable[[type[Server]], Cluster]:
    """Return a function that starts three servers of which S1 leads the others."""
    return lambda server: scenarios.led(3, with_rules(server, *rules))


def _just_elected_with_a_command(server: type[Server]) -> Cluster:
    """S3 has elected S1, and a client has sent it a command. No server knows its entries yet."""
    return Director(Cluster(3, server=server)).elect("S1", "S3").attempt("propose", "set x 1", "S1").cluster


def _two_leaders(server: type[Server]) -> Cluster:
    """S1 leads term 1 with S3's vote, but S3 has elected S2 since."""
    return Director(Cluster(3, server=server)).elect("S1", "S3").elect("S2", "S3").cluster


def _changing(server: type[Server]) -> Cluster:
    """S1 is changing the voters to S1, S4 and S5, and S4's answer is on its way."""
    cluster = scenarios.ready_to_grow(server)
    cluster.reconfigure(voters={"S1", "S4", "S5"}, server="S1")
    return Director(cluster).deliver("S1", "S4").cluster


def _campaigning_in_a_change(server: type[Server]) -> Cluster:
    """S1 asks for votes in the middle of a change of the members. An earlier leader began it."""
    cluster = scenarios.half_joint(server)
    cluster.heal()
    cluster.timeout("S1")
    return Director(cluster).deliver("S1", "S2").deliver("S1", "S4").cluster


def _elected_in_a_change(server: type[Server]) -> Cluster:
    """S1 has won the election of `_campaigning_in_a_change`, and S2 has caught up."""
    director = Director(_campaigning_in_a_change(server)).deliver("S2", "S1").deliver("S4", "S1")
    return director.ask("S1", "S2", "AppendEntries", times=2).cluster


_STARTS: tuple[tuple[Callable[[type[Server]], Cluster], dict[str, int]], ...] = (
    (_new_cluster(1), {"commands": 1}),
    (_new_cluster(3), {"heartbeats": 1}),
    (_new_cluster(3), {"crashes": 1}),
    (_new_cluster(5), {}),
    (_new_cluster(3, "pre-vote", "leader stickiness"), {}),
    (_new_cluster(3, "slow disk"), {}),
    (_with_leader(), {"reads": 1, "heartbeats": 1, "commands": 1, "crashes": 1}),
    (_with_leader(), {"reconfigurations": 1, "single_changes": 1}),
    (_with_leader("pre-vote", "leader stickiness", "check-quorum"), {"heartbeats": 1}),
    (_just_elected_with_a_command, {}),
    (_two_leaders, {"heartbeats": 1}),
    (scenarios.voting_criteria, {"crashes": 1}),
    (scenarios.two_candidates, {"heartbeats": 1}),
    (scenarios.committed_without_s3, {"heartbeats": 1}),
    (scenarios.longer_but_older, {"heartbeats": 1}),
    (scenarios.log_conflict_start, {"crashes": 1}),
    (scenarios.figure_8_of_three, {"crashes": 1}),
    (scenarios.just_elected, {"heartbeats": 1, "reads": 1}),
    (scenarios.with_a_session, {"heartbeats": 1, "commands": 1, "compactions": 1, "retries": 1}),
    (scenarios.needs_snapshot, {"heartbeats": 1}),
    (scenarios.snapshot_of_the_talk_start, {"compactions": 1, "heartbeats": 1}),
    (scenarios.stray_tail_start, {"commands": 1}),
    (_changing, {}),
    (_campaigning_in_a_change, {}),
    (_elected_in_a_change, {}),
)
"""Where servers start, and what may happen there besides messages, elections and restarts."""


class _MessagesStay(RaftSystem):
    """A system in which no message leaves the network. It can be delayed and duplicated, so it may arrive any time."""

    def after(self, bag: Bag, taken: int | None, sent: tuple[int, ...]) -> Bag:
        return tuple(sorted({*bag, *sent}))


def reached(server: type[Server]) -> Iterator[Situation]:
    """Yield the situations that servers of this class get into. They are always the same, the nearest ones first."""
    for start, limits in _STARTS:
        with suppress(ActionRefused, HandlerError):  # a wrong class may not get to this starting point
            with without_users_invariants():
                world = start(server).world
            system = _search_from(world, limits)
            yield from _steps_made_in(system)
            for state in _running_states_in(system):
                yield from (Situation(state, event) for event in _other_events(state))


def _search_from(world: World, limits: dict[str, int]) -> RaftSystem:
    """Search briefly, and return the system, which remembers all steps and states."""
    states = world.servers.values()
    more_terms = 1 if world.ghosts.votes else 2  # a new cluster needs a first election before anything else
    term = max(state.current_term for state in states) + more_terms
    log = max(state.log.last_index for state in states) + 2
    system = _MessagesStay(world, Bounds(term=term, log=log, **limits), invariants=())
    with suppress(HandlerError):  # the steps up to the error are still useful
        if Search(system).run(states=STATES).stopped is Stop.INTERRUPTED:
            raise KeyboardInterrupt  # callers remember these situations, so they must be complete
    return system


def _steps_made_in(system: RaftSystem) -> Iterator[Situation]:
    for state, event in system.behaviour.outcomes:
        if state.disk is not None and event != raft.DiskWritten():
            continue  # what waits for a slow disk is compared when it is written
        yield Situation(state, event)
        if isinstance(event, raft.Receive) and isinstance(event.message, AppendEntries):
            # Other correct leaders might send a bare heartbeat instead.
            yield Situation(state, raft.Receive(replace(event.message, entries=())))


def _running_states_in(system: RaftSystem) -> list[raft.State]:
    """Return the different states of servers that are up, and are not waiting for their disks."""
    servers = [local for local in system.locals.seen if isinstance(local, Local)]
    return list(dict.fromkeys(local.state for local in servers if not local.crashed and local.state.disk is None))


def _other_events(state: raft.State) -> Iterator[raft.Event | Crash]:
    """Yield what clients and administrators may ask of a server in this state, and what its own timers may do."""
    others = sorted(state.configuration.voters - {state.id})
    yield Crash()
    yield raft.ClientRequest("add x 1")
    yield raft.ReadRequest("r")
    if state.last_applied > state.log.snapshot.last_included_index:
        yield raft.Compact()
    yield raft.TransferLeadership(others[0] if others else state.id)
    if state.is_leader:
        yield from _events_of_a_leader(state, others)


def _events_of_a_leader(state: raft.State, other_voters: list[str]) -> Iterator[raft.Event]:
    voters = state.configuration.voters
    learners = state.configuration.learners
    yield raft.HeartbeatTimeout()
    yield raft.QuorumTimeout()
    yield raft.ClientRequest("add x 1", "alice", 1)
    yield raft.ReadRequest("r", "lease")
    yield raft.ReadRequest("r", "local")
    # Remove the leader or the first other voter in a single step.
    for removed in (state.id, *other_voters[:1]):
        yield raft.ChangeConfiguration(voters - {removed}, single=True)
    # By joint consensus, remove the second other voter; or replace all other voters with the learners.
    yield raft.ChangeConfiguration(voters - frozenset(other_voters[1:2]), learners)
    yield raft.ChangeConfiguration(frozenset({state.id}) | learners)
