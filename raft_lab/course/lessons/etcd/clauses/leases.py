"""The clauses of "Leases". The workers of Ben and Cleo take a lock before they print a ticket."""

from functools import partial
from typing import Any

from raft_lab.course.clauses.clause import SOLD_TWICE, OwnHarm
from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.etcd.clauses.lock_script import BENS_LEASE, LockScript
from raft_lab.course.lessons.etcd.clauses.store_script import StoreScript, in_etcd, store_clause
from raft_lab.kv import KVServer, Put, create_revision
from raft_lab.kv.protocol.requests import LeaseGrant, LeaseRevoke
from raft_lab.kv.store.leases import expire
from raft_lab.raft import Command, Entry
from raft_lab.sim.switches.clause_text import Line

_TTL_S = 5
_LOCKED_OUT = OwnHarm("Cleo never gets a ticket", "Cleo gets her ticket", is_a_wait=True)
_lease_clause = partial(store_clause, director=LockScript)


def _lock(s: StoreScript, customer: str, lease_id: int) -> bool:
    """Let a customer's worker try once to take the lock. Return whether it has got it."""
    s.waiting[customer] = "waits"
    return s.store.txn(create_revision("lock") == 0, Put(b"lock", customer.encode(), lease=lease_id)).succeeded


def _cleo_keeps_trying(s: StoreScript, lease_id: int, struck_reason: str) -> None:
    patience_s = 2 * _TTL_S
    for _ in range(patience_s):
        s.store.wait(1)
        if _lock(s, "Cleo", lease_id):
            s.buyers.append("Cleo")
            break
    s.judge(is_harmed=not s.buyers)
    s.moment(
        PanelCaption("Cleo’s worker gets the lock.", "It prints her ticket.", fact=s.buyers == ["Cleo"]),
        PanelCaption(f"{patience_s} s later, Cleo still waits.", struck_reason, fact="lock" in s.contents()),
    )


def _crash_with_the_lock(s: StoreScript) -> None:
    s.store.ask(s.line(Put=Put, customer="Ben", lease=s.store.lease(_TTL_S, id=BENS_LEASE)))
    s.waiting["Cleo"] = "waits"
    s.show("worker", "down").moment(
        PanelCaption(
            "Ben’s worker crashes with the lock.",
            "It will neither delete the key nor renew its lease.",
            fact=s.contents() == {"lock": "Ben"},
        )
    )
    s.store.wait(_TTL_S + 1)
    headline = f"After {_TTL_S} s, the lease expires."
    s.moment(
        PanelCaption(headline, "etcd deletes the key that is attached to it.", fact=not s.contents()),
        PanelCaption(headline, "No key is attached to it, so the lock stays.", fact=s.contents() == {"lock": "Ben"}),
    )
    _cleo_keeps_trying(s, s.store.lease(_TTL_S).keep_alive().id, "Only the dead worker would have deleted the lock.")


class ExpiresByItsOwnClock(KVServer):
    """Deletes what has expired by its own clock before it applies an entry. No expiry goes through the log."""

    def apply(self, data: Any, op: Any) -> tuple[Any, Any]:
        data, _ = expire(data, self.now)
        return super().apply(data, op)

    def has_leases_due(self) -> bool:
        return False


def _apply_on_both_sides_of_the_end(s: StoreScript) -> None:
    s.cluster.swap(s.variant)
    s.members = ("S1", "S2")
    s.store.put("lock", "Ben", lease=s.store.lease(_TTL_S, id=BENS_LEASE))
    cleos_lease = s.store.lease(60).keep_alive()
    s.store.wait(_TTL_S - 0.1)
    has_lock = _lock(s, "Cleo", cleos_lease.id)
    s.moment(
        PanelCaption(
            "At 4.9 s, S1 refuses Cleo the lock.",
            "Ben’s worker has crashed, but its lease lasts until 5 s.",
            fact=not has_lock and s.contents("S2") == {"lock": "Ben"},
        )
    )
    s.cluster.stall(200)
    s.heartbeat("S1").heartbeat("S1")
    headline = "At 5.1 s, S2 applies the same entry."
    s.moment(
        PanelCaption(
            headline,
            "It refuses her, too. Then S1’s next entry deletes the lock on both.",
            fact=s.contents("S1") == s.contents("S2") == {},
        ),
        PanelCaption(
            headline,
            "By its own clock, the lease is over. So it gives Cleo the lock.",
            fact=s.contents("S2") == {"lock": "Cleo"} != s.contents("S1"),
            notes={"S2": "by its clock"},
        ),
    )
    _cleo_keeps_trying(
        s.fail_over(),
        cleos_lease.id,
        "S2 now leads, and says that she has the lock. But her worker heard “no”, and waits for it.",
    )


