"""Which requests and faults a cluster accepts, what they change, and the calls as which they print."""

from dataclasses import replace

import pytest

from raft_lab import (
    ActionRefused,
    Cluster,
    Configuration,
    Paxos,
    Server,
    Shop,
    Timing,
    UnknownName,
    as_server,
    with_rules,
    without,
)
from raft_lab.one_page import Raft
from raft_lab.raft import Snapshot
from raft_lab.raft.messages import RequestVoteReply
from raft_lab.sim import actions as act
from raft_lab.sim.errors import NoLeader
from raft_lab.sim.learners import caught_up_learners
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.backup import PrimaryAndBackup
from sim.summaries import in_flight, roles


def led(servers: int = 3, **options) -> Cluster:
    cluster = Cluster(servers, **options)
    cluster.elect("S1")
    cluster.deliver_all()
    return cluster


CALLS = {
    "propose('a', 'S1')": act.Propose("S1", "a"),
    "propose('a', 'S1', client='Ben', seq=2)": act.Propose("S1", "a", "Ben", 2),
    "read('S1', how='lease', name='r')": act.Read("S1", "r", "lease"),
    "reconfigure({'S1', 'S2'}, learners=set(), server='S1')": act.Reconfigure("S1", frozenset({"S2", "S1"})),
    "reconfigure({'S1'}, learners={'S2'}, single=True, server='S1')": act.Reconfigure(
        "S1", frozenset({"S1"}), frozenset({"S2"}), True
    ),
    "transfer_leadership('S2', 'S1')": act.TransferLeadership("S1", "S2"),
    "check_quorum('S1')": act.CheckQuorum("S1"),
    "wait(1.5)": act.Wait(1500),
    "set_latency('S1', 'S2', ms=None)": act.SetLatency("S1", "S2", 0),
    "set_latency('S1', 'S2', ms=1.5, one_way=True)": act.SetLatency("S1", "S2", 1500, True),
    "swap(Server)": act.Swap(Server),
    "swap(Shop)": act.Swap(Shop),
    "swap(rules=['pre-vote'])": act.Swap(with_rules(Server, "pre-vote")),
    "swap(Shop, without=['no-op'])": act.Swap(without(Shop, "no-op")),
}


def test_an_action_prints_as_the_call_that_performs_it():
    cluster = led()
    start = cluster.now
    for call, action in CALLS.items():
        assert str(action) == f"cluster.{call}"
        cluster.goto(start)
        exec(str(action), {"cluster": cluster, "Server": Server, "Shop": Shop})
        assert cluster.now.action == action


def test_an_instruction_prints_as_the_call_of_its_client():
    assert (
        str(act.Instruct("pods", "pause", act.Arguments(("a", 2), {"until": "b"}))) == "pods.pause('a', 2, until='b')"
    )


def test_the_verb_of_a_new_action_follows_from_its_name_unless_it_has_its_own():
    class RingTheBell(act.Action):
        times: int

    class Knock(RingTheBell):
        verb = "tap"

    assert (str(RingTheBell(2)), str(Knock(2)), Knock(2).actor) == ("cluster.ring_the_bell(2)", "cluster.tap(2)", "")
    assert len({Knock(2), Knock(2)}) == 1


def test_the_simple_actions_of_a_world():
    cluster = Cluster(2)
    cluster.timeout("S1")
    cluster.cut("S2", "S1")
    on_a_server = "timeout silence heartbeat check_quorum propose read compact write_disk crash restart"
    assert " ".join(action.verb for action in act.every(cluster.world)) == (
        f"deliver drop duplicate {on_a_server} {on_a_server} cut mend heal"
    )
    on_a_server = "timeout propose read crash"
    assert " ".join(action.verb for action in cluster.enabled()) == (
        f"deliver drop duplicate {on_a_server} {on_a_server} cut mend heal"
    )


# --- Guards ---------------------------------------------------------------------------------------------

THIRTY_YEARS_US = 10**15


