"""Makes the files in saved/, with the raft_lab that it finds. See README.md before you run it again."""

from __future__ import annotations

import json
import random
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from compatibility.facts import Counting, facts, history_facts, server, stored
from raft_lab import RULES, Cluster, History, Operation, Timing
from raft_lab.game import LEVELS, Play
from raft_lab.game.links import link_to
from raft_lab.kube import Electors, Patch, scenarios as pod_scenarios
from raft_lab.kv import KV, KVServer, Put, Range, Txn, mod_revision
from raft_lab.sim import scenarios
from raft_lab.tools.grading import grade
from raft_lab.tools.serve.journal import Journal
from raft_lab.tools.website.kernel.links import STARTS


def faults() -> Cluster:
    """Every fault, chosen at random, with branches and names."""
    timing = Timing(loss=0.1, duplication=0.1, speeds={"S2": 1.2})
    cluster = Cluster(5, seed=11, timing=timing, logs={"S2": [(1, "set y 1")], "S3": [(2, "no-op")]})
    choose = random.Random(11)
    for number in range(28):
        cluster.step(choose.randint(1, 4))
        by_verb = {action.verb: action for action in choose.sample(cluster.enabled(), len(cluster.enabled()))}
        cluster.perform(by_verb[choose.choice(sorted(by_verb))])
        if number % 9 == 8:
            cluster.name(f"branch {number // 9}")
            cluster.back(5)
    first, second, *_ = cluster.messages
    cluster.hold(first)
    cluster.delay(second, ms=30)
    cluster.partition({"S1", "S2"})
    cluster.release(first)
    cluster.stall(3)
    return cluster


def rules() -> Cluster:
    """Every rule, switched while the cluster runs: first those that can be turned on, then those that can be off."""
    cluster = Cluster(3, seed=5)
    cluster.run_until(leader=True)
    for rule in sorted(RULES, key=lambda rule: not rule.optional):
        cluster.switch(rule.name, on=rule.optional)
        cluster.propose(f"set rule {rule.name}")
        cluster.step(3)
        if rule.name == "check-quorum":
            cluster.check_quorum(cluster.leader)
        if rule.name == "leader stickiness":
            cluster.crash(cluster.leader)
            cluster.run_until(leader=True)
    return cluster


def members() -> Cluster:
    """Joint consensus with learners, a leadership transfer, and a change of one server."""
    cluster = Cluster(3, seed=3)
    cluster.run_until(leader=True)
    cluster.propose("set x 1")
    cluster.reconfigure(learners={"S4", "S5"})
    cluster.run(150)
    cluster.reconfigure({"S2", "S4", "S5"})
    cluster.step(9)
    cluster.crash("S3")
    cluster.run(300)
    cluster.run_until(leader=True)
    cluster.transfer_leadership(next(name for name in ("S4", "S5") if name != cluster.leader))
    cluster.run(100)
    cluster.reconfigure(remove={"S2"}, single=True)
    cluster.run(60)
    return cluster


def snapshots() -> Cluster:
    """Snapshots, sessions and the three kinds of reads."""
    cluster = Cluster(3, seed=8)
    leader = cluster.run_until(leader=True) and cluster.leader
    late = next(name for name in cluster.servers if name != leader)
    cluster.crash(late)
    cluster.propose("open", client="alice", seq=0)
    cluster.run(30)
    for _ in range(2):
        cluster.propose("add x 1", client="alice", seq=1)
    cluster.run(60)
    cluster.compact(leader)
    cluster.restart(late)
    cluster.run(120)
    for how in ("read-index", "lease", "local"):
        cluster.read(how=how)
        cluster.step(5)
    return cluster


def store() -> Cluster:
    """etcd's store: revisions, transactions, leases, compaction and what is refused."""
    cluster = Cluster(3, server=KVServer, seed=2)
    kv = KV(cluster)
    lease = kv.lease(ttl=60)
    kv.put("app/color", "#ccc", lease=lease)
    found = kv.get("app/color").kvs[0]
    kv.txn([mod_revision("app/color") == found.mod_revision], [Put("app/color", b"\xff\x00")], [Range("app/color")])
    kv.delete("app/", prefix=True)
    kv.compact(3)
    cluster.propose("put a 1")
    cluster.propose(Txn([], [Put("b", "2"), Put("b", "3")]))  # refused: one key twice
    cluster.run(60)
    cluster.compact(cluster.leader)
    return cluster


