"""Check `increment(key)`: whichever way the clients' requests interleave, each call must add exactly 1.

A call whose write times out cannot always know whether it has counted. It may give up, but must not count twice.
"""

import itertools
from collections import Counter
from collections.abc import Callable, Generator, Iterator, Sequence
from functools import partial, wraps
from typing import TYPE_CHECKING, Any, NamedTuple

from raft_lab import ActionRefused, Cluster
from raft_lab.base.errors import FailureKind, HandlerError, failure_kind_of
from raft_lab.course.exercises.function import Case, CaseFailure, FunctionExercise, with_rule
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.etcd.checks.race import Exchange, Increment, Race
from raft_lab.guard.explaining import explain
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.clients import Clients
from raft_lab.kv.clients.process import Program
from raft_lab.kv.protocol.responses import KeyValue
from raft_lab.kv.server import KVServer
from raft_lab.kv.store.keyspace import keyspace
from raft_lab.kv.store.store import Store
from raft_lab.sim.choices import Choices
from raft_lab.sim.switches.names import quote

if TYPE_CHECKING:
    from raft_lab.course.pictures.programs.run import ProgramRun

_KEY = "visits"
_OTHER_KEYS = ("hits", "shop/Visits", "page-7")
_NUMBERS = (0, 1, 8, 9, 99, 255, 999, 2**16 - 1, 2**31 - 1, 2**53)  # most are just below another digit or type
_MAX_CLIENTS = 5
_MAX_DEFEATS = 130  # in a row. An answer may retry by recursion, so this must stay well below Python's limit.
_MAX_BACK_OFF_US = 10**14  # the rival stops then, before pauses that double outgrow 64 bits
_MAX_STEPS = 6_000  # give up on programs that are not done after this many steps of the cluster
_MAX_REQUESTS_SHOWN = 12
_TOO_LONG = CaseFailure(
    "It takes too long. Return after a success. After a failure, read again and retry.", FailureKind.ENDLESS
)
_NO_YIELD = "Your function has no `yield`, so it sends no request. To read, write `response = yield Range(key)`."
_AFTER_A_TIMEOUT = (
    f"{quote('Timeouts')} A timeout is not a failed check, so do not count again. "
    "Your function may simply let the error reach its caller."
)


class CountingExercise(FunctionExercise):
    """Write `increment(key)` so that no count is lost."""

    _harm = "The shop's counter can then differ from the number of its visitors."
    _may_raise = (Unknown,)  # tells the grader that this error is no failure

    def check(self, increment: Increment, *, seed: int = 0) -> Verdict:
        """Let clients count at the same time, and compare the counter with what they counted.

        Args:
            increment: your generator function. It gets a key, and yields the requests that add 1 to its number.
            seed: chooses the runs.
        """
        return super().check(increment, seed=seed)

    def _cases_text(self, count: int) -> str:
        return f"{count:,} runs of up to {_MAX_CLIENTS} clients, with timeouts and a leader crash"

    def _run_of_programs(self, verdict: Verdict, increment: Increment, seed: int) -> "ProgramRun | None":
        """Repeat the race that has failed, with its lines. An error keeps the verdict's listing."""
        from raft_lab.course.lessons.etcd.pictures.counting import counting_run  # the grader draws nothing
        from raft_lab.course.pictures.programs.turns import Followed

        if not (verdict.looked and (verdict.harm or verdict.summary == _TOO_LONG)):
            return None
        case: Any = next(itertools.islice(counting_cases(seed), verdict.states - 1, None))
        races: list[_Record] = []
        case(wraps(increment)(lambda key: Followed(increment, key)), races)
        return counting_run(*races[0], is_wrong=True)


type _Record = tuple[str, Store, list[Exchange]]  # a race's key, the store at its end, and its requests


class _Start(NamedTuple):
    """The counter's key, and the store before anyone counts."""

    key: str
    store: Store


def counting_cases(seed: int) -> Iterator[Case]:
    """Yield races on one store, those with few clients and requests first. End with a run on three servers."""
    choices = Choices("counting", seed)
    empty = _Start(_KEY, Store())
    used = [_used_store(choices, number) for number in (None, *_NUMBERS)]
    for start in (empty, *used):
        yield partial(_in_a_race, start, _twice_alone)
    for start in (empty, _used_store(choices, choices.between(2, 7))):
        for turns in itertools.product((1, 0), (0, 1), (1, 0)):
            yield partial(_in_a_race, start, partial(_in_turns, (0, *turns)))
    for start in used:
        yield partial(_in_a_race, start, partial(_overtaken, (1,)))
    for start in (empty, choices.one_of(used[1:])):
        for gaps in ((2,), (11,), (0, 1), (1, 1), (1, 0, 1), (1, 0, 0, 1), (1, 1, 1, 1, 1, 1)):
            yield partial(_in_a_race, start, partial(_overtaken, gaps))
        yield partial(_in_a_race, start, _while_seats_are_sold)
    for clients in (3, 3, 4, _MAX_CLIENTS):
        drawn_turns = choices.shuffled(list(range(clients)) * 6)
        yield partial(_in_a_race, choices.one_of(used), partial(_in_turns, drawn_turns))
    yield partial(_in_a_race, empty, _losing_again_and_again)
    for start in (empty, used[3]):
        for delay, rival_counts in ((0, 0), (0, 1), (0, 2), (1, 0), (2, 0), (3, 0)):
            yield partial(_with_a_timeout, start, delay, rival_counts)
    yield partial(_with_a_crash, seed)


