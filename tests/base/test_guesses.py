"""A wrong guess at our API fails as it would anywhere in Python, and its error shows a call that works."""

import pickle
import re

import pytest
from IPython.lib.pretty import pretty

import raft_lab
from raft_lab import KV, Cluster, Electors, HandlerError, Server, Timing, fuzz
from raft_lab.base.guesses import advice_on_a_failed_import, advice_on_a_plain_value, guides_guesses, tables

MADE_BY = {
    "cluster": "Cluster(3); cluster.run(500)",
    "write": "cluster.propose('set x 1')",
    "read": "cluster.read()",
    "store": "KV(3); store.put('x', '1')",
    "response": "store.txn()",
    "lease": "store.lease(5)",
    "watch": "store.watch('x', revision=1); store.wait(ms=200)",
    "event": "watch.events[0]",
    "electors": "Electors(2)",
}
OBJECTS = {
    "Cluster": "cluster",
    "Step": "cluster.now",
    "State": "cluster['S1']",
    "Log": "cluster['S1'].log",
    "Entry": "cluster['S1'].log.entry(1)",
    "Envelope": "cluster.history[1].transition.sent[0]",
    "Snapshot": "cluster['S1'].log.snapshot",
    "Configuration": "cluster['S1'].configuration",
    "Tables": "cluster.tables",
    "Proposal": "write",
    "ReadHandle": "read",
    "KV": "store",
    "Response": "response",
    "RangeResponse": "store.get('x')",
    "TxnResponse": "response",
    "Event": "event",
    "LeaseHandle": "lease",
    "BaseWatch": "watch",
    "Electors": "electors",
    "Pod": "electors['pod-a']",
    "PodTables": "electors.tables",
    "LeaderElectionRecord": "electors.lease",
}


def run(code, variables=None):
    """Run code in a notebook that has the usual objects, as far as the code names them. Return its variables."""
    variables = variables or {"Cluster": Cluster, "KV": KV, "Electors": Electors, "Timing": Timing, "fuzz": fuzz}
    for name, making in MADE_BY.items():
        if name not in variables and re.search(rf"(?<![.\w]){name}\b", code):
            variables[name] = None
            run(f"{name} = {making}", variables)
    exec(code, variables)
    return variables


def message_of(error):
    """Return what a notebook says about an error."""
    return f"{error} {advice_on_a_failed_import(error)}"


def code_in(advice):
    return "\n".join(re.findall(r"`([^`]+)`", advice))


def guess_in_code(subject, guess):
    """Return a line that makes a guess from one of the tables, and the class of its error."""
    name = "xyzzy" if guess == "*" else guess
    if subject == "import":
        return f"from raft_lab import {name}", ImportError
    if subject.endswith("()"):
        kind, _, method = subject.removesuffix("()").partition(".")
        called = f"{OBJECTS[kind]}.{method}" if method else kind
        return f"{called}({name}=1)", TypeError
    if guess == "[]":
        return f"{OBJECTS[subject]}[1]", TypeError
    if guess == "[]=":
        return f"{OBJECTS[subject]}['x'] = 1", TypeError
    return f"{OBJECTS[subject]}.{name}", AttributeError


