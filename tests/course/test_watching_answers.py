"""Answers may use watches, transactions that read, and leases. Right ones pass, and wrong ones gain nothing by it."""

import pytest

from course.answer_cells import CHALLENGES, handed_in, solved
from course.printed_elector import PRINTED_ELECTOR
from lessons.cells import changed, run_alone
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.records.dry_run import rehearse

pytestmark = [pytest.mark.slow, pytest.mark.tools]

IMPORTS = """
from raft_lab.course.scenes import kubernetes
from raft_lab.kv import EtcdError, Pause, Put, Range, Txn, Unknown, WatchCreate, create_revision, mod_revision
from raft_lab.kv import DeleteRange
from raft_lab.kv.protocol.requests import Compaction, LeaseGrant
"""


def verdict_on(name, code):
    task = GRADED[name]
    return task.exercise.check(handed_in(task, IMPORTS + code))


def graders_verdict_on(name, code):
    return rehearse(GRADED[name], f"{IMPORTS}{code}\n{GRADED[name].defines}", 0)


def ours_with(name, *changes):
    code = solved(CHALLENGES[name]).rpartition("\n\n\n")[0]  # without the call of the check
    for old, new in changes:
        code = changed(code, old, new)
    return code


in_both_places = pytest.mark.parametrize("judge", [verdict_on, graders_verdict_on])

# INCREMENT

WITH_A_LOCK = """
def increment(key):
    while not (tried := (yield Txn([create_revision("lock") == 0], [Put("lock", "")]))).succeeded:
        watch = yield WatchCreate("lock", start_revision=tried.revision + 1)
        yield watch
        watch.cancel()
    found = yield f"get {key}"
    yield Put(key, str(int(found.kvs[0].value) + 1 if found.kvs else 1))
    yield DeleteRange("lock")
"""
TRUSTS_ITS_WATCH = """
def increment(key):
    while True:
        watch = yield WatchCreate(key)
        found = yield Range(key)
        if not watch.events:
            return (yield Put(key, str(int(found.kvs[0].value) + 1 if found.kvs else 1)))
"""
FORGETS_THE_PAUSE = """
def increment(key):
    while True:
        found = yield Range(key)
        seen, count = (found.kvs[0].mod_revision, int(found.kvs[0].value)) if found.kvs else (0, 0)
        try:
            if (yield Txn([mod_revision(key) == seen], [Put(key, str(count + 1))])).succeeded:
                return
        except Unknown:
            yield 1_000
"""


@in_both_places
def test_a_counter_may_wait_for_its_lock_on_a_watch(judge):
    assert judge("increment", WITH_A_LOCK).passed


def test_a_quiet_watch_does_not_replace_a_transaction():
    assert "but the counter says" in verdict_on("increment", TRUSTS_ITS_WATCH).summary


@in_both_places
def test_yielding_no_instruction_does_not_count_as_giving_up(judge):
    assert "TypeError" in judge("increment", FORGETS_THE_PAUSE).summary


# WEB_PAGE

READ = 'found = yield Range("seat", "seat~")'
READ_IN_A_TXN = (READ, 'found = (yield Txn([], [Range("seat", "seat~")])).responses[0]')
ON_CANCELED = "if response.canceled:"


@in_both_places
@pytest.mark.parametrize(
    "changes",
    [
        [(ON_CANCELED, "if response.canceled and not watch.cancel():"), (READ, 'found = yield "get seat --prefix"')],
        [(ON_CANCELED, "revision = watch.revision\n                    if watch.ended:"), READ_IN_A_TXN],
    ],
    ids=["cancel and etcdctl", "attributes and a transaction"],
)
def test_a_right_page_passes_with_other_instructions(judge, changes):
    verdict = judge("web-page", ours_with("web-page", *changes))
    assert verdict.passed, verdict


@pytest.mark.parametrize(
    ("changes", "harm"),
    [
        ([READ_IN_A_TXN, ("Unknown):", "Unknown):\n            revision = None")], "You read the whole hall again"),
        ([READ_IN_A_TXN, ('"seat~")]', '"seat~", serializable=True)]')], "goes back in time"),
        ([("Unknown):", "Unknown):\n            yield Compaction(1)")], "may only read"),
        ([(ON_CANCELED, f"watch.cancel()\n                    {ON_CANCELED}")], "a watch that is canceled"),
        ([("(yield watch)", "(yield Pause(1000)) or watch.responses")], "Only `yield watch`"),
    ],
)
def test_a_wrong_page_fails_with_other_instructions(changes, harm):
    assert harm in verdict_on("web-page", ours_with("web-page", *changes)).summary


# Electors


def watching(elector):
    """Let an elector take the Lease from a watch, instead of reading it."""
    return changed(
        changed(elector, "    while pod.clock() < deadline", f"{FIRST_READ}    while pod.clock() < deadline"),
        'lease = (yield Range("lease")).kvs[0]\n            holder',
        f"{LATEST}\n            holder",
    )


