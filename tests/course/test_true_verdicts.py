"""A verdict accuses no right answer, and reassures no wrong one. A yes or no counts by its truth value."""

import pytest

from course.answer_cells import handed_in, source
from course.own_rafts import file_with
from grading.handed_in import submission
from raft_lab import Cluster, HandlerError, RequestVoteReply, Server
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.marks.marking import grade_answer
from systems import needs_a_sandbox

pytestmark = pytest.mark.slow

IS_UP_TO_DATE = "(last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)"
IS_FREE = "not record.holder_identity or now - observed_at >= record.lease_duration_seconds * 10**6"
ONE_OR_ZERO = f"return 1 if {IS_UP_TO_DATE} else 0"


def changed(task, old, new):
    assert old in GRADED[task].solution
    return GRADED[task].solution.replace(old, new)


def verdict_on(task, code):
    return GRADED[task].exercise.check(handed_in(GRADED[task], code))


OTHER_TRUTH_VALUES = {
    "1 or 0": ("up-to-date", ONE_OR_ZERO),
    "a list": ("up-to-date", f"return [self.id] if {IS_UP_TO_DATE} else []"),
    "in a message": ("request-vote", changed("request-vote", "term, granted))", "term, granted and m.src or None))")),
    "None": ("may-take-over", f"if {IS_FREE}:\n    return 1"),
    "a range": ("may-take-over", f"return range({IS_FREE})"),
    "in a pair": ("may-write", "if seen and token < seen:\n    return None, seen\nreturn token, token"),
}


@pytest.mark.parametrize(("task", "code"), OTHER_TRUTH_VALUES.values(), ids=OTHER_TRUTH_VALUES)
def test_a_yes_or_no_counts_by_its_truth_value(task, code):
    assert verdict_on(task, code).passed


@needs_a_sandbox
@pytest.mark.parametrize("name", [pytest.param("1 or 0", marks=pytest.mark.nightly), "a range"])
def test_the_grader_agrees(name):
    task, code = OTHER_TRUTH_VALUES[name]
    assert grade_answer(submission(task, between(source(GRADED[task]), code)), task).passed


def test_a_wrong_yes_is_still_wrong():
    assert not verdict_on("up-to-date", "return 1").passed
    assert not verdict_on("may-take-over", "return now - observed_at - 15_000_000").passed


def test_in_the_students_file_a_voter_gets_true_or_false_from_its_helper():
    voter = changed("request-vote", "m.last_log_term)", "m.last_log_term) is True")
    answers = {"up-to-date": ONE_OR_ZERO, "request-vote": voter}
    file = file_with({task: handed_in(GRADED[task], code) for task, code in answers.items()})
    cluster = Cluster(3, server=file.defined("MyShop"))
    cluster.run(1_000)
    assert cluster.leader


def test_only_true_and_false_travel_in_a_message():
    cluster = Cluster(3, server=handed_in(GRADED["up-to-date"], ONE_OR_ZERO))
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    [reply] = [message for message in cluster.now.transition.sent if isinstance(message, RequestVoteReply)]
    assert reply.vote_granted is True


def test_a_forgotten_return_is_named():
    assert "log_is_up_to_date returned None" in verdict_on("up-to-date", IS_UP_TO_DATE).summary


def test_nobody_is_blamed_for_a_message_that_our_code_has_built():
    class ToEveryone(Server):
        def replicate(self):
            for name in self.configuration.members:
                self.send_append_entries(name)

    class Float(Server):
        def known_match(self, m):
            return float(super().known_match(m))

    for server in (ToEveryone, Float):
        with pytest.raises(HandlerError) as raised:
            Cluster(3, server=server).run(1_000)
        assert " sent " not in str(raised.value)


def test_a_follower_may_note_its_leader_as_its_vote_but_not_clear_it():
    following = "    self.role = Follower(leader)"
    assert verdict_on(
        "heartbeats", changed("heartbeats", following, f"    self.voted_for = leader\n{following}")
    ).passed
    cleared = verdict_on("heartbeats", changed("heartbeats", following, f"    self.voted_for = None\n{following}"))
    assert not cleared.passed


@pytest.mark.parametrize(
    "is_mine",
    [
        "holder.startswith(pod.name)",
        pytest.param("holder.endswith(pod.name)", marks=pytest.mark.nightly),
        pytest.param("holder and holder in pod.name", marks=pytest.mark.nightly),
        pytest.param("holder[-1:] == pod.name[-1:]", marks=pytest.mark.nightly),
        pytest.param("holder.split('-')[1:2] == pod.name.split('-')[1:2]", marks=pytest.mark.nightly),
    ],
)
def test_an_elector_that_compares_a_part_of_the_names_fails(is_mine):
    verdict = verdict_on("elector", changed("elector", "holder == pod.name", is_mine))
    assert not verdict.passed
    assert "The pods are called" in verdict.looked


@pytest.mark.parametrize("name", ["elector", "handover"])
def test_an_elector_that_watches_the_stores_revision_fails(name):
    code = changed(name, 'lease = (yield Range("lease")).kvs[0]', 'lease = (found := (yield Range("lease"))).kvs[0]')
    code = code.replace("lease.mod_revision != seen", "found.revision != seen")
    code = code.replace("seen_at = lease.mod_revision", "seen_at = found.revision")
    code = code.replace("== seen]", "== lease.mod_revision]")
    verdict = verdict_on(name, code)
    assert not verdict.passed
    assert "the store's revision" in verdict.summary


@pytest.mark.nightly
def test_the_picture_of_a_run_shows_the_names_that_it_has():
    exercise = GRADED["elector"].exercise
    answer = handed_in(GRADED["elector"], changed("elector", "holder == pod.name", "pod.name in holder"))
    picture = exercise._picture_of(exercise.check(answer), answer, 0)
    assert {step.lane for step in picture.steps} >= {"pod-1", "pod-10"}
