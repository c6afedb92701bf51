"""Lead the reader through an attempt to sell seat 14 twice. The next move follows from the facts, in any order.

A follower crashes, and Ben orders. After a power cut, that follower asks for votes first. Then Cleo orders.
"""

from raft_lab import State
from raft_lab.sim.traits import ServerTraits
from raft_lab.tools.serve.control_plane.advice import Move, advice_on_raft, advice_on_schedulers, restart
from raft_lab.tools.serve.control_plane.epilogue import Conditions, Epilogue
from raft_lab.tools.serve.control_plane.power_cut import cut_the_power
from raft_lab.tools.serve.control_plane.running import SCHEDULERS, ControlPlane
from raft_lab.tools.serve.control_plane.sale import ASK, FREE, ORDERS, KubectlCall, Sale
from raft_lab.tools.serve.control_plane.seat import Seat
from raft_lab.view.payload import Json

_MOVES = 5
_LONGEST_LOG_IN_AN_OUTAGE = 20_000  # some hours of Kubernetes
_RULE = "election restriction"


class Story:
    """Notes what has happened to a control plane, and says what to do next. Use it in one thread at a time.

    Attributes:
        world: the cluster at the latest `look`.
        leader: Raft's leader at that time.
        schedulers: the state of each scheduler at that time.
        seat: what the logs say.
        sale: what kubectl and the voters have said.
        epilogue: what has happened since the last move, or None before it.
    """

    def __init__(self, control_plane: ControlPlane) -> None:
        self._plane = control_plane
        self._usual_longest_log = control_plane.live.compact_above
        self.seat = Seat()
        self.sale = Sale()
        self.epilogue: Epilogue | None = None
        self.look()

    def look(self) -> None:
        """Note the present state of the cluster. If the seat has been deleted, the story begins again."""
        cluster = self._plane.cluster
        with cluster.lock:
            self.world = cluster.world
            self.leader: State | None = self.world.servers.get(cluster._leader_to_ask)
        freed_index = self.seat.freed_index
        self.seat.follow(self.world, self.leader)
        if self.seat.freed_index != freed_index:
            self.sale = Sale()
            self.epilogue = None
        self.schedulers = {name: self._plane.state_of(name) for name in SCHEDULERS}
        if self.epilogue:
            self.epilogue.follow(self._conditions())
        elif self._number() > _MOVES:
            self.epilogue = Epilogue(self._conditions())
        # No leader can erase an order that is in a snapshot, so a slow reader would get another story.
        self._plane.live.compact_above = _LONGEST_LOG_IN_AN_OUTAGE if self.world.crashed else self._usual_longest_log

    def _conditions(self) -> Conditions:
        return Conditions(
            faults=(self.world.crashed, self.world.paused, self.world.cuts),
            term=self.leader.current_term if self.leader else None,
            stopped=frozenset(name for name, state in self.schedulers.items() if state in ("killed", "exited")),
            killed=frozenset(name for name, state in self.schedulers.items() if state == "killed"),
        )

    def note(self, call: KubectlCall) -> None:
        """Remember a command that has just started."""
        self.sale.note(call)
        if self.epilogue:
            self.epilogue.subject = call

    @property
    def has_moved_on(self) -> bool:
        """Whether the story has ended, and the reader has done something else since."""
        return bool(self.epilogue and self.epilogue.subject)

    @property
    def sleeper(self) -> str:
        """The crashed server that alone has missed the sale, or ''."""
        entry = self.seat.sale
        lacking = [name for name, state in self.world.servers.items() if entry and not entry.is_in(state.log)]
        return lacking[0] if len(lacking) == 1 and lacking[0] in self.world.crashed else ""

    def cut_the_power(self) -> None:
        """Make the third move, unless it would no longer test the voters."""
        with self._plane.cluster.lock:
            self.look()
            if self._number() == 3 and self.sleeper and not self.sale.is_waiting:
                self.sale.campaign = cut_the_power(self._plane.cluster, self.sleeper)
                self.sale.orders.pop("Cleo", None)  # an earlier refusal says nothing about this election
                self.sale.question = None
                self.look()

    def strip(self) -> Json:
        """Return the next move, for the script."""
        number = self._number()
        move = advice_on_raft(self._plane, self.world, self.leader) or self._move(number)
        return {**move._asdict(), "progress": f"move {number} of {_MOVES}" if number <= _MOVES else "the end"}

    def _number(self) -> int:
        sale = self.sale
        if sale.outcome("Ben") != "created":
            return 2 if self.world.crashed else 1
        if not (sale.campaign or self.seat.lost_by or sale.is_sold_twice):
            return 3
        if not sale.has_answered_cleo:
            return 4
        return 5 if sale.named_owner is None else _MOVES + 1

    def _move(self, number: int) -> Move:
        if self.sale.is_waiting:
            return Move("*kubectl is waiting* for the API server’s answer.")
        match number:
            case 1 | 2:
                return self._preparation() or self._opening()
            case 3:
                return advice_on_schedulers(self._plane) or self._power_cut()
            case 4:
                return self._order("Cleo", "*Now Cleo orders the same seat.* Does Kubernetes still know of Ben?")
            case 5:
                return _kubectl("Ben arrives with his ticket. *Whose seat is it now?*", "Ask kubectl", ASK)
        if self.world.crashed:
            return restart(self.world, "*Two servers are a majority,* but one more crash would stop Kubernetes.")
        return self._bad_ending() or advice_on_schedulers(self._plane) or self._good_ending()

    def _preparation(self) -> Move | None:
        """Return what must happen before Ben can order, if anything."""
        if self.seat.lost_by:
            return self._bad_ending()
        if self.seat.owner:
            return _kubectl("*Seat 14 is taken,* but Ben has no ticket. Begin with a free seat.", "Free the seat", FREE)
        for name, state in self.world.servers.items():
            if state.log.last_index < self.seat.freed_index:
                words = f"*{name} must catch up first,* so that every server knows that the seat is free."
                return restart(self.world, words) if name in self.world.crashed else Move(words)
        return advice_on_schedulers(self._plane)

    def _opening(self) -> Move:
        if self.world.crashed:
            return self._order("Ben", "*Ben orders seat 14.* Two servers are a majority, so they can commit his order.")
        follower = max(name for name, state in self.world.servers.items() if state is not self.leader)
        words = f"Can you sell one seat twice? *First crash {follower},* so that it misses Ben’s order."
        return Move(words, f"Crash {follower}", {"do": "crash", "name": follower})

    def _order(self, customer: str, words: str) -> Move:
        if self.sale.outcome(customer) == "unknown":
            words = f"*{customer} got no clear answer,* and tries again."
        return _kubectl(words, f"Order for {customer}", ORDERS[customer])

    def _power_cut(self) -> Move:
        if not self.sleeper:
            words = "*No crashed server lacks Ben’s order,* so an election would test nothing. Begin again."
            return _kubectl(words, "Free the seat", FREE)
        words = f"*Cut the power.* All three restart, and {self.sleeper} asks for votes first, without Ben’s order."
        return Move(words, "Cut the power", {"do": "cut the power"})

    def _bad_ending(self) -> Move | None:
        behaviour = self.world.behaviour
        has_careless_voters = self.sale.campaign and self.sale.campaign.supporters
        if not (has_careless_voters or self.seat.lost_by or self.sale.is_sold_twice or self._plane.violation()):
            return None
        if self.sale.campaign and self.sale.campaign.has_lost_logs:
            words = (
                "Kubernetes is only as safe as its Raft. *The log must survive a crash.* Repair that, and try again."
            )
        elif has_careless_voters and ServerTraits(behaviour).is_page:
            words = "Kubernetes is only as safe as your Raft. *Put the comparison of logs back,* and check your page."
        elif _RULE in getattr(behaviour, "rules_off", ()):
            words = f"Kubernetes is only as safe as its Raft. *Turn the {_RULE} back on,* and run this cell again."
        else:
            words = "*Raft has broken a promise.* Repair it, and run this cell again."
        return Move(words, is_ending=True)

    def _good_ending(self) -> Move:
        if ServerTraits(self.world.behaviour).is_page:
            words = (
                "Now *take the comparison of logs out* of on_request_vote, check your page, and run this cell again."
            )
        else:
            words = f"Now *turn the {_RULE} off,* and play again. Lesson 07 has the code, under “Try it”."
        return _kubectl(words, "Play again", FREE)._replace(is_ending=True)


def _kubectl(words: str, label: str, line: str) -> Move:
    return Move(words, label, {"do": "play", "text": line})
