"""A stamp appears only for the harm that it names."""

from __future__ import annotations

import contextlib
import random
from collections import Counter
from dataclasses import replace

import pytest

from raft_lab import Cluster, History, Server, Shop, check_linearizable, history_of, without
from raft_lab.base.errors import RaftLabError
from raft_lab.histories.models.state_machine import machine
from raft_lab.kv import KV, EtcdError, KVServer, Put, Range, etcd
from raft_lab.kv.clients.clients import Clients
from raft_lab.kv.protocol.requests import LeaseTimeToLive
from raft_lab.raft import Applied, ReadDone
from raft_lab.sim import Step
from raft_lab.sim.tape import Violation, ViolationKind
from raft_lab.view.lab.client_requests.client_record import record_of
from raft_lab.view.lab.client_requests.disasters import _TEXTS, _of_violation
from repetitions import batches
from view.test_frame_clients import led

pytestmark = pytest.mark.slow

NO_ROUND = "read-index round"
STALE = ("STALE READ", "STALE ANSWER")  # the second is the shop's, if the seat's ticket was handed out


def stamp_at(step: Step) -> str:
    disaster = record_of(step).disaster
    return disaster.stamp if disaster else ""


def with_two_leaders(server: type[Server] = Server) -> Cluster:
    """S1 is cut off and answers from memory. S2 leads the others, and has committed its no-op."""
    cluster = led(server=without(server, NO_ROUND))
    cluster.partition({"S1"})
    cluster.timeout("S2")
    cluster.deliver_all()
    return cluster


def commit_in_silence(cluster: Cluster, command: str) -> None:
    """S3 commits a command whose client waits at S2, and never hears of it."""
    cluster.propose(command, "S2")
    cluster.deliver("S2", "S3")
    cluster.crash("S2")
    cluster.restart("S2")
    cluster.timeout("S3")
    cluster.deliver_all()


# reads


def test_mias_answer_is_not_stale_while_ben_waits():
    cluster = with_two_leaders(Shop)
    order = cluster.order("Ben", seat=14, server="S2")
    cluster.ask("Mia", seat=14, server="S1")
    assert not order.is_answered
    assert check_linearizable(cluster)
    assert [violation.invariant for _, violation in cluster.violations] == ["Fresh Reads"]
    assert (stamp_at(cluster.now), record_of(cluster.now).disaster.victims) == ("UNSAFE READ", ())
    assert record_of(cluster.now).disaster.headline == _TEXTS["lucky_read"]["headline"]
    cluster.deliver_all()
    cluster.ask("Mia", seat=14, server="S1")
    assert stamp_at(cluster.now) == "STALE ANSWER"


@pytest.mark.parametrize(
    ("server", "command"), [(Shop, "buy 15 Ben"), (Shop, "show 14 Ben"), (Server, "get x"), (Server, "nonsense")]
)
def test_a_command_that_does_not_change_the_answer_makes_no_read_stale(server, command):
    cluster = with_two_leaders(server)
    cluster.propose(command, "S2")
    cluster.deliver_all()
    cluster.ask("Mia", seat=14, server="S1") if server is Shop else cluster.read("S1")
    assert stamp_at(cluster.now) == "UNSAFE READ"


@pytest.mark.parametrize("how", ["read-index", "local"])
def test_an_unanswered_write_makes_a_read_stale_only_after_another_client_has_read_it(how):
    cluster = with_two_leaders()
    commit_in_silence(cluster, "set x 1")
    cluster.read("S1")
    assert stamp_at(cluster.now) == "UNSAFE READ"
    cluster.read("S3", how=how)
    cluster.read("S1")
    assert stamp_at(cluster.now) == "STALE READ"


def test_a_stale_local_read_neither_gets_the_stamp_nor_hides_a_later_one():
    cluster = with_two_leaders()
    cluster.propose("set x 1", "S2")
    cluster.deliver_all()
    cluster.read("S1", how="local")
    assert stamp_at(cluster.now) == ""
    cluster.read("S1")
    assert stamp_at(cluster.now) == "STALE READ"


def test_a_client_that_repeats_its_write_has_not_heard_the_reply():
    cluster = with_two_leaders()
    for seq in (0, 1):
        cluster.propose("set x 1", "S2", client="alice", seq=seq)
        cluster.deliver_all()
    cluster.read("S1")
    assert stamp_at(cluster.now) == "STALE READ"
    cluster.propose("set x 1", "S2", client="alice", seq=1)
    assert check_linearizable(cluster)
    assert stamp_at(cluster.now) == "UNSAFE READ"


def test_a_leader_that_answers_everything_at_once_is_not_said_to_trust_a_lease():
    cluster = with_two_leaders(Shop)
    cluster.order("Ben", seat=14, server="S2")
    cluster.deliver_all()
    cluster.ask("Mia", seat=14, server="S1", how="lease")
    disaster = record_of(cluster.now).disaster
    assert disaster.stamp == "STALE ANSWER"
    assert "lease" not in disaster.headline + disaster.reason


