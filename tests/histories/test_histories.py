"""Histories can be read from a cluster's tape and from files."""

from __future__ import annotations

import random

import pytest

from raft_lab import Cluster, History, HistoryError, Operation, check_linearizable, history_of
from raft_lab.histories.readings import judge
from raft_lab.sim import scenarios
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.scenarios import Director


def led(size: int = 3) -> Cluster:
    """Return a cluster in which S1 leads and all servers know it."""
    cluster = Cluster(size, seed=1)
    Director(cluster).elect("S1", "S2", "S3")
    cluster.deliver_all()
    return cluster


def told(cluster: Cluster) -> list[tuple[str, str, object]]:
    """Return the client, the request and the result of every operation."""
    return [
        (o.client, str(o), "refused" if o.failed else "no answer" if o.unknown else o.result)
        for o in history_of(cluster).operations
    ]


# --- Off the tape ----------------------------------------------------------------------------------------------------


def test_a_command_returns_when_the_leader_has_applied_it():
    cluster = led()
    asked = cluster.propose("set x 1").step.id
    assert told(cluster) == [("c1", "set x 1", "no answer")]
    cluster.deliver_all()
    (operation,) = cluster.operations.operations
    assert (operation.client, str(operation), operation.result) == ("c1", "set x 1", "1")
    assert cluster.operations.steps[operation.called] == asked
    applied = cluster.tape.steps[cluster.operations.steps[operation.returned]]
    assert applied.world.servers["S1"].last_applied == 2
    assert applied.parent.world.servers["S1"].last_applied == 1


def test_reads_return_all_data_and_who_does_not_lead_refuses():
    cluster = led()
    cluster.propose("set x 1", "S2")
    cluster.read("S1")
    cluster.deliver_all()
    cluster.read("S2", how="local")
    assert told(cluster) == [("c1", "set x 1", "refused"), ("c1", "read all", {}), ("c1", "read all (local)", {})]


def test_clients_without_a_session_have_one_operation_under_way_at_a_time():
    cluster = led()
    cluster.propose("set x 1")
    cluster.propose("set y 1")
    cluster.deliver_all()
    cluster.propose("set x 2")
    assert [client for client, *_ in told(cluster)] == ["c1", "c2", "c1"]


def test_a_crash_of_the_server_that_was_asked_leaves_its_clients_without_an_answer():
    cluster = led()
    cluster.propose("set x 1", "S1")
    cluster.read("S1")
    Director(cluster).deliver("S1", "S2")
    cluster.crash("S1")
    Director(cluster).elect("S2", "S3")
    cluster.propose("get x", "S2")
    cluster.deliver_all()
    assert told(cluster) == [("c1", "set x 1", "no answer"), ("c2", "read all", "no answer"), ("c3", "get x", "1")]
    assert check_linearizable(cluster).linearizable is True


def test_what_was_overwritten_has_no_answer_though_another_command_stands_at_its_place():
    """The command at this index has the same text, but comes from another client in another term."""
    cluster = led()
    cluster.propose("set x 1", "S1")
    Director(cluster).lose_all()
    Director(cluster).elect("S2", "S3").lose_all()
    cluster.heartbeat("S2")
    cluster.deliver_all()
    Director(cluster).elect("S1", "S2", "S3")
    cluster.propose("set x 1", "S1")
    cluster.deliver_all()
    assert told(cluster) == [("c1", "set x 1", "no answer"), ("c2", "set x 1", "1")]


def test_a_command_sent_again_in_a_session_is_one_operation():
    cluster = scenarios.duplicate_command()
    (operation,) = history_of(cluster).operations
    assert (operation.client, str(operation), operation.result) == ("alice", "add x 1", "1")
    attempts = [step.id for step in cluster.history if str(step.action).startswith("cluster.propose('add")]
    assert operation.called == attempts[0]
    assert operation.returned > attempts[1], "whoever asks again had no answer"


def test_an_old_number_of_a_session_is_answered_with_another_reply_which_counts_for_nothing():
    cluster = led()
    for op, seq in (("open", 0), ("add x 1", 2), ("add x 7", 1)):
        cluster.propose(op, client="alice", seq=seq)
        cluster.deliver_all()
    assert told(cluster) == [("alice", "add x 1", "1"), ("alice", "add x 7", "no answer")]


