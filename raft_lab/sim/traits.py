"""What the lab needs to know about a class of servers, derived from the attributes that the class declares."""

from collections.abc import Callable, Iterable, Sequence
from types import CodeType
from typing import Any, Literal

from raft_lab.base.authorship import is_all_ours, is_ours
from raft_lab.raft import Configuration, Event, Server, State
from raft_lab.raft.derived_classes import is_own_raft, modified
from raft_lab.raft.omissions import CHANGES_OF_MEMBERS, SNAPSHOTS, why_left_out
from raft_lab.raft.quorums import MAJORITIES, Quorums
from raft_lab.raft.state import OWN_FIELDS
from raft_lab.sim.external import ExternalServer
from raft_lab.sim.switches.names import switch_named


class ServerTraits:
    """A typed view of a `Behaviour`. Ask it, instead of probing the behaviour with `getattr`.

    A view is cheap to create and caches nothing, because students set attributes on classes that are already in use.

    Attributes:
        server: the class itself, even if a search or a saved run has wrapped it in another object.
    """

    __slots__ = ("server",)

    def __init__(self, behaviour: object) -> None:
        self.server: Any = behaviour if isinstance(behaviour, type) else getattr(behaviour, "behaviour", behaviour)

    # The algorithm

    @property
    def algorithm(self) -> Literal["Raft", "Paxos"]:
        """The algorithm by which the lab explains and checks these servers."""
        return "Paxos" if getattr(self.server, "is_paxos", False) is True else "Raft"

    @property
    def rewrites_terms(self) -> bool:
        """Whether a new leader gives old entries its own term. Then an index and a term do not identify an entry."""
        return self.algorithm == "Paxos"

    @property
    def votes_carry_entries(self) -> bool:
        """Whether voters send their entries to the candidate, which can therefore win with any log."""
        return self.algorithm == "Paxos"

    @property
    def quorums(self) -> Quorums:
        """The sizes of quorums that the class declares. `quorums_in` also follows a user's `has_quorum`."""
        quorums = getattr(self.server, "quorums", None)
        return quorums if isinstance(quorums, Quorums) else MAJORITIES

    @property
    def is_relative(self) -> bool:
        """Whether the servers differ from Raft on purpose, as Paxos and flexible quorums do."""
        return self.algorithm != "Raft" or not self.quorums.are_majorities

    @property
    def is_page(self) -> bool:
        """Whether `as_server` has made the class from a plain one, which may follow Figure 2 in its own way."""
        return OWN_FIELDS in getattr(self.server, "volatile", ())

    @property
    def is_unfinished(self) -> bool:
        """Whether it is a student's Raft in which the methods of later tasks do nothing yet."""
        return getattr(self.server, "is_unfinished", False) is True

    @property
    def is_own_raft(self) -> bool:
        """Whether it runs a student's file. The class then has the attributes `written`, `borrowed` and `failing`."""
        return is_own_raft(self.server)

    @property
    def borrowed(self) -> tuple[str, ...]:
        """For a student's file, the names of the tasks' methods for which ours run."""
        return self.server.borrowed if self.is_own_raft else ()

    def has_written(self, method: str) -> bool:
        """Return whether a user's code runs for a method of `Server`. In a student's file, it lies below our layers."""
        if not is_ours(getattr(self.server, method, getattr(Server, method))):
            return True
        classes = self.server.__mro__ if self.is_own_raft else ()
        in_own_classes = (vars(cls)[method] for cls in classes if method in vars(cls) and not is_ours(cls))
        return method not in self.borrowed and not all(map(is_ours, in_own_classes))

    @property
    def known_as(self) -> str:
        """The name that a relative of Raft gives itself, or ''."""
        return getattr(self.server, "known_as", "")

    @property
    def declared_promises(self) -> Any:
        """The attribute `promises` as its author wrote it, or None. `promises_of` validates it."""
        return getattr(self.server, "promises", None)

    def why_without(self, name: str) -> str:
        """Return why the servers leave out the thing with this `name`, or ''; see `raft/omissions.py`."""
        return why_left_out(self.server, name)

    @property
    def has_snapshots(self) -> bool:
        """Whether the servers can compact their logs. `Paxos` cannot."""
        return not self.why_without(SNAPSHOTS)

    @property
    def has_fixed_members(self) -> bool:
        """Whether the servers refuse all changes of members, as `Paxos` and flexible quorums do."""
        return bool(self.why_without(CHANGES_OF_MEMBERS))

    # Rules that are switched or overridden

    @property
    def rules_on(self) -> tuple[str, ...]:
        """The names of the optional rules that are turned on."""
        return getattr(self.server, "rules_on", ())

    @property
    def rules_off(self) -> tuple[str, ...]:
        """The names of the rules that are turned off."""
        return getattr(self.server, "rules_off", ())

    @property
    def is_changed_raft(self) -> bool:
        """Whether the servers mean to be Raft, but lack a rule or have other handlers than the lab's."""
        return bool(modified(self.server)) and not self.is_relative

    @property
    def reads_its_clock(self) -> bool:
        """Whether a user's code mentions `now` or the lease. Its runs mean nothing unless time passes in them."""
        if self.is_page or is_all_ours(self.server):  # a page has no clock
            return False
        from raft_lab.guard.student_code import student_code  # only a user's code needs the guard

        return any(_mentions_now(function.__code__) for function in student_code(self.server).functions)

    @property
    def lease_us(self) -> int:
        """How long a leader's lease lasts."""
        return getattr(self.server, "lease_us", 0)

    @property
    def chooses_own_terms(self) -> bool:
        """Whether a candidate may choose another term than the next one."""
        return getattr(self.server, "next_election_term", Server.next_election_term) is not Server.next_election_term

    @property
    def has_own_voting_rule(self) -> bool:
        """Whether the class overrides `may_vote_for`, or votes without it."""
        if self.is_page:
            return True
        return getattr(self.server, "may_vote_for", Server.may_vote_for) is not Server.may_vote_for

    @property
    def has_own_campaigning_rule(self) -> bool:
        """Whether a user has written the method `may_campaign`."""
        return not is_ours(getattr(self.server, "may_campaign", Server.may_campaign))

    @property
    def may_rewrite_entries(self) -> bool:
        """Whether a user has written the method `send`, which can blank the entries for a witness."""
        return self.has_written("send")

    @property
    def has_standard_commit_rule(self) -> bool:
        """Whether `Server.may_commit` decides what a leader commits."""
        if self.is_page or self.copies_for_a_ticket:
            return False
        return self.program is None and getattr(self.server, "may_commit", None) is Server.may_commit

    @property
    def uses_latest_configuration(self) -> bool:
        """Whether a server always uses the latest configuration in its log, as `Server` does."""
        return getattr(self.server, "configuration", Server.configuration) is Server.configuration

    @property
    def lacks_clause_on_lists(self) -> bool:
        """Whether a struck clause lets servers count by another configuration than the latest in their logs."""
        return not self.uses_latest_configuration and any(
            "configuration" in switch_named(name).methods for name in self.rules_off
        )

    def configuration_of(self, state: State) -> Configuration:
        """Return the configuration by which a server counts, as far as that is known without running a user's code."""
        configuration: Configuration = (self.server(state) if self.lacks_clause_on_lists else state).configuration
        return configuration

    # The state machine and its clients

    def has_machine_of(self, other: type[Server]) -> bool:
        """Return whether the servers apply commands with the same method as the class `other`."""
        return getattr(self.server, "apply", None) is other.apply

    @property
    def has_own_program(self) -> bool:
        """Whether a user has written the method that applies commands."""
        return not is_ours(getattr(self.server, "apply", Server.apply))

    @property
    def changes_only_the_program(self) -> bool:
        """Whether a user's program runs on unchanged Raft. If their data differs, only that program can be at fault."""
        return self.has_own_program and not modified(self.server)

    @property
    def example_commands(self) -> Sequence[Any]:
        """The commands to send to a user's program in place of the usual ones. There may be none."""
        examples = getattr(self.server, "example_commands", ())
        return (examples,) if isinstance(examples, str) else tuple(examples)

    @property
    def needs_example_commands(self) -> bool:
        """Whether the class has examples, and a state machine that may not understand the usual commands."""
        return bool(self.example_commands) and not self.has_machine_of(Server)

    def command_to_log(self, usual: Any, number: int) -> Any:
        """Return a command for a run that needs a new entry. The class may intercept an example, such as "shutdown"."""
        return self.command_like(usual, number) if self.needs_example_commands else usual

    def command_like(self, usual: Any, number: int) -> Any:
        """Return the `usual` command, or if the class has examples of its own, the one that `number` picks."""
        examples = self.example_commands
        return examples[number % len(examples)] if examples else usual

    @property
    def command_types(self) -> tuple[type, ...]:
        """The types of `Command.op` that the state machine accepts."""
        return getattr(self.server, "commands", Server.commands)

    @property
    def first_data(self) -> object:
        """The state machine's data before the first command."""
        first_data = getattr(self.server, "first_data", Server.first_data)
        if not self.has_own_program:
            return first_data
        from raft_lab.guard.own_program import stored_data  # only a user's code needs the guard

        return stored_data(first_data)

    @property
    def declared_vocabulary(self) -> object:
        """The attribute `vocabulary` as its author wrote it, or None. `vocabulary_of` validates it."""
        return getattr(self.server, "vocabulary", None)

    @property
    def sells_tickets(self) -> bool:
        """Whether the servers are a `Shop`. Their cluster keeps the customers' diary and checks the shop's promises."""
        return getattr(self.server, "is_shop", False) is True

    @property
    def takes_orders(self) -> bool:
        """Whether scenarios and searches send customers' orders, even if the servers are not a `Shop`."""
        return getattr(self.server, "takes_orders", False)

    @property
    def copies_for_a_ticket(self) -> int:
        """How many copies a shop waits for if it has a number of its own, or 0 if it waits for a majority."""
        number = getattr(self.server, "copies_for_a_ticket", 0)
        return number if isinstance(number, int) and self.program is None else 0

    @property
    def own_disasters(self) -> Callable[..., Iterable[Any]] | None:
        """The function that finds the `Disaster`s in a world if the class promises more than Raft does, or None."""
        return getattr(self.server, "own_disasters", None)

    # Servers that run elsewhere

    @property
    def program(self) -> type[ExternalServer] | None:
        """The class if its servers are separate programs, or None."""
        server = self.server
        return server if isinstance(server, type) and issubclass(server, ExternalServer) else None

    @property
    def can_be_searched(self) -> bool:
        """Whether the lab can try out steps. A program is too slow for that, and its states cannot be made up."""
        return self.program is None

    @property
    def reports_own_state(self) -> bool:
        """Whether we know only what a server reports about itself."""
        return self.program is not None

    @property
    def announced_features(self) -> frozenset[str]:
        """The optional features that a program says it supports, such as "members"."""
        return getattr(self.server, "supports", frozenset())

    @property
    def unsupported_verbs(self) -> frozenset[str]:
        """The verbs of the actions that the servers do not support."""
        return getattr(self.server, "lacks", frozenset())

    @property
    def is_read_from_logs(self) -> bool:
        """Whether the run happened elsewhere. It takes no new actions, and nothing is known about its clients."""
        return getattr(self.server, "is_recorded", False)

    @property
    def is_sandboxed(self) -> bool:
        """Whether the class is the grader's proxy for a student's class in another process."""
        return hasattr(self.server, "sandbox")

    @property
    def prefetch(self) -> Callable[[Iterable[tuple[State, Event, int]]], None] | None:
        """The function that announces coming steps to a sandboxed class, which saves round trips, or None."""
        return getattr(self.server, "foresee", None)


def _mentions_now(code: CodeType) -> bool:
    inner = (constant for constant in code.co_consts if isinstance(constant, CodeType))
    mentioned = (*code.co_names, *code.co_consts)
    return any(name in mentioned for name in ("now", "has_lease", "may_use_lease")) or any(map(_mentions_now, inner))
