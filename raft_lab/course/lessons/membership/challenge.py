"""Lesson 04's challenge: choose the steps that move a cluster, while its machines fail.

Each step is committed before the next one is chosen. So a run needs no messages, but only the list of servers.
"""

import itertools
from collections.abc import Iterable, Iterator, Set
from typing import NamedTuple

from raft_lab.base.words import names
from raft_lab.course.challenges.challenge import ChallengeRun, FaultScript
from raft_lab.course.challenges.transcript import HarmDone
from raft_lab.raft.membership import Configuration
from raft_lab.sim.choices import Choices

MACHINES = tuple(f"S{number}" for number in range(1, 10))
_DEEDS = {"add": "add {} as a learner", "promote": "promote {}", "remove": "remove {}", "transfer": "let {} lead"}
# The numbers of the present voters, and of the wanted ones
_MOVES = ("123 123", "123 124", "123 234", "123 12345", "12345 123", "12345 345", "123 456", "1 2", "123 3", "1234 256")
_DRAWN_RUNS = 150
_MAX_REPEATS = 3  # of one situation, since the last fault
_MAX_TURNS = 200


class Start(NamedTuple):
    """The cluster before a move, and the voters that it should have afterwards."""

    voters: frozenset[str]
    leader: str
    wanted: frozenset[str]


class Fault(NamedTuple):
    """An event before a turn: a server does "crash", "restart" or "win", or "join" as a learner."""

    turn: int
    kind: str
    server: str