def test_an_answered_request_that_the_network_repeats_late_is_the_same_operation_with_the_same_answer():
    cluster = led()
    for op, seq in (("open", 0), ("add x 1", 1), ("add x 2", 2), ("add x 1", 1)):
        cluster.propose(op, client="alice", seq=seq)
        cluster.deliver_all()
    assert told(cluster) == [("alice", "add x 1", "1"), ("alice", "add x 2", "12")]
    assert check_linearizable(cluster).linearizable is True


def test_an_expired_session_says_that_nothing_happened():
    cluster = led()
    cluster.propose("add x 1", client="nobody", seq=1)
    cluster.deliver_all()
    assert told(cluster) == [("nobody", "add x 1", "refused")]


def test_going_back_goes_back_in_the_history_too():
    cluster = led()
    before = cluster.now
    cluster.propose("set x 1")
    cluster.deliver_all()
    cluster.goto(before)
    assert told(cluster) == []


def test_what_is_in_the_logs_where_a_run_begins_was_asked_earlier():
    cluster = Cluster(3, seed=1, logs={name: [(1, "set x 1"), (1, "set y 2")] for name in ("S1", "S2", "S3")})
    cluster.run_until(leader=True)
    cluster.propose("get x")
    cluster.run(100)
    assert told(cluster) == [
        ("earlier", "set x 1", "no answer"),
        ("earlier", "set y 2", "no answer"),
        ("c1", "get x", "1"),
    ]
    assert check_linearizable(cluster).linearizable is True


def test_what_was_committed_where_a_run_begins_is_what_it_starts_from():
    cluster = led()
    cluster.propose("set x 1")
    cluster.deliver_all()
    later = Cluster.at(cluster.world)
    later.propose("get x")
    later.deliver_all()
    assert history_of(later).start == {"x": "1"}
    assert told(later) == [("c1", "get x", "1")]
    assert check_linearizable(later).linearizable is True


def test_crashes_partitions_and_leaders_stand_beside_the_operations():
    cluster = led()
    cluster.partition({"S1"})
    cluster.crash("S3")
    assert [(mark.kind, mark.text) for mark in history_of(cluster).marks] == [
        ("leader", "S1 leads term 1"),
        ("cut", "S1 | S2 S3"),
        ("crash", "S3 crashes"),
    ]


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(6))
def test_whatever_happens_clients_see_one_object(seed):
    """Run commands, sessions and reads while servers crash and the network splits."""
    rng = random.Random(f"clients {seed}")
    cluster = Cluster(3, seed=seed)
    cluster.run_until(leader=True)
    numbers = {"alice": 1, "bob": 1}
    for name in numbers:
        cluster.propose("open", client=name)
        cluster.run(50)
    for number in range(60):
        cluster.step(rng.randint(1, 8))
        try:
            meanwhile(cluster, rng, number, numbers)
        except ActionRefused:
            continue
    history = history_of(cluster)
    assert sum(not o.unknown and not o.failed for o in history.operations) > 8
    verdict = check_linearizable(cluster)
    assert verdict.linearizable is True, verdict


def meanwhile(cluster: Cluster, rng: random.Random, number: int, numbers: dict[str, int]) -> None:
    server, dice = rng.choice(cluster.servers), rng.random()
    if dice < 0.4:
        name = rng.choice(sorted(numbers))
        numbers[name] += rng.random() < 0.5
        cluster.propose(f"add {rng.choice('xy')} {number} ", client=name, seq=numbers[name])
    elif dice < 0.6:
        cluster.propose(rng.choice([f"set x {number}", "get x", "get y"]))
    elif dice < 0.8:
        cluster.read(rng.choice([server, cluster.leader]))
    elif dice < 0.9:
        cluster.partition({server}) if not cluster.world.cuts else cluster.heal()
    elif cluster.world.crashed:
        cluster.restart(min(cluster.world.crashed))
    else:
        cluster.crash(server)


# --- Files -----------------------------------------------------------------------------------------------------------

