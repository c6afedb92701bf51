"""Lesson 03's challenge: S3 puts a snapshot together from chunks that come late, twice, and from several leaders."""

import gc
import itertools
from collections.abc import Iterator
from types import FunctionType, ModuleType
from typing import Any, NamedTuple

from raft_lab.course.challenges.agents import Agent
from raft_lab.course.challenges.challenge import ChallengeRun, FaultScript
from raft_lab.course.challenges.transcript import HarmDone
from raft_lab.sim.choices import Choices

_CUSTOMERS = ("Ben", "Mia", "Dan", "Cleo", "Zoë")
_DRAWN_RUNS = 60
_LARGE_SEATS = 130
_ROOM = 2_500  # characters: more than two of the largest snapshots, so that keeping a second copy does no harm
_MAX_SHOWN = 70


class Transfer(NamedTuple):
    """A leader's snapshot up to `last_index`, and the length of its chunks."""

    term: int
    last_index: int
    text: str
    size: int

    def chunks(self) -> list["Chunk"]:
        """Return its chunks in order. Even an empty snapshot has one."""
        return [Chunk(self, offset) for offset in range(0, max(len(self.text), 1), self.size)]


class Chunk(NamedTuple):
    """An event: a part of a snapshot arrives."""

    transfer: Transfer
    offset: int


class Commit(NamedTuple):
    """An event: S3 learns from ordinary entries that the log is committed up to an index."""

    up_to: int


class _ReceiverAgent(Agent):
    _receiver: Any = None

    def respond(self, *arguments: Any) -> Any:
        """Return the result of `receive`, and how much text the receiver keeps afterwards."""
        if self._receiver is None:
            self._receiver = self.answer()
        return self._receiver.receive(*arguments), _characters_in(self._receiver)


def _characters_in(receiver: object) -> int:
    """Count the characters of all texts that an object refers to, also through other objects."""
    count = 0
    seen: set[int] = set()
    waiting = [receiver]
    while waiting:
        value = waiting.pop()
        if isinstance(value, str | bytes | bytearray):
            count += len(value)
        elif id(value) not in seen and not isinstance(value, type | FunctionType | ModuleType):
            seen.add(id(value))
            waiting += gc.get_referents(value)
    return count