def random_run(seed: int, has_round: bool) -> Cluster:
    """Return a run with replaced leaders, lost replies and all sorts of entries. Half of them have local reads."""
    dice = random.Random(seed)
    server = (Server, Shop)[seed % 2]
    cluster = led(dice.choice((3, 5)), server if has_round else without(server, NO_ROUND), seed=seed)
    cluster.propose("open", client="alice", seq=0)
    cluster.deliver_all()
    ways = ("local", "read-index") if has_round or seed % 4 < 2 else ("read-index", "read-index", "lease")
    seq = 1

    def leader() -> str:
        return dice.choice([name for name in cluster if cluster[name].is_leader] or list(cluster))

    def write(at: str | None = None) -> None:
        nonlocal seq
        at = at or leader()
        key, value = dice.choice("xy"), dice.choice("12")
        order = f"{dice.choice(('buy', 'buy', 'show'))} {dice.choice((14, 14, 15, 16))} {dice.choice(('Ben', 'Cleo'))}"
        if server is Server and dice.random() < 0.2:
            cluster.propose(f"add z {seq}", at, client="alice", seq=seq)
            seq += dice.random() < 0.5
        else:
            cluster.propose(order if server is Shop else dice.choice((f"set {key} {value}", f"get {key}")), at)

    def write_and_wait() -> None:
        write(cluster.leader)
        cluster.deliver_all()

    def read() -> None:
        how = dice.choice(ways)
        at = dice.choice(cluster.servers) if how == "local" else leader()
        if server is Shop:
            cluster.ask(dice.choice(("Mia", "Noor")), seat=dice.choice((14, 15)), server=at, how=how)
        else:
            cluster.read(at, how=how)

    def replace_the_leader() -> None:
        old = cluster.leader or leader()
        cluster.partition({old})
        cluster.timeout(dice.choice([name for name in cluster if name != old]))
        cluster.deliver_all()

    def lose_a_reply() -> None:
        write()
        cluster.step(dice.randint(1, 3))
        cluster.crash(victim := leader())
        cluster.restart(victim)
        cluster.timeout(dice.choice(cluster.servers))
        cluster.deliver_all()

    def add_a_learner() -> None:
        cluster.reconfigure(learners={"S9"}, server=leader())

    moves = {
        write: 4,
        write_and_wait: 4,
        read: 8,
        replace_the_leader: 3,
        lose_a_reply: 1,
        add_a_learner: 0.5,
        cluster.heal: 0.5,
    }
    moves |= {cluster.deliver_all: 3, lambda: cluster.step(dice.randint(1, 4)): 3, lambda: cluster.compact(leader()): 1}
    for move in dice.choices(list(moves), list(moves.values()), k=30):
        with contextlib.suppress(RaftLabError):  # many moves are impossible at a given moment
            move()
    return cluster


def without_local_reads(cluster: Cluster) -> History:
    """Return the history that Raft answers for. Local reads promise nothing."""
    history = history_of(cluster)
    local = {moment for moment, step in enumerate(cluster.history) if getattr(step.action, "how", "") == "local"}
    return replace(history, operations=tuple(one for one in history.operations if one.called not in local))


def judged_reads(seeds: range, has_round: bool) -> Counter[tuple[str, bool, bool]]:
    """Compare the stamp with the checker after every read, and at the end. Count how the runs have ended."""
    endings: Counter[tuple[str, bool, bool]] = Counter()
    for seed in seeds:
        cluster = random_run(seed, has_round)
        model = machine(cluster.world.behaviour)
        steps = [step for step in cluster.history if any(isinstance(a, ReadDone) for a in step.transition.answers)]
        for step in (*steps, cluster.now):
            cluster.goto(step)
            is_accepted = bool(check_linearizable(cluster))
            is_stale = check_linearizable(without_local_reads(cluster), model).linearizable is False
            assert not (stamp_at(step) == "STALE READ" and is_accepted), (seed, step.id)
            assert stamp_at(step) in STALE or not is_stale, (seed, step.id)
        endings[stamp_at(cluster.now), is_accepted, is_stale] += 1
    return endings


@pytest.mark.at_night(1)
@pytest.mark.parametrize("seeds", batches(300, size=60))  # only one run in fifteen has a stale read
def test_without_the_round_exactly_the_stale_reads_get_the_stamp(seeds):
    assert any(is_stale for _, _, is_stale in judged_reads(seeds, has_round=False))


@pytest.mark.at_night(2)
@pytest.mark.parametrize("seeds", batches(300, size=20))
def test_local_reads_never_get_the_stamp(seeds):
    assert {stamp for stamp, _, _ in judged_reads(seeds, has_round=True)} == {""}


