"""What a whole move did, in a few sentences that need no knowledge of Raft.

The lab explains each step, and a move can have fifty. These sentences compare the worlds before and after the move.
"""

from collections import Counter
from collections.abc import Iterator

from raft_lab.base.words import names
from raft_lab.game import moves
from raft_lab.game.play import Made, Play
from raft_lab.game.reasons import false_confirmations, is_applied_by_follower, why_no_ticket, why_no_vote
from raft_lab.raft import Command, State
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, Envelope, RequestVote, RequestVoteReply
from raft_lab.raft.reconfiguration import CHANGE_IN_PROGRESS, NO_COMMIT_IN_TERM
from raft_lab.raft.state import Leader, Rejected
from raft_lab.sim.actions import Deliver, Drop, Hold
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.shop.customers import Status, Visit
from raft_lab.sim.shop.orders import owners, shop_order_of
from raft_lab.sim.shop.words import ShopVocabulary, question_answered, question_asked
from raft_lab.sim.state_diff import StateDiff
from raft_lab.sim.tape import Step
from raft_lab.sim.world import World

_WORDS = ShopVocabulary()

_REASONS_FOR_VISITORS = {
    CHANGE_IN_PROGRESS: "it does not yet know that enough servers have the previous change",
    NO_COMMIT_IN_TERM: "it is a new leader, and does not yet know that enough servers have its records",
}


def tell(play: Play, made: Made) -> list[str]:
    """Return the sentences about one move of a `play`: what the player did, and then what came of it."""
    story = _Story(made, is_for_visitors=play.level.is_for_visitors)
    parts = (
        story.beginning,
        story.elections,
        story.leaders,
        story.confirmations,
        story.records,
        story.answers,
        story.still_on_the_way,
    )
    return [sentence for part in parts for sentence in part()]


def hop_names(made: Made) -> list[str]:
    """Return a few words for the end of each hop of a move, such as "S2 has won". Hop 0 is the move itself."""
    return ["nothing has arrived", *map(_hop_name, made.hops[1:])]


def _hop_name(steps: tuple[Step, ...]) -> str:
    """Name the most important thing that happens in one hop."""
    assert steps[0].parent is not None
    before, after = steps[0].parent.world, steps[-1].world
    if told := after.customers.told_since(before.customers):
        return f"{told[0].customer} has {'a ticket' if told[0].ticket else 'an answer'}"
    if winners := [name for name in _leaders(after) if name not in _leaders(before)]:
        return _verb(winners, "has won", "have won")
    for customer in after.customers.visits:
        had, has = (_holders(customer, world) for world in (before, after))
        if new := [name for name in has if name not in had]:
            return f"{_verb(new, 'has', 'have')} {customer}'s order"
    arrived = [step.action.message for step in steps if isinstance(step.action, Deliver)]
    sent = [message for step in steps for message in step.transition.sent]
    if any(isinstance(message, RequestVote) for message in arrived):
        return "voters have decided"
    if any(isinstance(message, AppendEntriesReply) and not message.success for message in sent):
        return "news refused"
    if any(isinstance(message, AppendEntries) for message in arrived):
        return "news received"
    return "replies received" if arrived else "nothing arrives"


