"""What fills the gaps of captions.toml, besides the data of a fact.

Each detail is worked out only if a text asks for it. It is '' or False if it does not apply, and then that text is not
used.
"""

from collections.abc import Sequence
from functools import cached_property

from raft_lab.base.words import counted, names
from raft_lab.raft import AppendEntries, Candidate, Configuration, Entry, Leader, Log, Noop, messages as rpc
from raft_lab.raft.own_messages import is_own
from raft_lab.sim.actions import Action, Partition, Propose
from raft_lab.sim.copies import Copy
from raft_lab.sim.narration.facts.commands import (
    ERASING,
    MAX_ENTRIES_NAMED,
    answers_to_waiting_clients,
    operation_of,
    operations,
)
from raft_lab.sim.narration.facts.paxos_state import has_created
from raft_lab.sim.narration.facts.server_step import ServerStep, entry_at
from raft_lab.sim.narration.machine_words import MachineWords
from raft_lab.sim.narration.wording import Entries, Fact, message_name
from raft_lab.sim.shop.orders import SOLD_OUT, key_of, shop_order_of
from raft_lab.sim.world import World

_NUMBERS = ("no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten")
_MAX_SERVERS_LISTED = 5  # more servers are only counted


def number_in_words(number: int) -> str:
    """Return a small number as a word, and a larger one in digits."""
    return _NUMBERS[number] if number < len(_NUMBERS) else str(number)


def share_of(servers: frozenset[str], configuration: Configuration) -> str:
    """Say how many of the voters these servers are, for the start of a sentence: "Three of five"."""
    voters = configuration.voters | configuration.old
    count = len(servers & voters)
    if count < 2:
        return ""  # the sentences have their verb in the plural
    if count == len(voters):
        return "Both" if count == 2 else f"All {number_in_words(count)}"
    return f"{number_in_words(count).capitalize()} of {number_in_words(len(voters))}"


def command_name(op: object, words: MachineWords) -> str:
    """Return what to call a command: the state machine's name for it, or its text in quotes."""
    return words.name(op) or f"“{words.request(op)}”"


def entry_name(entry: Entry, words: MachineWords) -> str:
    """Return what to call an entry, or '' if it only opens a session."""
    if isinstance(entry.value, Noop):
        return "a no-op"
    if isinstance(entry.value, Configuration):
        return "the joint configuration" if entry.value.is_joint else "the new configuration"
    op = operation_of(entry.value)
    return "" if op is None else command_name(op, words)


def _main_index(log: Log, entries: Entries) -> int:
    """Return the index of the entry that stands for a range: its only entry, or its only command. Otherwise 0."""
    if entries.first == entries.last:
        return entries.last if log.first_index <= entries.last <= log.last_index else 0
    commands = operations(log, entries)
    return next(iter(commands)) if len(commands) == 1 else 0


class Details:
    """The details of any step: about its message and the network."""

    def __init__(self, action: Action, after: World, words: MachineWords) -> None:
        self._action = action
        self._after = after
        self._words = words
        self._message: rpc.Message | None = getattr(action, "message", None)

    @property
    def sender(self) -> str:
        """The server that has sent the message."""
        return self._message.src if self._message else ""

    @property
    def message(self) -> str:
        """The message in a few words."""
        if isinstance(self._message, AppendEntries) and self._message.entries and not is_own(self._message):
            return f"{self.sender}'s message"
        return message_name(self._message) if self._message else ""

    @property
    def cargo(self) -> str:
        """The command that the message carries, if it is exactly one."""
        if not isinstance(self._message, AppendEntries) or len(self._message.entries) > MAX_ENTRIES_NAMED:
            return ""
        ops = [op for entry in self._message.entries if (op := operation_of(entry.value)) is not None]
        return command_name(ops[0], self._words) if len(ops) == 1 else ""

    @property
    def has_one_cable(self) -> bool:
        """Whether the network is a single link."""
        return len(self._after.servers) == 2

    @property
    def is_cable_cut(self) -> bool:
        """Whether the only link is cut in both directions."""
        return self.has_one_cable and len(self._after.cuts) == 2

    @property
    def is_copy(self) -> bool:
        """Whether the servers only copy each other, without terms and logs."""
        behaviour = self._after.behaviour
        return isinstance(behaviour, type) and issubclass(behaviour, Copy)

    @property
    def is_whole(self) -> bool:
        """Whether all links work."""
        return not self._after.cuts

    @property
    def one_side(self) -> str:
        """The first side of a partition that has two."""
        return self._side(0)

    @property
    def other_side(self) -> str:
        """The second side of a partition that has two."""
        return self._side(1)

    def _side(self, number: int) -> str:
        if not isinstance(self._action, Partition) or len(self._action.groups) != 2:
            return ""
        return names(sorted(self._action.groups[number]))


