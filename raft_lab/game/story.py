"""What a whole move did, in a few sentences that need no knowledge of Raft.

The lab explains each step, and a move can have fifty. These sentences compare the worlds before and after the move.
"""

from collections import Counter
from collections.abc import Iterator

from raft_lab.base.words import names
from raft_lab.game import moves
from raft_lab.game.play import Made, Play
from raft_lab.raft import Command, State
from raft_lab.raft.messages import RequestVoteReply
from raft_lab.raft.state import Candidate, Rejected
from raft_lab.sim.actions import Deliver, Drop, Hold
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.shop.customers import Status, Visit
from raft_lab.sim.shop.orders import owners, shop_order_of
from raft_lab.sim.shop.words import ShopVocabulary, question_answered, question_asked
from raft_lab.sim.world import World

_WORDS = ShopVocabulary()


def tell(play: Play, made: Made) -> list[str]:
    """Return the sentences about one move of a `play`: what the player did, and then what came of it."""
    story = _Story(made, names_terms=not play.level.is_for_visitors)
    parts = (story.beginning, story.elections, story.leaders, story.records, story.answers, story.still_on_the_way)
    return [sentence for part in parts for sentence in part()]


def orders_of(state: State, world: World) -> list[str]:
    """Return the customers whose orders a server has: in its log, or, for a primary or a backup, among its sales."""
    if has_backup(world.behaviour):
        return list(owners(state.machine.data).values())
    orders = (shop_order_of(entry.value.op) for _, entry in state.log if isinstance(entry.value, Command))
    return [order.customer for order in orders if order]


def _verb(subjects: list[str], one: str, several: str) -> str:
    """Return "S1 votes" or "S1 and S2 vote"."""
    return f"{names(subjects)} {one if len(subjects) == 1 else several}"


