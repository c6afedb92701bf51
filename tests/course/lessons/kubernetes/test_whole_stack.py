"""Each task of lesson 07 makes something work, and the last scene sells no seat twice unless Raft is broken."""

import random

import pytest

from course import from_empty
from course.answer_cells import handed_in
from course.own_raft.test_growing_raft import mixture
from course.own_rafts import TASKS
from raft_lab import RaftLabError
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.kubernetes.milestones import MILESTONES
from raft_lab.course.own_raft.sections import HANDLERS
from raft_lab.course.own_raft.stack import stack_up_to
from raft_lab.course.progress.answers import memory, remember
from raft_lab.course.scenes import kubernetes

pytestmark = pytest.mark.slow
FUNCTIONS = ("revisions", "may-take-over", "elector", "may-write")
MIXTURES = [None, *range(18)]


@pytest.fixture(autouse=True)
def no_answers_yet():
    memory.clear()
    yield
    memory.clear()


def pass_everything(number=None):
    """Pass each task with its solution, or with a mixture of other right answers. Return the answers."""
    answers = {task: handed_in(GRADED[task], GRADED[task].solution) for task in (*TASKS, *FUNCTIONS)}
    if number is not None:
        answers |= mixture(number)
        for task in FUNCTIONS:
            right = list(from_empty.right(task).values())
            answers[task] = right[number % len(right)]
    for task, answer in answers.items():
        remember(GRADED[task].exercise, answer, Verdict(True, "It passed.", points=5))
    return answers


def check_a_voter(code):
    remember(GRADED["up-to-date"].exercise, handed_in(GRADED["up-to-date"], code), Verdict(False, "It failed."))


def follow(scene, way):
    """Press only the main button, and return the tickets."""
    scene.perform(way)
    for _ in scene.seen["steps"]:
        scene.perform("next")
        assert not scene.seen["refusal"]
    return [(ticket.customer, ticket.seat, ticket.is_refused) for ticket in scene.shop.tickets]


@pytest.mark.sample(1)
@pytest.mark.parametrize("number", MIXTURES)
def test_a_milestone_happens_after_its_task_and_not_before(number):
    pass_everything(number)
    for task, milestone in MILESTONES.items():
        after = stack_up_to(GRADED[task].exercise)
        before = after._replace(own={name: answer for name, answer in after.own.items() if name != task})
        seed = 4 if number is None else number
        assert [milestone.play(stack, seed)[1] for stack in (before, after)] == [False, True], task


def test_without_a_fence_the_milestone_shows_the_seat_twice():
    chart, _ = MILESTONES["may-write"].play(stack_up_to(GRADED["may-write"].exercise), 4)
    assert "Cleo: seat 14" in str(chart)
    assert "Ben: seat 14" in str(chart)


@pytest.mark.sample(1)
@pytest.mark.parametrize("number", MIXTURES)
def test_the_main_button_sells_a_seat_twice_only_without_the_election_restriction(number):
    answers = pass_everything(number)
    scene = kubernetes.the_whole_stack()
    assert follow(scene, "tour") == [("Ben", 14, False), ("Dan", 15, False), ("Cleo", 15, True)]
    assert follow(scene, "attack") == [("Cleo", 14, False), ("Ben", 14, True)]
    assert follow(scene, "unrestricted") == [("Cleo", 14, False), ("Ben", 14, False)]

    check_a_voter("return True")
    scene = kubernetes.the_whole_stack()
    follow(scene, "attack")
    voter = answers["request-vote"].on_request_vote
    asks_the_wrong_method = "log_is_up_to_date" in voter.__code__.co_names  # others compare the logs themselves
    assert scene.seen["frames"][-1]["sold_twice"] == ([14] if asks_the_wrong_method else [])


@pytest.mark.sample(1)
@pytest.mark.parametrize("number", MIXTURES)
def test_a_reader_who_presses_anything_sells_no_seat_twice(number):
    pass_everything(number)
    scene, choices = kubernetes.the_whole_stack(), random.Random(number or 0)
    for _ in range(3):
        scene.perform("tour")
        for _ in range(40):
            moves = [f"{verb} {name}" for name, verbs in scene.seen["frames"][-1]["verbs"].items() for verb in verbs]
            repairs = [move for move in moves if move.startswith(("restart", "resume"))]
            scene.perform(choices.choice(choices.choice([moves, moves, repairs or ["sell"], ["wait"], ["sell"]])))
            assert not scene.seen["refusal"]
        assert not scene.shop.sold_twice()
        assert not scene.shop.cluster.violations


def test_the_trail_of_a_ticket_ends_at_the_write_that_made_its_token():
    scene = kubernetes.the_whole_stack()
    follow(scene, "tour")
    server = scene.shop.cluster[scene.shop.cluster.leader]
    for ticket in scene.shop.tickets:
        [put] = dict(server.log)[ticket.entry[0]].value.op.success
        [event] = server.machine.data.events(ticket.token)
        assert put.value == event.kv.value == ticket.pod.encode()


def test_the_attack_names_its_servers_and_the_entry_behind_the_token():
    scene, frames = kubernetes.the_whole_stack(), []
    scene.perform("unrestricted")
    for _ in scene.seen["steps"]:
        scene.perform("next")
        frames += scene.seen["frames"]
    index, _ = scene.shop.tickets[-1].entry
    assert f"S2 erases the committed entry {index}." in [frame["headline"] for frame in frames]
    assert "crashed. S3 has only what was on its disk." in str(frames)
    assert "session" not in str(frames)


def test_each_layer_says_whose_code_it_runs():
    assert not any(layer["lines"] for layer in kubernetes.the_whole_stack().seen["layers"].values())

    for task in ("may-write", "may-take-over"):
        remember(GRADED[task].exercise, handed_in(GRADED[task], GRADED[task].solution), Verdict(True, "", points=3))
    layers = kubernetes.the_whole_stack().seen["layers"]
    assert [layer["lines"] for layer in layers.values()] == [3, 2, 0, 0]
    assert "our elector" in layers["pods"]["whose"]
    assert ["may_write" in layer["html"] for layer in layers.values()] == [True, False, False, False]
    assert all(name in layers["raft"]["notes"][0] for name in HANDLERS)

    pass_everything()
    layers = kubernetes.the_whole_stack().seen["layers"]
    assert layers["raft"]["lines"] > 80
    assert all(layer["whose"].endswith("of yours") for layer in layers.values())


def test_a_voter_that_does_not_come_from_the_file_is_named_and_its_lines_are_left_out():
    pass_everything()
    scene = kubernetes.the_whole_stack()
    whole = scene.seen["layers"]["raft"]
    scene.perform("unrestricted")
    check_a_voter("return True")
    with_a_failing_voter = kubernetes.the_whole_stack()
    assert "failed" in with_a_failing_voter.seen["frames"][-1]["headline"]
    for raft in (scene.seen["layers"]["raft"], with_a_failing_voter.seen["layers"]["raft"]):
        [note] = raft["notes"]
        assert "log_is_up_to_date" in note
        assert raft["lines"] == whole["lines"] - 1
        assert ["Whose log is up-to-date" in each["html"] for each in (whole, raft)] == [True, False]


def test_a_move_that_is_not_offered_is_refused():
    scene = kubernetes.the_whole_stack()
    for move in ("resume S1", "crash pod-z", "wipe S2", ""):
        scene.perform(move)
        assert scene.seen["refusal"]


def test_a_voter_that_never_votes_is_named():
    check_a_voter("return False")
    with pytest.raises(RaftLabError, match="log_is_up_to_date"):
        kubernetes.the_whole_stack()