class ChunksRun(ChallengeRun):
    """Gives one receiver a sequence of chunks."""

    agent = _ReceiverAgent
    heading = "you return"

    @staticmethod
    def scripts(choices: Choices) -> Iterator[FaultScript]:
        """Yield one transfer in every order, then two that meet, then drawn ones, and at last many that break off."""
        first = _transfer(term=2, index=4, size=6)
        for order in itertools.permutations(first.chunks()):
            yield FaultScript(order * 2)
            for repeated in order[:-1]:
                yield FaultScript((*order[:-1], repeated, order[-1]))
        for other in (_transfer(2, 1, 6), _transfer(2, 2, 6), _transfer(2, 3, 1), _transfer(2, 30, 7)):
            yield FaultScript(tuple(reversed(other.chunks())))
        rivals = [_transfer(term, index, 6).chunks() for term, index in ((3, 4), (2, 5), (3, 3), (1, 5), (2, 3))]
        for own, cut in itertools.product(itertools.permutations(first.chunks()), range(4)):
            for index in (5, 4, 3):
                yield FaultScript((*own[:cut], Commit(index), *own[cut:]))
            for rival, part in itertools.product(rivals, (1, -1)):
                yield FaultScript((*own[:cut], *rival[part:], *own[cut:], *rival[:part]))
            yield FaultScript((Commit(3), *own[:cut], *_transfer(3, 3, 6).chunks(), *own[cut:]))
        for _ in range(_DRAWN_RUNS):
            yield _drawn(choices)
        for terms, indexes in ((1, 0), (0, 1)):
            large = [_transfer(2 + terms * number, _LARGE_SEATS + indexes * number, 900) for number in range(8)]
            yield FaultScript(tuple(transfer.chunks()[0] for transfer in large))
        yield FaultScript((large[0].chunks()[0],) * 8)

    def play(self) -> None:
        """Deliver each chunk, and judge what the receiver returns."""
        self._receive = self.start_a_copy()
        self._commit_index = 0
        self._arrived: set[Chunk] = set()
        for event in self.script.events:
            if isinstance(event, Chunk):
                self._deliver(event)
            elif event.up_to > self._commit_index:
                self._commit_index = event.up_to
                self.transcript.tell(f"Late entries arrive, and S3's commit index becomes {event.up_to}.")

    def _deliver(self, chunk: Chunk) -> None:
        (term, index, text, size), offset = chunk
        data = text[offset : offset + size]
        is_last = offset + size >= len(text)
        self._arrived.add(chunk)
        sentence = f"Term {term}, snapshot up to {index}: {_shown(data)} at offset {offset}"
        self.transcript.tell(sentence + (", the last chunk." if is_last else "."))
        loaded, kept = self._receive(term, index, offset, data, is_last, self._commit_index)
        self.transcript.add_state(_shown(loaded))
        if loaded is None:
            self._check_waiting(chunk.transfer)
        else:
            self._check_loading(chunk.transfer, loaded)
            self._commit_index = index
        if kept > _ROOM:
            raise HarmDone("S3's disk is full: your receiver keeps chunks that it no longer needs.")

    def _newest(self) -> Transfer:
        return max(chunk.transfer for chunk in self._arrived)

    def _check_waiting(self, transfer: Transfer) -> None:
        is_needed = transfer == self._newest() and transfer.last_index > self._commit_index
        if is_needed and self._arrived.issuperset(transfer.chunks()):
            raise HarmDone(
                f"S3 does not catch up. Every chunk of term {transfer.term}'s snapshot up to {transfer.last_index} "
                "has arrived, but you return None."
            )

    def _check_loading(self, transfer: Transfer, loaded: object) -> None:
        if not isinstance(loaded, str):
            raise HarmDone(f"`receive` must return the snapshot's text or None, but it returns {_shown(loaded)}.")
        if loaded != transfer.text:
            raise HarmDone(
                f"S3 loads damaged seats: {_shown(loaded)}. The leader's snapshot is {_shown(transfer.text)}."
            )
        if transfer.last_index <= self._commit_index:
            result = (
                "forgets sales" if transfer.last_index < self._commit_index else "wastes seconds on seats that it has"
            )
            raise HarmDone(
                f"S3 {result}. It has committed up to {self._commit_index}, "
                f"but loads a snapshot up to {transfer.last_index}.",
                "Install a snapshot",
            )
        if transfer.term < self._newest().term:
            raise HarmDone(
                f"S3 obeys the leader of term {transfer.term}, although it has seen term {self._newest().term}.",
                "Older terms are refused",
            )


def _transfer(term: int, index: int, size: int) -> Transfer:
    """Return a snapshot. Each entry after the first has sold a seat, and the order of the seats varies."""
    seats = [f"{seat}:{_CUSTOMERS[(seat - 1) % len(_CUSTOMERS)]};" for seat in range(1, index)]
    turn = (term + index) % max(len(seats), 1)
    return Transfer(term, index, "".join(seats[turn:] + seats[:turn]), size)


def _drawn(choices: Choices) -> FaultScript:
    """Return a few transfers, one after another, whose chunks are delayed, repeated and lost."""
    term, index = choices.between(1, 9), choices.between(2, 9)
    timed: list[tuple[int, Chunk | Commit]] = []
    for start in range(0, 10 * choices.between(2, 4), 10):
        if choices.happens(0.5):
            term += choices.between(1, 2)
            index = max(2, index + choices.between(-2, 1))
        else:
            index += choices.between(1, 2)
        for chunk in _transfer(term, index, choices.one_of((12, 12, 17, 25))).chunks():
            copies = choices.one_of((0, 1, 1, 1, 1, 1, 2, 2))
            timed += [(start + choices.between(0, 18), chunk) for _ in range(copies)]
        if choices.happens(0.25):
            timed.append((start + choices.between(0, 18), Commit(index + choices.between(-2, 1))))
    return FaultScript(tuple(event for _, event in sorted(timed, key=lambda pair: pair[0])))


def _shown(value: object) -> str:
    text = repr(value)
    return text if len(text) <= _MAX_SHOWN else f"{text[:_MAX_SHOWN]}…"
