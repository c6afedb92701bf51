"""Lesson 06's challenge: keep a web page's copy of the seats right, with reads and watches that fail.

All members apply the same log, so one store is enough. Unlike the lab's `Watch`, a watch here does not reconnect.
It is also as slow as a watch may be: its responses arrive only while the page waits for them.
"""

import itertools
from collections import deque
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from raft_lab.course.challenges.agents import ProgramAgent
from raft_lab.course.challenges.challenge import ChallengeRun, FaultScript
from raft_lab.course.challenges.transcript import HarmDone
from raft_lab.kv import DeleteRange, EtcdError, Put, Range, Txn, Unknown, WatchCreate
from raft_lab.kv.clients.instructions import ResumeAtOnce, SendRequest, SleepFor, meaning_of
from raft_lab.kv.clients.one_store import StoreWatch
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol.requests import Compaction, only_reads
from raft_lab.kv.protocol.responses import TxnResponse, WatchResponse
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store
from raft_lab.sim.choices import Choices

Seats = dict[str, str]

# The events of a script are words. At a TURN, the page's next request is answered.
TURN = "|"
_CHANGES = ("sell", "return", "move", "resell", "visit")
_OUTAGES = ("outage", "silence")
_FAULTS = ("crash", "timeout", "compact", *_OUTAGES)
_EVENINGS = (
    "sell | sell | | sell | return | move | resell | visit",
    "| sell | | return",
    "sell return sell return compact",
    "sell | | sell | resell | crash return sell | | | crash move",
    "sell | sell compact | | sell | crash sell compact",
    "sell | | sell | crash return sell compact | | | | crash move | | return visit compact",
    "sell | | return visit compact",
    "sell | | visit visit sell | resell | crash sell compact",
    "sell | | crash sell resell move sell resell | | | crash",
    "sell | | sell | resell | resell | crash",
    "sell | | visit visit compact crash | | | | sell",
)
_EVENINGS_FOR_FAULTS = ("sell | | sell | return | move |", "sell | | return sell compact | | | move | resell |")
_CUSTOMERS = ("Ben", "Mia", "Dan", "Cleo", "Noor", "Zoë")
_DRAWN_RUNS = 40
_OUTAGE = 12  # requests fail in a row
_MIN_PAUSE_US = 100_000  # after each failure, as the task's text demands
_TIMEOUT_US = 5_000_000
_REVISIONS_AT_ONCE = 2  # for a watch that catches up; etcd sends 1,000
_MAX_YIELDS = 200  # without a new event
_LOST = EtcdError("UNAVAILABLE", "the connection is lost")


class _Finished(Exception):
    """The page is up to date, and nothing more will happen."""


