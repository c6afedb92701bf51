"""Check `change(keys, revision, ops)` against etcd's store, one transaction at a time."""

import functools
import itertools
import textwrap
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any, NamedTuple

from raft_lab.course.exercises.feedback.shrinking import shrunk
from raft_lab.course.exercises.function import Case, FunctionExercise, with_rule
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.guard.work_limit import limited
from raft_lab.kv.protocol.requests import DeleteRange, Put, Txn
from raft_lab.kv.protocol.responses import KeyValue
from raft_lab.kv.store.keyspace import keyspace
from raft_lab.kv.store.store import Store
from raft_lab.kv.store.transactions import MAX_OPERATIONS, carry_out
from raft_lab.sim.choices import Choices
from raft_lab.sim.switches.names import quote

if TYPE_CHECKING:
    from raft_lab.course.pictures.programs.run import ProgramRun

_Transaction = tuple[Put | DeleteRange, ...]

_TRANSACTIONS: tuple[_Transaction, ...] = (
    (Put(b"seat14", b"Ben"),),
    (Put(b"seat14", b"Cleo"),),
    (Put(b"seat15", b"Ben"),),
    (Put(b"seat14", b"Ben"), Put(b"seat15", b"Ben")),
    (DeleteRange(b"seat14"),),
    (Put(b"seat15", b"Cleo"), DeleteRange(b"seat14")),
    (),
)
_SIMILAR_KEYS = (b"seat", b"seat1", b"seat14", b"seat140", b"seat14/paid", b"Seat14", b"seat2", b"visits", b"x")
_VALUES = (b"Ben", b"Cleo", b"ben", b" Ben ", b"", b"0", b"14", "Zoë".encode(), b"Ben and Cleo and Dan and Eva and Mia")
_EFFECTS = ("create", "overwrite", "write the same value", "delete", "delete nothing")
_LIMITS = (10, 100, 256, 1_000, 2**16, 2**31, 2**32, 2**53)  # where numbers need another digit or a larger type
_REVISION_RULE = f"{quote('Revisions', 'by one')} A request that changes nothing creates no revision."
_FIELD_RULES = {
    "key": "A KeyValue contains the key under which it is stored.",
    "value": "A put stores the value.",
    "create_revision": "create_revision is the revision of the put that last created the key.",
    "mod_revision": "mod_revision is the revision of the key's last put.",
    "version": "version counts the puts since the key was created, starting at 1.",
}


class _Question(NamedTuple):
    """A store's keys and revision, and a transaction. A small store has its `history` of earlier transactions."""

    kvs: tuple[KeyValue, ...]
    revision: int
    transaction: _Transaction
    history: tuple[_Transaction, ...] | None = None

    def outcome(self) -> Store:
        """Return etcd's store after the transaction."""
        before = Store(keyspace((kv, place) for place, kv in enumerate(self.kvs)), self.revision)
        after, _ = carry_out(before, Txn(success=self.transaction))
        return after


class RevisionsExercise(FunctionExercise):
    """Write `change(keys, revision, ops)`, which applies one transaction as etcd does."""

    _harm = "Clients use the revisions to find out what has changed. With wrong ones, they can miss or invent a change."

    def _cases_text(self, count: int) -> str:
        return f"{count:,} transactions of up to {MAX_OPERATIONS} operations"

    def _run_of_programs(self, verdict: Verdict, change: Callable[..., Any], seed: int) -> "ProgramRun | None":
        """Repeat the call that the verdict describes, with its lines. An error keeps the verdict's listing."""
        from raft_lab.course.lessons.etcd.pictures.transaction import transaction_run  # the grader draws nothing

        if not verdict.harm:
            return None
        asked: list[_Question] = []

        def noting(keys: dict[bytes, KeyValue], revision: int, ops: _Transaction) -> Any:
            asked.append(_Question(tuple(keys.values()), revision, ops))
            return limited(change, "your function", change, keys, revision, ops)

        next(itertools.islice(transaction_cases(seed), verdict.states - 1, None))(noting)
        question = asked[-1]
        arguments = {
            f"The store at revision {question.revision}": [_key_text(kv) for kv in question.kvs] or ["no keys"],
            "The transaction": [_request_text(request) for request in question.transaction] or ["no operations"],
        }
        keys = {kv.key: kv for kv in question.kvs}
        return transaction_run(change, (keys, question.revision, question.transaction), question.outcome(), arguments)


