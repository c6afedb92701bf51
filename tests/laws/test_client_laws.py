"""The tape alone decides the state of leases, watches, locks, elections and pods, whichever calls users mix."""

import copy

import pytest

from laws import facts
from laws.scripts import ON_ANY_CLUSTER, Script, action_on_pods, call_on_handles, call_on_keys
from laws.seeds import seeds
from raft_lab import KV, Cluster, check_linearizable
from raft_lab.kv import etcd

pytestmark = pytest.mark.slow

NEW_CLIENTS = """\
store, at_s1 = KV(cluster), KV(cluster, member='S1')
everything = store.watch('k', prefix=True)
watches = [store.watch('k2')]
leases = [store.lease(2)]
elections = [store.election('boss', ttl=3), KV(cluster).election('boss', ttl=3)]"""
NEW_PODS = """\
pods, sent = [electors.start('a'), electors.start('b')], []
electors.run(1)"""
CALLS_OF_CLIENTS = [call_on_keys, call_on_handles] * 5
CALLS_OF_PODS = [action_on_pods] * 8

FACTS_OF_HANDLES = {
    "watches": facts.of_watch,
    "elections": lambda election: election.turn,
    "pods": str,
    "sent": facts.of_process,
}


@pytest.mark.at_night(20)
@pytest.mark.parametrize("seed", seeds(in_ci=4))
def test_clients_and_pods_keep_their_laws(seed, tmp_path):
    script = Script(seed)
    script.run(new_cluster(script))
    script.run(NEW_CLIENTS)
    script.run(new_electors(script))
    script.run(NEW_PODS)
    cluster = script.cluster

    make_random_calls(script, [*ON_ANY_CLUSTER, *CALLS_OF_CLIENTS, *CALLS_OF_PODS])

    check_that_handles_are_copied_with_their_cluster(script)
    without_clients = Cluster.from_share(cluster.share())
    assert facts.of_servers(without_clients) == facts.of_servers(cluster)
    assert facts.of_servers(facts.from_code(cluster.code())) == facts.of_servers(cluster)
    compile(script.electors.code(), "code", "exec")
    if seed % 8 == 0:
        facts.check_views(cluster)
        assert len(script.store.status()) == len(cluster.servers)
        assert script.everything._repr_html_()
        assert script.electors._repr_mimebundle_()
        script.electors.lab().close()

    twins = facts.twins_of(cluster, tmp_path, with_clients=True)
    facts.check_same_present_and_future(cluster, twins, facts.of_clients, ms=700)
    check_that_a_healed_store_goes_on(KV(twins["file"]), twins["file"])
    check_that_a_healed_store_goes_on(script.store, cluster)
    cluster.run(500)
    assert [event.kv.value for event in script.everything].count(b"last") == 1
    assert check_linearizable(script.store.history(), etcd()).linearizable
    if script.electors.has_begun:
        script.electors.start("new", restart_after=1)
        script.electors.run_until(lambda: script.electors.workers, 30)


@pytest.mark.parametrize("seed", seeds(in_ci=3))
def test_the_code_of_pods_repeats_their_run(seed):
    script = Script(seed)
    beginning = f"{new_cluster(script)}\n{new_electors(script)}"
    script.run(beginning)
    script.run(NEW_PODS)
    make_random_calls(script, [*ON_ANY_CLUSTER, *CALLS_OF_PODS])
    if not script.electors.has_begun:
        script.cluster.goto(script.cluster.branches[0])

    again = facts.from_code(f"{beginning}\n{script.electors.code()}", "electors")

    facts.check_same_present_and_future(script.cluster, {"code": again.cluster}, facts.of_clients, ms=700)


def new_cluster(script):
    return f"cluster, changes = Cluster({script.pick(1, 3, 3, 3, 5)}, server=KVServer, seed={script.seed}), []"


def new_electors(script):
    durations = "lease_duration=2, renew_deadline=1.2, retry_period=0.4"
    return f"electors = Electors(cluster, {durations}, release_on_cancel={script.pick(False, True)})"


def make_random_calls(script, kinds_of_calls):
    """Make calls, and check that some of the steps on the way look the same when the cluster comes back to them."""
    cluster = script.cluster
    seen = {}
    for _ in range(script.pick(4, 10, 20)):
        before = cluster.now, len(cluster.tape), facts.of_clients(cluster)
        make_line = script.pick(*kinds_of_calls)
        line = make_line(script)
        has_worked = script.attempt(line)
        if not has_worked and make_line not in CALLS_OF_CLIENTS:  # a client's request takes time even if it fails
            assert (cluster.now, len(cluster.tape), facts.of_clients(cluster)) == before
        if line.endswith(".cancel()"):
            seen.clear()  # a canceled watch no longer joins the branches on which it never began
        seen[cluster.now] = facts.of_clients(cluster), facts_of_handles(script.variables)

    for step in (*script.random.choices(list(seen), k=2), cluster.now):
        of_clients, of_handles = seen[step]
        script.run(f"cluster.goto(0), cluster.goto({step.id})")
        assert facts.of_clients(cluster) == of_clients
        now = facts_of_handles(script.variables)
        assert {name: now[name] for name in of_handles} == of_handles


def facts_of_handles(variables):
    return {
        f"{name}[{index}]": facts_of(handle)
        for name, facts_of in FACTS_OF_HANDLES.items()
        for index, handle in enumerate(variables.get(name, []))
    }


def check_that_handles_are_copied_with_their_cluster(script):
    originals = {name: script.variables[name] for name in ("cluster", "electors", "watches", "elections", "leases")}
    here = script.cluster.now

    copies = copy.deepcopy(originals)

    assert copies["electors"].cluster is copies["cluster"]
    assert facts.of_electors(copies["electors"]) == facts.of_electors(script.electors)
    assert facts_of_handles(copies) == facts_of_handles(originals)
    copies["leases"][-1].let_go().keep_alive()
    copies["watches"][-1].cancel()
    assert script.cluster.now is here


def check_that_a_healed_store_goes_on(store, cluster):
    facts.heal(cluster)
    store.put("k9", "last")
    assert store.get("k9").kvs[0].value == b"last"