def test_actions_at_the_edges_of_what_is_possible():
    cluster = led()
    cluster.read(name="old")
    cluster.boot("S4")
    request = cluster.messages[0]
    possible = [
        act.Stall(1), act.Stall(THIRTY_YEARS_US), act.Delay(request, 1), act.SetLatency("S1", "S2", 0),
        act.Propose("S1", "a", "Ben", 0), act.Propose("S1", "a", "Ben", 2), act.Read("S1", "new", "local"),
        act.Boot("x" * 40), act.Compact("S1"), act.CheckQuorum("S1"), act.Pause("S1"),
    ]  # fmt: skip
    impossible = {
        "only moves forward": [act.Stall(us) for us in (0, -1, 1.0, THIRTY_YEARS_US + 1)],
        "a latency is more than 0": [act.SetLatency("S1", "S2", THIRTY_YEARS_US + 1)],
        "is the leader of term 1": [act.Timeout("S1")],
        "can only be delayed": [act.Delay(request, 0)],
        "not in flight": [act.Delay(replace(request, term=9), 1)],
        "a session has a name": [
            act.Propose("S1", "a", *session) for session in (("", 1), ("", -1), ("Ben", -1), (5, 1), ("Ben", True))
        ],
        "UTF-8": [act.Propose("S1", "\ud800"), act.Propose("S1", "a", "\ud800")],
        "already been a read": [act.Read("S1", "old")],
        "a read has a name": [act.Read("S1", name) for name in ("", 5, ["r"])],
        "no kind of read": [act.Read("S1", "new", "quick")],
        "needs a name": [act.Boot(""), act.Boot(5)],
        "without spaces around them": [act.Boot(" S5"), act.Boot("S5 ")],
        "already a server": [act.Boot("S1")],
        "not a voting member": [act.Timeout("S4")],
        "leader stickiness": [act.Silence("S1"), act.Silence("S2")],
        "not the leader": [act.CheckQuorum("S2")],
        "no unfinished write": [act.WriteDisk("S1")],
        "not paused": [act.Wake("S1")],
        "nothing to heal": [act.Heal()],
        "until it knows that entry 1 is committed": [act.Compact("S3")],
        "applied nothing": [act.Compact("S4")],
    }  # fmt: skip
    assert [action.refusal(cluster.world) for action in possible] == [None] * len(possible)
    for why, actions in impossible.items():
        for action in actions:
            with pytest.raises(ActionRefused, match=why):
                cluster.perform(action)


def test_every_server_that_an_action_names_must_exist():
    cluster = led()
    s1, s9 = frozenset({"S1"}), frozenset({"S9"})
    for action in (
        act.Wake("S9"), act.Restart("S9"), act.Cut("S9", "S1"), act.TransferLeadership("S1", "S9"),
        act.Reconfigure("S1", s9), act.Reconfigure("S1", s1, s9), act.Partition((frozenset(cluster), s9)),
    ):  # fmt: skip
        with pytest.raises(UnknownName, match="no server 'S9'"):
            action.refusal(cluster.world)
    for method, *names in map(str.split, ("drop S9", "deliver S9 S1", "deliver S1 S9", "elect S9", "elect S1 S9")):
        with pytest.raises(UnknownName, match="no server 'S9'"):
            getattr(cluster, method)(*names)


def test_a_paused_server_takes_no_request_but_can_crash():
    cluster = led()
    cluster.pause("S1")
    s1 = frozenset({"S1"})
    for action in (
        act.Read("S1", "r"),
        act.Reconfigure("S1", s1),
        act.TransferLeadership("S1", "S2"),
        act.Compact("S1"),
    ):
        assert "S1 is paused" in action.refusal(cluster.world)
    assert cluster.leader is None
    assert cluster.crash("S1").world.paused == set()


def test_a_state_machine_with_other_commands_lists_their_types():
    world = Cluster(1, server=type("Mine", (Server,), {"commands": (int, bytes)})).world
    assert act.Propose("S1", "a").refusal(world) == "a command is one of int, bytes, not 'a'"


def test_only_a_strong_read_is_checked_for_freshness():
    cluster = led()
    for how in ("local", "lease", "read-index"):
        cluster.read(how=how, name=how)
    assert cluster.world.ghosts.reads == {"lease": 1, "read-index": 1}