class MovingRun(ChallengeRun):
    """Asks for one step after another, and carries each one out."""

    heading = "members"

    @staticmethod
    def scripts(choices: Choices) -> Iterator[FaultScript]:
        """Yield the usual moves without faults, then with up to two dead machines, and then drawn ones."""
        starts = [Start(_servers(old), "S1", _servers(new)) for old, new in map(str.split, _MOVES)]
        for count, start in itertools.product((0, 1, 2), starts):
            for dead in itertools.combinations(sorted(start.voters | start.wanted), count):
                yield FaultScript(tuple(Fault(0, "crash", server) for server in dead), start)
        for start, learner, turn in itertools.product(starts[:3], ("S4", "S9"), (0, 1, 2, 9)):
            yield FaultScript((Fault(0, "join", learner), Fault(turn, "crash", learner)), start)
        for _ in range(_DRAWN_RUNS):
            yield _drawn(choices)

    def play(self) -> None:
        """Go on until the answer says "done"."""
        voters, self.leader, self.wanted = self.script.start
        self.voters: set[str] = set(voters)
        self.learners: set[str] = set()
        self.caught_up: set[str] = set()
        self.healthy = set(MACHINES)
        self._have_voted = set(voters)
        self._tell(f"Ada wants only {_listed(self.wanted)} to vote.")
        next_step = self.start_a_copy()
        situations: list[tuple[object, ...]] = []
        for turn in range(_MAX_TURNS):
            for fault in self.script.events:
                if fault.turn == turn:
                    self._inject(fault)
                    situations.clear()  # a fault can undo a step, so an earlier situation may rightly come back
            situations.append(self._situation())
            if situations.count(situations[-1]) > _MAX_REPEATS:
                break
            step = next_step(*self._situation())
            if step == "done":
                self._check_the_end()
                return
            self.carry_out(step)
        raise HarmDone(self._why_it_never_ends())

    def _situation(self) -> tuple[object, ...]:
        """Return the arguments of `next_step`. They are copies, which the answer may change."""
        groups = (self.voters, self.learners, self.healthy, self.caught_up, self.wanted)
        voters, learners, healthy, caught_up, wanted = map(set, groups)
        return voters, learners, self.leader, healthy, caught_up, wanted

    # What the world does

    def _inject(self, fault: Fault) -> None:
        """Let a fault happen, unless it is impossible now, or no program could survive it."""
        server = fault.server
        match fault.kind:
            case "crash" if server in self.healthy and _has_majority(self.voters, self.healthy - {server}):
                self.healthy.remove(server)
                if server == self.leader:
                    self.leader = min(self.voters & self.healthy)
                self._tell(f"{server} fails.")
            case "restart" if server not in self.healthy:
                self.healthy.add(server)
                self._tell(f"{server} is back.")
            case "win" if server in (self.voters & self.healthy) - {self.leader}:
                self.leader = server
                self._tell(f"{server} wins an election.")
            case "join" if not self.learners and server not in self.voters:
                self.learners.add(server)
                self._tell(f"{server} is a learner already, from an earlier move.")

    def _under_repair(self) -> Set[str]:
        """Return the machines that are down, and without which the move cannot end. No others are sure to return."""
        down: frozenset[str] = self.wanted - self.healthy
        failed_voters = down & self._have_voted
        return down - failed_voters if _has_majority(self.wanted, self.wanted - failed_voters) else down

    def _let_time_pass(self) -> None:
        """Let the learner catch up. If it has, repair a machine."""
        down = self._under_repair()
        if copying := (self.learners & self.healthy) - self.caught_up:
            self.caught_up |= copying
            self._tell(f"You wait, and {_listed(copying)} catches up.")
        elif down:
            self.healthy.add(min(down))
            self._tell(f"You wait, and {min(down)} is repaired.")
        else:
            self._tell("You wait, and nothing changes.")

    # What the answer does

    def carry_out(self, step: object) -> None:
        """Do a step that the answer has returned."""
        match step:
            case "wait":
                self._let_time_pass()
            case (str(verb), str(server)) if verb in _DEEDS and server in MACHINES:
                self.transcript.tell(f"You {_DEEDS[verb].format(server)}.")
                do = {"add": self._add, "promote": self._promote, "remove": self._remove, "transfer": self._transfer}
                do[verb](server)
                self.transcript.add_state(self._members_in_words())
            case _:
                raise HarmDone(f'You return {step!r:.60}. A step is "wait", "done", or a pair such as ("add", "S4").')

    def _add(self, server: str) -> None:
        if server in self.voters | self.learners:
            raise HarmDone(f"The leader refuses to add {server}, because it is a member already.")
        if self.learners:
            raise HarmDone(f"The leader refuses to add {server}, because {_listed(self.learners)} is still a learner.")
        self.learners.add(server)

    def _promote(self, server: str) -> None:
        if server not in self.learners:
            raise HarmDone(f"The leader refuses to promote {server}, because it is not a learner.", "Learners first")
        if server not in self.healthy:
            raise HarmDone(f"{server} is down, so it would be a voter that cannot store any order.")
        if server not in self.caught_up:
            raise HarmDone(
                f"{server} is still copying the log, so it would be a voter that cannot store new orders.",
                "Learners first",
            )
        self.learners.remove(server)
        self.caught_up.remove(server)
        self.voters.add(server)
        self._have_voted.add(server)

    def _remove(self, server: str) -> None:
        if server not in self.voters | self.learners:
            raise HarmDone(f"The leader refuses to remove {server}, because it is not a member.")
        if server == self.leader:
            raise HarmDone(f"{server} leads, and refuses to remove itself.")
        had_a_margin = self._survives_a_crash(self.voters) and self._survives_a_crash(self.wanted)
        for group in (self.voters, self.learners, self.caught_up):
            group.discard(server)
        self.transcript.add_state(self._members_in_words())
        if not _has_majority(self.voters, self.healthy):
            raise HarmDone(f"The shop stops. Without {server}, the healthy voters are no majority.")
        if had_a_margin and not self._survives_a_crash(self.voters):
            victim = max((self.voters & self.healthy) - {self.leader}, default=self.leader)
            self.healthy.remove(victim)
            self._tell(f"{victim} fails.")
            raise HarmDone(
                f"One crash stops the shop. It would have survived if you had not removed {server} so early."
            )

    def _transfer(self, server: str) -> None:
        if server not in self.voters & self.healthy:
            reason = "it is down" if server in self.voters else "it is not a voter"
            raise HarmDone(f"Sales stop while the leader waits in vain: {server} cannot take over, because {reason}.")
        self.leader = server

    def _survives_a_crash(self, voters: Set[str]) -> bool:
        return _has_majority(voters, sorted(self.healthy & voters)[1:])

    # The end, and words

    def _check_the_end(self) -> None:
        self._tell('You say "done".')
        if unfinished := self._unfinished():
            raise HarmDone(f"The move is not done: {unfinished}.")

    def _why_it_never_ends(self) -> str:
        if not self._unfinished():
            return 'The move is complete, but you never say "done".'
        lost = (self.voters | self.learners | self.wanted) - self.healthy - self._under_repair()
        return f"The move never ends: {self._unfinished()}." + (f" {_listed(lost)} will not come back." if lost else "")

    def _unfinished(self) -> str:
        if missing := self.wanted - self.voters:
            return f"{min(missing)} is not a voter"
        if unwanted := (self.voters | self.learners) - self.wanted:
            return f"{min(unwanted)} is still a member"
        return ""

    def _tell(self, sentence: str) -> None:
        self.transcript.tell(sentence, self._members_in_words())

    def _members_in_words(self) -> str:
        notes = {self.leader: " (leads)"} | dict.fromkeys(set(MACHINES) - self.healthy, " (down)")
        voters = ", ".join(server + notes.get(server, "") for server in sorted(self.voters))
        return voters + "".join(f"; learner {server}{notes.get(server, '')}" for server in self.learners)


def _has_majority(voters: Set[str], running: Iterable[str]) -> bool:
    return Configuration(frozenset(voters)).has_quorum(running)


def _servers(digits: str) -> frozenset[str]:
    return frozenset(f"S{digit}" for digit in digits)


def _listed(servers: Iterable[str]) -> str:
    return names(sorted(servers))


def _drawn(choices: Choices) -> FaultScript:
    voters = choices.shuffled(MACHINES)[: choices.between(2, 7)]
    wanted = choices.shuffled(MACHINES)[: choices.between(1, 5)]
    faults = [Fault(0, "join", choices.one_of(MACHINES))] if choices.happens(0.3) else []
    for _ in range(choices.between(2, 7)):
        kind = choices.one_of(("crash", "crash", "crash", "restart", "win"))
        faults.append(Fault(choices.between(0, 9), kind, choices.one_of(voters + wanted)))
    return FaultScript(tuple(faults), Start(frozenset(voters), voters[0], frozenset(wanted)))