JEPSEN = """\
; a register, and someone who cuts the network
{:type :invoke, :f :write, :value 1, :process 0, :time 1000000, :index 0}
{:type :info, :f :start, :value "cut off n1", :process :nemesis, :time 2000000, :index 1}
{:type :ok, :f :write, :value 1, :process 0, :time 21000000, :index 2}
{:type :invoke, :f :cas, :value [1 2], :process 1, :time 22000000, :index 3}
{:type :invoke, :f :read, :value nil, :process 2, :time 23000000, :index 4}
{:type :info, :f :cas, :value [1 2], :process 1, :time 24000000, :index 5, :error [:timeout #object[x 0x1f "y"]]}
{:type :ok, :f :read, :value 2, :process 2, :time 25000000, :index 6}
"""


def written(tmp_path, text):
    path = tmp_path / "history"
    path.write_text(text, encoding="utf-8")
    return History.load(path)


def test_a_history_of_jepsen_is_read(tmp_path):
    history = written(tmp_path, JEPSEN)
    assert history.operations == (
        Operation("client 0", "write", None, 1, 0, 2),
        Operation("client 1", "cas", None, (1, 2), 3, None),
        Operation("client 2", "read", None, None, 4, 6, 2),
    )
    assert [mark.text for mark in history.marks] == ["nemesis start cut off n1"]
    assert history.when(6) == "25.0 ms"
    assert check_linearizable(history).linearizable is True


def events(*operations):
    """Return a history of Jepsen's, with operations one after the other: `process :f value -> value at the end`."""
    return "\n".join(
        f"{{:process {process}, :type :{kind}, :f {f}, :value {value}}}"
        for process, f, values in (operation.split(" ", 2) for operation in operations)
        for kind, value in zip(("invoke", "ok"), values.split(" -> "), strict=True)
    )


LOCK = "0 :acquire nil -> nil", "0 :release nil -> nil", "1 :acquire nil -> nil"
VERSIONS = "0 :write [7 [nil 3]] -> [7 [1 3]]", "0 :cas [7 [nil [3 4]]] -> [7 [2 [3 4]]]"
KEYS = '0 :write ["k" "a"] -> ["k" "a"]', '0 :cas ["k" "a" "b"] -> ["k" "a" "b"]'
LISTS = "0 :txn [[:append 1 5]] -> [[:append 1 5]]", "0 :txn [[:r 2 nil] [:append 1 6]] -> [[:r 2 []] [:append 1 6]]"
GO = '{"ClientId":0,"Input":{"Op":1,"Key":"x","Value":"1"},"Call":1,"Output":{"Value":""},"Return":2,"Metadata":null}'
GET = '{"clientId": 1, "input": {"op": "Get", "key": "x"}, "call": 3, "output": "1", "return": 4}'


