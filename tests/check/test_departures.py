"""A counterexample of `fuzz` or `explore` says in each step that differs from Raft what Raft would do."""

from contextlib import suppress
from dataclasses import asdict, replace

import pytest

from check.changes import CHANGES, assert_has_the_right_answer, changed, edit_of, edited_page
from raft_lab import Cluster, HandlerError, Leader, Server, Shop, as_server, explore, fuzz, shrink, with_rules, without
from raft_lab.check.compare.departures import note_departures
from raft_lab.check.fuzz.arguments import make_plan
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.one_page import Raft
from raft_lab.raft import messages
from raft_lab.raft.messages import TimeoutNow, VoteWithEntries
from raft_lab.raft.relatives.paxos import Paxos
from raft_lab.raft.state import ReadDone
from raft_lab.sim import ActionRefused, actions
from raft_lab.sim.narration.key_steps.choice import key_steps
from raft_lab.view.lab.encoding.frames import encode_step
from sim.trails import check_the_trail

MARK = "This step differs from "
REFUTED = [name for name, change in CHANGES.items() if change["label"] == "unsafe" and not change.get("is_undecided")]


def marks(cluster):
    """Return the marked steps of a run, each with what it says after "This step differs from "."""
    return {step: step.sentence.text.partition(MARK)[2] for step in cluster.history if MARK in step.sentence.text}


def with_marks(cluster):
    note_departures(cluster.history, reveals_raft=True)
    return marks(cluster)


def is_rafts(step, raft):
    """Return whether the class `raft` does the same in a step, apart from the fields that a class has added."""
    name, before = step.action.actor, step.parent.world
    now_us = step.schedule.timing.local(name, step.schedule.now_us)
    try:
        usual = step.action.perform(replace(before, behaviour=with_rules(raft, *before.behaviour.rules_on)), now_us)
    except HandlerError:  # Raft has no handler for this message
        return False
    own = step.transition
    same_state = replace(usual.world.servers[name], extra=own.world.servers[name].extra) == own.world.servers[name]
    return same_state and (usual.sent, usual.answers, usual.timer_reset) == (own.sent, own.answers, own.timer_reset)


@pytest.mark.slow
@pytest.mark.sample(1)
@pytest.mark.parametrize("name", REFUTED)
def test_the_story_of_an_unsafe_change_marks_a_step_that_differs(name):
    report = fuzz(changed(name), progress=False)
    marked = marks(report.counterexample.cluster())
    raft = as_server(Raft) if "edits" in CHANGES[name] else Server

    assert_has_the_right_answer(name, report)
    assert marked
    assert not any(is_rafts(step, raft) for step in marked)
    assert all(words in str(report) for words in marked.values())
    check_the_trail(name, report.counterexample.cluster(), *edit_of(name))


@pytest.mark.nightly
@pytest.mark.slow
@pytest.mark.sample(1)
@pytest.mark.at_night(8)
@pytest.mark.parametrize("name", [name for name, change in CHANGES.items() if change["label"] == "stuck"])
def test_five_clicks_lead_from_a_stall_to_its_change(name):
    check_the_trail(name, fuzz(changed(name), progress=False).counterexample.cluster(), *edit_of(name))


def double_vote(server=Server):
    return explore(Cluster(3, server=without(server, "one vote per term")), term=1, commands=0).counterexample


def test_the_text_the_caption_and_a_key_step_say_what_raft_would_do():
    run = double_vote()
    cluster = run.cluster()
    step, words = next(iter(marks(cluster).items()))
    mark = f"{MARK}Raft. {step.action.actor} should refuse the vote; your code grants the vote."

    assert MARK + words == mark
    assert f"  {step.id}. {step.sentence.text}" in str(run)
    assert (encode_step(step)["reason"], encode_step(step)["isMarked"]) == (mark, True)
    assert dict(key_steps(cluster.history[1:]))[step.id].reason.endswith(mark)
    assert MARK in str(shrink(run))


def test_an_exercise_tells_only_what_the_answer_does():
    run = Verdict(False, "Not yet.", counterexample=double_vote()).counterexample
    cluster = run.cluster()
    told = " ".join(key_step.caption.reason for key_step in key_steps(cluster.history[1:]))

    assert "grants the vote." in told
    assert "should" not in f"{told} {run}"
    assert not marks(cluster)


class SkipsTermsAndVotesTwice(Server):
    def next_election_term(self):
        return self.current_term + 2

    def may_vote_for(self, m):
        return True


def test_a_harmless_difference_hides_no_later_one():
    run = explore(Cluster(3, server=SkipsTermsAndVotesTwice), term=2, single_steps=False).counterexample
    cluster = run.cluster()
    first, *later = marks(cluster).values()
    told = " ".join(key_step.caption.reason for key_step in key_steps(cluster.history[1:]))

    assert "current_term should now be 1" in first
    assert "should refuse the vote" in later[-1]
    assert "current_term should now be 1" in told
    assert "should refuse the vote" in told


