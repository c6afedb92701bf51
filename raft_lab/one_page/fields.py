"""Keep a page's fields in a `State` between steps, so that the page cannot tell that it is built again for each one.

A `State` implies a value for each field: the term, the log and so on, and for all others what `__init__` gives them.
Only the fields that differ from this are stored, in `own_fields`. So a page can also start from any state of the lab's
own Raft.
"""

from collections.abc import Collection, Mapping
from contextlib import AbstractContextManager, nullcontext
from enum import Enum
from typing import Any

from raft_lab.base.values import FrozenMap
from raft_lab.guard.spelling import closest
from raft_lab.one_page.freezing import ABSENT, MAPS, Freezer, Thawer, fields_of
from raft_lab.one_page.mistakes import PageMistake, suggestion
from raft_lab.one_page.old_entries import OldEntries, has_references, refers_to_an_entry
from raft_lab.one_page.page import ATOMS, Page
from raft_lab.one_page.wire import is_number, lab_entry
from raft_lab.raft import Entry, Message, Server
from raft_lab.raft.messages import AppendEntries, RequestVoteReply
from raft_lab.raft.state import Candidate, Follower, Leader, Progress, Role

ROLES = ("follower", "candidate", "leader")
_NUMBERS = ("current_term", "commit_index", "last_applied")
_REQUIRED = (*_NUMBERS, "voted_for", "log", "role")
_OPTIONAL = ("leader_id", "votes", "next_index", "match_index")
_MISSPELLED = 0.85  # from this ratio of `difflib` on, an unread field counts as a misspelling

OwnFields = tuple[tuple[str, Any], ...]  # names and frozen values


def role_name(role: object) -> str:
    """Return "follower", "candidate" or "leader" for a page's role, which may be a member of an enum."""
    name = role.name.lower() if isinstance(role, Enum) else role
    if name not in ROLES:
        raise PageMistake("role", value=role, suggestion=suggestion(name, ROLES))
    return str(name)


def first_fields(page: Page, name: str, peers: tuple[str, ...], host: Any) -> dict[str, Any]:
    """Return the frozen fields of a new server. Its `__init__` runs only when this is first asked."""
    key = (name, peers, host.entries_per_message)
    if key not in page.first_fields:
        new, twin = (page.cls(name, list(peers), host) for _ in range(2))
        _check_first_values(new, twin)
        fields = fields_of(new)
        for field, value in fields.items():
            is_immutable = type(value) in ATOMS or isinstance(value, tuple | frozenset | Enum)
            if value is getattr(twin, field, None) and value is not host and not is_immutable:
                page.share(name, field, value)
        fields |= {field: getattr(new, field) for field in _REQUIRED}  # the class itself may have the first value
        page.first_fields[key] = Freezer(page, {"server": new, "host": host}).fields(fields)
    return page.first_fields[key]


def _check_first_values(new: Any, twin: Any) -> None:
    for field in _REQUIRED:
        if isinstance(getattr(type(new), field, None), property):
            raise PageMistake("property", field=field)
        if not hasattr(new, field):
            raise PageMistake("missing field", field=field)
    for field, expected in {**dict.fromkeys(_NUMBERS, 0), "voted_for": None}.items():
        if getattr(new, field) != expected:
            raise PageMistake("first value", field=field, expected=expected, value=getattr(new, field))
    if role_name(new.role) != "follower":
        raise PageMistake("first value", field="role", expected='"follower"', value=new.role)
    if not isinstance(new.log, list) or len(new.log) != 1:
        raise PageMistake("first value", field="log", expected="[Entry(0, None)]", value=new.log)
    if new.log is twin.log:
        raise PageMistake("shared", what="the list in self.log")


