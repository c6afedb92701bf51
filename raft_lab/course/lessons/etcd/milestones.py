"""What a student's etcd can do for the first time after each task of lesson 06."""

from raft_lab import Cluster
from raft_lab.course.lessons.etcd.checks.race import Exchange, Increment
from raft_lab.course.lessons.etcd.pictures.counting import counting_run
from raft_lab.course.own_raft.milestones import first_step, with_a_leader
from raft_lab.course.own_raft.stack import Stack, StackMilestone
from raft_lab.course.pictures.programs.turns import Followed
from raft_lab.course.pictures.programs.widget import workbench_of
from raft_lab.kv import KV, Clients, Put, Range
from raft_lab.kv.clients.process import Program
from raft_lab.view.widget import Picture

_KEY = "visits"
_CLIENTS = ("c1", "c2")


def _keeps_a_write(stack: Stack, seed: int) -> tuple[Cluster, bool]:
    """Put Ben's name into a key, and read it. Show the step in which the leader applies the put."""
    cluster = with_a_leader(stack.etcd(), seed)
    leader = cluster.leader or "S1"
    cluster.propose("put seat14 Ben")
    index = cluster[leader].log.last_index
    step = first_step(cluster, lambda world: world.servers[leader].last_applied >= index)
    is_kept = [kv.value for kv in KV(cluster).get("seat14").kvs] == [b"Ben"]
    cluster.goto(step or cluster.tape.start)
    return cluster, is_kept and not cluster.violations


def _gets_and_puts(key: str) -> Program:
    found = yield Range(key)
    yield Put(key, b"%d" % (int(found.kvs[0].value) + 1))


def _noting(client: str, increment: Increment, exchanges: list[Exchange]) -> Program:
    """Count a visit, and note each request when its response arrives."""
    program, outcome = Followed(increment, _KEY), None
    try:
        while True:
            instruction = program.throw(outcome) if isinstance(outcome, Exception) else program.send(outcome)
            try:
                outcome = yield instruction
            except Exception as error:  # the student's function may handle it
                outcome = error
            if hasattr(outcome, "revision"):
                exchanges.append(Exchange(client, instruction, outcome, turn=program.turn))
    except StopIteration:
        return


def _counts_both_visits(stack: Stack, seed: int) -> tuple[Picture, bool]:
    """Let two clients count a visit each, at the same moment."""
    cluster = with_a_leader(stack.etcd(), seed)
    KV(cluster).compact(KV(cluster).put(_KEY, "41").revision)  # the picture begins with the store's oldest state
    clients, exchanges = Clients(cluster), list[Exchange]()
    increment = stack.own.get("increment", _gets_and_puts)
    for process in [clients.start(_noting(name, increment, exchanges), name, cluster.leader) for name in _CLIENTS]:
        clients.finish(process)
    store = cluster[cluster.leader or "S1"].machine.data
    is_right = store.shown().get(_KEY) == "43" and not cluster.violations
    return workbench_of(counting_run(_KEY, store, exchanges, is_wrong=not is_right)), is_right


MILESTONES = {
    "revisions": StackMilestone(
        "writes vanish: the members commit Ben's put, but their stores stay empty.",
        "etcd runs on your Raft. Each member applies Ben's put with your function.",
        _keeps_a_write,
    ),
    "increment": StackMilestone(
        "the shop counts with a plain get and put, so two visits turn 41 into 42.",
        "Your etcd counts every visit: two clients at once turn 41 into 43.",
        _counts_both_visits,
    ),
}
