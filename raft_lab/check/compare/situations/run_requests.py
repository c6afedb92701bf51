"""Play the clients and the administrator of a planned run."""

from collections import defaultdict
from collections.abc import Collection
from dataclasses import replace

from raft_lab.check.compare.situations.run_steps import Extent, RecordedRun
from raft_lab.check.compare.situations.topics import Topic
from raft_lab.raft import Server
from raft_lab.sim import actions as act
from raft_lab.sim.choices import Choices

_CUSTOMERS = ("Ben", "Cleo", "Dan")


class RunWithRequests(RecordedRun):
    """A run whose leaders can get orders, reads, commands of sessions, and changes of the members."""

    def __init__(self, choices: Choices, extent: Extent, topics: Collection[Topic], server: type[Server]) -> None:
        super().__init__(choices, extent, topics, server)
        self._seats = 0  # how many have been ordered
        self._commands: dict[str, list[act.Propose]] = defaultdict(list)  # what each client has sent in its session

    def _ask(self, leader: str, count: int) -> None:
        """Send the leader some kinds of requests, `count` of each, in any order."""
        for topic in self._choose.shuffled([None, *self._topics]):
            if self._choose.happens(0.25):
                continue
            if topic is None:
                self._do_series([self._order(leader) for _ in range(count)])
            elif topic is Topic.READS:
                self._read(leader, count)
            elif topic is Topic.SESSIONS:
                self._do_series([self._command_in_session(leader) for _ in range(min(count, 10) + 1)])
            elif topic is Topic.MEMBERS:
                self._change_members(leader)

    def _order(self, leader: str) -> act.Propose:
        """Return an order for the next seat. Sometimes a customer repeats the last one, so entries can be equal."""
        if not self._seats or self._choose.happens(0.8):
            self._seats += 1
        return act.Propose(leader, f"set seat{self._seats} {_CUSTOMERS[self._seats % len(_CUSTOMERS)]}")

    def _read(self, leader: str, count: int) -> None:
        for _ in range(self._choose.between(1, min(count, 10) + 1)):
            self._do(act.Read(leader, f"r{len(self.actions)}"))

    def _command_in_session(self, leader: str) -> act.Propose:
        """Return a client's next command, or a copy of an earlier one. If it gives up on commands, numbers skip."""
        client = self._choose.one_of(["Dan", "Cleo"])
        sent = self._commands[client]
        state = self._states[leader]
        hello = act.Propose(leader, "hello", client)
        if client not in state.machine.sessions and (not sent or self._choose.happens(0.5)):
            sent[:1] = [hello]
            return hello
        if self._choose.happens(0.5):
            repeated = self._choose.one_of([sent[-1], sent[-1], *sent[1:2], self._choose.one_of(sent)])
            return replace(repeated, server=leader)
        # Both clients use the same key, so it shows if a command is applied again, even one that only sets or reads.
        op = self._choose.one_of(["add tickets 1", "get tickets", f"set tickets {len(sent) - 1}"])
        step = self._choose.one_of([1, self._count(), self._extent.burst])
        skipped = self._extent.age if len(sent) == 2 else 0
        sent.append(act.Propose(leader, op, client, sent[-1].seq + skipped + step))
        return sent[-1]

    def _change_members(self, leader: str) -> None:
        """Ask to promote some learners and to remove some voters. Some of the other servers become learners."""
        configuration = self._states[leader].configuration
        stays = self._choose.one_of([1.0, 0.7, 0.4, 0.1] if configuration.learners else [1.0, 1.0, 0.6])
        chances = {name: stays if name in configuration.voters else 0.8 for name in configuration.members}
        chances[leader] = self._choose.one_of([stays, stays, 0.0])
        voters = frozenset(name for name, chance in chances.items() if self._choose.happens(chance))
        learners = frozenset(name for name in self._states if name not in voters and self._choose.happens(0.6))
        single = len(voters ^ configuration.voters) == 1 and self._choose.happens(0.4)
        self._do(act.Reconfigure(leader, voters, learners, single))
