"""Lesson 06's challenge: keep a web page's copy of the seats right, with reads and watches that fail.

All members apply the same log, so one store is enough. Unlike the lab's `Watch`, a watch here does not reconnect.
"""

import itertools
from collections import deque
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from raft_lab.course.challenges.agents import ProgramAgent
from raft_lab.course.challenges.challenge import Run, Script
from raft_lab.course.challenges.story import Harm
from raft_lab.kv import DeleteRange, EtcdError, Pause, Put, Range, Txn, Unknown, WatchCreate
from raft_lab.kv.protocol.requests import Compaction
from raft_lab.kv.protocol.responses import RangeResponse, WatchResponse
from raft_lab.kv.server import apply
from raft_lab.kv.store import watch_stream
from raft_lab.kv.store.store import Store
from raft_lab.sim.choices import Choices

Seats = dict[str, str]

# The events of a script are words. At a TURN, the page's next request is answered.
TURN = "|"
_CHANGES = ("sell", "return", "move", "resell", "visit")
_OUTAGES = ("outage", "silence")
_FAULTS = ("crash", "timeout", "compact", *_OUTAGES)
_STORIES = (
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
_STORIES_FOR_FAULTS = ("sell | | sell | return | move |", "sell | | return sell compact | | | move | resell |")
_CUSTOMERS = ("Ben", "Mia", "Dan", "Cleo", "Noor", "Zoë")
_DRAWN_RUNS = 40
_OUTAGE = 12  # requests fail in a row
_MIN_PAUSES_US = 10_000  # during a whole outage
_TIMEOUT_US = 5_000_000
_REVISIONS_AT_ONCE = 2  # for a watch that catches up; etcd sends 1,000
_MAX_YIELDS = 200  # without a new event
_LOST = EtcdError("UNAVAILABLE", "the connection is lost")


class _Finished(Exception):
    """The page is up to date, and nothing more will happen."""


class WebPageRun(Run):
    """Answers the requests of one page, and compares each copy that it shows with the store's past."""

    agent = ProgramAgent
    heading = "the seats"

    @staticmethod
    def scripts(choices: Choices) -> Iterator[Script]:
        """Yield the stories, then two with each fault at each of their requests, and then drawn ones."""
        for story in _STORIES:
            yield Script(tuple(story.split()))
        for story, fault in itertools.product(_STORIES_FOR_FAULTS, _FAULTS):
            events = story.split()
            for place in (place for place, event in enumerate(events) if event == TURN):
                yield Script((*events[:place], fault, *events[place:]))
        for first, second in itertools.product(_CHANGES, repeat=2):  # the page can just go on after this compaction
            yield Script(tuple(f"sell sell | | {first} | crash {second} compact".split()))
        kinds = (*_CHANGES, *_CHANGES, "sell", "crash", "timeout", "compact", *[TURN] * 9)
        for _ in range(_DRAWN_RUNS):
            yield Script(tuple(choices.one_of(kinds) for _ in range(40)))

    def play(self) -> None:
        """Run the page until it waits for a change that will never come."""
        self._events = deque(self.script.events)
        self._store = Store()
        self._past = {self._store.revision: self._store}
        self._watches: dict[str, watch_stream.WatchStream | None] = {}  # None once its connection is lost
        self._errors: list[str] = []  # why the next requests will fail
        self._shown: Seats = {}
        self._shown_revision = 1
        self._known_revision = 0  # up to which the page has been told everything
        self._unfinished_read = 0  # the revision of a read that may have further parts, until the page watches
        self._member_lags = False
        self._paused_us = 0
        self._yields = 0
        resume = self.start_a_copy()
        outcome = None
        while self._yields < _MAX_YIELDS:
            self._yields += 1
            has_ended, instruction = resume(outcome)
            if has_ended:
                raise Harm("Your function returns, so the page will miss every later sale.")
            try:
                outcome = self._carry_out(instruction)
            except _Finished:
                return
        self.story.drop_repetitions()
        raise Harm("Your function goes round in circles, and never waits for the next sale on a working watch.")

    # What the world does

    def _go_on(self) -> None:
        """Play the events up to the next turn."""
        while self._events and (event := self._events.popleft()) != TURN:
            self._yields = 0
            if event in _CHANGES:
                self._change(event)
            elif event == "compact":
                self._store, _ = apply(self._store, Compaction(self._store.revision))
                self.story.tell(f"Ada compacts the revisions before {self._store.revision}.")
            else:
                self._watches = dict.fromkeys(self._watches)
                self._errors = [event] * (_OUTAGE if event in _OUTAGES else 1)
                self._member_lags = True
                self._paused_us = 0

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
        self.story.tell(f"Revision {self._store.revision}: {sentence}", _in_words(_seats_in(self._store)))

    def _error_for(self, what: str, request: Any) -> Exception | None:
        """Return the error with which the page's next request fails, if it does."""
        if not self._errors:
            return None
        fault = self._errors.pop()
        error = Unknown(request, _TIMEOUT_US) if fault in ("timeout", "silence") else replace(_LOST)
        name = type(error).__name__
        if fault not in _OUTAGES:
            cause = "The member crashes" if fault == "crash" else "The connection breaks"
            self.story.tell(f"{cause}, so your {what} raises {name}.")
        elif len(self._errors) == _OUTAGE - 1:
            self.story.tell(f"etcd cannot be reached, so your next {_OUTAGE} requests raise {name}.")
        elif not self._errors and self._paused_us < _MIN_PAUSES_US:
            raise Harm(
                f"Your page floods etcd: between {_OUTAGE} errors, it pauses for {self._paused_us:.0f} µs in all."
            )
        return error

    # What the page does

    def _carry_out(self, instruction: object) -> object:
        match instruction:
            case Pause(int() | float()):
                self._paused_us += instruction.us
                return None
            case Mapping():
                self._show({_text(key): _text(value) for key, value in instruction.items()})
                return None
            case Range():
                self._go_on()
                return self._error_for("read", instruction) or self._read(instruction)
            case WatchCreate():
                self._known_revision = max(self._known_revision, self._unfinished_read)
                self._unfinished_read = 0
                self._go_on()
                return self._error_for("WatchCreate", instruction) or self._watch(instruction)
            case str() if instruction in self._watches:
                return self._wait_for(instruction)
        raise Harm(f"You yield {instruction!r:.60}. Yield a Range, a WatchCreate, a watch, a Pause or a dict of seats.")

    def _read(self, request: Range) -> object:
        store = self._store
        if request.serializable and self._member_lags:
            store = self._past[max(self._shown_revision - 1, 1)]
            self.story.tell("The member that answers your serializable read lags behind.")
        self._member_lags = False
        _, response = apply(store, request)
        if not isinstance(response, RangeResponse):
            self.story.tell(f"Your read raises EtcdError: {response}.")
            return response
        revision = request.revision or response.revision
        self.story.tell(f"You read at revision {revision}.")
        if request.count_only or not request.range_end:  # such a read is cheap, and makes no copy
            return response
        self._unfinished_read = revision
        if self._known_revision and self._store.compacted <= self._known_revision + 1:
            raise Harm(
                "You read the whole hall again, although etcd still has every change that you lack: "
                f"those after revision {self._known_revision}."
            )
        return response

    def _watch(self, request: WatchCreate) -> str:
        start = f"revision {request.start_revision}" if request.start_revision else "now on"
        self.story.tell(f"You watch from {start}.")
        name = f"watch {len(self._watches) + 1}"
        self._watches[name], _ = watch_stream.create(watch_stream.WatchStream(), self._store, request)
        return name

    def _wait_for(self, name: str) -> object:
        """Return a watch's next responses, or its error. While it has nothing to say, the page must be up to date."""
        while True:
            self._go_on()
            if error := self._error_for("watch", name):
                return error
            stream = self._watches[name]
            if stream is None:
                self.story.tell("You wait on a watch whose connection is lost, so it raises EtcdError.")
                return replace(_LOST)
            self._watches[name], responses = _next_responses(stream, self._store)
            if responses:
                self._note(responses)
                return responses
            self._check_that_it_is_current()
            if not self._events:
                raise _Finished

    def _note(self, responses: tuple[WatchResponse, ...]) -> None:
        for response in responses:
            if response.canceled:
                self.story.tell("etcd cancels your watch, because it needs a compacted revision.")
                continue
            events = ", ".join(f"{event} (revision {event.kv.mod_revision})" for event in response.events)
            self.story.tell(f"A member at revision {response.revision} delivers {events}.")
            self._known_revision = max(self._known_revision, response.events[-1].kv.mod_revision)

    def _show(self, seats: Seats) -> None:
        if seats == self._shown:
            return
        self.story.tell("You show a new copy.", _in_words(seats))
        revisions = [revision for revision, store in self._past.items() if _seats_in(store) == seats]
        if not revisions:
            raise Harm(f"The page shows seats that the hall never had at one moment: {_in_words(seats)}.")
        if revisions[-1] < self._shown_revision:
            raise Harm(
                f"The page goes back in time, from the seats of revision {self._shown_revision} "
                f"to those of revision {revisions[-1]}."
            )
        self._shown = seats
        self._shown_revision = min(revision for revision in revisions if revision >= self._shown_revision)

    def _check_that_it_is_current(self) -> None:
        seats = _seats_in(self._store)
        if seats != self._shown:
            self.story.tell("You wait on your watch, which has nothing to deliver.")
            raise Harm(f"The page stays wrong. It shows {_in_words(self._shown)}, but etcd has {_in_words(seats)}.")


def _next_responses(
    stream: watch_stream.WatchStream, store: Store
) -> tuple[watch_stream.WatchStream, tuple[WatchResponse, ...]]:
    """Poll a watch. One that catches up gets only its first few revisions, so that it can break off halfway."""
    polled, responses = watch_stream.poll(stream, store)
    if not responses:
        return polled, ()
    revisions = sorted({event.kv.mod_revision for event in responses[0].events})
    if len(revisions) <= _REVISIONS_AT_ONCE:
        return polled, responses
    last = revisions[_REVISIONS_AT_ONCE - 1]
    events = tuple(event for event in responses[0].events if event.kv.mod_revision <= last)
    return watch_stream.skip(stream, last), (replace(responses[0], events=events),)


def _seats_in(store: Store) -> Seats:
    return {kv.key.decode(): kv.value.decode() for kv in store.keys if kv.key.startswith(b"seat")}


def _text(value: object) -> str:
    if not isinstance(value, str | bytes):
        raise Harm(f"Your dict contains a {type(value).__name__}. It must map each key to its value, as bytes or text.")
    return value.decode(errors="replace") if isinstance(value, bytes) else value


def _in_words(seats: Seats) -> str:
    return ", ".join(f"{key} = {name or repr(name)}" for key, name in sorted(seats.items()))[:200] or "no sold seat"