class CountsFromTheGrant(KVServer):
    """As a new leader, ends each lease that was granted more than a TTL ago. A real etcd's log has no renewals."""

    def become_leader(self) -> None:
        super().become_leader()
        for command in [entry.value for _, entry in self.log if isinstance(entry.value, Command)]:
            if isinstance(command.op, LeaseGrant) and command.time_us + command.op.ttl * 1_000_000 <= self.now:
                self.log = self.log.append(
                    Entry(self.current_term, Command(LeaseRevoke(command.op.id), time_us=self.now))
                )


def _hold_the_lock_across_an_election(s: StoreScript) -> None:
    s.cluster.swap(s.variant)
    s.members = ("S1", "S2")
    bens_lease = s.store.lease(_TTL_S, id=BENS_LEASE).keep_alive()
    _lock(s, "Ben", bens_lease.id)
    s.store.wait(_TTL_S + 1)
    s.moment(
        PanelCaption(
            "Ben’s worker has had the lock for 6 s.",
            "It is healthy, and keeps renewing its lease of 5 s.",
            fact=s.contents() == {"lock": "Ben"},
        )
    )
    s.fail_over()
    s.moment(
        PanelCaption(
            "S2 takes over, and keeps the lock.",
            "It gives the lease its full 5 s again.",
            fact=s.contents() == {"lock": "Ben"},
        ),
        PanelCaption(
            "S2 takes over, and deletes the lock.",
            "As in a real etcd, it knows of no renewal. So it believes that the 5 s are over.",
            fact=not s.contents(),
        ),
    )
    if _lock(s, "Cleo", s.store.lease(_TTL_S).id):
        s.buyers.append("Cleo")
    if bens_lease.is_kept_alive:
        s.buyers.append("Ben")
    s.judge(is_harmed=len(s.buyers) == 2)
    s.moment(
        PanelCaption("Only Ben’s worker prints.", "Cleo’s has to wait for the lock.", fact=s.buyers == ["Ben"]),
        PanelCaption(
            "Both workers print.",
            "Cleo’s worker has got the lock. Ben’s worker will notice that only at its next renewal.",
            fact=s.is_harmed,
        ),
    )


CLAUSES = (
    _lease_clause(
        name="attached keys",
        words="deletes all keys attached to it",
        struck=Line('Put("lock", customer, lease=lease.id)', 'Put("lock", customer)', "In the lesson’s sell:"),
        script=_crash_with_the_lock,
        harm=_LOCKED_OUT,
        condition="If the lock has no lease",
        reason="A crashed worker cannot unlock, so etcd has to do it.",
    ),
    _lease_clause(
        name="the leader's clock",
        words="Only the leader's clock decides",
        struck=in_etcd(ExpiresByItsOwnClock),
        script=_apply_on_both_sides_of_the_end,
        harm=_LOCKED_OUT,
        condition="If each member uses its own clock",
        reason="Members apply an entry at different times, so the same log leads to different stores.",
    ),
    _lease_clause(
        name="the full TTL again",
        words="its full TTL again",
        struck=in_etcd(CountsFromTheGrant),
        script=_hold_the_lock_across_an_election,
        harm=SOLD_TWICE,
        condition="If a new leader gives less",
        reason="It does not know how much time is left, so it could take the lock from a healthy worker.",
    ),
)
