"""The shift of lesson 05: Mia asks the reader about a seat, and the reader answers from its table, or waits."""

from dataclasses import replace

from raft_lab.course.clauses.clause import open_shop
from raft_lab.course.clauses.script import OTHER_SEATS, SEAT, ClauseScript, owner_in
from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.runs import SMALL_STEPS
from raft_lab.course.shifts.role import Consequence, Option, Trap
from raft_lab.course.shifts.server_role import CUSTOMERS, Arrival, ServerRole, lacking
from raft_lab.course.shifts.sight import Letter, Sight, Slip, log_of, peers_of
from raft_lab.raft import Server, State
from raft_lab.raft.messages import AppendEntriesReply
from raft_lab.raft.state import Leader, ReadDone, ReadRequest
from raft_lab.sim import Cluster
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.switching import with_rules

News = Arrival[AppendEntriesReply | ReadRequest]


def _answers(news: News, server: type[Server] = Shop) -> bool:
    return any(isinstance(answer, ReadDone) for answer in news.handled_by(server).answers)


def _has_pending_entries(news: News) -> bool:
    state = news.handled_by(Shop).state
    return state.commit_index < state.log.last_index


def _is_fresh(state: State, reply: AppendEntriesReply) -> bool:
    """Return whether a reply answers a heartbeat that was sent after the read arrived."""
    assert isinstance(state.role, Leader)
    return reply.round >= state.role.reads[0].round


def _seat_of(slip: Slip) -> int | None:
    return OTHER_SEATS.get(slip.customer, SEAT) if slip.customer else None


def _may_have_been_sold(news: News) -> bool:
    """Return whether an earlier leader may have committed an order for Mia's seat."""
    return any(_seat_of(slip) == SEAT and slip.term < news.state.current_term for slip in log_of(news.state))


def _with_its_seat(slip: Slip) -> Slip:
    words = f"{slip.customer}: seat\N{NO-BREAK SPACE}{_seat_of(slip)}"
    return replace(slip, customer="", words=words) if slip.customer else slip


_TRAPS: tuple[Trap[News], ...] = (
    Trap(
        id="no-round",
        name="no round of heartbeats",
        belief="I am the leader, so my table is up to date.",
        believer=lacking("ReadIndex: a round of heartbeats", _answers),
        lesson="You may have been replaced without hearing of it. Send heartbeats, and wait for a majority.",
        fits=lambda news: isinstance(news.message, ReadRequest),
        clause="ReadIndex: a round of heartbeats",
    ),
    Trap(
        id="earlier-round",
        name="a reply to an earlier round",
        belief="Any reply that arrives now shows that I still lead.",
        believer=lacking("ReadIndex: a new round", _answers),
        lesson="A reply can be slow. Count only replies to heartbeats that you sent after Mia asked.",
        clause="ReadIndex: a new round",
        overlaps=("no-round",),
    ),
    Trap(
        id="no-own-commit",
        name="no commit in your term",
        belief="If a majority confirms that I lead, my table is up to date.",
        believer=lacking("ReadIndex: an entry of its own term", _answers),
        lesson="A new leader does not know which entries are committed. First commit an entry of your own term.",
        fits=_may_have_been_sold,
        clause="ReadIndex: an entry of its own term",
    ),
    Trap(
        id="one-reply",
        name="one reply of two",
        belief="Every follower must reply before I answer.",
        believer=lambda _: False,
        lesson="A majority is enough, and you are a part of it. Any later leader needs a vote from that majority.",
        fits=lambda news: not _has_pending_entries(news),
    ),
    Trap(
        id="pending-order",
        name="a pending order",
        belief="I must wait until my whole log is committed.",
        believer=lambda news: _answers(news) and not _has_pending_entries(news),
        lesson="Nobody has a ticket for a pending order of your term. So the read may come before that order.",
        overlaps=("one-reply",),
    ),
)


