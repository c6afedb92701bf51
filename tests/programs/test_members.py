"""Programs may treat changes of members in several correct ways."""

import pytest

from raft_lab import Cluster, RaftLabError, program
from raft_lab.check.fuzz.recovery.liveness import PROGRESS, can_make_progress, recover
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.sim.actions import Timeout

pytestmark = pytest.mark.slow

RESET = "reset_timer=self.reset,"


def deliver_all(cluster):
    while arriving := [message for message in cluster.world.network if not cluster.world.blocked(message)]:
        cluster.deliver(arriving[0])


def led_by_s1(server, size=3):
    cluster = Cluster(size, server=server)
    cluster.timeout("S1")
    deliver_all(cluster)
    cluster.heartbeat("S1")
    deliver_all(cluster)
    return cluster


def test_a_new_server_that_protects_its_leader_learns_that_the_leader_is_gone(go):
    cluster = led_by_s1(program(*go, "leader-protection"), size=2)
    cluster.boot("S3")
    cluster.reconfigure({"S1", "S2", "S3"}, single=True)
    for message in list(cluster.world.network):  # S2 stores the change. S3 hears S1, but its log is too short.
        cluster.deliver(message)
    cluster.crash("S1")
    assert not cluster["S3"].configuration.is_voter("S3")
    assert can_make_progress(cluster.world, frozenset({"S2", "S3"}))
    assert recover(Stepper(cluster.world, None), PROGRESS).violation is None


def test_a_server_that_is_no_member_campaigns_once_and_may_win(python):
    cluster = Cluster(3, server=program(*python))
    cluster.boot("S4")
    cluster.timeout("S4")
    assert Timeout("S4") not in cluster.enabled()
    deliver_all(cluster)
    assert cluster.world.ghosts.leader_of[1] == "S4"
    assert not cluster.violations


def test_a_server_that_is_no_member_does_not_disturb_the_recovery(python):
    cluster = led_by_s1(program(*python))
    cluster.boot("S4")
    cluster.partition({"S1", "S2", "S3"}, {"S4"})
    stepper = Stepper(cluster.world, None)
    for _ in range(3):
        assert Timeout("S4") not in recover(stepper, PROGRESS).actions


def test_a_leader_must_step_down_when_it_commits_its_removal(python):
    cluster = led_by_s1(program(*python, "removed-leader-stays"))
    cluster.reconfigure({"S2", "S3"}, single=True)
    deliver_all(cluster)
    assert [violation.invariant for _, violation in cluster.violations] == ["Removed Leader Goes"]


def test_a_program_is_judged_by_the_members_that_it_claims_to_use(changed):
    pretender = changed(RESET, f"{RESET} members_in_use=self.configuration(self.commit)[1],")
    cluster = led_by_s1(pretender, size=4)
    cluster.partition({"S1", "S2"}, {"S3", "S4"})
    cluster.reconfigure({"S1", "S2", "S3"}, single=True)
    deliver_all(cluster)
    [(_, violation)] = cluster.violations
    assert violation.reason == "S1 committed entry 2 when only 2 of 4 voters had stored it."


def test_reporting_the_latest_members_changes_nothing(changed):
    server = changed(RESET, f"{RESET} members_in_use=self.members,")
    cluster = Cluster(3, server=program(*server.runner.command, "changes-before-commit"))
    cluster.timeout("S1")
    while not cluster["S1"].is_leader:
        cluster.deliver(next(iter(cluster.world.network)))
    cluster.reconfigure({"S1", "S2"}, single=True)
    assert [violation.invariant for _, violation in cluster.violations] == ["Own Commit Before Change"]


def test_a_program_that_waits_for_commits_must_save_its_commit_index(changed):
    server = changed(RESET, f"{RESET} members_in_use=self.members,")
    cluster = led_by_s1(program(*server.runner.command, "members-when-committed"), size=4)
    for members in ({"S1", "S2", "S3"}, {"S1", "S2"}):
        cluster.reconfigure(members, single=True)
        deliver_all(cluster)
    assert not cluster.violations
    cluster.crash("S1")
    cluster.restart("S1")
    cluster.timeout("S1")
    deliver_all(cluster)
    _, first = cluster.violations[0]
    assert "S1 leads with the members S1, S2, S3 and S4, although its log has two later changes" in first.reason


def test_members_that_are_not_in_the_log_are_refused(changed):
    with pytest.raises(RaftLabError, match="the latest members in its log are S1, S2 and S3"):
        changed(RESET, f'{RESET} members_in_use=["S1"],')


def test_a_follower_may_compact_a_change_in_the_step_in_which_it_arrives(changed):
    server = changed("        self.save()\n", "        self.on_compact(src, m) if self.role == 'follower' else None\n")
    cluster = led_by_s1(server, size=4)
    cluster.partition({"S1", "S2", "S4"}, {"S3"})
    cluster.reconfigure({"S1", "S2", "S3"}, single=True)
    deliver_all(cluster)
    for message in list(cluster.world.network):
        cluster.drop(message)
    cluster.heal()
    cluster.heartbeat("S1")
    deliver_all(cluster)
    assert cluster["S3"].log.snapshot.configuration.voters == {"S1", "S2", "S3"}


def test_a_snapshot_in_a_message_of_an_unknown_type_brings_its_members(go, tmp_path):
    server = program(*go, "own-names")
    cluster = led_by_s1(server, size=5)
    cluster.crash("S3")
    cluster.reconfigure({"S1", "S2", "S3", "S4"}, single=True)
    deliver_all(cluster)
    cluster.compact("S1")
    for message in list(cluster.world.network):
        cluster.drop(message)
    cluster.restart("S3")
    cluster.heartbeat("S1")
    cluster.save(tmp_path / "run.json")
    for copy in (Cluster.load(tmp_path / "run.json", server), Cluster.from_share(cluster.share(), server)):
        deliver_all(copy)
        assert copy["S3"].log.snapshot.configuration.voters == {"S1", "S2", "S3", "S4"}


def test_a_leader_that_steps_down_as_it_commits_needs_a_majority_too(changed):
    cluster = led_by_s1(changed("self.is_majority(holders)", "2 * len(holders) > len(self.members)"), size=4)
    cluster.partition({"S1", "S2"}, {"S3", "S4"})
    cluster.reconfigure({"S2", "S3", "S4"}, single=True)
    deliver_all(cluster)
    [(_, violation)] = cluster.violations
    assert violation.reason == "S1 committed entry 2 when only 1 of 3 voters had stored it."


def test_an_earlier_share_line_with_a_server_that_is_no_member_still_opens(python):
    server = program(*python)
    beginning = Cluster(3, seed=1, server=server).share().partition(";end=")[0]
    moves = "step:39;wait:9663;propose:S1:set+x+1;step:24;wait:8420;boot:S4;step:150;wait:13590"
    cluster = Cluster.from_share(f"{beginning};{moves};propose:S1:set+x+2;step:34;wait:6704;end=8d9546", server)
    assert not cluster.differs
    assert (cluster["S1"].commit_index, cluster["S4"].current_term) == (3, 0)


def test_the_requests_to_a_program_can_be_waited_for(python):
    cluster = led_by_s1(program(*python))
    change = cluster.reconfigure(remove={"S3"})
    cluster.run_until(change)
    write = cluster.propose("set x 1")
    assert not write.is_answered
    cluster.run_until(write)
    assert (change.status, write.status, write.is_answered) == ("committed", "committed", True)
    assert write.result == cluster.operations.operations[-1].result