class Instance:
    """A page's object during one step, beside the lab's working copy of the same server.

    The page always sees its whole log. But as long as it leaves the old entries of a long log alone, the frozen fields
    in this class leave them out; see old_entries.py.

    Args:
        page: what the class declares.
        server: the lab's working copy.
        host: what the page gets as its `host`.
        own_fields: the fields that do not follow from the lab's copy.
        plays_alone: whether only the page's own handlers will run, so that neither `catch_up` nor `crash` is needed.

    Attributes:
        object: the page's object.
    """

    def __init__(self, page: Page, server: Server, host: object, own_fields: OwnFields, plays_alone: bool) -> None:
        self._page = page
        self._server = server
        self._peers = server.peers
        self._first = first_fields(page, server.id, self._peers, host)
        self.object: Any = object.__new__(page.cls)
        self._given = {"server": self.object, "host": host}
        own = dict(own_fields)
        self._old = OldEntries.borrow(page, server, own, self._given) if plays_alone else None
        if self._old and "log" in own:
            tag, detail, items = own["log"]
            own["log"] = tag, detail, items[:1]
        self._implied = self._implied_fields()
        self._assign(self._thawed(self._first | self._implied | own))
        if self._old:
            self._old.put_into(self.object.log)

    @property
    def left_out(self) -> int:
        """How many entries at the beginning of the log the frozen fields leave out. `check` finds them unchanged."""
        return self._old.count if self._old else 0

    def _thawed(self, frozen: Mapping[str, Any]) -> dict[str, Any]:
        return Thawer(self._page, self._given).fields(frozen)

    def _assign(self, fields: Mapping[str, Any]) -> None:
        for name, value in fields.items():
            object.__setattr__(self.object, name, value)

    # From the lab to the page

    def _implied_fields(self) -> dict[str, Any]:
        """Return the frozen fields that follow from the lab's copy, in the types that `__init__` has chosen."""
        server, role = self._server, self._server.role
        fields: dict[str, Any] = {
            "current_term": server.current_term,
            "voted_for": server.voted_for,
            "commit_index": server.commit_index,
            "last_applied": server.last_applied,
            "log": self._implied_log(),
            "role": self._implied_role(),
        }
        if "leader_id" in self._first:
            fields["leader_id"] = server.leader_id
        if isinstance(role, Candidate) and self._has("votes"):
            fields["votes"] = self._implied_votes(role.votes)
        if isinstance(role, Leader):
            for name in filter(self._has, ("next_index", "match_index")):
                indexes = {peer: getattr(progress, name) for peer, progress in role.progress.items()}
                fields[name] = self._implied_map(name, indexes)
        return fields

    def _has(self, name: str) -> bool:
        return name in self._first or (name in self._page.read and not hasattr(self._page.cls, name))

    def _implied_log(self) -> Any:
        first, log = self._first["log"], self._server.log
        if first[0] == "list" and not self._page.entry.own_fields:
            return "list", None, first[2] + log.after(self.left_out)
        fields = self._thawed(self._first)
        numbered = enumerate(log.after(self.left_out), start=log.first_index + self.left_out)
        list.extend(fields["log"], (self._page.plain_entry(entry, index) for index, entry in numbered))
        return Freezer(self._page, self._given).fields({"log": fields["log"]})["log"]

    def _implied_role(self) -> Any:
        role, first = self._server.role, self._first["role"]
        if not isinstance(role, Candidate | Leader):
            return first
        name = type(role).__name__.lower()
        if isinstance(first, str):
            return name
        members = {member.name.lower(): member for member in type(self._page.constant(first[1]))}
        return ("constant", self._page.key_of(members[name]), ()) if name in members else name

    def _implied_votes(self, votes: frozenset[str]) -> Any:
        match self._first.get("votes"):
            case int():
                return len(votes)
            case ("list" | "tuple" as tag, _, _):
                return tag, None, tuple(sorted(votes))
            case (tag, _, _) if tag in MAPS:
                return self._implied_map("votes", dict.fromkeys(sorted(votes), True))
        return "set", None, votes

    def _implied_map(self, name: str, items: dict[str, Any]) -> Any:
        match self._first.get(name):
            case (tag, detail, pairs) if tag in MAPS:
                return tag, detail, tuple((dict(pairs) | items).items())
            case ("list", _, _):
                return "list", None, tuple(items.values())
        return "dict", None, tuple(items.items())

    def catch_up(self, but_not: Collection[str] = ()) -> None:
        """Give the page the changes that the lab's own handlers have made, except those to the fields `but_not`."""
        implied = self._implied_fields()
        changed = [name for name, value in implied.items() if value != self._implied.get(name, ABSENT)]
        self._implied = implied
        if not changed:
            return
        fields = self._thawed(self._first | implied)
        if "log" in changed:  # keep the list and its unchanged entries, because other fields may refer to them
            log, kept = self.object.log, 1
            for old, (_, new) in zip(log[1:], self._server.log, strict=False):
                if lab_entry(old) != new:
                    break
                kept += 1
            log[kept:] = fields["log"][kept:]
            fields["log"] = log
        self._assign({name: fields[name] for name in changed if name not in but_not})

    def take_role(self) -> None:
        """Give the page the role that the lab's copy has."""
        self._assign(self._thawed({"role": self._implied_role()}))

    def crash(self, persistent: Collection[str]) -> None:
        """Give all fields their first values again, except the `persistent` ones."""
        fields = fields_of(self.object)
        for name in fields:
            object.__delattr__(self.object, name)
        self._assign(self._thawed(self._first) | {name: fields[name] for name in persistent if name in fields})

    # From the page to the lab

    def check(self) -> None:
        """Raise a `PageMistake` if the lab cannot show the page's fields."""
        with self._without_old_entries():
            self._checked_fields(Freezer(self._page, self._given))

    def _without_old_entries(self) -> AbstractContextManager[None]:
        """Return a context in which the page's log lacks the old entries, unless the page has changed one of them."""
        if self._old and not self._old.are_in(getattr(self.object, "log", None)):
            self._use_the_whole_log()
        return self._old.taken_out_of(self.object.log) if self._old else nullcontext()

    def _use_the_whole_log(self) -> None:
        self._old = None
        self._implied = self._implied_fields()

    def _checked_fields(self, freezer: Freezer) -> dict[str, Any]:
        """Return the page's frozen fields. Raise a `PageMistake` if the lab cannot show them."""
        fields = fields_of(self.object)
        for name in _REQUIRED:
            if name not in fields:
                raise PageMistake("missing field", field=name)
        for name in _NUMBERS:
            if not is_number(fields[name]) or fields[name] < 0:
                raise PageMistake("number", field=name, value=fields[name])
        for name in ("voted_for", "leader_id"):
            if fields.get(name) not in (None, self._server.id, *self._peers):
                raise PageMistake("name", what=f"self.{name}", value=fields[name])
        role_name(fields["role"])
        for name in sorted(fields.keys() - self._first.keys()):
            self._check_new_field(name)
        frozen = freezer.fields(fields)
        if frozen["log"] != self._implied["log"]:
            self._entries(frozen["log"])
        return frozen

    def _check_new_field(self, name: str) -> None:
        if name in self._page.read or name in _OPTIONAL or hasattr(self._page.cls, name):
            return
        if meant := closest(name, self._first, _MISSPELLED):
            raise PageMistake("misspelled field", field=name, meant=meant)

    def _entries(self, frozen_log: Any) -> tuple[Entry, ...]:
        log = self.object.log
        if not isinstance(log, list):
            raise PageMistake("log", value=log)
        if not log or getattr(log[0], "term", 0) > 0:
            raise PageMistake("placeholder")
        tag, _, items = frozen_log
        if tag == "list" and set(map(type, items)) == {Entry}:  # freezing has already translated them
            return tuple(items[1:])
        return tuple(map(lab_entry, log[1:]))

    def publish(self, received: Message | None = None, notes_the_leader: bool = False) -> OwnFields:
        """Update the lab's copy from the page. Return the fields that do not follow from that copy.

        Args:
            received: the message that the page has handled, if any.
            notes_the_leader: whether the lab's copy of a follower remembers who has sent it entries in its term, even
                if the page does not. The page never sees that.
        """
        server, freezer = self._server, Freezer(self._page, self._given)
        with self._without_old_entries():
            frozen = self._checked_fields(freezer)
            if frozen["log"] != self._implied["log"]:
                self._publish_log(self._entries(frozen["log"]))
        role = self._lab_role(received)
        if notes_the_leader and role == Follower():
            role = Follower(self._sender_of_entries(received))
        server.role = role
        for name in (*_NUMBERS, "voted_for"):
            setattr(server, name, frozen[name])
        self._implied = self._implied_fields()
        if self._old:
            self._old.give_back()
            frozen = self._as_with_old_entries(frozen, self._old, freezer)
        expected = self._first | self._implied
        own = [(name, value) for name, value in frozen.items() if value != expected.get(name, ABSENT)]
        return (*own, *((name, ABSENT) for name in sorted(expected.keys() - frozen.keys())))

    def _as_with_old_entries(self, frozen: dict[str, Any], old: OldEntries, freezer: Freezer) -> dict[str, Any]:
        """Return frozen fields that differ from the implied ones just as if no entry had been left out."""
        log = frozen["log"]
        is_self_contained = not (old.were_met_by(freezer) or refers_to_an_entry(frozen) or has_references(log))
        if is_self_contained and old.are_implied and log == self._implied["log"]:
            return frozen
        if is_self_contained and log[0] == "list":
            return frozen | {"log": old.completed(log)}
        self._use_the_whole_log()
        return self._checked_fields(Freezer(self._page, self._given))

    def _publish_log(self, entries: tuple[Entry, ...]) -> None:
        log = self._server.log
        known = log.after(self.left_out)
        if entries[: len(known)] != known:
            self._server.log = log.truncate(self.left_out + 1).append(*entries)
        elif len(entries) > len(known):
            self._server.log = log.append(*entries[len(known) :])

    def _lab_role(self, received: Message | None) -> Role:
        name = role_name(self.object.role)
        earlier = self._server.role if self.object.current_term == self._server.current_term else None
        if name == "leader":
            progress = FrozenMap({peer: self._progress(peer, earlier) for peer in self._peers})
            reads = earlier.reads if isinstance(earlier, Leader) else ()
            return Leader(progress, reads=tuple(read for read in reads if not read.round))  # a page has no rounds
        if name == "candidate":
            return Candidate(self._votes(earlier, received))
        return Follower(getattr(self.object, "leader_id", getattr(earlier, "leader_id", None)))

    def _sender_of_entries(self, received: Message | None) -> str | None:
        if isinstance(received, AppendEntries) and received.term == self.object.current_term:
            return received.src
        return self._server.leader_id if self.object.current_term == self._server.current_term else None

    def _votes(self, earlier: Role | None, m: Message | None) -> frozenset[str]:
        """Return the votes that a candidate has received, and any others that it lists. A page may only count them."""
        votes = set(earlier.votes) if isinstance(earlier, Candidate) else set()
        if self.object.voted_for == self._server.id:
            votes.add(self._server.id)
        if isinstance(m, RequestVoteReply) and m.vote_granted and m.term == self.object.current_term:
            votes.add(m.src)
        listed = getattr(self.object, "votes", None)
        if isinstance(listed, dict):
            listed = [voter for voter, is_granted in listed.items() if is_granted is True]
        if isinstance(listed, set | frozenset | list | tuple):
            votes.update(name for name in (self._server.id, *self._peers) if name in listed)
        return frozenset(votes)

    def _progress(self, peer: str, earlier: Role | None) -> Progress:
        """Return what a leader knows about a peer. If the page does not say, the lab keeps its own numbers."""
        known = earlier.progress[peer] if isinstance(earlier, Leader) else Progress(self._server.log.last_index + 1)
        next_index = self._index("next_index", peer, known.next_index)
        match_index = self._index("match_index", peer, known.match_index)
        if next_index == known.next_index and match_index == known.match_index:
            return known
        return Progress(next_index, match_index)

    def _index(self, field: str, peer: str, default: int) -> int:
        indexes = getattr(self.object, field, None)
        if isinstance(indexes, list) and len(indexes) == len(self._peers):
            indexes = dict(zip(self._peers, indexes, strict=True))
        index: Any = indexes.get(peer) if isinstance(indexes, dict) else None
        return index if is_number(index) else default