class WebPageRun(ChallengeRun):
    """Answers the requests of one page, and compares each copy that it shows with the store's past."""

    agent = ProgramAgent
    heading = "the seats"

    @staticmethod
    def scripts(choices: Choices) -> Iterator[FaultScript]:
        """Yield the evenings, then two with each fault at each of their requests, and then drawn ones."""
        for evening in _EVENINGS:
            yield FaultScript(tuple(evening.split()))
        for evening, fault in itertools.product(_EVENINGS_FOR_FAULTS, _FAULTS):
            events = evening.split()
            for place in (place for place, event in enumerate(events) if event == TURN):
                yield FaultScript((*events[:place], fault, *events[place:]))
        for first, second in itertools.product(_CHANGES, repeat=2):  # the page can just go on after this compaction
            yield FaultScript(tuple(f"sell sell | | {first} | crash {second} compact".split()))
        kinds = (*_CHANGES, *_CHANGES, "sell", "crash", "timeout", "compact", *[TURN] * 9)
        for _ in range(_DRAWN_RUNS):
            yield FaultScript(tuple(choices.one_of(kinds) for _ in range(40)))

    def play(self) -> None:
        """Run the page until it waits for a change that will never come."""
        self._events = deque(self.script.events)
        self._store = Store()
        self._past = {self._store.revision: self._store}
        self._connected: list[StoreWatch] = []  # the watches whose connections are not lost
        self._errors: list[str] = []  # why the next requests will fail
        self._shown: Seats = {}
        self._shown_revision = 1
        self._known_revision = 0  # up to which the page has been told everything
        self._unfinished_read = 0  # the revision of a read that may have further parts, until the page watches
        self._member_lags = False
        self._now_us = 0  # only the page's pauses take time
        self._failed_at_us: float | None = None  # when the page last got an error from a fault
        self._yields = 0
        resume = self.start_a_copy()
        outcome = None
        while self._yields < _MAX_YIELDS:
            self._yields += 1
            has_ended, instruction = resume(outcome)
            if has_ended:
                raise HarmDone("Your function returns, so the page will miss every later sale.")
            try:
                outcome = self._carry_out(instruction)
            except _Finished:
                return
        self.transcript.drop_repetitions()
        raise HarmDone(
            "Your function goes round in circles, and never waits for the next sale on a working watch. "
            "Only `yield watch` lets it show each sale at once."
        )

    # What the world does

    def _go_on(self) -> None:
        """Play the events up to the next turn."""
        while self._events and (event := self._events.popleft()) != TURN:
            self._yields = 0
            if event in _CHANGES:
                self._change(event)
            elif event == "compact":
                self._store, _ = apply(self._store, Compaction(self._store.revision))
                self.transcript.tell(f"Ada compacts the revisions before {self._store.revision}.")
            else:
                self._connected = []
                self._errors = [event] * (_OUTAGE if event in _OUTAGES else 1)
                self._member_lags = True

    def _change(self, kind: str) -> None:
        seats = _seats_in(self._store)
        free = next(f"seat{number}" for number in itertools.count(8) if f"seat{number}" not in seats)
        taken = min(seats, default="")
        buyer = _CUSTOMERS[(self._store.revision - 1) % len(_CUSTOMERS)]
        if kind == "visit":
            sentence, changes = "The key visits changes.", {"visits": str(self._store.revision)}
        elif kind == "sell" or not seats:
            sentence, changes = f"{buyer} buys {free}.", {free: buyer}
        elif kind == "return":
            sentence, changes = f"{seats[taken]} returns {taken}.", {taken: ""}
        elif kind == "move":
            sentence, changes = f"{seats[taken]} moves to {free}, in one transaction.", {free: seats[taken], taken: ""}
        else:
            sentence, changes = f"{taken} goes to {buyer}.", {taken: buyer}
        operations = tuple(
            Put(key.encode(), value.encode()) if value else DeleteRange(key.encode()) for key, value in changes.items()
        )
        self._store, _ = apply(self._store, Txn((), operations))
        self._past[self._store.revision] = self._store
        self.transcript.tell(f"Revision {self._store.revision}: {sentence}", _in_words(_seats_in(self._store)))

    def _error_for(self, what: str, request: Any) -> Exception | None:
        """Return the error with which the page's next request fails, if it does."""
        if not self._errors:
            return None
        fault = self._errors.pop()
        self._failed_at_us = self._now_us
        error = Unknown(request, _TIMEOUT_US) if fault in ("timeout", "silence") else replace(_LOST)
        name = type(error).__name__
        if fault not in _OUTAGES:
            cause = "The member crashes" if fault == "crash" else "The connection breaks"
            self.transcript.tell(f"{cause}, so your {what} raises {name}.")
        elif len(self._errors) == _OUTAGE - 1:
            self.transcript.tell(f"etcd cannot be reached, so your next {_OUTAGE} requests raise {name}.")
        return error

    def _check_that_it_has_paused(self) -> None:
        if self._failed_at_us is not None and (paused_us := round(self._now_us - self._failed_at_us)) < _MIN_PAUSE_US:
            raise HarmDone(
                f"Your page floods etcd: after an exception, it pauses for {paused_us} µs before its next request. "
                f"It must pause for at least 0.1 s, which is `Pause({_MIN_PAUSE_US:_})`."
            )

    # What the page does

    def _carry_out(self, yielded: object) -> object:
        if isinstance(yielded, Mapping):
            self._show({_text(key): _text(value) for key, value in yielded.items()})
            return None
        match meaning_of(yielded, self._now_us, advice="To show the seats, yield a dict."):
            case ResumeAtOnce(outcome):
                if isinstance(outcome, Exception):
                    self.transcript.tell(f"You yield {yielded!r:.60}, which raises {type(outcome).__name__}.")
                return outcome
            case SleepFor(us):
                self._now_us += max(us, 0)
                return None
            case SendRequest(request):
                if not all(map(only_reads, _operations_in(request))):
                    raise HarmDone(
                        f"You send “{request!s:.60}”. A page may only read, because the store is the shop's."
                    )
                self._check_that_it_has_paused()
                self._go_on()
                return self._error_for("read", request) or self._read(request)
            case WatchCreate() as request:
                self._check_that_it_has_paused()
                self._known_revision = max(self._known_revision, self._unfinished_read)
                self._unfinished_read = 0
                self._go_on()
                return self._error_for("WatchCreate", request) or self._watch(request)
            case BaseWatch() as watch:
                return self._wait_for(watch)

    def _read(self, request: Any) -> object:
        store = self._store
        if self._member_lags and _is_serializable(request):
            store = self._past[max(self._shown_revision - 1, 1)]
            self.transcript.tell("The member that answers your serializable read lags behind.")
        self._member_lags = False
        _, response = apply(store, request)
        if isinstance(response, EtcdError):
            self.transcript.tell(f"Your read raises EtcdError: {response}.")
            return response
        for read in _ranges_read(request, response):
            self._note_read(read, read.revision or response.revision)
        return response

    def _note_read(self, read: Range, revision: int) -> None:
        self.transcript.tell(f"You read at revision {revision}.")
        if read.count_only or not read.range_end:  # such a read is cheap, and makes no copy
            return
        self._unfinished_read = revision
        if self._known_revision and self._store.compacted <= self._known_revision + 1:
            raise HarmDone(
                "You read the whole hall again, although etcd still has every change that you lack: "
                f"those after revision {self._known_revision}."
            )

    def _watch(self, request: WatchCreate) -> StoreWatch:
        start = f"revision {request.start_revision}" if request.start_revision else "now on"
        self.transcript.tell(f"You watch from {start}.")
        self._connected.append(StoreWatch(request, self._store))
        return self._connected[-1]

    def _wait_for(self, watch: BaseWatch) -> object:
        """Return a watch's next responses, or its error. While it has nothing to say, the page must be up to date."""
        if watch.ended and watch.taken == len(watch.responses):
            raise HarmDone("You wait on a watch that is canceled, so the page will miss every later sale.")
        while True:
            self._go_on()
            if error := self._error_for("watch", watch.request):
                return error
            if not isinstance(watch, StoreWatch) or watch not in self._connected:
                self.transcript.tell("You wait on a watch whose connection is lost, so it raises EtcdError.")
                return replace(_LOST)
            watch.look(self._store, _REVISIONS_AT_ONCE)  # so that catching up can break off halfway
            if responses := watch.hand_over():
                self._note(responses)
                return responses
            self._check_that_it_is_current()
            if not self._events:
                raise _Finished

    def _note(self, responses: tuple[WatchResponse, ...]) -> None:
        for response in responses:
            if response.canceled:
                reason = "it needs a compacted revision" if response.compact_revision else "its range is empty"
                self.transcript.tell(f"etcd cancels your watch, because {reason}.")
                continue
            events = ", ".join(f"{event} (revision {event.kv.mod_revision})" for event in response.events)
            self.transcript.tell(f"A member at revision {response.revision} delivers {events}.")
            self._known_revision = max(self._known_revision, response.events[-1].kv.mod_revision)

    def _show(self, seats: Seats) -> None:
        if seats == self._shown:
            return
        self.transcript.tell("You show a new copy.", _in_words(seats))
        revisions = [revision for revision, store in self._past.items() if _seats_in(store) == seats]
        if not revisions:
            raise HarmDone(f"The page shows seats that the hall never had at one moment: {_in_words(seats)}.")
        if revisions[-1] < self._shown_revision:
            raise HarmDone(
                f"The page goes back in time, from the seats of revision {self._shown_revision} "
                f"to those of revision {revisions[-1]}."
            )
        self._shown = seats
        self._shown_revision = min(revision for revision in revisions if revision >= self._shown_revision)

    def _check_that_it_is_current(self) -> None:
        seats = _seats_in(self._store)
        if seats != self._shown:
            self.transcript.tell("You wait on your watch, which has nothing to deliver.")
            raise HarmDone(f"The page stays wrong. It shows {_in_words(self._shown)}, but etcd has {_in_words(seats)}.")


