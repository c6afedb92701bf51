"""Fit a student's handlers into the engine's layers.

A student's handler knows only what its lesson has taught, so it does not number heartbeats or skip a snapshot's
entries, as ours do. This class asks the engine to do that around it. It never corrects a value that the student has
set, and never does a job that their task names.
"""

import contextlib
import inspect
import traceback
from collections.abc import Callable, Iterable, Iterator
from dataclasses import fields, replace
from typing import Any, ClassVar

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import HandlerError
from raft_lab.course.own_raft.handlers import Handlers
from raft_lab.course.own_raft.restarts import RestartsFromPersist
from raft_lab.course.own_raft.sections import HANDLERS, OF_THE_RAFT, SECTIONS, Section, offer_to_borrow
from raft_lab.course.own_raft.switches import refused_switches
from raft_lab.guard.student_code import functions_in
from raft_lab.raft import AppendEntries, Candidate, Event, Leader, Message, Outcome, ReadDone, State
from raft_lab.raft.messages import AppendEntriesReply, RequestVoteReply
from raft_lab.raft.state import ClientRequest, PendingRead, Progress

FILE = "my_raft.py"
_UNSET_PROGRESS = {field.name: field.default for field in fields(Progress)[2:]}  # all but Figure 2's two indexes


class Layers(RestartsFromPersist):
    """The engine around your handlers, as in `class MyShop(Shop, Layers, MyRaft)`.

    It adds what no task asks for, such as pre-vote, and sending a snapshot to a follower that is far behind.

    Attributes:
        written: the names of the tasks' methods that are yours.
        borrowed: the names of those that are ours.
        failing: the names of yours that come from an answer which has failed its check.
    """

    written: ClassVar[tuple[str, ...]] = ()
    borrowed: ClassVar[tuple[str, ...]] = ()
    failing: ClassVar[tuple[str, ...]] = ()
    _runs_own_raft = True
    _is_in_their_handler = False

    def __init_subclass__(cls) -> None:
        """Note whose methods run. Raise a `HandlerError` if one is missing, or would never run."""
        if Layers in cls.__bases__:
            handlers = cls.__bases__[-1]
            _check_handlers(handlers, cls)
            cls.written = tuple(written_in(handlers))
            borrowed_functions = (name for base in cls.__bases__ for name in vars(base).get("borrows", ()))
            cls.borrowed = (*borrowed_in(handlers), *borrowed_functions)
            own_sections = tuple(section for section in SECTIONS if set(section.names) & set(cls.written))
            cls.leaves_out = refused_switches(own_sections)  # type: ignore[attr-defined]
        super().__init_subclass__(depth=3)

    @classmethod
    def step(cls, state: State, event: Event, now: int = 0) -> Outcome:
        """Handle one event. If a section of the file fails, also say how to go on without it."""
        try:
            return super().step(state, event, now)
        except HandlerError as error:
            if section := _section_that_failed(error):
                error.args = (f"{str(error).removesuffix('.')}. {offer_to_borrow(section)}",)
            raise

    # Elections

    def _count_own_vote(self, is_on_disk: bool) -> None:
        """Let the only voter count its vote as a reply, because no other will arrive.

        Any other candidate may keep the vote that its handler has given it. Its requests wait for the disk, so it
        cannot win before that vote is there.
        """
        role = self.role
        has_own_vote = isinstance(role, Candidate) and self.id in role.votes
        if is_on_disk and has_own_vote and self._is_the_only_voter():
            self.role = Candidate(frozenset())
            self.on_request_vote_reply(RequestVoteReply(self.id, self.id, self.current_term, vote_granted=True))

    def log_is_up_to_date(self, last_log_index: int, last_log_term: int) -> bool:
        """Give the voter True or False, as its check did, whichever yes or no the handler returns."""
        return bool(super().log_is_up_to_date(last_log_index, last_log_term))

    def _is_the_only_voter(self) -> bool:
        return self.configuration.has_quorum({self.id})

    def has_quorum(self, servers: Iterable[str]) -> bool:
        """Give the handler a set, as its check did. Other handlers may pass a list or a generator."""
        return bool(super().has_quorum(frozenset(servers)))

    def quorum_min(self, value: Callable[[str], int]) -> int:
        """Return the largest n for which `value(server) >= n` on what the handler calls a quorum."""
        if "has_quorum" in self.borrowed:
            return super().quorum_min(value)
        values = {name: value(name) for name in self.configuration.members}
        for n in sorted(set(values.values()), reverse=True):
            if self.has_quorum(name for name in values if values[name] >= n):
                return n
        return 0

    # Sending entries

    def on_client_request(self, request: ClientRequest) -> None:
        """With batching, hold back the new entry from a follower that has not confirmed the previous ones."""
        with self._following_commits_afterwards():
            super().on_client_request(request)
            for message in self._take_back(AppendEntries):
                if self.sends_at_once(message.dst):
                    self._outbox.append(message)

    def send(self, message: Message) -> None:
        """Number a leader's AppendEntries for reads and leases, and keep it within the limit on entries."""
        if type(message) is AppendEntries and isinstance(self.role, Leader) and not (message.round or message.reads):
            if len(message.entries) > 1:
                limit = len(self._entries_to_send(self.log.snapshot.last_included_index))
                message = replace(message, entries=message.entries[:limit])
            message = self._numbered(message)
        super().send(message)

    def on_append_entries(self, m: AppendEntries) -> None:
        """Leave out the entries that the snapshot has replaced. They are committed, so they match the leader's."""
        snapshot = self.log.snapshot
        covered = snapshot.last_included_index - m.prev_log_index
        if covered > 0:
            index, term = snapshot.last_included_index, snapshot.last_included_term
            m = replace(m, prev_log_index=index, prev_log_term=term, entries=m.entries[covered:])
        super().on_append_entries(m)

    # Replies and commits

    def on_append_entries_reply(self, m: AppendEntriesReply) -> None:
        """Let the handler choose the two indexes. Count rounds for reads and learners, and send what follows."""
        if "on_append_entries_reply" not in self.written or self.hear(m) is None:
            super().on_append_entries_reply(m)
            return
        assert isinstance(self.role, Leader)
        if m.success:
            self._count_round(m.src, m.match_index)
        known, committed = self.role.progress[m.src], self.commit_index
        with self._following_commits_afterwards():
            super().on_append_entries_reply(m)
            self._keep_rounds(m.src, known)
        match_index = self.match_index(m.src)
        has_sent_more = any(sent.dst == m.src for sent in self._outbox)
        if match_index > known.match_index and not has_sent_more:
            self._send_what_follows(m.src, match_index, committed)
        elif match_index > known.match_index:
            self.hand_over_when_ready()
        self.answer_reads()

    def _keep_rounds(self, peer: str, known: Progress) -> None:
        """Put back the fields that `Progress(next_index, match_index)` leaves out."""
        if isinstance(self.role, Leader) and (chosen := self.role.progress.get(peer)):
            left_out = (name for name, unset in _UNSET_PROGRESS.items() if getattr(chosen, name) == unset)
            complete = replace(chosen, **{name: getattr(known, name) for name in left_out})
            if complete != chosen:
                self.note_progress(peer, complete)

    def advance_commit_index(self) -> None:
        """Wait until a quorum has reached the snapshot, because the handler may ask for the term of its last entry."""
        compacted = self.log.snapshot.last_included_index
        if compacted == 0 or self.configuration.quorum_min(self.match_index) >= compacted:
            super().advance_commit_index()

    def _commit_without_a_reply(self) -> None:
        if self._is_the_only_voter():  # otherwise, committing is the job of the handler of replies
            super()._commit_without_a_reply()

    @contextlib.contextmanager
    def _following_commits_afterwards(self) -> Iterator[None]:
        """Put off what follows a commit. It can remove any server, which a running handler does not expect."""
        committed = self.commit_index
        self._is_in_their_handler = True
        yield
        del self._is_in_their_handler
        if isinstance(self.role, Leader) and self.commit_index > committed:
            self._follow_commit()

    def _follow_commit(self) -> None:
        if not self._is_in_their_handler:
            super()._follow_commit()

    # Reads

    def answer_reads(self) -> None:
        """Let the handler decide which reads are ready. A follower answers those that it has passed on."""
        if not (isinstance(self.role, Leader) and self.role.reads):
            return
        if "answer_reads" in self.borrowed or not any(read.follower for read in self.role.reads):
            super().answer_reads()
            return
        reads = [self._with_read_index(read) if read.follower else read for read in self.role.reads]
        behind = [read for read in reads if read.follower and not 0 < read.index <= self._reached(read)]
        passed_on = {read.id: read for read in reads if read.follower}
        self.role = replace(self.role, reads=tuple(read for read in reads if read not in behind))
        earlier_answers, self._answers = self._answers, []
        super().answer_reads()
        new_answers, self._answers = self._answers, earlier_answers
        for answer in new_answers:
            if isinstance(answer, ReadDone) and answer.id in passed_on:
                self._let_follower_answer(passed_on[answer.id])
            else:
                self.answer(answer)
        self.role = replace(self.role, reads=(*behind, *self.role.reads))

    def _with_read_index(self, read: PendingRead) -> PendingRead:
        """Note which entries the follower needs for this read, once the leader knows that."""
        return replace(read, index=read.index or self.commit_index) if self.has_committed_in_its_term() else read