def _holders(customer: str, world: World) -> list[str]:
    return [name for name, state in world.servers.items() if customer in orders_of(state, world)]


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

    def __init__(self, made: Made, is_for_visitors: bool) -> None:
        self.move = made.choice.move
        self.made = made
        self.before = made.start.world
        self.after = made.end.world
        self.is_raft = not has_backup(self.before.behaviour)
        self.is_for_visitors = is_for_visitors
        fates = {type(step.action) for step in made.steps}
        self.are_all_lost = Drop in fates and not fates & {Deliver, Hold}

    def beginning(self) -> Iterator[str]:
        """Say what the player did, and whether anyone else has heard of it."""
        yield from self._describe_move()
        takes_over = isinstance(self.move, moves.Timer) and not self.before.servers[self.move.server].is_leader
        if self.are_all_lost and (self.is_raft or not takes_over):
            yield "No message gets through."
        elif lost := self._lost_paused_messages():
            receivers = names(sorted({message.dst for message in lost}))
            yield (
                f"A paused message to {receivers} is lost."
                if len(lost) == 1
                else f"Paused messages to {receivers} are lost."
            )

    def _lost_paused_messages(self) -> list[Envelope]:
        sent_now = [message for step in self.made.steps for message in step.transition.sent]
        lost = [step.action.message for step in self.made.steps if isinstance(step.action, Drop)]
        return [message for message in lost if message not in sent_now]

    def _describe_move(self) -> Iterator[str]:
        if isinstance(self.move, moves.PartitionMove) and self.before.cuts:
            was_cable = len(self.before.cuts) == 2 and len(self.before.servers) > 2  # a tear would break more links
            yield "The cable works again." if was_cable else "The floor now tears in another place."
        match self.move:
            case moves.PartitionMove(side, rest):
                yield f"{_verb(list(side), 'is', 'are')} cut off from {names(rest)}."
            case moves.CutCable(one, other):
                yield f"{one} and {other} cannot reach each other. All other links work."
            case moves.Join():
                yield "All servers can reach each other again."
            case moves.Timer(server):
                yield self._timer(server)
            case moves.Send(order, server):
                wish = question_asked(order) if order.kind == "ask" else _WORDS.asking(str(order))
                earlier = self.before.customers.latest(order.customer)
                if earlier is None:
                    yield f"{wish} at {server}."
                else:
                    yield f"{wish} at {server} {'again' if earlier.server == server else 'this time'}."
            case moves.Restart(server):
                yield from self._restart(server)
            case moves.Dismiss(server, voter):
                yield self._change(server, f"dismiss {voter}", f"{server} begins to count without {voter}.")
            case moves.JointReconfigure(server):
                learners = names(sorted(self.before.servers[server].configuration.learners))
                yield self._change(server, "move house", f"{server} begins the move to {learners}.")
            case moves.Late(server):
                yield f"The old message travels on to {server}."
            case moves.GoOn():
                yield "The messages travel on."

    def _timer(self, server: str) -> str:
        state = self.before.servers[server]
        if state.is_leader:
            return self._heartbeats(server)
        if not self.is_raft:
            return f"{server}'s timer runs out, and it takes over."
        if state.configuration.voters | state.configuration.old == {server}:
            return f"{server}'s timer runs out, and it counts only its own vote."
        term = "" if self.is_for_visitors else f" in term {state.current_term + 1}"
        return f"{server}'s timer runs out, and it asks for votes{term}."

    def _heartbeats(self, leader: str) -> str:
        """Say to whom a leader sends its news. It leaves out the servers that are no longer members."""
        receivers = sorted({message.dst for message in self.made.steps[0].transition.sent})
        if not receivers:
            return f"{leader} counts without any other server, so it sends no news."
        if len(receivers) < len(self.before.servers) - 1:
            return f"{leader} sends its news only to {names(receivers)}."
        return f"{leader} sends its news to the {'others' if len(receivers) > 1 else 'other server'}."

    def _restart(self, server: str) -> Iterator[str]:
        before, after = self.before.servers[server], self.after.servers[server]
        yield f"{server} restarts with what is on its disk."
        vote = f"its vote for {'itself' if before.voted_for == server else before.voted_for}"
        if before.voted_for and after.voted_for is None:
            yield f"It has forgotten {vote}."
        elif before.voted_for and after.voted_for == before.voted_for and not self.is_for_visitors:
            yield f"It still knows {vote}."
        if kept := [f"{customer}'s" for customer in dict.fromkeys(orders_of(after, self.after))]:
            yield f"It still has {names(kept)} order."

    def _change(self, server: str, wish: str, if_accepted: str) -> str:
        reply = self.made.steps[0].transition.reply
        if not isinstance(reply, Rejected):
            return if_accepted
        reason = _REASONS_FOR_VISITORS.get(reply.reason, reply.reason) if self.is_for_visitors else reply.reason
        return f"{server} refuses to {wish}: {reason}."

    def elections(self) -> Iterator[str]:
        """Say how servers voted, and who won."""
        replies = [m for step in self.made.steps for m in step.transition.sent if isinstance(m, RequestVoteReply)]
        winners = self._winners()
        for name, earlier in self.before.servers.items():
            if voters := sorted({reply.src for reply in replies if reply.dst == name and reply.vote_granted}):
                yield f"{_verb(voters, 'votes', 'vote')} for {name}."
            yield from self._refused_votes(name)
            has_campaigned = self.is_raft and self.move == moves.Timer(name) and not earlier.is_leader
            if name in winners:
                yield f"{name} becomes the leader."
            elif has_campaigned and not self.made.position.flying:
                yield f"{name} does not get enough votes."

    def _refused_votes(self, candidate: str) -> Iterator[str]:
        refusers: dict[str, set[str]] = {}  # by their reason
        for step in self.made.steps:
            for reply in step.transition.sent:
                if isinstance(reply, RequestVoteReply) and reply.dst == candidate and not reply.vote_granted:
                    refusers.setdefault(why_no_vote(step, self.is_for_visitors), set()).add(reply.src)
        for reason, servers in refusers.items():
            because = f": {reason}" if reason else ""
            yield f"{_verb(sorted(servers), 'refuses', 'refuse')} to vote for {candidate}{because}."

    def _winners(self) -> set[str]:
        if not self.is_raft:
            return set()
        return {
            name
            for step in self.made.steps
            for name, state in step.world.servers.items()
            if step.parent and StateDiff(step.parent.world.servers[name], state).becomes(Leader)
        }

    def leaders(self) -> Iterator[str]:
        """Say who is no longer in charge, and whether several servers have begun to believe that they are."""
        earlier, now = _leaders(self.before), _leaders(self.after)
        former = sorted({*earlier, *self._winners()} - set(now))
        if not self.is_for_visitors and not self._winners():  # a new leader is reason enough
            for name, term in self._deposing_terms(former).items():
                former.remove(name)
                yield f"{name} hears of term {term}, so it is no longer in charge."
        if former:
            yield f"{_verb(former, 'is', 'are')} no longer in charge."
        for name in sorted({*earlier} & {*now} - self._winners()):
            term = self.after.servers[name].current_term
            if term > self.before.servers[name].current_term:
                yield f"{name} hears of term {term}, and goes on leading in that term."
        if len(now) > 1 and not set(now) <= set(earlier):
            yield f"Now {names(now)} {'both' if len(now) == 2 else 'all'} believe that they are in charge."

    def _deposing_terms(self, leaders: list[str]) -> dict[str, int]:
        """Return those of the `leaders` whom a message with a later term has made step down, each with that term."""
        terms = {}
        for step in self.made.steps:
            if isinstance(step.action, Deliver) and step.parent and (name := step.action.message.dst) in leaders:
                diff = StateDiff(step.parent.world.servers[name], step.world.servers[name])
                if diff.steps_down and diff.raises_term:
                    terms[name] = diff.new.current_term
        return terms

    def confirmations(self) -> Iterator[str]:
        """Say which followers have told a leader that their logs match its own, although they do not."""
        followers: dict[str, set[str]] = {}  # by what they confirm
        for step in self.made.steps:
            for follower, what in false_confirmations(step):
                followers.setdefault(what, set()).add(follower)
        for what, servers in followers.items():
            yield f"{_verb(sorted(servers), 'confirms', 'confirm')} {what}."

    def records(self) -> Iterator[str]:
        """Say which servers have gained or lost an order, and which lack one that others have gained."""
        had = {name: Counter(orders_of(state, self.before)) for name, state in self.before.servers.items()}
        has = {name: Counter(orders_of(state, self.after)) for name, state in self.after.servers.items()}
        for customer in self.after.customers.visits:
            order = f"{customer}'s order"
            if losers := [name for name in has if had[name][customer] and not has[name][customer]]:
                yield f"{_verb(losers, 'loses', 'lose')} {order}."
            if isinstance(self.move, moves.Late) and had[self.move.server][customer] and not losers:
                yield f"{self.move.server} keeps {order}."
            if any(has[name][customer] > had[name][customer] for name in has):
                yield _who_has(order, {name: orders[customer] for name, orders in has.items()})

    def answers(self) -> Iterator[str]:
        """Say what customers hear, and who is left waiting."""
        diary = self.after.customers
        yield from dict.fromkeys(f"{_hearing(visit)}." for visit in diary.told_since(self.before.customers))
        for customer, visits in diary.visits.items():
            visit, earlier = diary.latest(customer), self.before.customers.latest(customer)
            if visit is None or any(one.status is Status.ANSWERED for one in visits):
                continue
            if visit.status is Status.WAITING:
                yield from self._waiting(visit)
            elif visit.status is Status.CUT_OFF and visit != earlier:
                yield f"{customer} has lost the connection, and can try again."

    def _waiting(self, visit: Visit) -> Iterator[str]:
        """Say why a customer waits, if the move has sent them, prompted their server, or used up their order."""
        if self.is_raft and any(is_applied_by_follower(visit, step) for step in self.made.steps):
            yield f"{visit.server} carries out {visit.customer}'s order as a follower, and followers do not answer."
            return
        why = why_no_ticket(visit, self.after)
        if isinstance(self.move, moves.Send):
            if self.move.order.customer != visit.customer:
                return
            if self.are_all_lost:
                why = f"{visit.server} cannot answer on its own"
            yield f"{why or 'There is no answer yet'}, so {visit.customer} waits."
        elif why and any(step.action and step.action.actor == visit.server for step in self.made.hops[0]):
            yield f"{why}, so {visit.customer} still waits."

    def still_on_the_way(self) -> Iterator[str]:
        """Say which messages can still arrive."""
        for step in self.made.steps:
            if isinstance(step.action, Hold):
                yield f"A message to {step.action.message.dst} gets stuck."
        if self.made.position.flying:
            yield "The messages in flight are paused until the next move."


def _leaders(world: World) -> list[str]:
    return [name for name, state in world.servers.items() if state.is_leader]


def _who_has(order: str, copies: dict[str, int]) -> str:
    """Say which servers have an order, given the number of its copies on each."""
    most = max(copies.values())
    holders = [name for name, count in copies.items() if count == most]
    others = [name for name in copies if name not in holders]
    how_often = "twice" if most == 2 else f"{most} times"
    what = order if most == 1 else f"{order} {how_often}"
    if most > 1 and others and not any(copies[name] for name in others):
        return f"{_verb(holders, 'has', 'have')} {what}. {_verb(others, 'does', 'do')} not have it at all."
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