@pytest.mark.parametrize("extra_us", [-1, 0, 1])
def test_a_lease_must_be_shorter_than_the_shortest_election_timeout(extra_us):
    cluster = led(1, timing=Timing(election_timeout_us=(Server.lease_us + extra_us, 10**6)))
    shortest_ms = (Server.lease_us + extra_us) / 1000
    assert cluster.read().status == "done"
    if extra_us > 0:
        assert cluster.read(how="lease").status == "done"
    else:
        with pytest.raises(
            ActionRefused, match=f"a lease of {Server.lease_us // 1000} ms is not safe .* {shortest_ms:g} ms"
        ):
            cluster.read(how="lease")


# --- Members --------------------------------------------------------------------------------------------


def test_a_change_of_members_keeps_what_it_does_not_mention():
    cluster = led()
    cluster.reconfigure(learners="S4, S5")
    assert caught_up_learners(cluster.world) == set()
    Director(cluster).lose_to("S5").cluster.deliver_all()
    assert caught_up_learners(cluster.world) == {"S4"}
    start = cluster.now
    for arguments, voters, learners in [
        ({"add": "S4"}, "S1 S2 S3 S4", "S5"),
        ({"remove": ["S3", "S5"]}, "S1 S2", "S4"),
        ({"voters": ["S1", "S2"], "add": "S4", "remove": "S2"}, "S1 S4", "S5"),
        ({"learners": []}, "S1 S2 S3", ""),
        ({"learners": ["S1", "S4"]}, "S1 S2 S3", "S4"),
    ]:
        cluster.goto(start)
        action = cluster.reconfigure(**arguments).step.action
        assert action == act.Reconfigure("S1", frozenset(voters.split()), frozenset(learners.split()))


def test_a_change_of_members_is_refused_before_any_server_starts():
    cluster = led()
    before = cluster.now
    for arguments, error, why in [
        ({}, ActionRefused, "nothing would change"),
        ({"add": ["S9", "S8"]}, UnknownName, r"no server 'S8'.*learners=\{'S8', 'S9'\}"),
        ({"remove": "S9"}, UnknownName, "no server 'S9'; the servers are"),
        ({"learners": "S4", "server": "S2"}, ActionRefused, "only a running leader"),
        ({"learners": [f"L{n}" for n in range(23)]}, ActionRefused, "at most 25 servers"),
    ]:
        with pytest.raises(error, match=why):
            cluster.reconfigure(**arguments)
    assert cluster.now is before


def test_during_joint_consensus_the_same_change_is_rejected_by_the_leader():
    cluster = led()
    cluster.reconfigure(remove="S3")
    assert cluster.reconfigure(remove="S3").status == "rejected"


def test_a_new_server_starts_with_the_first_configuration_unless_a_long_run_has_forgotten_it():
    cluster = led(1)
    cluster.compact("S1")
    for world, voters in ((cluster.world, {"S1"}), (cluster.world.without_old_ghosts(), set())):
        log = Cluster.at(world).boot("S2").world.servers["S2"].log
        assert (log.snapshot, log.last_index) == (Snapshot(Configuration(frozenset(voters))), 0)


def test_paxos_has_fixed_members_and_no_snapshots():
    cluster = led(server=Paxos)
    for call in (cluster.reconfigure, lambda: cluster.boot("S4"), lambda: cluster.compact("S1")):
        with pytest.raises(ActionRefused, match="Paxos"):
            call()
    assert "Paxos" in act.Reconfigure("S1", frozenset({"S1"})).refusal(cluster.world)


def test_a_primary_and_its_backup_take_no_third_server_no_rules_and_no_swap():
    pair = Cluster(2, server=PrimaryAndBackup).world
    assert "exactly one backup" in act.Boot("S3").refusal(pair)
    assert "cannot swap" in act.Swap(Shop).refusal(pair)
    assert "cannot swap" in act.Swap(PrimaryAndBackup).refusal(Cluster(2).world)
    for rules in ("rules_on", "rules_off"):
        assert "no rules" in act.Swap(type("Mine", (PrimaryAndBackup,), {rules: ("no-op",)})).refusal(pair)
    assert act.Swap(PrimaryAndBackup).refusal(pair) is None


def test_a_shop_keeps_its_diary_through_a_switch_and_loses_it_when_it_closes():
    cluster = led(1)
    cluster.swap(Shop)
    cluster.order("Ben")
    cluster.switch("pre-vote", on=True)
    assert str(cluster.world.customers) == "Ben at S1, buy 14: ticket for seat 14"
    assert cluster.swap().world.customers == Cluster(1).world.customers
    with pytest.raises(ActionRefused, match="on=True or on=False"):
        cluster.switch("pre-vote", on=1)