@pytest.mark.parametrize(
    ("text", "said"),
    [
        (events(*LOCK), True),
        (events(LOCK[0], LOCK[2]), False),
        (events(LOCK[0], "1 :release nil -> nil"), "With --model 'mutex', it may be"),
        (events('0 :acquire "door" -> nil'), "if door is the name of a lock, write it as :key"),
        (events(*VERSIONS, "1 :read [7 [nil nil]] -> [7 [2 4]]"), True),
        (events(*VERSIONS, "1 :read [7 [nil nil]] -> [7 [1 4]]"), False),
        (events("0 :add 1 -> 1", "0 :add 2 -> 2", "0 :read nil -> 3"), True),
        (events("0 :add 1 -> 1", "0 :add 2 -> 2", "0 :read nil -> 2"), False),
        (events("0 :add 1 -> 1", "0 :add 2 -> 2", "0 :read nil -> #{2 1}"), True),
        (events("0 :add 1 -> 1", "0 :add 2 -> 2", "0 :read nil -> #{2}"), False),
        (events("0 :enqueue 1 -> 1", "0 :enqueue 2 -> 2", "0 :dequeue nil -> 1"), True),
        (
            events("0 :enqueue 1 -> 1", "0 :enqueue 2 -> 2", "0 :dequeue nil -> 2"),
            "With --model 'unordered queue', it may be",
        ),
        (events("0 :write [[:w 9 2]] -> [[:w 9 2]]", "1 :read [[:read 9 nil]] -> [[:read 9 2]]"), True),
        (events(*LISTS, "1 :txn [[:r 1 nil]] -> [[:r 1 [5 6]]]").replace(":f :txn, ", ""), True),
        (events(*LISTS, "1 :txn [[:r 1 nil]] -> [[:r 1 [6 5]]]"), False),
        (events(*KEYS, '0 :read ["k" nil] -> ["k" "b"]'), True),
        (events('0 :get nil -> ""', '0 :append "x" -> "x"', '0 :get nil -> "x"'), True),
        (events("0 :read nil -> 5", "0 :write 1 -> 1", "0 :read nil -> 1"), "With --initial as-read, it may be"),
        (events('0 :read "x" -> 5'), "line 1: :value is x, then 5: if x is a key, write it as :key"),
        (f"({JEPSEN.replace(':type', ':Type')})", True),
        (JEPSEN.replace("24000000", "24000001}{:process 1 :type :ok :f :cas :time 24000002"), True),
        (f"[{GO},\n{GET}]", True),
        (f"{GO}\n{GET}".replace('"1"}', '"\u2028"}').replace('"1",', '"\u2028",'), True),
        (GO.replace('"Op":1', '"Op":0'), '"op": 0 cannot mean get here'),
    ],
)
def test_histories_that_people_have_are_judged_or_refused_with_the_way_out(tmp_path, text, said):
    if isinstance(said, bool):
        assert judge(written(tmp_path, text)).linearizable is said
    else:
        with pytest.raises(HistoryError, match=said):
            judge(written(tmp_path, text))


def test_a_history_can_have_a_byte_order_mark_and_any_line_ends(tmp_path):
    (tmp_path / "history").write_bytes(JEPSEN.replace("cut off", "été").replace("\n", "\r\n").encode("utf-8-sig"))
    assert History.load(tmp_path / "history").marks[0].text == "nemesis start été n1"


@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-be", "latin-1"])
def test_a_history_in_another_encoding_is_refused_with_advice(tmp_path, encoding):
    (tmp_path / "history").write_bytes(JEPSEN.replace("cut off", "été").encode(encoding))
    with pytest.raises(HistoryError, match=r"history cannot be read: it is not text in UTF-8.*save"):
        History.load(tmp_path / "history")


def test_transactions_of_jepsen_are_read(tmp_path):
    history = written(tmp_path, events("0 :txn [[:w 1 5] [:r 2 nil]] -> [[:w 1 5] [:r 2 3]]"))
    (operation,) = history.operations
    assert str(operation) == "txn [put 1 5, get 2]"
    assert operation.result == (True, (None, 3))
    assert "it could only have returned [True [nothing nothing]]" in check_linearizable(history).reason


def test_lines_of_json_are_put_in_order_of_time(tmp_path):
    history = written(
        tmp_path,
        '{"clientId": 1, "input": {"op": "get", "key": "x"}, "call": 25000, "output": null, "return": 30000}\n'
        '{"clientId": 0, "input": {"op": "put", "key": "x", "value": 1}, "call": 10000, "return": 25000}\n'
        '{"clientId": 2, "input": {"op": "put", "key": "x", "value": 2}, "call": 11000}\n',
    )
    assert history.operations == (
        Operation("client 0", "put", "x", 1, 0, 3),
        Operation("client 2", "put", "x", 2, 1, None),
        Operation("client 1", "get", "x", None, 2, 4),
    )
    assert check_linearizable(history).linearizable is True, "a call at the moment of a return is concurrent to it"


