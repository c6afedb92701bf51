"""The words of the box office: the label of each move, and the sentences that say what it did."""

import re
from typing import Any, NamedTuple

from raft_lab.course.lessons.etcd.pictures.rehearsals.office import CRASH, EXPIRE, FREEZE, WAKE, Office, OfficeMove
from raft_lab.course.lessons.etcd.pictures.rehearsals.workers import IsFree, PrintTicket
from raft_lab.kv import EtcdError
from raft_lab.kv.protocol import requests as etcd
from raft_lab.kv.protocol.keys import shown
from raft_lab.kv.vocabulary import EtcdVocabulary


class MoveWords(NamedTuple):
    """How a move is shown.

    Attributes:
        label: the text of its button.
        answer: what the worker hears, or "" if the move is no call.
        headline: what has happened.
        reason: what follows from it, or "".
    """

    label: str
    answer: str
    headline: str
    reason: str = ""


def words_of(move: OfficeMove, before: Office) -> MoveWords:
    """Describe a move that happens in the office `before`."""
    worker = f"{move.customer}'s worker"
    if move.kind == CRASH:
        reason = "Its key is still in etcd, but nobody renews its lease. What happens if you let time pass?"
        if not any(kv.lease for kv in before.store.keys):
            reason = "Its key is still in etcd, and is attached to no lease. Who will delete it?"
        return MoveWords("Crash", "", f"{worker} crashes.", reason)
    if move.kind == FREEZE:
        return MoveWords("Freeze", "", f"{worker} freezes.", "The whole process stops, so nobody renews its lease.")
    if move.kind == WAKE:
        return MoveWords(
            "Wake up", "", f"{worker} wakes up.", "It has noticed nothing, and goes on with its next call."
        )
    if move.kind == EXPIRE:
        return _expiry_words(move, before)
    label, answer, does, reason = _call_words(move, before)
    if isinstance(move.answer, EtcdError):
        return MoveWords(label, "error", f"etcd refuses the request of {worker}.", str(move.answer))
    return MoveWords(label, answer, f"{worker} {does}.", reason)


def _expiry_words(move: OfficeMove, before: Office) -> MoveWords:
    ended = [lease for lease in before.store.leases.values() if lease.id not in move.after.store.leases]
    has_deleted = move.after.store.revision != before.store.revision
    return MoveWords(
        f"Let {max(lease.ttl for lease in ended)} s pass",
        "",
        f"The lease of {move.customer}'s worker runs out.",
        "etcd's leader notices it, and deletes the lease and its key through the log."
        if has_deleted
        else "No key is attached to that lease, so etcd deletes none.",
    )


def _call_words(move: OfficeMove, before: Office) -> MoveWords:
    """Describe a call. The headline lacks its subject."""
    request, answer = move.request, move.answer
    match request:
        case IsFree(seat):
            state = "free" if answer else "taken"
            return MoveWords(f"is seat {seat} free?", "yes" if answer else "no", f"hears that seat {seat} is {state}")
        case PrintTicket(seat, customer):
            return MoveWords(f"print {customer}'s ticket", "printed", f"prints a ticket for seat {seat}")
        case etcd.LeaseGrant(ttl):
            return MoveWords(f"grant a lease of {ttl} s", "OK", "gets a lease", "No key is attached to it yet.")
        case etcd.LeaseRevoke():
            return MoveWords("revoke the lease", "OK", "gives up its lease", "etcd deletes any key attached to it.")
    if isinstance(answer, EtcdError):
        return MoveWords(_label(request), "", "")
    return _key_words(request, answer, before)


def _key_words(request: Any, answer: Any, before: Office) -> MoveWords:
    label, heard = _label(request), EtcdVocabulary().answer(request, answer)
    match request:
        case etcd.Range(key) if not answer.kvs:
            return MoveWords(label, "no such key", f"finds no key {shown(key)}")
        case etcd.Range():
            return MoveWords(label, heard, f"reads {heard}")
        case etcd.Put(key, value):
            replaced = [f"That replaces {kv}. A put checks nothing." for kv in before.store.keys if kv.key == key]
            return MoveWords(label, heard, f"writes {shown(key)} = {shown(value)}", "".join(replaced))
        case etcd.Txn() if answer.succeeded:
            return MoveWords(
                label, "succeeded", "sends its transaction", "The condition is true, so etcd acts in the same step."
            )
        case etcd.Txn():
            return MoveWords(
                label, "failed", "sends its transaction", "The condition is false, so etcd writes nothing."
            )
    return MoveWords(label, heard, f"hears “{heard}”")


def _label(request: Any) -> str:
    match request:
        case etcd.Put(key, value):
            return f"put {shown(key)} = {shown(value)}"
        case etcd.Txn(compare=(condition,), success=(etcd.Put() as put,), failure=()):
            as_in_code = re.sub(r"^(create|mod)\(", r"\1_revision(", str(condition))
            return f"if {as_in_code}: {_label(put)}"
    return str(request)
