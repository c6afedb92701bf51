"""What each invariant finds, and what none of them may find in correct Raft."""

import ast
import inspect
import subprocess
import sys
from dataclasses import replace

import pytest

from check.broken import VotesTwice
from raft_lab import INVARIANTS, Cluster, Configuration, Log, Server
from raft_lab.base.values import FrozenMap
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.raft import ReadDone
from raft_lab.sim import scenarios
from raft_lab.sim.actions import Restart
from raft_lab.sim.invariants import of_raft
from raft_lab.sim.invariants.alarms import ALARMS, risks
from raft_lab.sim.invariants.of_consensus import CONSENSUS_INVARIANTS
from raft_lab.sim.scenarios import Director
from raft_lab.sim.violations import broken_by, broken_in
from sim.told import S1

NAMES = [i.name for i in INVARIANTS]


def settled(servers: int = 3, **options) -> Cluster:
    cluster = Cluster(servers, **options)
    cluster.timeout("S1")
    cluster.deliver_all()
    return cluster


def test_each_invariant_has_a_name_of_its_own_a_statement_and_a_place_in_the_paper():
    assert len(set(NAMES)) == len(NAMES)
    for invariant in INVARIANTS:
        assert invariant.scope in ("server", "history", "pair", "step", "whole", "servers")
        assert invariant.statement.endswith(".")
        assert "  " not in invariant.statement
        assert invariant.section.startswith(("§", "Figure", "dissertation"))


def test_a_violation_stays_on_the_tape_with_its_reason():
    cluster = Cluster(3, server=VotesTwice)
    cluster.timeout("S1")
    cluster.timeout("S2")
    cluster.deliver("S1", "S3")
    step = cluster.deliver("S2", "S3")
    (where, violation), *_ = cluster.violations
    assert where is step
    assert str(violation) == "Votes Stay is broken: In term 1, S3 changed its vote from S1 to S2."
    cluster.back()
    assert cluster.violations == []


def test_a_world_that_raft_has_reached_is_in_order_as_a_whole():
    for seed in range(20):
        walk = RandomRun(f"as a whole {seed}")
        for _ in walk.steps(150):
            pass
        assert broken_in(walk.world) == []


@pytest.mark.slow
def test_asking_only_what_changed_misses_nothing():
    """After each action `broken_by` looks at what it can have changed, and `broken_in` at everything."""
    for seed in range(40):
        walk = RandomRun(f"broken {seed}", server=VotesTwice)
        for before, action, done in walk.steps(200):
            local, everywhere = broken_by(before, action, done), broken_in(done.world)
            if everywhere:
                assert local, everywhere
                break


# --- What looks wrong and is right -------------------------------------------------------------------------------


def test_a_stale_leader_elected_late_need_not_hold_what_a_later_term_has_committed():
    """etcd's published LeaderCompletenessInv calls this a mistake: it looks at the term of the entry."""
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")  # S2's vote for term 1 is on its way to S1
    cluster.timeout("S3")
    cluster.drop("S3", "S2")
    cluster.timeout("S3")
    cluster.deliver("S3", "S2")
    cluster.deliver("S2", "S3")  # S3 leads term 2
    cluster.deliver("S3", "S2", "AppendEntries")
    cluster.deliver("S2", "S3")  # and has committed its no-op
    assert cluster["S3"].commit_index == 1
    cluster.deliver("S2", "S1")  # only now does S1 win term 1
    assert cluster["S1"].is_leader
    assert cluster["S1"].current_term == 1
    assert cluster["S1"].log.entry(1) != cluster.world.ghosts.committed.entry(1)
    assert cluster.violations == []
    assert broken_in(cluster.world) == []


