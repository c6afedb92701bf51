"""The first shift of lesson 02: a leader sends entries to the reader."""

from raft_lab.base.words import inflected
from raft_lab.course.problems.runs import SMALL_STEPS
from raft_lab.course.shifts.role import Consequence, Option, Trap
from raft_lab.course.shifts.server_role import MOST_ENTRIES, Arrival, ServerRole, lacking
from raft_lab.course.shifts.sight import Letter, Sight, Slip, log_of, peers_of, slip_of
from raft_lab.raft import AppendEntries, Server
from raft_lab.raft.messages import AppendEntriesReply
from raft_lab.raft.state import Follower
from raft_lab.sim.given_logs.terms import entries
from raft_lab.sim.shop.server import Shop

Append = Arrival[AppendEntries]
Result = tuple[tuple[int, int], ...] | None
"""The index and the term of each entry afterwards, or None for a refusal."""


def _log_after(append: Append, server: type[Server] = Shop) -> Result:
    outcome = append.handled_by(server)
    if not any(isinstance(reply, AppendEntriesReply) and reply.success for reply in outcome.messages):
        return None
    return tuple((index, entry.term) for index, entry in outcome.state.log)


def _sent_terms(message: AppendEntries) -> dict[int, int]:
    return {index: entry.term for index, entry in enumerate(message.entries, start=message.prev_log_index + 1)}


def _accepted(append: Append, kept: int) -> tuple[tuple[int, int], ...]:
    """Return the log if the reader keeps this many entries, and then writes those of the message into their places."""
    terms = {index: entry.term for index, entry in append.state.log if index <= kept}
    return tuple(sorted((terms | _sent_terms(append.message)).items()))


def _leaves_a_gap(append: Append) -> bool:
    return append.message.prev_log_index > append.state.log.last_index


def _accepts_a_gap(append: Append) -> Result:
    if _leaves_a_gap(append) and append.message.term >= append.state.current_term:
        return _accepted(append, append.state.log.last_index)
    return _log_after(append)


def _refuses_a_new_leader(append: Append) -> Result:
    return None if append.message.term > append.state.current_term else _log_after(append)


_CUTS_AT_THE_END = "My log must end where the message ends."
_cuts_at_the_end = lacking("Delete only at a conflict: no other reason", _log_after)

_TRAPS = (
    Trap(
        id="old-leader",
        name="an old leader",
        belief="Entries that fit my log are welcome, whatever their message’s term.",
        believer=lacking("Older terms are refused: old requests", _log_after),
        lesson="Look at the message’s term first. A replaced leader knows nothing of its successor’s sales.",
        clause="Older terms are refused: old requests",
    ),
    Trap(
        id="new-leader",
        name="a new leader",
        belief="I take entries only from the leader of my own term.",
        believer=_refuses_a_new_leader,
        lesson="A higher term wins. Move to that term, and follow its leader.",
        fits=lambda append: append.message.prev_log_index == append.state.log.last_index,
    ),
    Trap(
        id="gap",
        name="a missing entry",
        belief="I can store entries now, and fill the gap later.",
        believer=_accepts_a_gap,
        lesson="Accept entries only if you have the one before them. The leader then goes back, and sends that, too.",
    ),
    Trap(
        id="other-previous-term",
        name="another term before the entries",
        belief="Any entry in the place before the new ones will do.",
        believer=lacking("The consistency check: the same term", _log_after),
        lesson="The entry before the new ones must have the term that the message names. Otherwise, the logs differ.",
        clause="The consistency check: the same term",
    ),
    Trap(
        id="late-message",
        name="a late message",
        belief=_CUTS_AT_THE_END,
        believer=_cuts_at_the_end,
        lesson="A message can be late. Delete only at a conflict: the leader may have counted your later entries.",
        fits=lambda append: append.state.log.last_term == append.message.term,
        clause="Delete only at a conflict: no other reason",
    ),
    Trap(
        id="matching-older-entries",
        name="matching entries of an older term",
        belief=_CUTS_AT_THE_END,
        believer=_cuts_at_the_end,
        lesson="An entry of an older term is no conflict by itself. Compare it with the message’s entry in its place.",
        fits=lambda append: append.state.log.last_term < append.message.term,
    ),
    Trap(
        id="conflict",
        name="a conflict",
        belief="I replace only the entries for which the message has new ones.",
        believer=lacking("Delete only at a conflict: all later entries", _log_after),
        lesson="Delete the conflicting entry and all later ones. They follow an entry that the leader does not have.",
        clause="Delete only at a conflict: all later entries",
    ),
)