class ServerDetails(Details):
    """The details of a step in which a server handles an event. `lead` is the fact that the caption tells."""

    def __init__(self, step: ServerStep, lead: Fact, facts: Sequence[Fact], words: MachineWords) -> None:
        super().__init__(step.action, step.done.world, words)
        self._step = step
        self._lead = lead
        self._facts = facts

    # The server

    @property
    def term_now(self) -> int:
        """Its term after the step."""
        return self._step.new.current_term

    @property
    def last_index(self) -> int | str:
        """The index of its last entry."""
        return self._step.new.log.last_index or ""

    @property
    def waits_for_disk(self) -> bool:
        """Whether its log is not yet on its disk."""
        return self._step.new.durable_index < self._step.new.log.last_index

    @property
    def resets_timer(self) -> bool:
        """Whether it has reset its election timer."""
        return self._step.done.timer_reset == self._step.name

    @property
    def sends_entries(self) -> bool:
        """Whether it sends entries to another server."""
        return any(isinstance(m, AppendEntries) and m.entries for m in self._step.done.sent)

    @property
    def sender_leads(self) -> bool:
        """Whether the message is from the leader of the server's term."""
        is_from_leader = isinstance(self._message, AppendEntries | rpc.InstallSnapshot)
        return is_from_leader and self._after.ghosts.leader_of.get(self.term_now) == self.sender

    @property
    def is_reply(self) -> bool:
        """Whether the message is a reply."""
        return isinstance(self._message, rpc.ANSWERS)

    @property
    def old_voters(self) -> frozenset[str] | str:
        """The old group of its joint configuration."""
        return self._step.new.configuration.old or ""

    @property
    def new_voters(self) -> frozenset[str] | str:
        """The voters of its configuration, or the new group of a joint one."""
        return self._step.new.configuration.voters or ""

    @property
    def learners(self) -> frozenset[str] | str:
        """The members of its configuration that have no vote."""
        return self._step.new.configuration.learners or ""

    # Elections

    @property
    def was_candidate(self) -> bool:
        """Whether it was a candidate before the step."""
        return isinstance(self._step.old.role, Candidate)

    @property
    def candidate_is_behind(self) -> bool:
        """Whether the log of the candidate that asks is less up-to-date than the server's."""
        m, log = self._message, self._step.old.log
        return isinstance(m, rpc.RequestVote) and (m.last_log_term, m.last_log_index) < (log.last_term, log.last_index)

    @property
    def has_empty_log(self) -> bool:
        """Whether it had no entry before the step."""
        return self._step.old.log.last_index == 0

    @property
    def own_log_term(self) -> int:
        """The term of its last entry before the step."""
        return self._step.old.log.last_term

    @property
    def later_log_term(self) -> int | str:
        """The term of the candidate's last entry, if that is later."""
        m = self._message
        return m.last_log_term if isinstance(m, rpc.RequestVote) and m.last_log_term > self.own_log_term else ""

    @cached_property
    def _counted_votes(self) -> frozenset[str]:
        return self._step.old.configuration.voters & self._lead.data["votes"]  # type: ignore[no-any-return]

    @property
    def vote_count(self) -> str:
        """How many of the voters have elected the new leader: "3 of 5"."""
        return f"{len(self._counted_votes)} of {len(self._step.old.configuration.voters)}"

    @property
    def vote_list(self) -> str:
        """Whose votes the new leader has: "its own, S4's and S5's"."""
        if len(self._counted_votes) > _MAX_SERVERS_LISTED:
            return ""
        own = ["its own"] if self._step.name in self._counted_votes else []
        return names([*own, *(f"{voter}'s" for voter in sorted(self._counted_votes - {self._step.name}))])

    # The entries that the leading fact is about

    @cached_property
    def _entries(self) -> Entries:
        data = self._lead.data
        if "entries" in data:
            return Entries(*data["entries"])
        if "index" in data:
            return Entries(data["index"], data["index"])
        if isinstance(self._message, rpc.AppendEntriesReply):
            return Entries(min(self._message.prev_log_index + 1, data["match"]), data["match"])
        return Entries(data["match"], data["match"])

    @cached_property
    def _index(self) -> int:
        return _main_index(self._step.new.log, self._entries)

    @cached_property
    def thing(self) -> str:
        """The entry that stands for them, such as "Ben's order"."""
        if not self._index:
            return ""
        entry = self._step.new.log.entry(self._index)
        if isinstance(entry.value, Noop) and self._lead.kind not in ("stores", "stores_from"):
            return "its no-op" if self._is_own(self._index) and self._lead.kind != "peer_stores" else "the no-op"
        return entry_name(entry, self._words)

    def _is_own(self, index: int) -> bool:
        return self._step.new.is_leader and has_created(self._after, self._step.new, index)

    @property
    def is_committed_by_newer_entry(self) -> bool:
        """Whether the entry is from an earlier term, and is committed together with an entry of the leader's own."""
        if not (self._index and any(fact.kind in ("commits", "commits_by_quorum") for fact in self._facts)):
            return False
        log, commit_index = self._step.new.log, self._step.new.commit_index
        is_newer_in_log = self._index < commit_index <= log.last_index
        return is_newer_in_log and log.term(self._index) != self.term_now and self._is_own(commit_index)

    @property
    def last_committed(self) -> str:
        """The last entry that the server has committed. Its copies are the ones that a leader has counted."""
        log, index = self._step.new.log, self._step.new.commit_index
        name = entry_name(log.entry(index), self._words) if log.first_index <= index <= log.last_index else ""
        return name or f"entry {index}"

    @property
    def it(self) -> str:
        """The pronoun for them."""
        return "it" if self.thing or self._entries.first == self._entries.last else "them"

    @property
    def is_no_op(self) -> bool:
        """Whether the entry is a no-op."""
        return bool(self._index) and isinstance(self._step.new.log.entry(self._index).value, Noop)

    @property
    def knows_committed(self) -> bool:
        """Whether the server knows that they are committed."""
        return self._step.new.commit_index >= (self._index or self._entries.last)

    @property
    def knows_thing_committed(self) -> bool:
        """The same, if one entry stands for them."""
        return bool(self.thing) and self.knows_committed

    @property
    def copies(self) -> str:
        """How many of the voters have the entry on their disks: "2 of 5"."""
        configuration = self._step.new.configuration
        is_counted = not configuration.is_joint and configuration.is_voter(self._step.name)
        return self._copies_on(configuration.voters) if is_counted else ""

    @property
    def old_copies(self) -> str:
        """The same for the old group of a joint configuration."""
        return self._copies_on(self._step.new.configuration.old)

    @property
    def new_copies(self) -> str:
        """The same for its new group."""
        return self._copies_on(self._step.new.configuration.voters)

    def _copies_on(self, group: frozenset[str]) -> str:
        return f"{len(self._step.holders(self._index) & group)} of {len(group)}" if self._index and group else ""

    @property
    def known_copies(self) -> str:
        """How many copies of the entry on voters the leader knows of, if they are too few: "2 copies"."""
        leader, index = self._step.new, self._index or self._entries.last
        if not isinstance(leader.role, Leader) or leader.configuration.is_joint:
            return ""
        known = {peer for peer, progress in leader.role.progress.items() if progress.match_index >= index}
        if leader.durable_index >= index:
            known.add(leader.id)
        count = len(known & leader.configuration.voters)
        if self.copies_needed is None or not 0 < count < self.copies_needed:
            return ""
        return counted(count, "copy", "copies")

    @property
    def copies_needed(self) -> int | None:
        """How many copies on voters commit an entry, or None if the class has its own `has_quorum`."""
        return self._step.quorums.copies_needed(self._step.new.configuration.voters)

    @property
    def has_own_quorums(self) -> bool:
        """Whether the class has its own `has_quorum`, so that no number says what is enough."""
        return self.copies_needed is None

    @property
    def counts_majorities(self) -> bool:
        """Whether elections and commits need majorities."""
        return self._step.quorums.are_majorities

    @property
    def majority_list(self) -> str:
        """The servers by whose copies the leader commits, if they are few."""
        holders = next(fact.data["holders"] for fact in self._facts if fact.kind == "commits")
        return names(sorted(holders)) if len(holders) <= _MAX_SERVERS_LISTED else ""

    @property
    def share(self) -> str:
        """How many of the voters have the entry: "Three of five"."""
        return share_of(self._step.holders(self._index), self._step.new.configuration) if self._index else ""

    @property
    def instead_at_sender(self) -> str:
        """What the sender has in place of the entry, under the same term. Unsafe quorums allow that."""
        if not (self._step.traits.is_relative and self._index and self.sender in self._after.servers):
            return ""
        own, theirs = self._step.new.log.entry(self._index), entry_at(self._after.servers[self.sender].log, self._index)
        if theirs is None or theirs.term != own.term or theirs.value == own.value:
            return ""
        return entry_name(theirs, self._words)

    @property
    def erased(self) -> str:
        """What the server has erased: one entry, or two commands."""
        return self._name_in(self._step.old.log, ERASING)

    @property
    def stored(self) -> str:
        """What the server has stored: one entry, or two commands."""
        stored = self._name_in(self._step.new.log, ("stores_from",))
        return "" if stored == self.erased else stored  # the same words would hide that the entries differ

    def _name_in(self, log: Log, kinds: tuple[str, ...]) -> str:
        entries = next((fact.data["entries"] for fact in self._facts if fact.kind in kinds), None)
        if entries is None:
            return ""
        if index := _main_index(log, entries):
            return entry_name(log.entry(index), self._words)
        called = [command_name(op, self._words) for op in operations(log, entries).values()]
        return names(called) if len(called) == len(set(called)) == 2 else ""

    # Clients

    @property
    def refuses_as_backup(self) -> bool:
        """Whether a backup refuses a request."""
        return any(fact.kind == "shop_refuses" for fact in self._facts) and not self._step.old.is_leader

    @property
    def opens_session(self) -> bool:
        """Whether a client's command only opens its session."""
        action = self._step.action
        return isinstance(action, Propose) and bool(action.client) and action.seq == 0

    @property
    def may_be_forwarded(self) -> bool:
        """Whether another member of etcd may have passed the request on. Such requests have no session."""
        return self._is_etcd and not getattr(self._step.action, "client", "")

    @property
    def _is_etcd(self) -> bool:
        return hasattr(self._step.new.machine.data, "revision")

    @property
    def command(self) -> str:
        """The command that a client sends, or gets an answer to."""
        return command_name(self._lead.data["operation"], self._words)

    @property
    def answer(self) -> str:
        """What the client of the entry is told."""
        if self._after.is_shop:  # its customers' answers are facts of their own
            return ""
        answers = (one for one in answers_to_waiting_clients(self._step) if one.index == self._index)
        direct = (one for one in answers if one.command.client or not self._is_etcd)  # see `may_be_forwarded`
        return next((self._words.answer(one.command.op, one.reply) for one in direct if one.reply is not None), "")

    @property
    def seat_owner(self) -> str:
        """Who has the seat that a customer is told is sold out."""
        order = shop_order_of(self._lead.data["operation"])
        if order is None or not self._after.is_shop or self._lead.data["reply"] != SOLD_OUT:
            return ""
        return str(self._step.new.machine.data.get(key_of(order.seat), ""))

    @property
    def also_heard(self) -> str:
        """What other clients are told in the same step."""
        others = (fact for fact in self._facts if fact.kind == "client_hears" and fact is not self._lead)
        return ". ".join(fact.data["words"] for fact in others)