def test_orders_and_questions_go_to_the_named_server_with_their_options():
    cluster = led(server=Shop)
    assert cluster.order("Ben", server="S2", client="Ben", seq=2).step.action == act.Propose(
        "S2", "buy 14 Ben", "Ben", 2
    )
    assert cluster.ask("Mia", server="S2", how="local").step.action == act.Read("S2", "ask 14 Mia", "local")
    with pytest.raises(ActionRefused):
        cluster.order("Ben", client="Ben")  # number 0 would only open the session


# --- Elections and messages -----------------------------------------------------------------------------


@pytest.mark.parametrize("rules", [[], ["pre-vote"], ["slow disk"]], ids=str)
def test_an_election_delivers_only_its_own_votes(rules):
    cluster = Cluster(5, rules=rules)
    Director(cluster).attempt("timeout", "S5").write()
    earlier = in_flight(cluster)
    cluster.crash("S5")
    victory = cluster.elect("S1", voters=["S2", "S3", "S5"])
    assert roles(cluster).startswith("L1 F1 F1 F0")
    assert victory.world.servers["S1"].is_leader
    assert not victory.parent.world.servers["S1"].is_leader
    assert in_flight(cluster) == [*(f"S1>S{n} [1]" for n in range(2, 6)), *earlier]


def test_a_candidate_with_an_old_term_wins_at_its_second_attempt():
    cluster = Cluster(3)
    cluster.timeout("S2")
    cluster.timeout("S2")
    cluster.cut("S1", "S3")
    cluster.elect("S1")
    assert roles(cluster) == "L3 F3 F0"


@pytest.mark.parametrize(("voters", "got"), [([], "no other vote"), ("S2", "the votes of S1 and S2")])
def test_a_lost_election_is_taken_back(voters, got):
    cluster = Cluster(5)
    with pytest.raises(ActionRefused, match=f"S1 cannot win: it gets {got}"):
        cluster.elect("S1", voters)
    assert (cluster.now.id, len(cluster.tape)) == (0, 1)


def test_dropping_by_names_loses_all_different_messages_but_only_one_of_equal_copies():
    cluster = Cluster(3)
    cluster.timeout("S3")
    cluster.timeout("S1")
    cluster.timeout("S2")
    cluster.deliver("S1", "S2")
    cluster.duplicate("S2", "S3")
    start, everything = cluster.now, in_flight(cluster)
    vote, reply, to_s3 = "S2>S1 RequestVote", "S2>S1 RequestVoteReply", "S2>S3 RequestVote"
    for names, lost in [
        (["S2"], [vote, reply, to_s3, to_s3]),
        (["S2", "S1"], [vote, reply]),
        (["S2", "S3"], [to_s3]),
        (["S2", "S1", "RequestVoteReply"], [reply]),
        (["S2", None, RequestVoteReply], [reply]),
        (["S2", None, "RequestVote"], [vote, to_s3, to_s3]),
        (["S2", None, "AppendEntries"], []),
    ]:
        cluster.goto(start)
        assert cluster.drop(*names) is cluster.now
        assert sorted(in_flight(cluster) + lost) == everything
    with pytest.raises(ActionRefused, match="no message from S1 to S2"):
        cluster.drop("S1", "S2")


def test_delivering_all_leaves_held_messages_and_stops_at_its_limit():
    cluster = Cluster(3)
    cluster.timeout("S1")
    held = cluster.hold("S1", "S3")
    with pytest.raises(ActionRefused, match="2 messages were delivered"):
        cluster.deliver_all(limit=2)
    assert cluster.now.id == held.id + 2
    cluster.deliver_all()
    assert in_flight(cluster) == ["S1>S3 RequestVote"]