FIRST_READ = """    watch = yield WatchCreate("lease", start_revision=1)
    yield watch
"""
LATEST = "lease = watch.events[-1].kv"


def test_an_elector_that_watches_runs_in_two_pods():
    chart = str(run_alone(IMPORTS + watching(PRINTED_ELECTOR)))

    assert chart.startswith("In this run, the two pods never work at once.")
    assert "pod-b works from 3" in chart


def test_the_watch_of_a_pod_that_is_cut_off_falls_silent():
    elector = """
def elector(pod):
    watch = yield WatchCreate("lease")
    while True:
        if pod.name == "pod-b":
            yield Put("lease", pod.name)
            yield Pause(1_000_000)
        else:
            yield watch
            pod.work_until(pod.clock() + 2)

kubernetes.two_pods_run(elector)"""

    assert " to 16." in str(run_alone(IMPORTS + elector)).partition("pod-a works from")[2].partition(" s")[0]


@in_both_places
def test_an_elector_that_watches_hands_over(judge):
    verdict = judge("handover", watching(ours_with("handover")))
    assert verdict.passed, verdict


@pytest.mark.parametrize(
    ("changes", "harm"),
    [
        ([("now + 12", "pod.clock() + 12 if watch.events[-1].kv.value.decode() == pod.name else 0")], "Two pods lead"),
        ([('[mod_revision("lease") == seen]', "[]")], "takes the Lease"),
        ([("yield Pause(2_000_000)", "yield Pause(2_000_000) if token else watch")], "has stood still"),
        ([("token = write.revision", "token = watch.events[-1].kv.mod_revision")], "The fence refuses"),
        ([("    pod.work_until(pod.clock())", "    if not token:\n        return\n    pod.work_until(0)")], "is slow"),
        ([("> 15", "> 13")], "too early"),
    ],
    ids=[
        "trusts its watch after a freeze",
        "no compare-and-swap",
        "waits forever for a dead leader",
        "takes its token from the watch",
        "releases only if it knows that it won",
        "waits 13 s",
    ],
)
def test_a_watch_does_not_save_a_wrong_elector(changes, harm):
    assert harm in verdict_on("handover", watching(ours_with("handover", *changes))).summary


def test_an_elector_that_watches_must_not_count_from_its_own_start():
    code = watching(
        ours_with(
            "handover",
            ("seen = seen_at = token = None", "seen, seen_at, token = None, pod.clock(), None"),
            ("lease.mod_revision, now", "lease.mod_revision, now if seen else seen_at"),
        )
    )
    assert "takes the Lease" in verdict_on("handover", code).summary


def test_a_lease_of_etcd_must_last_as_long_as_lease_duration():
    code = ours_with("handover", ('Put("lease", pod.name)', 'Put("lease", pod.name, lease=(yield LeaseGrant(13)).id)'))
    assert "LeaseDuration" in verdict_on("handover", code).summary


ELECTOR_WITH_A_LEASE = """
while not pod.is_stopping:
    try:
        kvs = (yield Range("lease")).kvs
        if not (kvs and kvs[0].value):
            now = pod.clock()
            lease = (yield LeaseGrant(15)).id
            is_unchanged = mod_revision("lease") == (kvs[0].mod_revision if kvs else 0)
            write = yield Txn([is_unchanged], [Put("lease", pod.name, lease=lease)])
            if write.succeeded:
                break
        elif kvs[0].value.decode() == pod.name:
            yield LeaseRevoke(kvs[0].lease)
    except (EtcdError, Unknown):
        pass
    yield Pause(2_000_000)
else:
    try:
        yield Txn([value("lease") == pod.name], [Put("lease", "")])
    except (EtcdError, Unknown):
        pass
    return
deadline = now + 12
if pod.clock() < deadline:
    pod.sell_from((yield pod.next_seat(write.revision)), write.revision)
    pod.work_until(deadline)
while pod.clock() < deadline and not pod.is_stopping:
    yield Pause(2_000_000)
    try:
        now = pod.clock()
        if (yield LeaseKeepAlive(lease)).ttl <= 0:
            return
        deadline = now + 12
        pod.work_until(deadline)
    except (EtcdError, Unknown):
        pass
pod.work_until(0)
while pod.is_printing:
    yield Pause(100_000)
try:
    yield LeaseRevoke(lease)
except (EtcdError, Unknown):
    pass
"""


def test_an_elector_with_a_lease_of_etcd_must_notice_that_it_has_expired():
    imports = "from raft_lab.kv import value\n"
    imports += "from raft_lab.kv.protocol.requests import LeaseGrant, LeaseKeepAlive, LeaseRevoke\n"
    assert verdict_on("handover", imports + ELECTOR_WITH_A_LEASE).passed
    careless = ELECTOR_WITH_A_LEASE.replace(".ttl <= 0", " is None")
    assert verdict_on("handover", imports + careless).summary.startswith("Two pods lead")
