"""Drawn situations can really occur, contain only what was taught, and are not small and round."""

from dataclasses import replace

import pytest

from raft_lab import Server
from raft_lab.check.compare.situations.drawn import drawn_situations, forget_drawn_situations, planned_runs
from raft_lab.check.compare.situations.situation import kind_of
from raft_lab.check.compare.situations.small import KINDS
from raft_lab.check.compare.situations.topics import Topic, topics_of
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.feedback.harmful_runs import _starting_point
from raft_lab.course.exercises.feedback.searching import explore_from
from raft_lab.course.exercises.topics import EVERYTHING, subject_of
from raft_lab.raft import FrozenMap
from raft_lab.sim.actions import Deliver
from raft_lab.sim.violations import broken_by
from repetitions import repetitions

pytestmark = pytest.mark.slow

HANDLERS = [name for name, task in GRADED.items() if getattr(task.exercise, "kinds", ())]


def drawn_for(name, seed=0):
    exercise = GRADED[name].exercise
    return drawn_situations(exercise.kinds, exercise.taught, subject_of(exercise.missing, exercise.taught), seed)


@pytest.mark.sample(1)
@pytest.mark.parametrize("subject", [None, Topic.MEMBERS])
def test_the_simulator_allows_every_action_and_reaches_the_same_states(subject):
    for run in planned_runs(Server, EVERYTHING, subject, seed=1):
        states = {moment.position: moment.state for moment in run.moments}
        world, sent = run.start, set()
        for position, action in enumerate(run.actions):
            if isinstance(action, Deliver):
                assert action.message in sent
                world = world.plus([action.message])
            assert action.refusal(world) is None
            assert position not in states or states[position] == world.servers[action.actor]
            done = action.perform(world, run.time_at(position))
            assert broken_by(world, action, done) == []
            sent.update(done.sent)
            world = replace(done.world, network=FrozenMap())


@pytest.mark.sample(4)
@pytest.mark.parametrize("name", HANDLERS)
def test_raft_itself_does_no_harm_from_a_drawn_situation(name):
    """Otherwise, a verdict would blame a student for a message that no correct server sends."""
    for drawn in drawn_for(name)[:120:15]:
        state = drawn.situation.state
        assert drawn.world().servers[state.id] == state
        [report] = explore_from([_starting_point(Server, drawn)])
        assert report.counterexample is None


@pytest.mark.sample(4)
@pytest.mark.parametrize("name", HANDLERS)
def test_situations_have_only_what_the_lesson_has_taught(name):
    assert all(topics_of(drawn.situation) <= GRADED[name].exercise.taught for drawn in drawn_for(name))


@pytest.mark.at_night(2, per="subject")
@pytest.mark.sample(2)
@pytest.mark.parametrize("seed", [0, *repetitions(*range(1, 10))])
@pytest.mark.parametrize("subject", [None, Topic.SNAPSHOTS, Topic.MEMBERS, Topic.SESSIONS, Topic.READS])
def test_an_instructor_can_ask_for_any_kind_of_event(subject, seed):
    kinds = {kind_of(drawn.situation) for drawn in drawn_situations(KINDS, EVERYTHING, subject, seed)}
    assert kinds >= {"RequestVote", "AppendEntries over a snapshot", "AppendEntriesReply"}


def test_leaders_commit_in_clusters_of_every_size():
    sizes = {len(drawn.situation.state.configuration.voters) for drawn in drawn_for("commit-rule")}
    assert sizes >= {*range(1, 10), 11}


def test_entries_conflict_at_any_place_of_a_request_and_in_either_direction():
    conflicts = set()
    for drawn in drawn_for("append-entries"):
        log, request = drawn.situation.state.log, drawn.situation.event.message
        pairs = enumerate(zip(log.after(request.prev_log_index), request.entries, strict=False))
        if log.matches(request.prev_log_index, request.prev_log_term):
            conflicts.add(next(((place, own.term > new.term) for place, (own, new) in pairs if own != new), None))
    assert conflicts >= {(place, is_higher) for place in (0, 1, 2) for is_higher in (False, True)}


def test_the_seed_alone_decides_the_situations():
    def situations(seed):
        return [drawn.situation for drawn in drawn_for("tally", seed)]

    first = situations(0)
    forget_drawn_situations()
    assert situations(0) == first != situations(1)
