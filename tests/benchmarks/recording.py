"""Measure what it costs to record a user's code: processor time and memory for each step, and the time to look at one.

Run in the folder `tests`: python -m benchmarks.recording
"""

import contextlib
import gc
import time
import tracemalloc

from course.own_rafts import whole_text
from course.pages import PLAIN, page_of
from raft_lab import Cluster, Shop, as_server
from raft_lab.course.own_raft import program
from raft_lab.guard.checks_at_work import checking
from raft_lab.sim.why.steps import trace_of

ORDERS = 40
ATTEMPTS = 5


class OneMethod(Shop):
    def may_vote_for(self, candidate):
        return self.voted_for in (None, candidate)


def sale(server, is_recorded):
    with contextlib.nullcontext() if is_recorded else checking():
        cluster = Cluster(3, server=server, seed=1)
        cluster.run_until(leader=True)
        for number in range(ORDERS):
            cluster.order(f"C{number}", seat=number % 20 + 1)
            cluster.run(50)
    return cluster


def seconds(job, *arguments):
    gc.collect()
    began = time.process_time()
    job(*arguments)
    return time.process_time() - began


def bytes_kept(job, *arguments):
    gc.collect()
    tracemalloc.start()
    result = job(*arguments)
    gc.collect()
    size, _ = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    del result
    return size


def look_at(steps):
    return [trace_of(step) for step in steps]


def report(name, server):
    once = seconds(Cluster(3, server=server).timeout, "S1")
    steps = sale(server, True).history
    attempts = [[seconds(sale, server, is_recorded) for is_recorded in (False, True)] for _ in range(ATTEMPTS)]
    plain_ms, recorded_ms = (1000 * min(times) / len(steps) for times in zip(*attempts, strict=True))
    plain_kb, recorded_kb = (bytes_kept(sale, server, is_recorded) / 1000 / len(steps) for is_recorded in (False, True))
    look_ms = 1000 * seconds(look_at, steps) / len(steps)
    print(
        f"{name:12} {plain_ms:.2f} → {recorded_ms:.2f} ms ({recorded_ms / plain_ms:.1f} times), "
        f"{plain_kb:.1f} → {recorded_kb:.1f} kB ({recorded_kb / plain_kb:.1f} times); "
        f"looking {look_ms:.1f} ms; first step {once:.2f} s"
    )


def main():
    print("For each step, without → with a recording:")
    report("ours", Shop)
    report("one method", OneMethod)
    report("whole Raft", program.run(whole_text()).defined("MyShop"))
    report("page", as_server(page_of(PLAIN), Shop))


if __name__ == "__main__":
    main()
