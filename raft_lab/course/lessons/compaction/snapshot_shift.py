"""The shift of lesson 03: a leader sends its snapshot to the reader."""

from typing import NamedTuple

from raft_lab.course.clauses.clause import open_shop
from raft_lab.course.clauses.script import ClauseScript
from raft_lab.course.problems.dice import Dice
from raft_lab.course.shifts.role import Consequence, Option, Trap
from raft_lab.course.shifts.server_role import CUSTOMERS, MOST_ENTRIES, Arrival, ServerRole, lacking
from raft_lab.course.shifts.sight import Letter, Sight, log_of, peers_of, snapshot_slip
from raft_lab.raft import Server
from raft_lab.raft.messages import InstallSnapshot
from raft_lab.raft.state import Follower
from raft_lab.sim import Cluster
from raft_lab.sim.shop.server import Shop

Install = Arrival[InstallSnapshot]


class Result(NamedTuple):
    """Up to which entry the follower's table reaches afterwards, and where its log ends."""

    last_applied: int
    last_index: int


def _result(install: Install, server: type[Server] = Shop) -> Result:
    state = install.handled_by(server).state
    return Result(state.last_applied, state.log.last_index)


def _unchanged(install: Install) -> Result:
    return Result(install.state.last_applied, install.state.log.last_index)


def _loaded(install: Install, *, keeps_later_entries: bool) -> Result:
    state, end = install.state, install.message.snapshot.last_included_index
    has_later_entries = state.log.first_index <= end + 1 <= state.log.last_index
    return Result(end, state.log.last_index if keeps_later_entries and has_later_entries else end)


def _is_news(install: Install) -> bool:
    return install.message.snapshot.last_included_index > install.state.commit_index


def _is_beyond_the_log(install: Install) -> bool:
    return install.message.snapshot.last_included_index > install.state.log.last_index


_TRAPS: tuple[Trap[Install], ...] = (
    Trap(
        id="old-snapshot",
        name="an old snapshot",
        belief="The leader’s snapshot always replaces my table.",
        believer=lacking("Install a snapshot: old snapshots", _result),
        lesson="A snapshot can be late. If you have committed all that it covers, change nothing.",
        clause="Install a snapshot: old snapshots",
    ),
    Trap(
        id="snapshot-beyond-log",
        name="a snapshot beyond your log",
        belief="I must have the snapshot’s last entry to load it.",
        believer=lambda install: _unchanged(install) if _is_beyond_the_log(install) else _result(install),
        lesson="A snapshot brings everything up to its last entry. So it needs nothing from your log.",
    ),
    Trap(
        id="matching-last-entry",
        name="a matching last entry",
        belief="A snapshot replaces my whole log.",
        believer=lacking("Install a snapshot: keeping later entries", _result),
        lesson="If you have the snapshot’s last entry, keep the later ones. The leader may have counted them.",
        clause="Install a snapshot: keeping later entries",
    ),
    Trap(
        id="conflicting-last-entry",
        name="a conflicting last entry",
        belief="I can always keep the entries after the snapshot.",
        believer=lambda install: _loaded(install, keeps_later_entries=True) if _is_news(install) else _result(install),
        lesson="If your entry in that place has another term, your later ones belong to another history. Drop them.",
    ),
)