class FollowerRole(ServerRole[AppendEntries]):
    """Refuses entries, or accepts them, and perhaps deletes some of its own."""

    name = "follower"
    title = "a follower"
    lesson = 2
    arrival = ("A message has arrived.", "Messages can be late, and can come twice.")
    tool = "scissors"
    traps = _TRAPS
    kind = AppendEntries
    you = ("S1", "S2")
    rules = ((), (SMALL_STEPS,))

    def is_plain(self, arrival: Append) -> bool:
        """Leave out heartbeats, messages for the very beginning of the log, and servers that do not follow."""
        state, message = arrival
        has_room = message.prev_log_index + len(message.entries) <= MOST_ENTRIES
        return isinstance(state.role, Follower) and has_room and message.prev_log_index > 0 and len(message.entries) > 0

    def decide(self, situation: Append) -> Result:
        """Return Raft's log afterwards."""
        return _log_after(situation)

    def sight(self, situation: Append) -> Sight:
        """Return the reader's log, and the message above it."""
        state, message = situation
        before = Slip(message.prev_log_index, message.prev_log_term, words=f"after entry {message.prev_log_index}")
        sent = [slip_of(index, entry) for index, entry in enumerate(message.entries, start=before.index + 1)]
        title = f"{message.src} sends {inflected(len(sent), 'an entry', 'entries')}"
        letter = Letter(title, message.term, after=before, slips=tuple(sent))
        return Sight(state.id, state.current_term, ("follower",), log_of(state), letter, unseen=peers_of(state))

    def question(self, situation: Append) -> str:
        """Ask about the message."""
        return f"What do you do with {situation.message.src}’s message?"

    def options(self, situation: Append) -> list[Option]:
        """Return the refusal, and an option for each place of the scissors."""
        log = situation.state.log
        last, kept_by_raft = log.last_index, log.common_with(situation.handled_by(Shop).state.log)
        options = [Option(_accepted(situation, last), "Accept", "You accepted, and cut nothing off.", place=last)]
        for kept in range(last):
            deleted = entries(kept + 1, last)
            label, deed = f"Delete {deleted}, and accept", f"You deleted {deleted}, and accepted."
            options.append(
                Option(_accepted(situation, kept), label, deed, place=kept, is_roundabout=kept != kept_by_raft)
            )
        return [*options, Option(None, "Refuse", "You refused.", 1)]

    def consequence(self, situation: Append, wrong: Option) -> Consequence:
        """Return the cost of a refusal, or the harm of the first rule that the reader has broken."""
        state, message = situation
        if wrong.place is None:
            return Consequence("Safe, but the leader now goes back for nothing.")
        if message.term < state.current_term:
            words = "The old leader can count your copy, and sell a customer’s seat again."
            return Consequence(words, "Older terms are refused: old requests")
        rafts_log = _log_after(situation)
        if rafts_log is None:
            words = "You confirm entries that you lack, so a customer can lose a seat."
            return Consequence(words, "" if _leaves_a_gap(situation) else "The consistency check: the same term")
        if len(_accepted(situation, wrong.place)) < len(rafts_log):
            words = "A customer’s ticket may rest on a copy that you deleted. That seat can be sold again."
            return Consequence(words, "Delete only at a conflict: no other reason")
        words = "Your mixed log misleads elections, so a customer can lose a seat."
        return Consequence(words, "Delete only at a conflict: all later entries")

    def reason(self, situation: Append) -> str:
        """Name the first check that fails, or say what becomes of the log."""
        state, message = situation
        log, before = state.log, message.prev_log_index
        if message.term < state.current_term:
            terms = f"The message says term {message.term}, but you are in term {state.current_term}."
            return f"{terms} So it comes from an old leader."
        if _leaves_a_gap(situation):
            return f"You lack entry {before}, which comes before the new ones. The leader must go back, and send it."
        if log.term(before) != message.prev_log_term:
            terms = f"Your entry {before} is from term {log.term(before)}, but the leader’s from term"
            return f"{terms} {message.prev_log_term}. So your logs differ, and the leader must go back."
        for index, term in _sent_terms(message).items():
            if index > log.last_index:
                return f"{_checks_passed(situation)} Nothing conflicts, so you append what you lack."
            if log.term(index) != term:
                conflict = f"But your entry {index} is from term {log.term(index)}, and the leader’s from term {term}."
                return f"{_checks_passed(situation)} {conflict} So delete it, and all later ones."
        return f"{_checks_passed(situation)} You already have what was sent. Nothing conflicts, so you delete nothing."


def _checks_passed(append: Append) -> str:
    state, message = append
    follows = f"You move to the higher term {message.term}. " if message.term > state.current_term else ""
    return f"{follows}Entry {message.prev_log_index} matches."


ROLE = FollowerRole()
