"""`fuzz` finds mistakes that need a restart at one moment, and standstills that only some clients notice."""

import pytest

from bugs import libraries
from check.changes import changed
from raft_lab import Leader, Server, fuzz
from raft_lab.check.directed_runs import beyond, restarts, troubles
from raft_lab.check.directed_runs.harm_trial import HarmTrial
from raft_lab.check.fuzz import what_if
from raft_lab.raft.state import Rejected

pytestmark = pytest.mark.slow


@pytest.fixture
def answer(only_directed_runs, monkeypatch):
    """Return a function that gives the report of one story."""
    monkeypatch.setattr(what_if, "single_step_difference", lambda _server: None)  # it takes seconds

    def of_story(server, story):
        only_directed_runs(story)
        return str(fuzz(server, 1, 0, progress=False))

    return of_story


class BreaksItsPromise(Server):
    def ignores(self, m):
        return False


@pytest.mark.parametrize("server", [libraries.OnlyVoterReadsAtOnce, libraries.RestartForgetsLease, BreaksItsPromise])
def test_a_restart_at_one_moment_gives_a_stale_read(server, answer):
    assert answer(server, restarts.first_reign).startswith("Not safe with an optional rule: a client reads stale data")


@pytest.mark.parametrize(
    ("change", "story"),
    [
        ("a vote waits for the disk only if the term is new, too", restarts.takeover),
        ("a follower confirms repeated entries at once, because it has nothing new to write", restarts.first_reign),
    ],
)
def test_a_promise_that_is_not_on_disk_does_harm(change, story, answer):
    assert answer(changed(change), story).startswith("Not safe")


def test_a_late_confirmation_meets_a_later_read(answer):
    server = changed("a follower answers all its forwarded reads when the leader confirms one")

    assert answer(server, beyond.readers_everywhere).startswith("Not safe: a client reads stale data")


def test_a_log_that_feeds_itself_grows_by_a_limited_number_of_entries_in_each_move():
    class Restless(Server):
        def after_commit(self):
            self.append_configuration(self.configuration)
            self.replicate()

    run = HarmTrial(Restless, 2).elect("S1", "S2")
    for _ in range(4):
        run.send_heartbeats("S1").exchange(run.names)

    assert 10 < run["S1"].log.last_index < 300


def test_the_lab_repeats_a_story_with_the_reply_of_the_right_time(answer):
    assert answer(changed("a reply from any one follower renews the lease"), beyond.loyal_minority).startswith(
        "Not safe"
    )


def test_a_class_does_not_decide_which_servers_owe_progress(answer):
    report = answer(libraries.RestartForgetsConfig, restarts.first_reign)

    assert report.startswith("Gets stuck: enough servers are running, but they elect no leader")


def test_a_learner_that_should_answer_reads_is_asked(answer):
    report = answer(libraries.LearnerReadUnanswered, troubles.only_voter)

    assert report.startswith("Gets stuck: a client never gets its answer")
    assert "a client that asks S2 for a read" in report


def test_a_slip_in_who_answers_reads_is_reported_as_an_error_in_the_code(answer):
    class Misspelled(Server):
        def passes_reads_on(self):
            return self.leader_idd is not None

    assert answer(Misspelled, troubles.at_work).startswith("Undecided: the code fails")


def test_a_standstill_quotes_the_refusal(answer):
    class Busy(Server):
        def on_client_request(self, request):
            if isinstance(self.role, Leader):
                self.answer(Rejected(self.id, "a transfer is under way"))

    assert "takes no write: it is refused with “a transfer is under way”" in answer(Busy, troubles.alone)