class FollowerWithSnapshot(ServerRole[InstallSnapshot]):
    """Ignores a snapshot, or loads it, and decides what becomes of its log."""

    name = "snapshot"
    title = "a follower with a snapshot"
    lesson = 3
    arrival = ("A snapshot has arrived.", "It has the table of seats up to its last entry. Snapshots can be late, too.")
    traps = _TRAPS
    kind = InstallSnapshot
    you = ("S2",)

    def play(self, dice: Dice) -> Cluster:
        """Return a run in which the leader hears little from the reader, so that it often sends its snapshot."""
        script, customers = ClauseScript(open_shop(Shop), False, 0), dice.shuffled(CUSTOMERS)
        if dice.happens(0.4):  # the reader leads for a while, and is replaced
            script.elect("S2", "S3").take_orders("S2", *customers[: dice.between(1, 3)]).lose_all()
            script.attempt("heartbeat", "S1").ask("S1", "S3").lose_all().elect("S1", "S3")
            script.lose_all().attempt("heartbeat", "S2").ask("S2", "S3").lose_all()
        for _ in range(2):
            script.attempt("heartbeat", "S1").take_orders("S1", customers.pop(), customers.pop())
            for _ in range(dice.choice((0, 2, 3, 3))):
                script.deliver("S1", "S2")
            script.ask("S1", "S3", times=dice.between(1, 3)).lose_all().attempt("compact", "S1")
            if dice.happens(0.5):
                script.attempt("compact", "S2")
        return script.heartbeat("S1").cluster

    def is_plain(self, arrival: Install) -> bool:
        """Leave out old leaders. Also leave out a snapshot that ends at the commit index: loading it is harmless."""
        state, message = arrival
        end = message.snapshot.last_included_index
        is_current = isinstance(state.role, Follower) and message.term >= state.current_term
        return is_current and end <= MOST_ENTRIES and end != state.commit_index

    def decide(self, situation: Install) -> Result:
        """Return what Raft's table and log are afterwards."""
        return _result(situation)

    def sight(self, situation: Install) -> Sight:
        """Return the reader's log, and the snapshot above it."""
        state, message = situation
        letter = Letter(f"{message.src} sends its snapshot", message.term, slips=(snapshot_slip(message.snapshot),))
        facts = ("follower", f"committed: {state.commit_index}")
        return Sight(state.id, state.current_term, facts, log_of(state), letter, unseen=peers_of(state))

    def question(self, situation: Install) -> str:
        """Ask about the snapshot."""
        return f"What do you do with {situation.message.src}’s snapshot?"

    def options(self, situation: Install) -> list[Option]:
        """Return the three cases of the rule.

        A follower that has the snapshot's last entry may also change nothing, as in Figure 13. Its own entries then
        lead to the same table.
        """
        kept, dropped = (_loaded(situation, keeps_later_entries=keeps) for keeps in (True, False))
        ignored = kept if _matches(situation) else _unchanged(situation)
        return [
            Option(ignored, "Change nothing", "You changed nothing.", is_roundabout=_matches(situation)),
            Option(
                kept,
                "Load it, and keep later entries",
                "You loaded it, and kept later entries.",
                1,
                is_roundabout=kept == dropped,
            ),
            Option(dropped, "Load it, and drop the log", "You loaded it, and dropped your log.", 2),
        ]

    def consequence(self, situation: Install, wrong: Option) -> Consequence:
        """Return what the reader loses, or wrongly keeps."""
        if wrong.result == _unchanged(situation):
            return Consequence("Safe, but you stay behind, and cannot help the leader to sell.")
        keeps_entries = wrong.result != _loaded(situation, keeps_later_entries=False)
        if _is_news(situation) and keeps_entries:
            # A majority has committed the snapshot without the reader, whose log still ends as it did before.
            return Consequence("Wrong. These entries can never be committed, so the leader has to replace them.")
        if keeps_entries:
            return Consequence("Wrong. Your table goes back for nothing, and you must apply your entries again.")
        words = "A customer’s ticket may rest on a copy that you have lost. That seat can be sold again."
        clause = "keeping later entries" if _is_news(situation) else "old snapshots"
        return Consequence(words, f"Install a snapshot: {clause}")

    def reason(self, situation: Install) -> str:
        """Say which of the three cases this is."""
        state, snapshot = situation.state, situation.message.snapshot
        end, term = snapshot.last_included_index, snapshot.last_included_term
        if not _is_news(situation):
            return f"It ends at entry {end}, but your table already has entry {state.commit_index}. It brings no news."
        if _is_beyond_the_log(situation):
            return f"It ends at entry {end}, beyond your log. So you load it, and have no later entries to keep."
        if _matches(situation):
            kept = f"You have its last entry, with term {term}, so your later entries stay."
            return f"{kept} Our servers load it, but need not, because your own entries lead to the same table."
        terms = f"It ends with entry {end} of term {term}, but yours is from term {state.log.term(end)}."
        return f"{terms} So your later entries belong to another history."


def _matches(install: Install) -> bool:
    snapshot = install.message.snapshot
    return _is_news(install) and install.state.log.matches(snapshot.last_included_index, snapshot.last_included_term)


ROLE = FollowerWithSnapshot()
