"""Stage a whole election with one call."""

from collections.abc import Iterable

from raft_lab.base.errors import HandlerError
from raft_lab.base.words import names
from raft_lab.raft.messages import PreVote, PreVoteReply, RequestVote, RequestVoteReply
from raft_lab.raft.own_messages import is_own
from raft_lab.sim import actions
from raft_lab.sim.arguments import server_set
from raft_lab.sim.cluster.faults import Faults
from raft_lab.sim.cluster.rehearsal import Rehearsal
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.flights import Flight
from raft_lab.sim.tape import Step

_ABOUT_VOTES = (PreVote, PreVoteReply, RequestVote, RequestVoteReply)
_MOST_TIMEOUTS = 20  # a class may count timeouts, and start an election only after several


class Electing(Faults):
    """The method of `Cluster` that makes a server the leader."""

    def elect(self, server: str, voters: Iterable[str] | None = None) -> Step:
        """Let a server win an election, and return the step in which it wins. The clock does not move.

        Only the votes are delivered. The new leader's first messages stay in flight, and so does everything else.
        If the server ignores its timeout, the timer runs out again, up to 20 times.

        Args:
            server: the name of the candidate.
            voters: the servers that get its request. The others hear nothing of this election. By default, all that it
                can reach get it.

        Raises:
            ActionRefused: it cannot start an election, or cannot win. To watch it lose, use `timeout` and
                `deliver_all`.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(5)
            >>> cluster.elect("S1", voters=["S2", "S3"]).sentence.headline
            'S1 becomes the leader.'
            >>> cluster["S4"].current_term
            0
        """
        chosen = self.servers if voters is None else server_set(voters, self.servers)
        involved = {self.world.server(name).id for name in (server, *chosen)}
        with self.lock:
            rehearsal = Rehearsal(self)
            try:
                # The first attempt may only tell the candidate that its term is out of date.
                victory = _campaign(rehearsal, server, involved) or _campaign(rehearsal, server, involved)
            except HandlerError:
                rehearsal.keep()  # the author of the handler needs to see the steps that led there
                raise
            if victory is not None:
                rehearsal.keep()
                return victory
            new = (flight for flight in rehearsal.now.schedule.flights if flight.serial > self.schedule.serials)
            if own := sorted({type(flight.message).__name__ for flight in new if is_own(flight.message)}):
                raise ActionRefused(
                    f"{server} has not won, but elect delivers only Raft's votes, and not your {names(own)}. "
                    f"Call timeout({server!r}) and deliver_all() instead"
                )
            if not _has_reacted(server, self.now, rehearsal.now):
                raise ActionRefused(
                    f"{server} starts no election, although its election timer ran out many times. The clock does not "
                    f"move in elect, so if {server} waits for time to pass, call run_until(leader=True) instead"
                )
            votes = sorted(getattr(rehearsal.now.world.servers[server].role, "votes", ()))
            got = f"the votes of {names(votes)}" if len(votes) > 1 else "no other vote"
            raise ActionRefused(
                f"{server} cannot win: it gets {got}. To see why, call timeout({server!r}) and deliver_all(), and "
                "print cluster.history"
            )


def _has_reacted(server: str, before: Step, after: Step) -> bool:
    """Return whether a server has sent a message, or changed its term or role, between two steps."""
    old, new = before.world.servers[server], after.world.servers[server]
    has_sent = after.schedule.serials > before.schedule.serials or new.waiting != old.waiting
    return has_sent or (new.current_term, new.role) != (old.current_term, old.role)


def _campaign(rehearsal: Rehearsal, server: str, involved: set[str]) -> Step | None:
    """Play one election among some servers. Return the step in which the candidate wins, or None."""
    start = rehearsal.now
    earlier_flights = start.schedule.serials
    steps: list[Step] = []
    while len(steps) < _MOST_TIMEOUTS and not _has_reacted(server, start, rehearsal.now):
        steps.append(rehearsal.perform(actions.Timeout(server)))

    def votes_in_flight() -> list[Flight]:
        new = (flight for flight in rehearsal.now.schedule.flights if flight.serial > earlier_flights)
        return [flight for flight in new if isinstance(flight.message, _ABOUT_VOTES)]

    while True:
        world = rehearsal.now.world
        running = [name for name in sorted(involved) if not world.standstill(name)]
        if writing := [name for name in running if world.servers[name].disk is not None]:
            steps.append(rehearsal.perform(actions.WriteDisk(writing[0])))
        elif flights := votes_in_flight():
            message = flights[0].message
            arrives = message.dst in running and world.blocked(message) is None
            steps.append(rehearsal.perform(actions.Deliver(message) if arrives else actions.Drop(message)))
        else:
            return next((step for step in steps if step.world.servers[server].is_leader), None)