def test_a_stale_leader_need_not_hold_old_entries_that_a_later_term_has_committed():
    """The entry is of term 1, but it was committed in term 4: to the leader of term 3 it means nothing."""
    logs = {"S1": [(1, "a")], "S2": [(1, "a")], "S3": [(2, "b")]}
    with pytest.warns(UserWarning, match="no-op"):
        cluster = Cluster(3, logs=logs)
    cluster.timeout("S3")
    cluster.deliver("S3", "S2")  # S2's vote for term 3 is on its way to S3
    cluster.drop("S3", "S1")
    assert cluster["S2"].voted_for == "S3"
    cluster.timeout("S1")
    cluster.timeout("S1")
    for message in [m for m in cluster.messages if m.src == "S1" and m.term == 3]:
        cluster.drop(message)
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")  # S1 leads term 4
    cluster.deliver("S1", "S2", "AppendEntries")
    cluster.deliver("S2", "S1")
    assert cluster.world.ghosts.committed.term(1) == 1
    cluster.deliver("S2", "S3")
    assert (cluster["S3"].is_leader, cluster["S3"].current_term) == (True, 3)
    assert cluster["S3"].log.entry(1).term == 2
    assert cluster.violations == []


def test_two_leaders_of_different_terms_may_both_believe_in_themselves():
    cluster = settled()
    cluster.partition({"S1"})
    cluster.timeout("S2")
    cluster.deliver("S2", "S3")
    cluster.deliver("S3", "S2")
    assert cluster["S1"].is_leader
    assert cluster["S2"].is_leader
    assert cluster.violations == []


def test_a_commit_index_begins_anew_after_a_crash():
    cluster = settled()
    cluster.heartbeat("S1")
    cluster.deliver_all()
    assert cluster["S2"].commit_index == 1
    cluster.crash("S2")
    cluster.restart("S2")
    assert cluster["S2"].commit_index == 0
    cluster.heartbeat("S1")
    cluster.deliver_all()
    assert cluster["S2"].commit_index == 1
    assert cluster.violations == []


def test_a_server_may_have_voted_for_one_who_lacks_what_it_has_committed_since():
    """Commented out in etcd's specification: votedFor[i] = j does not mean that j has i's committed entries."""
    cluster = Cluster(5)
    cluster.timeout("S4")
    cluster.deliver("S4", "S5")
    cluster.timeout("S1")
    for name in ("S2", "S3"):
        cluster.deliver("S1", name)
        cluster.deliver(name, "S1")
    for name in ("S2", "S3"):
        cluster.deliver("S1", name, "AppendEntries")
        cluster.deliver(name, "S1")
    cluster.heartbeat("S1")
    cluster.deliver(next(m for m in cluster.messages if m.dst == "S5" and getattr(m, "leader_commit", 0) == 1))
    assert (cluster["S5"].voted_for, cluster["S5"].commit_index) == ("S4", 1)
    assert cluster["S4"].log.last_index == 0
    assert cluster.violations == []


def test_an_overwritten_entry_that_a_majority_once_stored():
    """Figure 8 (d): entry 2 of term 2 is on S1 and S2, and S3 overwrites it; it was never committed."""
    logs = {"S1": [(1, "a"), (2, "b")], "S2": [(1, "a"), (2, "b")], "S3": [(1, "a"), (3, "c")]}
    with pytest.warns(UserWarning, match="no-op"):
        cluster = Cluster(3, logs=logs)
    cluster.timeout("S3")
    cluster.deliver_all()
    assert cluster.leader == "S3"
    assert [e.term for _, e in cluster["S1"].log] == [1, 3, 4]
    assert cluster.violations == []


def test_an_entry_of_a_higher_term_may_stand_where_an_older_one_is_committed():
    """True in Multi-Paxos and not in Raft: Figure 8 (e), where S5 keeps an entry of term 3 at a committed index."""
    cluster = scenarios.figure_8_committed()
    committed = cluster.world.ghosts.committed
    assert committed.last_index == 3
    assert (committed.term(2), cluster["S5"].log.term(2)) == (2, 3)
    assert cluster.violations == []
    assert broken_in(cluster.world) == []


