"""An all-clear needs a log of every member that any line names, and no unexplained restart in term 0."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay
from raft_lab.tools.replay.account.mentions import MAX_NAMES, Family, Mentions
from raft_lab.tools.replay.observation import Source

pytestmark = pytest.mark.slow

A, B, C, STRANGER = "a1" * 8, "b2" * 8, "c3" * 8, "d4" * 8


@pytest.fixture
def replayed(tmp_path: Path) -> Callable[..., Replay]:
    """Replay these lists of lines as the files 1.log, 2.log and so on."""

    def write_and_replay(*logs: list[str]) -> Replay:
        files = [tmp_path / f"{number}.log" for number in range(1, len(logs) + 1)]
        for file, lines in zip(files, logs, strict=True):
            file.write_text("".join(f"{line}\n" for line in lines))
        return replay(files)

    return write_and_replay


def words_of(run: Replay) -> str:
    return " ".join(str(run).split())


def etcd(text: str, second: int = 2) -> str:
    return f"2026-02-01 09:00:{second:02}.000000 I | {text}"


def consul(text: str) -> str:
    return f"2026-02-01T09:00:02.000Z [INFO]  agent.server{text}"


def consul_json(message: str, **fields: object) -> str:
    return json.dumps({"@level": "info", "@message": message, "@module": "agent.server.raft", **fields})


def own_election(leader: int, began_ms: int = 0) -> list[str]:
    states = [(server, 0, "follower") for server in (1, 2, 3)]
    states += [(server, 1, "candidate" if server == leader else "follower") for server in (1, 2, 3)]
    return [
        json.dumps({"time": began_ms + 100 * index, "server": server, "term": term, "role": role})
        for index, (server, term, role) in enumerate([*states, (leader, 1, "leader")])
    ]


ETCD = [
    [etcd(f"raft: {A} became leader at term 2", second=1)],
    *([etcd(f"raft: {member} became follower at term 2", second=1)] for member in (B, C)),
]
CONSUL = [
    [consul(f'.raft: entering {role.lower()} state: {role.lower()}="Node at 10.7.0.{number}:8300 [{role}]"')]
    for number, role in enumerate(("Leader", "Follower", "Follower"), start=1)
]
OWN = [own_election(1)]


def with_lines(logs: list[list[str]], *lines: str) -> list[list[str]]:
    return [[*logs[0], *lines], *logs[1:]]


@pytest.mark.parametrize(
    ("logs", "line", "member"),
    [
        (ETCD, etcd(f"rafthttp: peer {STRANGER} became active"), STRANGER),
        (ETCD, etcd(f"rafthttp: says hello to member {STRANGER}"), STRANGER),
        (ETCD, json.dumps({"level": "info", "msg": "says hello", "remote-peer-id": STRANGER}), STRANGER),
        (ETCD, etcd(f"raft: {A} switched to configuration voters=({int(A, 16)} {int(STRANGER, 16)})"), STRANGER),
        (CONSUL, consul('.raft: says hello: peer="{Nonvoter d 10.7.0.4:8300}"'), "10.7.0.4:8300"),
        (CONSUL, consul(".raft: added peer, starting replication: peer=dora"), "dora"),
        (CONSUL, consul(': Adding LAN server: server="d (Addr: tcp/10.7.0.4:8300) (DC: x)"'), "10.7.0.4:8300"),
        (CONSUL, consul_json("says hello", peer={"Suffrage": 0, "ID": "d", "Address": "[fd::4]:83"}), "[fd::4]:83"),
        (CONSUL, consul('.raft: says hello: servers="[{Suffrage:Voter ID:d. Address:d.:83}]"'), "d.:83"),
        (CONSUL, consul(".raft.autopilot: Promoting server: id=d address=10.7.0.4:8300 name=d"), "10.7.0.4:8300"),
        (OWN, json.dumps({"time": 900, "server": 2, "members": [1, 2, 3, 4]}), "S4"),
        (OWN, "S1 sends a heartbeat to S4", "S4"),
        (OWN, json.dumps({"time": 900, "server": 2, "term": 2, "leader": 4}), "S4"),
    ],
)
def test_any_line_can_name_a_member_without_a_log(logs, line, member, replayed):
    run = replayed(*with_lines(logs, line))
    assert run.verdict == "unknown"
    assert f"no log was recognized for {member} (named in " in words_of(run)


@pytest.mark.parametrize(
    ("logs", "line"),
    [
        (ETCD, etcd(f"etcdserver: starting member {A} in cluster {STRANGER}")),
        (ETCD, etcd(f"lease: revoked lease {STRANGER}")),
        (ETCD, etcd("backup: copied the snapshot to S3")),
        (ETCD, etcd(f"membership: removed member {STRANGER} from cluster 0123456789abcdef")),
        (CONSUL, consul(".serf.lan: serf: EventMemberJoin: web-7 10.7.0.77")),
        (CONSUL, consul(".http: Request finished: method=GET url=/v1/kv/draft from=10.7.0.77:51234")),
        (CONSUL, consul(': Adding LAN server: server="b (Addr: tcp/10.7.0.2:8300) (DC: x)"')),
        (CONSUL, consul(".raft: voting for self: term=2 id=anna") + "\n" + consul(".raft: vote granted: from=anna")),
        (OWN, json.dumps({"time": 900, "server": 1, "term": 1, "leader": -1, "command": "book seat S4"})),
    ],
)
def test_clients_clusters_and_former_members_need_no_log(logs, line, replayed):
    assert replayed(*with_lines(logs, line)).verdict == "clear"


def test_a_removed_member_needs_a_log_if_it_has_led(replayed):
    led = etcd(f"raft: raft.node: {A} elected leader {STRANGER} at term 1", second=0)
    removed = etcd(f"membership: removed member {STRANGER} from cluster 0123456789abcdef")
    assert f"log was recognized for {STRANGER}" in words_of(replayed([led, *ETCD[0], removed], *ETCD[1:]))


@pytest.mark.parametrize(
    ("logs", "line"),
    [
        (ETCD, etcd("etcdserver: initial cluster = " + ",".join(f"{name}=http://{name}:2380" for name in "abcde"))),
        (CONSUL, consul(".raft: votes: needed=3")),
    ],
)
def test_a_line_can_imply_more_members_without_their_ids(logs, line, replayed):
    assert "implies more members" in words_of(replayed(*with_lines(logs, line)))


@pytest.mark.parametrize(
    ("log", "members"),
    [
        (ETCD[0], etcd(f"raft: {A} switched to configuration voters=({int(A, 16)})", second=0)),
        ([etcd("1 became leader at term 2")], etcd("1 switched to configuration voters=(1)", second=0)),
        (CONSUL[0], consul('.raft: initial configuration: servers="[{Suffrage:Voter ID:a Address:10.7.0.1:8300}]"')),
    ],
)
def test_a_single_log_is_enough_only_if_it_lists_the_members(log, members, replayed):
    assert replayed(log).verdict == "unknown"
    assert replayed([members, *log]).verdict == "clear"


def test_a_server_that_only_names_itself_has_no_log_yet(replayed):
    servers = " ".join(f"{{Suffrage:Voter ID:n{number} Address:10.7.0.{number}:8300}}" for number in (1, 2, 3))
    start = consul(f'.raft: initial configuration: servers="[{servers}]"')
    logs = [[start, *CONSUL[0]], CONSUL[1], [consul('.raft: creating Raft: config=LocalID:"n3"')]]
    assert replayed([f"n{number}  | {line}" for number, log in enumerate(logs) for line in log]).verdict == "unknown"


def test_a_flood_of_names_takes_bounded_memory():
    mentions = Mentions()
    for number in range(MAX_NAMES + 5):
        mentions.add(f"raft: hello: peer=f{number:015x}", Source("a.log", number), is_state=False)
    assert len(mentions.named[Family.ETCD]) == len(mentions.named[Family.HASHICORP]) == MAX_NAMES


FIRST, SECOND, THIRD = own_election(1), own_election(2, began_ms=5000), own_election(3, began_ms=9000)


@pytest.mark.parametrize(
    ("logs", "verdict"),
    [
        ([FIRST + SECOND], "unknown"),
        ([FIRST, SECOND], "unknown"),
        ([[line for line in FIRST + SECOND if f'"server": {server}' in line] for server in (1, 2, 3)], "unknown"),
        ([["=== RUN A", *FIRST, "=== RUN B", *SECOND[3:], *THIRD]], "unknown"),
        ([["=== RUN A", *FIRST, *SECOND]], "broken"),
        ([["=== RUN A", *FIRST, "=== RUN B", *SECOND]], "clear"),
        ([["=== RUN A", *FIRST], ["=== RUN A", *SECOND]], "clear"),
    ],
    ids=["one file", "two files", "a file each", "in a later test", "in one test", "two tests", "a test in each file"],
)
def test_only_a_new_test_explains_that_all_servers_are_back_in_term_0(logs, verdict, replayed):
    assert replayed(*logs).verdict == verdict


def blank_start(member: str) -> str:
    return etcd(f"raft: newRaft {member} [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]")


def test_an_etcd_that_is_founded_again_gets_no_all_clear(replayed):
    logs = [
        [*log, blank_start(member), etcd(f"raft: {member} became follower at term 1"), log[0].replace(":01.", ":05.")]
        for member, log in zip((A, B, C), ETCD, strict=True)
    ]
    run = replayed(*logs)
    assert run.verdict != "clear"
    assert "seem to begin again without their earlier state" in words_of(run)


def test_a_member_that_stops_and_comes_back_empty_gets_no_all_clear(replayed):
    stop = etcd("pkg/osutil: received terminated signal, shutting down...", second=1)
    run = replayed(*ETCD[:2], [stop, blank_start(C), etcd(f"raft: {C} became follower at term 2", second=3)])
    assert "without saved state follows the lines of a running server (3.log, line 2" in words_of(run)

    restart = consul(".raft: initial configuration: index=0 servers=[]").replace(":02.", ":09.")
    assert "start without saved state" in words_of(replayed(*CONSUL[:2], [*CONSUL[2], restart]))


def test_a_line_with_only_the_size_of_the_cluster_counts(replayed):
    size = json.dumps({"time": 900, "server": 2, "servers": 5})
    assert "only 3 of 5 servers" in words_of(replayed(*with_lines(OWN, size)))


@pytest.mark.parametrize(("writer", "verdict"), [(0, "clear"), (1, "trouble")])
def test_only_the_member_that_lost_a_connection_can_report_it_restored(writer, verdict, replayed):
    logs = with_lines(ETCD, etcd(f"rafthttp: peer {C} became inactive (message send to peer failed)"))
    logs[writer] = [*logs[writer], etcd(f"rafthttp: peer {C} became active", second=6)]
    assert replayed(*logs).verdict == verdict


SHUTDOWN = "pkg/osutil: received terminated signal, shutting down..."


def test_a_restarted_member_must_find_a_leader(replayed):
    start = f"raft: newRaft {C} [peers: [], term: 2, commit: 7, applied: 0, lastindex: 7, lastterm: 2]"
    log = [*ETCD[2], etcd(SHUTDOWN), etcd(start, second=5)]
    assert "no leader was recognized for a member after its start (3.log, line 3" in words_of(replayed(*ETCD[:2], log))

    log.append(etcd(f"raft: raft.node: {C} elected leader {A} at term 2", second=6))
    assert replayed(*ETCD[:2], log).verdict == "clear"


def test_shutdowns_explain_an_election_only_if_the_candidate_shuts_down_too(replayed):
    stopped = [[*log, etcd(SHUTDOWN)] for log in ETCD[:2]]
    candidate = [*ETCD[2], etcd(f"raft: {C} is starting a new election at term 2", second=5)]
    assert replayed(*stopped, candidate).verdict == "trouble"
    assert replayed(*stopped, [*candidate, etcd(SHUTDOWN, second=20)]).verdict == "clear"


def test_an_id_may_end_in_a_dot(replayed):
    reached = consul('.raft: pipelining replication: peer="{Voter b.lan. 10.7.0.2:8300}"')
    assert replayed(*with_lines(CONSUL, consul(".raft: vote granted: from=b.lan."), reached)).verdict == "clear"