def _operations_in(request: Any) -> Iterator[Any]:
    """Yield the request itself, or all operations in both branches of a transaction."""
    if isinstance(request, Txn):
        for operation in (*request.success, *request.failure):
            yield from _operations_in(operation)
    else:
        yield request


def _is_serializable(request: Any) -> bool:
    return all(isinstance(operation, Range) and operation.serializable for operation in _operations_in(request))


def _ranges_read(request: Any, response: object) -> Iterator[Range]:
    """Yield the reads of keys that etcd has carried out for a request."""
    if isinstance(request, Range):
        yield request
    elif isinstance(response, TxnResponse):
        branch = request.success if response.succeeded else request.failure
        for operation, its_response in zip(branch, response.responses, strict=True):
            yield from _ranges_read(operation, its_response)


def _seats_in(store: Store) -> Seats:
    return {kv.key.decode(): kv.value.decode() for kv in store.keys if kv.key.startswith(b"seat")}


def _text(value: object) -> str:
    if not isinstance(value, str | bytes):
        raise HarmDone(
            f"Your dict contains a {type(value).__name__}. It must map each key to its value, as bytes or text."
        )
    return value.decode(errors="replace") if isinstance(value, bytes) else value


def _in_words(seats: Seats) -> str:
    return ", ".join(f"{key} = {name or repr(name)}" for key, name in sorted(seats.items()))[:200] or "no sold seat"