class LagsAndConfirmsTooMuch(Server):
    def on_append_entries(self, m):
        super().on_append_entries(replace(m, leader_commit=0))

    def send(self, message):
        has_entry_2 = isinstance(message, messages.AppendEntriesReply) and message.match_index == 2
        super().send(replace(message, match_index=3) if has_entry_2 else message)


def test_a_late_commit_hides_no_other_difference_in_its_step():
    cluster = Cluster(3, server=LagsAndConfirmsTooMuch)
    cluster.elect("S1")
    cluster.deliver_all()
    cluster.propose("set x 1")
    cluster.deliver("S1", "S2")

    assert "match_index should be 2" in with_marks(cluster)[cluster.now]


class ReleasesReadsAtOnce(Server):
    def passes_reads_on(self):
        return True

    def send(self, message):
        is_replication = isinstance(message, messages.AppendEntries)
        super().send(replace(message, reads=tuple(read.id for read in self.role.reads)) if is_replication else message)


def test_a_read_that_is_released_too_soon_is_marked_beside_a_harmless_difference():
    cluster = Cluster(3, server=ReleasesReadsAtOnce)
    cluster.elect("S1")
    cluster.deliver_all()
    cluster.read("S2")
    cluster.deliver("S2", "S1")
    asking, releasing = with_marks(cluster).values()

    assert "should not send S1 a ReadIndex" in asking
    assert "The field reads of the AppendEntries" in releasing


class ReadsNothing(Server):
    def answer(self, answer):
        super().answer(replace(answer, data={}) if isinstance(answer, ReadDone) else answer)


def test_a_read_of_other_data_is_not_described_like_that_of_raft():
    cluster = Cluster(1, server=ReadsNothing)
    cluster.timeout("S1")
    cluster.propose("set x 1")
    cluster.read("S1")

    assert with_marks(cluster)[cluster.now].endswith("with your code, the client gets another answer.")


class Hurry(TimeoutNow):
    pass


class CommitsWhenHurried(Server):
    volatile = {"times_hurried": 0}

    def on_client_request(self, request):
        super().on_client_request(request)
        if isinstance(self.role, Leader):
            self.send(Hurry(self.id, "S2", self.current_term))

    def on_hurry(self, m):
        self.times_hurried += 1
        if self.times_hurried == 2:
            self.commit_index = self.log.last_index


def test_a_message_of_the_class_is_marked_only_where_it_changes_the_state_of_raft():
    cluster = Cluster(3, server=CommitsWhenHurried)
    cluster.elect("S1")
    cluster.deliver_all()
    for command in ("set x 1", "set x 2"):
        cluster.propose(command)
        cluster.deliver(next(message for message in cluster.messages if isinstance(message, Hurry)))

    assert with_marks(cluster) == {
        cluster.now: "Raft. S2's commit_index should now be 0; with your code, S2's commit_index is 1."
    }


class EmptyVotes(Paxos):
    def send(self, message):
        super().send(replace(message, entries=()) if isinstance(message, VoteWithEntries) else message)


def test_a_changed_paxos_is_compared_with_paxos():
    marked = marks(fuzz(EmptyVotes, progress=False).counterexample.cluster())

    assert marked
    assert all(words.startswith("Paxos. The field entries of the VoteWithEntries") for words in marked.values())


def test_a_page_is_marked_at_its_changed_line():
    page = edited_page(("return len(servers) > cluster_size / 2", "return len(servers) >= cluster_size / 2"))
    cluster = Cluster(4, server=page)
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")

    assert list(with_marks(cluster)) == [cluster.now]


def test_a_crash_that_forgets_too_much_is_marked():
    run = explore(Cluster(3, server=without(Shop, "durable vote")), term=1, commands=0, crashes=1).counterexample
    cluster = run.cluster()

    assert [type(step.action) for step in marks(cluster)] == [actions.Crash]
    assert any(MARK in key_step.caption.reason for key_step in key_steps(cluster.history[1:]))


class Counts(Server):
    """It has a state machine, a field and a handler of its own, and still does what Raft does."""

    volatile = {"heartbeats": 0}

    def apply(self, data, op):
        return self.counted(data), "ok"

    def counted(self, data):
        return {"count": data.get("count", 0) + 1}

    def on_heartbeat_timeout(self):
        self.heartbeats += 1
        super().on_heartbeat_timeout()


class RequestVote(messages.RequestVote):
    greeting: str = "hello"


class AddsAField(Server):
    def send(self, message):
        super().send(RequestVote(**asdict(message)) if type(message) is messages.RequestVote else message)


@pytest.mark.slow
@pytest.mark.parametrize(
    "server", [Counts, with_rules(Counts, "pre-vote", "slow disk"), as_server(Raft), AddsAField, Paxos]
)
def test_a_class_that_does_what_ours_does_gets_no_mark(server):
    for seed in range(4):
        run = RandomRun(seed, server, make_plan(server, 250, None, None).mix_of(seed))
        cluster = Cluster.at(run.start, timing=run.settings.timing)
        with suppress(ActionRefused):
            for _, action, _ in run.steps(250):
                cluster.perform(action)

        assert len(cluster.history) > 100
        assert with_marks(cluster) == {}