def own_class() -> Cluster:
    """A class of one's own, with fields of its own."""
    cluster = Cluster(3, seed=4, server=Counting, without=["election restriction"])
    cluster.run_until(leader=True)
    cluster.propose("set x 1")
    cluster.run(60)
    cluster.crash(cluster.leader)
    cluster.run_until(leader=True)
    return cluster


def let_go() -> Cluster:
    """A run whose first steps were let go, as those of a cluster that serves."""
    cluster = Cluster(3, seed=6)
    cluster.run_until(leader=True)
    while len(cluster.tape) < 290:
        cluster.propose(f"set x {len(cluster.tape)}")
        cluster.run(40)
    for name in cluster.servers:
        cluster.compact(name)
    assert cluster.let_go(keep=10)
    return cluster


def electors() -> Cluster:
    """The servers below three pods that stand for election in Kubernetes."""
    pods = pod_scenarios.three_pods()
    cluster: Cluster = pods.cluster
    while len(cluster.tape) < 300:
        pods.run(0.1)
    assert cluster.let_go(keep=10)
    return cluster


RUNS = (faults, rules, members, snapshots, store, own_class, let_go, electors, scenarios.figure_8)


def save_runs(folder: Path) -> None:
    """Write each run as a file, with what it holds beside it; and, where that is possible, as a line of text."""
    lines = {}
    for make in RUNS:
        cluster, path = make(), folder / f"{make.__name__}.json"
        cluster.save(path)
        opened = Cluster.load(path, KVServer, Counting)  # it numbers its steps from 0, also if earlier ones were let go
        path.with_suffix(".txt").write_text("\n".join(facts(opened)) + "\n", encoding="utf-8")
        if make not in (let_go, electors):
            lines[make.__name__] = cluster.share()
    (folder / "shared.json").write_text(json.dumps(lines, indent=1) + "\n", encoding="utf-8")


def save_pods(folder: Path) -> None:
    """Write a run of pods as a file and as a line, with what happened to them beside it."""
    timing = Timing(heartbeat_us=1_000_000, election_timeout_us=(2_000_000, 3_000_000))
    cluster = Cluster(1, server=KVServer, seed=3, timing=timing)
    cluster.timeout("S1")
    pods = Electors(cluster, fencing="resourceVersion", lease_duration=6, renew_deadline=4, retry_period=1)
    pods.start("a")
    pods.run(1)
    pods.start("b", speed=1.1)
    pods.run(2)
    pods.ask(Patch("leases", "default", "demo", {"metadata": {"labels": {"app": "demo"}}}))
    KV(cluster).put("x", "1")
    pods.pause("a", 9)
    pods.run(15)
    pods.save(folder / "run.json")
    (folder / "line.txt").write_text(pods.share() + "\n", encoding="utf-8")
    (folder / "events.txt").write_text("\n".join(map(str, pods.timeline.events)) + "\n", encoding="utf-8")


def save_history(folder: Path) -> None:
    """Write what clients asked and were told: those of a plain cluster, of etcd's store, and of a faulty register."""
    kv = KV(Cluster(3, server=KVServer, seed=2))
    kv.put("x", "1")
    kv.get("x")
    operations = [
        Operation("ada", "write", "x", 1, called=0, returned=1),
        Operation("ben", "write", "x", 2, called=2, returned=3, failed=True),
        Operation("cleo", "write", "x", 3, called=4),
        Operation("dan", "read", "x", called=5, returned=6, result=2),
    ]
    faulty = History(operations, source="a faulty register", start=0, nil_is_unknown=True)
    for name, history in {"cluster": snapshots().operations, "store": kv.history(), "faulty": faulty}.items():
        history.save(folder / f"{name}.json")
        (folder / f"{name}.txt").write_text("\n".join(history_facts(history)) + "\n", encoding="utf-8")


