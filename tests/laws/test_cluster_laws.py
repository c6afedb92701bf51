"""What users rely on in a cluster, whichever calls they mix."""

import pytest

from laws import facts
from laws.scripts import ON_ANY_CLUSTER, Script, request
from laws.seeds import seeds
from raft_lab import Cluster

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("seed", seeds(in_ci=4))
def test_a_cluster_keeps_its_laws(seed, tmp_path):
    script = new_script(seed)
    cluster = script.cluster
    final_statuses = {}
    for _ in range(script.pick(3, 15, 40, 60)):
        before = cluster.now, len(cluster.tape)
        make_line = script.pick(*ON_ANY_CLUSTER, *[request] * 5)
        if not script.attempt(make_line(script)):
            assert (cluster.now, len(cluster.tape)) == before
        check_that_final_statuses_stay(script, final_statuses)

    assert not cluster.violations
    check_that_handles_agree_with_tables(script)
    twins = facts.twins_of(cluster, tmp_path) | {"code": facts.from_code(cluster.code())}
    facts.check_same_present_and_future(cluster, twins, facts.of_servers, ms=300)
    facts.heal(cluster)
    assert any(commits_a_write(cluster) for _ in range(4))

    statuses = [write.status for write in script.writes]
    if cluster.let_go(10):
        assert [write.status for write in script.writes] == statuses
        cluster.save(tmp_path / "rest.json")
        assert facts.of_servers(Cluster.load(tmp_path / "rest.json")) == facts.of_servers(cluster)
        compile(cluster.code(), "code", "exec")
    if seed % 4 == 0:
        facts.check_views(cluster)


def new_script(seed):
    script = Script(seed)
    rules = script.random.sample(
        ["pre-vote", "check-quorum", "leader stickiness", "slow disk"], script.pick(0, 0, 1, 2)
    )
    size, loss = script.pick(1, 2, 3, 3, 3, 5), script.pick(0, 0, 0.1)
    script.run(f"cluster = Cluster({size}, seed={seed}, rules={rules}, timing=Timing(loss={loss}))")
    script.run("writes, reads, transfers, changes = [], [], [], []")
    return script


def check_that_final_statuses_stay(script, final_statuses):
    way_here = set(script.cluster.history)
    for handle in (*script.writes, *script.reads, *script.transfers, *script.changes):
        step, status = final_statuses.pop(handle, (None, None))
        if step in way_here:
            assert handle.status == status
        if handle.status not in ("pending", "unknown"):
            final_statuses[handle] = script.cluster.now, handle.status


def check_that_handles_agree_with_tables(script):
    cluster = script.cluster
    way_here = set(cluster.history)
    waits_ms = cluster.tables.commits.set_index("command").wait_ms
    statuses = cluster.tables.operations.set_index("step").status
    for write in (write for write in script.writes if write.step in way_here):
        _, key, value = write.op.split()
        if any(key in cluster[name].machine.data for name in cluster):
            assert (write.status, write.result) == ("committed", value)
        if write.status != "rejected":
            assert (write.status == "committed") == (waits_ms[write.op] >= 0)
        assert write.is_answered == (statuses[write.step.id] != "no answer")
    for read in (read for read in script.reads if read.step in way_here):
        assert (read.status == "done") == (statuses[read.step.id] == "answered")
    assert cluster.tables.leaders.leader.iloc[-1] in ("nobody", cluster.leader)


def commits_a_write(cluster):
    cluster.run_until(leader=True)
    write = cluster.propose("set z 1")
    cluster.run(500)
    return write.status == "committed"
