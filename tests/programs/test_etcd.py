"""etcd's own Raft library is a correct program. `etcd/` has the adapter."""

import subprocess
from pathlib import Path

import pytest

import needs
from programs.test_members import deliver_all, led_by_s1
from raft_lab import Cluster, RaftLabError, program
from raft_lab.raft import messages as rpc
from raft_lab.raft.state import PreCandidate
from raft_lab.tools.programs.levels import LEVELS, attempt
from raft_lab.tools.programs.scenarios.catalog import play, scenarios_of

pytestmark = pytest.mark.slow

PLAIN = ()
ALL_OPTIONS = ("-from-snapshot", "-pre-vote", "-check-quorum", "-read-index")
both_ways = pytest.mark.parametrize("options", [PLAIN, ALL_OPTIONS], ids=["plain", "all options"])


@pytest.fixture(scope="session")
def etcd(go_compiler, tmp_path_factory):
    """The path of the adapter."""
    adapter = tmp_path_factory.mktemp("etcd") / "etcd-raft"
    offline = needs.etcds_go_source()
    subprocess.run([go_compiler, "build", "-o", adapter], cwd=Path(__file__).parent / "etcd", env=offline, check=True)
    return adapter


@pytest.mark.nightly
@both_ways
@pytest.mark.parametrize("level", LEVELS[:6], ids=str)
def test_the_library_passes_a_level(etcd, options, level):
    result = attempt(program(etcd, *options), level, runs=5, workers=1)
    assert result.passed, str(result)


@pytest.mark.parametrize(("options", "start"), [(PLAIN, (1, 0, 3)), (ALL_OPTIONS, (0, 1, 1))])
def test_a_cluster_begins_as_the_library_does_and_can_be_saved(etcd, options, start, tmp_path):
    server = program(etcd, *options)
    state = Cluster(3, server=server)["S2"]
    assert (state.current_term, state.log.snapshot.last_included_index, state.commit_index) == start
    cluster = led_by_s1(server)
    cluster.reconfigure({"S1", "S2"}, single=True)
    cluster.save(tmp_path / "run.json")
    for copy in (Cluster.load(tmp_path / "run.json"), Cluster.from_share(cluster.share(), server)):
        assert not copy.differs
        assert copy.world.servers == cluster.world.servers


def test_the_first_entries_count_as_committed_from_the_start(etcd):
    cluster = Cluster(3, server=program(etcd))
    cluster.compact("S1")
    assert cluster["S1"].log.snapshot.last_included_index == 3
    assert not cluster.violations


@pytest.mark.parametrize(
    ("start", "told"),
    [
        ('{"term": int(json.loads(line)["dest"][1])}', "another term or log than S1"),
        ('{"term": 1, "log": [{"term": 1}]}', "commit index 0, although its log ends at index 1"),
        ('{"term": 1, "vote": "S1"}', "a vote"),
        ('{"term": 1, "commit": 1, "log": [{"term": 1, "members": ["S1"]}]}', 'not those of "node_ids"'),
    ],
)
def test_a_start_that_raft_cannot_continue_is_refused(script, start, told):
    with pytest.raises(RaftLabError, match=told):
        program(script(f'print(json.dumps({{"dest": "lab", "body": state | {start}}}), flush=True)'))


def test_the_lab_reads_the_messages_of_the_library(etcd):
    cluster = Cluster(3, server=program(etcd, "-pre-vote"))
    cluster.timeout("S1")
    assert isinstance(cluster["S1"].role, PreCandidate)
    request = next(iter(cluster.world.network))
    assert isinstance(request, rpc.PreVote)
    assert (request.term, request.last_log_index, request.last_log_term) == (2, 3, 1)
    deliver_all(cluster)
    told = " ".join(str(step.sentence) for step in cluster.history)
    assert "becomes leader of term 2 with votes from S1 and S2" in told
    assert 'S2 stores entry 4 and answers yes ("index": 4)' in told


@both_ways
def test_a_new_server_counts_once_its_entry_is_applied(etcd, options):
    cluster = led_by_s1(program(etcd, *options))
    cluster.compact("S1")
    cluster.boot("S4")
    cluster.partition({"S1", "S2"}, {"S3", "S4"})
    with pytest.warns(UserWarning, match="cannot count on {'S4'}"):
        cluster.reconfigure({"S1", "S2", "S3", "S4"}, single=True)
    assert not cluster["S1"].configuration.is_voter("S4")
    deliver_all(cluster)  # two of the three old members commit the change
    assert cluster["S1"].configuration.is_voter("S4")
    cluster.heal()
    cluster.heartbeat("S1")
    deliver_all(cluster)
    assert cluster["S4"].log.snapshot.configuration.is_voter("S4")
    assert not cluster.violations


def test_a_snapshot_at_the_start_does_not_pass_level_5(etcd, tmp_path):
    never_compacts = tmp_path / "filter.sh"  # it turns `compact` into a reply from nobody, which the library ignores
    never_compacts.write_text(f"""#!/bin/sh\nsed -u 's/"compact"/"MsgHeartbeatResp"/' | {etcd} -from-snapshot\n""")
    never_compacts.chmod(0o755)
    result = play(scenarios_of(LEVELS[4])[0], program(never_compacts), shorten=False)
    assert '"snapshot_index" stays 1' in result.counterexample.violation.reason
