"""The rules of Raft, and how a server behaves when one is turned off, or an optional one is turned on.

Each rule is a small method of `Server`, and its switch replaces that method. To add a rule, add it to `RULES`. The
lab's menu, `Cluster(rules=…)` and saved runs then know it.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import field, replace
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.raft.log import Entry, Snapshot
from raft_lab.raft.membership import Configuration
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply
from raft_lab.raft.omissions import why_left_out
from raft_lab.raft.server import Server
from raft_lab.raft.state import Leader, State


class Rule(Value):
    """A rule that can be switched: off if Raft needs it, or on if it is optional.

    Attributes:
        name: how users name it, as in `Cluster(3, without=["durable vote"])`.
        section: where it is stated: "§5.2", "Figure 2" or "dissertation 9.6". For rules that only etcd has, the
            closest section.
        protects: the name of an invariant that can break without the rule, or '' if there is none.
        statement: the rule in one or two sentences.
        methods: the methods that replace a server's own when the rule is switched, by name.
        optional: whether the rule is off by default.
        caveat: what else a run needs before the switch shows its harm, or ''.
        shows_with: the names of other switches. If one of them is switched, too, the caveat no longer applies.

    Example:
        >>> from raft_lab.raft.rules import rule
        >>> rule("one vote per term").protects
        'Election Safety'
    """

    name: str
    section: str
    protects: str
    statement: str
    methods: dict[str, Any] = field(repr=False)
    optional: bool = False
    caveat: str = ""
    shows_with: tuple[str, ...] = ()

    def holds(self, server: object) -> bool:
        """Return whether this rule is on. Only switches count, not methods that a class overrides.

        Args:
            server: `Server` or a subclass.
        """
        if self.optional:
            return self.name in getattr(server, "rules_on", ())
        return self.name not in getattr(server, "rules_off", ())

    def applies_to(self, server: object) -> bool:
        """Return whether these servers have this rule, so that it can be switched. Raft has all of them.

        Args:
            server: `Server` or a subclass.
        """
        return not self.why_not_for(server)

    def why_not_for(self, server: object) -> str:
        """Return why these servers do not have this rule, or '' if they do.

        Args:
            server: `Server` or a subclass.
        """
        return why_left_out(server, self.name)

    def __hash__(self) -> int:
        return hash(self.name)


# The replacements for methods of `Server`. A student's handler may pass their arguments by name.


def _always(*_: object, **__: object) -> bool:
    return True


def _never(*_: object, **__: object) -> bool:
    return False


def _is_at_least_as_long(server: Server, last_log_index: int, last_log_term: int) -> bool:
    del last_log_term  # ignoring it is the mistake
    return last_log_index >= server.log.last_index


def _forgets_its_vote(cls: type[Server], state: State) -> State:
    # Do what the class did before the switch, too. For example, a member of etcd must still rebuild its store.
    switched: Any = next(each for each in reversed(cls.__mro__) if "durable vote" in vars(each).get("rules_off", ()))
    after_crash: State = super(switched, cls).crashed(state)
    return replace(after_crash, voted_for=None)


def _obeys_an_old_leader(server: Server, m: AppendEntries) -> None:
    if isinstance(server.role, Leader):  # it takes entries from no other server
        Server.refuse_term(server, m)
        return
    # The reply has the old term, because a newer one would make the old leader step down.
    reply = AppendEntriesReply(server.id, m.src, m.term, False, prev_log_index=m.prev_log_index, round=m.round)
    if server.log_matches(m.prev_log_index, m.prev_log_term):
        server.store_entries(m)
        server.send(replace(reply, success=True, match_index=server.known_match(m)))
    else:
        server.send(replace(reply, conflict_index=m.prev_log_index))


def _has_any_entry_there(server: Server, prev_log_index: int, prev_log_term: int) -> bool:
    del prev_log_term  # ignoring it is the mistake
    return prev_log_index <= server.log.last_index


def _reaches_end_of_snapshot(server: Server, snapshot: Snapshot) -> bool:
    return snapshot.last_included_index <= server.log.last_index


def _all_voters_in_one_group(server: Server) -> Configuration:
    return Configuration(server.configuration.voters | server.configuration.old)


def _has_one_majority(server: Server, servers: Collection[str]) -> bool:
    return _all_voters_in_one_group(server).has_quorum(servers)


def _min_of_one_majority(server: Server, value: Callable[[str], int]) -> int:
    return _all_voters_in_one_group(server).quorum_min(value)


def _next_entry_only(server: Server, prev: int) -> tuple[Entry, ...]:
    return server.log.after(prev, limit=1)


def _start_of_conflicting_term(_server: Server, m: AppendEntriesReply) -> int:
    return m.conflict_index


def _has_confirmed_earlier_entries(server: Server, peer: str) -> bool:
    return server.match_index(peer) >= server.log.last_index - 1


def _replacing(replacements: Mapping[Callable[..., object], object]) -> dict[str, Any]:
    """Return replacements by the names of their methods. The rules name the methods themselves, so editors see them."""
    return {method.__name__: replacement for method, replacement in replacements.items()}


RULES = (
    Rule(
        name="election restriction",
        section="§5.4.1",
        protects="Leader Completeness",
        statement="A server votes only for a candidate whose log is at least as up-to-date as its own.",
        methods=_replacing({Server.log_is_up_to_date: _always}),
    ),
    Rule(
        name="later term before longer log",
        section="§5.4.1",
        protects="Leader Completeness",
        statement="The log whose last entry has the higher term is more up-to-date, even if the other log is longer.",
        methods=_replacing({Server.log_is_up_to_date: _is_at_least_as_long}),
    ),
    Rule(
        name="one vote per term",
        section="§5.2",
        protects="Election Safety",
        statement="A server votes for at most one candidate per term.",
        methods=_replacing({Server.may_vote_for: _always}),
    ),
    Rule(
        name="durable vote",
        section="Figure 2",
        protects="Election Safety",
        statement=(
            "A server writes its vote to disk before it answers, so that it cannot vote again in the same term after "
            "a crash."
        ),
        methods=_replacing({Server.crashed: classmethod(_forgets_its_vote)}),
        caveat="With this switch off, a restarted server forgets only its vote. It keeps its term and its log.",
    ),
    Rule(
        name="step down on a higher term",
        section="§5.1",
        protects="Election Safety",
        statement="A leader or candidate that sees a higher term becomes a follower in that term.",
        methods=_replacing({Server.steps_down: _never}),
        caveat=(
            "Without this rule, an old leader adopts the higher term and goes on leading, but only until a heartbeat "
            "of that term's leader arrives. So it does harm only if it first hears of the term in another message."
        ),
    ),
    Rule(
        name="log consistency check",
        section="§5.3",
        protects="Log Matching",
        statement=(
            "A follower accepts entries only if the entry right before them has the same index and term in both logs."
        ),
        methods=_replacing({Server.log_matches: _has_any_entry_there}),
    ),
    Rule(
        name="truncate only at a conflict",
        section="§5.3",
        protects="A Quorum Has It",
        statement=(
            "A follower deletes entries only if one conflicts with the leader's log. It keeps everything before the "
            "conflict."
        ),
        methods=_replacing({Server.conflicts: _always}),
    ),
    Rule(
        name="current-term commit",
        section="§5.4.2",
        protects="Commit Rule",
        statement=(
            "A leader counts copies only of entries from its own term. Older entries are committed along with them."
        ),
        methods=_replacing({Server.may_commit: _always}),
        caveat=(
            "A new leader sends its no-op together with the older entries, so ordinary runs are the same without this "
            "rule. To see a difference, also turn on “one entry a message”, or turn off “no-op”."
        ),
        shows_with=("one entry a message", "no-op"),
    ),
    Rule(
        name="a tail must fit the snapshot",
        section="§7, Figure 13",
        protects="Log Terms",
        statement=(
            "After installing a snapshot, a follower keeps its later entries only if its log matches the last entry "
            "in the snapshot."
        ),
        methods=_replacing({Server.keeps_tail: _reaches_end_of_snapshot}),
        caveat="This rule matters only if a leader has compacted its log, and sends its snapshot.",
    ),
    Rule(
        name="separate majorities",
        section="§6",
        protects="Election Safety",
        statement=(
            "In a joint configuration, every decision needs a majority of the old members and, separately, a majority "
            "of the new ones."
        ),
        methods=_replacing({Server.has_quorum: _has_one_majority, Server.quorum_min: _min_of_one_majority}),
    ),
    Rule(
        name="one change at a time",
        section="dissertation 4.1",
        protects="One Change at a Time",
        statement="A leader starts a membership change only after the previous change is committed.",
        methods=_replacing({Server.last_change_is_done: _always}),
    ),
    Rule(
        name="own-term commit before a single-server change",
        section="dissertation 4.1, raft-dev 2015",
        protects="Leader Completeness",
        statement="A leader adds or removes a single server only after it has committed an entry of its own term.",
        methods=_replacing({Server.may_change_one: _always}),
        caveat="This rule matters only for changes of members that skip joint consensus, with single=True.",
    ),
    Rule(
        name="own-term commit before a read",
        section="§8, dissertation 6.4",
        protects="Fresh Reads",
        statement="A new leader answers reads only after it has committed an entry of its own term.",
        methods=_replacing({Server.may_take_read_index: _always}),
    ),
    Rule(
        name="read-index round",
        section="§8, dissertation 6.4",
        protects="Fresh Reads",
        statement=(
            "When a read arrives, the leader sends heartbeats. It answers the read only after a majority has replied "
            "to them."
        ),
        methods=_replacing({Server.is_confirmed: _always}),
    ),
    Rule(
        name="session de-duplication",
        section="§8, dissertation 6.3",
        protects="State Is the Fold",
        statement=(
            "If a client sends the same command twice, it is applied only once. The second time, the client gets the "
            "stored reply."
        ),
        methods=_replacing({Server.was_applied: _never}),
        caveat="This rule matters only for commands that a client sends within a session.",
    ),
    Rule(
        name="disk before answer",
        section="Figure 2",
        protects="Election Safety",
        statement="A server answers only after everything that the answer depends on is on disk.",
        methods=_replacing({Server.waits_for_disk: _never}),
        caveat="In the lab, a write to disk takes no time. So this rule matters only if you also turn on “slow disk”.",
        shows_with=("slow disk",),
    ),
    Rule(
        name="refuse older terms",
        section="§5.1",
        protects="Leader Completeness",
        statement="A follower or candidate refuses entries from the leader of an older term.",
        methods=_replacing({Server.refuse_term: _obeys_an_old_leader}),
    ),
    Rule(
        name="no-op",
        section="§8",
        protects="",
        statement=(
            "A new leader appends a no-op. Without it, older entries and reads must wait until a client sends "
            "a command."
        ),
        methods=_replacing({Server.appends_no_op: _never}),
    ),
    # Optional rules
    Rule(
        name="pre-vote",
        section="dissertation 9.6",
        protects="",
        statement=(
            "Before a server starts an election, it asks the others whether they would vote for it. With leader "
            "stickiness, servers that have a leader say no."
        ),
        methods=_replacing({Server.asks_before_campaigning: _always}),
        optional=True,
    ),
    Rule(
        name="leader stickiness",
        section="§6, dissertation 4.2.3",
        protects="",
        statement=(
            "A server that has heard from a leader within the minimum election timeout ignores vote requests. Use it "
            "with check-quorum, or a leader that can no longer commit may keep its last followers from ever voting."
        ),
        methods=_replacing({Server.is_sticky: _always}),
        optional=True,
    ),
    Rule(
        name="check-quorum",
        section="dissertation 6.2",
        protects="",
        statement="A leader steps down if it has not heard from a majority for an election timeout.",
        methods=_replacing({Server.checks_quorum: _always}),
        optional=True,
    ),
    Rule(
        name="one entry a message",
        section="Figure 2",
        protects="",
        statement="Each AppendEntries message carries at most one entry, so that logs grow in small steps.",
        methods=_replacing({Server._entries_to_send: _next_entry_only}),
        optional=True,
    ),
    Rule(
        name="slow disk",
        section="Figure 2",
        protects="",
        statement="Writing to disk takes time. A crash loses everything that the disk has not finished writing.",
        methods=_replacing({Server.writes_at_once: _never}),
        optional=True,
    ),
    Rule(
        name="batching",
        section="dissertation 10.2.2",
        protects="",
        statement=(
            "A leader sends a new command to a follower only after the follower has confirmed the previous entries. "
            "Commands that arrive in the meantime are sent together."
        ),
        methods=_replacing({Server.sends_at_once: _has_confirmed_earlier_entries}),
        optional=True,
    ),
    Rule(
        name="commit notice",
        section="§5.3",
        protects="",
        statement=(
            "A leader tells its followers at once which entries are committed, instead of waiting for its next "
            "regular message."
        ),
        methods=_replacing({Server.announces_commits: _always}),
        optional=True,
    ),
    Rule(
        name="follower reads",
        section="dissertation 6.4",
        protects="",
        statement=(
            "Followers answer reads, too. First, the leader confirms that it still leads, and that the follower has "
            "every committed entry."
        ),
        methods=_replacing({Server.passes_reads_on: _always}),
        optional=True,
    ),
    Rule(
        name="back up a whole term",
        section="§5.3",
        protects="",
        statement=(
            "After a refusal, a leader goes back to the first entry of the follower's conflicting term, even if the "
            "two logs share some entries of that term."
        ),
        methods=_replacing({Server.retry_from: _start_of_conflicting_term}),
        optional=True,
    ),
)
"""All rules that can be switched: first those that Raft needs, then the optional ones.

If two switches replace the same method, the stronger one must come first. It wins if both are switched.
"""

_BY_NAME = {rule.name: rule for rule in RULES}


def rule(name: str) -> Rule:
    """Return the one of `RULES` that has this name, such as "pre-vote".

    Raises:
        RaftLabError: there is no such rule.
    """
    if name not in _BY_NAME:
        raise RaftLabError(f"there is no rule {name!r:.100}; the rules are: {', '.join(_BY_NAME)}")
    return _BY_NAME[name]