@pytest.mark.slow
@pytest.mark.parametrize("subject", tables())
def test_each_listed_guess_fails_with_its_advice_and_the_advice_runs(subject, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    variables = run("")
    for guesses, advice in tables()[subject].items():
        for guess in guesses.split():
            code, kind = guess_in_code(subject, guess)
            with pytest.raises(kind) as raised:
                run(code, variables)
            assert raised.type is kind
            assert advice in message_of(raised.value), code
        run(code_in(advice))


@pytest.mark.parametrize(
    ("guess", "outcome"),
    [
        ("cluster.submit('x')", "cluster[cluster.leader].machine.data == {'x': '1'}"),
        ("cluster.AddVoter('S6')", "'S6' in cluster[cluster.leader].configuration.voters"),
        ("cluster.change_membership([])", "cluster['S6'].configuration.voters == {'S2', 'S3', 'S6'}"),
        ("store.replace('x', '1', '2')", "store.get('x').kvs[0].value == b'2'"),
        ("from raft_lab import Put", "Put('x').key == b'x'"),
        ("from raft_lab.kv import mod", "callable(mod_revision)"),
        ("from raft_lab.kv import Shop", "Shop.__name__ == 'Shop'"),
    ],
)
def test_the_advice_does_what_the_guess_was_meant_to_do(guess, outcome):
    with pytest.raises((AttributeError, ImportError)) as raised:
        run(guess)

    assert eval(outcome, run(code_in(message_of(raised.value))))


@pytest.mark.parametrize(
    ("guess", "kind", "offered"),
    [
        ("cluster.partiton", AttributeError, "mean partition"),
        ("cluster.crash_the_node", AttributeError, "mean crash"),
        ("store.xyzzy", AttributeError, "txn, wait"),
        ("cluster.crash(node='S1')", TypeError, r"'node'.*\(server\)"),
        ("Cluster(3, sead=1)", TypeError, "mean seed"),
        ("cluster.mend('S1')", TypeError, r"\(src, dst\)"),
        ("electors.crash(pod='pod-a')", TypeError, r"'pod'.*\(name\)"),
        ("value, metadata = store.get('x')", TypeError, r"kvs\[0\]"),
        ("cluster['S1'].term", AttributeError, "current_term"),
        ("del store['x']", TypeError, r"store\.delete"),
        ("from raft_lab.kube import Election", ImportError, "import Electors"),
        ("from raft_lab import Clustre", ImportError, "import Cluster`"),
    ],
)
def test_other_guesses_get_the_names_that_exist(guess, kind, offered):
    with pytest.raises(kind) as raised:
        run(guess)

    assert re.search(offered, message_of(raised.value))


def test_a_guess_is_no_attribute():
    cluster = Cluster(3)
    for thing, guess in ((cluster, "submit"), (cluster["S1"], "term"), (raft_lab, "Etcd")):
        assert not hasattr(thing, guess)
        assert not hasattr(type(thing), guess)
        assert guess not in dir(thing)


def test_errors_inside_a_property_or_a_method_are_not_taken_for_guesses():
    @guides_guesses()
    class Broken:
        @property
        def size(self):
            return "text".length

        def add(self, number):
            return number + "text"

    with pytest.raises(AttributeError, match="'str' object has no attribute 'length'"):
        _ = Broken().size
    with pytest.raises(TypeError, match="unsupported operand"):
        Broken().add(number=1)


def test_the_advice_survives_the_way_from_another_process():
    with pytest.raises(TypeError) as raised:
        Cluster(3)["S1"].log[1]

    assert str(pickle.loads(pickle.dumps(raised.value))) == str(raised.value)


def test_a_handler_gets_no_advice_about_a_cluster_that_it_cannot_see():
    class Guessing(Server):
        def on_election_timeout(self):
            self.log.entries.clear()

    with pytest.raises(HandlerError, match="last_index") as raised:
        Cluster(3, server=Guessing).timeout("S1")

    assert "cluster[" not in str(raised.value)


@pytest.mark.parametrize(
    "guess",
    [
        "float(cluster.now)",
        "round(cluster.now)",
        "cluster.now // 1000",
        "f'{cluster.now:.0f} ms'",
        "cluster.now - cluster.now",
        "500 < cluster.now",
    ],
)
def test_a_step_that_is_taken_for_a_time_names_the_time(guess):
    with pytest.raises(TypeError, match=r"cluster\.time_ms"):
        run(guess)


@pytest.mark.parametrize(
    ("guess", "advice"),
    [
        ("cluster.now == 500", "cluster.time_ms"),
        ("cluster.run_until(lambda: not cluster.messages); cluster.tables.messages", "all_messages"),
        ("cluster.heartbeat(cluster.leader); cluster.tables.messages.groupby('kind').size()", "all_messages"),
        ("cluster.heartbeat(cluster.leader); cluster.tables.messages['kind'].value_counts()", "all_messages"),
        ("Cluster.from_share(cluster.share()).now == cluster.now", "one.world == other.world"),
        *((f"cluster.propose({op!r})", "set KEY") for op in ("put x 1", "delete x", "x=0", "x += 1", "set(x, 1)")),
    ],
)
def test_a_guess_that_runs_gets_a_warning(guess, advice):
    with pytest.warns(UserWarning, match=advice):
        run(guess)


@pytest.mark.parametrize("op", ["a", "put", "write 3", "write #3", "entry 3", "hello world", "settle up", "set x a=b"])
def test_a_label_or_a_known_command_gets_no_warning(op):
    run(f"cluster.propose({op!r})")  # a warning is an error here


def test_an_empty_list_of_messages_points_to_all_messages_only_in_a_notebook():
    cluster = Cluster(3)
    assert "all_messages" in pretty(cluster.messages)
    assert str(cluster.messages) == repr(cluster.messages) == "[]"
    cluster.timeout("S1")
    assert "all_messages" not in pretty(cluster.messages)


def test_an_item_of_a_log_that_is_taken_for_an_entry_gets_advice():
    with pytest.raises(AttributeError) as raised:
        run("[entry.command for entry in cluster['S1'].log]")

    assert "for index, entry in log" in advice_on_a_plain_value(raised.value)


@pytest.mark.parametrize(
    "guess",
    ["cluster.leader.commit_index", "[s.role for s in cluster.servers]", "Cluster(['Oslo']).servers[0].current_term"],
)
def test_a_name_that_is_taken_for_a_server_gets_advice(guess):
    with pytest.raises(AttributeError) as raised:
        run(guess)

    assert f"cluster[{raised.value.obj!r}]" in advice_on_a_plain_value(raised.value)


def test_looking_at_the_messages_in_flight_or_comparing_steps_of_one_run_gets_no_warning():
    run("cluster.heartbeat(cluster.leader); cluster.tables.messages['kind']")  # a warning is an error here
    run("assert cluster.now != cluster.now.parent")


def test_a_new_store_takes_a_seed():
    assert KV(3).cluster.time_ms == KV(3, seed=0).cluster.time_ms != KV(3, seed=1).cluster.time_ms
    with pytest.raises(TypeError, match="already has a seed"):
        KV(KV(3).cluster, seed=1)


@pytest.mark.parametrize("arguments", [{}, {"election": "mine"}])
def test_new_electors_on_a_saved_election_point_to_load(tmp_path, arguments):
    path = tmp_path / "run.json"
    Electors(1, election="mine").cluster.save(path, with_clients=True)
    with pytest.warns(UserWarning, match=r"Electors\.load"):
        Electors(Cluster.load(path), **arguments)

    assert list(Electors.load(path).pods) == ["pod-a"]


def test_the_network_of_the_pods_prints_a_summary():
    network = Electors(1).network
    assert repr(network) == f"<Network of the pods: latency 1 to 5 ms, {len(network.calls)} calls in network.calls>"