def written_in(handlers: type) -> list[str]:
    """Return the names of the tasks' methods that the student has written in a class such as `MyRaft`."""
    asked = (name for section in SECTIONS if section.is_in_class for name in section.names)
    return [name for name in asked if not is_ours(inspect.getattr_static(handlers, name))]


def borrowed_in(handlers: type) -> list[str]:
    """Return the names of the tasks' methods for which ours runs, also if the student's own calls it."""
    borrowed = []
    for section in OF_THE_RAFT:
        our_helpers = {name for name in section.helpers if is_ours(inspect.getattr_static(handlers, name, None))}
        for name in section.names:
            mentioned = _mentioned_by(name, handlers)
            calls_ours = (name in mentioned and mentioned & {"super", "Handlers"}) or mentioned & our_helpers
            ours = [inspect.getattr_static(Handlers, each, None) for each in (name, *section.helpers)]
            if calls_ours or inspect.getattr_static(handlers, name) in ours:
                borrowed.append(name)
    return borrowed


def _mentioned_by(handler: str, handlers: type) -> set[str]:
    """Return the names in a student's handler, and in those of their own helpers that it calls."""
    mentioned: set[str] = set()
    waiting = [handler]
    while waiting:
        for function in functions_in(inspect.getattr_static(handlers, waiting.pop(), None)):
            new = set() if is_ours(function) else set(function.__code__.co_names) - mentioned
            mentioned |= new
            waiting += new.difference(HANDLERS)
    return mentioned