def save_links(folder: Path) -> None:
    """Write links to some runs, to the playground's starting points, and to a win of each level that has one."""
    runs = {}
    for make in (faults, rules, members, snapshots, store):
        cluster = make()
        runs[make.__name__] = {
            "link": cluster.share(site="https://example.org/raft/"),
            "now_us": cluster.schedule.now_us,
            "servers": [server(state) for state in cluster.world.servers.values()],
        }
    write_json(folder / "playground.json", runs)
    write_json(folder / "starts.json", list(STARTS))
    wins = [Play(level, level.solution) for level in LEVELS if level.solution]
    write_json(folder / "game.json", {link_to(win): {"level": win.level.number, "moves": win.line} for win in wins})


def write_json(file: Path, content: object) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps(content, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")


def save_data(folder: Path) -> None:
    """Write what `raft-lab serve etcd --data-dir` keeps: a follower lags behind, and one server was removed."""
    cluster = Cluster(4, server=KVServer, seed=9)
    kv = KV(cluster)
    with Journal(folder) as journal:
        cluster = journal.open(cluster)
        kv = KV(cluster)
        kv.put("app/color", "#ccc", lease=kv.lease(ttl=600))
        cluster.reconfigure(remove={next(name for name in cluster.servers if name != cluster.leader)})
        cluster.run(500)
        journal.write(cluster.world, cluster.schedule.now_us, {"S1": ("http://127.0.0.1:2380",)})
        cluster.compact(cluster.leader)
        cluster.crash(next(name for name in cluster.servers if name not in {cluster.leader, *cluster.world.crashed}))
        cluster.propose(Put("not yet", "committed"))
        journal.write(cluster.world, cluster.schedule.now_us)
    (folder / "facts.txt").write_text("\n".join(stored(cluster.world)) + "\n", encoding="utf-8")


def save_grades(folder: Path) -> None:
    """Grade a small class: right answers, wrong ones, and a notebook that cannot be read."""
    with tempfile.TemporaryDirectory() as place:
        for name, text in submissions():
            path = Path(place) / name
            path.parent.mkdir(exist_ok=True)
            path.write_text(text, encoding="utf-8")
        exercises = ["request-vote", "has-quorum", "increment"]
        results = grade(place, exercises=exercises, seed=1, keep=folder / "results")
        (folder / "grades.csv").write_text(results.csv(), encoding="utf-8")


def submissions() -> Iterator[tuple[str, str]]:
    """The notebooks of a class."""
    vote = "class Mine(REQUEST_VOTE.base):\n    def on_request_vote(self, m):\n        {}\n"
    vote += "        self.send(RequestVoteReply(self.id, m.src, self.current_term, True))"
    yield "alice/01-leader-election.ipynb", notebook("l1-vote-answer", vote.format("self.voted_for = m.src"))
    quorum = "class Mine(HAS_QUORUM.base):\n    def has_quorum(self, servers):\n"
    quorum += "        halves = (self.configuration.voters, self.configuration.old)\n"
    quorum += "        return all(len(half & set(servers)) > len(half) / 2 for half in halves if half)"
    yield "bob/04-membership-changes.ipynb", notebook("l4-quorum-answer", quorum)
    yield "bob/01-leader-election.ipynb", "{"


def notebook(cell: str, source: str) -> str:
    """A notebook that holds one answer."""
    setup = "from raft_lab import RequestVoteReply\nfrom raft_lab.course import HAS_QUORUM, REQUEST_VOTE"
    cells = [
        {"cell_type": "code", "id": name, "metadata": {}, "source": text, "outputs": [], "execution_count": None}
        for name, text in (("setup", setup), (cell, source))
    ]
    return json.dumps({"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 5})


if __name__ == "__main__":
    saved = Path(sys.argv[1])
    for save in (save_runs, save_pods, save_history, save_links, save_data, save_grades):
        place = saved / save.__name__.removeprefix("save_")
        place.mkdir(parents=True)
        save(place)