class LeaderWithRead(ServerRole[AppendEntriesReply | ReadRequest]):
    """Answers a read, or waits."""

    name = "read"
    title = "a leader with a read"
    lesson = 5
    arrival = (
        "Mia waits for an answer.",
        "Answer as early as Raft allows. She must not hear that a sold seat is free.",
    )
    traps = _TRAPS
    kind = (AppendEntriesReply, ReadRequest)
    you = ("S1", "S2")

    def play(self, dice: Dice) -> Cluster:
        """Return a run in which a leader, perhaps a new one, gets some orders, and then Mia's question."""
        script, leader = ClauseScript(open_shop(with_rules(Shop, SMALL_STEPS)), False, 0), dice.choice(self.you)
        customers = dice.shuffled(name for name in CUSTOMERS if name != "Mia")
        for customer in customers[: dice.between(0, 2)]:
            script.take_orders("S1", customer).talk("S1", "S2", *["S3"][: dice.between(0, 1)])
        if leader != "S1":
            script.elect(leader, "S1", "S3").ask(leader, "S3").lose_all()
        if dice.happens(0.6):
            script.heartbeat(leader)
        script.take_orders(leader, *customers[-1:][: dice.between(0, 1)]).lose_all()
        script.attempt("heartbeat", leader).cluster.ask("Mia", SEAT, leader)
        if dice.happens(0.5):  # an order that comes after the question is not in the heartbeats
            script.take_orders(leader, customers[-2])
        for follower in dice.shuffled(script.cluster.servers):
            script.deliver(leader, follower).deliver(leader, follower)
        return script.cluster

    def is_plain(self, arrival: News) -> bool:
        """Keep only the read itself, and its first reply. The table must stay at "free": "sold" is never stale."""
        state, message = arrival
        if not isinstance(state.role, Leader) or owner_in(arrival.handled_by(Shop).state):
            return False
        if isinstance(message, ReadRequest):
            return not state.role.reads
        is_first = all(known.acked_round < state.role.round for known in state.role.progress.values())
        return len(state.role.reads) == 1 and is_first and message.success and message.term == state.current_term

    def decide(self, situation: News) -> bool:
        """Return whether Raft answers now."""
        return _answers(situation)

    def sight(self, situation: News) -> Sight:
        """Return the reader's log, and Mia's question or a follower's reply."""
        state, message = situation
        if isinstance(message, ReadRequest):
            letter = Letter("Mia asks you", words=f"“Is seat {SEAT} still free?”")
        else:
            when = "after" if _is_fresh(state, message) else "before"
            has = f"I have your entries up to {message.match_index}"
            words = f"“This answers the heartbeat that you sent {when} Mia asked. {has}.”"
            letter = Letter(f"{message.src} replies", message.term, words)
        facts = ("leader of three", f"committed: {state.commit_index}", f"seat {SEAT}: free")
        log = tuple(map(_with_its_seat, log_of(state)))
        return Sight(state.id, state.current_term, facts, log, letter, unseen=peers_of(state))

    def question(self, _situation: News) -> str:
        """Ask about Mia."""
        return "Do you answer Mia now?"

    def options(self, _situation: News) -> list[Option]:
        """Return the answer and the wait."""
        return [
            Option(True, "Answer from your table", "You answered Mia."),
            Option(False, "Wait", "You let Mia wait.", 1),
        ]

    def consequence(self, situation: News, wrong: Option) -> Consequence:
        """Return the cost of a wait, or the stale read."""
        state, message = situation
        if not wrong.result:
            return Consequence("Safe, but Mia waits.")
        words = f"Another leader may have sold seat {SEAT}. Then Mia hears that a sold seat is free."
        if isinstance(message, ReadRequest):
            return Consequence(words, "ReadIndex: a round of heartbeats")
        clause = "an entry of its own term" if _is_fresh(state, message) else "a new round"
        return Consequence(words, f"ReadIndex: {clause}")

    def reason(self, situation: News) -> str:
        """Name the check that fails, or say why both pass."""
        state, message = situation
        if isinstance(message, ReadRequest):
            return "No follower has replied since Mia asked. You may have been replaced, so send heartbeats first."
        if not _is_fresh(state, message):
            return (
                f"{message.src} may have sent this reply before Mia asked, and may have elected another leader since."
            )
        majority = f"You and {message.src} are a majority, so you still led when Mia asked."
        if not _answers(situation):
            return (
                f"{majority} But no entry of term {state.current_term} is committed yet, so your table may lack a sale."
            )
        has_just_committed = state.log.term(state.commit_index) < state.current_term
        how = "This reply commits" if has_just_committed else "You have committed"
        return f"{majority} {how} an entry of your own term, so your table has every earlier sale."


ROLE = LeaderWithRead()
