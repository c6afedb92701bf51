"""The second shift of lesson 02: a follower confirms entries, and the reader chooses how far to commit."""

from raft_lab.course.clauses.script import customer_of
from raft_lab.course.problems.runs import SMALL_STEPS
from raft_lab.course.shifts.role import Consequence, Option, Trap
from raft_lab.course.shifts.server_role import Arrival, ServerRole, lacking
from raft_lab.course.shifts.sight import Confirmation, Sight, log_of
from raft_lab.raft import Server, State
from raft_lab.raft.messages import AppendEntriesReply
from raft_lab.raft.state import Leader
from raft_lab.sim.given_logs.terms import entries, majority_of
from raft_lab.sim.shop.server import Shop

Reply = Arrival[AppendEntriesReply]


def commit_index_after(reply: Reply, server: type[Server] = Shop) -> int:
    """Return how far a leader of this class has committed after the reply."""
    return reply.handled_by(server).state.commit_index


def _confirmed(state: State) -> dict[str, int]:
    assert isinstance(state.role, Leader)
    return {peer: progress.match_index for peer, progress in sorted(state.role.progress.items())}


def confirmations_after(reply: Reply) -> tuple[Confirmation, ...]:
    """Return how far each follower has confirmed the leader's log, once this reply is counted."""
    state, message = reply
    confirmed = _confirmed(state) | {message.src: message.match_index}
    return tuple(Confirmation(peer, index, is_new=peer == message.src) for peer, index in confirmed.items())


def is_news(reply: Reply) -> bool:
    """Return whether a leader gets a reply of its term that confirms a pending entry for the first time."""
    state, message = reply
    if not (state.is_leader and message.success and message.term == state.current_term):
        return False
    return message.match_index > max(state.commit_index, _confirmed(state).get(message.src, message.match_index))


def _log_ends(reply: Reply) -> list[int]:
    """Return how much of the leader's log each server is known to have, from the most to the least."""
    return sorted([reply.state.log.last_index, *(one.index for one in confirmations_after(reply))], reverse=True)


def _leaves_itself_out(reply: Reply) -> int:
    state, ends = reply.state, _log_ends(reply)
    index = ends[majority_of(ends)]
    return index if index > state.commit_index and state.log.term(index) == state.current_term else state.commit_index


def _covers_older_entries(reply: Reply) -> bool:
    state = reply.state
    return (
        commit_index_after(reply) > state.commit_index and state.log.term(state.commit_index + 1) < state.current_term
    )


def _never_commits_older_entries(reply: Reply) -> int:
    return reply.state.commit_index if _covers_older_entries(reply) else commit_index_after(reply)


def _commits_all_or_nothing(reply: Reply) -> int:
    state = reply.state
    return state.log.last_index if commit_index_after(reply) > state.commit_index else state.commit_index


def _on_majority(reply: Reply) -> int:
    """Return the last entry that is committed, or that a majority has confirmed."""
    ends = _log_ends(reply)
    return max(ends[majority_of(ends) - 1], reply.state.commit_index)


def _last_lasting(reply: Reply) -> int:
    """Return the last entry that no leader can erase, whether or not Raft commits it.

    An entry on a majority can be erased only by a server that has not confirmed it, and that has led a term since.
    """
    state = reply.state
    own_terms = {entry.term for _, entry in state.log}
    for index in range(_on_majority(reply), state.commit_index, -1):
        if index <= _log_ends(reply)[-1] or own_terms >= set(range(state.log.term(index) + 1, state.current_term)):
            return index
    return state.commit_index


_TRAPS = (
    Trap(
        id="too-few-copies",
        name="too few copies",
        belief="Almost a majority is enough.",
        believer=lacking("The commit rule: a majority", commit_index_after),
        lesson="Wait for a majority of all servers. Otherwise, those without the order can elect one of themselves.",
        fits=lambda reply: len(_log_ends(reply)) == 5,
        clause="The commit rule: a majority",
    ),
    Trap(
        id="own-copy",
        name="your own copy",
        belief="My own copy does not count.",
        believer=_leaves_itself_out,
        lesson="You have the entry, too. So count yourself for the majority.",
        fits=lambda reply: commit_index_after(reply) == reply.state.log.last_index,
    ),
    Trap(
        id="unconfirmed-entries",
        name="unconfirmed entries",
        belief="When a majority has replied, my whole log is committed.",
        believer=_commits_all_or_nothing,
        lesson="Commit only as far as a majority has confirmed. A message with later entries may have been lost.",
    ),
    Trap(
        id="older-entry",
        name="an entry of an older term",
        belief="A majority commits an entry of any term.",
        believer=lacking("The commit rule: its own term", commit_index_after),
        lesson="Count copies only for entries of your own term. An older entry on a majority can still be erased.",
        fits=lambda reply: _last_lasting(reply) < _on_majority(reply),
        clause="The commit rule: its own term",
    ),
    Trap(
        id="older-before-own",
        name="older entries before one of your term",
        belief="I can never commit an entry of an older term.",
        believer=_never_commits_older_entries,
        lesson="When you commit an entry of your own term, that commits all earlier entries, too.",
        overlaps=("own-copy",),
    ),
)