def _used_store(choices: Choices, number: int | None) -> _Start:
    """Return a store in which the counter says `number`, or is missing. A key with a longer name was written later."""
    key = choices.one_of(_OTHER_KEYS)
    created, version = choices.between(300, 900), choices.between(2, 400)
    modified = created + version + choices.up_to_digits(5)
    revision = modified + choices.between(1, 50)
    kvs = [KeyValue(f"{key}-2019".encode(), b"41", revision, revision, 1)]
    if number is not None:
        kvs.append(KeyValue(key.encode(), b"%d" % number, created, modified, version))
    return _Start(key, Store(keyspace((kv, 0) for kv in kvs), revision))


# --- Orders of requests ---
def _twice_alone(race: Race) -> None:
    race.begin("c1")
    if race.finish():
        race.begin("c1")


def _in_turns(turns: Sequence[int], race: Race) -> None:
    """Let at least two clients count once each. `turns` says whose request comes next, counted from 0."""
    visits = [race.begin(f"c{number + 1}") for number in range(max(1, *turns) + 1)]
    for number in turns:
        race.take_turn(visits[number])


def _overtaken(gaps: Sequence[int], race: Race) -> None:
    """Let c1 count once. `gaps` says how often c2 counts after c1's first request, after its second, and so on."""
    slow = race.begin("c1")
    for counts in gaps:
        race.take_turn(slow)
        if slow.is_done:
            return
        for _ in range(counts):
            _let_the_rival_count(race)


def _while_seats_are_sold(race: Race) -> None:
    visit = race.begin("c1")
    for _ in range(4):
        race.take_turn(visit)
        race.sell_a_seat()


def _losing_again_and_again(race: Race) -> None:
    """Let c2 count right before each attempt of c1 to write. This ends as soon as c1 gives up."""
    slow = race.begin("c1")
    for _ in range(10 * _MAX_DEFEATS):
        race.take_turn(slow)
        if slow.is_done or len(race.visits) > _MAX_DEFEATS or slow.paused_us > _MAX_BACK_OFF_US:
            return
        if not slow.reads_or_pauses():
            _let_the_rival_count(race)


def _let_the_rival_count(race: Race) -> None:
    """Let c2 count once, or go on with its last count if that had to wait."""
    latest = race.visits[-1]
    race.run_alone(latest if latest.client == "c2" and not latest.is_done else race.begin("c2"))


# --- Runs ---
def _in_a_race(
    start: _Start, play: Callable[[Race], None], increment: Increment, races: list[_Record] | None = None
) -> str:
    """Play the beginning of a race, and let all clients finish. Return what is wrong, and their requests, or ''."""
    try:
        if not isinstance(increment(start.key), Generator):
            return _NO_YIELD
    except AttributeError as error:  # with a `yield`, the call would not have run any line
        return CaseFailure(f"It fails: {explain(error, _NO_YIELD)}", failure_kind_of(error))
    race = Race(increment, start.key, start.store)
    try:
        play(race)
        mistake = _mistake_in_count(start, race) if race.finish() else _TOO_LONG
    except HandlerError as error:
        mistake = _failure(error)
    if races is not None:
        races.append((start.key, race.store, race.exchanges))
    return _with_details(mistake, _start_text(start) + _requests_text(start.key, race.exchanges)) if mistake else ""


def _mistake_in_count(start: _Start, race: Race) -> str:
    key = start.key.encode()
    before = start.store.keys.get(key)
    if mistake := _miscount(before, race.store.keys.get(key), [visit.client for visit in race.visits]):
        return mistake
    for other in start.store.keys:
        if other.key != key and race.store.keys.get(other.key) != other:
            return f"Your function must count at {start.key}, but it also changes {other.key.decode()}."
    return ""


