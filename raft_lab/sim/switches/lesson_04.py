"""The clauses of lesson 04's rules, on changes of members, and the servers that lack them."""

from collections.abc import Callable
from dataclasses import astuple, replace
from typing import ClassVar

from raft_lab.raft import AppendEntries, Configuration, Leader, Message, Server
from raft_lab.raft.reconfiguration import NO_COMMIT_IN_TERM
from raft_lab.raft.state import ChangeConfiguration, Follower
from raft_lab.sim.shop.promises import TWO_TICKETS
from raft_lab.sim.switches.clause_text import ClauseText

# Joint consensus


class SwitchesAtOnce(Server):
    """The obvious but unsafe way: the new configuration simply replaces the old one."""

    def append_configuration(self, configuration: Configuration) -> None:
        super().append_configuration(Configuration(configuration.voters, learners=configuration.learners))


class AppendsBothAtOnce(Server):
    """Appends the new list right after the joint entry."""

    def append_configuration(self, configuration: Configuration) -> None:
        super().append_configuration(configuration)
        if configuration.is_joint:
            super().append_configuration(replace(configuration, old=frozenset()))


_JOINT_CONSENSUS = (
    ClauseText(name="both lists", words="first appends both lists", struck=SwitchesAtOnce, protects=TWO_TICKETS),
    ClauseText(name="each list", words="a majority of each list", struck="separate majorities", protects=TWO_TICKETS),
    ClauseText(
        name="waiting for the commit",
        words="Once the entry is committed",
        struck=AppendsBothAtOnce,
        protects=TWO_TICKETS,
    ),
)


# The latest list counts


_STATES_SHOW_THE_LOG = (
    "Without this clause, a server may count by another list than the latest in its log. The lab's picture and "
    "State.configuration still show that latest one."
)


class WaitsForTheCommit(Server):
    """Uses a list only once it knows that its entry is committed, as it does with an order."""

    @property
    def configuration(self) -> Configuration:
        """The latest configuration that is known to be committed."""
        return self.log.configuration_at(min(self.commit_index, self.log.last_index))

    def apply_committed(self) -> None:
        super().apply_committed()
        self.adopt_configuration()  # a leader's peers change now


class NeverGoesBack(Server):
    """Goes on using a list whose entry has been overwritten, until its log gets another list."""

    durable: ClassVar = {"overwritten_list": None}
    overwritten_list: tuple[frozenset[str], ...] | None  # a configuration's fields, which a saved run can hold

    @property
    def configuration(self) -> Configuration:
        """The configuration that the server has stored last, even if its log has lost it."""
        return Configuration(*self.overwritten_list) if self.overwritten_list else self.log.configuration

    def store_entries(self, m: AppendEntries) -> None:
        before = self.log
        super().store_entries(m)
        if self.log.configuration_index < before.configuration_index:
            self.overwritten_list = astuple(before.configuration)
        elif self.log.configuration != before.configuration:
            self.overwritten_list = None

    def append_configuration(self, configuration: Configuration) -> None:
        self.overwritten_list = None
        super().append_configuration(configuration)


_LATEST_LIST = (
    ClauseText(
        name="committed or not",
        words="committed or not",
        struck=WaitsForTheCommit,
        protects=TWO_TICKETS,
        caveat=_STATES_SHOW_THE_LOG,
    ),
    ClauseText(
        name="going back",
        words="it goes back to the one before",
        struck=NeverGoesBack,
        protects="Leader Completeness",
        caveat=_STATES_SHOW_THE_LOG,
    ),
)


# A removed leader


class LeavesAtOnce(Server):
    """Steps down as soon as it has appended a list on which it does not vote."""

    def replicate(self) -> None:
        if isinstance(self.role, Leader) and not self.configuration.is_voter(self.id):
            self.role = Follower()
        super().replicate()


class CountsItself(Server):
    """Counts its own copy towards the majority of a list on which it does not vote."""

    def quorum_min(self, value: Callable[[str], int]) -> int:
        voters = self.configuration.voters
        if self.configuration.is_voter(self.id) or self.configuration.is_joint:
            return super().quorum_min(value)
        majority = len(voters) // 2 + 1
        return sorted(map(value, voters | {self.id}), reverse=True)[majority - 1]


_REMOVED_LEADER = (
    ClauseText(name="leading until the commit", words="leads until that list is committed", struck=LeavesAtOnce),
    ClauseText(name="not counting itself", words="without counting itself", struck=CountsItself, protects=TWO_TICKETS),
)


# Single-server changes


class ChangesSeveralVoters(Server):
    """Accepts a change without joint consensus, however many voters it adds or removes."""

    def refuses_change(self, wanted: ChangeConfiguration) -> str:
        if wanted.single and self.last_change_is_done() and not self.may_change_one():
            return NO_COMMIT_IN_TERM
        return super().refuses_change(replace(wanted, single=False))


_SINGLE_SERVER = (
    ClauseText(name="one voter", words="only one voter at a time", struck=ChangesSeveralVoters, protects=TWO_TICKETS),
    ClauseText(
        name="the previous change",
        words="the previous change is committed",
        struck="one change at a time",
        protects=TWO_TICKETS,
    ),
    ClauseText(
        name="an entry of its own term",
        words="an entry of its own term",
        struck="own-term commit before a single-server change",
        protects=TWO_TICKETS,
    ),
)


# Learners first


class PromotesAtOnce(Server):
    """Gives a vote even to an empty server."""

    def has_caught_up(self, _server: str) -> bool:
        return True


_LEARNERS_FIRST = (ClauseText(name="catching up", words="only when it has caught up", struck=PromotesAtOnce),)


# Leader stickiness


class AdoptsTheTerm(Server):
    """Gives no vote while it has a leader, but still adopts the candidate's term."""

    def ignores(self, m: Message) -> bool:
        is_ignored = super().ignores(m)
        if is_ignored:
            self.observe_term(m)
        return is_ignored


_STICKINESS = (
    ClauseText(name="ignoring vote requests", words="ignores vote requests", struck="leader stickiness"),
    ClauseText(
        name="keeping its term",
        words="does not even adopt their term",
        struck=AdoptsTheTerm,
        needs=("leader stickiness",),
    ),
    ClauseText(
        name="check-quorum",
        words="only together with check-quorum",
        struck="check-quorum",
        needs=("leader stickiness",),
    ),
)


CLAUSES = {
    "Joint consensus": _JOINT_CONSENSUS,
    "The latest list counts": _LATEST_LIST,
    "A removed leader": _REMOVED_LEADER,
    "Single-server changes": _SINGLE_SERVER,
    "Learners first": _LEARNERS_FIRST,
    "Leader stickiness": _STICKINESS,
}
