"""The challenges pass right answers of any style, and show the harm of nearly right ones.

The answers in `challenge_answers` are model-labelled. They were written from the lessons, without a look at the checks.
"""

import os
import tomllib
from pathlib import Path

import pytest

from course.answer_cells import CHALLENGES, answer, handed_in, solved, source
from raft_lab import Cluster, Shop
from raft_lab.course import CHUNKS, HANDOVER, NEXT_STEP, WEB_PAGE
from raft_lab.course.challenges.challenge import FaultScript
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.lessons.kubernetes.challenge.faults import Fault, Kind
from raft_lab.course.lessons.kubernetes.challenge.run import HandoverRun
from raft_lab.course.records.dry_run import rehearse
from raft_lab.kv import KV, Clients, Pause

pytestmark = pytest.mark.slow

SEEDS = range(int(os.environ.get("RAFT_LAB_SEEDS", "1")))
FOLDER = Path(__file__).with_name("challenge_answers")
BANKS = {name: tomllib.loads((FOLDER / f"{name}.toml").read_text(encoding="utf-8")) for name in CHALLENGES}


def each(kind):
    return [(name, label) for name, bank in BANKS.items() for label in bank[kind]]


OURS = [(name, "ours") for name in CHALLENGES if len(SEEDS) > 1]  # test_solutions.py has the seed 0


def verdict_on(name, code, seed=0):
    task = CHALLENGES[name]
    return task.exercise.check(handed_in(task, code), seed=seed)


def nearly_right(name, mistake):
    wrong = BANKS[name]["wrong"][mistake]
    code = BANKS[name]["right"][wrong.get("of", "plain")]
    for old, new in wrong["changes"]:
        assert code.count(old) == 1
        code = code.replace(old, new)
    return code


@pytest.mark.parametrize(("name", "style"), each("right") + OURS)
def test_a_right_answer_passes(name, style):
    code = BANKS[name]["right"].get(style, CHALLENGES[name].solution)
    for seed in SEEDS:
        verdict = verdict_on(name, code, seed)
        assert verdict.points == 10, f"seed {seed}: {verdict}"


@pytest.mark.parametrize("seed", [100, 106, 181])
def test_a_move_may_repeat_itself_if_a_machine_keeps_failing(seed):
    assert verdict_on("next-step", CHALLENGES["next-step"].solution, seed).passed


@pytest.mark.parametrize("seed", [156, 166, 297, 394])
def test_our_elector_passes_with_the_seeds_that_version_1_8_refused_it_with(seed):
    assert verdict_on("handover", CHALLENGES["handover"].solution, seed).passed


@pytest.mark.parametrize("style", BANKS["handover"]["right"])
@pytest.mark.parametrize(
    "faults",
    [
        (Fault(20.9, Kind.STOP, on_standby=True), Fault(21.5, Kind.CRASH)),
        (Fault(5, Kind.CRASH, on_standby=True), Fault(5.1, Kind.CRASH)),
        (Fault(5, Kind.CRASH), Fault(5.1, Kind.CRASH), Fault(13.2, Kind.CRASH), Fault(13.3, Kind.CRASH)),
    ],
)
def test_if_faults_end_both_pods_the_printer_may_stand_still_until_a_new_one_has_waited(style, faults, monkeypatch):
    monkeypatch.setattr(HandoverRun, "scripts", lambda choices: [FaultScript(faults)])
    assert verdict_on("handover", BANKS["handover"]["right"][style]).passed


def test_an_elector_cannot_escape_the_durations_with_another_key():
    code = CHALLENGES["handover"].solution.replace('"lease"', '"leader"').replace("> 15", "> 13")
    creates_it = 'yield Txn([mod_revision("leader") == 0], [Put("leader", "")])\n'
    assert 'the key "lease"' in verdict_on("handover", creates_it + code).summary


def test_electors_that_keep_exiting_gain_no_time(monkeypatch):
    def exits(pod):
        yield Pause(1_000_000)

    monkeypatch.setattr(HandoverRun, "scripts", lambda choices: [FaultScript((Fault(0.5, Kind.CRASH),))])
    assert not HANDOVER.check(exits).passed


@pytest.mark.parametrize(("name", "mistake"), each("wrong"))
def test_a_nearly_right_answer_gets_a_short_run(name, mistake):
    for seed in SEEDS:
        verdict = verdict_on(name, nearly_right(name, mistake), seed)
        assert not verdict.passed, f"seed {seed}"
        assert 1 <= len(verdict.looked.splitlines()) <= 30, verdict