def _with_a_timeout(
    start: _Start, delay: int, rival_counts: int, increment: Increment, races: list[_Record] | None = None
) -> str:
    """Let c1's write time out, and be applied after `delay` more of its turns. Then c2 counts, and c1 goes on."""
    race = Race(increment, start.key, start.store)
    try:
        visit = race.begin("c1")
        if (write := race.run_to_its_write(visit)) is None:
            return ""
        race.time_out(visit, write)
        for _ in range(delay):
            race.take_turn(visit)
        race.apply_unanswered(visit, write)
        for _ in range(rival_counts):
            _let_the_rival_count(race)
        has_ended = race.finish()
        if visit.is_done and not has_ended:  # if c1 has given up with a lock, c2 waits forever
            return ""
        mistake = _mistake_in_count(start, race) if has_ended else _TOO_LONG
    except HandlerError as error:
        mistake = _failure(error)
    if not mistake:
        return ""
    if races is not None:
        races.append((start.key, race.store, race.exchanges))
    details = with_rule(_start_text(start) + _requests_text(start.key, race.exchanges), _AFTER_A_TIMEOUT)
    return _with_details(mistake if isinstance(mistake, CaseFailure) else f"A write timed out. {mistake}", details)


def _with_a_crash(seed: int, increment: Increment, races: list[_Record] | None = None) -> str:
    """Let three clients count on three servers, whose leader crashes meanwhile. Return what is wrong, or ''."""
    cluster = Cluster(3, server=KVServer, seed=seed)
    cluster.run_until(leader=True)
    clients = Clients(cluster)
    processes = [clients.start(_counting(increment)) for _ in range(3)]
    try:
        clients.run_until(lambda: any(process.done for process in processes), _MAX_STEPS)
        cluster.crash(cluster._leader_to_ask or "S1")  # if an election is going on, any server will do
        clients.run_until(lambda: all(process.done for process in processes), _MAX_STEPS)
        mistake = next((_failure(process.error) for process in processes if process.error is not None), "")
    except ActionRefused:
        mistake = _TOO_LONG
    store = cluster.world.ghosts.machine(cluster.world.ghosts.committed.last_index).data
    if not mistake:
        mistake = _miscount(None, store.keys.get(_KEY.encode()), [process.name for process in processes])
    exchanges = [Exchange(asked.client, asked.call.request, asked.call.outcome) for asked in clients.asked]
    if races is not None:
        races.append((_KEY, store, exchanges))
    return _with_details(mistake, _requests_text(_KEY, exchanges)) if mistake else ""


def _counting(increment: Increment) -> Program:
    try:
        yield from increment(_KEY)
    except HandlerError:  # in the grader, the answer's process has already said where it failed
        raise
    except Exception as error:
        raise HandlerError(explain(error), kind=failure_kind_of(error)) from None


# --- Words ---
def _failure(error: BaseException) -> str:
    return CaseFailure(f"It fails: {error}", failure_kind_of(error))


def _with_details(mistake: str, details: str) -> str:
    text = f"{mistake}\n{details}"
    return CaseFailure(text, mistake.kind) if isinstance(mistake, CaseFailure) else text


def _miscount(before: KeyValue | None, after: KeyValue | None, visitors: Sequence[str]) -> str:
    """Say how the counter is wrong, or return ''. `visitors` has the client of each count."""
    expected = (int(before.value) if before else 0) + len(visitors)
    counter = after.value.decode(errors="replace") if after else ""
    if counter == str(expected):
        return ""
    mistake = f"{_counts_text(Counter(visitors))}, but the counter says {counter or 'nothing'}, not {expected}."
    return f"The counter began at {before.value.decode()}. {mistake}" if before else mistake


def _counts_text(counts: Counter[str]) -> str:
    how_often = [{1: "once", 2: "twice"}.get(times, f"{times} times") for times in counts.values()]
    if len(counts) == 1:
        return f"One client counted {how_often[0]}"
    if len(set(how_often)) == 1:
        return f"{len(counts)} clients counted {how_often[0]} each"
    return f"One client counted {how_often[0]} while another counted {how_often[1]}"


def _start_text(start: _Start) -> str:
    """Describe the store before the race, with a space at the end. An empty store needs no words."""
    keys = [
        f"{kv.key.decode()} = {kv.value.decode()} (mod_revision {kv.mod_revision}, version {kv.version})"
        for kv in start.store.keys
    ]
    return f"The key is {start.key}. At first, the store has {' and '.join(keys)}. " if keys else ""


def _requests_text(key: str, exchanges: Sequence[Exchange]) -> str:
    """Return the first requests with their results, in one line. `key` is that of the counter."""
    shown = exchanges[:_MAX_REQUESTS_SHOWN]
    parts = [exchange.in_words(key) for exchange in shown]
    if len(exchanges) > len(shown):
        parts.append(f"({len(exchanges) - len(shown)} more)")
    return " ".join(parts)