def test_a_log_that_is_more_up_to_date_need_not_hold_what_another_server_has_committed():
    """etcd's published MoreUpToDateCorrectInv: S4 knows entry 2 of term 2 as committed, and S5's log ends in term 3."""
    cluster = scenarios.figure_8_committed()
    cluster.goto(next(step.id for step in cluster.history if step.action == Restart("S5")) - 1)
    director = Director(cluster).ask("S1", "S4", "AppendEntries")
    while cluster["S4"].log.last_index < 2:
        director.ask("S1", "S4", "AppendEntries")
    s4, s5 = cluster["S4"], cluster["S5"]
    assert (s4.commit_index, s4.log.last_term) == (2, 2)
    assert (s5.log.last_term, s5.log.last_index) > (s4.log.last_term, s4.log.last_index)
    assert not s5.log.same_prefix(s4.log, 2)
    assert cluster.violations == []
    assert broken_in(cluster.world) == []


# --- What is easily overlooked -----------------------------------------------------------------------------------


def test_a_vote_counts_as_real_only_from_the_voters_disk_on():
    """S3 answers before its vote is on disk; nothing has gone wrong yet, but a crash would let it vote again."""
    cluster = Cluster(5, rules=["slow disk"], without=["disk before answer"])
    cluster.timeout("S1")
    cluster.write_disk("S1")
    cluster.deliver("S1", "S3")
    cluster.deliver("S3", "S1")
    assert [str(v) for _, v in cluster.violations] == [
        "Votes Are Real is broken: S1 counts a vote from S3 in term 1, but S3 has not saved it to disk yet."
    ]


def test_a_joint_configuration_is_committed_by_both_halves_also_if_it_is_left_in_the_same_step():
    class NewHalfOnly(Server):
        def quorum_min(self, value):
            return Configuration(self.configuration.voters).quorum_min(value)

    cluster = settled(server=NewHalfOnly)
    cluster.reconfigure(learners={"S4", "S5"})
    cluster.deliver_all()
    assert cluster.violations == []
    cluster.reconfigure(voters={"S1", "S4", "S5"})
    cluster.deliver("S1", "S4")
    cluster.deliver("S4", "S1")
    assert not cluster["S1"].configuration.is_joint
    assert [str(v) for _, v in cluster.violations] == [
        "Commit Rule is broken: S1 committed entry 3 without a majority of "
        "{S1, S2, S3} and {S1, S4, S5}: it is on S1, S4."
    ]


def test_who_leads_already_is_asked_too_when_an_older_leader_commits():
    """S2 leads term 2 without the entry that S1, still leading term 1, commits only now."""
    cluster = settled(without=["election restriction"])
    cluster.propose("set x 1")
    cluster.deliver("S1", "S3", "AppendEntries")
    cluster.timeout("S2")
    for message in [m for m in cluster.messages if (m.src, m.dst) == ("S2", "S1")]:
        cluster.drop(message)
    cluster.deliver("S2", "S3", "RequestVote")
    cluster.deliver("S3", "S2", "RequestVoteReply")
    assert cluster["S2"].is_leader
    assert cluster.violations == []
    cluster.deliver("S3", "S1", "AppendEntriesReply")
    (violation,) = [v for _, v in cluster.violations]
    assert (
        violation.reason == "S2 leads term 2, but its log lacks entry 2, set x 1 (term 1), which is already committed."
    )


@pytest.mark.parametrize("command", ["buy 14 Ben", "set seat14 Ben"])
def test_a_lost_order_is_named_after_its_customer(command):
    cluster = settled(without=["election restriction"])
    cluster.partition({"S2"})
    cluster.propose(command)
    cluster.deliver_all()
    cluster.heal()
    cluster.timeout("S2")
    cluster.deliver("S2", "S3", "RequestVote")
    cluster.deliver("S3", "S2", "RequestVoteReply")
    (violation,) = [v for _, v in cluster.violations]
    assert "lacks entry 2, Ben's order for seat 14 (term 1)" in violation.reason


def test_a_leader_must_not_count_an_entry_that_is_not_on_the_followers_disk_yet():
    """Without the rule, S2 confirms the entry while its disk is still writing."""
    cluster = Cluster(3, rules=["slow disk"])
    director = Director(cluster).elect("S1", "S2").lose_all()
    cluster.switch("disk before answer", on=False)
    director.attempt("heartbeat", "S1")
    cluster.deliver("S1", "S2", "AppendEntries")
    assert (cluster["S2"].log.last_index, cluster["S2"].durable_index) == (1, 0)
    assert cluster.violations == []
    step = cluster.deliver("S2", "S1", "AppendEntriesReply")
    reasons = {violation.invariant: violation.reason for violation in step.violations}
    assert reasons["Progress Is True"] == "S1 believes that S2's log matches its own up to 1, but it does not."