@pytest.mark.parametrize(
    ("name", "harm"),
    [
        ("chunks", "S3 loads damaged seats"),
        ("next-step", "One crash stops the shop"),
        ("web-page", "The page stays wrong"),
    ],
)
def test_the_draft_does_harm(name, harm):
    assert verdict_on(name, source(CHALLENGES[name])).summary.startswith(harm)


def test_the_draft_of_the_handover_is_empty_and_a_pasted_elector_sells_nothing():
    assert "yield Range" not in source(CHALLENGES["handover"])
    verdict = verdict_on("handover", GRADED["elector"].solution)
    assert "can sell nothing until it calls sell_from" in verdict.looked


class Deaf:
    def receive(self, *chunk):
        return None


def sleeps(*pod):
    while True:
        yield Pause(1_000_000)


@pytest.mark.parametrize(
    ("challenge", "idle", "complaint"),
    [
        (CHUNKS, Deaf, "does not catch up"),
        (NEXT_STEP, lambda *cluster: "wait", 'never say "done"'),
        (NEXT_STEP, lambda *cluster: "done", "The move is not done"),
        (WEB_PAGE, sleeps, "never waits for the next sale"),
        (HANDOVER, sleeps, "The printer has stood still"),
    ],
)
def test_doing_nothing_does_not_pass(challenge, idle, complaint):
    assert complaint in challenge.check(idle).summary


def test_a_page_may_read_the_hall_in_parts_at_one_revision():
    rest = '(yield Range("seat9", "seat~", revision=found.revision)).kvs'
    code = CHALLENGES["web-page"].solution.replace('Range("seat", "seat~")', 'Range("seat", "seat9")')
    assert verdict_on("web-page", code.replace("in found.kvs", f"in found.kvs + {rest}")).passed


@pytest.mark.parametrize(
    ("right", "slip", "advice"),
    [
        ("yield Pause(200_000)", "pass", "Which loop never ends?"),
        ("yield Pause(200_000)", "import time; time.sleep(1)", "does not move the simulated time"),
        ("Pause(2_000_000)", "Pause(2)", "floods etcd"),
        (
            'try:\n        lease = (yield Range("lease"))',
            'try:\n        lease = (yield "gte lease")',
            "raises EtcdError",
        ),
        ("    yield Txn", "    Txn", "does nothing until you yield it"),
    ],
)
def test_a_slip_in_python_is_explained(right, slip, advice):
    assert advice in str(verdict_on("handover", CHALLENGES["handover"].solution.replace(right, slip)))


def test_the_trial_of_the_grader_repeats_only_some_of_the_long_runs(monkeypatch):
    task = CHALLENGES["handover"]
    played = []
    monkeypatch.setattr(HandoverRun, "play", lambda run: played.append(run.script))

    def count_runs(is_costly):
        played.clear()
        assert rehearse.__wrapped__(task, "def seller(pod): yield\nseller", 0, is_costly).passed
        return len(played)

    assert 10 <= count_runs(is_costly=False) <= count_runs(is_costly=True) / 4


def test_what_an_answer_returns_stays_text_in_the_picture():
    class Bold:
        def receive(self, *chunk):
            return "<b>"

    assert "&lt;b&gt;" in CHUNKS.check(Bold).picture


def our(name):
    return answer(CHALLENGES[name], solved(CHALLENGES[name]))


def test_the_operator_also_moves_servers_that_run_raft():
    cluster = Cluster(3, server=Shop)
    cluster.elect("S1")
    cluster.deliver_all()
    cluster.crash("S3")
    wanted = {"S4", "S5", "S6"}
    for seat in range(1, 20):
        members = cluster[cluster.leader].log.configuration
        voters, learners = set(members.voters), set(members.learners)
        match our("next-step")(voters, learners, cluster.leader, wanted | {"S1", "S2"}, learners, wanted):
            case "done":
                break
            case "transfer", server:
                cluster.transfer_leadership(server)
                cluster.run_until(leader=server)
            case verb, server:
                argument = {"add": "learners", "promote": "add", "remove": "remove"}[verb]
                cluster.run_until(cluster.reconfigure(**{argument: {server}}))
                if verb == "remove" and server != "S3":
                    cluster.crash(server)
        cluster.run_until(cluster.order("Ben", seat=seat))
    assert (voters, list(cluster.violations)) == (wanted, [])


def test_the_web_page_also_runs_on_the_labs_etcd():
    shown = []

    def with_a_screen(page):
        outcome = None
        while True:
            instruction = page.send(outcome)
            outcome = shown.append(dict(instruction)) if isinstance(instruction, dict) else (yield instruction)

    store = KV(3)
    store.put("seat7", "Mia")
    Clients(store.cluster).start(with_a_screen(our("web-page")()))
    store.wait(1)
    store.delete("seat7")
    store.wait(1)
    assert shown == [{b"seat7": b"Mia"}, {}]