def hidden_by_layers(servers: type) -> set[str]:
    """Return the names that would never run in `MyRaft`, because the layers of these servers do not call them."""
    return (set(dir(servers)) - set(dir(Handlers)) | set(vars(Layers))) - set(HANDLERS) - {"send"}


def _check_handlers(handlers: type, servers: type) -> None:
    if not issubclass(handlers, Handlers):
        raise HandlerError(f"the handlers come last, as in `class {servers.__name__}(Shop, Layers, MyRaft)`")
    own: dict[str, Any] = {}
    for cls in handlers.__mro__[: handlers.__mro__.index(Handlers)]:
        own |= {name: member for name, member in vars(cls).items() if not name.startswith("__")}
    if missing := next((name for name in HANDLERS if name not in own), None):
        raise HandlerError(
            f"{handlers.__name__} has no {missing}. Write it, or borrow ours with `{missing} = Handlers.{missing}`"
        )
    if hidden := sorted(own.keys() & set().union(*map(hidden_by_layers, servers.__bases__[:-1]))):
        raise HandlerError(
            f"{handlers.__name__}.{hidden[0]} would never run, because the engine's layers have that name, too. "
            f"Rename it. To override the engine's, move it into {servers.__name__}"
        )


def _section_that_failed(error: HandlerError) -> Section | None:
    """Return the section of the file in whose method an error was raised, or None."""
    codes = [frame.f_code for frame, _ in traceback.walk_tb(getattr(error.__cause__, "__traceback__", None))]
    names = [code.co_name for code in reversed(codes) if FILE in code.co_filename]
    return next((section for name in names for section in SECTIONS if name in section.names), None)