def transaction_cases(seed: int) -> Iterator[Case]:
    """Yield the first few transactions of a new store, and then those that the seed draws for older stores."""
    for question, expected in _questions(seed):
        yield functools.partial(_smallest_mistake, question, expected)


# --- The questions ---
@functools.lru_cache(maxsize=2)
def _questions(seed: int) -> list[tuple[_Question, Store]]:
    choices = Choices("revisions", seed)
    drawn = [*_in_older_stores(choices), *_at_limits()]
    drawn.sort(key=lambda question: (len(question.transaction), question.revision))
    return [(question, question.outcome()) for question in (*_in_a_new_store(), *drawn)]


def _in_a_new_store() -> Iterator[_Question]:
    """Yield each of `_TRANSACTIONS` for each different store that up to two of them make."""
    stores: dict[tuple[tuple[KeyValue, ...], int], tuple[_Transaction, ...]] = {}
    for length in range(3):
        for history in itertools.product(_TRANSACTIONS, repeat=length):
            store = Store()
            for transaction in history:
                store, _ = carry_out(store, Txn(success=transaction))
            stores.setdefault((tuple(store.keys), store.revision), history)
    for (kvs, revision), history in stores.items():
        for transaction in _TRANSACTIONS:
            yield _Question(kvs, revision, transaction, history)


def _in_older_stores(choices: Choices) -> Iterator[_Question]:
    """Yield every order of up to three effects, longer transactions, and every operation among similar keys."""
    for length in range(4):
        for effects in itertools.product(_EFFECTS, repeat=length):
            yield _drawn(choices, effects, bystanders=choices.between(0, 1))
    for length in (*range(4, 13), MAX_OPERATIONS):
        yield _drawn(choices, (*(choices.one_of(_EFFECTS) for _ in range(length - 1)), "create"), bystanders=1)
    for effect in _EFFECTS:
        yield _drawn(choices, (effect,) * 6, bystanders=0)
        for place in range(5):
            idle = ("delete nothing",) * 4
            yield _drawn(choices, (*idle[:place], effect, *idle[place:]), bystanders=0)
    revision = 1 + choices.up_to_digits(4)
    similar = tuple(_stored(choices, key, revision) for key in _SIMILAR_KEYS)
    for kvs in (similar, tuple(kv for kv in similar if kv.key != b"seat14")):
        # etcd refuses to put a key twice, or to put and delete it. But it may be deleted twice.
        for transaction in ((Put(b"seat14", b""),), (DeleteRange(b"seat14"),), (DeleteRange(b"seat14"),) * 2):
            yield _Question(kvs, revision, transaction)


def _at_limits() -> Iterator[_Question]:
    """Yield puts with which a key's version and the revision reach or pass each limit."""
    for limit in _LIMITS:
        for version in (limit - 2, limit - 1, limit):
            busy = KeyValue(b"seat14", b"Ben", 2, version + 1, version)
            yield _Question((busy,), busy.mod_revision, (Put(b"seat14", b"Cleo"),))


def _drawn(choices: Choices, effects: tuple[str, ...], bystanders: int) -> _Question:
    """Return a transaction with these effects on different keys. The store has `bystanders` further keys."""
    revision = 1 + choices.up_to_digits(7)
    keys = itertools.chain(choices.shuffled(_SIMILAR_KEYS), (b"seat%d" % number for number in itertools.count(200)))
    kvs = [_stored(choices, next(keys), revision) for _ in range(bystanders)]
    transaction: list[Put | DeleteRange] = []
    for effect in effects:
        kv = _stored(choices, next(keys), revision)
        if effect not in ("create", "delete nothing"):
            kvs.append(kv)
        key = kv.key.decode().encode()  # equal, but another object, as in a real request
        if effect in ("delete", "delete nothing"):
            transaction.append(DeleteRange(key))
        elif effect == "overwrite":
            transaction.append(Put(key, choices.one_of([value for value in _VALUES if value != kv.value])))
        else:
            transaction.append(Put(key, kv.value))
    return _Question(tuple(choices.shuffled(kvs)), revision, tuple(transaction))


