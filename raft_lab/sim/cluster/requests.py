"""Requests from clients and administrators to a cluster."""

from collections.abc import Iterable
from typing import Any

from raft_lab.base.defaults import Default
from raft_lab.base.usage_warnings import is_called_by_user, is_discarded_by_user, warn
from raft_lab.raft import Leader
from raft_lab.raft.omissions import CHANGES_OF_MEMBERS
from raft_lab.raft.server import Server
from raft_lab.raft.state import Rejected
from raft_lab.sim import actions
from raft_lab.sim.actions.action import Braces
from raft_lab.sim.actions.requests import unused_read_name
from raft_lab.sim.arguments import check_command, check_order, rule_names, server_set
from raft_lab.sim.cluster.handles import Proposal, ReadHandle, Transfer
from raft_lab.sim.cluster.rehearsal import Rehearsal
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.errors import ActionRefused, UnknownName
from raft_lab.sim.leading import supporters_of
from raft_lab.sim.shop.arguments import check_numbered, checked_order
from raft_lab.sim.start import check_handlers
from raft_lab.sim.switches.switching import switched, turned
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits

_NO_SEQ = Default(0)


class Requests(Simulation):
    """The methods of `Cluster` for clients and administrators. Requests go to the leader, unless they name a server."""

    def propose(self, op: Any, server: str | None = None, *, client: str = "", seq: int = _NO_SEQ) -> Proposal:
        """Send a client's command to the leader. Nothing else happens until the cluster runs.

        Args:
            op: the command. The standard state machine knows "set KEY VALUE", "add KEY VALUE" (which appends) and
                "get KEY". Any other text is replicated, too, but changes no data. Other state machines have their own.
            server: the server to ask instead of the leader.
            client: name of the client's session. Within a session, a repeated command is applied only once.
            seq: number of the command in that session, from 1; 0 opens the session.

        Returns:
            A `Proposal`, whose `status` says what has become of the command, and whose `result` is what it returned.

        Raises:
            ActionRefused: there is no leader and no server was named, or the server is not running.
            UnknownName: there is no such server.
            ValueError: a command of several words has a `client`, but no `seq`.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run_until(leader=True)
            >>> proposal = cluster.propose("set seat14 Ben")
            >>> proposal.status
            'pending'
            >>> _ = cluster.run_until(proposal)
            >>> proposal.status
            'committed'
            >>> cluster[cluster.leader].machine.data
            {'seat14': 'Ben'}
        """
        if seq is _NO_SEQ:
            seq = 0  # the tape and its files take only plain numbers
            looks_like_a_command = isinstance(op, str) and " " in op  # unlike "" or "open"
            if client and looks_like_a_command and is_called_by_user():
                raise ValueError(
                    "without seq, this would only open the client's session, and not apply the command. "
                    "Open the session with seq=0, and number its commands from seq=1"
                )
        with self.lock:
            target = server or self._the_leader("propose")
            step = self.perform(actions.Propose(target, op, client, seq))
            check_command(op, self.world.behaviour)
            opens_session = bool(client) and seq == 0
            if not opens_session:
                check_order(op, self.world.behaviour)
            return Proposal(self, step, target, op)

    def read(self, server: str | None = None, *, how: str = "read-index", name: str = "") -> ReadHandle:
        """Read the state machine of the leader for a client.

        Args:
            server: the server to ask instead of the leader.
            how: "read-index" first asks a quorum whether the leader still leads; "lease" trusts the leader's clock;
                "local" returns what the server has, even if it is stale (dissertation 6.4).
            name: a new name for this read. By default, the cluster chooses one.

        Returns:
            A `ReadHandle`, whose `data` is the result once its `status` is "done".

        Raises:
            ActionRefused: there is no leader and no server was named, the server is not running, or this kind of read
                is not possible.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run_until(leader=True)
            >>> _ = cluster.run_until(cluster.propose("set x 1"))
            >>> read = cluster.read()
            >>> _ = cluster.run_until(read)
            >>> read.status, read.data
            ('done', {'x': '1'})
        """
        with self.lock:
            target = server or self._the_leader("read")
            if isinstance(target, str) and target not in self.servers:
                raise UnknownName(
                    f"there is no server {target!r}; the servers are {', '.join(self.servers)}. A read takes no key, "
                    "and returns all data: read = cluster.read(); cluster.run_until(read); read.data"
                )
            name = name or unused_read_name(self.world, len(self._path))
            return ReadHandle(self, self.perform(actions.Read(target, name, how)), target, name)

    def order(
        self, customer: str, seat: int | str = 14, server: str | None = None, *, client: str = "", seq: int = 0
    ) -> Proposal:
        """Let a customer of a `Shop` order a seat from the leader. This is `propose("buy 14 Ben")`.

        The customer waits at that server until it answers or crashes, or until the customer goes to another one.

        Args:
            customer: the customer's name.
            seat: the number of the seat, or "any" for the first free one from 14 to 17.
            server: the server to ask instead of the leader.
            client: name of the customer's session, as in `propose`. Without one, a repeated order is a new order.
            seq: number of the order in that session, from 1.

        Returns:
            A `Proposal` for the order. What the customer was told is in `cluster.world.customers`.

        Raises:
            ActionRefused: the cluster is not a shop, the name, the seat or `seq` is invalid, there is no leader and no
                server was named, or the server is not running.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster, Shop
            >>> cluster = Cluster(3, server=Shop)
            >>> _ = cluster.run_until(leader=True)
            >>> order = cluster.order("Ben", seat=14)
            >>> cluster.world.customers
            Ben at S3, buy 14: waiting
            >>> _ = cluster.run_until(order)
            >>> cluster.world.customers
            Ben at S3, buy 14: ticket for seat 14
        """
        with self.lock:
            order = checked_order(self.world, "buy", customer, seat)
            check_numbered(order, client, seq)
            return self.propose(str(order), server or self._the_leader("order"), client=client, seq=seq)

    def ask(
        self, customer: str, seat: int | str = 14, server: str | None = None, *, how: str = "read-index"
    ) -> ReadHandle:
        """Let a customer of a `Shop` ask the leader whether a seat is free. This is a read, and adds no log entry.

        Args:
            customer: the customer's name.
            seat: the number of the seat.
            server: the server to ask instead of the leader.
            how: the kind of read, as in `read`.

        Returns:
            A `ReadHandle` for the read. The answer, "free" or "sold", is in `cluster.world.customers`.

        Raises:
            ActionRefused: the cluster is not a shop, the name or the seat is invalid, there is no leader and no server
                was named, the server is not running, or this kind of read is not possible.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster, Shop
            >>> cluster = Cluster(3, server=Shop)
            >>> _ = cluster.run_until(leader=True)
            >>> _ = cluster.run_until(cluster.ask("Cleo", seat=14))
            >>> cluster.world.customers.latest("Cleo").answer
            'free'
        """
        with self.lock:
            question = checked_order(self.world, "ask", customer, seat)
            name = next(self.world.customers.names_for(question))
            return self.read(server or self._the_leader("ask"), how=how, name=name)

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
            remove: members to remove, even if another argument names them, too.
            learners: all members that receive entries but do not vote. By default, they stay the same.
                Servers that do not exist yet are started, even if the leader then rejects the change.
            single: change one voter without joint consensus (dissertation 4.1).
            server: the server to ask instead of the leader.

        Returns:
            A `Proposal`. It is "rejected" if the leader refuses, as it does while another change is under way.
            It is "committed" once the new list alone is. Pass it to `run_until` before you make the next change.

        Raises:
            ActionRefused: there is no running leader to ask, nothing would change, or the members are fixed.
            UnknownName: a voter or a member to remove does not exist.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run(1000)
            >>> _ = cluster.run_until(cluster.reconfigure(learners={"S4"}))
            >>> change = cluster.reconfigure(add={"S4"})
            >>> change
            <'new configuration' at S3: pending, still joint, entry 3 of term 1>
            >>> _ = cluster.run_until(change)
            >>> sorted(cluster[cluster.leader].configuration.voters)
            ['S1', 'S2', 'S3', 'S4']
        """
        with self.lock:
            if why := ServerTraits(self.world.behaviour).why_without(CHANGES_OF_MEMBERS):
                raise ActionRefused(why)
            target = server or self._the_leader("reconfigure")
            present = self[target].configuration
            removed = server_set(remove, self.servers)
            new_voters = present.voters if voters is None else server_set(voters, self.servers)
            new_voters = (new_voters | server_set(add, self.servers)) - removed
            new_learners = present.learners if learners is None else server_set(learners, self.servers)
            new_learners = new_learners - new_voters - removed

            for name in sorted(removed):
                self.world.server(name)  # raises an error that lists the servers
            self._refuse_unknown(new_voters)
            if new_voters == present.voters and new_learners == present.learners and not present.is_joint:
                raise ActionRefused(f"nothing would change: the configuration is {present}")
            self._refuse_unless_running_leader(target)

            rehearsal = Rehearsal(self)  # a refused call must start no servers
            for name in sorted(new_learners.difference(self.servers)):
                rehearsal.perform(actions.Boot(name))
            step = rehearsal.perform(actions.Reconfigure(target, new_voters, new_learners, single))
            rehearsal.keep()

            change = Proposal(self, step, target, "new configuration")
            if all(given is not None for given in (voters, learners, server)):
                return change  # `code()` spells out each change like this, and must not cause warnings
            dropped = present.learners - new_learners - new_voters - removed
            if isinstance(change.reply, Rejected):
                if is_discarded_by_user():
                    warn(f"{target} has refused this change of members: {change.reply.reason}.")
            elif (absent := self._not_ready_to_vote(target, new_voters - present.voters)) and is_called_by_user():
                warn(
                    f"{target} has accepted this change, although it cannot count on {Braces(absent)}. If a majority "
                    "needs a new voter that is down, cut off or without its log, nothing is committed."
                )
            elif dropped and new_learners - present.learners and is_called_by_user():
                warn(
                    f"This also removes {Braces(sorted(dropped))}, because learners= is the whole list. "
                    "Name each learner that should stay, and put the others into remove=."
                )
            return change

    def _not_ready_to_vote(self, leader: str, names: frozenset[str]) -> list[str]:
        """Return the servers that cannot answer the leader, or have lost their logs. It notices that only later."""
        role = self[leader].role
        known = role.progress if isinstance(role, Leader) else {}
        wiped = {name for name in names if name in known and self[name].log.last_index < known[name].match_index}
        return sorted(names.difference(supporters_of(self[leader], self.world)) | wiped)

    def _refuse_unknown(self, names: frozenset[str]) -> None:
        if unknown := sorted(names.difference(self.servers)):
            raise UnknownName(
                f"there is no server {unknown[0]!r}; a new server starts as a learner: "
                f"cluster.run_until(cluster.reconfigure(learners={Braces(unknown)}))"
            )

    def _refuse_unless_running_leader(self, server: str) -> None:
        # Only a running leader can send heartbeats, so that action's guard makes this check and explains it.
        if refusal := actions.Heartbeat(server).refusal(self.world):
            raise ActionRefused(f"only a running leader can change the configuration: {refusal}")

    def boot(self, server: str) -> Step:
        """Start a new server with an empty disk. It waits until a leader adds it to the configuration.

        Args:
            server: a name for it.

        Raises:
            ActionRefused: the name is taken or not a possible name, the cluster is full, or its members are fixed.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.boot("S4")
            step 1: S4 starts with an empty disk. It is not a member yet.
        """
        return self.perform(actions.Boot(server))

    def transfer_leadership(self, to: str, server: str | None = None) -> Transfer:
        """Ask the leader to hand its leadership over to another server (dissertation 3.10).

        Args:
            to: the server that should lead.
            server: the server to ask instead of the leader.

        Returns:
            A `Transfer`, whose `status` says what has become of it.

        Raises:
            ActionRefused: there is no leader and no server was named, or the server is not running.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.timeout("S1")
            >>> _ = cluster.deliver_all()
            >>> transfer = cluster.transfer_leadership("S2")
            >>> _ = cluster.run_until(transfer)
            >>> transfer
            <hand over from S1 to S2: done>
        """
        with self.lock:
            target = server or self._the_leader("transfer_leadership")
            return Transfer(self, self.perform(actions.TransferLeadership(target, to)), target, to)

    def compact(self, server: str) -> Step:
        """Let a server replace the applied part of its log with a snapshot (section 7).

        Args:
            server: the name of a server.

        Raises:
            ActionRefused: it is not running, has applied nothing since its last snapshot, or runs Paxos.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run(1000)
            >>> cluster.compact("S1")
            step 86: S1 replaces its log up to entry 1 with a snapshot.
        """
        return self.perform(actions.Compact(server))

    def swap(self, server: type[Server] = Server, *, rules: Iterable[str] = (), without: Iterable[str] = ()) -> Step:
        """Let another class, such as one that a cell has just defined, handle all events from now on.

        The servers keep their state.

        Args:
            server: a subclass of `Server`.
            rules: names of optional rules to turn on.
            without: names of rules to turn off.

        Raises:
            ActionRefused: `server` is not a subclass of `Server`, or it has other quorums or another algorithm.
            RaftLabError: there is no rule with such a name; `RULES` lists them.

        Example:
            >>> from raft_lab import Cluster, Server
            >>> cluster = Cluster(3)
            >>> cluster.swap(Server, rules=["pre-vote"])
            step 1: The rule “Pre-vote” is now on.
        """
        if isinstance(server, type) and issubclass(server, Server):
            server = switched(server, on=rule_names(rules), off=rule_names(without))
            check_handlers(server)
        return self.perform(actions.Swap(server))

    def switch(self, rule: str, on: bool) -> Step:
        """Turn one rule of the running servers on or off. All other rules stay as they are.

        If the harm shows only with another setting, the step's sentence says which.

        Args:
            rule: the name of a rule or of one of its clauses, as for `without`.
            on: True to turn it on, False to turn it off.

        Raises:
            RaftLabError: these servers have no such rule.
            ActionRefused: `on` is neither True nor False, or these servers are not a `Server` class.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.switch("election restriction", on=False)
            step 1: The rule “The election restriction: comparing logs” is now off. Without it, Leader Completeness is
            no longer guaranteed.
        """
        if not isinstance(on, bool):
            raise ActionRefused(f"a rule is switched on=True or on=False, not {on!r}"[:200])
        server = self.world.behaviour
        if not (isinstance(server, type) and issubclass(server, Server)):
            raise ActionRefused(f"the rules of {server!r} cannot be switched: it is not a Server class")
        return self.perform(actions.Swap(turned(server, rule, on)))

    def _the_leader(self, method: str) -> str:
        """Return the leader's name, or explain how to call `method` without one."""
        if not self.leaders:
            running = [name for name in self.world.servers if not self.world.standstill(name)]
            other_way = f", or name a server: cluster.{method}(…, server={running[0]!r})" if running else ""
            raise ActionRefused(f"there is no leader to ask now: {self.world._leader_advice()}{other_way}")
        return self._leader_to_ask