def test_what_is_saved_can_be_loaded_again(tmp_path):
    history = history_of(scenarios.stale_lease_read())
    history.save(tmp_path / "history.json")
    assert History.load(tmp_path / "history.json") == history


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("", "it is empty"),
        ("hello", "line 1: an operation must be a map"),
        ("{:type :invoke, :f :read}", "line 1: the field :process is missing"),
        ("\n\n{:type :done, :f :read, :process 0}", "line 3: :type must be :invoke, :ok, :fail or :info, not :done"),
        (JEPSEN + "{:type :ok, :f :read, :value 2, :process 2}", "line 9: process 2 completes :read"),
        (JEPSEN.replace(":process 2", ":process 1"), "line 6: process 1 has not finished what it started in line 5"),
        ("{:type :invoke, :f :read, :process 0", "line 1: a '{' is not closed by '}'"),
        ("{:type :invoke, :f :read, :process 0 :value}", "line 1: a map needs a value for each key"),
        ("{:type :invoke, :f :read, :process 0, :value \\a}", "line 1: '\\\\\\\\a' is not understood"),
        ("{:type :invoke, :f :cas, :process 0, :value 3}", "line 1: :cas needs a value"),
        ("[" * 100_000, "line 1: it is nested too deeply"),
        ("{:type :invoke, :f :txn, :process 0, :value [[:delete 1]]}", "line 1: a transaction consists of"),
        ('{"level": "info", "msg": "became leader at term 2"}', "the log of a server, use raft-lab replay"),
        ('{"clientId": 0, "call": 1}', "line 1: the field 'input' is missing"),
        ('{"clientId": 0, "input": {"op": "get"}, "call": 2, "return": 1}', "line 1: it returns before it is called"),
        ('{"clientId": 0, "input": {"op": "get"}, "call": 2, "ret": 3}', "line 1: the field 'ret' is unknown"),
        ('{"clientId": 0, "input": {"op": "get"}, "call": 2.5}', 'line 1: "call" and "return" must be whole numbers'),
        ('{"clientId": 0, "input": {"op": "get"}, "call": 2}\n{"clientId"', "line 2: a '{' is not closed by '}'"),
        ('{"a":' * 100_000, "line 1: it is nested too deeply"),
        ('{"format": "raft_lab history", "version": 2}', "it has version 2, but this raft_lab reads only 1"),
        ('{"format": "raft_lab history",\n "vers', "line 2: its JSON is incomplete"),
        ('{"format": "raft_lab history", "version": 1, "history": {"is": "World"}}', "it is damaged"),
    ],
)
def test_a_file_that_is_no_history_is_refused_with_its_line(tmp_path, text, said):
    with pytest.raises(HistoryError, match=said):
        written(tmp_path, text)


def test_a_file_that_is_not_there_is_said(tmp_path):
    with pytest.raises(HistoryError, match="there is no file"):
        History.load(tmp_path / "nothing")
    (tmp_path / "picture").write_bytes(b"\x89PNG\xff")
    with pytest.raises(HistoryError, match="it is a picture, not text"):
        History.load(tmp_path / "picture")
    with pytest.raises(HistoryError, match="cannot be read: it is a folder"):
        History.load(tmp_path)


def test_an_operation_is_made_of_values():
    with pytest.raises(HistoryError, match="contains something that can change"):
        Operation("c1", "write", "x", [1], called=0)
    with pytest.raises(HistoryError, match="returns before it is called"):
        Operation("c1", "read", "x", None, 3, 2)


def test_slips_in_a_history_that_was_written_by_hand_are_explained():
    with pytest.raises(HistoryError, match="a History takes a list of operations"):
        History([("alice", "write", 1)])
    with pytest.raises(HistoryError, match="must be called and return at numbers"):
        Operation("alice", "write", "x", 1, called="10", returned="20")
    never_returned = History(
        (Operation("alice", "write", "x", 1, 0), Operation("bob", "read", "x", called=0, result=2))
    )
    with pytest.raises(HistoryError, match="no moment at which it returned"):
        check_linearizable(never_returned)


def test_a_verdict_is_true_only_if_the_history_is_linearizable():
    write = Operation("alice", "write", "x", 1, called=0, returned=1)
    assert check_linearizable(History((write, Operation("bob", "read", "x", None, 2, 3, result=1))))
    assert not check_linearizable(History((write, Operation("bob", "read", "x", None, 2, 3, result=2))))


@pytest.mark.parametrize("text", ["two words", "a,b", "(none)"])
def test_the_first_value_can_be_any_text_that_was_read(text):
    history = History([Operation("alice", "read", "x", called=0, returned=1, result=text)])
    assert judge(history, initial=text).linearizable is True