def _stored(choices: Choices, key: bytes, revision: int) -> KeyValue:
    """Return a key as a store at this revision can have it: each of its puts needed a revision of its own."""
    modified = choices.one_of((revision, choices.between(2, revision)))
    created = choices.between(2, modified) if choices.between(0, 3) else modified
    version = 1 if created == modified else choices.between(2, modified - created + 1)
    return KeyValue(key, choices.one_of(_VALUES), created, modified, version)


# --- The verdict ---
def _smallest_mistake(question: _Question, expected: Store, change: Callable[..., Any]) -> str:
    """Return what is wrong, or ''. Leave out the operations and keys that the mistake does not need."""
    mistake = _mistake(question, expected, change)
    if not mistake or question.history is not None:
        return mistake

    def mistake_with(kvs: tuple[KeyValue, ...], transaction: _Transaction) -> str:
        smaller = _Question(kvs, question.revision, transaction)
        return _mistake(smaller, smaller.outcome(), change)

    transaction = shrunk(question.transaction, lambda fewer: mistake_with(question.kvs, fewer))
    kvs = shrunk(question.kvs, lambda fewer: mistake_with(fewer, transaction))
    return mistake_with(kvs, transaction) or mistake


def _mistake(question: _Question, expected: Store, change: Callable[..., Any]) -> str:
    """Do a transaction with the student's `change`. Return the first difference from etcd, or ''."""
    keys_before = {kv.key: kv for kv in question.kvs}
    keys = dict(keys_before)
    result = change(keys, question.revision, question.transaction)
    if keys != keys_before:
        return f"{_scene(question)}: change() modified the keys that it was given. Work on a copy: dict(keys)."
    if not (isinstance(result, tuple | list) and len(result) == 2 and isinstance(result[0], dict)):
        given = "only the keys" if isinstance(result, dict) else textwrap.shorten(repr(result), 80, placeholder=" …")
        return f"change() must return the new keys and the new revision, but yours returned {given}."
    difference = _difference_from(expected, *result)
    return f"{_scene(question)}: {difference}" if difference else ""


def _difference_from(store: Store, keys: dict[Any, Any], revision: object) -> str:
    """Say how the student's keys and revision differ from the store, or return ''."""
    if revision != store.revision:
        mistake = f"the store is at revision {store.revision}, but yours is at {revision!r:.40}."
        return with_rule(mistake, _REVISION_RULE)
    stored = {kv.key: kv for kv in store.keys}
    for key in sorted(stored.keys() | keys.keys(), key=str):
        name = key.decode() if isinstance(key, bytes) else repr(key)
        if difference := _difference_in_key(name, stored.get(key), keys.get(key)):
            return difference
    return ""


def _difference_in_key(name: str, expected: KeyValue | None, given: object) -> str:
    if expected is None:
        return f"{name} should not be in the keys that you return."
    if given is None:
        return f"{name} should be in the keys that you return."
    if not any(hasattr(given, field) for field in _FIELD_RULES):
        return f"keys[key] must be a KeyValue({', '.join(_FIELD_RULES)}), but for {name}, yours is {given!r:.40}."
    for field, rule in _FIELD_RULES.items():
        expected_value, given_value = getattr(expected, field), getattr(given, field, None)
        if expected_value != given_value:
            return with_rule(f"{field} of {name} is {expected_value}, but yours is {given_value!r:.40}.", rule)
    return ""


def _scene(question: _Question) -> str:
    if question.history is not None:
        return "After " + ", then ".join(map(_transaction_text, (*question.history, question.transaction)))
    keys = " and ".join(map(_key_text, question.kvs)) or "no keys"
    return f"A store at revision {question.revision} has {keys}. After {_transaction_text(question.transaction)}"


def _key_text(kv: KeyValue) -> str:
    numbers = f"create_revision {kv.create_revision}, mod_revision {kv.mod_revision}, version {kv.version}"
    return f"{kv.key.decode()} = {_value_text(kv.value)} ({numbers})"


def _value_text(value: bytes) -> str:
    text = value.decode()
    return text if text.isalnum() else f'"{text}"'


def _transaction_text(transaction: _Transaction) -> str:
    requests = " and ".join(map(_request_text, transaction))
    if len(transaction) > 1:
        return f"{requests} in one transaction"
    return requests or "an empty transaction"


def _request_text(request: Put | DeleteRange) -> str:
    if isinstance(request, Put):
        return f"put {request.key.decode()} {_value_text(request.value)}"
    return f"del {request.key.decode()}"
