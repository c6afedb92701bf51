"""Requests from clients and administrators to a cluster."""

from collections.abc import Iterable
from functools import partial
from typing import Any

from raft_lab.raft.server import Server
from raft_lab.raft.switching import switched, turned
from raft_lab.sim import actions
from raft_lab.sim.arguments import check_command, check_handlers, rule_names, server_set
from raft_lab.sim.cluster.handles import Proposal, ReadHandle, Transfer
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.errors import ActionRefused, UnknownName
from raft_lab.sim.tape import Step


class Requests(Simulation):
    """Requests go to the leader, unless they name another server."""

    def propose(self, op: Any, server: str | None = None, *, client: str = "", seq: int = 0) -> Proposal:
        """Send a client's command, such as "set x 1", to the leader or to `server`.

        Args:
            op: the command. State machines of other classes may take values instead of text.
            server: the server to ask instead of the leader. If there is neither, this raises `ActionRefused`.
            client: name of the client's session. Within a session, a repeated command is applied only once.
            seq: number of the command in that session, from 1; 0 opens the session.
        """
        with self.lock:
            target = server or self._the_leader("propose")
            step = self.perform(actions.Propose(target, op, client, seq))
            check_command(op, self.world.behaviour)
            return Proposal(self, step, target, op)

    def read(self, server: str | None = None, *, how: str = "read-index", name: str = "") -> ReadHandle:
        """Read the state machine of the leader, or of `server`, for a client.

        Args:
            server: the server to ask instead of the leader.
            how: "read-index" first asks a quorum whether the leader still leads; "lease" trusts the leader's clock;
                "local" returns what the server has, even if it is stale (dissertation 6.4).
            name: a new name for this read. By default, the cluster chooses one.
        """
        with self.lock:
            target = server or self._the_leader("read")
            name = name or f"r{len(self.now.path())}"
            return ReadHandle(self, self.perform(actions.Read(target, name, how)), target, name)

    def reconfigure(
        self,
        voters: Iterable[str] | None = None,
        *,
        add: Iterable[str] = (),
        remove: Iterable[str] = (),
        learners: Iterable[str] | None = None,
        single: bool = False,
        server: str | None = None,
    ) -> Proposal:
        """Ask the leader to change the cluster's members, by joint consensus or one voter at a time (`single`).

        Args:
            voters: the new voters. By default, these are the current ones, with `add` and without `remove`.
            add: voters to add. They must have caught up as learners first.
            remove: members to remove.
            learners: the members that receive entries but do not vote. By default, they stay the same.
                Servers that do not exist yet are started.
            single: change one voter without joint consensus (dissertation 4.1).
            server: the server to ask instead of the leader.
        """
        with self.lock:
            target = server or self._the_leader("reconfigure")
            now = self[target].configuration
            named = partial(server_set, existing=self.servers)
            gone = named(remove)
            wanted = ((now.voters if voters is None else named(voters)) | named(add)) - gone
            listening = (now.learners if learners is None else named(learners)) - wanted - gone
            if unknown := sorted((wanted | gone) - frozenset(self.servers)):
                raise UnknownName(
                    f"there is no server {unknown[0]!r}; a new server starts as a learner: "
                    f"cluster.reconfigure(learners={{{unknown[0]!r}}})"
                )
            if (wanted, listening) == (now.voters, now.learners) and not now.is_joint:
                raise ActionRefused(f"nothing would change: the configuration is {now}")
            if refusal := actions.Heartbeat(target).refusal(self.world):
                raise ActionRefused(f"only a running leader can change the configuration: {refusal}")
            for name in sorted(listening - frozenset(self.servers)):
                self.perform(actions.Boot(name))
            action = actions.Reconfigure(target, wanted, listening, single)
            return Proposal(self, self.perform(action), target, "new configuration")

    def boot(self, server: str) -> Step:
        """Start a new server with an empty disk. It waits until a leader adds it to the configuration."""
        return self.perform(actions.Boot(server))

    def transfer_leadership(self, to: str, server: str | None = None) -> Transfer:
        """Ask the leader to hand its leadership over to another server (dissertation 3.10)."""
        with self.lock:
            target = server or self._the_leader("transfer_leadership")
            return Transfer(self, self.perform(actions.TransferLeadership(target, to)), target, to)

    def compact(self, server: str) -> Step:
        """Let the server replace the applied part of its log with a snapshot."""
        return self.perform(actions.Compact(server))

    def swap(self, server: type[Server] = Server, *, rules: Iterable[str] = (), without: Iterable[str] = ()) -> Step:
        """Let the class `server`, such as one that a cell has just defined, handle all events from now on.

        The servers keep their state. `rules` names optional rules to turn on, and `without` rules to turn off.
        """
        if isinstance(server, type) and issubclass(server, Server):
            server = switched(server, on=rule_names(rules), off=rule_names(without))
            check_handlers(server)
        return self.perform(actions.Swap(server))

    def switch(self, rule: str, on: bool) -> Step:
        """Turn one rule of the running servers on or off. All other rules stay as they are."""
        if not isinstance(on, bool):
            raise ActionRefused(f"a rule is switched on=True or on=False, not {on!r}"[:200])
        server = self.world.behaviour
        if not (isinstance(server, type) and issubclass(server, Server)):
            raise ActionRefused(f"the rules of {server!r} cannot be switched: it is not a Server class")
        return self.perform(actions.Swap(turned(server, rule, on)))

    def _the_leader(self, method: str) -> str:
        if self.leader is None:
            raise ActionRefused(
                "there is no leader to ask now: call cluster.run_until(leader=True) first, "
                f"or name a server: cluster.{method}(…, server='S1')"
            )
        return self.leader