# --- Two that no mistake in a handler brings about ------------------------------------------------------------------


def test_a_lease_that_outlives_its_leadership_is_seen():
    """The leader's clock is slow, so its lease proves nothing."""
    assert [v.invariant for _, v in scenarios.stale_lease_read().violations] == ["Fresh Reads", "Lease"]


def test_nobody_is_to_blame_for_a_lease_if_a_timer_ran_out_early():
    """The timers run out by hand, and no time passes on any clock. The explanation says who leads."""
    cluster = settled(rules=["leader stickiness"])
    cluster.heartbeat("S1")
    cluster.deliver_all()
    cluster.partition({"S1"})
    cluster.silence("S3")
    cluster.timeout("S2")
    cluster.deliver("S2", "S3")
    cluster.deliver("S3", "S2")
    cluster.read("S1", how="lease")
    assert cluster.violations == []
    assert S1.lease_outlived(leader="S2", term=2).text in cluster.now.sentence.text


@pytest.mark.parametrize("length", [1, 1000])
def test_a_configuration_that_is_not_the_latest_in_the_log_is_seen(length):
    class Astray(Log):
        @property
        def configuration(self):
            return Configuration({"S9"})

    state = settled()["S1"]
    ask = next(i.ask for i in INVARIANTS if i.name == "Configuration in Use")
    assert ask(state) is None
    log = Astray(state.log.snapshot, [state.log.entry(1)] * length)
    assert ask(replace(state, log=log)) == "S1 uses {S9}, not {S1, S2, S3}."


# --- Each asks what it says --------------------------------------------------------------------------------------


@pytest.mark.parametrize("invariant", [*INVARIANTS, *CONSENSUS_INVARIANTS], ids=lambda invariant: invariant.name)
def test_what_an_invariant_reports_is_a_sentence(invariant):
    sentences = list(_yielded_by(invariant.reasons))
    assert sentences
    assert all(text.rstrip("'\"").endswith(".") for text in sentences)


def _yielded_by(function):
    """Yield the source of everything that a function yields, also through the functions that it yields from."""
    for node in ast.walk(ast.parse(inspect.getsource(function))):
        if isinstance(node, ast.Yield):
            is_reason = isinstance(node.value, ast.Call) and node.value.func.id == "Reason"
            text = node.value.args[0] if is_reason else node.value
            if isinstance(text, ast.Call) and isinstance(text.func, ast.Name):  # another function returns the text
                text = ast.parse(inspect.getsource(function.__globals__[text.func.id])).body[0].body[-1].value
            yield ast.unparse(text)
        elif isinstance(node, ast.YieldFrom):
            yield from _yielded_by(function.__globals__[node.value.func.id])


class CountsTheNewHalf(Server):
    """In a joint configuration, a majority of the new members is enough."""

    def quorum_min(self, value):
        return Configuration(self.configuration.voters).quorum_min(value)


def test_a_joint_configuration_that_one_step_enters_and_leaves_needs_its_own_quorum():
    cluster = settled(server=CountsTheNewHalf)
    cluster.reconfigure({"S1"}, learners={"S2", "S3"})
    assert [violation.invariant for _, violation in cluster.violations] == ["Commit Rule"]


class ForgetsTheEnd(Server):
    """A heartbeat for an earlier index deletes what follows, whether committed or not."""

    def store_entries(self, m):
        self.log = self.log.truncate(m.prev_log_index + 1).append(*m.entries)


