"""What a lab tells the browser about key steps, and about how its situation came about."""

import pytest

from raft_lab import Cluster, Server, explore, without
from raft_lab.course import FIGURE_8_RUN
from raft_lab.course.scenes import clients, replication
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.view.lab.session import LabSession
from raft_lab.view.questions import Decision, Option, Question


def s2_takes_over(cluster):
    cluster.crash("S1")
    Director(cluster).say("The leader is gone.").elect("S2", "S3")


QUESTION = Question("Who leads next?", (Option("S2", True, "It asks first.", s2_takes_over),), Decision(s2_takes_over))


def test_a_question_comes_with_the_key_steps_of_its_run():
    first, second = scenarios.led(3).lab(ask=QUESTION).options["ask"]["key_steps"]

    assert first == {"after": 1, "headline": "The leader is gone.", "reason": ""}
    assert second["after"] == 4


def test_the_run_of_an_answer_comes_with_its_key_steps_once():
    sent = []
    session = LabSession(scenarios.led(3), sent.append, lambda *_: None, ask=QUESTION)

    session.receive({"do": "answer", "number": 0})
    session.receive({"do": "step", "count": 1})

    assert [key_step["after"] for key_step in sent[0]["key_steps"]] == [1, 4]
    assert "key_steps" not in sent[1]


def test_a_quiet_start_needs_no_explanation():
    assert not {"past", "prologue"} & scenarios.led(3).lab(ask=QUESTION).options.keys()


def test_a_scene_explains_the_steps_on_its_own_tape():
    lab = replication.mos_plan()

    past = lab.options["past"]

    assert (past["from"], past["to"]) == (0, lab.cluster.now.id)
    assert past["key_steps"][0]["after"] == 0


@pytest.mark.slow
def test_a_scene_that_begins_at_step_0_brings_the_run_that_set_it_up():
    for lab in (clients.mia_asks_first(), FIGURE_8_RUN.play()):
        prologue = lab.options["prologue"]

        assert lab.cluster.now.id == 0
        assert prologue["past"]["key_steps"][-1]["after"] == prologue["tape"]["cursor"] > 0


def test_a_found_run_is_told_although_its_lab_opens_at_the_beginning():
    run = explore(Cluster(3), until=lambda world: world.servers["S2"].is_leader).found

    assert run.lab().options["past"]["to"] == len(run.actions)


def test_a_broken_promise_is_explained_on_a_saved_page_too(tmp_path):
    cluster = Cluster(3, server=without(Server, "one vote per term"))
    Director(cluster).elect("S1", "S2").elect("S3", "S2")
    lab = cluster.lab()

    page = lab.save_html(tmp_path / "run.html").read_text(encoding="utf-8")

    assert lab.options["past"]["key_steps"][-1]["reason"] in page


@pytest.mark.slow
def test_later_commands_do_not_push_out_the_cause_of_a_disaster():
    cluster = Cluster(3, server=without(Server, "one vote per term"))
    Director(cluster).elect("S1", "S2").elect("S3", "S2").lose_all()
    *causes, _ = cluster.lab().options["past"]["key_steps"]
    cluster.crash("S3")
    for number in range(15):
        cluster.propose(f"set x {number}", "S1")
        cluster.deliver_all()

    *told, rest = cluster.lab().options["past"]["key_steps"]

    assert told == causes
    assert rest["after"] == cluster.now.id