class LeaderRole(ServerRole[AppendEntriesReply]):
    """Moves the commit index, or leaves it where it is."""

    name = "leader"
    title = "a leader"
    lesson = 2
    arrival = ("A reply has arrived.", "Commit as much as Raft allows. Each order that you commit becomes a ticket.")
    tool = "handle"
    traps = _TRAPS
    kind = AppendEntriesReply
    you = ("S1",)
    sizes = (3, 5, 5)
    rules = ((SMALL_STEPS,),)  # otherwise, an older entry always travels together with the leader's no-op

    def is_plain(self, arrival: Reply) -> bool:
        """Leave out refusals, replies that say nothing new, and logs without a pending order."""
        state = arrival.state
        return is_news(arrival) and any(map(customer_of, state.log.after(state.commit_index)))

    def decide(self, situation: Reply) -> int:
        """Return Raft's commit index afterwards."""
        return commit_index_after(situation)

    def sight(self, situation: Reply) -> Sight:
        """Return the reader's log, and how far each follower has confirmed it."""
        state, confirmations = situation.state, confirmations_after(situation)
        facts = ("leader", f"of {len(confirmations) + 1} servers")
        return Sight(state.id, state.current_term, facts, log_of(state), confirmations=confirmations)

    def question(self, situation: Reply) -> str:
        """Ask for the commit index."""
        return "How far do you commit?"

    def options(self, situation: Reply) -> list[Option]:
        """Return an option for each place of the handle."""
        state, options = situation.state, []
        for index in range(state.commit_index, state.log.last_index + 1):
            what = entries(state.commit_index + 1, index) if index > state.commit_index else "nothing new"
            options.append(Option(index, f"Commit {what}", f"You committed {what}.", place=index))
        return options

    def consequence(self, situation: Reply, wrong: Option) -> Consequence:
        """Name a customer who waits needlessly, or whose order can be erased."""
        assert wrong.place is not None
        state, chosen = situation.state, wrong.place
        allowed, lasting = commit_index_after(situation), _last_lasting(situation)
        if chosen < allowed:
            return Consequence(_delay(state, chosen, allowed))
        if chosen <= lasting:
            return Consequence("Wrong. No rival can erase it this time, but in other runs that loses a sale.")
        clause = "The commit rule: a majority" if chosen > _on_majority(situation) else "The commit rule: its own term"
        at_risk = (customer_of(entry) for index, entry in state.log if lasting < index <= chosen)
        if customer := next(filter(None, at_risk), ""):
            return Consequence(f"Another leader can erase {customer}’s order, and sell that seat again.", clause)
        words = f"A customer’s order can replace entry {chosen}. You would skip it, and sell that seat again."
        return Consequence(words, clause)

    def reason(self, situation: Reply) -> str:
        """Count the copies of the deciding entries."""
        state, ends = situation.state, _log_ends(situation)
        on_majority = _on_majority(situation)

        def count(index: int) -> str:
            return f"Entry {index} is confirmed on {sum(end >= index for end in ends)} of {len(ends)} servers"

        if on_majority == state.commit_index:
            return f"{count(on_majority + 1)}, including you. That is no majority."
        if commit_index_after(situation) == state.commit_index:
            older = f"{count(on_majority)}, but it is from term {state.log.term(on_majority)}."
            return f"{older} Wait until a majority has an entry of your own term {state.current_term}."
        sentences = [f"{count(on_majority)}, including you, and it is from your own term."]
        if on_majority > state.commit_index + 1:
            sentences.append("That commits all earlier entries, too.")
        if on_majority < state.log.last_index:
            sentences.append(f"Entry {on_majority + 1} has too few copies.")
        return " ".join(sentences)


def _delay(state: State, chosen: int, allowed: int) -> str:
    """Name a customer who waits needlessly. An order of an older term may have got its ticket from another leader."""
    left_out = [entry for index, entry in state.log if chosen < index <= allowed and entry.term == state.current_term]
    customer = next(filter(None, map(customer_of, left_out)), "")
    return f"Safe, but {customer} waits." if customer else "Safe, but you could have committed more."


ROLE = LeaderRole()