class _Story:
    """The parts of the story of one move. Each yields its sentences, or none."""

    def __init__(self, made: Made, names_terms: bool) -> None:
        self.move = made.choice.move
        self.made = made
        self.before = made.start.world
        self.after = made.end.world
        self.is_raft = not has_backup(self.before.behaviour)
        self.names_terms = names_terms and self.is_raft
        fates = {type(step.action) for step in made.steps}
        self.are_all_lost = Drop in fates and not fates & {Deliver, Hold}

    def beginning(self) -> Iterator[str]:
        """Say what the player did, and whether anyone else has heard of it."""
        yield from self._deed()
        takes_over = isinstance(self.move, moves.Timer) and not self.before.servers[self.move.server].is_leader
        if self.are_all_lost and (self.is_raft or not takes_over):
            yield "No message gets through."

    def _deed(self) -> Iterator[str]:
        if isinstance(self.move, moves.Tear) and self.before.cuts:
            yield "The floor now tears in another place."
        match self.move:
            case moves.Tear(side, rest):
                yield f"{_verb(list(side), 'is', 'are')} cut off from {names(rest)}."
            case moves.CutCable(one, other):
                yield f"{one} and {other} cannot reach each other. All other links work."
            case moves.Join():
                yield "All servers can reach each other again."
            case moves.Timer(server):
                yield self._timer(server)
            case moves.Send(order, server):
                wish = question_asked(order) if order.kind == "ask" else _WORDS.asking(str(order))
                again = " again" if self.before.customers.visits[order.customer] else ""
                yield f"{wish} at {server}{again}."
            case moves.Restart(server):
                yield f"{server} restarts with what is on its disk."
                vote = self.before.servers[server].voted_for
                if vote and self.after.servers[server].voted_for is None:
                    yield f"It has forgotten its vote for {'itself' if vote == server else vote}."
            case moves.Dismiss(server, voter):
                yield self._change(server, f"dismiss {voter}", f"{server} counts without {voter} from now on.")
            case moves.MoveHouse(server):
                learners = names(sorted(self.before.servers[server].configuration.learners))
                yield self._change(server, "move house", f"{server} begins the move to {learners}.")
            case moves.Late(server):
                yield f"The old message travels on to {server}."
            case moves.GoOn():
                yield "The messages travel on."

    def _timer(self, server: str) -> str:
        if self.before.servers[server].is_leader:
            return f"{server} sends its news to the {'others' if len(self.before.servers) > 2 else 'other server'}."
        if not self.is_raft:
            return f"{server}'s timer runs out, and it takes over."
        term = f" in term {self.before.servers[server].current_term + 1}" if self.names_terms else ""
        return f"{server}'s timer runs out, and it asks for votes{term}."

    def _change(self, server: str, wish: str, if_accepted: str) -> str:
        reply = self.made.steps[0].transition.reply
        return f"{server} refuses to {wish}: {reply.reason}." if isinstance(reply, Rejected) else if_accepted

    def elections(self) -> Iterator[str]:
        """Say how servers voted, and who won."""
        replies = [m for step in self.made.steps for m in step.transition.sent if isinstance(m, RequestVoteReply)]
        winners = self._winners()
        for name, state in self.after.servers.items():
            if voters := sorted({reply.src for reply in replies if reply.dst == name and reply.vote_granted}):
                yield f"{_verb(voters, 'votes', 'vote')} for {name}."
            if refusers := sorted({reply.src for reply in replies if reply.dst == name and not reply.vote_granted}):
                yield f"{_verb(refusers, 'refuses', 'refuse')} to vote for {name}."
            if name in winners:
                yield f"{name} becomes the leader."
            elif self.move == moves.Timer(name) and isinstance(state.role, Candidate) and not self.made.position.flying:
                yield f"{name} does not get enough votes."

    def _winners(self) -> set[str]:
        if not self.is_raft:
            return set()
        return {
            name
            for step in self.made.steps
            for name, state in step.world.servers.items()
            if step.parent and state.is_leader and not step.parent.world.servers[name].is_leader
        }

    def leaders(self) -> Iterator[str]:
        """Say who is no longer in charge, and whether several servers have begun to believe that they are."""
        earlier, now = _leaders(self.before), _leaders(self.after)
        if former := sorted({*earlier, *self._winners()} - set(now)):
            yield f"{_verb(former, 'is', 'are')} no longer in charge."
        for name in sorted({*earlier} & {*now} - self._winners()):
            term = self.after.servers[name].current_term
            if term > self.before.servers[name].current_term:
                yield f"{name} hears of term {term}, and goes on leading in that term."
        if len(now) > 1 and not set(now) <= set(earlier):
            yield f"Now {names(now)} {'both' if len(now) == 2 else 'all'} believe that they are in charge."

    def records(self) -> Iterator[str]:
        """Say which servers have gained or lost an order, and which lack one that others have gained."""
        had = {name: Counter(orders_of(state, self.before)) for name, state in self.before.servers.items()}
        has = {name: Counter(orders_of(state, self.after)) for name, state in self.after.servers.items()}
        for customer in self.after.customers.visits:
            order = f"{customer}'s order"
            if losers := [name for name in has if had[name][customer] and not has[name][customer]]:
                yield f"{_verb(losers, 'loses', 'lose')} {order}."
            if any(has[name][customer] > had[name][customer] for name in has):
                yield _who_has(order, {name: orders[customer] for name, orders in has.items()})

    def answers(self) -> Iterator[str]:
        """Say what customers hear, and who is left waiting."""
        diary = self.after.customers
        yield from dict.fromkeys(f"{_hearing(visit)}." for visit in diary.told_since(self.before.customers))
        for customer in diary.visits:
            visit, earlier = diary.latest(customer), self.before.customers.latest(customer)
            if visit is None:
                continue
            was_sent = isinstance(self.move, moves.Send) and self.move.order.customer == customer
            if was_sent and visit.status is Status.WAITING:
                why = f"{visit.server} cannot answer on its own" if self.are_all_lost else "There is no answer yet"
                yield f"{why}, so {customer} waits."
            elif visit.status is Status.CUT_OFF and visit != earlier:
                yield f"{customer} has lost the connection, and can try again."

    def still_on_the_way(self) -> Iterator[str]:
        """Say which messages can still arrive."""
        for step in self.made.steps:
            if isinstance(step.action, Hold):
                yield f"A message to {step.action.message.dst} gets stuck."
        if self.made.position.flying:
            yield "The messages are paused. Your next move comes before they arrive."


def _leaders(world: World) -> list[str]:
    return [name for name, state in world.servers.items() if state.is_leader]


def _who_has(order: str, copies: dict[str, int]) -> str:
    """Say which servers have an order, given the number of its copies on each."""
    most = max(copies.values())
    holders = [name for name, count in copies.items() if count == most]
    others = [name for name in copies if name not in holders]
    what = order if most == 1 else f"{order} {'twice' if most == 2 else f'{most} times'}"
    if not others:
        return f"{'Both' if len(holders) == 2 else 'All'} servers have {what}."
    if len(holders) == 1:
        return f"Only {holders[0]} has {what}."
    return f"{names(holders)} have {what}, but {_verb(others, 'does', 'do')} not."


def _hearing(visit: Visit) -> str:
    if visit.status is Status.REFUSED:
        return f"{visit.server} turns {visit.customer} away: {visit.answer}"
    if visit.order.kind == "ask":
        return question_answered(visit.order, visit.answer)
    return _WORDS.hearing(str(visit.order), visit.answer)
