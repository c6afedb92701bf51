"""Explain why a cluster makes no progress.

The present step may prove that no server can exchange messages with a quorum. The explanations are cautious: if
progress may still be possible, they say nothing.
"""

from collections.abc import Callable, Collection

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.words import names
from raft_lab.raft import Candidate, Configuration, Leader, State, messages as rpc
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.flights import Flight
from raft_lab.sim.own_quorums import quorums_in
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

_NEVER_US = 10**18  # how long a message takes if it cannot arrive
_ANY_TIME_US = _NEVER_US - 1  # long enough for every message that can arrive at all
_WHOLE_LOG = 10**18  # an index beyond the end of every log


def why_stuck(step: Step) -> str:
    """Return why nothing will be committed until the user changes something, or '' if that is not certain."""
    running = _running(step.world)
    if not _can_judge(step.world, running):
        return ""
    leaders = [state for state in running if state.is_leader]
    # A leader waits for answers however long they take. A candidate waits only until its next election.
    patience_us = _ANY_TIME_US if leaders else _longest_timeout_us(step, running)
    outlook = _Outlook(step, leaders, patience_us)
    if any(outlook.may_make_progress(state) for state in running):
        return ""
    if leaders:
        return why_waiting(step, max(leaders, key=lambda state: state.current_term))
    return _why_no_election(step, running)


def why_waiting(step: Step, leader: State) -> str:
    """Return what keeps a leader from committing its next entry, or '' if it can exchange messages with a quorum."""
    index = _next_entry_to_commit(leader)
    counted = {peer for peer in leader.configuration.members if _round_trip_us(step, leader.id, peer) < _NEVER_US}
    if index is not None and isinstance(leader.role, Leader):  # a server that has already stored the entry counts, too
        counted |= {peer for peer, progress in leader.role.progress.items() if progress.match_index >= index}
    quorums = quorums_in(step.world)
    if quorums.can_commit(leader.configuration, counted):
        return ""
    missing = _missing_servers(step.world, leader.configuration, quorums.copies_needed, counted, leader.id)
    if index is None:
        return f"New entries will need {missing}."
    return f"Entry {index} waits for {missing}."


def _running(world: World) -> list[State]:
    return [state for name, state in world.servers.items() if not world.standstill(name)]


def _can_judge(world: World, running: list[State]) -> bool:
    """Return whether we can be certain that these servers are stuck, if Raft would be.

    We know what our own handlers do. Of any others, we know only that they can do nothing without a quorum.
    """
    if not _needs_quorums(world.behaviour):
        return False
    running_names = [state.id for state in running]
    quorums = quorums_in(world)
    is_a_quorum_running = any(
        quorums.can_elect(state.configuration, running_names) or quorums.can_commit(state.configuration, running_names)
        for state in running
    )
    return _is_unchanged(world.behaviour) or not is_a_quorum_running


def _needs_quorums(behaviour: Behaviour) -> bool:
    """Return whether these servers need the quorums that their class declares."""
    promises_nothing = ServerTraits(behaviour).declared_promises == frozenset()  # such as `Copy`, which is not Raft
    return not promises_nothing and "separate majorities" not in ServerTraits(behaviour).rules_off


def _is_unchanged(behaviour: Behaviour) -> bool:
    """Return whether this is one of our own classes, with all of its rules."""
    is_our_class = isinstance(behaviour, type) and is_all_ours(behaviour)
    return is_our_class and not ServerTraits(behaviour).rules_off


def _longest_timeout_us(step: Step, running: list[State]) -> int:
    """Return the longest election timeout that a running server can have, given the speed of its clock."""
    timing = step.schedule.timing
    _, longest_us = timing.election_timeout_us
    return max((timing.lasts(state.id, longest_us) for state in running), default=0)


def _log_rank(state: State) -> tuple[int, int]:
    """Return a key that is larger for more up-to-date logs (section 5.4.1)."""
    return state.log.last_term, state.log.last_index


def _next_entry_to_commit(leader: State) -> int | None:
    """Return the index of the first uncommitted entry of the leader's own term, or None if there is none."""
    for index in range(leader.commit_index + 1, leader.log.last_index + 1):
        if leader.log.term(index) == leader.current_term:
            return index
    return None


# The explanations