def judged_stores(seeds: range) -> Counter[tuple[str, bool]]:
    """The same for etcd's store, whose clients talk to any member, and some of whose calls overlap."""

    def program(*requests):
        for request in requests:
            _response = yield request

    endings: Counter[tuple[str, bool]] = Counter()
    for seed in seeds:
        dice = random.Random(seed)
        cluster = Cluster(3, server=without(KVServer, NO_ROUND), seed=seed)
        store, clients = KV(cluster), Clients(cluster)
        store.put("x", "0")
        cluster.partition({cluster.leader})
        for _ in range(dice.randint(2, 8)):
            key = dice.choice("xy")
            choices = (Put(key, "1"), Range(key), Range(key), Range(key, serializable=True))
            requests = dice.choices(choices, k=dice.randint(1, 2))
            clients.start(program(*requests), member=dice.choice((None, *cluster.servers)))
            clients.run(dice.choice((1, 10, 30, 400)))
        clients.run(100)
        is_accepted = bool(check_linearizable(store.history(), etcd()))
        assert not (stamp_at(cluster.now) == "STALE READ" and is_accepted), seed
        assert stamp_at(cluster.now) or is_accepted, seed  # the tape cannot prove every stale read of a program
        endings[stamp_at(cluster.now), is_accepted] += 1
    return endings


@pytest.mark.at_night(2)
@pytest.mark.parametrize("seeds", batches(300, size=15))
def test_in_a_store_only_stale_reads_get_the_stamp(seeds):
    judged_stores(seeds)


@pytest.mark.parametrize("writes_at", [None, "S2", "S3"])
def test_a_stale_read_of_a_store_gets_the_stamp(writes_at):
    cluster = with_two_leaders(KVServer)
    reader = KV(cluster, name="reader", member="S1")
    reader.get("x")
    assert stamp_at(cluster.now) == "UNSAFE READ"
    if writes_at is None:
        cluster.propose("put x 1", "S2")
        cluster.deliver_all()
    else:
        KV(cluster, name="writer", member=writes_at).put("x", "1")
    reader.get("x")
    assert stamp_at(cluster.now) == "STALE READ"


@pytest.mark.parametrize("read", [LeaseTimeToLive(7), Range("x", revision=99)], ids=str)
def test_a_right_answer_of_a_member_that_is_behind_is_not_stale(read):
    cluster = with_two_leaders(KVServer)
    reader = KV(cluster, name="reader", member="S1")
    KV(cluster, name="writer", member="S2").put("x", "1")
    with contextlib.suppress(EtcdError):  # that revision does not exist
        reader.ask(read)
    assert check_linearizable(reader.history(), etcd())
    assert stamp_at(cluster.now) == "UNSAFE READ"


def test_a_write_that_changes_nothing_also_tells_the_revision():
    cluster = Cluster(3, server=without(KVServer, "read-index round"))
    cluster.elect("S1")
    cluster.run(100)
    reader = KV(cluster, name="reader", member="S1")
    reader.put("x", lease=reader.lease(2))
    cluster.partition({"S1"})
    cluster.elect("S2")
    cluster.run(3200)
    assert KV(cluster, name="writer", member="S2").delete("x").deleted == 0  # the lease has expired
    reader.get("x")
    assert stamp_at(cluster.now) == "STALE READ"


# the other stamps


def test_each_case_with_its_own_stamp_is_a_kind_of_violation():
    world = Cluster(1).world
    for kind, alarm in _TEXTS["cases"].items():
        assert _of_violation(Violation("Committed Stays", "", kind=ViolationKind(kind)), world).stamp == alarm["stamp"]


class ForgetsSessions(Server):
    def remember(self, machine, command, reply):
        return machine


def test_wrong_sessions_are_not_called_wrong_data():
    cluster = led(1, ForgetsSessions)
    cluster.propose("open", client="alice", seq=0)
    assert stamp_at(cluster.now) == "WRONG SESSIONS"


class AnswersAtOnce(Server):
    def on_client_request(self, request):
        super().on_client_request(request)
        self.answer(Applied(self.log.last_index, self.log.entry(self.log.last_index).value, "1"))


def test_an_early_answer_is_not_called_wrong():
    cluster = led(server=AnswersAtOnce)
    cluster.propose("set x 1")
    assert stamp_at(cluster.now) == "EARLY ANSWER"


def test_a_loaded_run_has_the_same_stamps(tmp_path):
    cluster = with_two_leaders()
    cluster.read("S1")
    cluster.propose("set x 1", "S2")
    cluster.deliver_all()
    cluster.read("S1")
    cluster.save(tmp_path / "run.json")
    stamps = [stamp_at(step) for step in Cluster.load(tmp_path / "run.json").history]
    assert list(dict.fromkeys(stamps)) == ["", "UNSAFE READ", "STALE READ"]