def test_a_follower_that_deletes_a_committed_entry_is_caught_at_that_step():
    cluster = settled(5)
    cluster.propose("set x 1")
    late = next(m for m in cluster.messages if m.dst == "S2")
    cluster.duplicate(late)
    cluster.deliver(late)
    cluster.propose("set y 1")
    cluster.swap(ForgetsTheEnd)
    for name in ("S2", "S3"):
        while cluster["S1"].role.progress[name].match_index < 3:
            cluster.deliver(
                max(
                    (m for m in cluster.messages if {m.src, m.dst} == {"S1", name} and m != late),
                    key=lambda m: m.dst == "S1",
                )
            )
    assert cluster["S1"].commit_index == 3
    assert not cluster.violations
    cluster.deliver(late)
    assert "Committed Stays" in [violation.invariant for _, violation in cluster.violations]


@pytest.mark.slow
@pytest.mark.parametrize("module", ["raft_lab", "raft_lab.sim.invariants.registry", "raft_lab.sim.violations"])
def test_the_list_is_complete_in_a_new_process_however_it_is_imported(module):
    """With an empty list, every run would look correct."""
    program = f"from {module} import INVARIANTS; print(len(INVARIANTS))"
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True)

    assert int(done.stdout) == len(INVARIANTS) > 30


# Mistakes that no class of the collection makes


@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({"last_included_index": 2}, "S2's snapshot ends with entry 2, but the last committed entry is 1."),
        ({"configuration": Configuration(frozenset({"S2"}))}, "which was not the configuration at entry 1."),
    ],
)
def test_a_snapshot_must_end_with_a_committed_entry_and_have_its_configuration(changes, reason):
    cluster = scenarios.led(3)
    cluster.compact("S2")
    wrong = replace(cluster["S2"], log=Log(replace(cluster["S2"].log.snapshot, **changes)))

    assert list(of_raft.snapshot_is_the_prefix(cluster["S2"], cluster.world.ghosts)) == []
    assert next(of_raft.snapshot_is_the_prefix(wrong, cluster.world.ghosts)).endswith(reason)


def test_next_index_must_be_above_match_index():
    cluster = scenarios.led(3)
    role = cluster["S1"].role
    progress = role.progress.with_item("S2", replace(role.progress["S2"], next_index=1))
    wrong = replace(cluster["S1"], role=replace(role, progress=progress))

    assert list(of_raft.progress_is_true(wrong, cluster["S2"])) == ["For S2, match_index 1 is not below next_index 1."]


def test_a_leader_must_not_become_a_candidate():
    class CampaignsAgain(Server):
        def on_heartbeat_timeout(self):
            self.campaign()

    step = settled(server=CampaignsAgain).heartbeat("S1")

    assert "Role Moves is broken: S1 went directly from leader to candidate." in map(str, step.violations)


def test_a_read_must_return_the_state_at_its_index():
    class MakesUpData(Server):
        def answer(self, answer):
            super().answer(replace(answer, data=FrozenMap(x="1")) if isinstance(answer, ReadDone) else answer)

    cluster = settled(server=MakesUpData)
    cluster.read()
    cluster.deliver_all()

    reasons = [violation.reason for _, violation in cluster.violations]
    assert reasons == ["S1 answered a read with data that is not the state at entry 1."]


def test_a_violation_knows_its_servers_also_after_loading(tmp_path):
    cluster = Cluster(4, without=["durable vote"])
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    cluster.crash("S2")
    cluster.save(tmp_path / "run.json")
    for run in (cluster, Cluster.load(tmp_path / "run.json")):
        servers = {violation.invariant: set(violation.servers) for violation in run.now.violations}
        assert servers == {"Votes Stay": {"S1", "S2"}, "Crash Keeps the Disk": {"S2"}}


def test_a_lost_entry_is_reported_when_it_is_lost_and_not_at_every_later_step():
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.run(100)
    for name in ("S2", "S3"):
        cluster.crash(name)
        step = cluster.wipe(name)
    assert "A Quorum Has It" in {violation.invariant for violation in step.violations}

    assert "A Quorum Has It" not in {violation.invariant for violation in cluster.heartbeat("S1").violations}


def test_each_alarm_names_a_risk_and_each_risk_is_used():
    assert {alarm.risk for alarm in ALARMS.values()} == risks().keys()