def _why_no_election(step: Step, running: list[State]) -> str:
    """Say why none of the servers with the best chances can win an election."""
    behaviour = step.world.behaviour
    quorums = quorums_in(step.world)
    candidates = running or list(step.world.servers.values())
    if not ServerTraits(behaviour).votes_carry_entries:  # in Paxos, a candidate's log does not matter
        best_rank = max(map(_log_rank, candidates))
        candidates = [state for state in candidates if _log_rank(state) == best_rank]
    configuration = candidates[0].configuration
    running_names = {state.id for state in running}
    if not quorums.can_elect(configuration, running_names):
        return f"An election needs {_missing_servers(step.world, configuration, quorums.votes_needed, running_names)}."
    trip_us = min(_round_trip_to_quorum_us(step, candidate.id, configuration) for candidate in candidates)
    if trip_us == _NEVER_US:
        no_server = "No server" if ServerTraits(behaviour).votes_carry_entries else "No server with the latest entries"
        voters = "a majority" if quorums.are_majorities else "enough voters"
        return f"{no_server} can exchange messages with {voters}, so none can win an election."
    timeout_us = _longest_timeout_us(step, running)
    return (
        f"The round trip ({trip_us / 1000:g} ms) is longer than the longest election timeout "
        f"({timeout_us / 1000:g} ms), so votes come too late."
    )


def _missing_servers(
    world: World,
    configuration: Configuration,
    quorum_size: Callable[[Collection[str]], int | None],
    counted: Collection[str],
    leader: str = "",
) -> str:
    """Name the servers that a quorum needs besides `counted`, as in "one of S2 and S3, which are down".

    Servers that are running are described as cut off from `leader`. It can be left out if all of those are counted.
    """

    def shortfall(voters: frozenset[str]) -> int:
        return (quorum_size(voters) or 0) - len(voters.intersection(counted))

    is_size_known = quorum_size(configuration.voters) is not None
    if not is_size_known:
        voters = configuration.old | configuration.voters
    elif configuration.is_joint and shortfall(configuration.old) > 0:
        voters = configuration.old
    else:
        voters = configuration.voters
    absent, needed = sorted(voters.difference(counted)), shortfall(voters)
    causes = " or ".join(sorted({_why_absent(world, name, leader) for name in absent}))
    if not absent:
        return "a quorum, but not even all voters are one"
    if len(absent) == 1:
        return f"{absent[0]}, which is {causes}"
    if not is_size_known:
        return f"one or more of {names(absent)}, which are {causes}"
    if needed == len(absent):
        return f"{names(absent)}, which are {causes}"
    if needed == 1:
        return f"one of {names(absent)}, which are {causes}"
    return f"{needed} of {names(absent)}, which are {causes}"


def _why_absent(world: World, name: str, leader: str) -> str:
    if name in world.crashed:
        return "down"
    if name in world.paused:
        return "paused"
    return f"cut off from {leader}"


# Whether progress is possible


class _Outlook:
    """The best that can happen from one step on, if the user changes nothing.

    An answer counts if it has already arrived, is on its way, or would take at most `patience_us`.
    """

    def __init__(self, step: Step, leaders: list[State], patience_us: int) -> None:
        self._step = step
        self._leaders = leaders
        self._patience_us = patience_us
        self._answers_under_way = _answers_under_way(step)

    def may_make_progress(self, server: State) -> bool:
        """Return whether a running server may still win an election or commit something."""
        heard_leaders = [leader for leader in self._leaders if self._can_reach(leader, server)]
        if self._quorum_may_confirm_more(server, heard_leaders):
            return True
        return self._gets_late_entries(server, {leader.id for leader in heard_leaders})

    def _quorum_may_confirm_more(self, server: State, heard_leaders: list[State]) -> bool:
        """Return whether a quorum may support the server beyond what is committed, with votes or stored entries."""

        def support(peer: str) -> int:
            if self._may_follow(server, peer, hears_a_leader=bool(heard_leaders)):
                return _WHOLE_LOG
            return _support_so_far(server, peer)

        committed = self._step.world.ghosts.committed.last_index
        # A leader may send the server its own configuration, so a quorum of that one is enough, too.
        for configuration in (state.configuration for state in (server, *heard_leaders)):
            supporters = [peer for peer in configuration.members if support(peer) > committed]
            if self._are_enough(server, configuration, supporters, hears_a_leader=bool(heard_leaders)):
                return True
        return False

    def _are_enough(
        self, server: State, configuration: Configuration, supporters: list[str], hears_a_leader: bool
    ) -> bool:
        """Return whether the server can make progress with these supporters. With majorities, all cases are alike."""
        quorums = quorums_in(self._step.world)
        can_elect = quorums.can_elect(configuration, supporters)
        can_commit = quorums.can_commit(configuration, supporters)
        if server.is_leader:
            return can_commit
        if hears_a_leader and not isinstance(server.role, Candidate):
            return can_elect and can_commit  # another leader that cannot commit would be no progress
        return can_elect

    def _can_reach(self, sender: State, receiver: State) -> bool:
        return _one_way_us(self._step, sender.id, receiver.id) < _NEVER_US

    def _may_follow(self, server: State, peer: str, hears_a_leader: bool) -> bool:
        """Return whether `peer` may yet accept the server as its leader, and then store everything that it sends."""
        if not self._answers_in_time(server.id, peer):
            return False
        if hears_a_leader:  # it leads itself, or a leader can bring its log up to date
            return True
        if ServerTraits(self._step.world.behaviour).votes_carry_entries:
            return True
        return _log_rank(server) >= _log_rank(self._step.world.servers[peer])  # the election restriction

    def _answers_in_time(self, server: str, peer: str) -> bool:
        if (server, peer) in self._answers_under_way:
            return True
        return _round_trip_us(self._step, server, peer) <= self._patience_us

    def _gets_late_entries(self, server: State, present_leaders: set[str]) -> bool:
        """Return whether entries from a former leader can still arrive. They could change everything."""
        world = self._step.world
        with_entries = (m for m in world.network if isinstance(m, rpc.AppendEntries | rpc.InstallSnapshot))
        return any(m.dst == server.id and m.src not in present_leaders and not world.blocked(m) for m in with_entries)


