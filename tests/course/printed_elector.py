"""The cell in which lesson 07 of version 2.0 printed an elector. Notebooks that have it must keep working."""

PRINTED_ELECTOR = """\
from raft_lab.course.scenes import kubernetes
from raft_lab.kv import EtcdError, Pause, Put, Range, Txn, Unknown, mod_revision


def elector(pod):
    retry_period, renew_deadline, lease_duration = 2, 10, 15  # seconds
    seen = seen_at = None  # the Lease's latest revision, and when I first saw it
    deadline = float("inf")  # a pod on standby never gives up
    while pod.clock() < deadline:
        try:
            lease = (yield Range("lease")).kvs[0]
            holder, now = lease.value.decode(), pod.clock()
            if lease.mod_revision != seen:  # restart my stopwatch
                seen, seen_at = lease.mod_revision, now
            if holder in ("", pod.name) or now - seen_at > lease_duration:
                unchanged = mod_revision("lease") == seen
                write = yield Txn([unchanged], [Put("lease", pod.name)])
                if write.succeeded and pod.clock() < deadline:  # taken, or renewed in time
                    deadline = now + retry_period + renew_deadline
                    pod.work_until(deadline)
        except (EtcdError, Unknown):  # an error, or no answer
            pass  # that is no renewal, so my deadline stays
        yield Pause(retry_period * 1_000_000)  # in microseconds


kubernetes.two_pods_run(elector)"""
