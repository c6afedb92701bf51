"""What a step changed in one server: its term, role, vote, log and commit index.

The narrators of simulated servers, programs and recordings all read this, and each chooses its own words. The
invariants compare the states themselves, so that a mistake here cannot hide a violation.
"""

from raft_lab.raft.state import Candidate, Role, State


class StateDiff:
    """The difference between two states of one server. It does not assume that the server follows Raft.

    Each part is computed when it is read, because random runs create a diff for nearly every step.

    Attributes:
        old: the state before the step.
        new: the state after it.
    """

    __slots__ = ("new", "old")

    def __init__(self, old: State, new: State) -> None:
        self.old = old
        self.new = new

    # Term

    @property
    def changes_term(self) -> bool:
        """Whether it is in another term. After a crash or a mistake, that can be an earlier one."""
        return self.new.current_term != self.old.current_term

    @property
    def raises_term(self) -> bool:
        """Whether it is in a later term."""
        return self.new.current_term > self.old.current_term

    # Role

    def becomes(self, role: type[Role]) -> bool:
        """Return whether it has this role now, and had another one before."""
        return isinstance(self.new.role, role) and not isinstance(self.old.role, role)

    @property
    def starts_election(self) -> bool:
        """Whether it is a candidate in a new term. It may have been a candidate in the old term, too."""
        return self.changes_term and isinstance(self.new.role, Candidate)

    @property
    def led_this_term_before(self) -> bool:
        """Whether it was leader before the step, and its term has not changed."""
        return self.old.is_leader and not self.changes_term

    @property
    def starts_leading_term(self) -> bool:
        """Whether it leads a term that it did not lead before. Unlike with `becomes`, it may have led the old term."""
        return self.new.is_leader and not self.led_this_term_before

    @property
    def steps_down(self) -> bool:
        """Whether it was leader, and no longer is."""
        return self.old.is_leader and not self.new.is_leader

    # Vote

    @property
    def vote_cast(self) -> str | None:
        """The candidate that gets its vote in this step, or None.

        A vote belongs to one term. So a vote in another term is a new one, even if the candidate is the same.
        """
        if self.changes_term or self.new.voted_for != self.old.voted_for:
            return self.new.voted_for
        return None

    @property
    def votes_for_peer(self) -> bool:
        """Whether it casts a vote for another server."""
        return self.vote_cast not in (None, self.new.id)

    @property
    def withdraws_vote(self) -> bool:
        """Whether it clears or replaces its vote within one term."""
        return not self.changes_term and self.old.voted_for not in (None, self.new.voted_for)

    # Log

    @property
    def changes_log(self) -> bool:
        """Whether its entries or its snapshot differ."""
        return self.new.log != self.old.log

    @property
    def first_changed_index(self) -> int:
        """The index after the entries that it has kept. Entries that move into its snapshot count as kept."""
        return self.new.log.common_with(self.old.log) + 1

    @property
    def deleted(self) -> range:
        """The indexes of the entries that it removes from the end of its log, perhaps to replace them."""
        return range(self.first_changed_index, self.old.log.last_index + 1)

    @property
    def appended(self) -> range:
        """The indexes of the entries that it gains, including those in a new snapshot."""
        return range(self.first_changed_index, self.new.log.last_index + 1)

    # Commit index

    @property
    def committed(self) -> range:
        """The indexes of the entries over which its commit index advances."""
        return range(self.old.commit_index + 1, self.new.commit_index + 1)