@pytest.mark.parametrize(
    ("calls", "advice"),
    [
        (["cut S1 S2", "cut S1 S3"], r"call cluster.run_until\(leader=True\) first.*server='S1'"),
        (["crash S1", "cut S2 S3"], r"call cluster.heal\(\) first.*server='S2'"),
        (["pause S2", "crash S3"], r"too few servers are running to elect a leader\. S2 is paused"),
        (["crash S1", "crash S2", "crash S3"], r"cluster.restart\('S1'\)$"),
    ],
    ids=range(4),
)
def test_without_a_leader_a_request_gets_advice_that_helps(calls, advice):
    cluster = Cluster(3)
    for method, *names in map(str.split, calls):
        getattr(cluster, method)(*names)
    with pytest.raises(ActionRefused, match=advice):
        cluster.read()


def test_none_is_a_missing_leader_only_if_no_server_leads():
    for cluster, name, kind in (
        (Cluster(1), None, NoLeader),
        (Cluster(1), "S9", UnknownName),
        (led(2), None, UnknownName),
    ):
        with pytest.raises(UnknownName) as caught:
            cluster[name]
        assert caught.type is kind


def test_a_cluster_prints_who_leads():
    cluster = led()
    cluster.elect("S2", voters="S3")
    assert repr(cluster) == f"<Cluster of 3 at step {cluster.now.id}: S2 leads term 2>"
    assert repr(Cluster(2)) == "<Cluster of 2 at step 0: no leader>"
    pair = Cluster(2, server=PrimaryAndBackup)
    texts = [repr(pair)]
    for call, name in ((pair.timeout, "S2"), (pair.crash, "S1"), (pair.crash, "S2")):
        call(name)
        texts.append(repr(pair))
    assert [text.partition(": ")[2] for text in texts] == [
        "S1 is the primary>",
        "S1 and S2 are both primaries>",
        "S2 is the primary>",
        "no primary>",
    ]


def test_without_a_leader_the_advice_names_the_method_that_was_called():
    cluster = Cluster(2, server=Shop)
    for method in ("order", "ask"):
        with pytest.raises(ActionRefused, match=rf"cluster\.{method}\(…"):
            getattr(cluster, method)("Ben")


def test_of_two_leaders_the_one_with_the_later_term_counts_whatever_its_log():
    cluster = led(without=["no-op"])
    cluster.elect("S2", voters="S3")
    assert (roles(cluster), cluster.leader) == ("L1 L2 F2", "S2")


def test_a_delay_prints_as_its_call_and_is_20_ms_unless_it_is_given():
    cluster = Cluster(2)
    cluster.timeout("S1")
    assert str(cluster.delay("S1", "S2").action) == f"cluster.delay({cluster.messages[0]!r}, ms=20)"


def test_a_server_compacts_only_what_it_has_applied_and_still_has():
    state = led(1)["S1"]
    assert "its log has lost" in act.Compact("S1").refused_by(replace(state, last_applied=2))
    assert act.Compact("S1").refused_by(replace(state, commit_index=2)) is None
    assert "applied nothing" in act.Compact("S1").refused_by(replace(state, last_applied=0))


def test_the_fields_of_a_page_are_dropped_when_another_class_takes_over():
    page = as_server(Raft)
    cluster = led(1, server=page)
    assert cluster.swap(page).world.servers["S1"].extra != {}
    assert cluster.swap(Server).world.servers["S1"].extra == {}


def test_a_wait_in_vain_names_a_change_that_was_refused():
    cluster = Cluster(3)
    cluster.run(500)
    cluster.reconfigure(learners={"S4"})
    too_early = cluster.reconfigure(add={"S4"})

    with pytest.raises(ActionRefused, match=too_early.reply.reason):
        cluster.run_until(lambda: cluster["S1"].configuration.is_joint, max_steps=50)


def test_a_refused_change_warns_if_nobody_looks_at_it():
    cluster = Cluster(3)
    cluster.run(500)
    cluster.reconfigure(learners={"S4"})
    looked_at = cluster.reconfigure(add={"S4"})

    with pytest.warns(UserWarning, match=looked_at.reply.reason):
        cluster.reconfigure(add={"S4"})


def test_a_new_learner_that_takes_the_place_of_another_warns_unless_that_was_asked_for():
    cluster = Cluster(3)
    cluster.run(500)
    cluster.run_until(cluster.reconfigure(learners={"S4"}))
    cluster.run_until(cluster.reconfigure(learners={"S5"}, remove={"S4"}))

    with pytest.warns(UserWarning, match="S5"):
        cluster.reconfigure(learners={"S6"})