def _support_so_far(server: State, peer: str) -> int:
    """Return up to which index `peer` has already supported the server. A vote is support for the whole log."""
    match server.role:
        case Leader(progress) if peer in progress:
            return progress[peer].match_index
        case Candidate(votes) if peer in votes:
            return _WHOLE_LOG
    return 0


def _answers_under_way(step: Step) -> set[tuple[str, str]]:
    """Return pairs of a server and a peer whose vote or confirmation may still arrive in time."""
    pairs = set()
    for flight in step.schedule.flights:
        m = flight.message
        if step.world.blocked(m):
            continue
        match m:
            case rpc.AppendEntriesReply() | rpc.InstallSnapshotReply():
                pairs.add((m.dst, m.src))
            case rpc.RequestVoteReply() if _is_before_next_election(step, m.dst, m.term, flight.due_us):
                pairs.add((m.dst, m.src))
            case rpc.RequestVote() if _is_before_next_election(step, m.src, m.term, _reply_due_us(step, flight)):
                pairs.add((m.src, m.dst))
    return pairs


def _is_before_next_election(step: Step, candidate: str, term: int, due_us: int) -> bool:
    """Return whether the candidate will still be in `term` at the time `due_us`."""
    timer = step.schedule.timers.get((candidate, "election"))
    return timer is not None and due_us <= timer.due_us and term == step.world.servers[candidate].current_term


# The shortest times that messages take


def _reply_due_us(step: Step, request: Flight) -> int:
    return request.due_us + _one_way_us(step, request.message.dst, request.message.src, is_answer=True)


def _round_trip_to_quorum_us(step: Step, server: str, configuration: Configuration) -> int:
    """Return the shortest time in which a server can get answers from enough voters to be elected."""
    quorums = quorums_in(step.world)
    trips_us = {peer: _round_trip_us(step, server, peer) for peer in configuration.members}
    for limit_us in sorted(trips_us.values()):
        if quorums.can_elect(configuration, [peer for peer, trip_us in trips_us.items() if trip_us <= limit_us]):
            return limit_us
    return _NEVER_US


def _round_trip_us(step: Step, server: str, peer: str) -> int:
    """Return the shortest time from a request to its answer."""
    if server == peer:
        return 0
    return min(_NEVER_US, _one_way_us(step, server, peer) + _one_way_us(step, peer, server, is_answer=True))


def _one_way_us(step: Step, src: str, dst: str, is_answer: bool = False) -> int:
    world, timing = step.world, step.schedule.timing
    if dst not in world.servers or world.standstill(dst) or (src, dst) in world.cuts:
        return _NEVER_US
    if link_us := step.schedule.latency_us(src, dst):
        return link_us
    shortest_us, _ = timing.answer_us if is_answer and timing.answer_us else timing.latency_us
    return shortest_us
